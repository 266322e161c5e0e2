//! Adds up for how long each video is played, and commits the sums of ten seconds in one command.
//!
//! The sums name no viewer. They are statistics, so those of a commit that fails are dropped, and so
//! are those that wait in a node that is killed.

use std::{
    collections::BTreeMap,
    sync::{Arc, Mutex},
    time::Duration,
};

use tokio::{
    sync::Notify,
    time::{sleep, timeout},
};
use vs_core::{error::Failure, feature::Feature, id::VideoId, limit::PAGE_ITEMS_MAX, sync::lock};
use vsd_base::boxed;
use vsd_core_state::meta::LibraryCommand;
use vsd_meta::Meta;

use super::positions::LAST_COMMIT_TIMEOUT;

const GATHER: Duration = Duration::from_secs(10);
/// The most that one report adds. Players report every ten seconds.
const REPORT_MS_MAX: u64 = 30_000;

/// The time watched that is not committed yet.
#[derive(Debug)]
pub struct WatchTime {
    meta: Meta,
    waiting: Mutex<BTreeMap<VideoId, u64>>,
    has_reports: Notify,
}

impl WatchTime {
    pub(super) fn new(meta: Meta) -> Self {
        Self { meta, waiting: Mutex::default(), has_reports: Notify::new() }
    }

    /// The video must exist, which bounds the memory.
    pub(super) fn add(&self, video: VideoId, played_ms: u64) {
        if played_ms > 0 {
            *lock(&self.waiting).entry(video).or_default() += played_ms.min(REPORT_MS_MAX);
            self.has_reports.notify_one();
        }
    }

    /// Commits what is waiting, for ever.
    #[boxed]
    pub async fn run(self: Arc<Self>) {
        loop {
            self.has_reports.notified().await;
            sleep(GATHER).await;
            if let Err(failure) = self.commit().await {
                tracing::debug!(%failure, "the time watched could not be stored");
            }
        }
    }

    /// Commits pending watch time at shutdown. Times out soon without a quorum, since the node must stop anyway.
    pub(super) async fn commit_before_stop(&self) {
        if !matches!(timeout(LAST_COMMIT_TIMEOUT, self.commit()).await, Ok(Ok(()))) {
            tracing::warn!("the latest time watched could not be stored");
        }
    }

    async fn commit(&self) -> Result<(), Failure> {
        let sums = Vec::from_iter(std::mem::take(&mut *lock(&self.waiting)));
        if !self.meta.local().view().upgrade()?.supports(Feature::DailyViews) {
            return Ok(());
        }

        for batch in sums.chunks(PAGE_ITEMS_MAX as usize) {
            let watched_ms = batch.iter().copied().collect();
            self.meta.change_as_node(LibraryCommand::WatchTimeAdd { watched_ms }).await?;
        }
        Ok(())
    }
}
