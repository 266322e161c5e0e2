//! [`Clipper`], and what its steps share. They are in `make` and `replace`.

use std::sync::{
    Arc,
    atomic::{AtomicU64, Ordering::Relaxed},
};

use tokio::sync::{Mutex, Semaphore};
use vs_core::{
    error::{ErrorCode, Failure},
    id::{UploadId, VideoId},
    manifest::Track,
    media::kept_range::KeptRange,
};
use vs_wire::v1;
use vsd_base::{boxed, concurrency_limit::ConcurrencyLimit, metrics::Metrics};
use vsd_core_media::{
    clip::{movie::Brand, origin::OriginTags, original::OriginalCut, plan::ClipPlan},
    encode::reprocess::{Originals, StoredOriginal},
    upload::{
        host::{MediaHost, ProcessError},
        track_plan::MediaPlan,
    },
};
use vsd_core_state::{
    access::caller::Caller,
    meta::table::{AssetRecord, VideoRecord},
};

use crate::{
    encode::original::{OriginalHost, WorkerTools},
    upload::sessions::Uploader,
    videos::{media::Media, reader::NodeReader, service::Library},
};

/// How many clips a node writes at a time. Each reads as fast as the disks allow.
pub(super) const CLIPS_MAX: usize = 4;
/// How many indexes of originals a node holds at a time, to plan their cuts.
const INDEXES_MAX: usize = 2;

/// Makes the clips of one node.
#[derive(Debug)]
pub struct Clipper {
    pub(super) library: Library,
    pub(super) uploader: Uploader,
    pub(super) reader: Arc<NodeReader>,
    pub(super) running: ConcurrencyLimit<()>,
    pub(super) running_uploads: ConcurrencyLimit<UploadId>,
    /// Bounds the memory for the indexes of originals, which dry runs read too.
    pub(super) index_turns: Semaphore,
    /// Held while the packs of a video are replaced by others.
    pub(super) repacking: Mutex<()>,
    pub(super) clips_made: AtomicU64,
    pub(super) contents_replaced: AtomicU64,
}

/// The video that a clip is cut from, as it was when the clip was planned.
#[derive(Debug)]
pub(super) struct ClipSource {
    pub(super) video: VideoRecord,
    pub(super) asset: AssetRecord,
    pub(super) media: Arc<Media>,
    pub(super) frames: FrameSource,
    /// What the uploaded file has, and the clip does not.
    pub(super) losses: Vec<String>,
    /// What the user is told of the place, the camera and the kept files.
    pub(super) notices: Vec<String>,
}

/// Where the frames of a clip come from.
#[derive(Debug)]
pub(super) enum FrameSource {
    Stored {
        plan: ClipPlan,
        origin: OriginTags,
    },
    /// `audio` are the stored tracks of the audio streams that the cut has.
    Original {
        cut: OriginalCut,
        audio: Vec<Track>,
    },
}

impl FrameSource {
    pub(super) fn kept(&self) -> KeptRange {
        match self {
            Self::Stored { plan, .. } => plan.kept,
            Self::Original { cut, .. } => cut.kept,
        }
    }

    pub(super) fn brand(&self) -> Brand {
        match self {
            Self::Stored { .. } => Brand::Mp4,
            Self::Original { cut, .. } => cut.brand,
        }
    }
}

impl Clipper {
    pub fn new(library: Library, reader: Arc<NodeReader>, uploader: Uploader) -> Arc<Self> {
        Arc::new(Self {
            library,
            uploader,
            reader,
            running: ConcurrencyLimit::new(CLIPS_MAX),
            running_uploads: ConcurrencyLimit::new(1),
            index_turns: Semaphore::new(INDEXES_MAX),
            repacking: Mutex::default(),
            clips_made: 0.into(),
            contents_replaced: 0.into(),
        })
    }

    pub(super) async fn describe(
        &self,
        caller: &Caller,
        id: VideoId,
    ) -> Result<Option<v1::Video>, Failure> {
        Ok(self.library.detail(caller, &id.to_string(), v1::Consistency::Linearizable).await?.video)
    }

    /// Probes the stored file of an asset. Returns `None` if it has none, or ffprobe does not understand it.
    #[boxed]
    pub(super) async fn probe_original(
        &self,
        asset: &AssetRecord,
    ) -> Result<Option<MediaPlan>, Failure> {
        if asset.original().is_none() {
            return Ok(None);
        }

        let original = self.open_original(asset).await?;
        let probed = original.probe().await;
        if let Some(failure) = original.read_failure() {
            return Err(failure);
        }
        match probed {
            Ok(plan) => Ok(Some(plan)),
            Err(ProcessError::Failed(_)) => Ok(None),
            Err(ProcessError::NotRunnable(failure)) => Err(failure),
            Err(
                ProcessError::Crashed(why)
                | ProcessError::Killed(why)
                | ProcessError::TimedOut(why),
            ) => Err(Failure::new(ErrorCode::Internal, why)),
        }
    }

    pub(super) async fn open_original(&self, asset: &AssetRecord) -> Result<OriginalHost, Failure> {
        let tools = WorkerTools {
            host: self.uploader.options().host.clone(),
            ffmpeg: Arc::new(self.uploader.ffmpeg()),
            library: self.library.clone(),
            reader: self.reader.clone(),
        };
        tools.open(asset, Arc::default()).await
    }

    pub fn metrics(&self, to: &mut Metrics) {
        to.total(
            "clips_made_total",
            "Clips that this node has cut.",
            self.clips_made.load(Relaxed),
        );
        to.total(
            "contents_replaced_total",
            "Videos that this node has trimmed in place, or whose file it has replaced.",
            self.contents_replaced.load(Relaxed),
        );
    }
}
