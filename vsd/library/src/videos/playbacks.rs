//! Who is playing what through this node, as far as the reports of players tell. It is only in memory.

use std::{
    collections::HashMap,
    sync::Mutex,
    time::{Duration, Instant},
};

use vs_core::{id::VideoId, sync::lock, unit::millis};
use vs_wire::v1;
use vsd_core_state::{
    access::caller::Caller,
    meta::table::{AssetRecord, VideoRecord},
};

/// Players report every 10 or 15 seconds, so one that is silent for this long has stopped.
const SILENCE_MAX: Duration = Duration::from_secs(30);
/// Beyond this, new playbacks are left out until others have ended.
const KEPT_MAX: usize = 1_000;
const LISTED_MAX: usize = 100;

/// One viewer of one video. All visitors of an account's links count as one.
#[derive(Debug, PartialEq, Eq, Hash)]
struct PlaybackKey {
    account: String,
    is_by_link: bool,
    video: VideoId,
}

#[derive(Debug)]
struct Report {
    at: Instant,
    title: String,
    position_ms: Option<u64>,
    duration_ms: u64,
}

/// The last report of each playback.
#[derive(Debug, Default)]
pub struct Playbacks(Mutex<HashMap<PlaybackKey, Report>>);

impl Playbacks {
    pub(super) fn note(
        &self,
        caller: &Caller,
        video: &VideoRecord,
        asset: &AssetRecord,
        position_ms: Option<u64>,
    ) {
        let viewing = PlaybackKey {
            account: caller.holder().map(|it| it.account.name.clone()).unwrap_or_default(),
            is_by_link: caller.is_guest(),
            video: video.id,
        };

        let mut reports = lock(&self.0);
        if let Some(report) = reports.get_mut(&viewing) {
            report.at = Instant::now();
            report.position_ms = position_ms;
            return;
        }

        if reports.len() >= KEPT_MAX {
            let now = Instant::now();
            reports.retain(|_, report| now - report.at < SILENCE_MAX);
        }
        if reports.len() < KEPT_MAX {
            let title = video.naming().title;
            let duration_ms = asset.duration_ms();
            reports.insert(viewing, Report { at: Instant::now(), title, position_ms, duration_ms });
        }
    }

    /// The latest report first. It names all videos, so it is only for callers who operate the library.
    pub fn list(&self) -> v1::Playbacks {
        let mut reports = lock(&self.0);
        reports.retain(|_, report| report.at.elapsed() < SILENCE_MAX);

        let to_wire = |(viewing, report): (&PlaybackKey, &Report)| v1::Playback {
            account: viewing.account.clone(),
            is_by_link: viewing.is_by_link,
            video: viewing.video.to_string(),
            title: report.title.clone(),
            position_ms: report.position_ms,
            duration_ms: report.duration_ms,
            age_ms: millis(report.at.elapsed()),
        };
        let mut items: Vec<_> = reports.iter().map(to_wire).collect();
        items.sort_by_key(|playback| playback.age_ms);
        items.truncate(LISTED_MAX);
        v1::Playbacks { items }
    }
}
