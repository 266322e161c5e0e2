//! What all routes share: parameters, JSON, and errors as `application/problem+json` (RFC 9457).

use std::time::Duration;

use axum::{
    body::Body,
    extract::{FromRequestParts, Path, Request},
    http::{HeaderMap, StatusCode, header, request::Parts},
    response::{IntoResponse, Response},
};
use serde::{Serialize, de::DeserializeOwned};
use serde_json::json;
use tokio_stream::StreamExt;
use vs_core::error::{ErrorCode, Exit, Failure};

/// Shorter than the patience of the `Upload` service.
const BODY_IDLE: Duration = Duration::from_secs(45);

pub(super) type Reply = Result<Response, Problem>;

#[derive(Clone, Debug)]
pub(crate) struct Problem(pub(crate) StatusCode, pub(crate) Failure);

impl From<Failure> for Problem {
    fn from(failure: Failure) -> Self {
        let status = match failure.code.exit_status() {
            _ if failure.code == ErrorCode::MediaRejected => StatusCode::UNPROCESSABLE_ENTITY,
            _ if failure.code == ErrorCode::Unauthenticated => StatusCode::UNAUTHORIZED,
            _ if failure.code == ErrorCode::Limited => StatusCode::TOO_MANY_REQUESTS,
            Exit::Usage => StatusCode::BAD_REQUEST,
            Exit::NotAllowed => StatusCode::FORBIDDEN,
            Exit::NotFound => StatusCode::NOT_FOUND,
            Exit::Conflict | Exit::Refused => StatusCode::CONFLICT,
            Exit::Unavailable => StatusCode::SERVICE_UNAVAILABLE,
            Exit::TimedOut => StatusCode::GATEWAY_TIMEOUT,
            Exit::NoSpace => StatusCode::INSUFFICIENT_STORAGE,
            Exit::NotSupported => StatusCode::NOT_IMPLEMENTED,
            _ => StatusCode::INTERNAL_SERVER_ERROR,
        };
        Self(status, failure)
    }
}

impl From<tonic::Status> for Problem {
    fn from(status: tonic::Status) -> Self {
        vs_wire::failure_from_status(&status).into()
    }
}

impl IntoResponse for Problem {
    fn into_response(self) -> Response {
        let Self(status, Failure { code, what, why, hint }) = &self;
        let body = json!({
            "title": what, "status": status.as_u16(), "detail": why.join("; "),
            "code": code.name(), "hint": hint, "retryable": code.is_retryable(),
        });
        let advice = match code {
            ErrorCode::Unauthenticated => Some([(header::WWW_AUTHENTICATE, "Bearer")]),
            ErrorCode::Limited => Some([(header::RETRY_AFTER, "1")]),
            _ => None,
        };
        // the extension lets a browser get a page instead
        (
            *status,
            advice,
            axum::Extension(*code),
            axum::Extension(self.clone()),
            typed("application/problem+json", format!("{body}\n")),
        )
            .into_response()
    }
}

pub(super) fn invalid(what: impl ToString) -> Failure {
    Failure::new(ErrorCode::Invalid, what.to_string())
}

/// A body has broken off. Its client may try again.
pub(super) fn interrupted(why: impl ToString) -> Problem {
    Problem(
        StatusCode::BAD_REQUEST,
        Failure::new(ErrorCode::Timeout, "the body did not arrive whole").because(why.to_string()),
    )
}

/// Fails the body of a client that has gone, which would keep its connection and its memory.
pub(super) async fn limit_idle_time(request: Request) -> Request {
    request.map(|body| {
        Body::from_stream(
            body.into_data_stream()
                .timeout(BODY_IDLE)
                .map(|read| read.map_err(axum::Error::new)?),
        )
    })
}

pub(super) fn not_found(what: &str) -> Failure {
    Failure::new(ErrorCode::NotFound, format!("no {what}"))
}

pub(super) fn typed(content_type: &'static str, body: impl IntoResponse) -> Response {
    ([(header::CONTENT_TYPE, content_type)], body).into_response()
}

pub(super) fn json_reply(value: impl Serialize) -> Reply {
    Ok(typed("application/json", format!("{}\n", json!(value))))
}

pub(crate) fn header_text(headers: &HeaderMap, name: impl header::AsHeaderName) -> Option<&str> {
    headers.get(name).map(|value| value.to_str().unwrap_or_default())
}

pub(crate) fn wants_page(headers: &HeaderMap) -> bool {
    header_text(headers, header::ACCEPT).is_some_and(|accept| accept.starts_with("text/html"))
}

/// The query string.
pub(crate) struct Params<T>(pub(super) T);

impl<S: Sync, T: DeserializeOwned> FromRequestParts<S> for Params<T> {
    type Rejection = Problem;

    async fn from_request_parts(parts: &mut Parts, _: &S) -> Result<Self, Problem> {
        let parsed = serde_urlencoded::from_str(parts.uri.query().unwrap_or_default());
        Ok(Self(parsed.map_err(|error| invalid("the query is not valid").because(error))?))
    }
}

/// The variable parts of the path.
pub(super) struct InPath<T = String>(pub(super) T);

impl<S: Send + Sync, T: DeserializeOwned + Send> FromRequestParts<S> for InPath<T> {
    type Rejection = Problem;

    async fn from_request_parts(parts: &mut Parts, state: &S) -> Result<Self, Problem> {
        Ok(Self(Path::from_request_parts(parts, state).await.map_err(invalid)?.0))
    }
}
