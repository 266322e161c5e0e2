//! The progress of repair and moves, the actions of operators, and the limit on their write rate.

use std::{sync::Mutex, time::Duration};

use vs_core::{id::JobId, sync::lock, token_bucket::TokenBucket};

use super::margin::Margin;
use crate::cluster::{io::NodeHost, view::FullNodeReport};

/// How often the configured rate is read while something waits.
const RATE_POLL_INTERVAL: Duration = Duration::from_secs(1);

/// A write rate that all work of this process shares.
#[derive(Debug)]
pub(crate) struct WriteThrottle {
    pace: Mutex<TokenBucket>,
}

impl Default for WriteThrottle {
    fn default() -> Self {
        Self { pace: Mutex::new(TokenBucket::new(1, 0)) }
    }
}

impl WriteThrottle {
    /// Waits until `bytes` may be written. The rate is read again while it waits, so that a new
    /// setting takes effect.
    pub(crate) async fn acquire(
        &self,
        host: &impl NodeHost,
        bytes: u64,
        bytes_per_s: impl Fn() -> u64 + Send + Sync,
    ) {
        loop {
            let bytes_per_s = bytes_per_s();
            let wait = {
                let mut pace = lock(&self.pace);
                let now = host.now();
                pace.set_rate(now, bytes_per_s);
                let wait = pace.time_to_ready(now);
                if wait.is_zero() {
                    return pace.consume(now, bytes);
                }
                wait
            };
            host.sleep(wait.min(RATE_POLL_INTERVAL)).await;
        }
    }
}

/// What repair or rebalancing is doing.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum WorkState {
    #[default]
    Idle,
    Running,
    Paused,
    /// There is work that cannot be done now.
    Waiting,
}

impl WorkState {
    /// The name that operators see.
    #[must_use]
    pub fn as_str(self) -> &'static str {
        match self {
            Self::Idle => "idle",
            Self::Running => "running",
            Self::Paused => "paused",
            Self::Waiting => "waiting",
        }
    }
}

/// The progress of either repair or moves.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct JobProgress {
    pub state: WorkState,
    pub job: Option<JobId>,
    pub chunks_total: u64,
    pub chunks_done: u64,
    pub bytes_total: u64,
    pub bytes_done: u64,
    /// Over the last seconds.
    pub bytes_per_s: Option<u64>,
    pub eta: Option<Duration>,
    /// Why work waits, one line each.
    pub wait_reasons: Vec<String>,
}

impl JobProgress {
    /// Takes the state of `other` if the two disagree on whether the work is paused.
    pub(super) fn keep_pause_of(&mut self, other: &Self) {
        if (self.state == WorkState::Paused) != (other.state == WorkState::Paused) {
            self.state = other.state;
        }
    }
}

/// The leader's view of repair, moves and the health of chunks.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct RepairStatus {
    pub repair: JobProgress,
    /// Moves to the current layout, also those that drain a node.
    pub moves: JobProgress,
    /// Data chunks, as the last survey found them.
    pub chunks_healthy: u64,
    pub chunks_degraded: u64,
    pub chunks_missing: u64,
    pub margin: Margin,
    /// Nodes without space for what is placed on them.
    pub full_nodes: FullNodeReport,
    /// Wall clock time of that survey; none before the first one of this leader.
    pub last_pass_at_ms: Option<u64>,
}

/// What an operator can tell the repair loop to do.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum OperatorAction {
    /// Start a survey now. Ends a pause, and for moves a stop.
    Start(ActionTarget),
    Pause(ActionTarget),
    Resume(ActionTarget),
    /// No replicas move until moves are started again.
    StopMoves,
}

/// The work that an [`OperatorAction`] applies to.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ActionTarget {
    Repair,
    Moves,
}
