//! `POST /upload/plan`: which of the chosen files are videos, and which belong to them.

use axum::body::{Body, to_bytes};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize, de::DeserializeOwned};
use vs_core::error::Failure;
use vs_library::files::{
    groups::FileGroup,
    plan::{ListedFile, PlannedVideo, UploadPlan},
};
use vsd_base::http::{
    problem::{Reply, invalid},
    response::json,
};

const FILES_MAX: usize = 10_000;
const DEPTH_MAX: usize = 32;
const BODY_BYTES_MAX: usize = 4 << 20;

#[derive(Debug, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct ChosenFiles {
    /// At most 10,000, in a body of at most 4 MiB.
    files: Vec<ChosenFile>,
    /// Whether to keep the files that belong to no video too, and hidden ones.
    #[serde(default)]
    all_files: bool,
}

#[derive(Debug, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
struct ChosenFile {
    /// Relative and at most 32 names deep, such as `Holiday/beach.mp4`.
    path: String,
    bytes: u64,
    /// The media type, if the client knows one.
    #[serde(default)]
    media_type: String,
    /// The keys of the JSON object in the file. Without them, a file such as `beach.mp4.json` counts as Google Takeout's.
    #[serde(default)]
    json_keys: Option<Vec<String>>,
}

/// All numbers are positions in the list of files.
#[derive(Debug, Serialize, JsonSchema)]
pub(crate) struct FilePlan {
    videos: Vec<VideoFiles>,
    /// The files to keep beside the videos, with `POST /upload/packs`.
    groups: Vec<KeptGroup>,
    /// The files that are not to be uploaded. Hidden files are listed only if they are videos.
    left_out: Vec<usize>,
    /// The chosen folders that are exports of Google Takeout or V-Stack. Their JSON says who may see their videos, so those
    /// are left out, and need `vsctl upload -r`. An empty name stands for the files outside any folder.
    exports: Vec<String>,
    /// For each of them, the path of a JSON file that shows this.
    export_files: Vec<String>,
}

#[derive(Debug, Serialize, JsonSchema)]
struct VideoFiles {
    file: usize,
    subtitles: Vec<usize>,
    poster: Option<usize>,
}

/// Files that belong to the same videos, or without any to their folder.
#[derive(Debug, Serialize, JsonSchema)]
struct KeptGroup {
    videos: Vec<usize>,
    has_previews: bool,
    files: Vec<usize>,
}

/// Parses a body with a list of files, which may be longer than other bodies.
pub(crate) async fn parse_list<T: DeserializeOwned>(body: Body) -> Result<T, Failure> {
    let body = to_bytes(body, BODY_BYTES_MAX)
        .await
        .map_err(|_| invalid("the list of files is too long").hint("choose fewer at a time"))?;
    serde_json::from_slice(&body).map_err(|error| invalid("invalid request body").because(error))
}

pub(crate) async fn plan(body: Body) -> Reply {
    let ChosenFiles { files, all_files } = parse_list(body).await?;
    if files.len() > FILES_MAX || files.iter().any(|file| file.path.split('/').count() > DEPTH_MAX)
    {
        return Err(invalid(format!(
            "choose at most {FILES_MAX} files, at most {DEPTH_MAX} folders deep"
        ))
        .into());
    }

    let files = Vec::from_iter(files.into_iter().map(|file| ListedFile {
        path: file.path.into(),
        bytes: file.bytes,
        has_video_type: file.media_type.starts_with("video/"),
        json_keys: file.json_keys,
    }));
    let UploadPlan { videos, groups, left_out, exports } =
        tokio::task::block_in_place(|| UploadPlan::of(&files, all_files));

    let videos = videos.into_iter().map(|PlannedVideo { file, subtitles, poster }| VideoFiles {
        file,
        subtitles,
        poster,
    });
    let groups = groups.into_iter().map(|FileGroup { videos, has_previews, files }| KeptGroup {
        videos,
        has_previews,
        files,
    });
    let (exports, export_files) = exports
        .iter()
        .map(|(folder, json)| (folder.display().to_string(), json.display().to_string()))
        .unzip();
    Ok(json(&FilePlan {
        videos: videos.collect(),
        groups: groups.collect(),
        left_out,
        exports,
        export_files,
    }))
}
