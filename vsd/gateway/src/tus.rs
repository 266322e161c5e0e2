//! Resumable uploads by tus 1.0.0 (tus.io), with the extensions creation, termination and checksum.
//!
//! Invariant: the bytes below an `Upload-Offset` that a client is told survive a power cut.

use std::{collections::HashMap, time::Duration};

use axum::{
    body::Body,
    extract::{Request, State},
    http::{HeaderMap, Method, StatusCode, Uri, header, uri::PathAndQuery},
    middleware::Next,
    response::{IntoResponse, Response},
};
use base64::{Engine, prelude::BASE64_STANDARD};
use bytes::Bytes;
use futures::TryStreamExt;
use http_body_util::LengthLimitError;
use ring::digest;
use vs_core::error::{ErrorCode, Failure};
use vs_wire::v1::{self, SessionState};
use vsd_base::{
    call::Call,
    http::{
        problem::{Problem, Reply, interrupted, invalid, not_found},
        request::{InPath, header_text},
        route::Header,
    },
};
use vsd_library::upload::handle::UploadHandle;

use crate::{
    state::Shared,
    uploads::{begin_request, url_of},
};

pub(crate) const RESUMABLE: Header =
    Header::among("tus-resumable", "The tus protocol version.", &[VERSION]);
pub(crate) const LENGTH: Header = Header::number("upload-length", "File size in bytes.");
pub(crate) const OFFSET: Header = Header::number("upload-offset", "Byte offset of the body.");
pub(crate) const METADATA: Header = Header::optional(
    "upload-metadata",
    "filename, title, description, tags, renditions, redundancy and private, in Base64.",
);
pub(crate) const CHECKSUM: Header =
    Header::optional("upload-checksum", "sha1 or sha256 of a body of at most 32 MiB.");
pub(crate) const BYTES_TYPE: &str = "application/offset+octet-stream";

const VERSION: &str = "1.0.0";
/// The largest body with a checksum. Such a body is held in memory until it is verified.
const CHECKED_BYTES_MAX: usize = 32 << 20;
const CHECKED_BODY_TIMEOUT: Duration = Duration::from_secs(600);
const CHECKSUM_MISMATCH: u16 = 460;

/// Rewrites the two other forms in which clients send tus, before the permission of the route is
/// looked up: with a slash behind `/uploads`, and with the method in a header, as from Java, which
/// cannot send `PATCH`.
pub fn normalize(request: &mut Request) {
    if request.uri().path() == "/uploads/" {
        let mut parts = request.uri().clone().into_parts();
        parts.path_and_query = Some(PathAndQuery::from_static("/uploads"));
        *request.uri_mut() = Uri::from_parts(parts).expect("only a valid path was replaced");
    }

    let path = request.uri().path();
    if (path == "/uploads" || path.starts_with("/uploads/"))
        && let Some(method) = request.headers().get("x-http-method-override")
        && let Ok(method) = Method::from_bytes(method.as_bytes())
    {
        *request.method_mut() = method;
    }
}

/// The middleware of the routes of tus: refuses other versions, and names ours in every response.
pub(crate) async fn check_version(request: Request, next: Next) -> Response {
    let has_version = header_text(request.headers(), RESUMABLE.name) == Some(VERSION);
    let response = if has_version || request.method() == Method::OPTIONS {
        next.run(request).await
    } else {
        let failure = invalid(format!("the header `Tus-Resumable: {VERSION}` is missing"));
        Problem(StatusCode::PRECONDITION_FAILED, failure).into_response()
    };

    let headers =
        [(RESUMABLE.name, VERSION), ("tus-version", VERSION), ("cache-control", "no-store")];
    (headers, response).into_response()
}

pub(crate) async fn describe() -> impl IntoResponse {
    let offered = [
        ("tus-extension", "creation,termination,checksum"),
        ("tus-checksum-algorithm", "sha1,sha256"),
    ];
    (StatusCode::NO_CONTENT, offered)
}

pub(crate) async fn create(State(gateway): Shared, call: Call, headers: HeaderMap) -> Reply {
    let size = number(&headers, LENGTH.name)?;
    if size == 0 {
        return Err(Failure::new(ErrorCode::MediaRejected, "the file is empty").into());
    }

    let metadata = header_text(&headers, METADATA.name).unwrap_or("");
    let fields = parse_metadata(metadata)?;
    let request = v1::BeginRequest {
        size,
        tus_metadata: metadata.to_owned(),
        in_advance: fields.get("in_advance").is_some_and(|value| value == "true"),
        ..begin_request(&fields)?
    };

    let upload = gateway.uploader().begin_handle(&call, request).await?;
    Ok((StatusCode::CREATED, [(header::LOCATION, url_of(&upload.session))]).into_response())
}

/// Reads `KEY BASE64,KEY BASE64`.
fn parse_metadata(metadata: &str) -> Result<HashMap<String, String>, Failure> {
    let mut fields = HashMap::new();
    for pair in metadata.split(',').map(str::trim) {
        let (key, value) = pair.split_once(' ').unwrap_or((pair, ""));
        let value = BASE64_STANDARD
            .decode(value)
            .map_err(|_| invalid(format!("`{key}` in Upload-Metadata is not valid Base64")))?;
        fields.insert(key.to_owned(), String::from_utf8_lossy(&value).into_owned());
    }
    Ok(fields)
}

pub(crate) async fn offset(State(gateway): Shared, call: Call, InPath(id): InPath) -> Reply {
    let mut upload = gateway.uploader().open_handle(&call, &id).await?;
    let offset = settled_offset(&mut upload).await?;

    let sizes = [(OFFSET.name, offset), (LENGTH.name, upload.session.size)];
    let metadata = upload.tus_metadata()?.map(|metadata| [(METADATA.name, metadata)]);
    Ok((sizes, metadata, ()).into_response())
}

pub(crate) async fn append(
    State(gateway): Shared,
    call: Call,
    InPath(id): InPath,
    headers: HeaderMap,
    mut body: Body,
) -> Reply {
    if header_text(&headers, header::CONTENT_TYPE) != Some(BYTES_TYPE) {
        let failure = invalid(format!("Content-Type must be {BYTES_TYPE}"));
        return Err(Problem(StatusCode::UNSUPPORTED_MEDIA_TYPE, failure));
    }

    let mut upload = gateway.uploader().open_handle(&call, &id).await?;
    let offset = settled_offset(&mut upload).await?;
    let claimed = number(&headers, OFFSET.name)?;
    if offset != claimed {
        let what = format!("the upload is at offset {offset}, not {claimed}");
        return Err(Failure::new(ErrorCode::WrongOffset, what).into());
    }

    // The slot is held until the verified body has left the memory.
    let _slot;
    if let Some(checksum) = header_text(&headers, CHECKSUM.name) {
        _slot = gateway.checksum_slots.acquire().await;
        body = verified(body, checksum).await?.into();
    }
    upload.append(body.into_data_stream().map_err(interrupted)).await?;

    let offset = settled_offset(&mut upload).await?;
    Ok((StatusCode::NO_CONTENT, [(OFFSET.name, offset)]).into_response())
}

pub(crate) async fn terminate(State(gateway): Shared, call: Call, InPath(id): InPath) -> Reply {
    gateway.uploader().open_handle(&call, &id).await?.abort().await?;
    Ok(StatusCode::NO_CONTENT.into_response())
}

/// The durable offset. A client that is told the whole length does not come back, so the upload is
/// finished first.
async fn settled_offset(upload: &mut UploadHandle<'_>) -> Result<u64, Problem> {
    let v1::Session { durable_offset: offset, size, .. } = upload.session;
    match upload.session.state() {
        SessionState::Aborted => Err(Problem(
            StatusCode::GONE,
            not_found("such upload").because("it was cancelled or has expired"),
        )),
        // With the whole length, the client of such an upload would report success.
        SessionState::Rejected if has_lost_bytes(&upload.session) => Err(Problem(
            StatusCode::GONE,
            not_found("such upload").because("its data was lost before it was stored"),
        )),
        SessionState::Receiving if offset < size || size == 0 => Ok(offset),
        SessionState::Receiving => Ok(upload.finish(size, Vec::new()).await.map(|()| size)?),
        _ => Ok(size),
    }
}

fn has_lost_bytes(session: &v1::Session) -> bool {
    session.failure.as_ref().is_some_and(|failure| failure.code == ErrorCode::Integrity.name())
}

/// The whole body, if it matches the value of `Upload-Checksum`.
async fn verified(body: Body, checksum: &str) -> Result<Bytes, Problem> {
    let (algorithm, expected) = match checksum.split_once(' ') {
        Some(("sha1", expected)) => (&digest::SHA1_FOR_LEGACY_USE_ONLY, expected),
        Some(("sha256", expected)) => (&digest::SHA256, expected),
        _ => {
            return Err(
                invalid("Upload-Checksum must be sha1 or sha256, a space, and Base64").into()
            );
        }
    };

    let read =
        tokio::time::timeout(CHECKED_BODY_TIMEOUT, axum::body::to_bytes(body, CHECKED_BYTES_MAX))
            .await
            .map_err(interrupted)?;
    let too_long =
        invalid(format!("a body with a checksum is limited to {CHECKED_BYTES_MAX} bytes"));
    let bytes = read.map_err(|error| match error.into_inner() {
        error if error.is::<LengthLimitError>() => Problem(StatusCode::PAYLOAD_TOO_LARGE, too_long),
        error => interrupted(error),
    })?;

    let actual = tokio::task::block_in_place(|| digest::digest(algorithm, &bytes));
    if BASE64_STANDARD.encode(actual) != expected {
        let status = StatusCode::from_u16(CHECKSUM_MISMATCH).expect("it has three digits");
        return Err(Problem(
            status,
            Failure::new(ErrorCode::Integrity, "the body does not match Upload-Checksum"),
        ));
    }
    Ok(bytes)
}

fn number(headers: &HeaderMap, name: &str) -> Result<u64, Failure> {
    header_text(headers, name)
        .and_then(|text| text.parse().ok())
        .ok_or_else(|| invalid(format!("{name} must be a number")))
}
