//! Keeps the fingerprints, and the pairs of copies that were found when each was added.
//!
//! Invariant: of two videos that both have a fingerprint, the later one was compared with the earlier.

use std::{
    collections::{BTreeMap, BTreeSet},
    io,
    path::Path,
};

use serde::{Deserialize, Serialize};
use vs_core::{codec, hash::Hash, id::AssetId, manifest::Track, media::rendition::Rendition};
use vs_wire::v1;
use vsd_core_engine::storage::cipher::StorageKey;
use vsd_core_frames::{
    copy_index::{CANDIDATES_MAX, CopyIndex},
    fingerprint::{FRAME_MS, Fingerprint, Key, Stored},
};
use vsd_core_state::meta::table::AssetRecord;
use vsd_library::asset_files::AssetFiles;

use super::pictures::Pictures;

/// Raise this when fingerprints are made or compared in another way. They are then made again.
const FORMAT: u32 = 1;

/// What is in memory of each fingerprint.
#[derive(Clone, Debug, Serialize, Deserialize)]
struct Summary {
    version: u64,
    length_ms: u64,
    frames: usize,
    /// A hash of all samples, and one of the video and audio tracks.
    samples_hash: Hash,
    tracks_hash: Hash,
    matches: Vec<Match>,
}

/// An earlier video that one agrees with.
#[derive(Clone, Copy, Debug, Serialize, Deserialize)]
struct Match {
    asset: AssetId,
    version: u64,
    start_ms: u64,
}

#[derive(Debug, Serialize, Deserialize)]
struct SummaryFile {
    summary: Summary,
    keys: Vec<Key>,
}

/// All methods block.
#[derive(Debug)]
pub(super) struct Fingerprints {
    summary_files: AssetFiles,
    /// These are read only to compare two videos.
    sample_files: AssetFiles,
    summaries: BTreeMap<AssetId, Summary>,
    index: CopyIndex,
    /// Finds the copies of a video in which nothing moves.
    by_tracks: BTreeSet<(Hash, AssetId)>,
}

impl Fingerprints {
    pub(super) fn open(data_dir: &Path, key: Option<&StorageKey>) -> Self {
        Self {
            summary_files: AssetFiles::open(data_dir, "fingerprints", key.cloned()),
            sample_files: AssetFiles::open(data_dir, "fingerprint-samples", key.cloned()),
            summaries: BTreeMap::new(),
            index: CopyIndex::default(),
            by_tracks: BTreeSet::new(),
        }
    }

    /// The assets that have a file.
    pub(super) fn kept(&self) -> BTreeSet<AssetId> {
        &self.summary_files.kept() | &self.sample_files.kept()
    }

    pub(super) fn has(&self, asset: AssetId) -> bool {
        self.summaries.contains_key(&asset)
    }

    /// Reads the fingerprints that are not in memory yet, and deletes those that are of an earlier track.
    pub(super) fn load(&mut self, pictures: &Pictures) {
        for (&asset, picture) in pictures {
            let is_current = self.summaries.get(&asset).map(|it| it.version == picture.version);
            if is_current == Some(true) || !self.summary_files.has(asset) {
                continue;
            }

            let file = self.summary_files.read(asset, &file_version(picture.version));
            match file.and_then(|bytes| codec::decode(&bytes).ok()) {
                Some(file) => self.insert(asset, file),
                None => self.remove(asset),
            }
        }
    }

    /// Compares a video with those that may be its copies, and keeps its fingerprint.
    pub(super) fn add(&mut self, asset: &AssetRecord, new: &Fingerprint) -> io::Result<()> {
        self.remove(asset.id);
        let Some((video, version)) = asset.video_track().zip(asset.picture_version()) else {
            return Ok(());
        };

        let samples = new.samples_to_store();
        let tracks_hash = hash_of_tracks(asset);
        let summary = Summary {
            version,
            length_ms: video.duration_us / 1_000,
            frames: new.frames,
            samples_hash: Hash::of(&samples),
            tracks_hash,
            matches: self.find_matches(new, tracks_hash),
        };

        // The summary comes last, because it says that the video is done.
        let file = SummaryFile { summary, keys: new.keys_to_store() };
        self.sample_files.write(asset.id, &file_version(version), &samples)?;
        self.summary_files.write(asset.id, &file_version(version), &codec::encode(&file))?;
        self.insert(asset.id, file);
        Ok(())
    }

    fn find_matches(&mut self, new: &Fingerprint, tracks_hash: Hash) -> Vec<Match> {
        let same_tracks = (tracks_hash, AssetId(0))..=(tracks_hash, AssetId(u64::MAX));
        let same_tracks = self.by_tracks.range(same_tracks).take(CANDIDATES_MAX);
        let mut offsets = BTreeMap::from_iter(same_tracks.map(|(_, asset)| (*asset, 0)));

        for candidate in self.index.candidates(new) {
            let version = file_version(self.summaries[&candidate.asset].version);
            let Some(samples) = self.sample_files.read(candidate.asset, &version) else {
                // A power cut has torn its file. It is fingerprinted again, and then compared with this one.
                offsets.remove(&candidate.asset);
                self.remove(candidate.asset);
                continue;
            };

            let stored = Stored { samples: &samples, frames: candidate.frames };
            if let Some(offset) = new.align(stored, &candidate.offsets) {
                offsets.entry(candidate.asset).or_insert(offset);
            }
        }

        let to_match = |(asset, offset): (AssetId, i64)| Match {
            asset,
            version: self.summaries[&asset].version,
            start_ms: offset.unsigned_abs() * FRAME_MS,
        };
        offsets.into_iter().map(to_match).collect()
    }

    fn insert(&mut self, asset: AssetId, SummaryFile { summary, keys }: SummaryFile) {
        self.forget(asset);
        self.index.insert(asset, summary.frames, &keys);
        self.by_tracks.insert((summary.tracks_hash, asset));
        self.summaries.insert(asset, summary);
    }

    pub(super) fn remove(&mut self, asset: AssetId) {
        self.forget(asset);
        self.summary_files.remove(asset);
        self.sample_files.remove(asset);
    }

    fn forget(&mut self, asset: AssetId) {
        if let Some(summary) = self.summaries.remove(&asset) {
            self.index.remove(asset);
            self.by_tracks.remove(&(summary.tracks_hash, asset));
        }
    }

    pub(super) fn pairs(&self) -> Vec<v1::CopyPair> {
        let mut pairs = Vec::new();
        for (asset, summary) in &self.summaries {
            for found in &summary.matches {
                let other = self.summaries.get(&found.asset);
                let Some(other) = other.filter(|it| it.version == found.version) else { continue };
                pairs.push(v1::CopyPair {
                    first: found.asset.0,
                    second: asset.0,
                    first_ms: other.length_ms,
                    second_ms: summary.length_ms,
                    start_ms: found.start_ms,
                    has_same_frames: other.samples_hash == summary.samples_hash,
                });
            }
        }
        pairs
    }
}

fn file_version(picture_version: u64) -> String {
    format!("{FORMAT}-{picture_version:x}")
}

fn hash_of_tracks(asset: &AssetRecord) -> Hash {
    let is_of_file =
        |it: &&Track| it.kind.is_audio_or_video() && Rendition::from_name(&it.name).is_none();
    Hash::of(&Vec::from_iter(asset.tracks.iter().filter(is_of_file).flat_map(|it| it.sha256.0)))
}
