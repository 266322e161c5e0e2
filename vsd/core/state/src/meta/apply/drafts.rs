//! How a draft ends, and what its jobs show until then.
//!
//! Invariant (ENC-1): pieces are given up only together with their generation, and so with their URLs.

use vs_core::{
    id::{AssetId, NodeId},
    manifest::Track,
};

use super::{
    context::{ApplyContext, ApplyError},
    tracks::has_renditions,
};
use crate::meta::{
    kv::TableError,
    table::{
        assets::{AssetRecord, Assets, Cleanup, CleanupCursor},
        jobs::{JOB_TEXT_CHARS_MAX, JobKind, JobMark, JobNote, JobRecord, JobState},
        renditions::{
            EncoderId, Encoding, Encodings, RenditionKey, RenditionRecord, rendition_of_draft,
        },
    },
    view::View,
};

/// An encoding that has expired, or has a lease that has.
pub(super) fn next_stale_encoding(view: View<'_>) -> Result<Option<Encoding>, TableError> {
    let now = view.cluster_time()?;
    let is_stale = |encoding: &Encoding| {
        encoding.has_expired(now) || encoding.leases.iter().any(|lease| lease.until < now)
    };
    Ok(view.encodings()?.into_iter().find(is_stale))
}

impl ApplyContext<'_, '_> {
    /// Gives up the pieces of a rendition, and ends all work on it. The caller stores the asset.
    pub(super) fn discard_rendition(&mut self, asset: &mut AssetRecord, name: &str) {
        self.remove_draft(asset, name);
        if let Some(record) = asset.renditions.get_mut(name) {
            // Without a piece, no response depends on the generation yet, so players can go on.
            if record.stored.count() > 0 {
                record.generation += 1;
            }
            *record =
                RenditionRecord { generation: record.generation, ..RenditionRecord::default() };
        }
    }

    /// The pieces are made again when a job or a viewer needs them.
    pub(super) fn discard_lost_draft(
        &mut self,
        mut asset: AssetRecord,
        key: &RenditionKey,
        generation: u32,
    ) -> Result<(), ApplyError> {
        let record = asset.rendition(&key.name);
        if record.generation != generation || !record.has_draft() {
            return Ok(());
        }

        self.discard_rendition(&mut asset, &key.name);
        self.store_changed_drafts(asset)?;
        self.restart_jobs(key, &JobNote::PiecesLost { track: key.name.clone() })
    }

    /// Lets the jobs of a rendition whose pieces were given up wait for a worker again.
    fn restart_jobs(&mut self, key: &RenditionKey, note: &JobNote) -> Result<(), ApplyError> {
        for job in self.jobs_of_rendition(key)? {
            self.stop_encoding(&job)?;
            let state = if job.state == JobState::Running { JobState::Waiting } else { job.state };
            self.change_job(JobRecord { running_since: None, ..job }, state, note.clone())?;
        }
        Ok(())
    }

    /// Stops the jobs that were making pieces of a rendition when another writer committed all of
    /// it. They have lost their leases with the draft.
    pub(super) fn settle_draft_jobs(
        &mut self,
        asset: AssetId,
        name: &str,
    ) -> Result<(), ApplyError> {
        let record = self.require_live_asset(asset)?;
        let jobs = self.jobs_of_rendition(&RenditionKey { asset, name: name.to_owned() })?;
        for job in jobs.into_iter().filter(|job| job.state == JobState::Running) {
            self.stop_encoding(&job)?;
            let state =
                if has_renditions(&record, &job) { JobState::Done } else { JobState::Waiting };
            let note = JobNote::TrackAdded { track: name.to_owned() };
            self.change_job(JobRecord { running_since: None, ..job }, state, note)?;
        }
        Ok(())
    }

    /// After the tracks of `old` have changed: discards renditions whose track is gone, and drafts
    /// whose source is another one. The caller stores the asset.
    pub(super) fn discard_outdated_renditions(
        &mut self,
        old: &AssetRecord,
        asset: &mut AssetRecord,
    ) {
        for (name, record) in &old.renditions {
            let basis = |asset: &AssetRecord| {
                let track =
                    if record.is_finished { asset.track(name) } else { asset.source_of(name) };
                track.map(|track| track.sha256)
            };
            if basis(old) != basis(asset) {
                self.discard_rendition(asset, name);
            }
        }
    }

    /// Lets a new track take the place of its draft. The caller stores the asset.
    pub(super) fn finish_rendition(&mut self, asset: &mut AssetRecord, track: &Track) {
        let record = asset.rendition(&track.name);
        let draft_bytes = asset.draft_track(&track.name).map_or(0, |draft| draft.bytes);
        let is_of_draft = record.is_complete()
            && track.segments == record.pieces
            && track.init == record.init
            && track.bytes == record.init.len() as u64 + draft_bytes;

        // Any other track was begun in one piece, before the cluster's version has risen.
        if is_of_draft {
            self.remove_draft(asset, &track.name);
            asset
                .renditions
                .insert(track.name.clone(), RenditionRecord { is_finished: true, ..record });
        } else {
            self.discard_rendition(asset, &track.name);
        }
    }

    fn remove_draft(&mut self, asset: &mut AssetRecord, name: &str) {
        self.txn.delete::<Encodings>(&(asset.id, name.to_owned()));
        if asset.rendition(name).has_draft() {
            asset.tracks.retain(|track| rendition_of_draft(track) != Some(name));
            self.txn.put::<Cleanup>(&asset.id, &CleanupCursor::default());
        }
    }

    /// Stores an asset whose drafts have changed. A migration has copied the old ones, so it ends.
    pub(super) fn store_changed_drafts(&mut self, asset: AssetRecord) -> Result<(), ApplyError> {
        self.txn.put::<Assets>(&asset.id, &asset);
        if asset.is_being_migrated() { self.drop_pending(asset) } else { Ok(()) }
    }

    pub(super) fn change_encoder(
        &mut self,
        mut asset: AssetRecord,
        key: &RenditionKey,
        from: EncoderId,
        to: EncoderId,
    ) -> Result<(), ApplyError> {
        let record = asset.rendition(&key.name);
        if record.encoder != Some(from) || record.is_complete() {
            return Ok(());
        }

        self.discard_rendition(&mut asset, &key.name);
        asset.renditions.entry(key.name.clone()).or_default().encoder = Some(to);
        self.store_changed_drafts(asset)?;
        self.restart_jobs(
            key,
            &JobNote::EncoderChanged { track: key.name.clone(), encoder: to.kind },
        )
    }

    pub(super) fn fail_rendition(
        &mut self,
        mut asset: AssetRecord,
        key: &RenditionKey,
        why: &str,
    ) -> Result<(), ApplyError> {
        let why: String = why.chars().take(JOB_TEXT_CHARS_MAX).collect();
        asset.renditions.entry(key.name.clone()).or_default().failure = Some(why.clone());
        self.txn.put::<Assets>(&asset.id, &asset);

        if let Some(encoding) = self.view().encoding(key)? {
            let stopped = Encoding { wants: Vec::new(), leases: Vec::new(), ..encoding };
            self.txn.put::<Encodings>(&key.row_id(), &stopped);
        }
        for job in self.jobs_of_rendition(key)? {
            self.stop_encoding(&job)?;
            self.change_job(job, JobState::Failed, JobNote::Text(why.clone()))?;
        }
        Ok(())
    }

    /// Ends the runs that were begun for a job.
    pub(super) fn revoke_leases(&mut self, job: &JobRecord) -> Result<(), ApplyError> {
        for mut encoding in self.view().encodings_of(job.asset.unwrap_or_default())? {
            encoding.leases.retain(|lease| lease.job != Some(job.id));
            self.txn.put::<Encodings>(&encoding.key.row_id(), &encoding);
        }
        Ok(())
    }

    /// Discards the drafts of a job that is cancelled, unless another job makes them too.
    pub(super) fn discard_drafts_of(&mut self, job: &JobRecord) -> Result<(), ApplyError> {
        for name in &job.renditions {
            let Some(mut asset) = self.live_asset(job.asset)? else { continue };
            let key = RenditionKey { asset: asset.id, name: name.clone() };
            let is_shared = self.jobs_of_rendition(&key)?.iter().any(|other| other.id != job.id);

            if asset.rendition(name).has_draft() && !is_shared {
                self.discard_rendition(&mut asset, name);
                self.store_changed_drafts(asset)?;
            }
        }
        Ok(())
    }

    /// Tells the jobs of a rendition that `node` works on it, and how far they are.
    pub(super) fn report_progress(
        &mut self,
        asset: &AssetRecord,
        key: &RenditionKey,
        node: NodeId,
    ) -> Result<(), ApplyError> {
        let jobs = self.jobs_of_rendition(key)?;

        // What was watched from end to end needs a job to become a track. It plays without that too.
        let needs_job =
            jobs.is_empty() && asset.rendition(&key.name).is_complete() && !key.is_quick();
        if needs_job && self.has_room_for_worker_job()? {
            self.open_worker_job(asset.id, JobKind::Encode, std::slice::from_ref(&key.name))?;
        }

        for mut job in jobs {
            (job.bytes_done, job.bytes_total) = asset.bytes_encoded(&job.renditions);
            if job.state == JobState::Waiting {
                job.state = JobState::Running;
                job.node = Some(node);
                job.running_since = None;
                job.log.push((self.wall_ms, JobNote::TakenBy { node }));
            }
            job.running_since
                .get_or_insert(JobMark { at_ms: self.wall_ms, bytes_done: job.bytes_done });
            self.put_job(job)?;
        }
        Ok(())
    }

    /// Ends the leases that have expired, and removes an encoding that nobody has used for long.
    pub(super) fn expire_encoding(&mut self, mut encoding: Encoding) -> Result<(), ApplyError> {
        encoding.leases.retain(|lease| self.now <= lease.until);
        let key = &encoding.key;
        if !encoding.has_expired(self.now) {
            self.txn.put::<Encodings>(&key.row_id(), &encoding);
            return Ok(());
        }

        self.txn.delete::<Encodings>(&key.row_id());
        let Some(mut asset) = self.live_asset(Some(key.asset))? else { return Ok(()) };
        if key.is_quick() {
            let had_draft = asset.rendition(&key.name).has_draft();
            self.discard_rendition(&mut asset, &key.name);
            self.txn.put::<Assets>(&asset.id, &asset);
            return if had_draft { self.store_changed_drafts(asset) } else { Ok(()) };
        }

        let others = self.view().encodings_of(key.asset)?;
        for job in self.jobs_of_rendition(key)? {
            let goes_on = others.iter().any(|other| job.renditions.contains(&other.key.name))
                || asset.track_lease().is_some_and(|lease| lease.job == Some(job.id));
            if job.state == JobState::Running && !goes_on {
                self.put_job(JobRecord { state: JobState::Waiting, ..job })?;
            }
        }
        Ok(())
    }

    pub(super) fn jobs_of_rendition(
        &self,
        key: &RenditionKey,
    ) -> Result<Vec<JobRecord>, ApplyError> {
        let mut jobs = self.open_worker_jobs()?;
        jobs.retain(|job| job.asset == Some(key.asset) && job.renditions.contains(&key.name));
        Ok(jobs)
    }
}
