//! How often the chunks of a node were read lately.

use std::collections::BTreeMap;

use super::chunk::ChunkKey;

/// A chunk that was read this often belongs on a fast disk.
const HOT_READS: u32 = 3;
/// About 8 MB of memory, for up to 200 GB of chunks.
const CHUNKS_MAX: usize = 100_000;

#[derive(Debug, Default)]
pub struct Heat {
    reads: BTreeMap<ChunkKey, u32>,
}

impl Heat {
    pub fn record_read(&mut self, key: ChunkKey) {
        if self.reads.len() >= CHUNKS_MAX {
            self.cool();
        }
        let reads = self.reads.entry(key).or_default();
        *reads = reads.saturating_add(1);
    }

    /// Halves all counts.
    pub fn cool(&mut self) {
        self.reads.retain(|_, reads| {
            *reads /= 2;
            *reads > 0
        });
    }

    /// The most read first.
    #[must_use]
    pub fn hot_chunks(&self) -> Vec<ChunkKey> {
        let mut hot: Vec<_> = self.reads.iter().filter(|(_, reads)| **reads >= HOT_READS).collect();
        hot.sort_by_key(|(_, reads)| std::cmp::Reverse(**reads));
        hot.into_iter().map(|(key, _)| *key).collect()
    }

    /// Whether a chunk may be evicted from a fast disk for a hot one. Chunks that are neither hot
    /// nor cold stay where they are.
    #[must_use]
    pub fn is_cold(&self, key: &ChunkKey) -> bool {
        self.reads.get(key).is_none_or(|reads| *reads <= 1)
    }
}
