//! [`Library`], which the other files of this folder give its operations.

use std::sync::Arc;

use vs_core::{error::Failure, id::VideoId};
use vsd_base::boxed;
use vsd_cluster::DaemonHost;
use vsd_meta::Meta;

use super::{
    piece_waits::PieceWaits, positions::Positions, views::ViewCounter, watch_time::WatchTime,
};

/// The videos of the cluster, as this node serves them. It needs no storage of its own, and is
/// cheap to clone.
#[derive(Clone, Debug)]
pub struct Library {
    pub(super) meta: Meta,
    /// Writes the chunks of subtitles and posters that are added later.
    pub(super) host: Arc<DaemonHost>,
    views: ViewCounter,
    pub positions: Arc<Positions>,
    pub watch_time: Arc<WatchTime>,
    pub piece_waits: Arc<PieceWaits>,
}

impl Library {
    pub fn start(meta: Meta, host: Arc<DaemonHost>) -> Self {
        let positions = Arc::new(Positions::new(meta.clone()));
        Self {
            positions,
            watch_time: Arc::new(WatchTime::new(meta.clone())),
            piece_waits: Arc::default(),
            views: ViewCounter::start(meta.clone()),
            meta,
            host,
        }
    }

    /// Counts a view, and returns once that is committed. The answer is the same for an unknown
    /// video, so it tells nothing about those of other accounts.
    #[boxed]
    pub async fn count_view(&self, video: VideoId) -> Result<(), Failure> {
        self.views.count(video).await
    }

    /// Counts a view without waiting for the commit, which can take a second.
    pub(crate) fn count_view_later(&self, video: VideoId) -> Result<(), Failure> {
        self.views.count_later(video)
    }

    /// Commits the positions, views and time watched that are only in memory.
    #[boxed]
    pub async fn commit_before_stop(&self) {
        tokio::join!(
            self.positions.commit_before_stop(),
            self.views.commit_before_stop(),
            self.watch_time.commit_before_stop()
        );
    }
}
