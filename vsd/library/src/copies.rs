//! Hands what was watched from one copy of an episode or a film to the others.

use vs_core::{error::Failure, id::VideoId};
use vs_library::{SOURCE_ID_TAG, naming::VideoKind};
use vsd_base::boxed;
use vsd_core_state::meta::{
    LibraryCommand,
    table::{Progress, VideoRecord, ViewerId, watching::PROGRESS_BATCH_MAX},
};
use vsd_meta::Meta;

/// Most videos are clips, and for those the catalog need not be asked.
pub(crate) fn may_have_copies<'a>(
    kind: VideoKind,
    mut tag_keys: impl Iterator<Item = &'a String>,
) -> bool {
    matches!(kind, VideoKind::Film | VideoKind::Episode) || tag_keys.any(|key| key == SOURCE_ID_TAG)
}

/// The other copies of a video, including those in the trash.
#[boxed]
pub(crate) async fn copies_of(meta: &Meta, video: &VideoRecord) -> Result<Vec<VideoId>, Failure> {
    if !may_have_copies(video.naming().kind, video.tags.keys()) {
        return Ok(Vec::new());
    }
    Ok(meta.catalog().await?.1.copies_of(video.id))
}

/// Gives a new video everybody's positions and marks in its copies, before the trash purges those.
#[boxed]
pub(crate) async fn inherit_progress(meta: &Meta, video: VideoId) -> Result<(), Failure> {
    let Some(record) = meta.local().view().video(video)? else { return Ok(()) };

    let mut played = Vec::new();
    for copy in copies_of(meta, &record).await? {
        played.extend(meta.local().view().progress_in(copy)?);
    }
    store_progress(meta, &played, &[video]).await
}

/// Stores positions and marks for each of these videos. Where one has later ones, those stay.
#[boxed]
pub(crate) async fn store_progress(
    meta: &Meta,
    played: &[(ViewerId, Progress)],
    videos: &[VideoId],
) -> Result<(), Failure> {
    let mut reports = Vec::new();
    for &(viewer, progress) in played {
        reports.extend(videos.iter().map(|video| (viewer, *video, progress)));
    }

    for batch in reports.chunks(PROGRESS_BATCH_MAX) {
        meta.change_as_node(LibraryCommand::ProgressPut { reports: batch.to_vec() }).await?;
    }
    Ok(())
}
