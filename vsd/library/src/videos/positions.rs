//! Gathers the positions that players report, and commits those of a second in one command.
//!
//! Invariants:
//! - A report is answered from memory, so it needs no quorum. It waits here until this node's state
//!   has it, so reads of this node always find it in one of the two.
//! - A node that is killed loses the reports that are waiting. Players report again within seconds.

use std::{
    collections::BTreeMap,
    sync::{
        Arc, Mutex,
        atomic::{AtomicU64, Ordering::Relaxed},
    },
    time::Duration,
};

use tokio::sync::Notify;
use uuid::Uuid;
use vs_core::{
    error::{ErrorCode, Failure},
    id::VideoId,
    sync::lock,
};
use vsd_base::{boxed, metrics::Metrics, supervisor::idle};
use vsd_core_catalog::videos::listings::History;
use vsd_core_state::meta::{
    LibraryCommand,
    table::{Progress, ViewerId, watching::PROGRESS_BATCH_MAX},
};
use vsd_meta::Meta;

/// The least time between two commits.
const GATHER: Duration = Duration::from_secs(1);
/// How long a node that is stopping waits for a commit.
pub(super) const LAST_COMMIT_TIMEOUT: Duration = Duration::from_secs(3);
/// Positions that may wait for a commit; further ones are refused as busy.
const WAITING_MAX: usize = 100_000;

/// The positions of all viewers, with those that are not committed yet.
#[derive(Debug)]
pub struct Positions {
    meta: Meta,
    waiting: Mutex<BTreeMap<(ViewerId, VideoId), Progress>>,
    has_reports: Notify,
    reports: AtomicU64,
    commits: AtomicU64,
}

impl Positions {
    pub(super) fn new(meta: Meta) -> Self {
        Self {
            meta,
            waiting: Mutex::default(),
            has_reports: Notify::new(),
            reports: 0.into(),
            commits: 0.into(),
        }
    }

    pub(super) fn report(
        &self,
        viewer: ViewerId,
        video: VideoId,
        progress: Progress,
    ) -> Result<(), Failure> {
        let mut waiting = lock(&self.waiting);
        if waiting.len() >= WAITING_MAX && !waiting.contains_key(&(viewer, video)) {
            return Err(Failure::new(
                ErrorCode::Busy,
                "too many playback positions are waiting to be saved",
            )
            .hint("check that the cluster has a quorum: `vsctl status`"));
        }

        waiting.insert((viewer, video), progress);
        self.reports.fetch_add(1, Relaxed);
        self.has_reports.notify_one();
        Ok(())
    }

    pub(super) fn get(&self, viewer: ViewerId, video: VideoId) -> Result<Progress, Failure> {
        // Memory is read first, because a report goes from there into the state.
        let waiting = lock(&self.waiting).get(&(viewer, video)).copied();
        let stored = self.meta.local().view().progress(viewer, video)?;
        Ok(later(waiting.unwrap_or_default(), stored.unwrap_or_default()))
    }

    /// The reports about a video that are not committed yet.
    pub(super) fn waiting_in(&self, video: VideoId) -> Vec<(ViewerId, Progress)> {
        let waiting = lock(&self.waiting);
        let own = waiting.iter().filter(|((_, id), _)| *id == video);
        own.map(|((viewer, _), progress)| (*viewer, *progress)).collect()
    }

    /// All that a viewer has played. This blocks.
    pub fn history(&self, viewer: ViewerId) -> Result<History, Failure> {
        let own = (viewer, VideoId(Uuid::nil()))..=(viewer, VideoId(Uuid::max()));
        let mut history: History = lock(&self.waiting)
            .range(own)
            .map(|((_, video), progress)| (*video, *progress))
            .collect();

        let state = self.meta.local();
        let mut after = None;
        loop {
            let page = state.view().progress_of(viewer, after)?;
            let Some((last, _)) = page.last() else { return Ok(history) };
            after = Some(*last);
            for (video, stored) in page {
                let known = history.entry(video).or_default();
                *known = later(*known, stored);
            }
        }
    }

    /// Commits what is waiting, for ever.
    #[boxed]
    pub async fn run(self: Arc<Self>) {
        loop {
            idle(self.has_reports.notified()).await;
            if let Err(failure) = self.commit().await {
                tracing::debug!(%failure, "positions are not stored yet; will retry");
                self.has_reports.notify_one();
            }
            tokio::time::sleep(GATHER).await;
        }
    }

    /// Commits pending playback positions at shutdown. Times out soon without a quorum, since the
    /// node must stop anyway.
    #[boxed]
    pub async fn commit_before_stop(&self) {
        if !matches!(tokio::time::timeout(LAST_COMMIT_TIMEOUT, self.commit()).await, Ok(Ok(()))) {
            tracing::warn!("the latest positions of viewers could not be stored");
        }
    }

    /// Commits what is waiting now.
    async fn commit(&self) -> Result<(), Failure> {
        let reports: Vec<_> = lock(&self.waiting)
            .iter()
            .map(|(&(viewer, video), &progress)| (viewer, video, progress))
            .collect();

        for batch in reports.chunks(PROGRESS_BATCH_MAX) {
            self.meta
                .change_as_node(LibraryCommand::ProgressPut { reports: batch.to_vec() })
                .await?;
            self.commits.fetch_add(1, Relaxed);

            // A report that has come meanwhile stays for the next commit.
            let mut waiting = lock(&self.waiting);
            for &(viewer, video, committed) in batch {
                if waiting.get(&(viewer, video)) == Some(&committed) {
                    waiting.remove(&(viewer, video));
                }
            }
        }
        Ok(())
    }

    pub fn metrics(&self, to: &mut Metrics) {
        let reports = self.reports.load(Relaxed);
        let commits = self.commits.load(Relaxed);
        let waiting = lock(&self.waiting).len() as u64;

        to.total("position_reports_total", "Positions that players have reported.", reports);
        to.total(
            "position_commits_total",
            "Metadata writes that saved playback positions.",
            commits,
        );
        to.total("positions_waiting", "Positions that are not stored yet.", waiting);
    }
}

pub(super) fn later(a: Progress, b: Progress) -> Progress {
    std::cmp::max_by_key(a, b, |progress| progress.at_ms)
}
