//! Lets ffmpeg read the original of a stored video. It is read from chunks as ffmpeg asks for them,
//! so a worker needs no room for it.

use std::sync::{
    Arc, OnceLock,
    atomic::{AtomicU64, Ordering::Relaxed},
};

use bytes::{Bytes, BytesMut};
use futures::FutureExt;
use tokio::task::block_in_place;
use tokio_util::sync::CancellationToken;
use vs_core::{
    error::{ErrorCode, Failure},
    id::AssetId,
    manifest::ORIGINAL_TRACK,
};
use vsd_cluster::DaemonHost;
use vsd_core_media::{
    encode::reprocess::{Originals, StoredOriginal},
    upload::{
        ffmpeg_args::Excerpt,
        host::{MediaHost, ProcessError, TrackHost, UploadEvent},
        track_plan::{MediaPlan, TrackPlan},
    },
};
use vsd_core_state::meta::table::AssetRecord;

use crate::{
    ffmpeg::{
        loopback::LoopbackFile,
        runner::{Ffmpeg, FfmpegRunner},
    },
    videos::{
        reader::{NodeReader, OpenVideo},
        service::Library,
    },
};

/// What a worker of this node works with; cheap to clone.
#[derive(Clone, Debug)]
pub struct WorkerTools {
    pub host: Arc<DaemonHost>,
    pub ffmpeg: Arc<FfmpegRunner>,
    pub library: Library,
    pub reader: Arc<NodeReader>,
}

impl Originals for WorkerTools {
    type Host = OriginalHost;

    async fn open(
        &self,
        asset: &AssetRecord,
        bytes_read: Arc<AtomicU64>,
    ) -> Result<OriginalHost, Failure> {
        let chunks = Arc::new(OriginalChunks {
            video: block_in_place(|| self.library.open_asset(asset))?,
            reader: self.reader.clone(),
            bytes_read,
            failure: OnceLock::new(),
            has_failed: CancellationToken::new(),
        });

        let served = chunks.clone();
        let read_at = move |at, bytes| {
            let served = served.clone();
            async move { served.read(at, bytes).await }.boxed()
        };
        let file = LoopbackFile::serve(asset.bytes, Arc::new(read_at)).await.map_err(|error| {
            Failure::new(ErrorCode::Internal, "cannot serve the original to ffmpeg").because(error)
        })?;
        Ok(OriginalHost { tools: self.clone(), asset: asset.id, bytes: asset.bytes, chunks, file })
    }
}

/// Reads ranges of one original, and remembers the first failure.
#[derive(Debug)]
struct OriginalChunks {
    video: OpenVideo,
    reader: Arc<NodeReader>,
    bytes_read: Arc<AtomicU64>,
    failure: OnceLock<Failure>,
    has_failed: CancellationToken,
}

impl OriginalChunks {
    async fn read(&self, at: u64, bytes: usize) -> Result<Bytes, Failure> {
        self.read_chunks(at, bytes).await.inspect_err(|failure| {
            self.failure.get_or_init(|| failure.clone());
            self.has_failed.cancel();
        })
    }

    async fn read_chunks(&self, at: u64, bytes: usize) -> Result<Bytes, Failure> {
        let missing = || Failure::new(ErrorCode::NotFound, "the video has no original");
        let list = self.video.lists.get(ORIGINAL_TRACK).ok_or_else(missing)?;
        let range = at..at + bytes as u64;

        let mut read = BytesMut::with_capacity(bytes);
        for listed in &list.chunks()[list.covering(&range)] {
            let chunk = self.reader.chunk(&self.video, listed).await?;
            read.extend_from_slice(&chunk[listed.overlap(&range)]);
        }
        self.bytes_read.fetch_add(read.len() as u64, Relaxed);
        Ok(read.freeze())
    }
}

/// Connects the reprocessing of one asset to this node.
#[derive(Debug)]
pub struct OriginalHost {
    tools: WorkerTools,
    asset: AssetId,
    bytes: u64,
    chunks: Arc<OriginalChunks>,
    file: LoopbackFile,
}

impl StoredOriginal for OriginalHost {
    fn read_failure(&self) -> Option<Failure> {
        self.chunks.failure.get().cloned()
    }
}

impl MediaHost for OriginalHost {
    type MediaProcess = Ffmpeg;

    async fn cancelled(&self) {
        self.chunks.has_failed.cancelled().await;
    }

    async fn read_file(&self, at: u64, bytes: usize) -> Result<Bytes, Failure> {
        self.chunks.read(at, bytes).await
    }

    async fn probe(&self) -> Result<MediaPlan, ProcessError> {
        self.tools.ffmpeg.probe_host(self, self.bytes, &self.file.url).await
    }

    async fn start_process(
        &self,
        plan: &MediaPlan,
        tracks: &[TrackPlan],
    ) -> Result<Ffmpeg, Failure> {
        let ffmpeg = self.tools.ffmpeg.start_pass(&self.file.url, plan, tracks).await?;
        Ok(ffmpeg.busy_while_reading(self.chunks.bytes_read.clone()))
    }

    async fn start_excerpt(&self, excerpt: Excerpt<'_>) -> Result<Ffmpeg, Failure> {
        self.tools.ffmpeg.start_excerpt(&self.file.url, excerpt).await
    }
}

impl OriginalHost {
    /// Reads the comment, description and copyright of the file, each with the name of its tag.
    pub(crate) async fn read_notes(&self) -> Result<Vec<(String, String)>, Failure> {
        self.tools.ffmpeg.read_notes(&self.file.url).await.map_err(|error| match error {
            ProcessError::NotRunnable(failure) => failure,
            ProcessError::Failed(why)
            | ProcessError::TimedOut(why)
            | ProcessError::Crashed(why)
            | ProcessError::Killed(why) => {
                Failure::new(ErrorCode::Internal, "cannot read the tags of the original")
                    .because(why)
            }
        })
    }
}

impl TrackHost for OriginalHost {
    type Node = DaemonHost;
    /// A worker does one job at a time, and a pass limits its own memory.
    type MemoryPermit = ();

    fn node(&self) -> &DaemonHost {
        &self.tools.host
    }

    async fn reserve_memory(&self, _: usize) {}

    fn on_event(&self, event: UploadEvent<'_>) {
        let asset = self.asset;
        match event {
            UploadEvent::TrackSkipped { track, why } => {
                tracing::warn!(%asset, track, why, "cannot regenerate the track")
            }
            UploadEvent::OriginalNotDerived(why) => {
                tracing::info!(%asset, %why, "the original is stored as a separate file, not rebuilt from the tracks")
            }
            UploadEvent::Progress(_) | UploadEvent::GroupAttempted(None) => {}
            event => tracing::debug!(%asset, ?event, "regenerating tracks"),
        }
    }
}
