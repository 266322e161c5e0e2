//! What the routes of one gateway share.

use std::{
    hash::Hash,
    sync::{
        Arc,
        atomic::{AtomicU64, Ordering::Relaxed},
    },
};

use axum::extract::State;
use bytes::Bytes;
use moka::{
    future::{Cache, CacheBuilder},
    policy::EvictionPolicy,
};
use tokio::sync::Semaphore;
use vs_core::{
    error::Failure,
    id::{AssetId, Version, VideoId},
    manifest::TrackKind,
};
use vsd_core::access::caller::Caller;

use super::{guard::AllowedNames, media::Media};
use crate::{
    access::passwords::Passwords,
    admin::services::Services,
    config::Config,
    ffmpeg::runner::FfmpegRunner,
    library::{
        lookup::{LibraryState, PlayableVideo},
        reader::OPEN_VIDEO_TTL,
        service::Library,
    },
    metrics::Metrics,
};

/// Thumbnails and indexes each get this part of the cache.
const SMALL_CACHE_DIVISOR: u64 = 8;
const COUNTED_VIDEOS_MAX: u64 = 10_000;
const THUMBNAILS_AT_ONCE: usize = 2;
const EVENT_STREAMS_MAX: usize = 64;
const CHECKED_BODIES_MAX: usize = 4;

/// The gateway, as a handler takes it.
pub(super) type Shared = State<Arc<Gateway>>;

/// The services that the routes call, and the caches and limits of this gateway.
#[derive(Debug)]
pub(crate) struct Gateway {
    pub(super) services: Services,

    pub(super) passwords: Arc<Passwords>,
    pub(super) names: Arc<AllowedNames>,
    pub(super) ffmpeg: FfmpegRunner,
    /// By the hash of their track and their name.
    pub(super) thumbnails: Cache<String, Bytes>,
    /// The key also counts the tracks, since a video that is processed gains some in one version.
    media: Cache<(VideoId, AssetId, Version, usize), Arc<Media>>,
    /// Since this node has started.
    pub(super) served_bytes: Cache<VideoId, Arc<AtomicU64>>,
    pub(super) all_served_bytes: Arc<AtomicU64>,
    pub(super) thumbnail_slots: Semaphore,
    pub(super) event_slots: Arc<Semaphore>,
    pub(super) checksum_slots: Semaphore,
}

/// A cache that holds at most `bytes_max`, and drops what was used least recently.
fn cache<K, V>(bytes_max: u64, bytes_of: fn(&V) -> usize) -> CacheBuilder<K, V, Cache<K, V>>
where
    K: Eq + Hash + Send + Sync + 'static,
    V: Clone + Send + Sync + 'static,
{
    let weigh = move |_: &K, value: &V| u32::try_from(bytes_of(value)).unwrap_or(u32::MAX);
    Cache::builder().max_capacity(bytes_max).eviction_policy(EvictionPolicy::lru()).weigher(weigh)
}

/// The part of `gateway.cache` that the node's reader gets for chunks.
pub(crate) fn chunk_cache_bytes(config: &Config) -> u64 {
    config.gateway.cache.0 - 2 * (config.gateway.cache.0 / SMALL_CACHE_DIVISOR)
}

impl Gateway {
    pub(crate) fn new(config: &Config, services: Services, passwords: Arc<Passwords>) -> Self {
        let small = config.gateway.cache.0 / SMALL_CACHE_DIVISOR;

        Self {
            names: Arc::new(AllowedNames::new(config, services.meta.watch_cluster_state())),
            services,
            passwords,
            ffmpeg: FfmpegRunner::new(config.media.clone()),
            thumbnails: cache(small, Bytes::len).build(),
            media: cache(small, |media: &Arc<Media>| media.video.memory_bytes())
                .time_to_live(OPEN_VIDEO_TTL)
                .build(),
            served_bytes: Cache::new(COUNTED_VIDEOS_MAX),
            all_served_bytes: Arc::default(),
            thumbnail_slots: Semaphore::new(THUMBNAILS_AT_ONCE),
            event_slots: Arc::new(Semaphore::new(EVENT_STREAMS_MAX)),
            checksum_slots: Semaphore::new(CHECKED_BODIES_MAX),
        }
    }

    pub(super) fn library(&self) -> &Library {
        &self.services.library
    }

    /// Opens a video for playing, if the caller may see it. `name` is its id, a unique prefix of
    /// that, or its title. It asks the leader whether this node is up to date, and goes by this
    /// node's state if there is no quorum.
    pub(super) async fn open(&self, caller: &Caller, name: &str) -> Result<Arc<Media>, Failure> {
        self.open_in(self.library().freshest().await, caller, name).await
    }

    /// Like [`Self::open`], but looks the video up in `state`.
    pub(super) async fn open_in(
        &self,
        state: LibraryState,
        caller: &Caller,
        name: &str,
    ) -> Result<Arc<Media>, Failure> {
        // All callers share the cache, so the check of this one comes before it.
        let found = state.find_playable(caller, name)?;
        let id = found.video.id;
        let asset = &found.asset;

        let key = (id, asset.id, asset.version, asset.tracks.len());
        let load = async {
            let served_bytes = self.served_bytes.entry(id).or_default().await.into_value();
            tokio::task::block_in_place(|| self.load_media(found, served_bytes))
        };
        self.media.try_get_with(key, Box::pin(load)).await.map_err(Arc::unwrap_or_clone)
    }

    fn load_media(
        &self,
        found: PlayableVideo,
        served_bytes: Arc<AtomicU64>,
    ) -> Result<Arc<Media>, Failure> {
        Ok(Arc::new(Media {
            presentation: found.presentation()?,
            video: self.library().open_playable(&found)?,
            chapters: found.asset.chapters().to_vec(),
            tracks: found
                .asset
                .tracks
                .into_iter()
                .filter(|track| track.kind != TrackKind::Hidden)
                .collect(),
            reader: self.services.reader.clone(),
            served_bytes,
            all_served_bytes: self.all_served_bytes.clone(),
        }))
    }

    pub(crate) fn metrics(&self, to: &mut Metrics) {
        let served = self.all_served_bytes.load(Relaxed);
        let fetched = self.services.reader.fetched_bytes();
        let cached = self.services.reader.cached_bytes()
            + self.thumbnails.weighted_size()
            + self.media.weighted_size();

        to.total("gateway_served_bytes_total", "Bytes of videos sent to players.", served);
        to.total(
            "gateway_fetched_bytes_total",
            "Bytes of chunks that were not in the cache.",
            fetched,
        );
        to.total("gateway_cache_bytes", "Bytes in the cache.", cached);
    }
}
