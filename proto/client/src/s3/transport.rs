//! Carries the requests of `object_store` over our own connections. It reads each response whole, so
//! that every error is a [`StoreError`].

use std::{
    io::Write,
    sync::{Arc, Mutex},
    time::Duration,
};

use base64::{Engine, prelude::BASE64_STANDARD};
use bytes::Bytes;
use futures::{StreamExt, TryStreamExt, stream};
use http_body_util::{BodyExt, StreamBody};
use hyper::{
    Method, Request, Response, StatusCode, Uri,
    body::{Body, Frame, Incoming},
    header::{self, HeaderValue},
};
use md5::{Digest, Md5};
use memmap2::MmapMut;
use object_store::{
    ClientOptions,
    client::{
        self, HttpConnector, HttpError, HttpErrorKind, HttpRequest, HttpResponse, HttpService,
    },
};
use tokio::{
    task::spawn_blocking,
    time::{Instant, timeout, timeout_at},
};
use vs_core::{
    bucket::StoreError,
    error::{ErrorCode, Failure},
    sync::lock,
};

use super::refusal::explain;
use crate::outbound::http::HttpClient;

/// Limits count from the last progress, so that a slow line is no failure.
const SILENCE_MAX: Duration = Duration::from_secs(15);
/// The end of a body may wait in the socket's buffer for long.
const SILENCE_AFTER_BODY_MAX: Duration = Duration::from_secs(120);
const FRAME_BYTES: usize = 512 << 10;
/// Longer answers bypass the allocator, which would keep several freed blocks of that size resident.
const MAPPED_BYTES_MIN: usize = 4 << 20;
/// Nothing that is read by one request was written that long.
const ANSWER_BYTES_MAX: usize = 256 << 20;

#[derive(Clone, Debug)]
pub(super) struct Transport(pub(super) Arc<HttpClient>);

impl Transport {
    /// Returns only a response that says that the request has succeeded.
    pub(super) async fn exchange(
        &self,
        request: HttpRequest,
    ) -> Result<Response<Bytes>, StoreError> {
        let (mut head, body) = self.send(request).await?.into_parts();
        let body = read_body(body).await?;

        // `rclone serve s3` sends a range with the status 200. The caller still compares it with what it has asked for.
        if head.status == StatusCode::OK && head.headers.contains_key(header::CONTENT_RANGE) {
            head.status = StatusCode::PARTIAL_CONTENT;
        }
        if head.status.is_success() {
            Ok(Response::from_parts(head, body))
        } else {
            Err(explain(&head, &body))
        }
    }

    async fn send(&self, request: HttpRequest) -> Result<Response<Incoming>, StoreError> {
        let (mut head, body) = request.into_parts();
        head.uri = head.uri.path_and_query().cloned().map(Uri::from).unwrap_or_default();
        head.headers.insert(header::CONTENT_LENGTH, body.content_length().into());
        let pieces: Vec<Bytes> = body.into_data_stream().try_collect().await.map_err(broken)?;
        if head.method == Method::PUT && !pieces.is_empty() {
            head.headers.insert("content-md5", checksum(pieces.clone()).await?);
        }

        let deadline = Arc::new(Mutex::new(Instant::now() + SILENCE_MAX));
        let extended = deadline.clone();
        let frames = stream::iter(frames_of(pieces)).map(move |frame| {
            *lock(&extended) = Instant::now() + SILENCE_AFTER_BODY_MAX;
            Ok(Frame::data(frame))
        });

        let request = Request::from_parts(head, BodyExt::boxed(StreamBody::new(frames)));
        let mut answer = self.0.send_body(request);
        loop {
            let until = *lock(&deadline);
            match timeout_at(until, &mut answer).await {
                Ok(answer) => return answer.map_err(unreachable),
                Err(_) if *lock(&deadline) == until => return Err(silent()),
                Err(_) => {}
            }
        }
    }
}

/// Reading back alone would miss a fault that flips the same bit on both ways. SeaweedFS checks MD5,
/// but not SHA-256.
async fn checksum(pieces: Vec<Bytes>) -> Result<HeaderValue, StoreError> {
    let hashing =
        spawn_blocking(move || pieces.iter().fold(Md5::new(), Md5::chain_update).finalize());
    let digest = hashing.await.map_err(broken)?;
    Ok(BASE64_STANDARD.encode(digest).parse().expect("Base64 is valid in a header"))
}

fn frames_of(pieces: Vec<Bytes>) -> Vec<Bytes> {
    let mut frames = Vec::new();
    for piece in pieces {
        frames.extend(piece.chunks(FRAME_BYTES).map(|frame| piece.slice_ref(frame)));
    }
    frames
}

async fn read_body(body: Incoming) -> Result<Bytes, StoreError> {
    // A chunked answer announces 0 bytes.
    match usize::try_from(body.size_hint().lower()).unwrap_or(usize::MAX) {
        announced @ ..MAPPED_BYTES_MIN => {
            let mut bytes = Vec::with_capacity(announced);
            copy_body(body, &mut bytes).await?;
            Ok(bytes.into())
        }
        announced @ MAPPED_BYTES_MIN..=ANSWER_BYTES_MAX => {
            let mut mapped = MmapMut::map_anon(announced).map_err(broken)?;
            copy_body(body, &mut mapped[..]).await?;
            Ok(Bytes::from_owner(mapped))
        }
        _ => Err(StoreError::Changed),
    }
}

async fn copy_body(mut body: Incoming, mut to: impl Write) -> Result<(), StoreError> {
    let mut room = ANSWER_BYTES_MAX;
    while let Some(frame) = timeout(SILENCE_MAX, body.frame()).await.map_err(|_| silent())? {
        let Ok(data) = frame.map_err(broken)?.into_data() else { continue };
        room = room.checked_sub(data.len()).ok_or(StoreError::Changed)?;
        to.write_all(&data).map_err(broken)?;
    }
    Ok(())
}

fn unreachable(failure: Failure) -> StoreError {
    match failure.code {
        ErrorCode::OtherServer if failure.hint.is_some() => StoreError::Transient(failure),
        ErrorCode::OtherServer => StoreError::Transient(
            failure.hint("check that the S3 server is running and that `--url` is correct"),
        ),
        _ => StoreError::Lasting(failure),
    }
}

fn silent() -> StoreError {
    unreachable(Failure::new(ErrorCode::OtherServer, "the S3 request timed out"))
}

pub(super) fn broken(why: impl std::fmt::Display) -> StoreError {
    unreachable(
        Failure::new(ErrorCode::OtherServer, "the S3 response is truncated or invalid")
            .because(why),
    )
}

#[tonic::async_trait]
impl HttpService for Transport {
    async fn call(&self, request: HttpRequest) -> Result<HttpResponse, HttpError> {
        // `object_store` retries no error of this kind. Its callers do, and check the bytes too.
        let answer = self
            .exchange(request)
            .await
            .map_err(|error| HttpError::new(HttpErrorKind::Unknown, error))?;
        Ok(answer.map(Into::into))
    }
}

impl HttpConnector for Transport {
    fn connect(&self, _: &ClientOptions) -> object_store::Result<client::HttpClient> {
        Ok(client::HttpClient::new(self.clone()))
    }
}

/// The error that [`Transport`] has passed through `object_store`.
pub(super) fn unwrapped(error: object_store::Error) -> StoreError {
    let outermost: Box<dyn std::error::Error> = Box::new(error);
    let mut chain = std::iter::successors(Some(&*outermost), |error| error.source());
    chain.find_map(|error| error.downcast_ref()).cloned().unwrap_or_else(|| broken(&outermost))
}
