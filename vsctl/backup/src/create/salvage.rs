//! Saves the readable parts of a damaged video that the backup has no whole copy of.
//!
//! Invariant: such a file is named by its own hash, and is not among the record's files. So it never
//! replaces a whole file or repairs a video, and its video counts as not copied in every release.

use std::{fs, sync::Arc};

use vs_client::read::reader::VideoReader;
use vs_core::{
    error::Failure,
    manifest::{ORIGINAL_TRACK, Track},
    text::sanitize,
};
use vsctl_base::context::Context;
use vsctl_transfer::download::{
    fetch::TrackSource,
    salvage::{SalvagedFile, UNFINISHED_SUFFIX},
};

use crate::{
    format::contents::{Backup, Record, SalvagedTrack, TrackFile},
    medium::scratch::Scratch,
};

pub(crate) struct Salvager<'a> {
    pub backup: &'a Backup,
    pub(crate) reader: &'a Arc<VideoReader>,
    /// Whether a track that was salvaged before is read again. Each night would wear a failing disk out.
    pub(crate) retries: bool,
    pub(crate) context: &'a Context,
}

impl Salvager<'_> {
    /// Salvages the original, or else the video and audio. A failure is only a warning, since the video
    /// fails the run anyway.
    pub(crate) async fn save(
        &self,
        record: &Record,
        earlier: Option<&Record>,
    ) -> Vec<SalvagedTrack> {
        let manifest = self.reader.manifest();
        let unsaved = record.unsaved_tracks.iter().filter_map(|name| manifest.track(name));
        let (original, mut others): (Vec<_>, Vec<_>) =
            unsaved.partition(|track| track.name == ORIGINAL_TRACK);
        others.retain(|track| track.kind.is_audio_or_video());

        let mut saved = Vec::new();
        for track in original.into_iter().chain(others) {
            let mut known = earlier.iter().flat_map(|earlier| &earlier.salvaged);
            let known = known.find(|known| known.whole_sha256 == track.sha256.to_string());
            saved.extend(self.save_track(track, known).await.unwrap_or_else(|failure| {
                self.context.ui.message(&sanitize(&format!(
                    "! {}: its {} was not salvaged: {failure}",
                    record.title, track.name
                )));
                known.cloned()
            }));

            // The original has all that the other tracks have.
            if track.name == ORIGINAL_TRACK && !saved.is_empty() {
                break;
            }
        }
        saved
    }

    /// Returns whichever has more bytes, of the known file and a new one.
    async fn save_track(
        &self,
        track: &Track,
        known: Option<&SalvagedTrack>,
    ) -> Result<Option<SalvagedTrack>, Failure> {
        let Backup { medium, root, .. } = self.backup;
        let mut known =
            known.filter(|known| medium.has_length(&root.join(&known.file.path), known.file.bytes));
        match known {
            Some(kept) if !self.retries => return Ok(Some(kept.clone())),
            Some(kept) if !self.backup.is_intact(&kept.file).await? => known = None,
            Some(_) | None => {}
        }

        let mut scratch = Scratch::default();
        let folder =
            if medium.has_plain_files() { self.backup.own_path("") } else { scratch.path("")? };
        let task = &self.context.ui.progress_reporter().task(&self.reader.manifest().video.title);
        let source =
            TrackSource { client: self.context.chunks(), reader: self.reader, track, task };
        let salvaged = SalvagedFile::fetch(source, &folder, self.context).await?;

        let missing_bytes = salvaged.missing_bytes();
        let all_chunk_bytes = track.bytes - track.init.len() as u64;
        if missing_bytes >= known.map_or(all_chunk_bytes, |known| known.missing_bytes) {
            return Ok(known.cloned());
        }

        let file = TrackFile {
            track: track.name.clone(),
            kind: track.kind.as_str().to_owned(),
            language: track.language.clone().unwrap_or_default(),
            details: track.details.clone(),
            is_sidecar: false,
            bytes: track.bytes,
            sha256: salvaged.sha256.to_string(),
            path: self.backup.path_by_hash(salvaged.sha256),
        };
        medium.store_file(&root.join(&file.path), salvaged.file, file.content()?).await?;
        Ok(Some(SalvagedTrack { file, whole_sha256: track.sha256.to_string(), missing_bytes }))
    }
}

/// Deletes what a run that was killed has left in a folder. Call it under the backup's lock.
pub(crate) fn remove_unfinished(backup: &Backup) {
    if backup.medium.is_bucket() {
        return;
    }
    for entry in fs::read_dir(backup.own_path("")).into_iter().flatten().flatten() {
        if entry.file_name().to_string_lossy().ends_with(UNFINISHED_SUFFIX) {
            // The next run tries again.
            let _ = fs::remove_file(entry.path());
        }
    }
}
