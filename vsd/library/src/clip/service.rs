//! [`Clipper`], and what its steps share. They are in `make` and `replace`.

use std::sync::{
    Arc,
    atomic::{AtomicU64, Ordering::Relaxed},
};

use vs_core::{
    error::Failure,
    id::{UploadId, VideoId},
};
use vs_wire::v1;
use vsd_base::{concurrency_limit::ConcurrencyLimit, metrics::Metrics};
use vsd_core_media::clip::plan::ClipPlan;
use vsd_core_state::{
    access::caller::Caller,
    meta::table::{AssetRecord, VideoRecord},
};

use crate::{
    upload::sessions::Uploader,
    videos::{media::Media, reader::NodeReader, service::Library},
};

/// How many clips a node writes at a time. Each reads as fast as the disks allow.
pub(super) const CLIPS_MAX: usize = 4;

/// Makes the clips of one node.
#[derive(Debug)]
pub struct Clipper {
    pub(super) library: Library,
    pub(super) uploader: Uploader,
    pub(super) reader: Arc<NodeReader>,
    pub(super) running: ConcurrencyLimit<()>,
    pub(super) running_uploads: ConcurrencyLimit<UploadId>,
    pub(super) clips_made: AtomicU64,
    pub(super) contents_replaced: AtomicU64,
}

/// The video that a clip is cut from, as it was when the clip was planned.
#[derive(Debug)]
pub(super) struct ClipSource {
    pub(super) video: VideoRecord,
    pub(super) asset: AssetRecord,
    pub(super) media: Arc<Media>,
    pub(super) plan: ClipPlan,
}

impl Clipper {
    pub fn new(library: Library, reader: Arc<NodeReader>, uploader: Uploader) -> Arc<Self> {
        Arc::new(Self {
            library,
            uploader,
            reader,
            running: ConcurrencyLimit::new(CLIPS_MAX),
            running_uploads: ConcurrencyLimit::new(1),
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

    pub fn metrics(&self, to: &mut Metrics) {
        to.total(
            "clips_made_total",
            "Clips that this node has cut.",
            self.clips_made.load(Relaxed),
        );
        to.total(
            "contents_replaced_total",
            "Videos that this node has trimmed in place, or given another file.",
            self.contents_replaced.load(Relaxed),
        );
    }
}
