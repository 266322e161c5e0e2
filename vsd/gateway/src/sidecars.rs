//! Takes subtitle files and posters: for a video of the library, or with the end of an upload.

use std::path::Path;

use axum::{
    body::Body,
    extract::State,
    http::{HeaderMap, header},
    response::{IntoResponse, Redirect},
};
use bytes::Bytes;
use futures::stream;
use multer::{Constraints, Multipart, SizeLimit};
use schemars::JsonSchema;
use serde::Serialize;
use vs_client::sidecar::{convert, subtitle_name};
use vs_core::{
    error::{ErrorCode, Failure},
    limit::{SIDECAR_BYTES_MAX, SIDECARS_MAX},
};
use vs_wire::v1::{self, Consistency};
use vsd_base::{
    call::Call,
    http::{
        problem::{Reply, invalid},
        request::{InPath, header_text, wants_page},
        response::json,
    },
};

use crate::{form::FileBytes, json::VideoDetail, state::Shared};

/// Files of SubRip, ASS or WebVTT, and one image, under any field name. The name of a subtitle file
/// gives its language, as in `film.de.srt`.
#[derive(Default, JsonSchema)]
pub(crate) struct SidecarForm {
    #[schemars(rename = "files", with = "Vec<FileBytes>")]
    sidecars: Vec<v1::Sidecar>,
    /// The remaining bytes of an upload, from its offset on. Used only to finish an upload.
    #[schemars(with = "Option<FileBytes>")]
    rest: Bytes,
    #[schemars(skip)]
    left_out: Vec<String>,
}

#[derive(Serialize, JsonSchema)]
pub(crate) struct FinishedUpload {
    /// One for each file that could not be used.
    warnings: Vec<String>,
}

impl SidecarForm {
    async fn read(headers: &HeaderMap, body: Body) -> Result<Self, Failure> {
        let too_much = || {
            let mib = SIDECAR_BYTES_MAX >> 20;
            invalid(format!(
                "subtitles and poster are limited to {SIDECARS_MAX} files and {mib} MiB"
            ))
        };
        let refused = |error| match error {
            multer::Error::StreamSizeExceeded { .. } => too_much(),
            error => invalid("invalid form data").because(error),
        };
        let media_type = header_text(headers, header::CONTENT_TYPE).unwrap_or_default();
        let mut parts = Multipart::with_constraints(
            body.into_data_stream(),
            multer::parse_boundary(media_type).map_err(refused)?,
            Constraints::new().size_limit(SizeLimit::new().whole_stream(SIDECAR_BYTES_MAX as u64)),
        );

        let mut form = Self::default();
        while let Some(part) = parts.next_field().await.map_err(refused)? {
            let is_rest = part.name() == Some("rest");
            let name = part.file_name().unwrap_or_default().to_owned();
            let bytes = part.bytes().await.map_err(refused)?;
            if is_rest {
                form.rest = bytes;
            } else if form.sidecars.len() + form.left_out.len() < SIDECARS_MAX {
                tokio::task::block_in_place(|| form.take_file(&name, bytes));
            } else {
                return Err(too_much());
            }
        }
        Ok(form)
    }

    fn take_file(&mut self, name: &str, bytes: Bytes) {
        let path = Path::new(name);
        match convert(path, bytes.into(), &subtitle_name(path), None) {
            Ok(read) => self.sidecars.push(read.message),
            Err(why) => self.left_out.push(format!("the file {name} was not stored: {why}")),
        }
    }
}

/// Adds subtitle files and a poster to a video. It adds none of them if one cannot be read.
pub(crate) async fn add(
    State(gateway): Shared,
    call: Call,
    InPath(name): InPath,
    headers: HeaderMap,
    body: Body,
) -> Reply {
    let library = gateway.library();
    let id = library.find(&call.caller, &name).await?.id.to_string();
    let form = SidecarForm::read(&headers, body).await?;
    if let Some(why) = form.left_out.first() {
        return Err(invalid(why).hint("choose SRT, ASS or WebVTT subtitles, or an image").into());
    }

    for sidecar in form.sidecars {
        let request =
            v1::AddTrackRequest { video: id.clone(), sidecar: Some(sidecar), ..Default::default() };
        library.add_track(&call, request).await?;
    }
    if wants_page(&headers) {
        return Ok(Redirect::to(&format!("/edit/{id}#files")).into_response());
    }
    Ok(json(&VideoDetail::new(library.detail(&call.caller, &id, Consistency::Linearizable).await?)))
}

pub(crate) async fn set_poster(
    State(gateway): Shared,
    call: Call,
    InPath(name): InPath,
    body: Body,
) -> Reply {
    let library = gateway.library();
    let id = library.find(&call.caller, &name).await?.id.to_string();
    let picture = axum::body::to_bytes(body, SIDECAR_BYTES_MAX).await.map_err(|error| {
        invalid(format!("cannot read the image (maximum {} MiB)", SIDECAR_BYTES_MAX >> 20))
            .because(error)
    })?;

    Box::pin(library.set_poster(&call, &id, picture)).await?;
    Ok(json(&VideoDetail::new(library.detail(&call.caller, &id, Consistency::Linearizable).await?)))
}

/// Finishes an upload with its last bytes and its sidecars. With tus the last byte finishes an
/// upload, so the sidecars have to come together with it.
pub(crate) async fn finish_upload(
    State(gateway): Shared,
    call: Call,
    InPath(id): InPath,
    headers: HeaderMap,
    body: Body,
) -> Reply {
    let form = SidecarForm::read(&headers, body).await?;
    let mut upload = gateway.uploader().open_handle(&call, &id).await?;

    let v1::Session { durable_offset, size, .. } = upload.session;
    if durable_offset + form.rest.len() as u64 != size {
        let what = format!(
            "the request does not complete the upload (currently at byte {durable_offset} of {size})"
        );
        return Err(Failure::new(ErrorCode::WrongOffset, what).into());
    }

    upload.append(stream::iter([Ok::<_, Failure>(form.rest)])).await?;
    upload.finish(size, form.sidecars).await?;
    Ok(json(&FinishedUpload { warnings: form.left_out }))
}
