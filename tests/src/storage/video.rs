//! Videos that are stored with redundancy: whether they are healthy, download unchanged and play.

use std::{
    fs,
    path::{Path, PathBuf},
};

use serde_json::Value;

use crate::{
    hash::sha256,
    media::{Clip, repeated_numbered},
    nodes::Cluster,
    program,
    tools::{Tools, retry_unavailable},
    wait::poll_none_slowly,
};

/// Keys of `vsctl show` that count chunks which are not where they belong.
const PROBLEMS: [&str; 4] = ["degraded", "missing", "stand_ins", "owed"];

/// An acknowledged video, which must stay as it was uploaded.
#[derive(Clone, Debug)]
pub struct Video {
    pub id: String,
    /// Data chunks of all its stored tracks.
    pub chunks: u64,
    pub logical_bytes: u64,
    /// The uploaded file.
    pub path: PathBuf,
    sha256: String,
    /// As shown after the upload.
    tracks: Vec<Value>,
}

impl Video {
    /// Uploads a file; the upload must succeed.
    #[must_use]
    #[track_caller]
    pub fn store(tools: &Tools, path: &Path, flags: &[&str]) -> Self {
        Self::load(tools, tools.upload(path, flags).id, path)
    }

    /// Uploads a file as soon as there is a quorum; the upload must succeed then.
    #[must_use]
    #[track_caller]
    pub fn store_when_available(tools: &Tools, path: &Path) -> Self {
        let output = retry_unavailable(|| tools.try_upload(path, &[])).ok();
        let report = output.json_lines().pop().expect("there is a line for the file");
        Self::load(
            tools,
            report["video_id"].as_str().expect("the video has an id").to_owned(),
            path,
        )
    }

    /// The video with this id, which was uploaded from this file.
    #[must_use]
    #[track_caller]
    pub fn load(tools: &Tools, id: String, path: &Path) -> Self {
        let shown = show(tools, &id);
        let tracks = shown["tracks"].as_array().expect("tracks are a list").clone();
        let chunks = data_chunks(&shown);
        let logical_bytes = shown["logical_bytes"].as_u64().expect("the size is a number");
        Self { id, chunks, logical_bytes, path: path.to_owned(), sha256: sha256(path), tracks }
    }

    /// Requires that it downloads byte for byte.
    #[track_caller]
    pub fn assert_downloads(&self, tools: &Tools, flags: &[&str]) {
        let copy = self.path.with_extension("copy");
        let download = || {
            let mut command = tools.command("vsctl");
            program::run(command.args(["download", "--force", &self.id]).args(flags).arg(&copy))
        };
        let output = retry_unavailable(download).ok();
        assert_eq!(sha256(&copy), self.sha256, "{output}");
        fs::remove_file(copy).expect("the file is removed");
    }

    /// Requires that the stored tracks play.
    #[track_caller]
    pub fn assert_plays(&self, tools: &Tools, flags: &[&str]) {
        // A file that is named after the video would be kept with its next upload.
        let report = self.path.with_file_name(format!("report-of-{}", self.id));
        let path = report.to_str().expect("the path is UTF-8");
        let play = || {
            tools.vsplay(
                &[&[&self.id, "--headless", "--no-clock", "--report", path], flags].concat(),
            )
        };
        retry_unavailable(play).ok();
        self.assert_played(&report);
    }

    /// Requires that a player's report has the stored tracks, played to their ends.
    #[track_caller]
    pub fn assert_played(&self, report: &Path) {
        let report = fs::read(report).expect("the report is readable");
        let report: Value = serde_json::from_slice(&report).expect("the report is JSON");
        let played = report["tracks"].as_array().expect("tracks are a list");
        assert!(!played.is_empty(), "{report}");
        for track in played {
            let stored = self.tracks.iter().find(|stored| stored["name"] == track["name"]);
            let stored = stored.unwrap_or_else(|| panic!("the video has no such track: {track}"));
            assert_eq!(
                (&track["sha256"], &track["bytes"]),
                (&stored["sha256"], &stored["bytes"]),
                "{report}"
            );
        }
    }

    /// Requires that it downloads and plays.
    #[track_caller]
    pub fn assert_reads(&self, tools: &Tools) {
        self.assert_downloads(tools, &[]);
        self.assert_plays(tools, &[]);
    }

    /// How many of its replicas are on handoff nodes (`stand_ins`) or not written yet (`owed`).
    #[must_use]
    #[track_caller]
    pub fn redundancy(&self, tools: &Tools, key: &str) -> u64 {
        let shown = show(tools, &self.id);
        shown["redundancy"][key].as_u64().unwrap_or_else(|| panic!("no {key}: {shown}"))
    }

    #[must_use]
    #[track_caller]
    pub fn scheme(&self, tools: &Tools) -> String {
        show(tools, &self.id)["scheme"].as_str().expect("the scheme is text").to_owned()
    }
}

/// Uploads a generated video of about so many bytes, a different one for each number.
#[must_use]
#[track_caller]
pub fn generate(
    cluster: &Cluster,
    tools: &Tools,
    number: u64,
    bytes: u64,
    flags: &[&str],
) -> Video {
    Video::store(
        tools,
        &repeated_numbered(Clip::Standard, bytes, number, &cluster.work_dir()),
        flags,
    )
}

/// Data chunks of all stored tracks in the output of `vsctl show`. A derived original has none.
#[must_use]
#[track_caller]
pub fn data_chunks(shown: &Value) -> u64 {
    stored_tracks(shown).filter_map(|track| track["chunks"].as_u64()).sum()
}

/// The tracks in the output of `vsctl show` whose chunks are on the nodes.
#[track_caller]
pub fn stored_tracks(shown: &Value) -> impl Iterator<Item = &Value> {
    let tracks = shown["tracks"].as_array().expect("tracks are a list");
    let hidden = shown["hidden_tracks"].as_array().into_iter().flatten();
    tracks.iter().chain(hidden).filter(|track| track["derived_from"][0].is_null())
}

/// Whether the output of `vsctl show` has a derived original.
#[must_use]
pub fn is_derived(shown: &Value) -> bool {
    shown["tracks"][0]["derived_from"][0].is_string()
}

#[track_caller]
fn show(tools: &Tools, id: &str) -> Value {
    retry_unavailable(|| tools.vsctl(&["show", "-o", "json", id])).ok().json()
}

/// Why a video is not healthy, as `vsctl show` counts it; `None` when every chunk is where it
/// belongs, with all replicas.
fn find_problem(tools: &Tools, id: &str) -> Option<String> {
    let output = tools.vsctl(&["show", "-o", "json", id]);
    if output.code != 0 {
        return Some(output.err);
    }
    let shown = output.json();
    let redundancy = &shown["redundancy"];
    let chunks = data_chunks(&shown);
    let is_healthy =
        redundancy["healthy"] == chunks && PROBLEMS.iter().all(|key| redundancy[key] == 0);
    (!is_healthy).then(|| format!("{id} of {chunks} chunks: {redundancy}"))
}

/// Waits until these videos are healthy.
pub fn await_healthy(tools: &Tools, videos: &[&Video]) {
    let ids: Vec<_> = videos.iter().map(|video| video.id.clone()).collect();
    await_ids_healthy(tools, &ids, |_| true);
}

/// Waits until each of these videos is healthy or, by `is_stored`, purged.
pub fn await_ids_healthy(tools: &Tools, ids: &[String], is_stored: impl Fn(&str) -> bool) {
    poll_none_slowly(|| {
        ids.iter().filter(|id| is_stored(id)).filter_map(|id| find_problem(tools, id)).collect()
    });
}
