//! Adds tracks to a finished asset and removes them, and opens the jobs that encode renditions.
//!
//! Invariants:
//! - A new track is a pending version by the asset's own scheme and epoch. Its number fences
//!   earlier writers.
//! - Every change raises the version, so a placement that was verified without the track is
//!   refused.
//! - The other tracks keep their parts byte for byte. The original and the main track are never
//!   removed.
//! - A track that a derived original needs is hidden instead of removed (DUR-3).
//! - An asset with a pending version cannot move, so an encoding gives way when its asset should.

use vs_core::{
    id::{AssetId, JobId, NodeId, Version, VideoId},
    limit::TRACKS_MAX,
    manifest::{Track, TrackKind},
    media::{
        captions::{CAPTIONS_JOB, is_captions},
        details::TrackDetails,
        rendition::Rendition,
        screen_text::SCREEN_TEXT,
        transcript::Transcript,
    },
};

use super::{
    context::{ApplyContext, ApplyError, ApplyResult, check_count, reject},
    jobs::job_response,
    parts::check_details,
};
use crate::meta::{
    replay_rules::Rule,
    table::{
        assets::{AssetRecord, Assets, Cleanup, CleanupCursor, PendingVersion, TrackLease},
        jobs::{JOB_TEXT_CHARS_MAX, JOBS_OPEN_MAX, JobKind, JobNote, JobRecord, JobState},
        layouts,
        parts::{MisplacedRows, Parts, is_track_name},
        rejection::{Reason, Subject},
        renditions::RenditionKey,
        response::Response,
    },
    table_def::{key, page},
};

/// Jobs for workers may take half of the open jobs. The other half is for repairs and moves.
const WORKER_JOBS_MAX: usize = JOBS_OPEN_MAX / 2;

impl ApplyContext<'_, '_> {
    pub(crate) fn encode_request(
        &mut self,
        id: AssetId,
        renditions: &[String],
        is_automatic: bool,
    ) -> ApplyResult {
        let mut asset = self.require_changeable_asset(id)?;
        check_count(Subject::Renditions, renditions.len(), TRACKS_MAX)?;
        if !renditions.iter().all(|name| is_track_name(name)) {
            return reject(Reason::InvalidTrackName);
        }

        // An asset gets only one automatic job, so that a rendition that was removed stays away.
        if is_automatic && asset.has_automatic_job {
            return Ok(Response::Done);
        }
        asset.has_automatic_job |= is_automatic;
        asset.renditions.values_mut().for_each(|record| record.failure = None);
        asset.wants_transcript &= !renditions.iter().any(|name| Transcript::is_named(name));
        asset.wants_screen_text &= renditions != [SCREEN_TEXT];
        if let Some(source) = &mut asset.source {
            source.has_new_captions &= renditions != [CAPTIONS_JOB];
        }
        self.txn.put::<Assets>(&id, &asset);

        self.open_worker_job(id, JobKind::Encode, renditions)
    }

    /// Opens a job for workers, unless the same one is open.
    pub(super) fn open_worker_job(
        &mut self,
        asset: AssetId,
        kind: JobKind,
        renditions: &[String],
    ) -> ApplyResult {
        let open = self.open_worker_jobs()?;
        let is_same = |job: &&JobRecord| {
            job.asset == Some(asset) && job.kind == kind && job.renditions == renditions
        };
        if let Some(same) = open.iter().find(is_same) {
            return Ok(job_response(same));
        }
        if open.len() >= WORKER_JOBS_MAX {
            return reject(Reason::JobLimit { limit: WORKER_JOBS_MAX });
        }

        let title = self.view().videos_of(asset, 1)?.pop().map(|video| video.title);
        let job = JobRecord {
            asset: Some(asset),
            renditions: renditions.to_vec(),
            ..JobRecord::new(kind, JobState::Waiting, title.unwrap_or_default())
        };
        self.open_job(job).map(|job| job_response(&job))
    }

    /// Gives `node` the lease for adding a track to the asset, and starts its job if it has one.
    pub(crate) fn track_begin(
        &mut self,
        id: AssetId,
        node: NodeId,
        job: Option<JobId>,
    ) -> ApplyResult {
        self.require_registered_node(node)?;
        let asset = self.require_changeable_asset(id)?;

        // An expired lease gives way. So does the worker's own lease for the same job, so that it
        // does not have to wait after a restart.
        let is_over = |lease: TrackLease| {
            let is_own = job.is_some() && lease.node == node && lease.job == job;
            lease.until < self.now || is_own
        };
        if asset.track_lease().is_some_and(is_over) {
            self.drop_pending(asset)?;
        }
        let mut asset = self.require_live_asset(id)?;
        self.check_finished(&asset)?;

        self.check_misplaced_cleaned_up(&asset)?;

        if let Some(job) = job {
            let job = self.require_job(job)?;
            // A job that runs without this lease has been making pieces.
            let is_free = matches!(job.state, JobState::Waiting | JobState::Running);
            if !job.kind.is_for_workers() || job.asset != Some(id) || !is_free {
                return reject(Reason::JobNotWaiting { job: job.id });
            }
            if job.kind == JobKind::Encode && has_renditions(&asset, &job) {
                return self
                    .put_job(JobRecord { state: JobState::Done, ..job })
                    .map(|job| job_response(&job));
            }
            self.check_staying(&asset)?;
            self.change_job(
                JobRecord { node: Some(node), ..job },
                JobState::Running,
                JobNote::TakenBy { node },
            )?;
        }

        let version = asset.highest_version.next();
        let scheme = asset.scheme;
        let epoch = asset.placement_epoch;
        asset.highest_version = version;
        asset.pending = Some(PendingVersion {
            version,
            scheme,
            epoch,
            lease: Some(self.new_lease(node, job)?),
            tier: None,
        });
        layouts::add_epoch_ref(self.txn, epoch)?;
        self.txn.put::<Assets>(&id, &asset);
        Ok(Response::Pending { asset: id, version, ballot: asset.ballot, scheme, epoch })
    }

    /// Old rows of misplaced replicas would become valid again with the first new one.
    pub(super) fn check_misplaced_cleaned_up(&self, asset: &AssetRecord) -> Result<(), ApplyError> {
        let rows = page::<MisplacedRows>(self.txn, &key::<MisplacedRows>(&asset.id), None, 1)?;
        if !asset.has_misplaced_replicas() && !rows.is_empty() {
            return reject(Reason::AssetMoving { asset: asset.id });
        }
        Ok(())
    }

    pub(crate) fn track_renew(
        &mut self,
        id: AssetId,
        version: Version,
        bytes_done: u64,
        bytes_total: u64,
    ) -> ApplyResult {
        let (mut asset, lease) = self.require_track_writer(id, version)?;
        if let Some(job) = lease.job {
            self.check_staying(&asset)?;
            self.put_job(JobRecord { bytes_done, bytes_total, ..self.require_job(job)? })?;
        }

        let lease = Some(self.new_lease(lease.node, lease.job)?);
        asset.pending = asset.pending.map(|pending| PendingVersion { lease, ..pending });
        self.txn.put::<Assets>(&id, &asset);
        Ok(Response::Done)
    }

    pub(crate) fn track_commit(
        &mut self,
        id: AssetId,
        version: Version,
        track: &Track,
        video: Option<VideoId>,
    ) -> ApplyResult {
        // A retry finds its track already there.
        let current = self.require_live_asset(id)?;
        if current.version >= version && current.tracks.contains(track) {
            return Ok(Response::Done);
        }

        let (mut asset, lease) = self.require_track_writer(id, version)?;
        self.own_new_track(&mut asset, track, video)?;

        // A new picture takes the place of the old one in one step, so a failure leaves the old one.
        if track.kind == TrackKind::Poster
            && !asset.is_source(&track.name)
            && self.view().follows(Rule::Events)?
        {
            asset.tracks.retain(|old| old.kind != TrackKind::Poster || old.name != track.name);
        }
        self.finish_rendition(&mut asset, track);
        self.raise_version(&mut asset, version)?;
        self.check_new_tracks(&asset, std::slice::from_ref(track))?;
        asset.tracks.push(track.clone());
        asset.forget_found_tracks();

        // A job with more renditions to make waits for a worker again.
        if let Some(job) = lease.job {
            let mut job = self.require_job(job)?;
            let state =
                if has_renditions(&asset, &job) { JobState::Done } else { JobState::Waiting };
            if state == JobState::Done {
                job.bytes_done = job.bytes_total;
            }
            self.change_job(job, state, JobNote::TrackAdded { track: track.name.clone() })?;
        }

        // This stores the asset with its new track.
        self.drop_pending(asset)?;

        if self.view().follows(Rule::SettledDraftJobs)? {
            self.settle_draft_jobs(id, &track.name)?;
        }
        self.record_misplaced_of(id, version, track)?;
        self.remove_ownerless_tracks(id)?;
        Ok(Response::Done)
    }

    /// Records the misplaced replicas of a track that the stored asset has got.
    pub(super) fn record_misplaced_of(
        &mut self,
        id: AssetId,
        version: Version,
        track: &Track,
    ) -> Result<(), ApplyError> {
        // Each call changes the stored asset, so it is loaded again for every part.
        for no in 0..track.parts.len() {
            if let Some(part) = self.view().verified_part(id, version, track, no)? {
                self.record_misplaced(self.require_live_asset(id)?, &part)?;
            }
        }
        Ok(())
    }

    pub(crate) fn track_abort(
        &mut self,
        id: AssetId,
        version: Version,
        failure: Option<&str>,
    ) -> ApplyResult {
        let (asset, lease) = self.require_track_writer(id, version)?;
        if let Some((job, why)) = lease.job.zip(failure) {
            let note = JobNote::Text(why.chars().take(JOB_TEXT_CHARS_MAX).collect());
            self.change_job(self.require_job(job)?, JobState::Failed, note)?;
        }
        self.drop_pending(asset)?;
        Ok(Response::Done)
    }

    pub(crate) fn track_remove(&mut self, id: AssetId, name: &str) -> ApplyResult {
        let mut asset = self.require_changeable_asset(id)?;
        self.check_finished(&asset)?;
        let rendition = asset.rendition(name);
        if rendition.has_draft() || rendition.failure.is_some() {
            return self.draft_remove(asset, name);
        }

        let old = asset.clone();
        let is_meant = |track: &Track| track.name == name && track.kind != TrackKind::Hidden;
        let Some(at) = asset.tracks.iter().position(is_meant) else {
            return reject(if is_track_name(name) {
                Reason::NoTrack { track: name.to_owned() }
            } else {
                Reason::InvalidTrackName
            });
        };
        if is_essential_track(&asset, at) {
            return reject(Reason::TrackNeeded { track: name.to_owned() });
        }

        // Captions that were removed are not extracted again.
        if let Some(source) = &mut asset.source {
            source.has_new_captions &= !is_captions(&asset.tracks[at]);
        }
        if asset.is_source(name) {
            asset.tracks[at].kind = TrackKind::Hidden;
        } else {
            asset.tracks.remove(at);
            asset.forget_loss_outside_tiers();
        }

        if !asset.is_source(name) {
            self.change_owners_in(&mut asset, |owners| drop(owners.0.remove(name)))?;
        }
        self.forget_aac_rendition(id, name)?;
        self.discard_outdated_renditions(&old, &mut asset);

        let version = asset.highest_version.next();
        self.raise_version(&mut asset, version)?;
        self.txn.put::<Assets>(&id, &asset);
        self.txn.put::<Cleanup>(&id, &CleanupCursor::default());
        Ok(Response::Done)
    }

    fn draft_remove(&mut self, mut asset: AssetRecord, name: &str) -> ApplyResult {
        let key = RenditionKey { asset: asset.id, name: name.to_owned() };
        if let Some(job) = self.jobs_of_rendition(&key)?.first() {
            return reject(Reason::RenditionHasJob { job: job.id });
        }

        self.discard_rendition(&mut asset, name);
        self.store_changed_drafts(asset)?;
        Ok(Response::Done)
    }

    pub(crate) fn track_describe(
        &mut self,
        id: AssetId,
        name: &str,
        details: &TrackDetails,
    ) -> ApplyResult {
        let mut asset = self.require_changeable_asset(id)?;
        self.check_finished(&asset)?;
        check_details(details)?;

        let Some(track) = asset.tracks.iter_mut().find(|track| track.name == name) else {
            return reject(Reason::InvalidTrackName);
        };
        track.details.clone_from(details);

        // Gateways keep their playlists until the version changes.
        let version = asset.highest_version.next();
        self.raise_version(&mut asset, version)?;
        self.txn.put::<Assets>(&id, &asset);
        self.txn.put::<Cleanup>(&id, &CleanupCursor::default());
        Ok(Response::Done)
    }

    /// Keeps open jobs from making the AAC rendition of a track that is gone.
    pub(super) fn forget_aac_rendition(
        &mut self,
        id: AssetId,
        track: &str,
    ) -> Result<(), ApplyError> {
        let aac_rendition = Rendition::Aac { source: track.to_owned() }.to_string();
        for mut job in self.open_worker_jobs()?.into_iter().filter(|job| job.asset == Some(id)) {
            job.renditions.retain(|rendition| *rendition != aac_rendition);
            self.put_job(job)?;
        }
        Ok(())
    }

    /// Drops what a job was writing. Pieces that are stored stay.
    pub(crate) fn stop_encoding(&mut self, job: &JobRecord) -> Result<(), ApplyError> {
        self.revoke_leases(job)?;

        let is_written = |asset: &AssetRecord| {
            asset.track_lease().is_some_and(|lease| lease.job == Some(job.id))
        };
        match self.live_asset(job.asset)?.filter(is_written) {
            Some(asset) => self.drop_pending(asset),
            None => Ok(()),
        }
    }

    pub(super) fn has_room_for_worker_job(&self) -> Result<bool, ApplyError> {
        Ok(self.open_worker_jobs()?.len() < WORKER_JOBS_MAX
            && self.open_jobs()?.len() < JOBS_OPEN_MAX)
    }

    pub(crate) fn open_worker_jobs(&self) -> Result<Vec<JobRecord>, ApplyError> {
        Ok(self.open_jobs()?.into_iter().filter(|job| job.kind.is_for_workers()).collect())
    }

    /// Stores the parts of the asset's tracks under a new version.
    pub(super) fn raise_version(
        &mut self,
        asset: &mut AssetRecord,
        version: Version,
    ) -> Result<(), ApplyError> {
        for track in &asset.tracks {
            for (no, _) in (0..).zip(&track.parts) {
                let id = |version| (asset.id, version, track.ballot, track.name.clone(), no);
                let Some(part) = self.txn.load::<Parts>(&id(asset.version))? else {
                    return reject(Reason::PartMismatch { track: track.name.clone(), part: no });
                };
                self.txn.put::<Parts>(&id(version), &part);
            }
        }

        asset.version = version;
        asset.highest_version = version;
        Ok(())
    }

    /// Refuses an asset that should move to the current layout, which a pending version would
    /// prevent.
    pub(super) fn check_staying(&self, asset: &AssetRecord) -> Result<(), ApplyError> {
        let current = self.view().current_epoch()?.unwrap_or_default();
        let is_stopped =
            self.view().cluster()?.is_some_and(|cluster| cluster.moves_stopped_until >= current);
        if asset.placement_epoch == current || is_stopped || asset.damaged {
            return Ok(());
        }

        let members = |epoch| {
            self.view()
                .layout(epoch)
                .map(|layout| layout.map_or(0, |layout| layout.width().min(asset.scheme.width())))
        };
        // Repair does not move an asset to a layout with room for fewer members.
        if members(current)? < members(asset.placement_epoch)? {
            Ok(())
        } else {
            reject(Reason::AssetMoving { asset: asset.id })
        }
    }

    fn new_lease(&self, node: NodeId, job: Option<JobId>) -> Result<TrackLease, ApplyError> {
        Ok(TrackLease { node, job, until: self.lease_end()? })
    }

    /// The asset, if tracks can be added to it or removed from it.
    pub(super) fn require_changeable_asset(&self, id: AssetId) -> Result<AssetRecord, ApplyError> {
        if !self.view().follows(Rule::TrackChanges)? {
            return reject(Reason::UpgradeUnfinished);
        }
        let asset = self.require_live_asset(id)?;
        if asset.is_finished() { Ok(asset) } else { reject(Reason::AssetUnfinished { asset: id }) }
    }

    /// The asset and its lease, if `version` is pending and adds a track.
    pub(super) fn require_track_writer(
        &self,
        id: AssetId,
        version: Version,
    ) -> Result<(AssetRecord, TrackLease), ApplyError> {
        let asset = self.require_live_asset(id)?;
        match asset
            .pending
            .filter(|pending| pending.version == version)
            .and_then(|pending| pending.lease)
        {
            Some(lease) => Ok((asset, lease)),
            None => reject(Reason::VersionNotPending { asset: id, version }),
        }
    }
}

/// Whether the track at `at` is the original or the main track. That is the first video track, or
/// the first audio track if there is no video track.
fn is_essential_track(asset: &AssetRecord, at: usize) -> bool {
    let first = |kind: TrackKind| asset.tracks.iter().position(|track| track.kind == kind);
    let main = first(TrackKind::Video).or(first(TrackKind::Audio));
    first(TrackKind::Original) == Some(at) || main == Some(at)
}

/// Whether the asset has all the renditions that the job is to make.
pub(super) fn has_renditions(asset: &AssetRecord, job: &JobRecord) -> bool {
    if job.renditions == [CAPTIONS_JOB] {
        return asset.tracks.iter().any(is_captions);
    }
    job.renditions.iter().all(|name| asset.tracks.iter().any(|track| track.name == *name))
}
