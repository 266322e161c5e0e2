//! Resumable uploads by tus 1.0.0 (tus.io), with the extensions creation, termination and checksum.
//!
//! Invariant: the bytes below an `Upload-Offset` that a client is told survive a power cut.

use std::{collections::HashMap, time::Duration};

use axum::{
    body::Body,
    extract::{Request, State},
    http::{HeaderMap, Method, StatusCode, header},
    middleware::Next,
    response::{IntoResponse, Response},
};
use base64::{Engine, prelude::BASE64_STANDARD};
use bytes::Bytes;
use http_body_util::LengthLimitError;
use ring::digest;
use vs_core::error::{ErrorCode, Failure};
use vs_wire::v1::SessionState;

use super::{
    http::{InPath, Problem, Reply, header_text, interrupted, invalid, not_found},
    state::Shared,
    uploads::Upload,
};

const VERSION: &str = "1.0.0";
/// A body with a checksum is held in memory until it is verified.
const CHECKED_BYTES_MAX: usize = 32 << 20;
const CHECKED_BODY_TIMEOUT: Duration = Duration::from_secs(600);
const CHECKSUM_MISMATCH: u16 = 460;

pub(super) async fn check_version(request: Request, next: Next) -> Response {
    let response = if request.method() == Method::OPTIONS
        || header_text(request.headers(), "tus-resumable") == Some(VERSION)
    {
        next.run(request).await
    } else {
        Problem(
            StatusCode::PRECONDITION_FAILED,
            invalid(format!("the header `Tus-Resumable: {VERSION}` is missing")),
        )
        .into_response()
    };
    (
        [("tus-resumable", VERSION), ("tus-version", VERSION), ("cache-control", "no-store")],
        response,
    )
        .into_response()
}

pub(super) async fn describe() -> impl IntoResponse {
    (
        StatusCode::NO_CONTENT,
        [
            ("tus-extension", "creation,termination,checksum"),
            ("tus-checksum-algorithm", "sha1,sha256"),
        ],
    )
}

pub(super) async fn create(State(gateway): Shared, headers: HeaderMap) -> Reply {
    let size = number(&headers, "upload-length")?;
    if size == 0 {
        return Err(Failure::new(ErrorCode::MediaRejected, "the file is empty").into());
    }
    let mut fields = HashMap::new();
    for pair in
        header_text(&headers, "upload-metadata").unwrap_or_default().split(',').map(str::trim)
    {
        let (key, value) = pair.split_once(' ').unwrap_or((pair, ""));
        let value = BASE64_STANDARD
            .decode(value)
            .map_err(|_| invalid(format!("`{key}` of Upload-Metadata is not Base64")))?;
        fields.insert(key.to_owned(), String::from_utf8_lossy(&value).into_owned());
    }
    Ok((StatusCode::CREATED, [(header::LOCATION, gateway.begin_upload(fields, size).await?.url())])
        .into_response())
}

pub(super) async fn offset(State(gateway): Shared, InPath(id): InPath) -> Reply {
    let mut upload = gateway.find_upload(&id).await?;
    Ok([
        ("upload-offset", settled_offset(&mut upload).await?),
        ("upload-length", upload.session.size),
    ]
    .into_response())
}

pub(super) async fn append(
    State(gateway): Shared,
    InPath(id): InPath,
    headers: HeaderMap,
    mut body: Body,
) -> Reply {
    if header_text(&headers, header::CONTENT_TYPE) != Some("application/offset+octet-stream") {
        return Err(Problem(
            StatusCode::UNSUPPORTED_MEDIA_TYPE,
            invalid("the type must be application/offset+octet-stream"),
        ));
    }
    let mut upload = gateway.find_upload(&id).await?;
    let (offset, claimed) =
        (settled_offset(&mut upload).await?, number(&headers, "upload-offset")?);
    if offset != claimed {
        return Err(Failure::new(
            ErrorCode::WrongOffset,
            format!("the upload is at {offset}, not at {claimed}"),
        )
        .into());
    }
    let _memory;
    if let Some(checksum) = header_text(&headers, "upload-checksum") {
        _memory = gateway.checksum_slots.acquire().await;
        body = verified(body, checksum).await?.into();
    }
    upload.append(body.into_data_stream()).await?;
    Ok((StatusCode::NO_CONTENT, [("upload-offset", settled_offset(&mut upload).await?)])
        .into_response())
}

pub(super) async fn terminate(State(gateway): Shared, InPath(id): InPath) -> Reply {
    gateway.find_upload(&id).await?.abort().await?;
    Ok(StatusCode::NO_CONTENT.into_response())
}

/// The durable offset. A client that is told the whole length does not come back, so the upload is finished first.
async fn settled_offset(upload: &mut Upload) -> Result<u64, Problem> {
    let (offset, size) = (upload.session.durable_offset, upload.session.size);
    match upload.session.state() {
        SessionState::Aborted => Err(Problem(
            StatusCode::GONE,
            not_found("such upload").because("it was cancelled or has expired"),
        )),
        SessionState::Receiving if offset < size || size == 0 => Ok(offset),
        SessionState::Receiving => Ok(upload.finish(size).await.map(|()| size)?),
        _ => Ok(size),
    }
}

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
    let too_long = invalid(format!("a body with a checksum has at most {CHECKED_BYTES_MAX} bytes"));
    let bytes = read.map_err(|error| match error.into_inner() {
        error if error.is::<LengthLimitError>() => Problem(StatusCode::PAYLOAD_TOO_LARGE, too_long),
        error => interrupted(error),
    })?;
    if BASE64_STANDARD.encode(tokio::task::block_in_place(|| digest::digest(algorithm, &bytes)))
        != expected
    {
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
