//! [Kept files](vs_library::kept) over HTTP: how the upload page adds them, and how an editor gets one.

use std::{collections::BTreeMap, path::Path};

use crate::state::Gateway;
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
    files::cards::{card_of, is_photo_on_card},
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
use vsd_core_state::meta::table::FolderRules;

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

#[derive(Debug, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct FilesToPlace {
    /// The folder of the library that the paths are below.
    folder: String,
    videos: Vec<FileToKeep>,
    others: Vec<FileToKeep>,
}

#[derive(Debug, Serialize, JsonSchema)]
pub(crate) struct PlacedCards {
    /// By the path of the top of each card, the subfolder to insert there. It is empty unless the folder has another card.
    subfolders: BTreeMap<String, String>,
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

/// Finds the cameras' cards among some files, and says where each belongs.
pub(crate) async fn place_cards(State(gateway): Shared, call: Call, body: Body) -> Reply {
    let FilesToPlace { folder, videos, others } = parse_list(body).await?;
    let folder = FolderPath::parse(&folder)?;

    let photos = others.iter().filter(|file| is_photo_on_card(Path::new(&file.path)));
    let mut cards = BTreeMap::<_, Vec<_>>::new();
    for FileToKeep { path, bytes, modified_ms } in videos.iter().chain(photos) {
        let Some(top) = card_of(Path::new(path)).and_then(Path::to_str) else { continue };
        let path = path[top.len()..].to_owned();
        cards.entry(top).or_default().push(v1::CardFile {
            path,
            bytes: *bytes,
            modified_at_ms: *modified_ms,
            sha256: Vec::new(),
        });
    }

    let rules = folder_rules(&gateway)?;
    let mut subfolders = BTreeMap::new();
    for (top, files) in cards {
        let request = v1::PlaceCardRequest {
            folder: rules.respell(&folder.join(top)).as_str().to_owned(),
            files,
            taken: Vec::new(),
        };
        subfolders.insert(
            top.to_owned(),
            gateway.library().place_card(&call.caller, &request).await?.subfolder,
        );
    }
    Ok(json(&PlacedCards { subfolders }))
}

/// Notes the paths under which videos were uploaded.
pub(crate) async fn name_videos(State(gateway): Shared, call: Call, body: Body) -> Reply {
    let VideoNames { folder, names } = parse_list(body).await?;
    let folder = FolderPath::parse(&folder)?;

    let rules = folder_rules(&gateway)?;
    let to_wire = |VideoName { video, path, modified_ms }| {
        let file =
            KeptFile::new(path_in_library(&rules, &folder, &path), modified_ms, Content::Whole);
        v1::VideoName { video, file: Some(file.into()) }
    };
    gateway.library().name_files(&call, names.into_iter().map(to_wire).collect()).await?;

    Ok(StatusCode::NO_CONTENT.into_response())
}

/// Begins the upload of a pack. The page gets its headers, so that only one program knows their format.
pub(crate) async fn begin_pack(State(gateway): Shared, call: Call, body: Body) -> Reply {
    let wanted: FilesToKeep = parse_list(body).await?;
    let pack = wanted.pack()?;
    let entries = wanted.entries(&folder_rules(&gateway)?)?;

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

fn folder_rules(gateway: &Gateway) -> Result<FolderRules, Failure> {
    Ok(gateway.meta().local().view().folder_rules()?)
}

/// A restricted folder keeps its spelling in the paths of files, as it does for the videos that are uploaded into it.
fn path_in_library(rules: &FolderRules, folder: &FolderPath, below: &str) -> KeptPath {
    let path = KeptPath::new(below).under(folder);
    KeptPath::new(path.name()).under(&rules.respell(&path.folder()))
}

impl FilesToKeep {
    fn pack(&self) -> Result<Pack, Failure> {
        let videos = self.videos.iter().map(|id| id.parse::<VideoId>()).collect::<Result<_, _>>();
        let videos = videos.map_err(|_| invalid("`videos` must have whole ids"))?;

        Ok(Pack { videos, has_previews: self.has_previews && !self.videos.is_empty() })
    }

    fn entries(&self, rules: &FolderRules) -> Result<Vec<Entry>, Failure> {
        let folder = FolderPath::parse(&self.folder)?;
        let entry = |file: &FileToKeep| Entry {
            path: path_in_library(rules, &folder, &file.path),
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
