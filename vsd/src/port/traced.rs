//! The span of one request, which lasts until its response is sent.

use std::{
    mem,
    pin::Pin,
    task::{Context, Poll},
    time::Instant,
};

use axum::{
    body::{Body, HttpBody},
    extract::Request,
    response::Response,
};
use bytes::Bytes;
use hyper::body::{Frame, SizeHint};
use tonic::metadata::MetadataMap;
use vs_client::span::Span;
use vs_core::error::ErrorCode;
use vs_wire::set_request_id;

use super::{
    identify::Port,
    permissions::PROBES,
    service_levels::{Kind, Outcome},
};

const REQUEST_ID: &str = "vs-request-id";
/// The beginnings of the paths that a trace may show. Other paths may hold the secret of a link, an
/// invitation or a stream, and any path of an app may hold an item key.
const SHOWN_PATHS: [&str; 2] = ["/videos/", "/chunk/"];

pub(super) fn span_of(
    route: &str,
    kind: Kind,
    port: Port,
    request: &Request,
    began: Instant,
) -> Span {
    let span = match kind {
        Kind::Internal if PROBES.contains(&route) => Span::default(),
        Kind::Internal => Span::continuing(route, request.headers(), began),
        Kind::Prompt | Kind::Long => Span::serving(route, request.headers(), began),
    };

    let path = request.uri().path();
    if span.is_some()
        && port != Port::Apps
        && SHOWN_PATHS.iter().any(|start| path.starts_with(start))
    {
        span.set("url.path", path);
    }
    span
}

/// Notes how the request has ended, and tells the client the id of its trace.
pub(super) fn conclude(
    span: Span,
    mut response: Response,
    error: Option<ErrorCode>,
    outcome: Outcome,
) -> Response {
    if !span.is_some() {
        return response;
    }

    span.set_number("http.response.status_code", response.status().as_u16());
    if let Some(code) = error {
        span.set("error.type", code.name());
    }
    if outcome == Outcome::Failed {
        span.fail();
    }

    if let Some(id) = span.trace_id() {
        let mut metadata = MetadataMap::from_headers(mem::take(response.headers_mut()));
        set_request_id(&mut metadata, &id);
        metadata.insert(REQUEST_ID, id.parse().expect("an id is hexadecimal"));
        *response.headers_mut() = metadata.into_headers();
    }
    response.map(|body| Body::new(TracedBody { body, span }))
}

/// A body that is sent within the span of its request, because the later chunks of a video are
/// fetched meanwhile.
struct TracedBody {
    body: Body,
    span: Span,
}

impl HttpBody for TracedBody {
    type Data = Bytes;
    type Error = axum::Error;

    fn poll_frame(
        self: Pin<&mut Self>,
        cx: &mut Context<'_>,
    ) -> Poll<Option<Result<Frame<Bytes>, axum::Error>>> {
        let Self { body, span } = self.get_mut();
        span.during(|| Pin::new(body).poll_frame(cx)).map_err(|error| {
            span.fail();
            error
        })
    }

    fn is_end_stream(&self) -> bool {
        self.body.is_end_stream()
    }

    fn size_hint(&self) -> SizeHint {
        self.body.size_hint()
    }
}
