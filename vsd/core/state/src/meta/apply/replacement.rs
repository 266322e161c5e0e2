//! What an upload takes over from the asset that it replaces.
//!
//! Invariant: no added track is dropped with the old asset, unless the new one has the same bytes,
//! or the uploader has found it [lost for good](vsd_core_media::upload::rescue).

use vs_core::{
    hash::Hash,
    id::{AssetId, Ballot, UploadId},
    limit::TRACKS_MAX,
    manifest::{Track, TrackKind},
    media::rendition::Rendition,
};

use super::context::{ApplyContext, ApplyError, ApplyResult, check_count, reject};
use crate::meta::table::{
    AssetRecord, JobKind, Reason, Redundancy, Response, Subject, UploadRecord, assets::Assets,
    uploads::Uploads,
};

impl ApplyContext<'_, '_> {
    pub(super) fn upload_give_up_tracks(
        &mut self,
        id: UploadId,
        ballot: Ballot,
        tracks: &[Hash],
    ) -> ApplyResult {
        check_count(Subject::Tracks, tracks.len(), TRACKS_MAX)?;
        let (mut upload, _) = self.require_upload_writer(id, ballot)?;
        upload.repair.lost_tracks = tracks.to_vec();
        self.txn.put::<Uploads>(&id, &upload);
        Ok(Response::Done)
    }

    /// Whether the old asset has an added track that is neither rescued nor given up. An upload that
    /// was only meant to repair it is rejected then, since it is to make no video of its own.
    pub(super) fn would_lose_tracks(
        &self,
        upload: &UploadRecord,
        old: &AssetRecord,
        new: &AssetRecord,
        content: &Hash,
    ) -> Result<bool, ApplyError> {
        let is_left_behind = |track: &&Track| {
            let is_rescued = new.tracks.iter().any(|own| own.sha256 == track.sha256);
            !is_rescued && !upload.repair.lost_tracks.contains(&track.sha256)
        };

        match old.tracks_not_in(content).into_iter().find(is_left_behind) {
            Some(track) if upload.repair.target.is_some() => {
                reject(Reason::TrackNotRescued { track: track.name.clone() })
            }
            left_behind => Ok(left_behind.is_some()),
        }
    }

    /// Stores the new asset with what was chosen for the old one, and with what that one has lost.
    pub(super) fn inherit(
        &mut self,
        upload: &mut UploadRecord,
        old: &AssetRecord,
        new: &mut AssetRecord,
    ) {
        if upload.redundancy == Redundancy::Auto || upload.access.is_confined {
            new.redundancy = old.redundancy;
        }

        if old.sha256 != new.sha256 {
            keep_description(old, new);
        }

        let lost = upload.repair.lost_tracks.iter().chain(&old.lost_tracks);
        new.lost_tracks = lost.copied().take(TRACKS_MAX).collect();
        new.forget_found_tracks();
        self.txn.put::<Assets>(&new.id, new);

        let names = old.tracks.iter().map(|track| &track.name);
        let is_size =
            |name: &&String| matches!(Rendition::from_name(name), Some(Rendition::H264 { .. }));
        upload.repair.renditions = names.filter(is_size).cloned().collect();
    }

    /// Opens a job for the renditions of the replaced asset. A video plays without them, so a full
    /// queue does not hold the upload up.
    pub(super) fn remake_renditions(
        &mut self,
        upload: &UploadRecord,
        asset: AssetId,
    ) -> Result<(), ApplyError> {
        let renditions = &upload.repair.renditions;
        if !renditions.is_empty() && self.has_room_for_worker_job()? {
            self.open_worker_job(asset, JobKind::Encode, renditions)?;
        }
        Ok(())
    }
}

/// A video without an original is repaired from its joined tracks, which tell neither its chapters
/// and its date, nor the titles of its audio.
fn keep_description(old: &AssetRecord, new: &mut AssetRecord) {
    if let Some((source, old)) = new.source.as_mut().zip(old.source.as_ref()) {
        source.chapters.clone_from(&old.chapters);
        source.recorded_ms = old.recorded_ms;
        source.date = old.date;
        source.recorded_offset_minutes = old.recorded_offset_minutes;
    }

    let is_audio = |track: &Track| track.kind == TrackKind::Audio;
    let is_joined =
        |track: &&Track| is_audio(track) && !Rendition::can_be_remade(track, &old.tracks);
    let mut before: Vec<_> = old.tracks.iter().filter(is_joined).collect();
    before.sort_by_key(|track| &track.name);

    let now: Vec<_> = new.tracks.iter_mut().filter(|track| is_audio(track)).collect();
    if now.len() == before.len() {
        for (track, old) in now.into_iter().zip(before) {
            track.details.clone_from(&old.details);
        }
    }
}
