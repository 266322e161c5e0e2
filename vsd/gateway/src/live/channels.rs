//! `/channels`: what `vsctl live channel` does, as JSON. The pages use the same functions for changes.

use axum::{
    extract::{RawQuery, State},
    http::StatusCode,
    response::{IntoResponse, Redirect},
};
use schemars::JsonSchema;
use serde::Deserialize;
use vs_core::{
    error::{ErrorCode, Failure},
    token::Secret,
};
use vs_json::live::{ChannelRow, KeyedChannelRow, StreamRow};
use vs_wire::v1::{self, ChannelAction, StreamState};
use vsd_base::{
    call::Call,
    http::{
        problem::{Reply, invalid},
        request::{InPath, JsonBody, NoParams},
        response::json,
    },
};

use super::streams::NewStream;
use crate::{
    caching::NOT_STORED,
    json::Page,
    state::{Gateway, Shared},
};

#[derive(Debug, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct NewChannel {
    name: String,
    /// The description of each of its streams.
    #[serde(default)]
    description: String,
    /// The folder for the channel's videos.
    #[serde(default)]
    folder: String,
    /// Whether only the owner, operators and holders of a link see the channel.
    #[serde(default)]
    private: bool,
    /// How long the channel's streams wait for their publisher. The default is the setting `live.grace`.
    #[serde(default)]
    grace_ms: u64,
    /// Who may write beside its streams: everyone, which is the default, accounts or off.
    chat: Option<String>,
}

/// What is left out stays as it is.
#[derive(Debug, Default, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct ChannelEdit {
    pub(crate) name: Option<String>,
    pub(crate) description: Option<String>,
    pub(crate) folder: Option<String>,
    /// With 0 the setting `live.grace` counts again.
    pub(crate) grace_ms: Option<u64>,
    /// everyone, accounts or off.
    pub(crate) chat: Option<String>,
    /// The name of an account. It needs the scope `operate`.
    pub(crate) owner: Option<String>,
}

/// The mode of a chat as the wire has it.
fn mode_named(name: Option<String>) -> Result<Option<i32>, Failure> {
    name.map(|name| v1::ChatMode::from_name(&name).map(Into::into).map_err(invalid)).transpose()
}

impl Gateway {
    pub(crate) async fn add_channel(
        &self,
        call: &Call,
        new: NewChannel,
    ) -> Result<(v1::Channel, Secret), Failure> {
        let NewChannel { name, description, folder, private, grace_ms, chat } = new;
        let key = Secret(rand::random());
        let key_sha256 = key.hash().0.into();
        let request = v1::AddChannelRequest {
            name,
            description,
            folder,
            private,
            grace_ms,
            chat: mode_named(chat)?,
            key_sha256,
            dry_run: false,
        };
        Ok((self.live().add_channel(call, request).await?, key))
    }

    /// Applies an action to a channel. `edit` counts only for [`ChannelAction::Set`], and the key that it
    /// returns only for [`ChannelAction::SetKey`].
    pub(crate) async fn control_channel(
        &self,
        call: &Call,
        channel: String,
        action: ChannelAction,
        ChannelEdit { name, description, folder, grace_ms, chat, owner }: ChannelEdit,
    ) -> Result<(v1::Channel, Secret), Failure> {
        let key = Secret(rand::random());
        let request = v1::ControlChannelRequest {
            channel,
            action: action.into(),
            key_sha256: key.hash().0.into(),
            dry_run: false,
            name,
            description,
            folder,
            grace_ms,
            chat: mode_named(chat)?,
            owner,
        };
        Ok((self.live().control_channel(call, request).await?, key))
    }
}

pub(super) async fn list(State(gateway): Shared, call: Call) -> Reply {
    let channels = gateway.live().list_channels(&call).await?;
    Ok(json(&Page::new(channels.iter().map(ChannelRow::new), "")))
}

pub(super) async fn get(State(gateway): Shared, call: Call, InPath(name): InPath) -> Reply {
    Ok(json(&ChannelRow::new(&gateway.live().channel(&call, &name).await?)))
}

pub(super) async fn add(
    State(gateway): Shared,
    call: Call,
    _: NoParams,
    JsonBody(new): JsonBody<NewChannel>,
) -> Reply {
    let (channel, key) = gateway.add_channel(&call, new).await?;
    Ok((StatusCode::CREATED, NOT_STORED, json(&KeyedChannelRow::new(&channel, &key)))
        .into_response())
}

pub(super) async fn edit(
    State(gateway): Shared,
    call: Call,
    _: NoParams,
    InPath(name): InPath,
    JsonBody(edit): JsonBody<ChannelEdit>,
) -> Reply {
    let (channel, _) = gateway.control_channel(&call, name, ChannelAction::Set, edit).await?;
    Ok(json(&ChannelRow::new(&channel)))
}

pub(super) async fn rotate_key(
    State(gateway): Shared,
    call: Call,
    _: NoParams,
    InPath(name): InPath,
) -> Reply {
    let (channel, key) =
        gateway.control_channel(&call, name, ChannelAction::SetKey, ChannelEdit::default()).await?;
    Ok((NOT_STORED, json(&KeyedChannelRow::new(&channel, &key))).into_response())
}

pub(super) async fn remove(
    State(gateway): Shared,
    call: Call,
    _: NoParams,
    InPath(name): InPath,
) -> Reply {
    let (channel, _) =
        gateway.control_channel(&call, name, ChannelAction::Remove, ChannelEdit::default()).await?;
    Ok(json(&ChannelRow::new(&channel)))
}

pub(super) async fn schedule(
    State(gateway): Shared,
    call: Call,
    _: NoParams,
    InPath(name): InPath,
    JsonBody(new): JsonBody<NewStream>,
) -> Reply {
    let (stream, _) = gateway.create_stream(&call, new, name).await?;
    Ok((StatusCode::CREATED, json(&StreamRow::new(&stream))).into_response())
}

/// Sends a player on to the stream that is live.
pub(super) async fn hls(
    State(gateway): Shared,
    call: Call,
    InPath(name): InPath,
    RawQuery(query): RawQuery,
) -> Reply {
    let channel = gateway.live().channel(&call, &name).await?;
    let Some(stream) = channel.current.filter(|stream| stream.state() == StreamState::Live) else {
        let failure = Failure::new(ErrorCode::NotFound, "nothing is live on this channel");
        return Err(failure.hint("try again when the next stream starts").into());
    };

    let link = call.link.unwrap_or_default();
    let query = query.map(|query| format!("?{query}")).unwrap_or_default();
    Ok(Redirect::temporary(&format!("{link}/videos/{}/source.m3u8{query}", stream.video))
        .into_response())
}
