//! Keeps what was read from this node's state, for as long as that state stays the same. Decoding the same
//! records for each piece of a video would take a third of a gateway's processor time.

use std::{
    collections::BTreeMap,
    sync::Mutex,
    time::{Duration, Instant},
};

use tokio::sync::watch;
use vs_core::sync::lock;

const VALUES_MAX: usize = 10_000;
/// The maximum age of a cached value. Without a quorum the state stands still, but what a value
/// refers to may become stale.
const AGE_MAX: Duration = Duration::from_secs(2);

#[derive(Debug)]
pub struct Memo<K, V> {
    applied: watch::Receiver<u64>,
    kept: Mutex<MemoEntries<K, V>>,
}

#[derive(Debug)]
struct MemoEntries<K, V> {
    /// Every value was read after the entry with this index was applied.
    applied: u64,
    since: Instant,
    values: BTreeMap<K, V>,
}

/// A key without a value. Read the state only after getting this.
#[derive(Debug)]
pub struct Miss<K> {
    key: K,
    applied: u64,
}

impl<K, V> MemoEntries<K, V> {
    fn empty(applied: u64) -> Self {
        Self { applied, since: Instant::now(), values: BTreeMap::new() }
    }
}

impl<K: Ord, V: Clone> Memo<K, V> {
    pub fn new(applied: watch::Receiver<u64>) -> Self {
        Self { applied, kept: MemoEntries::empty(0).into() }
    }

    pub fn get(&self, key: K) -> Result<V, Miss<K>> {
        let mut kept = lock(&self.kept);
        let applied = *self.applied.borrow();
        if kept.applied != applied || kept.since.elapsed() > AGE_MAX {
            *kept = MemoEntries::empty(applied);
        }
        kept.values.get(&key).cloned().ok_or(Miss { key, applied })
    }

    /// Keeps the value, unless the state has changed while it was read.
    pub fn fill(&self, miss: Miss<K>, value: V) {
        let mut kept = lock(&self.kept);
        if kept.applied == miss.applied && kept.values.len() < VALUES_MAX {
            kept.values.insert(miss.key, value);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn no_value_outlives_the_state_that_it_was_read_from() {
        let applied = watch::Sender::new(1);
        let memo = Memo::new(applied.subscribe());
        let [early, late] = ["early", "late"].map(|key| memo.get(key).expect_err("it is empty"));
        memo.fill(early, ());
        assert_eq!(lock(&memo.kept).values.len(), 1);

        applied.send_replace(2);
        assert!(memo.get("early").is_err());
        memo.fill(late, ());
        assert!(memo.get("late").is_err());
    }
}
