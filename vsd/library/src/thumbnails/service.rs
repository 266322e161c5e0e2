//! Finds the thumbnail of a video, and makes those of new videos ahead of time.

use std::{
    collections::{BTreeSet, HashMap},
    sync::{
        Arc,
        atomic::{AtomicU64, Ordering::Relaxed},
    },
    time::{Duration, Instant},
};

use bytes::Bytes;
use futures::{StreamExt, stream};
use tokio::task::block_in_place;
use vs_client::connect::{Client, channel::call};
use vs_core::{
    error::Failure,
    hash::Hash,
    id::{AssetId, VideoId},
    manifest::{POSTER_TRACK, Track, TrackKind},
};
use vs_library::artwork::{Artwork, PictureRole};
use vs_wire::v1;
use vsd_base::{boxed, metrics::Metrics};
use vsd_core_media::packaging::{
    presentation::track_version,
    thumbnails::{BACKDROP_SIDE_MAX, POSTER_REVISION, POSTER_SIDE_MAX},
};
use vsd_core_state::{
    access::caller::Caller,
    meta::table::{IngestStatus, Role},
};
use vsd_meta::Meta;

use super::pictures::{PROCESSES_MAX, Pictures, no_picture};
use crate::{
    asset_files::AssetFiles,
    videos::{lookup::PlayableVideo, media::Media, reader::NodeReader, service::Library},
};

const CONNECT_TIMEOUT: Duration = Duration::from_secs(1);
const WORKER_TIMEOUT: Duration = Duration::from_secs(10);
/// A large library is searched so seldom that this many times as long is spent waiting.
const IDLE_PER_SCAN: u32 = 500;
const IDLE_MAX: Duration = Duration::from_secs(30);
/// How many thumbnails may wait for a batch of uploads to end.
const POSTPONED_MAX: usize = 10_000;
/// The most thumbnails of one run of ffmpeg, which holds a decoder for each.
const RUN_VIDEOS_MAX: usize = 8;
/// A batch counts as running for this long after its last video, if further uploads are open.
const BATCH_GAP_MAX: Duration = Duration::from_secs(60);

/// The thumbnails of one node.
#[derive(Debug)]
pub struct Thumbnails {
    pub pictures: Pictures,
    files: AssetFiles,
    meta: Meta,
    library: Library,
    reader: Arc<NodeReader>,
    made: AtomicU64,
}

/// The poster or the still that was uploaded, or else the video track to make one of.
pub fn source_of(found: &PlayableVideo) -> Result<&Track, Failure> {
    let asset = &found.asset;
    let uploaded = asset.picture(POSTER_TRACK).or(asset.picture(Artwork::Thumb.track_name()));
    uploaded.or(asset.video_track()).ok_or_else(no_picture)
}

/// The uploaded picture that suits this role best, or else the video track to make one of.
pub fn source_for(found: &PlayableVideo, role: PictureRole) -> Result<&Track, Failure> {
    let asset = &found.asset;
    let names = role.track_names(found.video.naming().kind);
    let uploaded = names.into_iter().find_map(|name| asset.picture(name));
    uploaded.or(asset.video_track()).map_or_else(|| source_of(found), Ok)
}

/// Changes whenever the thumbnail of this source would.
pub fn version_of(source: &Track) -> String {
    format!("{}-{POSTER_REVISION}", track_version(source))
}

impl Thumbnails {
    pub fn new(
        meta: Meta,
        library: Library,
        reader: Arc<NodeReader>,
        pictures: Pictures,
        files: AssetFiles,
    ) -> Self {
        Self { pictures, files, meta, library, reader, made: 0.into() }
    }

    /// The thumbnail of a video, as a JPEG.
    #[boxed]
    pub async fn get(&self, found: &PlayableVideo) -> Result<Bytes, Failure> {
        let asset = found.asset.id;
        let version = version_of(source_of(found)?);
        if let Some(jpeg) = block_in_place(|| self.files.read(asset, &version)) {
            return Ok(jpeg);
        }

        match Box::pin(self.ask_worker(found)).await {
            Some(fetched) if fetched.version == version => {
                self.keep(asset, &version, &fetched.jpeg);
                Ok(fetched.jpeg.into())
            }
            _ => self.make(found).await,
        }
    }

    /// A picture for this role, as a JPEG. Unless it is the thumbnail, it is kept only in memory.
    #[boxed]
    pub async fn picture(
        &self,
        found: &PlayableVideo,
        role: PictureRole,
    ) -> Result<Bytes, Failure> {
        self.picture_of(found, source_for(found, role)?, role).await
    }

    /// Returns a JPEG for this role, made from the video's track `source`.
    #[boxed]
    pub async fn picture_of(
        &self,
        found: &PlayableVideo,
        source: &Track,
        role: PictureRole,
    ) -> Result<Bytes, Failure> {
        let is_large = role == PictureRole::Backdrop && source.kind == TrackKind::Poster;
        if !is_large && source.name == source_of(found)?.name {
            return self.get(found).await;
        }

        let media = block_in_place(|| Media::open(&self.library, &self.reader, found))?;
        let side_max = if is_large { BACKDROP_SIDE_MAX } else { POSTER_SIDE_MAX };
        match Box::pin(self.pictures.thumbnail(&media, source, side_max)).await {
            Ok(jpeg) => Ok(jpeg),
            // A gateway without ffmpeg still gets the thumbnail from a worker.
            Err(failure) if !failure.code.is_retryable() => self.get(found).await,
            Err(failure) => Err(failure),
        }
    }

    /// The thumbnail as a worker gives it. This asks no other node, so two cannot wait for each other.
    #[boxed]
    pub async fn own(&self, caller: &Caller, video: &str) -> Result<v1::Thumbnail, Failure> {
        let found = self.library.local().find_playable(caller, video)?;
        let version = version_of(source_of(&found)?);

        let jpeg = match block_in_place(|| self.files.read(found.asset.id, &version)) {
            Some(jpeg) => jpeg,
            None => self.make(&found).await?,
        };
        Ok(v1::Thumbnail { jpeg: jpeg.into(), version })
    }

    async fn ask_worker(&self, found: &PlayableVideo) -> Option<v1::Thumbnail> {
        let cluster = self.meta.cluster_state();
        let worker = worker_for(found.asset.id, &cluster.nodes)?;
        if worker.id == self.meta.node().0 || !worker.status().is_up() {
            return None;
        }

        let addrs = std::slice::from_ref(&worker.addr);
        let client = Client::connect(self.meta.connector(), addrs, CONNECT_TIMEOUT).await.ok()?;
        let request = v1::GetThumbnailRequest { video: found.video.id.to_string() };
        call(WORKER_TIMEOUT, client.library().get_thumbnail(request)).await.ok()
    }

    async fn make(&self, found: &PlayableVideo) -> Result<Bytes, Failure> {
        let source = source_of(found)?;
        let media = block_in_place(|| Media::open(&self.library, &self.reader, found))?;
        let jpeg = Box::pin(self.pictures.thumbnail(&media, source, POSTER_SIDE_MAX)).await?;

        self.keep(found.asset.id, &version_of(source), &jpeg);
        self.made.fetch_add(1, Relaxed);
        Ok(jpeg)
    }

    /// A full disk must not keep a page from showing the picture.
    fn keep(&self, asset: AssetId, version: &str, jpeg: &[u8]) {
        if let Err(error) = block_in_place(|| self.files.write(asset, version, jpeg)) {
            tracing::warn!(%asset, %error, "cannot cache a thumbnail");
        }
    }

    /// Makes this node's share of the thumbnails, and deletes those of purged videos, for ever.
    #[boxed]
    pub async fn run(self: Arc<Self>) {
        let pause_min = self.meta.timing().thumbnail_scan;
        let mut pause = pause_min;
        let mut seen = self.files.kept();
        let mut postponed = Vec::new();
        let mut last_new = Instant::now();
        loop {
            self.meta.poller().sleep(pause).await;
            let began = Instant::now();
            let new = self.scan(&mut seen).await;
            pause = (began.elapsed() * IDLE_PER_SCAN).min(IDLE_MAX).max(pause_min);

            if !new.is_empty() {
                last_new = began;
            }
            postponed.splice(..0, new);

            // While videos keep coming, their uploads need the processor. A page still gets the thumbnails that it shows.
            let may_wait = (1..POSTPONED_MAX).contains(&postponed.len());
            if may_wait && last_new.elapsed() < BATCH_GAP_MAX && self.has_open_uploads().await {
                continue;
            }

            let videos = std::mem::take(&mut postponed);
            let runs =
                Vec::from_iter(videos.chunks(RUN_VIDEOS_MAX).map(|it| self.make_missing(it)));
            stream::iter(runs).buffer_unordered(PROCESSES_MAX).count().await;
        }
    }

    /// Makes the missing thumbnails of these videos. One that fails here is tried again when somebody asks for it.
    async fn make_missing(&self, videos: &[VideoId]) {
        let caller = Caller::Node(self.meta.node());

        // A file that takes ffmpeg over must not get to see the frames of another owner.
        let mut by_owner = HashMap::<_, Vec<_>>::new();
        for video in videos {
            if let Ok(found) = self.library.local().find_playable(&caller, &video.to_string())
                && let Ok(source) = source_of(&found)
                && source.kind == TrackKind::Video
                && block_in_place(|| self.files.read(found.asset.id, &version_of(source))).is_none()
            {
                by_owner.entry(found.video.access.owner).or_default().push(found);
            }
        }
        for videos in by_owner.into_values().filter(|videos| videos.len() > 1) {
            if let Err(failure) = Box::pin(self.make_together(&videos)).await {
                tracing::debug!(%failure, "cannot make several thumbnails in one run");
            }
        }

        for video in videos {
            if let Err(failure) = self.own(&caller, &video.to_string()).await {
                tracing::debug!(%video, %failure, "cannot make a thumbnail");
            }
        }
    }

    async fn make_together(&self, videos: &[PlayableVideo]) -> Result<(), Failure> {
        let open = |found| Media::open(&self.library, &self.reader, found);
        let media = block_in_place(|| videos.iter().map(open).collect::<Result<Vec<_>, _>>())?;

        for (found, jpeg) in videos.iter().zip(self.pictures.thumbnails(&media).await?) {
            let Some(jpeg) = jpeg else { continue };
            self.keep(found.asset.id, &version_of(source_of(found)?), &jpeg);
            self.made.fetch_add(1, Relaxed);
        }
        Ok(())
    }

    async fn has_open_uploads(&self) -> bool {
        self.meta.catalog().await.is_ok_and(|(_, catalog)| catalog.has_open_uploads())
    }

    /// Deletes what no asset needs. Returns this worker's videos that were not `seen`, newest first.
    async fn scan(&self, seen: &mut BTreeSet<AssetId>) -> Vec<VideoId> {
        // The files are listed first, so that each is older than the catalog.
        let mut unneeded = self.files.kept();
        let Ok((_, catalog)) = self.meta.catalog().await else { return Vec::new() };
        let nodes = self.meta.cluster_state().nodes;

        block_in_place(|| {
            let is_ready =
                |id| catalog.asset(id).is_some_and(|it| it.status == IngestStatus::Ready);
            let is_own = |id| worker_for(id, &nodes).is_some_and(|it| it.id == self.meta.node().0);
            let mut new = Vec::new();
            for video in catalog.videos().filter(|video| video.trashed_at.is_none()) {
                if is_ready(video.asset) && seen.insert(video.asset) && is_own(video.asset) {
                    new.push(video.id);
                }
            }

            unneeded.retain(|asset| catalog.asset(*asset).is_none());
            drop(catalog);
            unneeded.into_iter().for_each(|asset| self.files.remove(asset));
            new
        })
    }

    pub fn metrics(&self, to: &mut Metrics) {
        let made = self.made.load(Relaxed);
        to.total("thumbnails_made_total", "Thumbnails that this node has made.", made);
    }
}

/// By rendezvous hashing, so that a new worker takes over only its own share. One that is down keeps
/// its share.
fn worker_for(asset: AssetId, nodes: &[v1::NodeInfo]) -> Option<&v1::NodeInfo> {
    let workers = nodes.iter().filter(|node| node.has_role(Role::Worker) && !node.is_removed());
    workers.max_by_key(|node| Hash::of([asset.0, node.id].map(u64::to_le_bytes).as_flattened()))
}
