//! Counts the connections or uploads that each caller has open.

use std::{
    collections::BTreeMap,
    sync::{Arc, Mutex},
};

use vs_core::sync::lock;

/// A limit on what a caller has at the same time.
#[derive(Debug)]
pub struct ConcurrencyLimit<K> {
    /// 0 means no limit.
    limit: usize,
    counts: Arc<Mutex<BTreeMap<K, usize>>>,
}

/// Counts against a [`ConcurrencyLimit`] until it is dropped.
#[derive(Debug)]
pub struct ConcurrencyPermit<K: Ord> {
    key: K,
    counts: Arc<Mutex<BTreeMap<K, usize>>>,
}

impl<K: Ord + Copy> ConcurrencyLimit<K> {
    pub fn new(limit: usize) -> Self {
        Self { limit, counts: Arc::default() }
    }

    /// Counts one more for `key`. None if that would exceed the limit.
    pub fn count(&self, key: K) -> Option<ConcurrencyPermit<K>> {
        let count = *lock(&self.counts).entry(key).and_modify(|count| *count += 1).or_insert(1);

        // Over the limit, dropping this takes the count back.
        let permit = ConcurrencyPermit { key, counts: self.counts.clone() };
        let is_allowed = self.limit == 0 || count <= self.limit;
        is_allowed.then_some(permit)
    }
}

impl<K: Ord> Drop for ConcurrencyPermit<K> {
    fn drop(&mut self) {
        let mut counts = lock(&self.counts);
        match counts.get_mut(&self.key) {
            Some(count) if *count > 1 => *count -= 1,
            _ => drop(counts.remove(&self.key)),
        }
    }
}
