//! [Kept files](vs_library::kept) over HTTP: how the upload page adds them, and how an editor gets one.

use axum::{
    body::Body,
    extract::State,
    http::{HeaderMap, Method, StatusCode},
    response::IntoResponse,
};
use base64::{Engine, prelude::BASE64_STANDARD};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use vs_core::{
    error::Failure,
    id::{UploadId, VideoId},
};
use vs_library::{
    folder::FolderPath,
    kept::{
        Content, Extent, KeptFile, Pack,
        archive::{END, Entry, EntryKind},
        path::KeptPath,
        split_into_packs,
    },
};
use vs_wire::v1::{self, Consistency};
use vsd_base::{
    call::Call,
    http::{
        problem::{Reply, invalid, not_found},
        request::InPath,
        response::json,
    },
};

use crate::{original::send_kept, state::Shared, upload_plan::parse_list, uploads::url_of};

#[derive(Debug, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct VideoNames {
    /// The folder of the library that the paths are below.
    folder: String,
    /// At most 1,000.
    names: Vec<VideoName>,
}

#[derive(Debug, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
struct VideoName {
    video: String,
    path: String,
    modified_ms: u64,
}

#[derive(Debug, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct FilesToKeep {
    /// The folder of the library that the paths are below.
    folder: String,
    /// The ids of the videos that the files belong to. Without any, they are files of their folder.
    videos: Vec<String>,
    /// What their video is called, if they have only one.
    subject: Option<String>,
    /// Whether they are proxies and thumbnails.
    has_previews: bool,
    files: Vec<FileToKeep>,
}

#[derive(Debug, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
struct FileToKeep {
    path: String,
    bytes: u64,
    modified_ms: u64,
}

/// An upload that takes the first of the files. The others need another request.
#[derive(Debug, Serialize, JsonSchema)]
pub(crate) struct PackUpload {
    /// Where to send it with tus.
    url: String,
    /// In Base64, what comes before each file that it takes.
    before: Vec<String>,
    /// In Base64, what comes after the last of them.
    end: String,
}

/// Notes the paths under which videos were uploaded.
pub(crate) async fn name_videos(State(gateway): Shared, call: Call, body: Body) -> Reply {
    let VideoNames { folder, names } = parse_list(body).await?;
    let folder = FolderPath::parse(&folder)?;

    let to_wire = |VideoName { video, path, modified_ms }| {
        let file = KeptFile {
            path: KeptPath::new(&path).under(&folder),
            modified_ms,
            content: Content::Whole,
        };
        v1::VideoName { video, file: Some(file.into()) }
    };
    gateway.library().name_files(&call, names.into_iter().map(to_wire).collect()).await?;

    Ok(StatusCode::NO_CONTENT.into_response())
}

/// Begins the upload of a pack. The page gets its headers, so that only one program knows their format.
pub(crate) async fn begin_pack(State(gateway): Shared, call: Call, body: Body) -> Reply {
    let wanted: FilesToKeep = parse_list(body).await?;
    let pack = wanted.pack()?;
    let entries = wanted.entries()?;

    let packs = split_into_packs(&entries, |entry| (&entry.path, entry.content_bytes()));
    let taken = packs.first().ok_or_else(|| invalid("there are no files to keep"))?;
    let request = v1::BeginRequest {
        upload: UploadId::from_random(rand::random()).to_string(),
        ..v1::BeginRequest::of_pack(pack, wanted.subject.as_deref(), &Vec::from_iter(*taken))
    };
    let upload = gateway.uploader().begin_handle(&call, request).await?;

    let mut before = Vec::new();
    let mut padding: &[u8] = &[];
    for entry in *taken {
        before.push(BASE64_STANDARD.encode([padding, &entry.headers()].concat()));
        padding = entry.padding();
    }

    let end = BASE64_STANDARD.encode([padding, &END].concat());
    Ok(json(&PackUpload { url: url_of(&upload.session), before, end }))
}

impl FilesToKeep {
    fn pack(&self) -> Result<Pack, Failure> {
        let videos = self.videos.iter().map(|id| id.parse::<VideoId>()).collect::<Result<_, _>>();
        let videos = videos.map_err(|_| invalid("`videos` must have whole ids"))?;

        Ok(Pack { videos, has_previews: self.has_previews && !self.videos.is_empty() })
    }

    fn entries(&self) -> Result<Vec<Entry>, Failure> {
        let folder = FolderPath::parse(&self.folder)?;
        let entry = |file: &FileToKeep| Entry {
            path: KeptPath::new(&file.path).under(&folder),
            modified_ms: file.modified_ms,
            kind: EntryKind::File { bytes: file.bytes },
        };

        Ok(self.files.iter().map(entry).collect())
    }
}

/// Answers with one of the files that `GET /videos/ID` lists.
pub(crate) async fn download(
    State(gateway): Shared,
    call: Call,
    InPath((name, sha256)): InPath<(String, String)>,
    method: Method,
    headers: HeaderMap,
) -> Reply {
    let detail = gateway.library().detail(&call.caller, &name, Consistency::Linearizable).await?;

    let with_hash = |file: &v1::StoredFile| {
        let extent = Extent::from(file.extent.as_ref()?);
        let holder = file.holder.parse().ok()?;
        (extent.sha256.to_string() == sha256).then(|| (KeptPath::new(&file.path), holder, extent))
    };
    let (path, holder, extent) =
        detail.files.iter().find_map(with_hash).ok_or_else(|| not_found("such file"))?;

    send_kept(&gateway, &call.caller, holder, extent, path.name(), &method, &headers).await
}
