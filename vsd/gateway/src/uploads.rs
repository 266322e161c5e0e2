//! What the two ways to upload over HTTP share, which are the form and tus.

use std::{collections::HashMap, time::Duration};

use axum::{body::Body, extract::State, http::StatusCode, response::IntoResponse};
use schemars::JsonSchema;
use serde::Deserialize;
use vs_core::{error::Failure, id::UploadId, limit::TAIL_BYTES_MAX};
use vs_json::video::SessionRow;
use vs_library::{
    folder::{FOLDER_TAG, FolderPath},
    naming::{database_tags, stem_of, stored_title::title_of_file},
};
use vs_wire::v1;
use vsd_base::{
    call::Call,
    http::{
        problem::{Reply, invalid},
        request::{InPath, Params},
        response::json,
    },
};

use crate::state::Shared;

/// How long a response waits for a video. Many clients give up after 30 s, and proxies after 60.
pub(crate) const WAIT_MAX: Duration = Duration::from_secs(25);

#[derive(Debug, Default, Deserialize, JsonSchema)]
#[serde(default)]
pub(crate) struct StatusParams {
    /// Wait up to 25 seconds until a file that has arrived is stored, or has failed.
    wait: bool,
}

/// The request that begins an upload. `fields` are those of the form, or the metadata of tus.
pub(crate) fn begin_request(fields: &HashMap<String, String>) -> Result<v1::BeginRequest, Failure> {
    let field = |name| fields.get(name).cloned().unwrap_or_default();
    let tags = field("tags");
    let tags = tags.split(',').map(str::trim).filter(|tag| !tag.is_empty());
    // A mistyped value must not publish the video.
    let is_public =
        ["", "false", "0", "no", "off"].contains(&field("private").to_lowercase().as_str());

    let on_duplicate = match field("on_duplicate").as_str() {
        "" | "skip" => v1::OnDuplicate::Skip,
        "show" => v1::OnDuplicate::Show,
        "new" => v1::OnDuplicate::New,
        _ => return Err(invalid("`on_duplicate` must be skip, show or new")),
    };

    let on_trashed = field("on_trashed");
    if !["", "restore", "skip"].contains(&on_trashed.as_str()) {
        return Err(invalid("`on_trashed` must be restore or skip"));
    }

    let mut request = v1::BeginRequest {
        leave_trashed: on_trashed == "skip",
        restore_trashed: on_trashed == "restore",
        upload: UploadId::from_random(rand::random()).to_string(),
        private: !is_public,
        keep_unplayable: ["true", "1", "yes", "on"].contains(&field("keep_unplayable").as_str()),
        file_name: field("filename"),
        title: field("title"),
        description: field("description"),
        tags: tags.map(vs_wire::parse_tag).collect(),
        renditions: field("renditions"),
        redundancy: field("redundancy"),
        on_duplicate: on_duplicate.into(),
        file_modified_ms: field("modified_ms").parse().unwrap_or(0),
        ..Default::default()
    };

    // A client that names a folder, even the top one, gets the titles that `vsctl upload -r` gives.
    if let Some(folder) = fields.get("folder").map(|path| FolderPath::parse(path)).transpose()? {
        if request.title.is_empty() {
            request.title = title_of_file(&folder, stem_of(&request.file_name)).unwrap_or_default();
        }
        let mut ids = database_tags(&folder, &request.file_name);
        ids.retain(|(key, _)| request.tags.iter().all(|tag| tag.key != *key));
        request.tags.extend(ids.into_iter().map(|(key, value)| v1::Tag { key, value }));
        if !folder.is_top() {
            request.tags.push(v1::Tag { key: FOLDER_TAG.to_owned(), value: folder.to_string() });
        }
    }
    Ok(request)
}

/// Where a client asks what has become of an upload.
pub(crate) fn url_of(session: &v1::Session) -> String {
    format!("/uploads/{}", session.upload)
}

pub(crate) async fn get(
    State(gateway): Shared,
    call: Call,
    InPath(id): InPath,
    Params(params): Params<StatusParams>,
) -> Reply {
    let uploader = gateway.uploader();
    let mut session = uploader.describe_upload_or_its_video(&call, &id).await?;
    if params.wait {
        session = uploader.await_stored(&call, session, WAIT_MAX).await?;
    }
    Ok(json(&SessionRow::new(&session)))
}

pub(crate) async fn send_tail(
    State(gateway): Shared,
    call: Call,
    InPath(id): InPath,
    body: Body,
) -> Reply {
    let upload = gateway.uploader().open_handle(&call, &id).await?;
    let tail = axum::body::to_bytes(body, TAIL_BYTES_MAX).await.map_err(|error| {
        invalid(format!("cannot read the tail (maximum {} MiB)", TAIL_BYTES_MAX >> 20))
            .because(error)
    })?;

    upload.send_tail(tail).await?;
    Ok(StatusCode::NO_CONTENT.into_response())
}
