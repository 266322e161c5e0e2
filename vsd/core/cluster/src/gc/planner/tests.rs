use std::collections::{BTreeMap, BTreeSet, VecDeque};

use proptest::prelude::*;
use vs_core::hash::Hash;

use super::*;
use crate::gc::fence::{DeleteBatchId, DeleteDecision, GcFence};

const DELAY: Duration = Duration::from_secs(600);
const ASSETS: u64 = 2;
const KEYS: usize = 4;

fn key(nth: usize) -> ChunkKey {
    ChunkKey {
        hash: Hash::of(&[u8::try_from(nth).expect("small")]),
        asset: AssetId(nth as u64 % ASSETS),
    }
}

fn unallocated(_: AssetId) -> Result<NeededChunks, ()> {
    Ok(NeededChunks::Unallocated)
}

/// What an asset may need; `bits` select chunks.
fn desired(kind: u8, bits: u8) -> NeededChunks {
    let named =
        || (0..KEYS).filter(|nth| bits & (1 << nth) != 0).map(|nth| key(nth).hash).collect();
    match kind % 4 {
        0 => NeededChunks::All,
        1 => NeededChunks::Nothing,
        _ => NeededChunks::Only(named()),
    }
}

fn is_desired(desired: &NeededChunks, key: &ChunkKey) -> bool {
    match desired {
        NeededChunks::All => true,
        NeededChunks::Nothing | NeededChunks::Unallocated => false,
        NeededChunks::Only(named) => named.contains(&key.hash),
    }
}

#[derive(Clone, Debug)]
enum Op {
    /// The metadata changes.
    Change {
        asset: u64,
        kind: u8,
        bits: u8,
    },
    /// A sender that lags `behind` the newest metadata sends a PUT, which may take any time.
    Send {
        nth: usize,
        behind: usize,
    },
    /// A PUT arrives and is queued.
    Arrive {
        nth: usize,
    },
    /// A sender asks whether a chunk is stored.
    Check {
        nth: usize,
        behind: usize,
    },
    /// The writer starts or ends the next operation.
    Write,
    /// Garbage collection does its next step, or the second half of a query.
    Gc {
        behind: usize,
    },
    Pass,
    Restart,
}

fn op() -> impl Strategy<Value = Op> {
    let nth = 0..KEYS;
    let behind = 0..3_usize;
    prop_oneof![
        3 => (0..ASSETS, any::<u8>(), any::<u8>()).prop_map(|(asset, kind, bits)| Op::Change { asset, kind, bits }),
        4 => (nth.clone(), behind.clone()).prop_map(|(nth, behind)| Op::Send { nth, behind }),
        4 => (0..8_usize).prop_map(|nth| Op::Arrive { nth }),
        3 => (nth, behind.clone()).prop_map(|(nth, behind)| Op::Check { nth, behind }),
        8 => Just(Op::Write),
        12 => behind.prop_map(|behind| Op::Gc { behind }),
        3 => Just(Op::Pass),
        1 => Just(Op::Restart),
    ]
}

enum Queued {
    Put { key: ChunkKey, index: u64 },
    Delete { keys: Vec<ChunkKey>, decided_at: u64 },
}

/// One node, the log and the senders.
struct GcSimulation {
    /// What is needed here after each log entry.
    log: Vec<BTreeMap<AssetId, NeededChunks>>,
    /// PUTs in flight.
    sent: Vec<(ChunkKey, u64)>,
    checks: Vec<(ChunkKey, u64, BTreeSet<DeleteBatchId>)>,
    queue: VecDeque<Queued>,
    deleting: Option<(DeleteBatchId, Vec<ChunkKey>)>,
    stored: BTreeSet<ChunkKey>,
    /// Chunks acknowledged to a sender, with its log index.
    acknowledged: Vec<(ChunkKey, u64)>,
    guard: GcFence,
    tracked: BTreeSet<AssetId>,
    gc: GcPlanner,
    /// The query in flight, with the newest log index when it began.
    query_index: Option<u64>,
    deleted: usize,
    now: Duration,
}

impl GcSimulation {
    fn new() -> Self {
        Self {
            log: vec![(0..ASSETS).map(|asset| (AssetId(asset), NeededChunks::All)).collect()],
            sent: Vec::new(),
            checks: Vec::new(),
            queue: VecDeque::new(),
            deleting: None,
            stored: BTreeSet::new(),
            acknowledged: Vec::new(),
            guard: GcFence::default(),
            tracked: BTreeSet::new(),
            gc: GcPlanner::new(Duration::ZERO),
            query_index: None,
            deleted: 0,
            now: Duration::ZERO,
        }
    }

    fn newest(&self) -> u64 {
        self.log.len() as u64 - 1
    }

    fn at(&self, index: u64, key: &ChunkKey) -> bool {
        is_desired(&self.log[usize::try_from(index).expect("small")][&key.asset], key)
    }

    fn behind(&self, behind: usize) -> u64 {
        self.newest().saturating_sub(behind as u64)
    }

    fn run(&mut self, op: &Op) {
        match *op {
            Op::Change { asset, kind, bits } => {
                let mut next = self.log.last().expect("never empty").clone();
                next.insert(AssetId(asset), desired(kind, bits));
                self.log.push(next);
            }
            Op::Send { nth, behind } => self.sent.push((key(nth), self.behind(behind))),
            Op::Arrive { nth } if nth < self.sent.len() => {
                let (key, index) = self.sent.swap_remove(nth);
                self.guard.record_sender_index(key.asset, index);
                self.queue.push_back(Queued::Put { key, index });
            }
            Op::Check { nth, behind } => {
                let key = key(nth);
                let index = self.behind(behind);
                self.guard.record_sender_index(key.asset, index);
                self.checks.push((key, index, self.guard.in_flight(key.asset)));
            }
            Op::Write => self.write(),
            Op::Gc { behind } => self.gc(behind),
            Op::Pass => self.now += DELAY,
            Op::Restart => {
                (self.guard, self.gc) = (GcFence::default(), GcPlanner::new(self.now));
                self.tracked.clear();
                self.queue.clear();
                self.checks.clear();
                (self.query_index, self.deleting) = (None, None);
            }
            Op::Arrive { .. } => {}
        }

        // A check is answered once the deletes that it waited for have finished.
        let (ended, waiting) = std::mem::take(&mut self.checks)
            .into_iter()
            .partition(|(_, _, on)| self.guard.have_finished(on));
        self.checks = waiting;
        let ended: Vec<(ChunkKey, u64, BTreeSet<DeleteBatchId>)> = ended;
        self.acknowledged.extend(
            ended
                .into_iter()
                .filter(|(key, ..)| self.stored.contains(key))
                .map(|(key, at, _)| (key, at)),
        );
    }

    fn write(&mut self) {
        if let Some((batch, keys)) = self.deleting.take() {
            for key in keys {
                self.deleted += usize::from(self.stored.remove(&key));
            }
            self.guard.end_deletes(batch);
            return;
        }

        match self.queue.pop_front() {
            Some(Queued::Put { key, index }) => {
                self.stored.insert(key);
                self.acknowledged.push((key, index));
            }
            Some(Queued::Delete { keys, decided_at }) => {
                let decision =
                    |key: &ChunkKey| DeleteDecision { asset: key.asset, index: decided_at };
                let decisions: Vec<_> = keys.iter().map(decision).collect();
                let (batch, hold) = self.guard.begin_deletes(&decisions);
                let keys: Vec<_> = keys
                    .into_iter()
                    .zip(hold)
                    .filter(|(_, holds)| *holds)
                    .map(|(key, _)| key)
                    .collect();

                for key in &keys {
                    let relied = self
                        .acknowledged
                        .iter()
                        .find(|(other, index)| other == key && *index > decided_at);
                    assert_eq!(relied, None, "deleted by the decision at {decided_at}");
                }
                self.deleting = Some((batch, keys));
            }
            None => {}
        }
    }

    /// As the daemon does it. The metadata that is read may be any since the query began, and its
    /// index may be reported too low, but not below the newest one when the query began.
    fn gc(&mut self, behind: usize) {
        // the daemon waits for its deletes
        if self.deleting.is_some()
            || self.queue.iter().any(|queued| matches!(queued, Queued::Delete { .. }))
        {
            return;
        }

        if let Some(query_index) = self.query_index.take() {
            let read = self.behind(behind).max(query_index);
            let state = self.log[usize::try_from(read).expect("small")].clone();
            let index = query_index + (read - query_index) / 2;
            let answer = |asset| Ok::<_, ()>(state[&asset].clone());
            return self.gc.apply_needed_chunks(index, answer, self.now).expect("answered");
        }

        match self.gc.next_step(self.now, DELAY) {
            GcStep::Wait(_) => self.keep(),
            GcStep::List { after } => {
                self.keep();
                assert_eq!(after, None);
                let keys: Vec<_> = self.stored.iter().copied().collect();
                self.gc.add_listed(&keys, self.now);
            }
            GcStep::QueryMetadata { assets } => {
                self.guard.track(assets.iter().copied());
                self.tracked.extend(assets);
                self.query_index = Some(self.newest());
            }
            GcStep::Delete { keys, decided_at_index: decided_at } => {
                self.queue.push_back(Queued::Delete { keys, decided_at })
            }
        }
    }

    fn keep(&mut self) {
        let keep = self.gc.tracked_assets();
        self.guard.untrack(self.tracked.difference(&keep).copied());
        self.tracked = keep;
    }

    fn check(&self) {
        for (key, index) in &self.acknowledged {
            let always = (*index..=self.newest()).all(|at| self.at(at, key));
            assert!(
                !always || self.stored.contains(key),
                "{key:?} was acknowledged at {index} and needed ever since"
            );
        }
    }
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(2_000))]

    #[test]
    fn needed_or_acknowledged_copies_are_never_deleted(ops in prop::collection::vec(op(), 1..120)) {
        let mut sim = GcSimulation::new();
        for op in &ops {
            sim.run(op);
            sim.check();
        }
        // chunks that stay unneeded are deleted, unless a sender had a higher index
        for _ in 0..200 {
            sim.run(&Op::Write);
            sim.run(&Op::Gc { behind: 0 });
            sim.run(&Op::Pass);
        }
        sim.check();
        let left: Vec<_> = sim.stored.iter().filter(|key| !sim.at(sim.newest(), key)).collect();
        prop_assert!(left.is_empty(), "{left:?} stayed");
    }
}

#[test]
fn idle_delay_after_a_stalled_pass_is_bounded() {
    let mut gc = GcPlanner::new(Duration::ZERO);
    let began = IDLE_DELAY_MIN;
    assert_eq!(gc.next_step(began, DELAY), GcStep::List { after: None });
    gc.add_listed(&[key(0)], began);
    let woke = began + Duration::from_secs(100 * 3_600);
    gc.apply_needed_chunks(1, |_| Ok::<_, ()>(NeededChunks::All), woke).expect("answered");
    assert_eq!(gc.next_step(woke, DELAY), GcStep::Wait(IDLE_DELAY_MAX));
}

#[test]
fn chunks_of_unallocated_assets_are_kept_for_a_day() {
    let mut gc = GcPlanner::new(Duration::ZERO);
    let mut now = Duration::ZERO;
    let mut tracked = BTreeSet::new();

    let deleted_at = loop {
        match gc.next_step(now, DELAY) {
            GcStep::Wait(wait) => {
                tracked = gc.tracked_assets();
                now += wait;
            }
            GcStep::List { .. } => gc.add_listed(&[key(0), key(1)], now),
            GcStep::QueryMetadata { assets } => {
                tracked.extend(assets);
                gc.apply_needed_chunks(1, unallocated, now).expect("answered");
            }
            GcStep::Delete { mut keys, .. } => {
                keys.sort_unstable();
                let mut all = [key(0), key(1)];
                all.sort_unstable();
                assert_eq!(keys, all);
                assert!(keys.iter().all(|key| tracked.contains(&key.asset)));
                break now;
            }
        }
    };

    let first_seen = IDLE_DELAY_MIN;
    assert!(
        (UNALLOCATED_GRACE + DELAY..UNALLOCATED_GRACE + 2 * DELAY)
            .contains(&(deleted_at - first_seen))
    );
}

#[test]
fn pass_without_metadata_deletes_nothing_and_restarts() {
    let mut gc = GcPlanner::new(Duration::ZERO);
    let start = IDLE_DELAY_MIN;
    assert_eq!(gc.next_step(start, DELAY), GcStep::List { after: None });
    gc.add_listed(&[key(0)], start);
    gc.apply_needed_chunks(1, |_| Ok::<_, ()>(NeededChunks::Nothing), start).expect("answered");
    assert_eq!(gc.next_step(start, DELAY), GcStep::Wait(DELAY));
    let later = start + DELAY;
    assert!(matches!(gc.next_step(later, DELAY), GcStep::QueryMetadata { .. }));
    assert_eq!(gc.apply_needed_chunks(2, |_| Err("no quorum"), later), Err("no quorum"));
    assert!(gc.is_idle() && gc.tracked_assets().is_empty());
    assert_eq!(gc.next_step(later, DELAY), GcStep::Wait(IDLE_DELAY_MIN));
    assert_eq!(gc.next_step(later + IDLE_DELAY_MIN, DELAY), GcStep::List { after: None });
}

/// All chunks of a node, needed or not.
#[test]
fn large_stores_are_scanned_in_slices_and_deleted_in_batches() {
    let mut all: Vec<_> = (0..SLICE_KEYS_MAX + 1_000)
        .map(|nth| ChunkKey { hash: Hash::of(&nth.to_be_bytes()), asset: AssetId(nth as u64 % 7) })
        .collect();
    all.sort_unstable();

    let mut gc = GcPlanner::new(Duration::ZERO);
    let mut now = Duration::ZERO;
    let mut deleted = BTreeSet::new();
    let mut index = 0;
    loop {
        match gc.next_step(now, DELAY) {
            GcStep::Wait(_) if !deleted.is_empty() && gc.is_idle() => break,
            GcStep::Wait(wait) => now += wait,
            GcStep::List { after } => {
                let from = all.partition_point(|key| Some(*key) <= after);
                gc.add_listed(&all[from..all.len().min(from + SLICE_KEYS_MAX)], now);
            }
            GcStep::QueryMetadata { .. } => {
                index += 1;
                // the last asset needs everything
                let desired = |asset| {
                    Ok::<_, ()>(if asset == AssetId(6) {
                        NeededChunks::All
                    } else {
                        NeededChunks::Nothing
                    })
                };
                gc.apply_needed_chunks(index, desired, now).expect("answered");
            }
            GcStep::Delete { keys, decided_at_index: decided_at } => {
                assert!(!keys.is_empty() && keys.len() <= DELETE_BATCH_KEYS && decided_at == index);
                deleted.extend(keys);
            }
        }
    }

    let expected: BTreeSet<_> = all.into_iter().filter(|key| key.asset != AssetId(6)).collect();
    assert_eq!(deleted, expected);
}
