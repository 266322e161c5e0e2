//! What the gRPC services answer from, and how they find a video.

use std::sync::Arc;

use tokio::sync::watch;
use vs_core::{
    error::{ErrorCode, Failure},
    id::{AssetId, NodeId, VideoId},
    limit::PAGE_ITEMS_MAX,
};
use vs_wire::v1;
use vsd_core::access::{caller::Caller, routes::Need};
use vsd_core::meta::{
    VideoMatch, View,
    table::{AssetRecord, IngestStatus, Scope, VideoRecord},
};

use super::views::ViewCounter;
use crate::{
    caller::this_request,
    maintenance::service::MaintenanceService,
    meta::{StateRead, handle::Meta},
    repair::service::RepairService,
    rpc::internal_error,
    storage::store::ChunkStore,
    upload::sessions::Uploader,
};

/// What the services answer from; cheap to clone.
#[derive(Clone, Debug)]
pub(crate) struct Services {
    pub(crate) meta: Meta,
    pub(crate) store: Arc<ChunkStore>,
    pub(crate) maintenance: MaintenanceService,
    pub(crate) repair: RepairService,
    pub(crate) views: ViewCounter,
    pub(crate) uploader: Uploader,
    pub(crate) node: NodeId,
    pub(crate) started_ms: u64,
    /// True once the daemon stops: streams end, or they would keep their connections open.
    pub(crate) shutdown: watch::Receiver<bool>,
}

impl Services {
    /// The state, as fresh as asked for; with its age where it may be stale.
    pub(crate) async fn state(
        &self,
        consistency: v1::Consistency,
    ) -> Result<(StateRead, Option<u64>), Failure> {
        match consistency {
            v1::Consistency::Linearizable => Ok((self.meta.read().await?, None)),
            v1::Consistency::Stale => {
                let stale = self.meta.stale();
                Ok((stale.state, Some(stale.age_ms)))
            }
        }
    }
}

/// The status of a video that is not in the trash.
pub(crate) fn video_status(status: &IngestStatus) -> v1::VideoStatus {
    match status {
        IngestStatus::Uploading => v1::VideoStatus::Uploading,
        IngestStatus::Processing => v1::VideoStatus::Processing,
        IngestStatus::Ready => v1::VideoStatus::Ready,
        IngestStatus::Failed { .. } => v1::VideoStatus::Failed,
    }
}

pub(crate) fn asset_of(view: &View<'_>, record: &VideoRecord) -> Result<AssetRecord, Failure> {
    let asset = view.asset(record.asset).map_err(internal_error)?;
    asset.ok_or_else(|| {
        Failure::new(ErrorCode::Internal, format!("video {} has no asset", record.id))
    })
}

/// The video with this id, prefix of an id, or title, among those that the caller may see.
pub(crate) fn find_video(view: &View<'_>, text: &str) -> Result<VideoRecord, Failure> {
    // any other name than a whole id may need a scan of all videos
    let request = this_request();
    let resolve = || view.resolve_among(text, |video| request.caller.may_see(video));
    let found = if text.parse::<VideoId>().is_ok() {
        resolve()
    } else {
        tokio::task::block_in_place(resolve)
    };
    match found.map_err(internal_error)? {
        VideoMatch::One(record) => Ok(*record),
        VideoMatch::None => {
            Err(Failure::new(ErrorCode::NotFound, format!("no video `{text}`")).hint("vsctl ls"))
        }
        VideoMatch::Ambiguous(candidates) => {
            let failure =
                Failure::new(ErrorCode::Ambiguous, format!("`{text}` names more than one video"))
                    .hint("give more characters of the id");
            Err(candidates.iter().fold(failure, |failure, video| {
                failure.because(format!("{}  {}", video.id, video.title))
            }))
        }
    }
}

/// The same for a video that is to be changed.
pub(crate) fn find_own_video(view: &View<'_>, text: &str) -> Result<VideoRecord, Failure> {
    let (video, caller) = (find_video(view, text)?, &this_request().caller);
    caller.require(Need::Scope(Scope::Upload))?;
    let denied = || {
        Failure::new(ErrorCode::Denied, "an uploader changes only what it has uploaded")
            .hint("ask an operator")
    };
    caller.may_change(&video.access).then_some(video).ok_or_else(denied)
}

/// The same for a change of its tracks or its redundancy, which videos of the same file share.
pub(crate) fn find_own_content(view: &View<'_>, text: &str) -> Result<VideoRecord, Failure> {
    let video = find_own_video(view, text)?;
    let sharing = view.videos_of(video.asset, PAGE_ITEMS_MAX).map_err(internal_error)?;
    let denied = || {
        Failure::new(ErrorCode::Denied, "a video of another account has the same content")
            .hint("ask an operator")
    };
    sharing
        .iter()
        .all(|other| this_request().caller.may_change(&other.access))
        .then_some(video)
        .ok_or_else(denied)
}

/// Whether a caller may see a video with this content.
pub(crate) fn may_read_asset(
    caller: &Caller,
    view: &View<'_>,
    asset: AssetId,
) -> Result<bool, Failure> {
    Ok(caller.has(Scope::Operate)
        || view
            .videos_of(asset, PAGE_ITEMS_MAX)
            .map_err(internal_error)?
            .iter()
            .any(|video| caller.may_see(video)))
}
