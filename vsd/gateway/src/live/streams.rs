//! `/streams`: what `vsctl live` does, as JSON. The pages use the same two functions for changes.

use axum::{extract::State, http::StatusCode, response::IntoResponse};
use schemars::JsonSchema;
use serde::Deserialize;
use vs_core::{error::Failure, token::Secret};
use vs_json::live::{KeyedStreamRow, StreamRow};
use vs_wire::v1::{self, StreamAction};
use vsd_base::{
    call::Call,
    http::{
        problem::Reply,
        request::{InPath, JsonBody},
        response::json,
    },
};

use crate::{
    caching::NOT_STORED,
    json::Page,
    state::{Gateway, Shared},
};

#[derive(Debug, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct NewStream {
    title: String,
    #[serde(default)]
    description: String,
    #[serde(default)]
    folder: String,
    /// Only its owner and operators see it, and whoever gets a link.
    #[serde(default)]
    private: bool,
}

impl Gateway {
    pub(crate) async fn create_stream(
        &self,
        call: &Call,
        new: NewStream,
    ) -> Result<(v1::Stream, Secret), Failure> {
        let NewStream { title, description, folder, private } = new;
        let key = Secret(rand::random());
        let request = v1::CreateStreamRequest {
            title,
            description,
            folder,
            private,
            key_sha256: key.hash().0.into(),
            dry_run: false,
        };
        Ok((self.node.live.create(call, request).await?, key))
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
            video,
            action: action.into(),
            key_sha256: key.hash().0.into(),
            dry_run: false,
        };
        Ok((self.node.live.control(call, request).await?, key))
    }
}

pub(super) async fn list(State(gateway): Shared, call: Call) -> Reply {
    let streams = gateway.node.live.list(&call).await?;
    Ok(json(&Page::new(streams.iter().map(StreamRow::new), "")))
}

pub(super) async fn get(State(gateway): Shared, call: Call, InPath(name): InPath) -> Reply {
    Ok(json(&StreamRow::new(&gateway.node.live.get(&call, &name).await?)))
}

pub(super) async fn create(
    State(gateway): Shared,
    call: Call,
    JsonBody(new): JsonBody<NewStream>,
) -> Reply {
    let (stream, key) = gateway.create_stream(&call, new).await?;
    Ok((StatusCode::CREATED, NOT_STORED, json(&KeyedStreamRow::new(&stream, &key))).into_response())
}

pub(super) async fn rotate_key(State(gateway): Shared, call: Call, InPath(name): InPath) -> Reply {
    let (stream, key) = gateway.control_stream(&call, name, StreamAction::SetKey).await?;
    Ok((NOT_STORED, json(&KeyedStreamRow::new(&stream, &key))).into_response())
}

pub(super) async fn end(State(gateway): Shared, call: Call, InPath(name): InPath) -> Reply {
    let (stream, _) = gateway.control_stream(&call, name, StreamAction::End).await?;
    Ok(json(&StreamRow::new(&stream)))
}

pub(super) async fn remove(State(gateway): Shared, call: Call, InPath(name): InPath) -> Reply {
    let (stream, _) = gateway.control_stream(&call, name, StreamAction::Remove).await?;
    Ok(json(&StreamRow::new(&stream)))
}
