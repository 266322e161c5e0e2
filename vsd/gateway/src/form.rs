//! `POST /upload`: one file and its fields, as `multipart/form-data`, in any order.
//!
//! Invariant: an upload is finished only after the whole form was read, so nothing is listed before
//! a late `private`.

use std::{
    borrow::Cow,
    collections::HashMap,
    sync::{
        Arc,
        atomic::{AtomicUsize, Ordering::Relaxed},
    },
};

use axum::{
    body::Body,
    extract::State,
    http::{HeaderMap, StatusCode, header},
    response::{IntoResponse, Redirect},
};
use bytes::Bytes;
use futures::{StreamExt, TryStreamExt, stream};
use multer::{Field, Multipart};
use schemars::{JsonSchema, Schema, SchemaGenerator, json_schema};
use serde_json::{Map, json};
use vs_core::{error::Failure, limit::APPEND_BYTES_MAX};
use vs_json::video::SessionRow;
use vs_wire::v1;
use vsd_base::{
    call::Call,
    http::{
        problem::{Problem, Reply, interrupted, invalid},
        request::{header_text, wants_page},
        response,
    },
};
use vsd_library::upload::handle::UploadHandle;

use crate::{
    state::Shared,
    uploads::{WAIT_MAX, begin_request, url_of},
};

/// The names of the form's text fields. Any other name is refused: a mistyped `private` must not
/// publish the video.
const TEXT_FIELDS: [&str; 10] = [
    "on_trashed",
    "keep_unplayable",
    "on_duplicate",
    "private",
    "title",
    "description",
    "tags",
    "folder",
    "renditions",
    "redundancy",
];
const FIELD_BYTES_MAX: usize = 64 << 10;
/// The most that the parser of a form may hold. It holds all that it has not understood.
const HELD_BYTES_MAX: usize = 16 * APPEND_BYTES_MAX;

/// The bytes of a file, for the OpenAPI file.
pub(crate) struct FileBytes;

impl JsonSchema for FileBytes {
    fn schema_name() -> Cow<'static, str> {
        "FileBytes".into()
    }

    fn json_schema(_: &mut SchemaGenerator) -> Schema {
        json_schema!({ "type": "string", "format": "binary" })
    }
}

/// The fields of the form, for the OpenAPI file.
pub(crate) struct UploadForm;

impl JsonSchema for UploadForm {
    fn schema_name() -> Cow<'static, str> {
        "UploadForm".into()
    }

    fn json_schema(generator: &mut SchemaGenerator) -> Schema {
        let text = |name: &str| (name.to_owned(), json!({ "type": "string" }));
        let mut fields: Map<_, _> = TEXT_FIELDS.into_iter().map(text).collect();
        fields.insert("file".to_owned(), FileBytes::json_schema(generator).to_value());

        let about = "The file part may use any name except the field names.";
        json_schema!({ "description": about, "type": "object", "properties": fields })
    }
}

/// A form while it arrives.
struct Form {
    parts: Multipart<'static>,
    /// The text fields so far.
    fields: HashMap<String, String>,
    /// Bytes that were read since the last slice of the file.
    held_bytes: Arc<AtomicUsize>,
}

pub(crate) async fn upload(
    State(gateway): Shared,
    call: Call,
    headers: HeaderMap,
    body: Body,
) -> Reply {
    let mut form = Form::new(&headers, body)?;
    let file = form.next_file().await?.ok_or_else(|| invalid_form("it has no file"))?;
    form.fields.insert("filename".to_owned(), file.file_name().unwrap_or_default().to_owned());

    let mut upload = gateway.uploader().begin_handle(&call, begin_request(&form.fields)?).await?;
    if let Err(problem) = receive(&mut upload, form, file).await {
        // Nobody can resume a form. If the abort fails too, the upload expires.
        let _ = upload.abort().await;
        return Err(problem);
    }

    if wants_page(&headers) {
        return Ok(Redirect::to(&format!("/upload?id={}", upload.session.upload)).into_response());
    }

    upload.await_outcome(WAIT_MAX).await;
    let session = response::json(&SessionRow::new(&upload.session));
    let location = [(header::LOCATION, url_of(&upload.session))];
    Ok((status_of(&upload.session), location, session).into_response())
}

/// Returns 202 unless it is known that the file is not stored. A failed video has its original.
fn status_of(session: &v1::Session) -> StatusCode {
    if !matches!(session.state(), v1::SessionState::Rejected | v1::SessionState::Aborted) {
        return StatusCode::ACCEPTED;
    }
    match &session.failure {
        Some(failure) => Problem::from(vs_wire::failure_from_wire(failure.clone())).0,
        // Somebody has cancelled it.
        None => StatusCode::CONFLICT,
    }
}

/// Reads the file and the fields behind it, and finishes the upload.
async fn receive(
    upload: &mut UploadHandle<'_>,
    mut form: Form,
    file: Field<'static>,
) -> Result<(), Problem> {
    let slices = file.inspect(|_| form.held_bytes.store(0, Relaxed)).map_err(interrupted);
    let size = upload.append(slices).await?;

    let fields_before_file = form.fields.clone();
    if form.next_file().await?.is_some() {
        return Err(invalid_form("it has more than one file").into());
    }
    if form.fields != fields_before_file {
        upload.amend(begin_request(&form.fields)?).await?;
    }

    Ok(upload.finish(size, Vec::new()).await?)
}

impl Form {
    fn new(headers: &HeaderMap, body: Body) -> Result<Self, Failure> {
        let content_type = header_text(headers, header::CONTENT_TYPE).unwrap_or_default();
        let boundary = multer::parse_boundary(content_type).map_err(invalid_form)?;

        // The parser reads all that is ready, so it gets one slice at a time.
        let held_bytes = Arc::new(AtomicUsize::new(0));
        let counted = held_bytes.clone();
        let body = body.into_data_stream().then(move |read| {
            let counted = counted.clone();
            async move {
                tokio::task::yield_now().await;
                let bytes = read.map_err(invalid)?;
                let is_endless = counted.fetch_add(bytes.len(), Relaxed) > HELD_BYTES_MAX;
                if is_endless { Err(invalid("a form part is not terminated")) } else { Ok(bytes) }
            }
        });

        // It also gives up if the end comes together with the first bytes.
        let body = body.chain(stream::once(tokio::task::yield_now()).map(|()| Ok(Bytes::new())));
        Ok(Self { parts: Multipart::new(body, boundary), fields: HashMap::new(), held_bytes })
    }

    /// Reads text fields up to the next file, or to the end of the form.
    async fn next_file(&mut self) -> Result<Option<Field<'static>>, Failure> {
        while let Some(field) = self.parts.next_field().await.map_err(invalid_form)? {
            let name = field.name().unwrap_or_default().to_owned();
            if TEXT_FIELDS.contains(&name.as_str()) {
                let text = read_text(field, &name).await?;
                self.fields.insert(name, text);
            } else if name == "file" || field.file_name().is_some() {
                return Ok(Some(field));
            } else {
                return Err(invalid_form(format!(
                    "`{name}` is neither a file nor one of {}",
                    TEXT_FIELDS.join(", ")
                )));
            }
        }
        Ok(None)
    }
}

async fn read_text(mut field: Field<'_>, name: &str) -> Result<String, Failure> {
    let mut bytes = Vec::new();
    while let Some(slice) = field.chunk().await.map_err(invalid_form)? {
        bytes.extend_from_slice(&slice);
        if bytes.len() > FIELD_BYTES_MAX {
            return Err(invalid_form(format!("`{name}` is longer than {FIELD_BYTES_MAX} bytes")));
        }
    }
    Ok(String::from_utf8_lossy(&bytes).into_owned())
}

fn invalid_form(why: impl ToString) -> Failure {
    invalid("invalid form data")
        .because(why.to_string())
        .hint("curl -F title=Holiday -F file=@holiday.mp4 URL")
}
