//! Answers for the chunks that no node stores: those in a tier, and those of derived originals. Clients ask any node for
//! them by their hash.

use std::{sync::Arc, time::Duration};

use bytes::Bytes;
use futures::{FutureExt, future::BoxFuture};
use moka::{future::Cache, policy::EvictionPolicy};
use tokio::{task::block_in_place, time::timeout};
use vs_client::span::Span;
use vs_core::{
    erased::Erased,
    error::{ErrorCode, Failure},
    hash::ChunkHash,
    id::{AssetId, Version},
    read::chunk_list::{ChunkList, ListedChunk},
};
use vsd_base::boxed;
use vsd_core_state::meta::table::AssetIdState;
use vsd_meta::service::StateRead;
use vsd_store::storage::http::AssetLookup;

use super::{
    reader::{NodeReader, OPEN_VIDEO_TTL, OpenVideo},
    service::Library,
};

/// Memory for the manifests of the videos that were asked for lately.
const OPEN_VIDEOS_BYTES: u32 = 16 << 20;
/// How long a node that does not know an asset waits for the leader.
const CATCH_UP_TIMEOUT: Duration = Duration::from_secs(1);

#[derive(Clone, Copy, Debug)]
enum Purpose {
    Serve,
    Verify,
}

/// Fetches or rebuilds chunks by their name; cheap to clone.
#[derive(Clone, Debug)]
pub struct UnstoredChunks {
    library: Library,
    reader: Arc<NodeReader>,
    open: Erased<Cache<(AssetId, Version), Arc<OpenVideo>>>,
}

impl UnstoredChunks {
    pub fn new(library: Library, reader: Arc<NodeReader>) -> Self {
        let open = Cache::builder()
            .max_capacity(OPEN_VIDEOS_BYTES.into())
            .eviction_policy(EvictionPolicy::lru())
            .weigher(|_, video: &Arc<OpenVideo>| {
                // A video that weighed more than the cache would be opened again for every chunk.
                video.memory_bytes().try_into().unwrap_or(u32::MAX).min(OPEN_VIDEOS_BYTES / 2)
            })
            .time_to_live(OPEN_VIDEO_TTL)
            .build();
        Self { library, reader, open: Erased::new(open) }
    }

    /// Reads a chunk without the caches, to check that it can be. `None` if the asset has no such
    /// chunk.
    #[boxed]
    pub async fn verify(&self, asset: AssetId, hash: ChunkHash) -> Result<Option<Bytes>, Failure> {
        self.find_and_read(asset, hash, Purpose::Verify).boxed().await
    }

    async fn find_and_read(
        &self,
        asset: AssetId,
        hash: ChunkHash,
        purpose: Purpose,
    ) -> Result<Option<Bytes>, Failure> {
        let Some(video) = self.open_video(asset).await? else { return Ok(None) };

        if let Some((list, listed)) = find_in_tier(&video, hash) {
            return Ok(Some(match purpose {
                Purpose::Serve => self.reader.tiers.read(asset, list, listed).await?,
                Purpose::Verify => self.reader.tiers.fetch(asset, listed).await?,
            }));
        }

        let Some(original) = &video.derived else { return Ok(None) };
        let Some(chunk) = original.find(hash) else { return Ok(None) };

        // A chunk that a stored track has too is read from the nodes of that track. Two nodes that
        // rebuilt it would ask each other for it.
        let mut stored = video.lists.values().flat_map(|list| list.chunks());
        if stored.any(|listed| listed.chunk.hash == hash && !listed.part.is_derived()) {
            return Ok(None);
        }

        let rebuilt = match purpose {
            Purpose::Serve => self.reader.derived_chunk(&video, original, chunk).await,
            Purpose::Verify => self.reader.derived_chunk_from_disks(&video, original, chunk).await,
        };
        rebuilt.map(Some)
    }

    /// A video of the asset, if that may have a chunk which no node stores.
    async fn open_video(&self, id: AssetId) -> Result<Option<Arc<OpenVideo>>, Failure> {
        let state = self.state_that_knows(id).await?;
        let Some(asset) = state.view().asset(id)? else { return Ok(None) };
        let has_unstored_chunks = asset.derived_original().is_some() || asset.tier().is_some();
        if !has_unstored_chunks {
            return Ok(None);
        }
        let Some(video) = state.view().videos_of(id, 1)?.pop() else { return Ok(None) };

        let load = async {
            block_in_place(|| self.library.open_video(&state.view(), &video, &asset)).map(Arc::new)
        };
        let opened = self.open.try_get_with((id, asset.version), Box::pin(load)).await;
        opened.map(Some).map_err(Arc::unwrap_or_clone)
    }

    /// This node's state, after it has caught up if the asset may have been committed lately.
    async fn state_that_knows(&self, asset: AssetId) -> Result<StateRead, Failure> {
        let meta = &self.library.meta;
        let known = meta.local().view().asset_id_state(asset)?;
        if matches!(known, AssetIdState::Open | AssetIdState::Unallocated)
            && let Ok(state) = timeout(CATCH_UP_TIMEOUT, meta.freshest()).await
        {
            return Ok(state);
        }
        Ok(meta.local())
    }
}

fn find_in_tier(video: &OpenVideo, hash: ChunkHash) -> Option<(&ChunkList, &ListedChunk)> {
    let is_it = |listed: &&ListedChunk| listed.chunk.hash == hash && listed.part.tiered.is_some();
    video.lists.values().find_map(|list| Some((list, list.chunks().iter().find(is_it)?)))
}

impl AssetLookup for UnstoredChunks {
    fn is_uploading(&self, asset: AssetId) -> bool {
        let state = self.library.meta.local().view().asset_id_state(asset);
        matches!(state, Ok(AssetIdState::Open | AssetIdState::Unallocated))
    }

    fn rebuild(
        &self,
        asset: AssetId,
        hash: ChunkHash,
    ) -> BoxFuture<'static, Result<Option<Bytes>, Failure>> {
        // In a task of its own it ends in the cache, also if the client has given up meanwhile.
        let chunks = self.clone();
        let task = tokio::spawn(
            Span::current()
                .around(async move { chunks.find_and_read(asset, hash, Purpose::Serve).await }),
        );
        Box::pin(async {
            task.await.map_err(|ended| Failure::new(ErrorCode::Internal, ended.to_string()))?
        })
    }
}
