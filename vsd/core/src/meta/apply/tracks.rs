//! Adds tracks to a finished asset and removes them, and opens the jobs that encode renditions.
//!
//! Invariants:
//! - A new track is a pending version by the asset's own scheme and epoch. Its number fences earlier writers.
//! - Every change raises the version, so a placement that was verified without the track is refused.
//! - The other tracks keep their parts byte for byte. The original and the main track are never removed.
//! - An asset with a pending version cannot move, so an encoding gives way when its asset should.

use vs_core::{
    id::{AssetId, JobId, NodeId, Version},
    limit::TRACKS_MAX,
    manifest::{Track, TrackKind},
    media::rendition::Rendition,
};

use super::{
    context::{ApplyContext, ApplyError, ApplyResult, check_count, reject},
    jobs::job_response,
};
use crate::meta::{
    table::{
        assets::{AssetRecord, Assets, Cleanup, CleanupCursor, PendingVersion, TrackLease},
        jobs::{JOB_TEXT_CHARS_MAX, JOBS_OPEN_MAX, JobKind, JobNote, JobRecord, JobState},
        layouts,
        parts::{MisplacedRows, Parts, is_track_name},
        rejection::{Reason, Subject},
        response::Response,
        settings::SettingName,
    },
    table_def::{key, page},
};

/// The other half is for repairs and moves.
const ENCODE_JOBS_MAX: usize = JOBS_OPEN_MAX / 2;

impl ApplyContext<'_, '_> {
    pub(crate) fn encode_request(
        &mut self,
        id: AssetId,
        renditions: &[String],
        is_automatic: bool,
    ) -> ApplyResult {
        let asset = self.require_changeable_asset(id)?;
        check_count(Subject::Renditions, renditions.len(), TRACKS_MAX)?;
        if !renditions.iter().all(|name| is_track_name(name)) {
            return reject(Reason::InvalidTrackName);
        }
        if is_automatic && asset.has_automatic_job {
            return Ok(Response::Done);
        }
        self.txn.put::<Assets>(
            &id,
            &AssetRecord { has_automatic_job: asset.has_automatic_job || is_automatic, ..asset },
        );
        let open = self.open_encode_jobs()?;
        if let Some(same) =
            open.iter().find(|job| job.asset == Some(id) && job.renditions == renditions)
        {
            return Ok(job_response(same));
        }
        if open.len() >= ENCODE_JOBS_MAX {
            return reject(Reason::JobLimit { limit: ENCODE_JOBS_MAX });
        }
        let title =
            self.view().videos_of(id, 1)?.pop().map(|video| video.title).unwrap_or_default();
        let job = JobRecord {
            asset: Some(id),
            renditions: renditions.to_vec(),
            ..JobRecord::new(JobKind::Encode, JobState::Waiting, title)
        };
        self.open_job(job).map(|job| job_response(&job))
    }

    pub(crate) fn track_begin(
        &mut self,
        id: AssetId,
        node: NodeId,
        job: Option<JobId>,
    ) -> ApplyResult {
        self.require_registered_node(node)?;
        let asset = self.require_changeable_asset(id)?;
        // a worker that has restarted does not wait for its own lease
        let is_over = |lease: TrackLease| {
            lease.until < self.now || (job.is_some() && (lease.node, lease.job) == (node, job))
        };
        if asset.track_lease().is_some_and(is_over) {
            self.drop_pending(asset)?;
        }
        let mut asset = self.require_live_asset(id)?;
        self.check_finished(&asset)?;
        // rows that wait for housekeeping would count again with the first new one
        if !asset.has_misplaced_replicas()
            && !page::<MisplacedRows>(self.txn, &key::<MisplacedRows>(&id), None, 1)?.is_empty()
        {
            return reject(Reason::AssetMoving { asset: id });
        }
        if let Some(job) = job {
            let job = self.require_job(job)?;
            if (job.kind, job.asset, job.state) != (JobKind::Encode, Some(id), JobState::Waiting) {
                return reject(Reason::JobNotWaiting { job: job.id });
            }
            if has_renditions(&asset, &job) {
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
        let (version, scheme, epoch) =
            (asset.highest_version.next(), asset.scheme, asset.placement_epoch);
        asset.highest_version = version;
        asset.pending = Some(PendingVersion {
            version,
            scheme,
            epoch,
            lease: Some(self.new_lease(node, job)?),
        });
        layouts::add_epoch_ref(self.txn, epoch)?;
        self.txn.put::<Assets>(&id, &asset);
        Ok(Response::Pending { asset: id, version, ballot: asset.ballot, scheme, epoch })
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
    ) -> ApplyResult {
        let current = self.require_live_asset(id)?;
        if current.version >= version && current.tracks.contains(track) {
            return Ok(Response::Done);
        }
        let (mut asset, lease) = self.require_track_writer(id, version)?;
        self.raise_version(&mut asset, version)?;
        self.check_new_tracks(&asset, std::slice::from_ref(track))?;
        asset.tracks.push(track.clone());
        if let Some(job) = lease.job {
            let mut job = self.require_job(job)?;
            let state =
                if has_renditions(&asset, &job) { JobState::Done } else { JobState::Waiting };
            if state == JobState::Done {
                job.bytes_done = job.bytes_total;
            }
            self.change_job(job, state, JobNote::TrackAdded { track: track.name.clone() })?;
        }
        self.drop_pending(asset)?;
        for no in 0..track.parts.len() {
            if let Some(part) = self.view().verified_part(id, version, track, no)? {
                self.record_misplaced(self.require_live_asset(id)?, &part)?;
            }
        }
        Ok(Response::Done)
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
        let Some(at) = asset.tracks.iter().position(|track| track.name == name) else {
            return reject(if is_track_name(name) {
                Reason::NoTrack { track: name.to_owned() }
            } else {
                Reason::InvalidTrackName
            });
        };
        let first = |kind| asset.tracks.iter().position(|track| track.kind == kind);
        if [first(TrackKind::Original), first(TrackKind::Video).or(first(TrackKind::Audio))]
            .contains(&Some(at))
        {
            return reject(Reason::TrackNeeded { track: name.to_owned() });
        }
        asset.tracks.remove(at);
        let made_of_it = Rendition::Aac { source: name.to_owned() }.to_string();
        for mut job in self.open_encode_jobs()?.into_iter().filter(|job| job.asset == Some(id)) {
            job.renditions.retain(|rendition| *rendition != made_of_it);
            self.put_job(job)?;
        }
        let version = asset.highest_version.next();
        self.raise_version(&mut asset, version)?;
        self.txn.put::<Assets>(&id, &asset);
        self.txn.put::<Cleanup>(&id, &CleanupCursor::default());
        Ok(Response::Done)
    }

    /// Drops what a job was writing.
    pub(crate) fn stop_encoding(&mut self, job: &JobRecord) -> Result<(), ApplyError> {
        let is_written = |asset: &AssetRecord| {
            asset.track_lease().is_some_and(|lease| lease.job == Some(job.id))
        };
        self.live_asset(job.asset)?
            .filter(is_written)
            .map_or(Ok(()), |asset| self.drop_pending(asset))
    }

    pub(crate) fn open_encode_jobs(&self) -> Result<Vec<JobRecord>, ApplyError> {
        Ok(self.open_jobs()?.into_iter().filter(|job| job.kind == JobKind::Encode).collect())
    }

    /// Stores the parts of the asset's tracks under a new version.
    fn raise_version(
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
        (asset.version, asset.highest_version) = (version, version);
        Ok(())
    }

    /// Refuses an asset that can move to the current layout.
    fn check_staying(&self, asset: &AssetRecord) -> Result<(), ApplyError> {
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
        // repair does not move it to fewer nodes
        if members(current)? < members(asset.placement_epoch)? {
            Ok(())
        } else {
            reject(Reason::AssetMoving { asset: asset.id })
        }
    }

    fn new_lease(&self, node: NodeId, job: Option<JobId>) -> Result<TrackLease, ApplyError> {
        Ok(TrackLease {
            node,
            job,
            until: self.now.plus_ms(self.view().setting(SettingName::UploadLease)?),
        })
    }

    fn require_changeable_asset(&self, id: AssetId) -> Result<AssetRecord, ApplyError> {
        if !self.view().upgrade()?.has_track_changes() {
            return reject(Reason::UpgradeUnfinished);
        }
        let asset = self.require_live_asset(id)?;
        if asset.is_finished() { Ok(asset) } else { reject(Reason::AssetUnfinished { asset: id }) }
    }

    fn require_track_writer(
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

fn has_renditions(asset: &AssetRecord, job: &JobRecord) -> bool {
    job.renditions.iter().all(|name| asset.tracks.iter().any(|track| track.name == *name))
}
