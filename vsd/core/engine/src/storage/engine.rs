//! The single writer of a chunk directory.
//!
//! A batch of changes is appended, synced once, then published and answered. After a failed write
//! nothing is published and its blocks are freed. A failed fsync ends all writes and discards the
//! batch. A footer that cannot be written is written later.
//!
//! Blocks are freed only after the sync of the tombstone or of the moved record that replaces them.
//! A freed record keeps its header, so that a scan does not report it as damaged.

use std::{
    collections::{BTreeSet, HashMap, HashSet},
    io,
    sync::{Arc, atomic::Ordering::Relaxed},
};

use super::format::RECORD_HEADER_BYTES;
use super::{
    active_superblock::{ActiveSuperblock, PendingRecord, SpareSuperblock, create_spare},
    chunk::ChunkKey,
    compact::Compaction,
    disk::{Disk, EngineConfig},
    files::SuperblockStats,
    format::{
        BLOCK_BYTES, FooterEntry, RECORDS_START, SUPERBLOCK_BYTES_MAX, file_name, record_bytes,
    },
    header_list,
    index::{IndexEntry, PackedLocation, SHARDS},
    op::{
        LAST_FULL_PERCENT, Move, Put, ReadOnlyReason, WriteError, WriteOp, WriteOutcome, is_full,
    },
    reader::{EngineReader, EngineShared},
    recovery::{self, OpenError, RecoveredState, RecoveryReport},
};

/// Maximum payload bytes per fsync. More would take over 100 ms.
pub const BATCH_BYTES_MAX: usize = 16 << 20;

/// Why a compacted superblock still exists.
#[derive(Debug, thiserror::Error)]
pub enum RetireError {
    /// Some of it could not be moved. Plan its compaction again.
    #[error("{live_chunks} chunks and {tombstones} tombstones in it are still needed")]
    InUse { live_chunks: u64, tombstones: usize },
    #[error(transparent)]
    Write(#[from] WriteError),
}

/// The writer. Dropping it is like a crash; after [`close`](Self::close) the next open is faster.
#[derive(Debug)]
pub struct Engine<D: Disk> {
    shared: Arc<EngineShared<D>>,
    config: EngineConfig,
    next_number: u32,
    active: Option<ActiveSuperblock<D::File>>,
    /// The next superblock to write to, with its reserve for deletes.
    spare: Option<SpareSuperblock<D::File>>,
    /// Superblocks without a footer, because the disk was full.
    unsealed: Vec<ActiveSuperblock<D::File>>,
    /// The first superblock that this process writes to.
    first_number: u32,
    /// Whether earlier removals of files are durable. Otherwise a tombstone in a removed file may
    /// reappear.
    is_dir_synced: bool,
    /// Moved tombstones, with the superblock that they were in.
    moved_tombstones: BTreeSet<(u32, ChunkKey, u64)>,
    /// Superblocks whose file is no longer in the directory. No holes are punched in them, because
    /// the file may only have been moved.
    nameless: BTreeSet<u32>,
    /// The value of `next_number` when the list of headers was last saved.
    headers_listed_until: Option<u32>,
}

impl<D: Disk> Engine<D> {
    /// Opens a directory, which may be empty, and recovers its contents.
    ///
    /// # Errors
    /// When the directory belongs to another node or a newer release, or is unreadable. Damaged
    /// files are no error: they are reported, and everything else is served.
    pub fn open(disk: D, config: EngineConfig) -> Result<(Self, RecoveryReport), OpenError> {
        let config = EngineConfig {
            superblock_bytes_max: config.superblock_bytes_max.min(SUPERBLOCK_BYTES_MAX),
            ..config
        };
        let shared = Arc::new(EngineShared::new(disk, config.keys.clone()));
        let RecoveredState { next_number, empty, unsealed, is_dir_synced, recovery } =
            recovery::recover(&shared, &config)?;

        // If the empty superblock cannot become the spare, `ensure_spare` below creates another. A
        // failed sync is not lost here: it has made the directory read-only.
        let spare =
            empty.and_then(|superblock| SpareSuperblock::new(&shared, superblock, &config).ok());
        let first_number = spare.as_ref().map_or(next_number, |spare| spare.superblock.number);
        let mut engine = Self {
            shared,
            config,
            next_number,
            active: None,
            spare,
            unsealed,
            first_number,
            is_dir_synced,
            moved_tombstones: BTreeSet::new(),
            nameless: BTreeSet::new(),
            headers_listed_until: None,
        };

        // The reserve for deletes gets free space first, and missing footers after it. A full or
        // read-only directory still opens, and the error comes back with the first write.
        if engine.ensure_spare().is_ok() && engine.has_reserve() {
            engine.seal_pending();
        }
        engine.update_reserve_stats();
        Ok((engine, recovery))
    }

    /// Saves a third copy of each superblock's header, unless no superblock was created since the
    /// last attempt.
    ///
    /// # Errors
    /// When the disk is full or fails. The directory works all the same.
    pub fn save_header_list(&mut self) -> io::Result<()> {
        let previous = self.headers_listed_until.replace(self.next_number);
        if previous == Some(self.next_number) || self.shared.read_only_reason().is_some() {
            return Ok(());
        }

        let state = self.shared.state();
        let in_use = state.files.iter().map(|entry| &*entry.superblock);
        let spare = self.spare.iter().map(|spare| &*spare.superblock);
        let headers: Vec<_> = in_use.chain(spare).map(|it| it.header(self.config.dir)).collect();
        drop(state);

        header_list::save(&self.shared.disk, &headers)
    }

    /// A handle for reading, which can be used from any thread.
    #[must_use]
    pub fn reader(&self) -> EngineReader<D> {
        EngineReader(Arc::clone(&self.shared))
    }

    /// Writes changes with one fsync, or one for each file that they are in. Results are in the
    /// order of `ops`.
    ///
    /// Equal changes are written once. Different changes of a chunk are written in order.
    pub fn write_batch(&mut self, ops: &[WriteOp]) -> Vec<Result<WriteOutcome, WriteError>> {
        let mut results = Vec::with_capacity(ops.len());
        let mut rest = ops;
        while !rest.is_empty() {
            let (some, others) = rest.split_at(independent_prefix(rest));
            results.extend(self.write_independent(some));
            rest = others;
        }
        results
    }

    /// Why the directory is read-only, if it is.
    #[must_use]
    pub fn read_only_reason(&self) -> Option<&ReadOnlyReason> {
        self.shared.read_only_reason()
    }

    /// Seals the current superblock, so that the next open does not scan it.
    pub fn close(mut self) {
        if self.shared.read_only_reason().is_none() {
            self.seal_active();
            self.seal_pending();
        }
    }

    /// Removes a superblock after everything live was moved out of it. Returns the freed bytes.
    ///
    /// # Errors
    /// When it still holds live records, or the directory is read-only. It is unchanged then.
    pub fn retire(&mut self, compaction: &Compaction<D>) -> Result<u64, RetireError> {
        let number = compaction.superblock();
        self.check_writable()?;
        let Some(file_entry) = self.shared.state().files.entry(number).cloned() else {
            return Ok(0);
        };

        // The file may go only when all that is needed of it is durable elsewhere (DUR-2).
        // `live_chunks` and `moved_tombstones` change in `publish`, which follows the sync.
        let is_moved = |(key, sequence): &(ChunkKey, u64)| {
            self.moved_tombstones.contains(&(number, *key, *sequence))
        };
        let left = compaction.tombstones().filter(|tombstone| !is_moved(tombstone)).count();
        let in_use = file_entry.stats.live_chunks > 0;
        if in_use || left > 0 || !file_entry.stats.sealed {
            return Err(RetireError::InUse {
                live_chunks: file_entry.stats.live_chunks,
                tombstones: left,
            });
        }

        let freed = file_entry.info(&self.shared.disk).allocated_bytes;
        match self.shared.disk.remove(&file_name(number)) {
            Err(error) if error.kind() != io::ErrorKind::NotFound => {
                return Err(self.failed(error).into());
            }
            _ => {}
        }

        // The removal is synced before the file is forgotten. The next compaction may drop
        // tombstones that hide chunks in this file, so it must not come back (ENG-DEL).
        self.shared.sync_dir().map_err(|_| self.read_only_error())?;

        let mut state = self.shared.state_mut();
        state.files.remove(number);
        state.files.record_change();
        drop(state);
        self.moved_tombstones.retain(|(from, _, _)| *from != number);
        self.shared.counters.retired_superblocks.fetch_add(1, Relaxed);
        Ok(freed)
    }

    /// Rescues one superblock whose file another process has removed or replaced. The file can still
    /// be read while it is open, so its records are written again, and a replacement is deleted.
    /// Returns its number and whether all records were saved. Those that were not count as damaged.
    pub fn rescue_removed_file(&mut self) -> Option<(u32, bool)> {
        let number = self.reader().removed_file()?;
        self.nameless.insert(number);

        // The spare's file may be gone as well, and the records must not be written to it then.
        if let Some(spare) = &self.spare
            && !spare.superblock.is_linked(&self.shared.disk).ok()?
        {
            self.spare = None;
        }

        // Compaction finds the records in the footer, so the file has to be sealed first.
        if self.check_writable().is_ok()
            && self.active.as_ref().is_some_and(|tail| tail.superblock.number == number)
        {
            self.seal_active();
        }

        let reader = self.reader();
        let held = self.shared.state().files.entry(number)?.clone();
        let is_saved = Compaction::of(&reader, &held)
            .is_some_and(|compaction| self.move_and_retire(&reader, compaction));
        if !is_saved {
            self.shared.state_mut().files.give_up_rescue(number);
        }
        Some((number, is_saved))
    }

    /// Runs a whole compaction at once. Returns whether the superblock is gone.
    fn move_and_retire(&mut self, reader: &EngineReader<D>, mut compaction: Compaction<D>) -> bool {
        while compaction.bytes_left() > 0 {
            let batch = compaction.next(reader, BATCH_BYTES_MAX as u64);
            if self.write_batch(&batch.moves).iter().any(Result::is_err) {
                return false;
            }
        }
        self.retire(&compaction).is_ok()
    }

    /// Writes changes that are either equal or concern different chunks.
    fn write_independent(&mut self, ops: &[WriteOp]) -> Vec<Result<WriteOutcome, WriteError>> {
        // Equal changes share one slot in `results`. `position` has the slot of each of `ops`.
        let mut slots: HashMap<OpIdentity, usize> = HashMap::new();
        let mut results: Vec<Option<Result<WriteOutcome, WriteError>>> = Vec::new();
        let mut position: Vec<usize> = Vec::with_capacity(ops.len());
        let mut deletes = Vec::new();
        let mut chunks = Vec::new();
        for op in ops {
            let identity = op_identity(op);
            if let Some(&at) = slots.get(&identity) {
                position.push(at);
                continue;
            }

            let at = results.len();
            slots.insert(identity, at);
            position.push(at);

            let resolved = self.outcome_without_write(op);
            results.push(resolved.map(Ok));
            if resolved.is_none() {
                match op {
                    WriteOp::Delete(_) => deletes.push((at, op)),
                    WriteOp::Put(_) | WriteOp::Move(_) => chunks.push((at, op)),
                }
            }
        }
        let refused = self.reject_chunks(&mut chunks);

        // Deletes go first, because they succeed even on a full disk.
        let pending: Vec<_> = deletes.into_iter().chain(chunks).collect();
        let records: Vec<_> = pending.iter().map(|(_, op)| PendingRecord::of(op)).collect();
        let (durable, error) = self.append(&records);

        for (nth, (at, op)) in pending.iter().enumerate() {
            let result = match &error {
                Some(error) if nth >= durable => {
                    // The tombstone of a failed delete may have reached the disk anyway.
                    if let WriteOp::Delete(key) = op {
                        self.shared.suspect_chunks().insert(*key);
                    }
                    Err(error.clone())
                }
                _ => Ok(success_outcome(op)),
            };
            results[*at] = Some(result);
        }
        for (at, error) in refused {
            results[at] = Some(Err(error));
        }

        // A repeated change gets the result of the first, so it is not acknowledged before the sync
        // either (DUR-1).
        let answer = |at: &usize| results[*at].clone().expect("resolved, refused or appended");
        position.iter().map(answer).collect()
    }

    /// The result if nothing has to be written.
    fn outcome_without_write(&self, op: &WriteOp) -> Option<WriteOutcome> {
        match op {
            WriteOp::Put(put) => {
                self.is_stored_durably(put).then_some(WriteOutcome::AlreadyDurable)
            }
            WriteOp::Delete(key) => {
                let state = self.shared.state();
                // A file that is unreadable now may hold the chunk and be readable later, so a
                // tombstone is written in that case.
                let is_absent = state.index.get(key).is_none() && !state.files.has_unread_records();
                drop(state);
                if is_absent {
                    self.shared.damaged().remove(key);
                }
                is_absent.then_some(WriteOutcome::Absent)
            }
            WriteOp::Move(Move { entry, .. }) if entry.is_tombstone() => None,
            WriteOp::Move(Move { entry, .. }) => {
                let is_current = self.shared.state().index.get(&entry.key) == Some(entry);
                (!is_current).then_some(WriteOutcome::Outdated)
            }
        }
    }

    /// Whether a put can be skipped because the chunk is stored durably. It is rewritten if the
    /// stored copy differs or was ever found damaged, or if a tombstone of it may reappear at the
    /// next open.
    fn is_stored_durably(&self, put: &Put) -> bool {
        let key = &put.key();
        if self.reader().is_suspect(key) || self.shared.damaged().contains(key) {
            return false;
        }

        // A tombstone in a file that is unreadable, or whose removal is not durable, may come back.
        // It would hide a record of an earlier process, but not a new one.
        let state = self.shared.state();
        let is_older = |entry: &IndexEntry| entry.sequence >> 32 < u64::from(self.first_number);
        let may_be_hidden = state.files.has_unread_records() || !self.is_dir_synced;
        if may_be_hidden && state.index.get(key).is_some_and(is_older) {
            return false;
        }
        drop(state);

        self.reader().get(key).is_ok_and(|stored| stored == put.chunk.bytes())
    }

    /// Takes the writes that the directory does not accept now out of `chunks`, and returns them
    /// with the reason.
    fn reject_chunks(&mut self, chunks: &mut Vec<(usize, &WriteOp)>) -> Vec<(usize, WriteError)> {
        let mut refused = Vec::new();
        if let Err(error) = self.check_writable() {
            refused.extend(take_refused(chunks, &error, |_| true));
        }

        // Moves are allowed on a full disk, because they free as much as they take.
        let is_put = |op: &WriteOp| matches!(op, WriteOp::Put(_));
        let is_ordinary_put = |op: &WriteOp| matches!(op, WriteOp::Put(put) if !put.frees_space);
        if chunks.iter().any(|(_, op)| is_put(op)) && self.is_full(self.config.full_percent) {
            let is_refused = if self.is_full(LAST_FULL_PERCENT) { is_put } else { is_ordinary_put };
            refused.extend(take_refused(chunks, &WriteError::Full, is_refused));
        }

        if !chunks.is_empty()
            && let Err(error) = self.ensure_reserve()
        {
            refused.extend(take_refused(chunks, &error, |_| true));
        }
        refused
    }

    /// Appends `records` in order. The returned number of them is durable and published; the others
    /// failed with the error.
    fn append(&mut self, records: &[PendingRecord<'_>]) -> (usize, Option<WriteError>) {
        let mut durable = 0;
        while durable < records.len() {
            match self.append_some(&records[durable..]) {
                Ok(more) => durable += more,
                Err(error) => return (durable, Some(error)),
            }
        }
        (durable, None)
    }

    /// Appends as many `records` as fit in one file, at least one. Returns their number.
    ///
    /// The order of the steps is what keeps DUR-1 and DUR-2: write, sync, publish, and only then
    /// free the blocks of the records that were replaced.
    fn append_some(&mut self, records: &[PendingRecord<'_>]) -> Result<usize, WriteError> {
        self.check_writable()?;

        let limit = self.config.superblock_bytes_max;
        let has_room = self
            .active
            .as_ref()
            .is_some_and(|tail| tail.has_room(tail.end, 0, records[0].bytes(), limit));
        if !has_room {
            self.roll()?;
        }
        if !records[0].is_delete() {
            self.ensure_reserve()?;
        }

        // Write. The records are not durable yet, and readers cannot see them.
        let batch = match self.write(records) {
            // A delete still fits into the reserve of the spare superblock.
            Err(WriteError::Full) if records[0].is_delete() && self.spare.is_some() => {
                self.roll()?;
                self.write(records)?
            }
            written => written?,
        };

        // Sync. A failed fsync is never retried, because the kernel may have dropped the pages and
        // forgotten the error (DSK-1).
        let tail = self.active.as_mut().expect("written to just now");
        if self.shared.sync(&tail.superblock.file).is_err() {
            // The batch is discarded: it is never published, and nothing is appended after it.
            self.active = None;
            return Err(self.read_only_error());
        }

        // Publish. Readers must never see a record that a power cut could take back (DUR-1).
        let obsolete = self.publish(&records[..batch.len()], &batch);
        let written = batch.len();
        let tail = self.active.as_mut().expect("synced just now");
        tail.add(batch);
        self.update_reserve_stats();

        // Free the old blocks last, when what replaces them is durable (DUR-2) and readers are
        // directed to it.
        self.punch(obsolete);
        Ok(written)
    }

    /// Writes records to the end of the file without a sync: the first one, and others until one
    /// fails or does not fit.
    fn write(&mut self, records: &[PendingRecord<'_>]) -> Result<Vec<FooterEntry>, WriteError> {
        // Without a complete spare, the space in the current superblock is kept for deletes.
        let takes_chunks = self.has_reserve();
        let tail = self.active.as_mut().expect("rolled before");

        let mut batch: Vec<FooterEntry> = Vec::new();
        let mut end = tail.end;
        for record in records {
            if !takes_chunks && !record.is_delete() {
                break;
            }
            let limit = self.config.superblock_bytes_max;
            if !batch.is_empty() && !tail.has_room(end, batch.len(), record.bytes(), limit) {
                break;
            }

            match tail.write(&self.shared, record, end) {
                Ok(entry) => batch.push(entry),
                Err(error) if batch.is_empty() => {
                    if !is_full(&error) {
                        // The fault may be local to this file, so the next write uses another.
                        self.seal_active();
                    }
                    return Err(self.failed(error));
                }
                // The records before it are synced first. The next batch then starts with this one,
                // and reports its error if it fails again.
                Err(_) => break,
            }
            end += record.bytes();
        }
        Ok(batch)
    }

    /// Publishes durable records to readers. Returns the locations of the records that they
    /// replace.
    fn publish(
        &mut self,
        records: &[PendingRecord<'_>],
        batch: &[FooterEntry],
    ) -> Vec<PackedLocation> {
        let number = self.active.as_ref().expect("written to just now").superblock.number;
        let mut obsolete = Vec::new();

        let mut state = self.shared.state_mut();
        let counters = &self.shared.counters;
        for (record, placed) in records.iter().zip(batch) {
            let entry = IndexEntry::new(number, placed);
            state.files.stats_of(number).file_bytes += record.bytes();
            match record.op {
                WriteOp::Put(_) => {
                    state.publish(entry);
                }
                WriteOp::Delete(_) => {
                    obsolete.extend(state.publish(entry).map(|old| old.location));
                    counters.deletes.fetch_add(1, Relaxed);
                }
                WriteOp::Move(Move { entry: old, .. }) => {
                    counters.moved_bytes.fetch_add(record.bytes(), Relaxed);
                    if old.is_tombstone() {
                        // A moved tombstone keeps its old sequence, so it stays out of the index,
                        // where it could hide a newer record.
                        state.files.stats_of(number).add(&entry);
                        self.moved_tombstones.insert((
                            old.location.number(),
                            old.key,
                            old.sequence,
                        ));
                    } else {
                        obsolete.extend(state.publish(entry).map(|old| old.location));
                    }
                }
            }
        }
        drop(state);

        // A durable put or delete replaces whatever was wrong with the chunk's earlier records.
        let mut damaged = self.shared.damaged();
        let mut suspect = self.shared.suspect_chunks();
        for record in records.iter().filter(|record| !matches!(record.op, WriteOp::Move(_))) {
            damaged.remove(&record.op.key());
            suspect.remove(&record.op.key());
        }
        obsolete
    }

    /// Frees the blocks of records. The first block of each stays, because it holds the header.
    fn punch(&self, obsolete: Vec<PackedLocation>) {
        for old_location in obsolete {
            if self.nameless.contains(&old_location.number()) {
                continue;
            }
            let bytes = record_bytes(old_location.payload_bytes()) - BLOCK_BYTES;
            let Some(superblock) = self.shared.state().files.get(old_location.number()).cloned()
            else {
                continue;
            };

            // If punching fails, compaction frees the blocks later.
            let offset = old_location.offset() + BLOCK_BYTES;
            if bytes > 0 && self.shared.disk.punch(&superblock.file, offset, bytes).is_ok() {
                self.shared.counters.punched_bytes.fetch_add(bytes, Relaxed);
            }

            // The header's block stays, and may hold all the subtitles of a purged video. This hole frees nothing.
            let header_bytes = RECORD_HEADER_BYTES as u64;
            let _ = self.shared.disk.punch(
                &superblock.file,
                old_location.offset() + header_bytes,
                BLOCK_BYTES - header_bytes,
            );
        }
    }

    fn check_writable(&self) -> Result<(), WriteError> {
        match self.shared.read_only_reason() {
            Some(reason) => Err(WriteError::ReadOnly(reason.clone())),
            None => Ok(()),
        }
    }

    fn read_only_error(&self) -> WriteError {
        WriteError::ReadOnly(
            self.shared.read_only_reason().cloned().unwrap_or(ReadOnlyReason::Stopped),
        )
    }

    /// Converts an I/O error into the error for the caller. If it says that the file system is
    /// read-only, all writes end.
    fn failed(&self, error: io::Error) -> WriteError {
        let error = WriteError::from(error);
        if let WriteError::ReadOnly(read_only_reason) = &error {
            self.shared.set_read_only(read_only_reason.clone());
        }
        self.check_writable().err().unwrap_or(error)
    }

    /// Whether the file system is this full. `false` if the disk does not report that.
    fn is_full(&self, percent: u8) -> bool {
        self.shared.disk.space().is_ok_and(|space| space.available_bytes(percent) == 0)
    }

    /// Creates the spare superblock, with as much reserve as fits on the disk.
    fn ensure_spare(&mut self) -> Result<(), WriteError> {
        self.check_writable()?;
        let had_reserve = self.has_reserve();

        let made = match &mut self.spare {
            Some(spare) if spare.is_fully_reserved => return Ok(()),
            Some(spare) => spare.top_up(&self.shared, &self.config),
            None => create_spare(&self.shared, &self.config, &mut self.next_number)
                .map(|made| self.spare = Some(made)),
        };
        self.update_reserve_stats();
        made.map_err(|error| self.failed(error))?;

        // There is space again, so the footers that did not fit are written now.
        if self.has_reserve() && !had_reserve {
            self.seal_pending();
        }
        Ok(())
    }

    fn has_reserve(&self) -> bool {
        self.spare.as_ref().is_some_and(|spare| spare.is_fully_reserved)
    }

    /// Fails unless the reserve for deletes is complete. It must be before a chunk is accepted, so
    /// that a full disk can still be emptied (ENG-SPACE).
    fn ensure_reserve(&mut self) -> Result<(), WriteError> {
        self.ensure_spare()?;
        if self.has_reserve() { Ok(()) } else { Err(WriteError::Full) }
    }

    /// Seals the current superblock and continues in the spare, whose header and name are durable.
    fn roll(&mut self) -> Result<(), WriteError> {
        self.seal_active();
        self.ensure_spare()?;

        let spare = self.spare.take().expect("made just now");
        let stats = SuperblockStats { file_bytes: RECORDS_START, ..SuperblockStats::default() };
        self.shared.state_mut().files.add(Arc::clone(&spare.superblock), stats);
        self.active = Some(ActiveSuperblock::new(spare));

        // Deletes go on without a new spare. For a chunk, `ensure_reserve` tries again and reports
        // the error.
        let _ = self.ensure_spare();
        self.update_reserve_stats();
        self.check_writable()
    }

    fn update_reserve_stats(&self) {
        let in_tail = self.active.as_ref().map_or(0, ActiveSuperblock::reserve_left);
        let in_spare = self
            .spare
            .as_ref()
            .map_or(0, |spare| spare.reserve_bytes.saturating_sub(RECORDS_START));
        self.shared.reserve_bytes.store(in_tail + in_spare, Relaxed);
    }

    /// Ends the current superblock. Its records are durable and indexed. If its footer cannot be
    /// written, the next open scans the file.
    fn seal_active(&mut self) {
        let Some(mut tail) = self.active.take() else { return };

        if tail.entries.is_empty() {
            // The file holds no records. If it cannot be removed now, the next open removes it.
            let _ = self.shared.disk.remove(&file_name(tail.superblock.number));
            self.shared.state_mut().files.remove(tail.superblock.number);
        } else if self.write_footer_of(&mut tail).is_err() {
            // Its records are in no footer, so compaction cannot tell which tombstones hide them
            // and has to keep them all. `seal_pending` tries the footer again.
            self.shared.state_mut().files.stats_of(tail.superblock.number).is_abandoned = true;
            self.unsealed.push(tail);
        }

        // Merging and freeing are slow for a large index, so only the swap takes the write lock.
        for shard in 0..SHARDS {
            let runs = self.shared.state().index.merged_runs(shard);
            let freed = self.shared.state_mut().index.seal(shard, runs);
            drop(freed);
        }
        self.update_reserve_stats();
    }

    /// Seals superblocks for which the disk had no space before.
    fn seal_pending(&mut self) {
        for mut tail in std::mem::take(&mut self.unsealed) {
            if self.shared.read_only_reason().is_none() && self.write_footer_of(&mut tail).is_err()
            {
                self.unsealed.push(tail);
            }
        }
    }

    /// Writes and syncs the footer, and only then marks the superblock as sealed.
    fn write_footer_of(&self, tail: &mut ActiveSuperblock<D::File>) -> io::Result<()> {
        let bytes = tail.seal(&self.shared)?;

        let mut state = self.shared.state_mut();
        let stats = state.files.stats_of(tail.superblock.number);
        stats.sealed = true;
        stats.file_bytes = tail.end + bytes;
        state.files.record_change();
        Ok(())
    }
}

/// Takes the writes for which `is_refused` holds out of `chunks`. Returns their slots with `error`.
fn take_refused(
    chunks: &mut Vec<(usize, &WriteOp)>,
    error: &WriteError,
    is_refused: fn(&WriteOp) -> bool,
) -> Vec<(usize, WriteError)> {
    chunks.extract_if(.., |(_, op)| is_refused(op)).map(|(at, _)| (at, error.clone())).collect()
}

/// Identifies a change. Equal changes are written once.
#[derive(PartialEq, Eq, Hash)]
enum OpIdentity {
    Put(ChunkKey),
    Delete(ChunkKey),
    Move { key: ChunkKey, sequence: u64 },
}

fn op_identity(op: &WriteOp) -> OpIdentity {
    match op {
        WriteOp::Put(put) => OpIdentity::Put(put.key()),
        WriteOp::Delete(key) => OpIdentity::Delete(*key),
        WriteOp::Move(Move { entry, .. }) => {
            OpIdentity::Move { key: entry.key, sequence: entry.sequence }
        }
    }
}

/// How many of the first `ops` can be written together: the prefix ends before the second,
/// different change of a chunk.
fn independent_prefix(ops: &[WriteOp]) -> usize {
    let mut identities: HashSet<OpIdentity> = HashSet::new();
    let mut keys: HashSet<ChunkKey> = HashSet::new();
    for (at, op) in ops.iter().enumerate() {
        let is_new_change = identities.insert(op_identity(op));
        if is_new_change && !keys.insert(op.key()) {
            return at;
        }
    }
    ops.len()
}

fn success_outcome(op: &WriteOp) -> WriteOutcome {
    match op {
        WriteOp::Put(_) => WriteOutcome::Created,
        WriteOp::Delete(_) => WriteOutcome::Deleted,
        WriteOp::Move(_) => WriteOutcome::Moved,
    }
}
