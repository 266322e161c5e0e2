//! What the routes of one gateway share.

use std::{
    hash::Hash,
    sync::{
        Arc,
        atomic::{AtomicU64, Ordering::Relaxed},
    },
    time::Duration,
};

use axum::extract::State;
use bytes::Bytes;
use moka::{
    future::{Cache, CacheBuilder},
    policy::EvictionPolicy,
};
use tokio::sync::Semaphore;
use vs_client::{
    connect::{FailoverClient, chunk::ChunkClient},
    read::{reader::VideoReader, video::VideoManifest},
};
use vs_core::{
    error::{ErrorCode, Failure},
    id::{AssetId, Version, VideoId},
};
use vs_wire::v1::Consistency;
use vsd_core::{
    meta::{
        View,
        table::{AssetRecord, VideoRecord},
    },
    stream::presentation::Presentation,
};

use super::{
    guard::AllowedNames,
    http::not_found,
    media::{ChunkCache, Media},
};
use crate::{
    access::passwords::Passwords,
    api::services::{Services, asset_of, find_video},
    config::Config,
    join::request::source_ip,
    meta::StateRead,
    metrics::Metrics,
    rpc::internal_error,
    upload::runner::FfmpegRunner,
};

pub(super) const CALL_TIMEOUT: Duration = Duration::from_secs(10);
/// How long it is believed which nodes are up.
const MEDIA_TTL: Duration = Duration::from_secs(60);
/// Thumbnails and indexes each get this part of the cache.
const SMALL_CACHE_DIVISOR: u64 = 8;
const COUNTED_VIDEOS_MAX: u64 = 10_000;
const THUMBNAILS_AT_ONCE: usize = 2;
const EVENT_STREAMS_MAX: usize = 64;
const CHECKED_BODIES_MAX: usize = 4;

pub(super) type Shared = State<Arc<Gateway>>;

#[derive(Debug)]
pub(crate) struct Gateway {
    pub(super) services: Services,
    /// This node, as any client reaches it.
    pub(super) client: FailoverClient,
    pub(super) passwords: Arc<Passwords>,
    pub(super) names: Arc<AllowedNames>,
    pub(super) ffmpeg: FfmpegRunner,
    pub(super) chunks: Arc<ChunkCache>,
    /// By the hash of their track and their name.
    pub(super) thumbnails: Cache<String, Bytes>,
    /// The number of tracks changes without the version while a video is processed.
    media: Cache<(VideoId, AssetId, Version, usize), Arc<Media>>,
    /// Since this node has started.
    pub(super) served_bytes: Cache<VideoId, Arc<AtomicU64>>,
    pub(super) thumbnail_slots: Semaphore,
    pub(super) event_slots: Arc<Semaphore>,
    pub(super) checksum_slots: Semaphore,
}

fn cache<K, V>(bytes_max: u64, bytes_of: fn(&V) -> usize) -> CacheBuilder<K, V, Cache<K, V>>
where
    K: Eq + Hash + Send + Sync + 'static,
    V: Clone + Send + Sync + 'static,
{
    let weigh = move |_: &K, value: &V| u32::try_from(bytes_of(value)).unwrap_or(u32::MAX);
    Cache::builder().max_capacity(bytes_max).eviction_policy(EvictionPolicy::lru()).weigher(weigh)
}

impl Gateway {
    pub(crate) fn new(config: &Config, services: Services, passwords: Arc<Passwords>) -> Self {
        let small = config.gateway.cache.0 / SMALL_CACHE_DIVISOR;
        let chunks = ChunkCache {
            client: ChunkClient::with_local_address(source_ip(config)),
            cache: cache(config.gateway.cache.0 - 2 * small, Bytes::len).build(),
            fetched_bytes: 0.into(),
            served_bytes: 0.into(),
        };
        Self {
            client: FailoverClient::new(vec![config.node.advertised_addr()]),
            names: Arc::new(AllowedNames::new(config, services.meta.watch_cluster_state())),
            services,
            passwords,
            ffmpeg: FfmpegRunner::new(config.media.clone()),
            chunks: Arc::new(chunks),
            thumbnails: cache(small, Bytes::len).build(),
            media: cache(small, |media: &Arc<Media>| media.memory_bytes())
                .time_to_live(MEDIA_TTL)
                .build(),
            served_bytes: Cache::new(COUNTED_VIDEOS_MAX),
            thumbnail_slots: Semaphore::new(THUMBNAILS_AT_ONCE),
            event_slots: Arc::new(Semaphore::new(EVENT_STREAMS_MAX)),
            checksum_slots: Semaphore::new(CHECKED_BODIES_MAX),
        }
    }

    /// The newest state if there is a quorum, and otherwise this node's. Stale reads are as new as that afterwards.
    pub(super) async fn catch_up(&self) -> StateRead {
        let has_leader = self.services.meta.watch_cluster_state().borrow().leader.is_some();
        let newest = self
            .services
            .state(if has_leader { Consistency::Linearizable } else { Consistency::Stale })
            .await;
        newest.map_or_else(|_| self.services.meta.local(), |(state, _)| state)
    }

    /// A video that is not in the trash, as this state has it.
    pub(super) async fn open(&self, state: StateRead, name: &str) -> Result<Arc<Media>, Failure> {
        let (video, asset) = find_listed(&state.view(), name)?;
        let key = (video.id, asset.id, asset.version, asset.tracks.len());
        let load = async {
            let manifest =
                VideoManifest::load_from(&self.client, &video.id.to_string(), true, CALL_TIMEOUT)
                    .await?;
            if manifest.asset != asset.id {
                return Err(Failure::new(ErrorCode::Busy, "the video was just uploaded again"));
            }
            let served_bytes = self.served_bytes.entry(video.id).or_default().await.into_value();
            tokio::task::block_in_place(|| {
                Ok(Arc::new(Media {
                    presentation: Presentation::load(&state.view(), &asset)
                        .map_err(internal_error)?,
                    chunk_lists: Media::list_chunks(&state.view(), &asset)
                        .map_err(internal_error)?,
                    tracks: asset.tracks,
                    reader: VideoReader::new(manifest, true),
                    chunks: self.chunks.clone(),
                    served_bytes,
                }))
            })
        };
        self.media.try_get_with(key, Box::pin(load)).await.map_err(Arc::unwrap_or_clone)
    }

    pub(crate) fn metrics(&self, to: &mut Metrics) {
        let cached = self.chunks.cache.weighted_size()
            + self.thumbnails.weighted_size()
            + self.media.weighted_size();
        [
            (
                "served_bytes_total",
                "Bytes of videos sent to players.",
                self.chunks.served_bytes.load(Relaxed),
            ),
            (
                "fetched_bytes_total",
                "Bytes of chunks that the cache lacked.",
                self.chunks.fetched_bytes.load(Relaxed),
            ),
            ("cache_bytes", "Bytes in the cache.", cached),
        ]
        .into_iter()
        .for_each(|(name, help, value)| to.total(&format!("gateway_{name}"), help, value));
    }
}

fn find_listed(view: &View<'_>, name: &str) -> Result<(VideoRecord, AssetRecord), Failure> {
    let video = find_video(view, name)?;
    if video.trashed.is_some() {
        return Err(not_found(&format!("video `{name}`"))
            .because("it is in the trash")
            .hint(format!("vsctl restore {}", video.id)));
    }
    let asset = asset_of(view, &video)?;
    Ok((video, asset))
}
