//! The one reader of a node: its cache, its own disks, a tier, and then other nodes. The gateway
//! reads through it, and so do the responses to clients that ask for a chunk that no node stores.
//!
//! Invariant (INT-1): every chunk is checked before it is cached or returned. One from this node's
//! disks is checked by its CRC-32C, and one that was fetched by its SHA-256. One that was rebuilt from
//! those is checked by the CRC-32C that its proof has recorded, or else by its SHA-256.

use std::{
    collections::BTreeMap,
    ops::Range,
    sync::{
        Arc,
        atomic::{AtomicU64, Ordering::Relaxed},
    },
    time::Duration,
};

use bytes::Bytes;
use futures::FutureExt;
use tokio::{sync::Semaphore, task::spawn_blocking};
use vs_client::{
    connect::chunk::ChunkClient,
    read::{reader::VideoReader, video::VideoManifest},
};
use vs_core::{
    crc::Crc,
    derived::rebuild::{DerivedOriginal, StoredChunks},
    error::{ErrorCode, Failure},
    hash::ChunkHash,
    id::AssetId,
    manifest::ChunkRef,
    read::{
        cache::ChunkCache,
        chunk_list::{ChunkList, ListedChunk},
    },
};
use vsd_base::{boxed, metrics::Metrics};
use vsd_cluster::tier::reader::TierReader;
use vsd_core_state::{
    access::caller::Caller,
    meta::{
        View,
        table::{AssetRecord, VideoRecord},
    },
};
use vsd_store::storage::store::ChunkStore;

use super::{guest_copy_cache::GuestCopies, service::Library};

/// How long a reader waits for a part of a manifest.
const MANIFEST_TIMEOUT: Duration = Duration::from_secs(10);
/// How long an opened video may be kept, with its view of which nodes are up.
pub const OPEN_VIDEO_TTL: Duration = Duration::from_secs(60);
/// About what the layouts of a manifest take in memory, and the entry of one chunk.
const MANIFEST_BYTES: usize = 256 << 10;
const CHUNK_INDEX_BYTES: usize = 300;

/// Rebuilds at a time. Each holds its chunk and a few of its sources.
const REBUILDS_MAX: usize = 8;
/// A rebuild gives up on a node after this long, since its own client may wait only 5 s.
const SOURCE_STALL_TIMEOUT: Duration = Duration::from_secs(2);

/// Reads chunks of any video, for all callers on this node.
#[derive(Debug)]
pub struct NodeReader {
    store: Arc<ChunkStore>,
    pub tiers: Arc<TierReader>,
    client: ChunkClient,
    source_client: ChunkClient,
    cache: ChunkCache<CacheKey>,
    pub(super) guest_copies: GuestCopies,
    rebuild_slots: Semaphore,
    /// Bytes of stored chunks that were not in the cache.
    fetched_bytes: AtomicU64,
    rebuilt_bytes: AtomicU64,
}

/// A derived chunk may equal one of its own sources. With one key, its load would wait for itself.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum CacheKey {
    Stored(ChunkHash),
    Derived(ChunkHash),
}

/// The chunks of one version of a video, ready to be read.
#[derive(Debug)]
pub struct OpenVideo {
    asset: AssetId,
    pub reader: VideoReader,
    /// By the name of the track.
    pub lists: BTreeMap<String, ChunkList>,
    pub(crate) derived: Option<DerivedOriginal>,
}

impl OpenVideo {
    /// About how much memory this takes, for a cache.
    pub fn memory_bytes(&self) -> usize {
        let chunks: usize = self.lists.values().map(|list| list.chunks().len()).sum();
        MANIFEST_BYTES + CHUNK_INDEX_BYTES * chunks
    }
}

impl Library {
    /// Opens any video of an asset, from this node's state.
    pub fn open_asset(&self, asset: &AssetRecord) -> Result<OpenVideo, Failure> {
        let state = self.meta.local();
        let video = state.view().videos_of(asset.id, 1)?.pop();
        let video =
            video.ok_or_else(|| Failure::new(ErrorCode::NotFound, "the video was purged"))?;
        self.open_video(&state.view(), &video, asset)
    }

    /// Reads the manifest and all its parts from this state.
    pub(crate) fn open_video(
        &self,
        view: &View<'_>,
        video: &VideoRecord,
        asset: &AssetRecord,
    ) -> Result<OpenVideo, Failure> {
        let manifest = self.manifest_with(view, &Caller::Unauthenticated, video, asset)?;
        let manifest =
            VideoManifest::from_wire(manifest, Arc::new(self.clone()), MANIFEST_TIMEOUT)?;

        let mut lists: BTreeMap<_, ChunkList> = BTreeMap::new();
        for part in view.parts_of(asset) {
            let part = part?;
            lists.entry(part.track.clone()).or_default().push(part);
        }
        let derived = asset.derived_original().map(|track| DerivedOriginal::new(track, &lists));

        Ok(OpenVideo {
            asset: asset.id,
            reader: VideoReader::new(manifest, true),
            derived: derived.transpose()?,
            lists,
        })
    }
}

impl NodeReader {
    pub fn new(
        store: Arc<ChunkStore>,
        tiers: TierReader,
        client: ChunkClient,
        cache_bytes: u64,
    ) -> Self {
        Self {
            store,
            tiers: Arc::new(tiers),
            source_client: client.clone().with_stall_timeout(SOURCE_STALL_TIMEOUT),
            client,
            cache: ChunkCache::new(cache_bytes),
            guest_copies: GuestCopies::default(),
            rebuild_slots: Semaphore::new(REBUILDS_MAX),
            fetched_bytes: 0.into(),
            rebuilt_bytes: 0.into(),
        }
    }

    /// The checked bytes of a chunk of the video, stored or derived.
    #[boxed]
    pub async fn chunk(&self, video: &OpenVideo, listed: &ListedChunk) -> Result<Bytes, Failure> {
        match &video.derived {
            Some(original) if listed.part.is_derived() => {
                self.derived_chunk(video, original, listed.chunk).boxed().await
            }
            _ => {
                let stored =
                    Stored { of: video, reader: self, client: &self.client, cache: &self.cache };
                stored.read(listed).await
            }
        }
    }

    /// The checked bytes of a range of a chunk.
    ///
    /// Once the cache is full, a range that the page cache has is read from there, with only the
    /// blocks around it. Loading the whole chunk would cost more, and displace another.
    pub async fn chunk_range(
        &self,
        video: &OpenVideo,
        listed: &ListedChunk,
        range: Range<usize>,
    ) -> Result<Bytes, Failure> {
        let ChunkRef { hash, bytes } = listed.chunk;
        let would_displace =
            !self.cache.contains(&CacheKey::Stored(hash)) && !self.cache.has_room_for(bytes);
        if would_displace
            && !listed.part.is_derived()
            && let Some(read) = self.store.read_cached_range(video.asset, hash, range.clone())
        {
            self.fetched_bytes.fetch_add(read.len() as u64, Relaxed);
            return Ok(read);
        }
        Ok(self.chunk(video, listed).await?.slice(range))
    }

    /// A stored chunk for work that reads the whole library once, and should displace nothing.
    #[boxed]
    pub async fn uncached_chunk(
        &self,
        video: &OpenVideo,
        listed: &ListedChunk,
    ) -> Result<Bytes, Failure> {
        let cache = &ChunkCache::new(0);
        Stored { of: video, reader: self, client: &self.client, cache }.read(listed).await
    }

    /// The verified bytes of a chunk of the video's derived original.
    pub(super) async fn derived_chunk(
        &self,
        video: &OpenVideo,
        original: &DerivedOriginal,
        chunk: ChunkRef,
    ) -> Result<Bytes, Failure> {
        let rebuild = self.rebuild(video, original, chunk, original.crc_of(&chunk), &self.cache);
        self.cache.get_or_load(CacheKey::Derived(chunk.hash), chunk.bytes, rebuild).await
    }

    /// Rebuilds a chunk of a derived original and verifies its hash. Bypasses the cache, which may
    /// hold a chunk that is lost.
    pub(super) async fn derived_chunk_from_disks(
        &self,
        video: &OpenVideo,
        original: &DerivedOriginal,
        chunk: ChunkRef,
    ) -> Result<Bytes, Failure> {
        self.rebuild(video, original, chunk, None, &ChunkCache::new(0)).await
    }

    /// Rebuilds a chunk of a derived original, and verifies it by `crc`, or by its hash if there is none.
    async fn rebuild(
        &self,
        video: &OpenVideo,
        original: &DerivedOriginal,
        chunk: ChunkRef,
        crc: Option<Crc>,
        cache: &ChunkCache<CacheKey>,
    ) -> Result<Bytes, Failure> {
        let _slot = self.rebuild_slots.acquire().await;
        let stored = Stored { of: video, reader: self, client: &self.source_client, cache };
        let rebuilt = original.rebuild(&chunk, &stored).await?;

        self.rebuilt_bytes.fetch_add(chunk.bytes.into(), Relaxed);
        if let Some(crc) = crc {
            return rebuilt.verify_crc(&chunk, crc);
        }
        let verified = spawn_blocking(move || rebuilt.verify(&chunk)).await;
        verified.map_err(|ended| Failure::new(ErrorCode::Internal, ended.to_string()))?
    }

    pub fn fetched_bytes(&self) -> u64 {
        self.fetched_bytes.load(Relaxed)
    }

    pub fn cached_bytes(&self) -> u64 {
        self.cache.bytes()
    }

    pub fn metrics(&self, to: &mut Metrics) {
        self.tiers.metrics(to);
        to.total(
            "rebuilt_bytes_total",
            "Bytes of derived originals that this node has rebuilt for clients.",
            self.rebuilt_bytes.load(Relaxed),
        );
    }
}

/// The stored chunks of one video.
struct Stored<'a> {
    of: &'a OpenVideo,
    reader: &'a NodeReader,
    client: &'a ChunkClient,
    cache: &'a ChunkCache<CacheKey>,
}

impl StoredChunks for Stored<'_> {
    async fn read(&self, listed: &ListedChunk) -> Result<Bytes, Failure> {
        let ListedChunk { chunk, part, .. } = listed;
        let Self { of, reader, client, cache } = self;
        let load = async {
            reader.fetched_bytes.fetch_add(chunk.bytes.into(), Relaxed);
            if let Some(bytes) = reader.store.read_own_copy(of.asset, chunk.hash).await {
                return Ok(bytes);
            }

            let from_nodes = of.reader.chunk(client, part, chunk).boxed();
            let list = match of.lists.get(&part.track) {
                Some(list) if part.tiered.is_some() => list,
                _ => return from_nodes.await,
            };
            match reader.tiers.read(of.asset, list, listed).await {
                Ok(bytes) => Ok(bytes),
                // The video may have left its tier, or another node may reach the store.
                Err(failure) => from_nodes.await.map_err(|_| failure),
            }
        };
        cache.get_or_load(CacheKey::Stored(chunk.hash), chunk.bytes, load).await
    }
}
