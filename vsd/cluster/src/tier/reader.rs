//! Reads chunks from tiers for players: from memory, from the cache on disk, or by a range of an object.
//!
//! Invariant (INT-1): every chunk is checked by its SHA-256 before it is returned or cached.

use std::{collections::BTreeMap, sync::Arc};

use bytes::Bytes;
use futures::FutureExt;
use tokio::sync::Semaphore;
use vs_core::{
    cipher::StorageKey,
    error::{ErrorCode, Failure},
    id::AssetId,
    read::{
        cache::ChunkCache,
        chunk_list::{ChunkList, ListedChunk},
    },
};
use vsd_base::{boxed, config::Config, metrics::Metrics};
use vsd_core_cluster::{
    cluster::NodeHost,
    tier::{
        check::{Loss, record_failed_read},
        client::{SHORT_RETRY_TIMEOUT, TierClient},
    },
};
use vsd_core_engine::storage::ChunkKey;
use vsd_core_state::meta::table::AssetState;

use super::cache::DiskCache;
use crate::host::io::DaemonHost;

/// The size of the cache in memory. It joins readers of one chunk, and holds what was read ahead
/// even if the disk does not.
const MEMORY_BYTES: u64 = 32 << 20;
const CHUNKS_AHEAD: usize = 4;
/// Requests to stores at a time, and how many of them may be for chunks that nobody waits for yet.
const FETCHES_MAX: usize = 32;
const FETCHES_AHEAD_MAX: usize = 12;

#[derive(Debug)]
pub struct TierReader {
    host: Arc<DaemonHost>,
    memory: ChunkCache<ChunkKey>,
    disk: DiskCache,
    fetches: Semaphore,
    fetches_ahead: Arc<Semaphore>,
}

impl TierReader {
    pub fn new(config: &Config, host: Arc<DaemonHost>, key: Option<StorageKey>) -> Self {
        Self {
            host,
            memory: ChunkCache::new(MEMORY_BYTES),
            disk: DiskCache::new(&config.node.data_dir, config.storage.tier_cache.0, key),
            fetches: Semaphore::new(FETCHES_MAX),
            fetches_ahead: Arc::new(Semaphore::new(FETCHES_AHEAD_MAX)),
        }
    }

    /// A chunk of this list, whose part is in a tier.
    pub async fn read(
        self: &Arc<Self>,
        asset: AssetId,
        list: &ChunkList,
        listed: &ListedChunk,
    ) -> Result<Bytes, Failure> {
        // A thumbnail needs a single chunk, so only somebody who reads on is worth further requests.
        let (before, from_here) = list.chunks().split_at(list.covering(&listed.bytes).start);
        if before.last().is_some_and(|previous| self.has(key_of(asset, previous))) {
            from_here
                .iter()
                .skip(1)
                .take(CHUNKS_AHEAD)
                .for_each(|next| self.read_ahead(asset, next));
        }
        self.through_caches(asset, listed).boxed().await
    }

    fn has(&self, chunk: ChunkKey) -> bool {
        self.memory.contains(&chunk) || self.disk.contains(chunk)
    }

    fn read_ahead(self: &Arc<Self>, asset: AssetId, listed: &ListedChunk) {
        if self.has(key_of(asset, listed)) {
            return;
        }
        let Ok(slot) = self.fetches_ahead.clone().try_acquire_owned() else { return };

        let reader = self.clone();
        let listed = listed.clone();
        tokio::spawn(async move {
            // Whoever needs the chunk tries again, and gets the error.
            drop(reader.through_caches(asset, &listed).await);
            drop(slot);
        });
    }

    async fn through_caches(&self, asset: AssetId, listed: &ListedChunk) -> Result<Bytes, Failure> {
        let key = key_of(asset, listed);
        let load = async {
            if let Some(bytes) = self.disk.get(key).await {
                return Ok(bytes);
            }
            let bytes = self.fetch(asset, listed).boxed().await?;
            self.disk.put(key, &bytes).await;
            Ok(bytes)
        };
        self.memory.get_or_load(key, listed.chunk.bytes, load).await
    }

    /// What the store has now. An object that is missing or changed marks its video as damaged.
    #[boxed]
    pub async fn fetch(
        &self,
        asset: AssetId,
        ListedChunk { chunk, part, .. }: &ListedChunk,
    ) -> Result<Bytes, Failure> {
        let object = part.objects(asset).into_iter().find(|object| object.chunks.contains(chunk));
        let (Some(tiered), Some(object)) = (&part.tiered, object) else {
            return Err(Failure::new(ErrorCode::Internal, "the chunk is not in any tier"));
        };

        let _slot = self.fetches.acquire().await;
        let client = TierClient::open(&*self.host, tiered.tier, SHORT_RETRY_TIMEOUT).await?;
        let error = match client.read_chunk(&object, *chunk).await {
            Ok(bytes) => return Ok(bytes),
            Err(error) => error,
        };

        if let Err(failure) = record_failed_read(&client, object.key, &error).await {
            tracing::debug!(%asset, %failure, "cannot record the failed read");
        }
        let record = self.host.local_state().view().asset(asset)?;
        let is_lost = Loss::proven_by(&error, object.key.id).is_some()
            || record.is_some_and(|record| record.lost_object == Some(object.key.id));
        let code = if is_lost { ErrorCode::Integrity } else { ErrorCode::OtherServer };
        let name = &client.tier.name;
        Err(Failure::new(code, format!("cannot read from tier {name}"))
            .because(error)
            .hint(format!("vsctl tier check {name}")))
    }

    /// Keeps the cache free of videos that were purged, or have left their tier. Runs for ever.
    #[boxed]
    pub async fn keep_cache_current(self: Arc<Self>) {
        self.disk.load().await;
        loop {
            let mut known = BTreeMap::new();
            let is_in_tier = |id| {
                let asset = self.host.local_state().view().asset(id).ok().flatten();
                asset.is_some_and(|asset| asset.state == AssetState::Live && asset.tier().is_some())
            };
            self.disk.retain(|id| *known.entry(id).or_insert_with(|| is_in_tier(id))).await;
            tokio::time::sleep(self.host.timing().tier_watch).await;
        }
    }

    pub fn metrics(&self, to: &mut Metrics) {
        to.total(
            "tier_cache_bytes",
            "Bytes of chunks from tiers that this node keeps on disk.",
            self.disk.bytes(),
        );
        self.host.buckets.metrics(to);
    }
}

fn key_of(asset: AssetId, listed: &ListedChunk) -> ChunkKey {
    ChunkKey { asset, hash: listed.chunk.hash }
}
