//! Answers with their media types.

use axum::{
    http::{StatusCode, header},
    response::{IntoResponse, Response},
};
use serde::Serialize;

pub const JSON: &str = "application/json";
pub const HLS: &str = "application/vnd.apple.mpegurl";

/// `body` with this `Content-Type`.
pub fn typed(content_type: &'static str, body: impl IntoResponse) -> Response {
    ([(header::CONTENT_TYPE, content_type)], body).into_response()
}

/// One line of JSON.
pub fn json(value: &impl Serialize) -> Response {
    json_as(JSON, value)
}

pub(super) fn json_as(content_type: &'static str, value: &impl Serialize) -> Response {
    match serde_json::to_string(value) {
        Ok(text) => typed(content_type, text + "\n"),
        Err(error) => {
            tracing::error!(%error, "cannot serialize the response as JSON");
            StatusCode::INTERNAL_SERVER_ERROR.into_response()
        }
    }
}
