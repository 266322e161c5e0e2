//! Replaces the tracks of an asset by those that a worker has made anew from its original.
//!
//! Invariants:
//! - All tracks are replaced in one step. Until then the old ones play, and the original is rebuilt
//!   from them.
//! - The original stays the uploaded file. If it is derived, each of its sources is among the new
//!   tracks, so a source goes only together with the recipes that name it (DUR-3).

use vs_core::{id::AssetId, manifest::Track, media::captions::CAPTIONS_JOB};

use super::context::{ApplyContext, ApplyError, ApplyResult, reject};
use crate::meta::{
    command::TrackReplacement,
    table::{
        assets::{AssetRecord, IngestStatus},
        events::EventKind,
        jobs::{JobKind, JobRecord, JobState},
        rejection::Reason,
        response::Response,
    },
};

impl ApplyContext<'_, '_> {
    pub(crate) fn open_reprocess(&mut self, id: AssetId, is_automatic: bool) -> ApplyResult {
        let asset = self.require_changeable_asset(id)?;
        if asset.original().is_none() {
            return reject(Reason::NoOriginal);
        }

        // Whether a probe is needed depends on the build, so the proposer has decided that.
        let kind = if is_automatic { JobKind::Probe } else { JobKind::Reprocess };
        self.open_worker_job(id, kind, &[])
    }

    pub(crate) fn tracks_replace(&mut self, replacement: &TrackReplacement) -> ApplyResult {
        let TrackReplacement { asset: id, version, source, tracks, renditions } = replacement;

        // A retry finds its version already current.
        if self.require_live_asset(*id)?.version == *version {
            return Ok(Response::Done);
        }
        let (old, lease) = self.require_track_writer(*id, *version)?;
        let source = self.accept_source(source)?;

        let mut asset = self.with_tracks(&old, replacement)?;
        // Tracks that are made from the file now must not count as added.
        let mut owners = self.view().track_owners(&old)?;
        owners.0.retain(|name, _| {
            old.track(name).map(|it| it.sha256) == asset.track(name).map(|it| it.sha256)
        });
        self.change_owners_in(&mut asset, |stored| *stored = owners)?;
        asset.source = Some(source);
        asset.status = IngestStatus::Ready;

        if let Some(job) = lease.job {
            let job = self.require_job(job)?;
            self.put_job(JobRecord { state: JobState::Done, bytes_done: job.bytes_total, ..job })?;
        }

        // This stores the asset with its new tracks.
        self.drop_pending(asset)?;
        for track in
            tracks.iter().filter(|track| !old.tracks.iter().any(|old| has_same_parts(old, track)))
        {
            self.record_misplaced_of(*id, *version, track)?;
        }

        self.announce_replacement(&old, tracks)?;
        if !renditions.is_empty() {
            self.encode_request(*id, renditions, false)?;
        }
        if self.require_live_asset(*id)?.wants_captions() && self.has_room_for_worker_job()? {
            self.encode_request(*id, &[CAPTIONS_JOB.to_owned()], false)?;
        }
        Ok(Response::Done)
    }

    /// The asset at its new version. Refuses tracks that do not match their parts, and those that
    /// do not give the uploaded file back.
    fn with_tracks(
        &mut self,
        old: &AssetRecord,
        TrackReplacement { version, tracks, .. }: &TrackReplacement,
    ) -> Result<AssetRecord, ApplyError> {
        let Some(old_original) = old.original() else { return reject(Reason::NoOriginal) };
        let Some((original, others)) = tracks.split_first() else {
            return reject(Reason::TracksMissing);
        };
        if !others.iter().any(|track| track.kind.is_audio_or_video()) {
            return reject(Reason::TracksMissing);
        }
        if let Some(derived) = others.iter().find(|track| track.is_derived()) {
            return reject(Reason::UnexpectedDerived { track: derived.name.clone() });
        }

        // Only the tracks that stay take their parts along. A new one has its own under that name.
        let mut asset = old.clone();
        asset
            .tracks
            .retain(|old| old.is_draft() || tracks.iter().any(|new| has_same_parts(old, new)));
        self.raise_version(&mut asset, *version)?;

        self.check_original(&asset, original, old_original.sha256, old_original.bytes)?;
        asset.tracks = vec![original.clone()];
        self.check_added_tracks(&asset, others)?;
        asset.tracks.extend_from_slice(others);
        asset.tracks.extend(old.tracks.iter().filter(|track| track.is_draft()).cloned());
        self.discard_outdated_renditions(old, &mut asset);
        asset.forget_loss_outside_tiers();
        self.check_rebuild_inputs(asset.id, asset.version, &asset.tracks)?;
        Ok(asset)
    }

    /// Tells jobs, snapshots and videos what has become of the old tracks.
    fn announce_replacement(
        &mut self,
        old: &AssetRecord,
        tracks: &[Track],
    ) -> Result<(), ApplyError> {
        let is_there =
            |old: &Track| tracks.iter().any(|new| new.name == old.name && new.sha256 == old.sha256);
        for gone in old.tracks.iter().filter(|track| !track.is_draft() && !is_there(track)) {
            self.forget_aac_rendition(old.id, &gone.name)?;
            self.note_snapshots_outdated()?;
        }

        if old.status != IngestStatus::Ready {
            for video in self.view().videos_of(old.id, u32::MAX)? {
                self.event(EventKind::VideoReady { video: video.id })?;
            }
        }
        Ok(())
    }
}

fn has_same_parts(a: &Track, b: &Track) -> bool {
    a.name == b.name && a.ballot == b.ballot && a.parts == b.parts
}
