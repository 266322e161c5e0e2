//! [`Library`], which the other files of this folder give its operations.

use std::sync::{
    Arc,
    atomic::{AtomicU64, Ordering::Relaxed},
};

use jiff::tz::TimeZone;
use vs_core::{erased::Erased, error::Failure, id::VideoId};
use vs_library::dates::{
    calendar::CalendarDay,
    date::{Clock, DateSource, LocalDate, RecordedDate},
};
use vsd_base::{boxed, config::NodeConfig, metrics::Metrics, system::wall_ms};
use vsd_cluster::DaemonHost;
use vsd_core_state::{
    meta::table::{AssetRecord, VideoRecord},
    recorded::recorded_date,
};
use vsd_meta::Meta;

use super::{
    piece_waits::PieceWaits, playbacks::Playbacks, positions::Positions, usage::Usage,
    views::ViewCounter, zone::LibraryZone,
};

/// The videos of the cluster, as this node serves them. It needs no storage of its own, and is
/// cheap to clone.
#[derive(Clone, Debug)]
pub struct Library {
    pub(crate) meta: Meta,
    /// Writes the chunks of subtitles and posters that are added later.
    pub(super) host: Erased<DaemonHost>,
    views: ViewCounter,
    pub zone: LibraryZone,
    pub positions: Arc<Positions>,
    pub usage: Arc<Usage>,
    pub playbacks: Arc<Playbacks>,
    pub piece_waits: Arc<PieceWaits>,
    pub(super) playlist_changes: Arc<AtomicU64>,
}

impl Library {
    pub fn start(meta: Meta, host: Arc<DaemonHost>, config: &NodeConfig) -> Self {
        let positions = Arc::new(Positions::new(meta.clone()));
        Self {
            positions,
            usage: Arc::new(Usage::new(meta.clone())),
            piece_waits: Arc::default(),
            playbacks: Arc::default(),
            playlist_changes: Arc::default(),
            views: ViewCounter::start(meta.clone()),
            zone: LibraryZone(config.time_zone().unwrap_or(TimeZone::UTC)),
            meta,
            host: Erased::from(host),
        }
    }

    pub fn metrics(&self, to: &mut Metrics) {
        self.positions.metrics(to);
        to.total(
            "playlist_changes_total",
            "Playlist changes that this node has made.",
            self.playlist_changes.load(Relaxed),
        );
    }

    #[must_use]
    pub fn date_of(&self, video: &VideoRecord, asset: &AssetRecord) -> Option<LocalDate> {
        Some(recorded_date(video, asset)?.in_zone(&self.zone))
    }

    /// Returns the day in the library's time zone.
    #[must_use]
    pub fn today(&self) -> CalendarDay {
        RecordedDate::time(wall_ms().cast_signed(), Clock::Utc, DateSource::Set)
            .in_zone(&self.zone)
            .day()
    }

    /// Counts a view, and returns once that is committed. The response is the same for an unknown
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
            self.usage.commit_before_stop()
        );
    }
}
