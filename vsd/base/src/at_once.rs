//! Counts the connections or uploads that each caller has open.

use std::{
    collections::BTreeMap,
    sync::{Arc, Mutex},
};

use vs_core::sync::lock;

/// A limit on what a caller has at the same time.
#[derive(Debug)]
pub struct AtOnce<K> {
    /// 0 means no limit.
    limit: usize,
    counts: Arc<Mutex<BTreeMap<K, usize>>>,
}

/// Counts against an [`AtOnce`] until it is dropped.
#[derive(Debug)]
pub struct Counted<K: Ord> {
    key: K,
    counts: Arc<Mutex<BTreeMap<K, usize>>>,
}

impl<K: Ord + Copy> AtOnce<K> {
    pub fn new(limit: usize) -> Self {
        Self { limit, counts: Arc::default() }
    }

    /// Counts one more for `key`. None if that would exceed the limit.
    pub fn count(&self, key: K) -> Option<Counted<K>> {
        let count = *lock(&self.counts).entry(key).and_modify(|count| *count += 1).or_insert(1);

        // Over the limit, dropping this takes the count back.
        let counted = Counted { key, counts: self.counts.clone() };
        let is_allowed = self.limit == 0 || count <= self.limit;
        is_allowed.then_some(counted)
    }
}

impl<K: Ord> Drop for Counted<K> {
    fn drop(&mut self) {
        let mut counts = lock(&self.counts);
        match counts.get_mut(&self.key) {
            Some(count) if *count > 1 => *count -= 1,
            _ => drop(counts.remove(&self.key)),
        }
    }
}
