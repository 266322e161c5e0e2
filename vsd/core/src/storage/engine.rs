//! The single writer of a chunk directory.
//!
//! A batch of changes is appended, synced once, then published and answered. After a failed write nothing is published
//! and its blocks are freed. A failed fsync ends all writes and discards the batch. A footer that cannot be written is
//! written later.
//!
//! Blocks are freed only after the sync of the tombstone or of the moved record that replaces them. A freed record
//! keeps its header, so that a scan does not report it as damaged.

use std::{
    collections::{BTreeSet, HashMap, HashSet},
    io,
    sync::{Arc, atomic::Ordering::Relaxed},
};

use super::{
    active_superblock::{ActiveSuperblock, PendingRecord, SpareSuperblock, create_spare},
    chunk::ChunkKey,
    compact::Compaction,
    disk::{Disk, EngineConfig},
    files::SuperblockStats,
    format::{
        BLOCK_BYTES, FooterEntry, RECORDS_START, SUPERBLOCK_BYTES_MAX, file_name, record_bytes,
    },
    index::{IndexEntry, PackedLocation},
    op::{Move, Put, ReadOnlyReason, WriteError, WriteOp, WriteOutcome, is_full},
    reader::{EngineReader, EngineShared},
    recovery::{self, OpenError, RecoveredState, RecoveryReport},
};
use crate::mutants::injected;

/// Maximum payload bytes per fsync. More would take over 100 ms.
pub const BATCH_BYTES_MAX: usize = 16 << 20;

/// Why a compacted superblock still exists.
#[derive(Debug, thiserror::Error)]
pub enum RetireError {
    /// Some of it could not be moved. Plan its compaction again.
    #[error("{live_chunks} chunks and {tombstones} tombstones of it are still needed")]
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
    /// Whether earlier removals of files are durable. Otherwise a tombstone in a removed file may reappear.
    is_dir_synced: bool,
    /// Moved tombstones, with the superblock that they were in.
    moved_tombstones: BTreeSet<(u32, ChunkKey, u64)>,
    /// Superblocks whose name is gone. They are never punched: the file may only have been moved.
    nameless: BTreeSet<u32>,
}

impl<D: Disk> Engine<D> {
    /// Opens a directory, which may be empty, and recovers its contents.
    ///
    /// # Errors
    /// When the directory belongs to another node or a newer release, or is unreadable. Damaged files are no error:
    /// they are reported, and everything else is served.
    pub fn open(disk: D, config: EngineConfig) -> Result<(Self, RecoveryReport), OpenError> {
        let config = EngineConfig {
            superblock_bytes_max: config.superblock_bytes_max.min(SUPERBLOCK_BYTES_MAX),
            ..config
        };
        let shared = Arc::new(EngineShared::new(disk, config.keys.clone()));
        let RecoveredState { next_number, empty, unsealed, is_dir_synced, recovery } =
            recovery::recover(&shared, &config)?;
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
        };
        // chunks are accepted only while the reserve is complete
        if engine.ensure_spare().is_ok() && engine.has_reserve() {
            engine.seal_pending();
        }
        engine.update_reserve_stats();
        Ok((engine, recovery))
    }

    #[must_use]
    pub fn reader(&self) -> EngineReader<D> {
        EngineReader(Arc::clone(&self.shared))
    }

    /// Writes changes with one fsync, or one for each file that they are in. Results are in the order of `ops`.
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
        let is_moved = |(key, sequence): &(ChunkKey, u64)| {
            self.moved_tombstones.contains(&(number, *key, *sequence))
        };
        let left = compaction.tombstones().filter(|tombstone| !is_moved(tombstone)).count();
        let in_use = file_entry.stats.live_chunks > 0 && !injected!(LiveNotCounted);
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
        // the next compaction relies on the removal being durable
        if !injected!(RemovalNotSynced) {
            self.shared.sync_dir().map_err(|_| self.read_only_error())?;
        }
        let mut state = self.shared.state_mut();
        state.files.remove(number);
        state.files.record_change();
        drop(state);
        self.moved_tombstones.retain(|(from, _, _)| *from != number);
        self.shared.counters.retired_superblocks.fetch_add(1, Relaxed);
        Ok(freed)
    }

    /// Writes the records of one superblock again whose file was removed from outside: it can still be read while it is
    /// open. Returns its number and whether all were saved. Those that were not count as damaged.
    pub fn rescue_removed_file(&mut self) -> Option<(u32, bool)> {
        let number = self.reader().removed_file()?;
        self.nameless.insert(number);
        let names = self.shared.disk.list().ok()?;
        self.spare.take_if(|spare| !names.contains(&file_name(spare.superblock.number)));
        if self.check_writable().is_ok()
            && self.active.as_ref().is_some_and(|tail| tail.superblock.number == number)
        {
            self.seal_active();
        }
        let (reader, held) = (self.reader(), self.shared.state().files.entry(number)?.clone());
        let is_saved = Compaction::of(&reader, &held).is_some_and(|mut compaction| {
            while compaction.bytes_left() > 0 {
                let batch = compaction.next(&reader, BATCH_BYTES_MAX as u64);
                if self.write_batch(&batch.moves).iter().any(Result::is_err) {
                    return false;
                }
            }
            self.retire(&compaction).is_ok()
        });
        if !is_saved {
            self.shared.state_mut().files.stats_of(number).is_unlinked = true;
        }
        Some((number, is_saved))
    }

    /// Writes changes of different chunks.
    fn write_independent(&mut self, ops: &[WriteOp]) -> Vec<Result<WriteOutcome, WriteError>> {
        let mut first: HashMap<OpIdentity, usize> = HashMap::new();
        let mut results: Vec<Option<Result<WriteOutcome, WriteError>>> = Vec::new();
        let mut position = Vec::with_capacity(ops.len());
        let (mut deletes, mut chunks) = (Vec::new(), Vec::new());
        for op in ops {
            position.push(*first.entry(op_identity(op)).or_insert_with(|| {
                let at = results.len();
                let resolved = self.outcome_without_write(op);
                results.push(resolved.map(Ok));
                match op {
                    _ if resolved.is_some() => {}
                    WriteOp::Delete(_) => deletes.push((at, op)),
                    WriteOp::Put(_) | WriteOp::Move(_) => chunks.push((at, op)),
                }
                at
            }));
        }
        let refused = self.reject_chunks(&mut chunks);
        // deletes first, because they succeed even on a full disk
        let pending: Vec<_> = deletes.into_iter().chain(chunks).collect();
        let records: Vec<_> = pending.iter().map(|(_, op)| PendingRecord::of(op)).collect();
        let (durable, error) = self.append(&records);
        for (nth, (at, op)) in pending.iter().enumerate() {
            let failure = error.as_ref().filter(|_| nth >= durable);
            if let (Some(_), WriteOp::Delete(key)) = (failure, op) {
                self.shared.suspect_chunks().insert(*key);
            }
            results[*at] =
                Some(failure.map_or_else(|| Ok(success_outcome(op)), |error| Err(error.clone())));
        }
        for (at, error) in refused {
            results[at] = Some(Err(error));
        }
        let answer = |(nth, at): (usize, &usize)| {
            let is_repeated_put =
                || position[..nth].contains(at) && matches!(ops[nth], WriteOp::Put(_));
            if injected!(DuplicateBeforeSync) && is_repeated_put() {
                return Ok(WriteOutcome::AlreadyDurable);
            }
            results[*at].clone().expect("resolved, refused or appended")
        };
        position.iter().enumerate().map(answer).collect()
    }

    /// The result if nothing has to be written.
    fn outcome_without_write(&self, op: &WriteOp) -> Option<WriteOutcome> {
        match op {
            WriteOp::Put(put) => {
                self.is_stored_durably(put).then_some(WriteOutcome::AlreadyDurable)
            }
            WriteOp::Delete(key) => {
                let state = self.shared.state();
                // an unreadable file may hold it, and may be readable later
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
                (!is_current && !injected!(OutdatedMoved)).then_some(WriteOutcome::Outdated)
            }
        }
    }

    /// Whether a put can be skipped because the chunk is stored durably. It is rewritten if the stored copy differs or
    /// was ever found damaged, or if a tombstone of it may reappear at the next open.
    fn is_stored_durably(&self, put: &Put) -> bool {
        let key = &put.key();
        let is_suspect = self.shared.suspect_chunks().contains(key) && !injected!(SuspectForgotten);
        if is_suspect || self.reader().is_unlinked(key) || self.shared.damaged().contains(key) {
            return false;
        }
        let state = self.shared.state();
        let is_older = |entry: &IndexEntry| entry.sequence >> 32 < u64::from(self.first_number);
        let may_be_hidden = state.files.has_unread_records() || !self.is_dir_synced;
        if may_be_hidden && state.index.get(key).is_some_and(is_older) {
            return false;
        }
        drop(state);
        self.shared.get(key).is_ok_and(|stored| stored == put.chunk.bytes())
    }

    /// Removes `chunks` that the directory does not accept now, with the reason.
    fn reject_chunks(&mut self, chunks: &mut Vec<(usize, &WriteOp)>) -> Vec<(usize, WriteError)> {
        let mut refused = Vec::new();
        let mut refuse = |chunks: &mut Vec<(usize, &WriteOp)>,
                          error: &WriteError,
                          is_refused: fn(&WriteOp) -> bool| {
            let out = chunks.extract_if(.., |(_, op)| is_refused(op));
            refused.extend(out.map(|(at, _)| (at, error.clone())));
        };
        if let Err(error) = self.check_writable() {
            refuse(chunks, &error, |_| true);
        }
        // moves free as much as they take
        let is_put = |op: &WriteOp| matches!(op, WriteOp::Put(_));
        if chunks.iter().any(|(_, op)| is_put(op)) && self.is_full() {
            refuse(chunks, &WriteError::Full, is_put);
        }
        if !chunks.is_empty()
            && let Err(error) = self.ensure_reserve()
        {
            refuse(chunks, &error, |_| true);
        }
        refused
    }

    /// Appends `records` in order. The returned number of them is durable and published; the others failed with the
    /// error.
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
    fn append_some(&mut self, records: &[PendingRecord<'_>]) -> Result<usize, WriteError> {
        self.check_writable()?;
        let limit = self.config.superblock_bytes_max;
        if !self
            .active
            .as_ref()
            .is_some_and(|tail| tail.has_room(tail.end, 0, records[0].bytes(), limit))
        {
            self.roll()?;
        }
        if !records[0].is_delete() {
            self.ensure_reserve()?;
        }
        let batch = match self.write(records) {
            // the spare superblock has the reserve
            Err(WriteError::Full) if records[0].is_delete() && self.spare.is_some() => {
                self.roll()?;
                self.write(records)?
            }
            written => written?,
        };
        let early =
            injected!(PublishBeforeSync).then(|| self.publish(&records[..batch.len()], &batch));
        if injected!(PunchBeforeSync) {
            let deletes = records[..batch.len()].iter().filter(|record| record.is_delete());
            self.punch(
                deletes
                    .filter_map(|record| {
                        Some(self.shared.state().index.get(&record.op.key())?.location)
                    })
                    .collect(),
            );
        }
        let is_move = |record: &PendingRecord<'_>| matches!(record.op, WriteOp::Move(_));
        let unsynced = injected!(AckBeforeSync)
            || injected!(OldRemovedBeforeSync) && records[..batch.len()].iter().all(is_move);
        let tail = self.active.as_mut().expect("written to just now");
        if !unsynced && self.shared.sync(&tail.superblock.file).is_err() {
            // the batch is discarded: it is never published, and nothing is appended after it
            self.active = None;
            return Err(self.read_only_error());
        }
        let obsolete = early.unwrap_or_else(|| self.publish(&records[..batch.len()], &batch));
        let written = batch.len();
        let tail = self.active.as_mut().expect("synced just now");
        tail.add(batch);
        self.update_reserve_stats();
        self.punch(obsolete);
        Ok(written)
    }

    /// Writes records to the end of the file without a sync: the first one, and others until one fails or does not fit.
    fn write(&mut self, records: &[PendingRecord<'_>]) -> Result<Vec<FooterEntry>, WriteError> {
        // without a spare, the current superblock is the reserve
        let takes_chunks = self.has_reserve();
        let tail = self.active.as_mut().expect("rolled before");
        let mut batch: Vec<FooterEntry> = Vec::new();
        let mut end = tail.end;
        for record in records {
            if !takes_chunks && !record.is_delete() {
                break;
            }
            if !batch.is_empty()
                && !tail.has_room(
                    end,
                    batch.len(),
                    record.bytes(),
                    self.config.superblock_bytes_max,
                )
            {
                break;
            }
            match tail.write(&self.shared, record, end) {
                Ok(entry) => batch.push(entry),
                Err(error) if batch.is_empty() => {
                    if !is_full(&error) {
                        // the fault may be local to this file, so the next write uses another
                        self.seal_active();
                    }
                    return Err(self.failed(error));
                }
                Err(_) => break,
            }
            end += record.bytes();
        }
        Ok(batch)
    }

    /// Publishes durable records to readers. Returns the locations of the records that they replace.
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
        let (mut damaged, mut suspect) = (self.shared.damaged(), self.shared.suspect_chunks());
        for record in records.iter().filter(|record| !matches!(record.op, WriteOp::Move(_))) {
            damaged.remove(&record.op.key());
            suspect.remove(&record.op.key());
        }
        obsolete
    }

    /// Frees the blocks of records, except those with their headers.
    fn punch(&self, obsolete: Vec<PackedLocation>) {
        for old_location in
            obsolete.into_iter().filter(|old| !self.nameless.contains(&old.number()))
        {
            let bytes = record_bytes(old_location.payload_bytes()) - BLOCK_BYTES;
            let Some(superblock) = self.shared.state().files.get(old_location.number()).cloned()
            else {
                continue;
            };
            // if that fails, compaction frees them later
            if bytes > 0
                && self
                    .shared
                    .disk
                    .punch(&superblock.file, old_location.offset() + BLOCK_BYTES, bytes)
                    .is_ok()
            {
                self.shared.counters.punched_bytes.fetch_add(bytes, Relaxed);
            }
        }
    }

    fn check_writable(&self) -> Result<(), WriteError> {
        self.shared
            .read_only_reason()
            .map_or(Ok(()), |read_only_reason| Err(WriteError::ReadOnly(read_only_reason.clone())))
    }

    fn read_only_error(&self) -> WriteError {
        WriteError::ReadOnly(
            self.shared.read_only_reason().cloned().unwrap_or(ReadOnlyReason::Stopped),
        )
    }

    /// The error for the caller. If the file system is read-only, all writes end.
    fn failed(&self, error: io::Error) -> WriteError {
        let error = WriteError::from(error);
        if let WriteError::ReadOnly(read_only_reason) = &error {
            self.shared.set_read_only(read_only_reason.clone());
        }
        self.check_writable().err().unwrap_or(error)
    }

    /// Whether the file system is too full for more chunks. `false` if the disk does not report that.
    fn is_full(&self) -> bool {
        self.shared
            .disk
            .space()
            .is_ok_and(|space| space.available_bytes(self.config.full_percent) == 0)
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
        if self.has_reserve() && !had_reserve {
            self.seal_pending();
        }
        Ok(())
    }

    fn has_reserve(&self) -> bool {
        self.spare.as_ref().is_some_and(|spare| spare.is_fully_reserved)
    }

    /// Everything that later deletes need must exist before a chunk is accepted.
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
        // without a spare, only deletes are accepted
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

    /// Ends the current superblock. Its records are durable and indexed. If its footer cannot be written, the next open
    /// scans the file.
    fn seal_active(&mut self) {
        let Some(mut tail) = self.active.take() else { return };
        if tail.entries.is_empty() {
            // it holds no records; if it stays, the next open removes it
            let _ = self.shared.disk.remove(&file_name(tail.superblock.number));
            self.shared.state_mut().files.remove(tail.superblock.number);
        } else if self.write_footer_of(&mut tail).is_err() {
            // its records are in no footer, so tombstones in other files may be needed to hide some of them
            self.shared.state_mut().files.stats_of(tail.superblock.number).is_abandoned = true;
            self.unsealed.push(tail);
        }
        let runs = self.shared.state().index.merged_runs();
        let freed = self.shared.state_mut().index.seal(runs);
        drop(freed);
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

    fn write_footer_of(&self, tail: &mut ActiveSuperblock<D::File>) -> io::Result<()> {
        let bytes = tail.seal(&self.shared)?;
        let mut state = self.shared.state_mut();
        let stats = state.files.stats_of(tail.superblock.number);
        (stats.sealed, stats.file_bytes) = (true, tail.end + bytes);
        state.files.record_change();
        Ok(())
    }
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

/// How many of the first `ops` are independent, because each changes another chunk.
fn independent_prefix(ops: &[WriteOp]) -> usize {
    let mut identities: HashSet<OpIdentity> = HashSet::new();
    let mut keys: HashSet<ChunkKey> = HashSet::new();
    let conflict =
        ops.iter().position(|op| identities.insert(op_identity(op)) && !keys.insert(op.key()));
    conflict.unwrap_or(ops.len())
}

fn success_outcome(op: &WriteOp) -> WriteOutcome {
    match op {
        WriteOp::Put(_) => WriteOutcome::Created,
        WriteOp::Delete(_) => WriteOutcome::Deleted,
        WriteOp::Move(_) => WriteOutcome::Moved,
    }
}
