//! Scrubs and compacts the chunks of one chunk directory. Runs in a thread of the daemon or in the
//! simulator.
//!
//! Invariants:
//! - Moves go through the directory's writer in small batches, so that a PUT waits for little more
//!   than its own fsync.
//! - The state is not locked during disk access, so operators get answers while a disk hangs.

#[cfg(test)]
mod tests;

use std::{
    collections::{BTreeMap, BTreeSet, VecDeque},
    time::Duration,
};

use futures::future::join_all;
use vs_core::{hash::hash_each, limit::CHUNK_BYTES_MAX};

use super::{
    compact::CompactionReport,
    scrub::ScrubReport,
    state::{MaintenanceCheckpoint, MaintenanceState, MaintenanceStep},
};
use crate::storage::{
    chunk::ChunkKey,
    compact::{Compaction, MoveBatch},
    disk::Disk,
    engine::RetireError,
    op::{WriteError, WriteOp, WriteOutcome},
    reader::{ChunkReadError, EngineReader, Stats},
};

/// Keys read from the index at a time.
const KEY_BATCH: usize = 256;
/// The scrub reads at once no more than its rate allows in this time.
const BATCH_SECONDS_MAX: u64 = 2;
/// Keys read at a time when looking for new chunks, which takes a scan of the whole index.
const NEW_KEY_BATCH: usize = 4_096;
/// The most damaged chunks that are remembered across a restart and reported.
const DAMAGED_MAX: usize = 1_000;
/// The least time between two saves for new damage, of which a dying disk has much.
const DAMAGE_SAVE_INTERVAL: Duration = Duration::from_secs(5);

/// What maintenance needs from the owner of a chunk directory. Implementations make no decisions.
pub trait MaintenanceHost: Send + Sync {
    type Disk: Disk + 'static;

    /// Monotonic time since the start of the process.
    fn now(&self) -> Duration;

    fn wall_ms(&self) -> u64;

    /// The wall time, shifted to the time zone of the node.
    fn local_ms(&self) -> u64 {
        self.wall_ms()
    }

    /// How many chunks the processor hashes at once.
    fn hash_lanes(&self) -> usize;

    /// Locks the state for a moment.
    fn with_state<T>(&self, with: impl FnOnce(&mut MaintenanceState) -> T) -> T;

    /// For everything that needs no disk access.
    fn reader(&self) -> &EngineReader<Self::Disk>;

    /// The directory's statistics, and whether its disk is known to have failed.
    fn stats(&self) -> (Stats, bool);

    /// How many chunks the directory has served since the start of the process.
    fn foreground_reads(&self) -> u64 {
        0
    }

    /// Reads a few chunks. If that takes long, the disk is slow.
    fn read_chunks<T: Send>(
        &self,
        read: impl FnOnce(&EngineReader<Self::Disk>) -> T + Send,
    ) -> impl Future<Output = T> + Send;

    /// Reads the footers of any number of superblocks, which may take long on a healthy disk.
    fn scan_superblocks<T: Send>(
        &self,
        scan: impl FnOnce(&EngineReader<Self::Disk>) -> T + Send,
    ) -> impl Future<Output = T> + Send;

    fn write(&self, op: WriteOp) -> impl Future<Output = Result<WriteOutcome, WriteError>> + Send;

    /// Removes an emptied superblock. Returns the freed bytes.
    fn retire(
        &self,
        emptied: Compaction<Self::Disk>,
    ) -> impl Future<Output = Result<u64, RetireError>> + Send;

    /// Saves the checkpoint and the damaged chunks for the next process. Returns whether that worked.
    fn save(&self, damaged: Vec<ChunkKey>, checkpoint: MaintenanceCheckpoint) -> bool;

    /// Waits this long, or until an operator does something.
    fn wait_for_action(&self, wait: Duration) -> impl Future<Output = ()> + Send;

    fn is_stopping(&self) -> bool;

    fn on_event(&self, event: MaintenanceEvent<'_>);
}

/// For logs and metrics. Nothing depends on it.
#[derive(Debug)]
pub enum MaintenanceEvent<'a> {
    /// A chunk is unreadable or damaged. Reported once for each chunk.
    ChunkUnreadable(&'a ChunkKey, &'a ChunkReadError),
    ScrubFinished(&'a ScrubReport),
    /// The superblock, and the bytes to move.
    CompactionStarted(u32, u64),
    CompactionFinished(&'a CompactionReport),
    /// The reason.
    CompactionBlocked(&'a str),
    /// The superblock stays until this many chunks in it are repaired.
    SuperblockBlocked(u32, usize),
}

/// The work in progress of the maintenance loop. It is not kept across restarts.
struct Runner<D: Disk> {
    /// The next chunks to scrub, in order. They follow `after`.
    keys: VecDeque<ChunkKey>,
    after: Option<ChunkKey>,
    /// The next new chunks to scrub, by their sequence numbers.
    new_keys: BTreeMap<u64, ChunkKey>,
    compaction: Option<Compaction<D>>,
    /// The unreadable chunks for which an event was sent.
    reported: BTreeSet<ChunkKey>,
    /// What was saved last.
    saved: Option<(Vec<ChunkKey>, MaintenanceCheckpoint)>,
}

struct CheckedChunk {
    key: ChunkKey,
    /// `None` if it was deleted.
    bytes: Option<u32>,
    result: Result<u32, ChunkReadError>,
}

/// Maintains the directory until the host stops.
pub async fn run_maintenance<W: MaintenanceHost>(host: &W) {
    let mut runner = Runner {
        keys: VecDeque::new(),
        after: None,
        new_keys: BTreeMap::new(),
        compaction: None,
        reported: BTreeSet::new(),
        saved: None,
    };

    let mut saved_damage = 0;
    let mut may_save_damage_at = Duration::ZERO;
    while !host.is_stopping() {
        let (stats, is_lost) = host.stats();
        let listed = if is_lost { 0 } else { stats.damaged };

        // After a crash, a video whose damage was not saved would count as whole again.
        saved_damage = listed.min(saved_damage);
        if listed > saved_damage && host.now() >= may_save_damage_at {
            runner.save(host);
            saved_damage = listed;
            may_save_damage_at = host.now() + DAMAGE_SAVE_INTERVAL;
        }

        let newest = host.reader().newest_sequence();
        let local_ms = host.local_ms();
        host.with_state(|state| {
            state.new_chunks.observe(host.now(), newest);
            state.scrub.set_local_time(local_ms);
            state.observe_reads(host.now(), host.foreground_reads());
        });

        match host.with_state(|state| state.next_step(host.now(), host.wall_ms(), &stats, listed)) {
            Ok(MaintenanceStep::ListSuspects) => {
                let listed = host.reader().damaged(None, usize::MAX);
                host.with_state(|state| state.begin_recheck(host.now(), listed));
            }
            Ok(MaintenanceStep::RecheckChunk(key)) => recheck_chunk(host, key).await,
            Ok(MaintenanceStep::ScrubNewChunk) => runner.scrub_new_chunk(host).await,
            Ok(MaintenanceStep::ScrubChunk) => runner.scrub_next(host).await,
            Ok(MaintenanceStep::Compact) => runner.compact_next(host).await,
            Ok(MaintenanceStep::Save) => runner.save(host),
            Err(wait) => host.wait_for_action(wait).await,
        }
    }
    runner.save(host);
}

/// Checks a chunk that was damaged, which updates the reader's list of damaged chunks.
async fn recheck_chunk<W: MaintenanceHost>(host: &W, key: ChunkKey) {
    // `check` itself records the result in the list of damaged chunks.
    let _ = host.read_chunks(|reader| reader.check(&key)).await;
    let bytes = host.reader().chunk_bytes(&key).unwrap_or(0);
    host.with_state(|state| state.record_recheck(host.now(), key, bytes));
}

impl<D: Disk + 'static> Runner<D> {
    /// Saves the checkpoint and the damaged chunks if they have changed, unless the directory is
    /// read-only.
    fn save(&mut self, host: &impl MaintenanceHost) {
        let reader = host.reader();
        if reader.stats_with_space(None).read_only_reason.is_some() {
            return host.with_state(|state| state.postpone_save(host.now()));
        }

        let mut damaged: BTreeSet<_> = reader.damaged(None, DAMAGED_MAX).into_iter().collect();
        let checkpoint = host.with_state(|state| {
            damaged.extend(&state.suspects);
            state.checkpoint(host.now(), host.wall_ms())
        });
        let damaged: Vec<_> = damaged.into_iter().take(DAMAGED_MAX).collect();

        let is_saved = self.saved.as_ref().is_some_and(|(saved_damage, saved)| {
            *saved_damage == damaged && saved.has_progress_of(&checkpoint)
        });
        if !is_saved && host.save(damaged.clone(), checkpoint.clone()) {
            self.saved = Some((damaged, checkpoint));
        }
    }

    /// Checks the next chunks of the pass, or ends the pass if there are none.
    async fn scrub_next<W: MaintenanceHost<Disk = D>>(&mut self, host: &W) {
        let position = host.with_state(|state| state.scrub.position());
        if self.after != position || self.keys.is_empty() {
            self.keys = host.reader().list(&(0..=u64::MAX), position, KEY_BATCH).into();
            self.after = position;
        }
        if self.keys.is_empty() {
            return end_pass(host, position);
        }

        let keys = Vec::from_iter(self.keys.iter().copied().take(batch_length(host)));
        for CheckedChunk { key, bytes, result } in self.check(host, &keys).await {
            // An operator may have stopped or restarted the pass during the reads.
            let is_current = host.with_state(|state| {
                let is_current = state.is_pass_at(self.after);
                if is_current {
                    state.record_check(host.now(), key, bytes, &result);
                }
                is_current
            });
            if !is_current {
                return self.keys.clear();
            }
            self.after = self.keys.pop_front();
        }
    }

    /// Checks the oldest chunks that were not scrubbed since they were written.
    async fn scrub_new_chunk<W: MaintenanceHost<Disk = D>>(&mut self, host: &W) {
        let Some(due) = host.with_state(|state| state.new_chunks.due()) else { return };
        if self.new_keys.is_empty() {
            self.new_keys = host.reader().written_in(&due, NEW_KEY_BATCH);
        }
        if self.new_keys.is_empty() {
            return host.with_state(|state| state.new_chunks.record_hashed_until(*due.end()));
        }

        let (sequences, keys): (Vec<u64>, Vec<ChunkKey>) =
            self.new_keys.iter().take(batch_length(host)).unzip();
        for (sequence, checked) in sequences.into_iter().zip(self.check(host, &keys).await) {
            self.new_keys.remove(&sequence);
            host.with_state(|state| {
                state.new_chunks.record_hashed_until(sequence);
                if let Some(bytes) = checked.bytes {
                    state.count_check(host.now(), bytes, &checked.result);
                }
            });
        }
    }

    /// Reads chunks in turn, and hashes them together. The results end early at a failed read, or when the host stops.
    async fn check<W: MaintenanceHost<Disk = D>>(
        &mut self,
        host: &W,
        keys: &[ChunkKey],
    ) -> Vec<CheckedChunk> {
        let mut lengths = Vec::new();
        let mut unhashed = Vec::new();
        let mut failure = None;
        for key in keys {
            lengths.push(host.reader().chunk_bytes(key));
            match host.read_chunks(|reader| reader.read_from_device(key)).await {
                Ok(read) => unhashed.push(read),
                Err(error) => failure = Some(error),
            }
            if failure.is_some() || host.is_stopping() {
                break;
            }
        }

        let hashes = hash_each(&Vec::from_iter(unhashed.iter().map(|read| &read.bytes[..])));
        let results =
            unhashed.iter().zip(hashes).map(|(read, hash)| host.reader().end_check(read, hash));

        let mut checked = Vec::new();
        for ((&key, bytes), result) in keys.iter().zip(lengths).zip(results.chain(failure.map(Err)))
        {
            let is_missing = matches!(result, Err(ChunkReadError::NotFound));
            let bytes = if is_missing { None } else { bytes };
            if let (Err(error), Some(_)) = (&result, bytes)
                && self.reported.len() < DAMAGED_MAX
                && self.reported.insert(key)
            {
                host.on_event(MaintenanceEvent::ChunkUnreadable(&key, error));
            }
            checked.push(CheckedChunk { key, bytes, result });
        }
        checked
    }

    /// Continues the current superblock, or selects the next one.
    async fn compact_next<W: MaintenanceHost<Disk = D>>(&mut self, host: &W) {
        let (is_current, move_bytes) =
            host.with_state(|state| (state.superblock.is_some(), state.move_bytes()));
        if !is_current {
            self.compaction = None;
        }
        let Some(mut compaction) = self.compaction.take() else {
            self.compaction = find_candidate(host).await;
            return;
        };

        let batch = host.read_chunks(|reader| compaction.next(reader, move_bytes)).await;
        if batch.moves.is_empty() && compaction.bytes_left() == 0 {
            retire_superblock(host, compaction, batch).await;
        } else if move_batch(host, &compaction, batch).await {
            self.compaction = Some(compaction);
        }
    }
}

/// How many chunks the scrub checks at once: one for each lane, unless that would be a burst far above its rate.
fn batch_length(host: &impl MaintenanceHost) -> usize {
    let burst_bytes =
        host.with_state(|state| state.scrub.bytes_per_s(0)).saturating_mul(BATCH_SECONDS_MAX);
    let chunks = usize::try_from(burst_bytes).unwrap_or(usize::MAX) / CHUNK_BYTES_MAX;
    chunks.clamp(1, host.hash_lanes())
}

/// Ends the pass, if it is still at `position`.
fn end_pass(host: &impl MaintenanceHost, position: Option<ChunkKey>) {
    let last = host.with_state(|state| {
        if !state.is_pass_at(position) {
            return None;
        }
        state.end_pass(host.now(), host.wall_ms());
        state.scrub.last().cloned()
    });
    if let Some(last) = &last {
        host.on_event(MaintenanceEvent::ScrubFinished(last));
    }
}

/// Searches for a superblock that is worth compacting, and records the result in the state.
async fn find_candidate<W: MaintenanceHost>(host: &W) -> Option<Compaction<W::Disk>> {
    let skip = blocked_superblocks(host);
    let trigger = host.with_state(|state| {
        // An operator may have paused or stopped compaction since this step was chosen.
        let is_due = state.compact.plan_in(host.now()) == Some(Duration::ZERO);
        is_due.then(|| (state.garbage_percent(), state.compact.action_count()))
    });
    let (percent, actions) = trigger?;

    let found =
        host.scan_superblocks(|reader| Compaction::plan_by_need(reader, percent, &skip)).await;
    let now = host.now();
    let wall_ms = host.wall_ms();

    // The outer `None` means that an operator acted during the search, so the result is out of
    // date. The inner option is the run that has ended, if one has.
    let ended = host.with_state(|state| {
        state.blocked_superblocks.retain(|number, _| skip.contains(number));
        if state.compact.action_count() != actions {
            return None;
        }

        match &found {
            Ok(Some(found)) => {
                state.begin_superblock(now, wall_ms, found.superblock(), found.bytes_total())
            }
            Ok(None) => return Some(state.end_compaction(now, wall_ms)),
            Err(error) => state.postpone_compaction(now, error.to_string()),
        }
        Some(None)
    })?;

    match &found {
        Ok(Some(found)) => host
            .on_event(MaintenanceEvent::CompactionStarted(found.superblock(), found.bytes_total())),
        Ok(None) => {
            if let Some(run) = &ended {
                host.on_event(MaintenanceEvent::CompactionFinished(run));
            }
        }
        Err(error) => host.on_event(MaintenanceEvent::CompactionBlocked(&error.to_string())),
    }
    found.ok().flatten()
}

/// Superblocks that still hold their unreadable chunks.
pub fn blocked_superblocks(host: &impl MaintenanceHost) -> BTreeSet<u32> {
    let is_in = |key: &ChunkKey, number: u32| {
        host.reader().locate(key).is_some_and(|at| at.superblock == number)
    };
    host.with_state(|state| state.still_blocked(is_in))
}

/// Writes a batch of moves. Returns whether to continue with this superblock.
async fn move_batch<W: MaintenanceHost>(
    host: &W,
    compaction: &Compaction<W::Disk>,
    batch: MoveBatch,
) -> bool {
    let moved = join_all(batch.moves.into_iter().map(|change| host.write(change))).await;
    let now = host.now();
    host.with_state(|state| {
        state.add_unreadable(compaction.superblock(), batch.unreadable);
        state.compact_pace.consume(now, batch.read_bytes);
        state.compact_meter.add(now, batch.read_bytes);
    });

    if let Some(error) = moved.into_iter().find_map(Result::err) {
        postpone(host, &error);
        return false;
    }

    host.with_state(|state| {
        state.compact.moved(batch.read_bytes);
        // There is no superblock if an operator stopped compaction meanwhile.
        let Some(progress) = &mut state.superblock else { return false };
        progress.bytes_left = compaction.bytes_left();
        true
    })
}

/// Everything was moved: removes the superblock, unless some of it was unreadable.
async fn retire_superblock<W: MaintenanceHost>(
    host: &W,
    compaction: Compaction<W::Disk>,
    batch: MoveBatch,
) {
    let superblock = compaction.superblock();
    let unread = host.with_state(|state| {
        state.add_unreadable(superblock, batch.unreadable);
        let unread = state.blocked_superblocks.get(&superblock).map(Vec::len);
        if unread.is_some() {
            state.superblock = None;
        }
        unread
    });
    if let Some(chunks) = unread {
        return host.on_event(MaintenanceEvent::SuperblockBlocked(superblock, chunks));
    }

    match host.retire(compaction).await {
        Ok(freed_bytes) => host.with_state(|state| {
            state.superblock = None;
            state.compact.retired(freed_bytes);
        }),
        Err(error) => postpone(host, &error),
    }
}

fn postpone(host: &impl MaintenanceHost, why: &dyn std::fmt::Display) {
    let why = why.to_string();
    host.on_event(MaintenanceEvent::CompactionBlocked(&why));
    host.with_state(|state| state.postpone_compaction(host.now(), why));
}
