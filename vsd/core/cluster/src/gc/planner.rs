//! Garbage collection: decides which of its own chunks a node deletes.
//!
//! A pass lists the [candidates](super::candidates) in slices. It tracks their assets
//! ([`fence`](super::fence)) and asks the metadata which chunks are needed. Unneeded chunks are queried again after
//! `drop.delay`. The delete carries the log index of the second answer.
//!
//! Invariants:
//! - An asset is tracked from before the first query until its last delete has ended.
//! - A failed query ends the pass and discards earlier responses.
//! - All state is in memory. A new process starts over, and waits a day before it deletes chunks of
//!   an asset that the metadata never allocated.
//! - At most two slices are in memory.

#[cfg(test)]
mod tests;

use std::{
    collections::{BTreeMap, BTreeSet},
    time::Duration,
};

use vs_core::{hash::ChunkHash, id::AssetId};
use vsd_core_engine::storage::ChunkKey;

use super::needed::NeededChunks;

/// Chunks that are listed and queried at a time.
pub const SLICE_KEYS_MAX: usize = 100_000;
/// A pass stops listing and starts deleting at this many garbage chunks.
const GARBAGE_KEYS_MAX: usize = 100_000;
/// Chunks that are deleted together.
const DELETE_BATCH_KEYS: usize = 64;
/// How long chunks of an asset that was never allocated are kept.
const UNALLOCATED_GRACE: Duration = Duration::from_secs(24 * 3_600);
/// Maximum number of unallocated assets remembered. Chunks of further ones are kept.
const UNALLOCATED_ASSETS_MAX: usize = 10_000;
/// Shortest pause between two passes, unless the delay is shorter.
const IDLE_DELAY_MIN: Duration = Duration::from_secs(60);
/// The pause after a pass, as a multiple of its duration.
const IDLE_DELAY_FACTOR: u32 = 20;
/// Longest pause: a pass may have taken hours because the process or the quorum was gone.
const IDLE_DELAY_MAX: Duration = Duration::from_secs(6 * 3_600);

/// What the caller of [`GcPlanner::next_step`] has to do next.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum GcStep {
    Wait(Duration),
    /// List up to [`SLICE_KEYS_MAX`] chunks after `after`, then call [`GcPlanner::add_listed`]. Without
    /// `after`, a new pass begins.
    List {
        after: Option<ChunkKey>,
    },
    /// Track these assets, query the metadata, then call [`GcPlanner::apply_needed_chunks`].
    QueryMetadata {
        assets: BTreeSet<AssetId>,
    },
    /// Delete these, unless a sender had a higher log index.
    Delete {
        keys: Vec<ChunkKey>,
        decided_at_index: u64,
    },
}

type Chunks = BTreeMap<AssetId, Vec<ChunkHash>>;

#[derive(Debug)]
enum Phase {
    /// Pauses between two passes.
    Idle,
    /// Lists the next slice of the node's chunks.
    List,
    /// Asks the metadata for the first time which chunks of the slice are needed.
    Query { slice: Chunks },
    /// Waits for `drop.delay` before the second query.
    Delay,
    /// Asks again about the chunks that were not needed. Both answers must agree (DUR-2).
    Recheck,
    /// Deletes the garbage. `decided_at` is the log index of the second answer.
    Delete { decided_at: u64 },
}

/// Garbage collection of one node.
#[derive(Debug)]
pub struct GcPlanner {
    phase: Phase,
    /// When the current pause began.
    since: Duration,
    /// The last listed chunk, and whether there are more.
    after: Option<ChunkKey>,
    has_more: bool,
    /// The chunks that are unneeded according to the last response.
    garbage: Chunks,
    /// Assets that were never allocated, and when that was first seen.
    never_allocated: BTreeMap<AssetId, Duration>,
    /// Unallocated assets seen in this pass.
    unallocated_seen: BTreeSet<AssetId>,
    /// Active time of the pass, and the start of the current active period.
    active_time: Duration,
    active_since: Duration,
    passes: u64,
}

impl GcPlanner {
    /// A planner whose first pass starts after a pause.
    #[must_use]
    pub fn new(now: Duration) -> Self {
        Self {
            phase: Phase::Idle,
            since: now,
            after: None,
            has_more: false,
            garbage: Chunks::new(),
            never_allocated: BTreeMap::new(),
            unallocated_seen: BTreeSet::new(),
            active_time: Duration::ZERO,
            active_since: now,
            passes: 0,
        }
    }

    /// The next step. It is repeated until its result is given.
    pub fn next_step(&mut self, now: Duration, delay: Duration) -> GcStep {
        // First end the pause, if there is one and it is over.
        let elapsed = now.saturating_sub(self.since);
        match &self.phase {
            Phase::Idle => {
                let idle_delay = IDLE_DELAY_MIN
                    .min(delay)
                    .max(self.active_time * IDLE_DELAY_FACTOR)
                    .min(IDLE_DELAY_MAX);
                if elapsed < idle_delay {
                    return GcStep::Wait(idle_delay - elapsed);
                }
                self.after = None;
                self.active_time = Duration::ZERO;
                self.active_since = now;
                self.phase = Phase::List;
            }
            Phase::Delay if elapsed < delay => return GcStep::Wait(delay - elapsed),
            Phase::Delay => {
                self.active_since = now;
                self.phase = Phase::Recheck;
            }
            _ => {}
        }

        match &self.phase {
            Phase::Query { slice } => {
                GcStep::QueryMetadata { assets: slice.keys().copied().collect() }
            }
            Phase::Recheck => GcStep::QueryMetadata { assets: self.tracked_assets() },
            Phase::Delete { decided_at } => {
                let decided_at = *decided_at;
                let keys = self.take_delete_batch();
                if !keys.is_empty() {
                    return GcStep::Delete { keys, decided_at_index: decided_at };
                }
                self.continue_after_deletes(now);
                self.next_step(now, delay)
            }
            Phase::Idle | Phase::List | Phase::Delay => GcStep::List { after: self.after },
        }
    }

    /// Takes the result of [`GcStep::List`]. A slice of fewer than [`SLICE_KEYS_MAX`] chunks is the
    /// last.
    pub fn add_listed(&mut self, keys: &[ChunkKey], now: Duration) {
        self.has_more = keys.len() >= SLICE_KEYS_MAX;
        self.after = keys.last().copied();

        let mut slice = Chunks::new();
        for key in keys {
            slice.entry(key.asset).or_default().push(key.hash);
        }
        self.phase = Phase::Query { slice };
        if keys.is_empty() {
            self.continue_scan(now);
        }
    }

    /// The result of [`GcStep::QueryMetadata`]: what each asset needs, from metadata that has at
    /// least the log index `index` and was read after the assets were tracked.
    ///
    /// # Errors
    /// The first error of `desired`. It ends the pass.
    pub fn apply_needed_chunks<E>(
        &mut self,
        index: u64,
        mut desired: impl FnMut(AssetId) -> Result<NeededChunks, E>,
        now: Duration,
    ) -> Result<(), E> {
        let is_recheck = matches!(self.phase, Phase::Recheck);
        let queried = match std::mem::replace(&mut self.phase, Phase::Idle) {
            Phase::Query { slice } => slice,
            Phase::Recheck => std::mem::take(&mut self.garbage),
            other => {
                self.phase = other;
                return Ok(());
            }
        };

        for (asset, mut hashes) in queried {
            let desired = desired(asset).inspect_err(|_| self.abort_pass(now))?;
            self.retain_garbage(asset, &mut hashes, &desired, now);
            if !hashes.is_empty() {
                self.garbage.entry(asset).or_default().append(&mut hashes);
            }
        }

        if is_recheck {
            self.phase = Phase::Delete { decided_at: index };
        } else {
            self.continue_scan(now);
        }
        Ok(())
    }

    /// Ends the pass after a failed query, and forgets all earlier responses.
    pub fn abort_pass(&mut self, now: Duration) {
        self.garbage.clear();
        self.unallocated_seen.clear();
        self.phase = Phase::Idle;
        self.since = now;
    }

    /// Assets that have to stay tracked.
    #[must_use]
    pub fn tracked_assets(&self) -> BTreeSet<AssetId> {
        let mut assets: BTreeSet<AssetId> = self.garbage.keys().copied().collect();
        if let Phase::Query { slice } = &self.phase {
            assets.extend(slice.keys().copied());
        }
        assets
    }

    #[must_use]
    pub fn completed_passes(&self) -> u64 {
        self.passes
    }

    /// Working time of the last pass, without its pauses.
    #[must_use]
    pub fn last_pass_duration(&self) -> Duration {
        self.active_time
    }

    #[must_use]
    pub fn is_idle(&self) -> bool {
        matches!(self.phase, Phase::Idle)
    }

    /// Keeps in `hashes` what can be deleted.
    fn retain_garbage(
        &mut self,
        asset: AssetId,
        hashes: &mut Vec<ChunkHash>,
        desired: &NeededChunks,
        now: Duration,
    ) {
        if *desired != NeededChunks::Unallocated {
            self.never_allocated.remove(&asset);
        }

        match desired {
            NeededChunks::All => hashes.clear(),
            NeededChunks::Nothing => {}
            NeededChunks::Only(needed) => hashes.retain(|hash| !needed.contains(hash)),
            NeededChunks::Unallocated => {
                let is_full = self.never_allocated.len() >= UNALLOCATED_ASSETS_MAX;
                if is_full && !self.never_allocated.contains_key(&asset) {
                    hashes.clear();
                    return;
                }

                self.unallocated_seen.insert(asset);
                let first_seen = *self.never_allocated.entry(asset).or_insert(now);
                if now.saturating_sub(first_seen) < UNALLOCATED_GRACE {
                    hashes.clear();
                }
            }
        }
    }

    /// After a slice: lists the next one, or goes on with what was found.
    fn continue_scan(&mut self, now: Duration) {
        let found: usize = self.garbage.values().map(Vec::len).sum();
        if self.has_more && found < GARBAGE_KEYS_MAX {
            self.phase = Phase::List;
        } else if found == 0 {
            self.end_pass(now);
        } else {
            self.active_time += now.saturating_sub(self.active_since);
            self.phase = Phase::Delay;
            self.since = now;
        }
    }

    fn continue_after_deletes(&mut self, now: Duration) {
        if self.has_more {
            self.phase = Phase::List;
        } else {
            self.end_pass(now);
        }
    }

    fn end_pass(&mut self, now: Duration) {
        self.passes += 1;

        // Forget the unallocated assets of which this pass found no chunks.
        let seen = std::mem::take(&mut self.unallocated_seen);
        self.never_allocated.retain(|asset, _| seen.contains(asset));

        self.active_time += now.saturating_sub(self.active_since);
        self.phase = Phase::Idle;
        self.since = now;
    }

    /// Takes up to [`DELETE_BATCH_KEYS`] chunks out of the garbage.
    fn take_delete_batch(&mut self) -> Vec<ChunkKey> {
        let mut keys = Vec::new();
        while let Some(mut next) = self.garbage.first_entry() {
            let asset = *next.key();
            let hashes = next.get_mut();
            let left = hashes.len().saturating_sub(DELETE_BATCH_KEYS - keys.len());
            keys.extend(hashes.drain(left..).map(|hash| ChunkKey { hash, asset }));
            if left > 0 {
                break;
            }
            next.remove();
        }
        keys
    }
}
