//! The messages beside a video, as JSON.

use axum::{extract::State, http::StatusCode, response::IntoResponse};
use schemars::JsonSchema;
use serde::Deserialize;
use vs_json::live::{ChatPage, ChatRules, MessageRow};
use vs_wire::v1::{self, moderate_chat_request::Action};
use vsd_base::{
    call::Call,
    http::{
        problem::{Reply, invalid},
        request::{InPath, JsonBody, Params},
        response::json,
    },
};

use crate::state::{Gateway, Shared};

#[derive(Debug, Default, Deserialize, JsonSchema)]
#[serde(default, deny_unknown_fields)]
pub(super) struct ChatPollParams {
    /// The number of the last message that the caller has.
    after: u64,
    /// A random number that identifies the viewer, as for master.m3u8.
    viewer: Option<u32>,
}

#[derive(Debug, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub(super) struct NewMessage {
    text: String,
    /// What a caller without an account is called.
    #[serde(default)]
    name: String,
    /// By default, the present moment of a stream, or the start of another video.
    position_ms: Option<u64>,
}

#[derive(Debug, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
pub(super) enum RuleChange {
    /// everyone, accounts or off.
    Mode(String),
    /// An author as messages name it.
    Mute(String),
    Unmute(String),
}

pub(super) async fn read(
    State(gateway): Shared,
    call: Call,
    InPath(video): InPath,
    Params(ChatPollParams { after, viewer }): Params<ChatPollParams>,
) -> Reply {
    let request = v1::ReadChatRequest { video, after, viewer };
    Ok(json(&ChatPage::new(&gateway.live().read_chat(&call.caller, &request).await?)))
}

pub(super) async fn post(
    State(gateway): Shared,
    call: Call,
    InPath(video): InPath,
    JsonBody(NewMessage { text, name, position_ms }): JsonBody<NewMessage>,
) -> Reply {
    let request = v1::PostMessageRequest { video, text, name, position_ms, dry_run: false };
    let message = gateway.live().post_message(&call, request).await?;
    Ok((StatusCode::CREATED, json(&MessageRow::new(&message))).into_response())
}

pub(super) async fn delete(
    State(gateway): Shared,
    call: Call,
    InPath((video, number)): InPath<(String, u64)>,
) -> Reply {
    moderate(&gateway, &call, video, Action::Delete(number)).await
}

pub(super) async fn change_rules(
    State(gateway): Shared,
    call: Call,
    InPath(video): InPath,
    JsonBody(change): JsonBody<RuleChange>,
) -> Reply {
    let action = match change {
        RuleChange::Mode(name) => {
            Action::Mode(v1::ChatMode::from_name(&name).map_err(invalid)?.into())
        }
        RuleChange::Mute(author) => Action::Mute(author),
        RuleChange::Unmute(author) => Action::Unmute(author),
    };
    moderate(&gateway, &call, video, action).await
}

async fn moderate(gateway: &Gateway, call: &Call, video: String, action: Action) -> Reply {
    let request = v1::ModerateChatRequest { video, action: Some(action), dry_run: false };
    Ok(json(&ChatRules::new(&gateway.live().moderate(call, request).await?)))
}
