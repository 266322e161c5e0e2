//! [`Library`], which the other files of this folder give its operations.

use std::sync::{
    Arc,
    atomic::{AtomicU64, Ordering::Relaxed},
};

use jiff::{Timestamp, tz::TimeZone};
use vs_core::{error::Failure, id::VideoId};
use vsd_base::{boxed, config::NodeConfig, metrics::Metrics};
use vsd_cluster::DaemonHost;
use vsd_meta::Meta;

use super::{
    piece_waits::PieceWaits, playbacks::Playbacks, positions::Positions, views::ViewCounter,
    watch_time::WatchTime,
};

/// The videos of the cluster, as this node serves them. It needs no storage of its own, and is
/// cheap to clone.
#[derive(Clone, Debug)]
pub struct Library {
    pub(super) meta: Meta,
    /// Writes the chunks of subtitles and posters that are added later.
    pub(super) host: Arc<DaemonHost>,
    views: ViewCounter,
    time_zone: TimeZone,
    pub positions: Arc<Positions>,
    pub watch_time: Arc<WatchTime>,
    pub playbacks: Arc<Playbacks>,
    pub piece_waits: Arc<PieceWaits>,
    pub(super) playlist_changes: Arc<AtomicU64>,
}

impl Library {
    pub fn start(meta: Meta, host: Arc<DaemonHost>, config: &NodeConfig) -> Self {
        let positions = Arc::new(Positions::new(meta.clone()));
        Self {
            positions,
            watch_time: Arc::new(WatchTime::new(meta.clone())),
            piece_waits: Arc::default(),
            playbacks: Arc::default(),
            playlist_changes: Arc::default(),
            views: ViewCounter::start(meta.clone()),
            time_zone: config.time_zone().unwrap_or(TimeZone::UTC),
            meta,
            host,
        }
    }

    pub fn metrics(&self, to: &mut Metrics) {
        self.positions.metrics(to);
        to.total(
            "playlist_changes_total",
            "Changes of playlists that this node has made.",
            self.playlist_changes.load(Relaxed),
        );
    }

    /// How far the clocks of the library's time zone were ahead of UTC at a wall time.
    #[must_use]
    pub fn zone_offset_minutes(&self, at_ms: u64) -> i16 {
        let at = i64::try_from(at_ms).ok().and_then(|ms| Timestamp::from_millisecond(ms).ok());
        let seconds = at.map_or(0, |at| self.time_zone.to_offset(at).seconds());
        i16::try_from(seconds / 60).unwrap_or(0)
    }

    /// Counts a view, and returns once that is committed. The answer is the same for an unknown
    /// video, so it tells nothing about those of other accounts.
    #[boxed]
    pub async fn count_view(&self, video: VideoId) -> Result<(), Failure> {
        self.views.count(video).await
    }

    /// Counts a view without waiting for the commit, which can take a second.
    pub fn count_view_later(&self, video: VideoId) -> Result<(), Failure> {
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
