//! What an export remembers of its last run, so that the next asks the library only for what has changed.
//!
//! Each run compares the size and the date of every file, and reads a share of them as a backup does. Without this file,
//! it looks at every video and reads every file.

use std::{
    collections::{BTreeMap, BTreeSet},
    fs,
    os::unix::fs::MetadataExt,
    path::Path,
};

use serde::{Deserialize, Serialize};
use vs_client::cli::local_files::replace_file;
use vs_core::{error::Failure, hash::Hash, id::VideoId};
use vs_export::{checksum::has_content, folder::AddedVideo, written_files::file_error};

use crate::format::{inventory::Inventory, reading::Reading};

const FILE: &str = ".v-stack-export.cache";

/// The size of a file, and the seconds and nanoseconds of its date.
type Attributes = (u64, i64, i64);

#[derive(Clone, Debug, Serialize, Deserialize)]
pub(super) struct CachedVideo {
    pub(super) added: AddedVideo,
    /// In the order of its files.
    attributes: Vec<Option<Attributes>>,
}

impl CachedVideo {
    pub(super) fn new(root: &Path, added: AddedVideo) -> Self {
        let attributes =
            added.files.iter().map(|(path, _)| attributes_of(&root.join(path))).collect();
        Self { added, attributes }
    }

    fn bytes(&self) -> u64 {
        self.attributes.iter().flatten().map(|(bytes, ..)| bytes).sum()
    }

    /// Whether its files are as they were written. With `reads`, their hashes are compared too.
    pub(super) async fn is_intact(&self, root: &Path, reads: bool) -> bool {
        for ((path, sha256), expected) in self.added.files.iter().zip(&self.attributes) {
            let path = root.join(path);
            let Some((bytes, ..)) = attributes_of(&path).filter(|found| Some(*found) == *expected)
            else {
                return false;
            };
            let Ok(sha256) = sha256.parse() else { return false };
            if reads && !has_content(&path, bytes, sha256).await {
                return false;
            }
        }
        true
    }
}

fn attributes_of(path: &Path) -> Option<Attributes> {
    fs::metadata(path).ok().map(|file| (file.len(), file.mtime(), file.mtime_nsec()))
}

#[derive(Debug, Default, Serialize, Deserialize)]
pub(super) struct ExportCache {
    pub(super) inventory: Inventory,
    pub(super) videos: BTreeMap<VideoId, CachedVideo>,
    reading: Reading,
    run_ms: u64,
}

impl ExportCache {
    /// Returns an empty one if the file is missing or damaged. Its first line is the SHA-256 of the rest.
    pub(super) fn read(root: &Path) -> Self {
        let text = fs::read_to_string(root.join(FILE)).unwrap_or_default();
        let checked = text
            .split_once('\n')
            .filter(|(hash, json)| *hash == Hash::of(json.as_bytes()).to_string());
        checked.and_then(|(_, json)| serde_json::from_str(json).ok()).unwrap_or_default()
    }

    /// Returns the videos whose files this run reads.
    pub(super) fn take_share(&mut self, now_ms: u64) -> BTreeSet<VideoId> {
        let sizes = Vec::from_iter(self.videos.iter().map(|(id, video)| (*id, video.bytes())));
        let pause_ms = now_ms.saturating_sub(std::mem::replace(&mut self.run_ms, now_ms));
        self.reading.take_share(&sizes, pause_ms, now_ms)
    }

    /// Call it once the export is durable.
    pub(super) fn save(&self, root: &Path) -> Result<(), Failure> {
        let path = root.join(FILE);
        let written = serde_json::to_string(self).map_err(Into::into).and_then(|json| {
            replace_file(&path, format!("{}\n{json}", Hash::of(json.as_bytes())).as_bytes(), 0o666)
        });
        written.map_err(|error| file_error(&path, "write", &error))
    }
}
