//! Deletion of assets, and housekeeping: expiry and cleanup in bounded steps, which the leader
//! proposes while any is due.
//!
//! Each step depends only on cluster time and the state, so an extra step does no harm.

use uuid::Uuid;
use vs_core::id::{AssetId, UploadId, VideoId};

use super::{
    context::{ApplyContext, ApplyError, ApplyResult},
    drafts::next_stale_encoding,
    journal::expired_events,
    stream_upkeep::next_upkeep_task,
};
use crate::meta::{
    kv::{KvStore, TableError},
    replay_rules::Rule,
    table::{
        aging::{self, ExpiryKind},
        assets::{AssetRecord, AssetState, Assets, Cleanup, CleanupCursor, Dedup, dedup_key},
        clients::{ClientId, Clients},
        clock::ClusterTime,
        counters::{self, Counter},
        events::EventKind,
        jobs::{JobNote, JobState},
        layouts,
        parts::{IndexPages, MisplacedRows, PartId, Parts},
        rejection::Reason,
        renditions::Encodings,
        response::Response,
        uploads::{UploadEnd, UploadPhase, UploadRecord, Uploads},
    },
    table_def::{TableDef, key, page, range},
    view::View,
};

impl ApplyContext<'_, '_> {
    /// Deletes an asset: its chunks become garbage, and housekeeping removes its manifest parts.
    /// Its upload has ended.
    pub(crate) fn delete_asset(&mut self, mut asset: AssetRecord) -> Result<(), ApplyError> {
        if asset.state == AssetState::Dead {
            return Ok(());
        }

        // The entry may already point to an asset that replaces this one, and stays in that case.
        if let Some(content) = &asset.sha256 {
            let key = dedup_key(content, &asset.options);
            if self.txn.load::<Dedup>(&key)? == Some(asset.id) {
                self.txn.delete::<Dedup>(&key);
            }
        }

        layouts::drop_epoch_ref(self.txn, asset.placement_epoch)?;
        if let Some(pending) = asset.pending.take() {
            layouts::drop_epoch_ref(self.txn, pending.epoch)?;
        }

        if asset.is_finished() {
            for job in
                self.open_worker_jobs()?.into_iter().filter(|job| job.asset == Some(asset.id))
            {
                self.change_job(job, JobState::Cancelled, JobNote::Cancelled)?;
            }
        }

        for encoding in self.view().encodings_of(asset.id)? {
            self.txn.delete::<Encodings>(&encoding.key.row_id());
        }

        asset.state = AssetState::Dead;
        asset.clear_misplaced();
        asset.tracks.clear();
        asset.renditions.clear();
        self.txn.put::<Assets>(&asset.id, &asset);
        self.txn.put::<Cleanup>(&asset.id, &CleanupCursor::default());
        Ok(self.event(EventKind::AssetDead { asset: asset.id })?)
    }

    /// Ends the upload that still writes an asset, if there is one.
    pub(crate) fn fail_open_upload(
        &mut self,
        asset: &AssetRecord,
        reason: Reason,
    ) -> Result<(), ApplyError> {
        match self.view().upload(asset.upload)?.filter(|upload| !upload.is_over()) {
            Some(upload) => self.end_upload(
                upload,
                UploadEnd::Failed { code: reason.code().name().to_owned(), reason },
            ),
            None => Ok(()),
        }
    }

    /// Ends an upload and releases its share of the quota. Its record is kept for
    /// `upload.remember`, so that a retry gets the same response.
    pub(crate) fn end_upload(
        &mut self,
        mut upload: UploadRecord,
        end: UploadEnd,
    ) -> Result<(), ApplyError> {
        self.update_usage(&upload.access, |owner| {
            owner.upload_bytes.remove(&upload.id);
        })?;

        upload.phase = UploadPhase::Ended(end.clone());
        upload.last_active = self.now;
        aging::insert(self.txn, ExpiryKind::EndedUpload, self.now, upload.id.0);
        self.txn.put::<Uploads>(&upload.id, &upload);
        Ok(self.event(EventKind::UploadEnded { upload: upload.id, video: upload.video, end })?)
    }
}

/// The most records that one step handles, whatever limit the command has.
const STEP_RECORDS_MAX: u32 = 1_000;

/// Whether proposing [`Command::Housekeep`](crate::meta::command::Command::Housekeep) now would do
/// anything.
///
/// # Errors
/// When the tables cannot be read.
pub fn is_housekeeping_due(tables: &dyn KvStore) -> Result<bool, TableError> {
    let now = View::new(tables).cluster_time()?;
    for kind in ExpiryKind::ALL {
        if aging::first_expired(tables, kind, now)?.is_some() {
            return Ok(true);
        }
    }
    Ok(first_cleanup(tables, AssetId::default())?.is_some()
        || !expired_events(View::new(tables), 1)?.is_empty()
        || next_stale_encoding(View::new(tables))?.is_some()
        || next_upkeep_task(View::new(tables))?.is_some())
}

/// The first asset that waits for cleanup, starting at `from`.
fn first_cleanup(
    tables: &dyn KvStore,
    from: AssetId,
) -> Result<Option<(AssetId, CleanupCursor)>, TableError> {
    Ok(range::<Cleanup>(tables, &key::<Cleanup>(&from), &[Cleanup::TAG + 1], 1)?.pop())
}

impl ApplyContext<'_, '_> {
    pub(crate) fn housekeep(&mut self, limit: u32) -> ApplyResult {
        let limit = limit.clamp(1, STEP_RECORDS_MAX);
        let mut records = 0;
        // Ending a long stream is a whole step's work, so there is one of these at a time.
        if let Some((task, stream)) = next_upkeep_task(self.view())? {
            self.run_upkeep_task(task, stream)?;
            records += 1;
        }
        if let Some(encoding) = next_stale_encoding(self.view())? {
            self.expire_encoding(encoding)?;
            records += 1;
        }
        while records < limit && self.expire_one()? {
            records += 1;
        }

        // Each scan continues at the last asset. One from the start of the table would pass all
        // deleted rows again.
        let mut from = AssetId::default();
        while records < limit
            && let Some((asset, cursor)) = first_cleanup(self.txn, from)?
        {
            self.cleanup_one(asset, &cursor)?;
            from = asset;
            records += 1;
        }

        // Events have a budget of their own: deleting one is cheap, and they can come in thousands
        // a second.
        records += self.drop_expired_events(STEP_RECORDS_MAX)?;

        Ok(Response::Housekept { records, more: is_housekeeping_due(self.txn)? })
    }

    /// Expires the oldest record that is due, if there is one.
    fn expire_one(&mut self) -> Result<bool, ApplyError> {
        for kind in ExpiryKind::ALL {
            if let Some((since, what)) = aging::first_expired(self.txn, kind, self.now)? {
                aging::remove(self.txn, kind, since, what);
                match kind {
                    ExpiryKind::Trash => self.expire_trashed_video(VideoId(what), since)?,
                    ExpiryKind::Upload => self.expire_upload(UploadId(what), since)?,
                    ExpiryKind::EndedUpload => self.forget_ended_upload(UploadId(what), since)?,
                    ExpiryKind::Client => self.expire_client(ClientId(what), since)?,
                }
                return Ok(true);
            }
        }
        Ok(false)
    }

    fn expire_trashed_video(&mut self, id: VideoId, since: ClusterTime) -> Result<(), ApplyError> {
        match self.view().video(id)? {
            Some(video) if video.trashed.is_some_and(|trashed| trashed.at == since) => {
                if self.view().is_trashed_with_videos(&video)? { Ok(()) } else { self.purge(video) }
            }
            _ => Ok(()),
        }
    }

    fn expire_upload(&mut self, id: UploadId, since: ClusterTime) -> Result<(), ApplyError> {
        let Some(upload) = self.view().upload(id)? else { return Ok(()) };
        match upload.phase {
            UploadPhase::Ended(_) => {}
            // A stored upload cannot expire. Earlier releases tick faster while it has an entry.
            UploadPhase::Stored { .. } => {
                self.reschedule_expiry(ExpiryKind::Upload, self.now, id.0)
            }
            _ if upload.last_active > since => {
                self.reschedule_expiry(ExpiryKind::Upload, upload.last_active, id.0)
            }
            _ => {
                if let Some(asset) = self.view().asset(upload.asset)? {
                    self.discard_upload(upload, asset, UploadEnd::Expired)?;
                }
            }
        }
        Ok(())
    }

    fn forget_ended_upload(&mut self, id: UploadId, since: ClusterTime) -> Result<(), ApplyError> {
        if self
            .view()
            .upload(id)?
            .is_some_and(|upload| upload.is_over() && upload.last_active == since)
        {
            self.txn.delete::<Uploads>(&id);
        }
        Ok(())
    }

    fn expire_client(&mut self, id: ClientId, since: ClusterTime) -> Result<(), ApplyError> {
        match self.txn.load::<Clients>(&id)? {
            Some(session) if session.last_seen > since => {
                self.reschedule_expiry(ExpiryKind::Client, session.last_seen, id.0)
            }
            Some(session) => {
                self.txn.delete::<Clients>(&id);
                let counter =
                    if session.is_closed() { Counter::ClosedClients } else { Counter::OpenClients };
                counters::decrement(self.txn, counter)?;
            }
            None => {}
        }
        Ok(())
    }

    fn reschedule_expiry(&mut self, kind: ExpiryKind, since: ClusterTime, what: Uuid) {
        aging::insert(self.txn, kind, since, what);
    }

    /// Does one step of an asset's cleanup: it checks one part, deletes one row, or ends the
    /// cleanup.
    fn cleanup_one(&mut self, id: AssetId, cursor: &CleanupCursor) -> Result<(), ApplyError> {
        let asset = self.view().asset(id)?;

        // First the parts, one at a time. A zero byte after the cursor gives the next possible key.
        let first_key = key::<Parts>(&id);
        let from =
            if cursor.0.is_empty() { first_key } else { [cursor.0.as_slice(), &[0]].concat() };
        let to = key::<Parts>(&id.next());
        if let Some((part, _)) = range::<Parts>(self.txn, &from, &to, 1)?.into_iter().next() {
            if !asset.as_ref().is_some_and(|asset| is_part_referenced(asset, &part)) {
                self.txn.delete::<Parts>(&part);
            }
            self.txn.put::<Cleanup>(&id, &CleanupCursor(key::<Parts>(&part)));
            return Ok(());
        }

        // Then the rows of misplaced replicas, once the asset no longer counts any.
        let is_misplaced = asset.as_ref().is_some_and(AssetRecord::has_misplaced_replicas);
        if !is_misplaced && self.delete_first_row::<MisplacedRows>(id)? {
            return Ok(());
        }

        // Then the index pages: those of removed tracks, and all of a dead asset.
        if let Some(asset) = &asset
            && self.delete_unused_index_page(asset)?
        {
            return Ok(());
        }
        let is_dead = asset.is_none_or(|asset| asset.state == AssetState::Dead);
        if is_dead && self.delete_first_row::<IndexPages>(id)? {
            return Ok(());
        }

        // Nothing is left to clean up. The record of a dead asset goes last.
        self.txn.delete::<Cleanup>(&id);
        if is_dead {
            self.txn.delete::<Assets>(&id);
        }
        Ok(())
    }

    /// Deletes one index page of a track that was removed or never committed. Returns whether there
    /// was one.
    fn delete_unused_index_page(&mut self, asset: &AssetRecord) -> Result<bool, ApplyError> {
        if !asset.is_finished()
            || asset.pending.is_some()
            || !self.view().follows(Rule::TrackChanges)?
        {
            return Ok(false);
        }

        let mut after = None;
        while let Some((id @ (_, hash, _), _)) =
            page::<IndexPages>(self.txn, &key::<IndexPages>(&asset.id), after.as_ref(), 1)?.pop()
        {
            if asset.tracks.iter().all(|track| track.sha256 != hash) {
                self.txn.delete::<IndexPages>(&id);
                return Ok(true);
            }
            // Skip the other pages of this track.
            after = Some((asset.id, hash, u32::MAX));
        }
        Ok(false)
    }

    /// Deletes the asset's first row in the table. Returns whether there was one.
    fn delete_first_row<T: TableDef>(&mut self, id: AssetId) -> Result<bool, ApplyError> {
        let first = page::<T>(self.txn, &key::<T>(&id), None, 1)?.pop();
        if let Some((row, _)) = &first {
            self.txn.delete::<T>(row);
        }
        Ok(first.is_some())
    }
}

/// Whether a part belongs to a track of the asset, or to its pending version.
fn is_part_referenced(asset: &AssetRecord, part: &PartId) -> bool {
    let (_, version, ballot, name, no) = part;
    if *version != asset.version {
        return asset.pending.is_some_and(|pending| pending.version == *version);
    }

    let holds = |parts: usize| usize::try_from(*no).is_ok_and(|no| no < parts);
    let mut tracks = asset.tracks.iter();
    tracks.any(|track| track.ballot == *ballot && track.name == *name && holds(track.parts.len()))
}
