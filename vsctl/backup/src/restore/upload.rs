//! Uploads the files of a record, as a new video or to repair a damaged one.

use std::{
    fs::File,
    io,
    path::Path,
    time::{Duration, UNIX_EPOCH},
};

use vs_core::{
    error::{ErrorCode, Failure},
    limit::{SIDECAR_BYTES_MAX, SIDECARS_MAX},
};
use vs_export::added_tracks::lost_tracks;
use vs_library::{file_names::portable_name, naming::VideoFacts};
use vs_wire::v1;
use vsctl_transfer::{
    scan::files::Input,
    upload::{
        batch_slot::BatchSlot,
        limits::BandwidthLimit,
        one_file::upload_file,
        options::{OnDuplicate, Redundancy, VideoOptions, WaitUntil},
        purpose::{Purpose, SavedFile},
        resume::delete_finished,
        transfer::TransferOptions,
    },
};

use super::{restorer::Restorer, sidecars};
use crate::{
    format::contents::{Record, TrackFile},
    joined::{join_tracks_of, local_track},
    medium::scratch::{Scratch, scratch_error},
};

impl Restorer<'_> {
    /// Uploads the original of a video, or its joined tracks if there is none. With `damaged`, that
    /// repairs the video that the library has.
    pub(crate) async fn upload(
        &self,
        record: &Record,
        damaged: Option<&v1::VideoDetail>,
        slot: &BatchSlot,
    ) -> Result<(), Failure> {
        // This folder is deleted when it is dropped, so it has to outlive the upload.
        let mut scratch = Scratch::default();
        let path = match record.original() {
            Some(file) => local_track(self.backup, file, &mut scratch).await?,
            None => join_tracks_of(self.backup, record, &mut scratch).await?,
        };
        if scratch.contains(&path) {
            backdate(&path, record).map_err(|error| scratch_error(&error))?;
        }

        let options = match damaged {
            Some(detail) => self.options_for_repair(record, detail).await?,
            None => self.options_for_new_video(record).await?,
        };

        let transfer = TransferOptions {
            encoding: None,
            options,
            wait: WaitUntil::Ready,
            verifies_duplicates: false,
            limiter: BandwidthLimit::new(None),
            resumable: self.resumes_uploads
                && record.original().is_some()
                && self.backup.medium.has_plain_files(),
            cluster: self.cluster.clone(),
            roots: Vec::new(),
            session: None,
        };
        let input = Input::File(path, Vec::new());
        let uploaded = upload_file(&input, slot, &transfer, &self.reporter, self.context).await;
        delete_finished(uploaded.record.as_slice());
        uploaded.failure.map_or(Ok(()), Err)
    }

    /// Reads as many of the wanted sidecars as one upload takes.
    async fn sidecars_for_upload(
        &self,
        record: &Record,
        is_wanted: impl Fn(&TrackFile) -> bool,
    ) -> Result<Vec<v1::Sidecar>, Failure> {
        let mut read = Vec::new();
        let mut bytes = 0;
        for file in record.files.iter().filter(|it| it.is_sidecar && is_wanted(it)) {
            bytes += file.bytes;
            if read.len() == SIDECARS_MAX || bytes > SIDECAR_BYTES_MAX as u64 {
                break;
            }
            read.push(sidecars::read(self.backup, file).await?);
        }
        Ok(read)
    }

    /// All that an upload can say about the video of a record. `complete` adds the rest.
    async fn options_for_new_video(&self, record: &Record) -> Result<VideoOptions, Failure> {
        let mut file = saved_file(record, self.sidecars_for_upload(record, |_| true).await?);
        let mut facts = record.own.facts.known.clone();
        if record.is_recording() {
            name_joined_file(record, &mut file, &mut facts);
        }

        // The owner comes later, with the details, since a quota must not keep a video from coming back.
        let purpose = Purpose::Restore {
            file,
            id: record.id.to_string(),
            viewers: record.viewers.clone().unwrap_or_default(),
        };
        let plain = plain_options(record, purpose);
        Ok(VideoOptions {
            redundancy: if self.tiers.contains(&record.tier) {
                Redundancy::Tier(record.tier.clone())
            } else {
                let chosen = record.redundancy.parse();
                chosen.map_err(|why: String| Failure::new(ErrorCode::Invalid, why))?
            },
            on_duplicate: OnDuplicate::New,
            private: record.viewers.is_some(),
            facts,
            keep_original: plain.keep_original || record.is_recording(),
            ..plain
        })
    }

    /// The library knows better than the backup what the video has now. So a repair sends only those
    /// sidecars, in case their tracks are damaged too, and changes no detail.
    async fn options_for_repair(
        &self,
        record: &Record,
        detail: &v1::VideoDetail,
    ) -> Result<VideoOptions, Failure> {
        let tracks = self.context.load_manifest(&record.id.to_string()).await?.tracks;
        let lost = lost_tracks(detail);
        let is_own =
            |file: &TrackFile| sidecars::is_among(file, &tracks) || lost.contains(&file.sha256);
        let file = Some(saved_file(record, self.sidecars_for_upload(record, is_own).await?));

        let purpose = Purpose::Repair { video: record.id.to_string(), file };
        Ok(VideoOptions { on_duplicate: OnDuplicate::Leave, ..plain_options(record, purpose) })
    }
}

/// Gives a temporary file the date of its video. Otherwise its upload would wait a second to see whether it grows.
fn backdate(file: &Path, record: &Record) -> io::Result<()> {
    let ms =
        if record.file_modified_ms > 0 { record.file_modified_ms } else { record.created_at_ms };
    File::open(file)?.set_modified(UNIX_EPOCH + Duration::from_millis(ms))
}

/// A library serves a recording as one file only if it has recorded the tracks itself. So the joined
/// tracks become its original.
fn name_joined_file(record: &Record, file: &mut SavedFile, facts: &mut VideoFacts) {
    file.name = portable_name(&record.title) + ".mp4";

    // That name must not make an episode or a film of it.
    facts.ignore_new_file_name();
    // Nobody has uploaded the file, so it has no path in the tree of uploaded files.
    facts.kept = Some(Box::default());
}

fn saved_file(record: &Record, sidecars: Vec<v1::Sidecar>) -> SavedFile {
    SavedFile {
        name: record.file_name.clone(),
        modified_ms: record.file_modified_ms,
        sidecars,
        more_facts_json: record.own.facts.more.to_wire(),
    }
}

/// The options that a restore and a repair of a record share.
fn plain_options(record: &Record, purpose: Purpose) -> VideoOptions {
    VideoOptions {
        title: Some(record.own.stored_title.as_ref().unwrap_or(&record.title).clone()),
        facts: record.own.facts.known.clone(),
        keep_unplayable: record.is_unplayable,
        description: record.description.clone(),
        tags: record.tags_to_wire(),
        keep_original: record.original().is_some(),
        purpose,
        ..VideoOptions::default()
    }
}
