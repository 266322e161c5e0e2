//! What the routes of one gateway share.

use std::{
    sync::{
        Arc,
        atomic::{AtomicU64, Ordering::Relaxed},
    },
    time::{Duration, Instant},
};

use axum::{
    body::Body,
    extract::State,
    http::header,
    response::{IntoResponse, Response},
};
use bytes::Bytes;
use futures::{StreamExt, TryStreamExt, stream};
use jiff::tz::TimeZone;
use moka::{future::Cache, policy::EvictionPolicy};
use tokio::sync::{Semaphore, watch};
use vs_core::{
    erased::Erased,
    error::Failure,
    hash::Hash,
    id::{AssetId, NodeId, Version, VideoId},
};
use vs_wire::v1;
use vsd_access::service::AccessService;
use vsd_admin::{operations::OperationsService, service::AdminService};
use vsd_base::{boxed, call::Call, metrics::Metrics};
use vsd_core_state::{access::caller::Caller, meta::table::VideoRecord};
use vsd_events::service::EventService;
use vsd_library::{
    Library,
    clip::service::Clipper,
    thumbnails::service::Thumbnails,
    upload::sessions::Uploader,
    videos::{
        find::VideoRef,
        lookup::{LibraryState, PlayableVideo},
        media::{ByteStream, Media},
        reader::OPEN_VIDEO_TTL,
    },
};
use vsd_live::service::LiveService;
use vsd_meta::{Meta, service::memo::Memo};
use vsd_search::service::SearchService;

use crate::{failed_puts::FailedPuts, served_bytes::ServedBytes};

/// How long the results of this node's checks are kept. The checks of a node write to its disks, so
/// the status page does not repeat them each second.
const NODE_CHECKS_TTL: Duration = Duration::from_secs(300);
const BANNER_TTL: Duration = Duration::from_secs(5);
const EVENT_STREAMS_MAX: usize = 64;
const FOLLOWERS_MAX: usize = 256;
const CHECKED_BODIES_MAX: usize = 4;

/// The key of an opened video in the cache. The fields after `version` can change within one version.
#[derive(Debug, PartialEq, Eq, Hash)]
struct MediaKey {
    video: VideoId,
    asset: AssetId,
    version: Version,
    tracks: usize,
    unfinished_bytes: Option<u64>,
    chapters: usize,
    is_damaged: bool,
}

/// The metadata files that Finder has sent over WebDAV, by their sender and path.
pub(crate) type FinderFiles = Erased<Cache<(Hash, Hash), Bytes>>;

const FINDER_FILES_BYTES_MAX: u64 = 16 << 20;
const FINDER_FILE_TTL: Duration = Duration::from_secs(600);
/// What such a file costs beside its content, so that empty ones count too.
const FINDER_ENTRY_BYTES: usize = 256;

/// The gateway, as a handler takes it.
pub(crate) type Shared = State<Arc<Gateway>>;

/// The services that the routes call, and the caches and limits of this gateway.
#[derive(Debug)]
pub struct Gateway {
    pub access: Erased<AccessService>,
    pub(crate) operations: Erased<OperationsService>,

    /// The last checks of this node, and when they were made.
    node_checks: tokio::sync::Mutex<Option<(Instant, Vec<v1::Check>)>>,
    banner: tokio::sync::Mutex<Option<(Instant, String)>>,
    media: Erased<Cache<MediaKey, Arc<Media>>>,
    playing: Memo<VideoId, (Arc<VideoRecord>, Arc<Media>)>,
    pub(crate) finder_files: FinderFiles,
    pub(crate) failed_puts: FailedPuts,
    pub(crate) served_bytes: ServedBytes,
    pub(crate) all_served_bytes: Arc<AtomicU64>,
    pub(crate) event_slots: Arc<Semaphore>,
    pub(crate) follower_slots: Arc<Semaphore>,
    pub(crate) checksum_slots: Semaphore,
}

impl Gateway {
    pub fn new(access: AccessService, operations: OperationsService) -> Self {
        let media = Cache::builder()
            .max_capacity(operations.config.gateway.small_cache_bytes())
            .eviction_policy(EvictionPolicy::lru())
            .weigher(|_, media: &Arc<Media>| {
                media.video.memory_bytes().try_into().unwrap_or(u32::MAX)
            })
            .time_to_live(OPEN_VIDEO_TTL);
        let finder_files = Cache::builder()
            .max_capacity(FINDER_FILES_BYTES_MAX)
            .eviction_policy(EvictionPolicy::lru())
            .weigher(|_, content: &Bytes| {
                (FINDER_ENTRY_BYTES + content.len()).try_into().unwrap_or(u32::MAX)
            })
            .time_to_live(FINDER_FILE_TTL);

        Self {
            playing: Memo::new(operations.node.meta.watch_applied()),
            access: Erased::new(access),
            operations: Erased::new(operations),
            node_checks: Default::default(),
            banner: Default::default(),
            media: Erased::new(media.build()),
            finder_files: Erased::new(finder_files.build()),
            failed_puts: FailedPuts::default(),
            served_bytes: ServedBytes::default(),
            all_served_bytes: Arc::default(),
            event_slots: Arc::new(Semaphore::new(EVENT_STREAMS_MAX)),
            follower_slots: Arc::new(Semaphore::new(FOLLOWERS_MAX)),
            checksum_slots: Semaphore::new(CHECKED_BODIES_MAX),
        }
    }

    pub fn library(&self) -> &Library {
        &self.operations.node.library
    }

    pub fn meta(&self) -> &Meta {
        &self.operations.node.meta
    }

    pub(crate) fn admin(&self) -> &AdminService {
        &self.operations.node.admin
    }

    pub(crate) fn clipper(&self) -> &Arc<Clipper> {
        &self.operations.node.clipper
    }

    pub(crate) fn events(&self) -> &EventService {
        &self.operations.node.events
    }

    pub(crate) fn live(&self) -> &Arc<LiveService> {
        &self.operations.node.live
    }

    pub fn search(&self) -> &Arc<SearchService> {
        &self.operations.node.search
    }

    pub fn thumbnails(&self) -> &Arc<Thumbnails> {
        &self.operations.node.thumbnails
    }

    pub(crate) fn uploader(&self) -> &Uploader {
        &self.operations.node.uploader
    }

    pub(crate) fn node_id(&self) -> NodeId {
        self.operations.node.id
    }

    /// Returns a receiver that becomes true once the daemon stops.
    pub(crate) fn shutdown(&self) -> watch::Receiver<bool> {
        self.operations.node.shutdown.clone()
    }

    /// The number of ways in which others can still watch the video.
    pub(crate) async fn count_exposures(
        &self,
        caller: &Caller,
        video: VideoId,
    ) -> Result<usize, Failure> {
        Ok(self.access.list_exposures(caller, video.into()).await?.items.len())
    }

    /// The zone in which pages show times, and in which a time without an offset is read.
    pub(crate) fn time_zone(&self) -> TimeZone {
        self.operations.config.node.time_zone().unwrap_or(TimeZone::UTC)
    }

    /// The checks of this node, at most [`NODE_CHECKS_TTL`] old. Callers wait for the one that
    /// makes them.
    #[boxed]
    pub(crate) async fn node_checks(&self, call: &Call) -> Vec<v1::Check> {
        let mut last = self.node_checks.lock().await;
        if let Some((made, checks)) = &*last
            && made.elapsed() < NODE_CHECKS_TTL
        {
            return checks.clone();
        }

        let checks = self.operations.check_this_node(call, false).await;
        *last = Some((Instant::now(), checks.clone()));
        checks
    }

    /// The line about the library's problems, at most [`BANNER_TTL`] old. It is the same for all admins.
    #[boxed]
    pub(crate) async fn banner(&self, admin: &Caller) -> String {
        let mut last = self.banner.lock().await;
        if let Some((made, text)) = &*last
            && made.elapsed() < BANNER_TTL
        {
            return text.clone();
        }

        let text = self
            .admin()
            .survey(admin)
            .await
            .map_or_else(|failure| failure.what, |survey| survey.status.banner);
        *last = Some((Instant::now(), text.clone()));
        text
    }

    /// Opens a video for playing, if the caller may see it. `name` is its id, a unique prefix of
    /// that, or its title. It asks the leader whether this node is up to date, and goes by this
    /// node's state if there is no quorum.
    pub async fn open(&self, caller: &Caller, name: &str) -> Result<Arc<Media>, Failure> {
        self.open_in(self.library().freshest().await, caller, name.into()).await
    }

    /// Opens a video by this node's state, for a player that asks for piece after piece.
    pub(crate) async fn open_again(
        &self,
        caller: &Caller,
        name: &str,
    ) -> Result<Arc<Media>, Failure> {
        let miss = match name.parse().map(|id| self.playing.get(id)) {
            Ok(Ok((video, media))) if self.library().local().shows(caller, &video)? => {
                return Ok(media);
            }
            Ok(Err(miss)) => Some(miss),
            _ => None,
        };

        let found = self.library().local().find_playable(caller, name)?;
        let video = Arc::new(found.video.clone());
        let media = Box::pin(self.open_found(&found)).await?;

        // A title can look like the id of another video.
        if let Some(miss) = miss
            && name.parse().ok() == Some(video.id)
        {
            self.playing.fill(miss, (video, media.clone()));
        }
        Ok(media)
    }

    /// Like [`Self::open`], but looks the video up in `state`.
    pub(crate) async fn open_in(
        &self,
        state: LibraryState,
        caller: &Caller,
        video: VideoRef<'_>,
    ) -> Result<Arc<Media>, Failure> {
        self.open_found(&state.find_playable(caller, video)?).await
    }

    /// Opens a video that was already looked up. All callers share the cache, so this takes only a
    /// video whose caller was checked.
    pub(crate) async fn open_found(&self, found: &PlayableVideo) -> Result<Arc<Media>, Failure> {
        let id = found.video.id;
        let asset = &found.asset;

        let key = MediaKey {
            video: id,
            asset: asset.id,
            version: asset.version,
            tracks: asset.tracks.len(),
            unfinished_bytes: (!asset.is_finished()).then(|| asset.track_bytes()),
            chapters: found.video.facts.chapters.len(),
            is_damaged: asset.damaged,
        };
        let load = async {
            tokio::task::block_in_place(|| {
                Media::open(self.library(), &self.operations.node.reader, found)
            })
        };
        self.media.try_get_with(key, Box::pin(load)).await.map_err(Arc::unwrap_or_clone)
    }

    /// A body of this length, which counts as served of `media`. A failure of its first chunk is
    /// still a response; a later one breaks the connection.
    pub async fn send(
        &self,
        media: &Media,
        length: u64,
        mut bytes: ByteStream,
    ) -> Result<Response, Failure> {
        let first = bytes.try_next().await?;

        let video = media.manifest().id;
        let usage = self.library().usage.clone();
        let of_video = self.served_bytes.counter_of(video);
        let of_all = self.all_served_bytes.clone();
        let body = stream::iter(first.map(Ok)).chain(bytes).inspect_ok(move |bytes| {
            of_video.fetch_add(bytes.len() as u64, Relaxed);
            of_all.fetch_add(bytes.len() as u64, Relaxed);
            usage.add_served(video, bytes.len() as u64);
        });
        Ok(([(header::CONTENT_LENGTH, length)], Body::from_stream(body)).into_response())
    }

    pub fn metrics(&self, to: &mut Metrics) {
        let served = self.all_served_bytes.load(Relaxed);
        let fetched = self.operations.node.reader.fetched_bytes();
        let cached = self.operations.node.reader.cached_bytes()
            + self.operations.node.thumbnails.pictures.cached_bytes()
            + self.media.weighted_size();

        to.total("gateway_served_bytes_total", "Video bytes sent to players.", served);
        to.total("gateway_fetched_bytes_total", "Chunk bytes fetched on cache misses.", fetched);
        to.total("gateway_cache_bytes", "Bytes in the cache.", cached);
    }
}
