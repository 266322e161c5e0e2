//! A cache of checked chunks, which drops the one that was used least recently.
//!
//! Invariants:
//! - It never holds more than its limit, also while chunks are being loaded.
//! - Callers that ask for a chunk at the same time share one load, and its failure.
//! - A failure is not remembered.

use std::{
    collections::BTreeMap,
    fmt,
    sync::{Arc, Mutex},
};

use bytes::Bytes;

use crate::{error::Failure, sync::lock};

/// The result of a load. It is locked while the load runs, and stays empty if that is dropped.
type Slot = Arc<futures::lock::Mutex<Option<Result<Bytes, Failure>>>>;

/// Chunks by a key.
pub struct ChunkCache<K> {
    bytes_max: u64,
    contents: Mutex<Contents<K>>,
}

struct Contents<K> {
    entries: BTreeMap<K, Entry>,
    /// The keys by the number of their last use.
    by_use: BTreeMap<u64, K>,
    uses: u64,
    bytes: u64,
}

struct Entry {
    slot: Slot,
    bytes: u32,
    last_use: u64,
}

impl<K: Copy + Ord> ChunkCache<K> {
    #[must_use]
    pub fn new(bytes_max: u64) -> Self {
        let contents =
            Contents { entries: BTreeMap::new(), by_use: BTreeMap::new(), uses: 0, bytes: 0 };
        Self { bytes_max, contents: Mutex::new(contents) }
    }

    /// The bytes that it holds or is loading.
    pub fn bytes(&self) -> u64 {
        lock(&self.contents).bytes
    }

    /// Whether a chunk of this length fits without displacing another.
    pub fn has_room_for(&self, bytes: u32) -> bool {
        self.bytes() + u64::from(bytes) <= self.bytes_max
    }

    /// Whether it holds this chunk or is loading it.
    pub fn contains(&self, key: &K) -> bool {
        lock(&self.contents).entries.contains_key(key)
    }

    /// The chunk of this key and length. `load` runs only if the cache does not have it.
    ///
    /// # Errors
    /// Those of the load.
    pub async fn get_or_load(
        &self,
        key: K,
        bytes: u32,
        load: impl Future<Output = Result<Bytes, Failure>>,
    ) -> Result<Bytes, Failure> {
        let slot = lock(&self.contents).slot(key, bytes, self.bytes_max);
        let mut result = slot.lock().await;
        if let Some(result) = &*result {
            return result.clone();
        }

        let loaded = load.await;
        if loaded.is_err() {
            lock(&self.contents).remove(key);
        }
        result.insert(loaded).clone()
    }
}

impl<K: Copy + Ord> Contents<K> {
    /// The slot of a key, which is the most recently used one from now on.
    fn slot(&mut self, key: K, bytes: u32, bytes_max: u64) -> Slot {
        let slot = self.remove(key).unwrap_or_default();

        self.uses += 1;
        self.bytes += u64::from(bytes);
        self.by_use.insert(self.uses, key);
        self.entries.insert(key, Entry { slot: slot.clone(), bytes, last_use: self.uses });

        while self.bytes > bytes_max
            && let Some((_, &oldest)) = self.by_use.first_key_value()
        {
            self.remove(oldest);
        }
        slot
    }

    fn remove(&mut self, key: K) -> Option<Slot> {
        let entry = self.entries.remove(&key)?;
        self.by_use.remove(&entry.last_use);
        self.bytes -= u64::from(entry.bytes);
        Some(entry.slot)
    }
}

impl<K> fmt::Debug for ChunkCache<K> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("ChunkCache").field("bytes_max", &self.bytes_max).finish_non_exhaustive()
    }
}

#[cfg(test)]
mod tests {
    use std::cell::Cell;

    use futures::{FutureExt, channel::oneshot, executor::block_on, future::join3};

    use super::*;
    use crate::error::ErrorCode;

    #[test]
    fn the_least_recently_used_chunk_is_dropped() {
        let cache = ChunkCache::new(20);
        let is_cached = |key: char| {
            let was_loaded = Cell::new(false);
            let load = async {
                was_loaded.set(true);
                Ok(Bytes::new())
            };
            block_on(cache.get_or_load(key, 10, load)).expect("the load succeeds");
            assert!(cache.bytes() <= 20);
            !was_loaded.get()
        };

        let hits = ['a', 'b', 'a', 'c', 'a', 'b'].map(is_cached);
        assert_eq!(hits, [false, false, true, false, true, false]);
    }

    #[test]
    fn callers_share_a_failed_load_and_the_next_one_tries_again() {
        let cache = ChunkCache::new(20);
        let failure = Failure::new(ErrorCode::Unreachable, "no answer");
        let (release, released) = oneshot::channel();

        let failing = released.map(|_| Err(failure.clone()));
        let (first, second, _) = block_on(join3(
            cache.get_or_load('a', 1, failing),
            cache.get_or_load('a', 1, async { Ok(Bytes::new()) }),
            async { release.send(()) },
        ));
        assert_eq!([first, second], [Err(failure.clone()), Err(failure)]);

        let again = block_on(cache.get_or_load('a', 1, async { Ok(Bytes::from("a")) }));
        assert_eq!(again, Ok(Bytes::from("a")));
    }
}
