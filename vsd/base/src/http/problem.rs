//! Errors as `application/problem+json` (RFC 9457).

use axum::{
    Extension,
    http::{StatusCode, header},
    response::{IntoResponse, Response},
};
use schemars::JsonSchema;
use serde::Serialize;
use vs_client::span::Span;
use vs_core::error::{ErrorCode, Failure};

use super::response::json_as;
use crate::call::STALE_HINT;

pub(crate) const PROBLEM_JSON: &str = "application/problem+json";

/// What a handler returns.
pub type Reply = Result<Response, Problem>;

/// A failure with its HTTP status. The status follows from the code, unless a protocol asks for
/// another.
#[derive(Clone, Debug)]
pub struct Problem(pub StatusCode, pub Failure);

/// A failure. Its code is that of `vsctl`.
#[derive(Debug, Serialize, JsonSchema)]
#[schemars(rename = "Problem")]
pub(super) struct ProblemJson {
    /// What has happened.
    title: String,
    status: u16,
    /// The cause of the failure.
    detail: String,
    code: &'static str,
    /// What to do.
    hint: Option<String>,
    retryable: bool,
    /// The id of its trace, if the request was traced.
    #[serde(skip_serializing_if = "Option::is_none")]
    request_id: Option<String>,
}

fn status_of(code: ErrorCode) -> StatusCode {
    match code {
        ErrorCode::Invalid | ErrorCode::Ambiguous => StatusCode::BAD_REQUEST,
        ErrorCode::Unauthenticated => StatusCode::UNAUTHORIZED,
        ErrorCode::Denied | ErrorCode::Untrusted => StatusCode::FORBIDDEN,
        ErrorCode::NotFound => StatusCode::NOT_FOUND,
        ErrorCode::Conflict
        | ErrorCode::WrongOffset
        | ErrorCode::Fenced
        | ErrorCode::OtherCluster
        | ErrorCode::NotConfirmed => StatusCode::CONFLICT,
        ErrorCode::MediaRejected => StatusCode::UNPROCESSABLE_ENTITY,
        ErrorCode::Limited => StatusCode::TOO_MANY_REQUESTS,
        ErrorCode::NotSupported => StatusCode::NOT_IMPLEMENTED,
        ErrorCode::NoQuorum | ErrorCode::Unreachable | ErrorCode::Busy | ErrorCode::NotLeader => {
            StatusCode::SERVICE_UNAVAILABLE
        }
        ErrorCode::OtherServer => StatusCode::BAD_GATEWAY,
        ErrorCode::Timeout => StatusCode::GATEWAY_TIMEOUT,
        ErrorCode::NoSpace => StatusCode::INSUFFICIENT_STORAGE,
        ErrorCode::Internal
        | ErrorCode::LocalFile
        | ErrorCode::TargetMissed
        | ErrorCode::NotFetched
        | ErrorCode::Killed
        | ErrorCode::Config
        | ErrorCode::DataDir
        | ErrorCode::Integrity
        | ErrorCode::Partial => StatusCode::INTERNAL_SERVER_ERROR,
    }
}

impl From<Failure> for Problem {
    fn from(failure: Failure) -> Self {
        if failure.code == ErrorCode::Internal {
            tracing::error!(%failure, "a call failed");
        }
        Self(status_of(failure.code), failure)
    }
}

impl IntoResponse for Problem {
    fn into_response(self) -> Response {
        let Self(status, Failure { code, what, why, hint, .. }) = self.clone();
        let body = ProblemJson {
            title: what,
            status: status.as_u16(),
            detail: why.join("; "),
            code: code.name(),
            hint: hint.map(for_http),
            retryable: code.is_retryable(),
            request_id: Span::current().trace_id(),
        };
        let advice = match code {
            ErrorCode::Unauthenticated => Some([(header::WWW_AUTHENTICATE, "Bearer")]),
            ErrorCode::Limited => Some([(header::RETRY_AFTER, "1")]),
            _ => None,
        };

        // The gate reads the code for the audit log. For a browser the gateway makes a page of the
        // whole problem.
        (status, advice, Extension(code), Extension(self), json_as(PROBLEM_JSON, &body))
            .into_response()
    }
}

/// Services word their hints for `vsctl`, whose flag `--stale` is a parameter here.
fn for_http(hint: String) -> String {
    if hint == STALE_HINT {
        "videos, lists, searches and jobs can still be read with `?stale=true`".to_owned()
    } else {
        hint
    }
}

/// A request that is wrong in itself.
pub fn invalid(what: impl ToString) -> Failure {
    Failure::new(ErrorCode::Invalid, what.to_string())
}

/// Answers a request for a known path with a method that the route does not have.
pub async fn no_such_method() -> Problem {
    Problem(StatusCode::METHOD_NOT_ALLOWED, invalid("method not allowed for this route"))
}

/// Says "no `what`".
pub fn not_found(what: &str) -> Failure {
    Failure::new(ErrorCode::NotFound, format!("no {what}"))
}

/// A body has broken off. Its client may try again.
pub fn interrupted(why: impl ToString) -> Problem {
    let failure = Failure::new(ErrorCode::Timeout, "the request body is incomplete");
    Problem(StatusCode::BAD_REQUEST, failure.because(why.to_string()))
}
