//! `/streams`: what `vsctl live` does, as JSON. The pages use the same functions for changes.

use axum::{extract::State, http::StatusCode, response::IntoResponse};
use schemars::JsonSchema;
use serde::Deserialize;
use vs_core::{error::Failure, token::Secret};
use vs_json::live::{KeyedStreamRow, StreamRow, parse_start};
use vs_wire::v1::{self, StreamAction};
use vsd_base::{
    call::Call,
    http::{
        problem::Reply,
        request::{InPath, JsonBody, Params},
        response::json,
    },
    system::wall_ms,
};
use vsd_core_state::meta::table::streams::StreamState;

use crate::{
    caching::NOT_STORED,
    json::Page,
    state::{Gateway, Shared},
};

#[derive(Debug, Default, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct NewStream {
    pub(crate) title: String,
    #[serde(default)]
    pub(crate) description: String,
    #[serde(default)]
    pub(crate) folder: String,
    /// Whether only the owner, operators and holders of a link see the stream.
    #[serde(default)]
    pub(crate) private: bool,
    /// The stream's scheduled start, such as `2027-01-08T09:00:00Z`. Without an offset it is in `node.time_zone`.
    #[serde(default)]
    pub(crate) starts_at: String,
    /// How long the stream waits for its publisher. The default is its channel's value, or else the setting `live.grace`.
    #[serde(default)]
    pub(crate) grace_ms: u64,
}

/// What is left out stays as it is. An empty text and 0 remove a time.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub(super) struct NewTimes {
    starts_at: Option<String>,
    grace_ms: Option<u64>,
}

#[derive(Debug, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub(super) struct NewBreak {
    /// Viewers see a countdown if it is given.
    #[serde(default)]
    length_ms: u64,
}

#[derive(Debug, Deserialize, JsonSchema)]
pub(super) struct StreamFilter {
    state: Option<WantedState>,
    /// The name of an account.
    owner: Option<String>,
}

#[derive(Clone, Copy, Debug, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
enum WantedState {
    Scheduled,
    Live,
    Ended,
}

impl Gateway {
    /// Schedules a stream. If `channel` names one, the key that it returns sends nothing.
    pub(crate) async fn create_stream(
        &self,
        call: &Call,
        new: NewStream,
        channel: String,
    ) -> Result<(v1::Stream, Secret), Failure> {
        let NewStream { title, description, folder, private, starts_at, grace_ms } = new;
        let key = Secret(rand::random());
        let request = v1::CreateStreamRequest {
            title,
            description,
            folder,
            private,
            starts_at_ms: self.start_ms(&starts_at)?,
            grace_ms,
            channel,
            key_sha256: key.hash().0.into(),
            dry_run: false,
        };
        Ok((self.live().create(call, request).await?, key))
    }

    /// Applies an action to a stream. The key that it returns counts only for
    /// [`StreamAction::SetKey`].
    pub(crate) async fn control_stream(
        &self,
        call: &Call,
        video: String,
        action: StreamAction,
    ) -> Result<(v1::Stream, Secret), Failure> {
        let key = Secret(rand::random());
        let request = v1::ControlStreamRequest {
            key_sha256: key.hash().0.into(),
            ..request_for(video, action)
        };
        Ok((self.live().control(call, request).await?, key))
    }

    /// A start as the wire has it, which is 0 for none.
    fn start_ms(&self, text: &str) -> Result<u64, Failure> {
        if text.is_empty() { Ok(0) } else { parse_start(text, wall_ms(), &self.time_zone()) }
    }
}

fn request_for(video: String, action: StreamAction) -> v1::ControlStreamRequest {
    v1::ControlStreamRequest { video, action: action.into(), ..Default::default() }
}

pub(super) async fn list(
    State(gateway): Shared,
    call: Call,
    Params(filter): Params<StreamFilter>,
) -> Reply {
    let state = filter.state.map(|wanted| match wanted {
        WantedState::Scheduled => StreamState::Scheduled,
        WantedState::Live => StreamState::Live,
        WantedState::Ended => StreamState::Ended,
    });
    let streams = gateway.live().list_matching(&call, state, filter.owner.as_deref()).await?;
    Ok(json(&Page::new(streams.iter().map(StreamRow::new), "")))
}

pub(super) async fn get(State(gateway): Shared, call: Call, InPath(name): InPath) -> Reply {
    Ok(json(&StreamRow::new(&gateway.live().get(&call, &name).await?)))
}

pub(super) async fn create(
    State(gateway): Shared,
    call: Call,
    JsonBody(new): JsonBody<NewStream>,
) -> Reply {
    let (stream, key) = gateway.create_stream(&call, new, String::new()).await?;
    Ok((StatusCode::CREATED, NOT_STORED, json(&KeyedStreamRow::new(&stream, &key))).into_response())
}

pub(super) async fn rotate_key(State(gateway): Shared, call: Call, InPath(name): InPath) -> Reply {
    let (stream, key) = gateway.control_stream(&call, name, StreamAction::SetKey).await?;
    Ok((NOT_STORED, json(&KeyedStreamRow::new(&stream, &key))).into_response())
}

pub(super) async fn set_times(
    State(gateway): Shared,
    call: Call,
    InPath(name): InPath,
    JsonBody(NewTimes { starts_at, grace_ms }): JsonBody<NewTimes>,
) -> Reply {
    let starts_at_ms = starts_at.map(|text| gateway.start_ms(&text)).transpose()?;
    let request = v1::ControlStreamRequest {
        starts_at_ms,
        grace_ms,
        ..request_for(name, StreamAction::SetTimes)
    };
    Ok(json(&StreamRow::new(&gateway.live().control(&call, request).await?)))
}

pub(super) async fn call_break(
    State(gateway): Shared,
    call: Call,
    InPath(name): InPath,
    JsonBody(NewBreak { length_ms }): JsonBody<NewBreak>,
) -> Reply {
    let request =
        v1::ControlStreamRequest { break_ms: length_ms, ..request_for(name, StreamAction::Break) };
    Ok(json(&StreamRow::new(&gateway.live().control(&call, request).await?)))
}

pub(super) async fn resume(State(gateway): Shared, call: Call, InPath(name): InPath) -> Reply {
    let (stream, _) = gateway.control_stream(&call, name, StreamAction::Resume).await?;
    Ok(json(&StreamRow::new(&stream)))
}

pub(super) async fn end(State(gateway): Shared, call: Call, InPath(name): InPath) -> Reply {
    let (stream, _) = gateway.control_stream(&call, name, StreamAction::End).await?;
    Ok(json(&StreamRow::new(&stream)))
}

pub(super) async fn remove(State(gateway): Shared, call: Call, InPath(name): InPath) -> Reply {
    let (stream, _) = gateway.control_stream(&call, name, StreamAction::Remove).await?;
    Ok(json(&StreamRow::new(&stream)))
}
