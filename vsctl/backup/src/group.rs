//! Puts short videos into groups that are copied at the same time, so that they share their round trips and their syncs.
//!
//! A long video is always copied alone, because a spinning disk is fastest with one writer.

use std::{collections::HashSet, sync::Arc};

use futures::{StreamExt, future::join_all, stream::FuturesOrdered};
use vs_client::{read::reader::VideoReader, rpc};
use vs_core::{error::Failure, hash::Hash, id::VideoId, manifest::ORIGINAL_TRACK, text::counted};
use vs_wire::v1;
use vsctl_base::{context::Context, ui::ProgressReporter};

use crate::format::of_manifest::needed_tracks;

/// As many as the chunk client keeps idle connections.
const GROUP_VIDEOS_MAX: usize = 16;
/// As much as one download has in flight, so that a group needs no faster link than a single video.
const GROUP_BYTES_MAX: u64 = 8 << 20;

/// Whether a copy of a video includes its views by day.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum ViewHistory {
    Included,
    Omitted,
}

/// What the library says of a video that is about to be copied.
#[derive(Debug)]
pub(crate) struct LoadedVideo {
    pub(crate) reader: Arc<VideoReader>,
    pub(crate) detail: v1::VideoDetail,
}

impl LoadedVideo {
    pub(crate) async fn load(
        id: VideoId,
        view_history: ViewHistory,
        context: &Context,
    ) -> Result<Self, Failure> {
        let manifest = context.load_manifest(&id.to_string()).await?;
        let request = v1::GetVideoRequest {
            video: id.to_string(),
            consistency: context.consistency(),
            with_view_history: view_history == ViewHistory::Included,
            ..Default::default()
        };
        let detail = context.query(request, rpc!(meta.get_video)).await?;

        let reader = Arc::new(VideoReader::new(manifest, context.connection.stale.value));
        Ok(Self { reader, detail })
    }

    /// The hash and the length of each file that a copy needs. `None` if the video is damaged or has no original, since
    /// such a copy prints warnings and needs temporary files.
    fn plain_files(&self) -> Option<Vec<(Hash, u64)>> {
        let manifest = self.reader.manifest();
        if manifest.video.damaged || manifest.track(ORIGINAL_TRACK).is_none() {
            return None;
        }
        Some(Vec::from_iter(needed_tracks(&manifest, true).iter().map(|it| (it.sha256, it.bytes))))
    }
}

/// Loads one group after another.
#[derive(Debug)]
pub(crate) struct GroupLoader {
    view_history: ViewHistory,
    /// How many videos are loaded for the next group. Those that do not fit are loaded again later, so that no
    /// manifest grows old while long videos are copied.
    lookahead: usize,
}

impl GroupLoader {
    pub(crate) fn new(view_history: ViewHistory) -> Self {
        Self { view_history, lookahead: GROUP_VIDEOS_MAX }
    }

    /// Loads the first of these videos, and as many of the following ones as fit into its group.
    pub(crate) async fn next_group(
        &mut self,
        ids: impl Iterator<Item = VideoId>,
        context: &Context,
    ) -> Vec<Result<LoadedVideo, Failure>> {
        let load = |id| LoadedVideo::load(id, self.view_history, context);
        let mut group = join_all(Vec::from_iter(ids.take(self.lookahead).map(load))).await;

        let length = group_length(group.iter().map(|it| it.as_ref().ok()?.plain_files()));
        group.truncate(length);
        self.lookahead = (2 * length).min(GROUP_VIDEOS_MAX);
        group
    }
}

/// How many of these videos, each given by its files, belong into one group. No two of them share a file.
fn group_length(videos: impl Iterator<Item = Option<Vec<(Hash, u64)>>>) -> usize {
    let mut hashes = HashSet::new();
    let mut group_bytes = 0;
    let mut length = 0;
    for files in videos.map_while(|files| files) {
        group_bytes += files.iter().map(|(_, bytes)| bytes).sum::<u64>();
        if group_bytes > GROUP_BYTES_MAX || files.iter().any(|(hash, _)| hashes.contains(hash)) {
            break;
        }
        hashes.extend(files.into_iter().map(|(hash, _)| hash));
        length += 1;
    }
    length.max(1)
}

/// Returns the reporter for the downloads of a group of this length. Several videos get one bar from [`copy_together`].
pub(crate) fn reporter_for(videos: usize, context: &Context) -> ProgressReporter {
    if videos == 1 { context.ui.progress_reporter() } else { ProgressReporter::hidden() }
}

/// Runs the copies of a group at the same time, and returns their results in order.
pub(crate) async fn copy_together<F: Future>(copies: Vec<F>, context: &Context) -> Vec<F::Output> {
    let total = copies.len();
    let reporter =
        if total == 1 { ProgressReporter::hidden() } else { context.ui.progress_reporter() };
    let name = counted(total, "video");
    let task = reporter.task(&name);
    task.start_stage("fetching", &name, 0, total as u64, "videos");

    let mut running = FuturesOrdered::from_iter(copies);
    let mut results = Vec::new();
    while let Some(result) = running.next().await {
        results.push(result);
        task.set(results.len() as u64, total as u64);
    }
    results
}

#[cfg(test)]
mod tests {
    use super::*;

    fn video(content: u8, mebibytes: u64) -> Option<Vec<(Hash, u64)>> {
        Some(vec![(Hash::of(&[content]), mebibytes << 20)])
    }

    #[test]
    fn a_group_ends_before_a_video_that_is_long_unusual_or_shares_a_file() {
        let length_with = |third| group_length([video(1, 2), video(2, 2), third].into_iter());
        assert_eq!([video(3, 4), video(3, 5), None, video(1, 2)].map(length_with), [3, 2, 2, 2]);
    }

    #[test]
    fn a_long_or_unusual_video_is_a_group_of_its_own() {
        let length_with = |first| group_length([first, video(2, 1)].into_iter());
        assert_eq!([video(1, 100), None].map(length_with), [1, 1]);
    }
}
