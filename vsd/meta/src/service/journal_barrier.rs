//! Where requests wait for the metadata journal, and its writer reports how far it is.
//!
//! Raft itself never waits here, because a disk may take longer to spin up than a proposal may take.

use std::time::Duration;

use tokio::{sync::watch, time::timeout};
use vs_core::error::{ErrorCode, Failure};
use vs_wire::v1;
use vsd_base::config::JournalMode;

/// How long a request waits. It is below the timeouts of clients, which then ask again.
pub(super) const WAIT_MAX: Duration = Duration::from_secs(4);

/// The log indexes up to which the journal has entries, or has to have them.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct JournalMark {
    /// Every urgent entry up to this index.
    pub urgent: u64,
    /// Every entry up to this index.
    pub all: u64,
}

impl JournalMark {
    /// The mark for telling a client that something is stored. It wakes no disk by itself.
    pub fn urgent_until(index: u64) -> Self {
        Self { urgent: index, all: 0 }
    }

    /// The mark for deleting something because of the state at this index.
    pub fn all_until(index: u64) -> Self {
        Self { urgent: index, all: index }
    }

    fn covers(self, other: Self) -> bool {
        self.urgent >= other.urgent && self.all >= other.all
    }
}

/// What the writer of the journal reports.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct JournalProgress {
    pub durable: JournalMark,
    /// Why no directory took the last write.
    pub failure: Option<Failure>,
    /// `None` while the node keeps no journal.
    pub report: Option<v1::JournalReport>,
    /// The number of the last request to read the journal back that was carried out.
    pub read_backs: u64,
    /// The number of the last [`ErasureRequest`] that was carried out, and why that has failed.
    pub erasures: u64,
    pub erasure_failure: Option<Failure>,
}

/// Asks for a journal without the entries before a log index.
#[derive(Clone, Copy, Debug, Default)]
pub struct ErasureRequest {
    pub number: u64,
    pub index: u64,
}

/// The channels between the writer of the journal and those who wait for it.
#[derive(Debug)]
pub struct JournalBarrier {
    pub(super) mode: JournalMode,
    pub progress: watch::Sender<JournalProgress>,
    /// The index up to which somebody needs all entries.
    pub demand: watch::Sender<u64>,
    /// Counts the requests to read the journal back.
    pub read_back_requests: watch::Sender<u64>,
    pub erasure_requests: watch::Sender<ErasureRequest>,
}

impl JournalBarrier {
    pub(super) fn new(mode: JournalMode) -> Self {
        Self {
            mode,
            progress: watch::Sender::default(),
            demand: watch::Sender::new(0),
            read_back_requests: watch::Sender::new(0),
            erasure_requests: watch::Sender::default(),
        }
    }

    /// Has the journal read back from its disks, and replaced if it is damaged. Returns whether that
    /// was done in time.
    pub async fn read_back(&self, wait_max: Duration) -> bool {
        let mut number = 0;
        self.read_back_requests.send_modify(|requests| {
            *requests += 1;
            number = *requests;
        });

        let mut progress = self.progress.subscribe();
        let done = timeout(wait_max, progress.wait_for(|now| now.read_backs >= number)).await;
        matches!(done, Ok(Ok(_)))
    }

    /// Has the journal rewritten without the entries before this log index, and waits for that.
    pub async fn erase_before(&self, index: u64) -> Result<(), Failure> {
        let number = self.erasure_requests.borrow().number + 1;
        self.erasure_requests.send_replace(ErasureRequest { number, index });

        let mut progress = self.progress.subscribe();
        let done = progress.wait_for(|now| now.erasures >= number).await;
        done.expect("the barrier holds the sender").erasure_failure.clone().map_or(Ok(()), Err)
    }

    pub(super) async fn wait_for(&self, mark: JournalMark) -> Result<(), Failure> {
        if mark.all > *self.demand.borrow() {
            self.demand.send_modify(|demand| *demand = mark.all.max(*demand));
        }

        let mut progress = self.progress.subscribe();
        let settled = progress.wait_for(|now| now.durable.covers(mark) || now.failure.is_some());
        let Ok(Ok(now)) = timeout(WAIT_MAX, settled).await else {
            return Err(Failure::new(ErrorCode::Busy, "the metadata journal is not written yet")
                .because("its disk is slow, or is spinning up"));
        };
        match &now.failure {
            Some(failure) if !now.durable.covers(mark) => Err(failure.clone()),
            _ => Ok(()),
        }
    }
}
