//! Remembers the small records of one state. Every command and every request asks for the same few: the cluster, the clock, the
//! version and some settings.
//!
//! Invariant: a cache serves only readers of the state that it was made for, so nothing in it is ever outdated.

use std::{
    collections::HashMap,
    sync::{Arc, Mutex},
};

use vs_core::sync::lock;
use vsd_core_state::meta::TableError;

const VALUE_BYTES_MAX: usize = 4 << 10;
/// A full cache starts over, so that a pass through all records does not keep the frequent ones out.
const CACHE_BYTES_MAX: usize = 1 << 20;
/// About what the map and the allocator add to a key and its value.
const ENTRY_OVERHEAD_BYTES: usize = 100;

type Lookup = Result<Option<Vec<u8>>, TableError>;

#[derive(Debug, Default)]
pub(super) struct ReadCache(Mutex<Contents>);

#[derive(Debug, Default)]
struct Contents {
    /// `None` for a key that the state does not have.
    values: HashMap<Vec<u8>, Option<Vec<u8>>>,
    bytes: usize,
}

impl ReadCache {
    /// Returns the value of a key. `read` runs without the lock, and only if the value is not known.
    pub(super) fn get_or_read(&self, key: &[u8], read: impl FnOnce() -> Lookup) -> Lookup {
        if let Some(value) = lock(&self.0).values.get(key) {
            return Ok(value.clone());
        }

        let value = read()?;
        let value_bytes = value.as_ref().map_or(0, Vec::len);
        if value_bytes <= VALUE_BYTES_MAX {
            let mut contents = lock(&self.0);
            if contents.bytes > CACHE_BYTES_MAX {
                *contents = Contents::default();
            }
            contents.bytes += key.len() + value_bytes + ENTRY_OVERHEAD_BYTES;
            contents.values.insert(key.to_vec(), value.clone());
        }
        Ok(value)
    }
}

/// The cache of the state of a database that was read last.
#[derive(Debug, Default)]
pub(super) struct LatestCache {
    sequence_number: u64,
    cache: Arc<ReadCache>,
}

impl LatestCache {
    /// Returns the cache for a snapshot of RocksDB. Snapshots with the same sequence number have the same records.
    pub(super) fn of_snapshot(&mut self, sequence_number: u64) -> Arc<ReadCache> {
        if self.sequence_number != sequence_number {
            *self = Self { sequence_number, cache: Arc::default() };
        }
        Arc::clone(&self.cache)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The first byte that the cache returns for a key, if the database has `stored` there.
    fn get(cache: &ReadCache, key: usize, stored: u8) -> u8 {
        let value =
            cache.get_or_read(&key.to_be_bytes(), || Ok(Some(vec![stored; VALUE_BYTES_MAX])));
        value.expect("it is read").expect("it exists")[0]
    }

    #[test]
    fn only_readers_of_the_same_state_share_values() {
        let mut latest = LatestCache::default();
        let early = latest.of_snapshot(1);
        assert_eq!(get(&early, 0, 10), 10);
        assert_eq!(get(&latest.of_snapshot(1), 0, 99), 10, "it is not read again");

        assert_eq!(get(&latest.of_snapshot(2), 0, 20), 20);
        assert_eq!(get(&early, 0, 99), 10);
        assert_eq!(
            get(&latest.of_snapshot(1), 0, 10),
            10,
            "a reader that was overtaken sees its own state"
        );
    }

    #[test]
    fn a_full_cache_starts_over() {
        let cache = ReadCache::default();
        let last = CACHE_BYTES_MAX / VALUE_BYTES_MAX;
        for key in 0..=last {
            get(&cache, key, 1);
        }

        assert_eq!([get(&cache, 0, 2), get(&cache, last, 2)], [2, 1]);
    }
}
