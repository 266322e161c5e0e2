//! Adds up for how long each video is played and how much of it is served, and commits the sums of ten seconds together.
//!
//! The sums name no viewer. They are statistics, so those of a commit that fails are dropped, and so
//! are those that wait in a node that is killed.

use std::{
    collections::BTreeMap,
    sync::{Arc, Mutex},
    time::{Duration, Instant},
};

use tokio::{
    sync::Notify,
    time::{sleep, timeout},
};
use vs_core::{error::Failure, id::VideoId, limit::PAGE_ITEMS_MAX, sync::lock};
use vsd_base::{boxed, supervisor::idle};
use vsd_core_state::meta::LibraryCommand;
use vsd_meta::Meta;

use super::positions::LAST_COMMIT_TIMEOUT;

const GATHER: Duration = Duration::from_secs(10);
/// The most that one report adds. Players report every ten seconds.
const REPORT_MS_MAX: u64 = 30_000;
/// Nobody watches any more after this long without a report or a served byte.
const VIEWING_OVER_AFTER: Duration = Duration::from_secs(30);

/// The sums that are not committed yet.
#[derive(Debug)]
pub struct Usage {
    meta: Meta,
    watched_ms: Mutex<BTreeMap<VideoId, u64>>,
    served_bytes: Mutex<BTreeMap<VideoId, u64>>,
    has_reports: Notify,
    last_report: Mutex<Option<Instant>>,
}

impl Usage {
    pub(super) fn new(meta: Meta) -> Self {
        Self {
            meta,
            watched_ms: Mutex::default(),
            served_bytes: Mutex::default(),
            has_reports: Notify::new(),
            last_report: Mutex::default(),
        }
    }

    /// The video must exist, which bounds the memory.
    pub(super) fn add_played(&self, video: VideoId, played_ms: u64) {
        if played_ms > 0 {
            *lock(&self.watched_ms).entry(video).or_default() += played_ms.min(REPORT_MS_MAX);
            self.note_report();
        }
    }

    /// Counts bytes that a gateway has sent of a video that exists.
    pub fn add_served(&self, video: VideoId, bytes: u64) {
        *lock(&self.served_bytes).entry(video).or_default() += bytes;
        self.note_report();
    }

    fn note_report(&self) {
        *lock(&self.last_report) = Some(Instant::now());
        self.has_reports.notify_one();
    }

    /// Whether somebody seems to watch a video through this node.
    pub fn has_viewers(&self) -> bool {
        lock(&self.last_report).is_some_and(|at| at.elapsed() < VIEWING_OVER_AFTER)
    }

    /// Commits what is waiting, for ever.
    #[boxed]
    pub async fn run(self: Arc<Self>) {
        loop {
            idle(self.has_reports.notified()).await;
            sleep(GATHER).await;
            if let Err(failure) = self.commit().await {
                tracing::debug!(%failure, "the usage statistics could not be stored");
            }
        }
    }

    /// Commits the pending sums at shutdown. Times out soon without a quorum, since the node must stop anyway.
    pub(super) async fn commit_before_stop(&self) {
        if !matches!(timeout(LAST_COMMIT_TIMEOUT, self.commit()).await, Ok(Ok(()))) {
            tracing::warn!("the latest usage statistics could not be stored");
        }
    }

    async fn commit(&self) -> Result<(), Failure> {
        self.commit_sums(&self.watched_ms, |watched_ms| LibraryCommand::WatchTimeAdd {
            watched_ms,
        })
        .await?;
        self.commit_sums(&self.served_bytes, |bytes| LibraryCommand::ServedBytesAdd { bytes }).await
    }

    async fn commit_sums(
        &self,
        sums: &Mutex<BTreeMap<VideoId, u64>>,
        to_command: fn(BTreeMap<VideoId, u64>) -> LibraryCommand,
    ) -> Result<(), Failure> {
        let sums = Vec::from_iter(std::mem::take(&mut *lock(sums)));

        for batch in sums.chunks(PAGE_ITEMS_MAX as usize) {
            self.meta.change_as_node(to_command(batch.iter().copied().collect())).await?;
        }
        Ok(())
    }
}
