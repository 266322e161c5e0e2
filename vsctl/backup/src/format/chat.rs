//! The messages beside a video, as its record in a backup has them.

use std::collections::HashSet;

use serde::{Deserialize, Serialize};
use vs_client::rpc;
use vs_core::{error::Failure, id::VideoId, limit::PAGE_ITEMS_MAX};
use vs_wire::v1::{self, ChatMode, moderate_chat_request::Action};
use vsctl_base::{
    calls::{change_chat, fetch_chat},
    context::Context,
};

/// The longest messages then fit into an entry of the log that is no larger than a manifest part.
const RESTORED_AT_ONCE: usize = PAGE_ITEMS_MAX as usize / 10;

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct SavedChat {
    /// `everyone`, `accounts` or `off`.
    mode: String,
    muted: Vec<String>,
    messages: Vec<SavedMessage>,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
struct SavedMessage {
    author: String,
    text: String,
    position_ms: u64,
    posted_at_ms: u64,
}

impl From<v1::ChatMessage> for SavedMessage {
    fn from(
        v1::ChatMessage { author, text, position_ms, posted_at_ms, .. }: v1::ChatMessage,
    ) -> Self {
        Self { author, text, position_ms, posted_at_ms }
    }
}

impl SavedChat {
    pub(crate) async fn of(video: &v1::Video, context: &Context) -> Result<Option<Self>, Failure> {
        if !video.has_chat {
            return Ok(None);
        }

        let chat = fetch_chat(video.id.clone(), context).await?;
        Ok(Some(Self {
            mode: chat.mode().name().to_owned(),
            muted: chat.muted,
            messages: chat.messages.into_iter().map(SavedMessage::from).collect(),
        }))
    }

    /// Restores the chat of `video`, and is idempotent. The rules come first, so that hidden messages are never shown.
    pub(crate) async fn restore(&self, video: VideoId, context: &Context) -> Result<(), Failure> {
        self.set_rules(video, true, context).await?;
        send(video, 0, &self.messages, context).await
    }

    /// Adds the messages that a video does not have, behind those that it has. Returns whether there
    /// are any.
    pub(crate) async fn add_missing(
        &self,
        video: VideoId,
        context: &Context,
    ) -> Result<bool, Failure> {
        let chat = fetch_chat(video.to_string(), context).await?;
        let present: HashSet<_> = chat.messages.into_iter().map(SavedMessage::from).collect();
        let missing: Vec<_> =
            self.messages.iter().filter(|it| !present.contains(it)).cloned().collect();

        if !missing.is_empty() && !context.dry_run {
            // A chat that is in use keeps its mode, unless the messages were hidden.
            self.set_rules(video, chat.posted == 0 || self.mode() == ChatMode::Off, context)
                .await?;
            send(video, chat.posted, &missing, context).await?;
        }
        Ok(!missing.is_empty())
    }

    fn mode(&self) -> ChatMode {
        ChatMode::from_name(&self.mode).unwrap_or(ChatMode::Off)
    }

    async fn set_rules(
        &self,
        video: VideoId,
        with_mode: bool,
        context: &Context,
    ) -> Result<(), Failure> {
        let mode = with_mode.then(|| Action::Mode(self.mode().into()));
        for action in self.muted.iter().cloned().map(Action::Mute).chain(mode) {
            change_chat(video.to_string(), action, context).await?;
        }
        Ok(())
    }
}

/// `posted` is the number of messages that the video has ever had. If that has changed, the library
/// takes none of these, so a repeated call adds none twice.
async fn send(
    video: VideoId,
    posted: u64,
    messages: &[SavedMessage],
    context: &Context,
) -> Result<(), Failure> {
    let to_wire = |SavedMessage { author, text, position_ms, posted_at_ms }| v1::ChatMessage {
        number: 0,
        author,
        text,
        position_ms,
        posted_at_ms,
    };
    for (after, page) in (posted..).step_by(RESTORED_AT_ONCE).zip(messages.chunks(RESTORED_AT_ONCE))
    {
        let request = v1::RestoreMessagesRequest {
            video: video.to_string(),
            after,
            messages: page.iter().cloned().map(to_wire).collect(),
        };
        context.mutate(request, rpc!(live.restore_messages)).await?;
    }
    Ok(())
}
