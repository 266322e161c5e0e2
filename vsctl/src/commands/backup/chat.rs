//! The messages beside a video, as its record in a backup has them.

use serde::{Deserialize, Serialize};
use vs_client::rpc;
use vs_core::{error::Failure, id::VideoId, limit::PAGE_ITEMS_MAX};
use vs_wire::v1::{self, ChatMode, moderate_chat_request::Action};

use crate::{
    app::App,
    commands::live::chat::{change_chat, fetch_chat},
};

/// The longest messages then fit into an entry of the log that is no larger than a manifest part.
const RESTORED_AT_ONCE: usize = PAGE_ITEMS_MAX as usize / 10;

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct SavedChat {
    /// `everyone`, `accounts` or `off`.
    mode: String,
    muted: Vec<String>,
    messages: Vec<SavedMessage>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
struct SavedMessage {
    author: String,
    text: String,
    position_ms: u64,
    posted_at_ms: u64,
}

impl SavedChat {
    pub(super) async fn of(video: &v1::Video, app: &App) -> Result<Option<Self>, Failure> {
        if !video.has_chat {
            return Ok(None);
        }

        let chat = fetch_chat(video.id.clone(), app).await?;
        let save = |v1::ChatMessage { author, text, position_ms, posted_at_ms, .. }| SavedMessage {
            author,
            text,
            position_ms,
            posted_at_ms,
        };
        Ok(Some(Self {
            mode: chat.mode().name().to_owned(),
            muted: chat.muted,
            messages: chat.messages.into_iter().map(save).collect(),
        }))
    }

    /// It may be repeated. The rules come first, so that hidden messages are never shown.
    pub(super) async fn restore(&self, video: VideoId, app: &App) -> Result<(), Failure> {
        let mode = ChatMode::from_name(&self.mode).unwrap_or(ChatMode::Off);
        for action in
            self.muted.iter().cloned().map(Action::Mute).chain([Action::Mode(mode.into())])
        {
            change_chat(video.to_string(), action, app).await?;
        }

        let to_wire = |SavedMessage { author, text, position_ms, posted_at_ms }| v1::ChatMessage {
            number: 0,
            author,
            text,
            position_ms,
            posted_at_ms,
        };
        for (after, page) in
            (0..).step_by(RESTORED_AT_ONCE).zip(self.messages.chunks(RESTORED_AT_ONCE))
        {
            let request = v1::RestoreMessagesRequest {
                video: video.to_string(),
                after,
                messages: page.iter().cloned().map(to_wire).collect(),
            };
            app.mutate("RestoreMessages", request, rpc!(live.restore_messages)).await?;
        }
        Ok(())
    }
}
