//! What scrubbing and compaction share: an operator's actions, run states and elapsed time.

use std::time::Duration;

use serde::{Deserialize, Serialize};
use vs_core::unit::millis;

/// What an operator can do with a job.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum MaintenanceAction {
    /// Run now. Ends a pause.
    Start,
    /// Do nothing until resumed or started.
    Pause,
    Resume,
    /// End the current run. The next one starts when it is due.
    Stop,
}

/// The state of scrubbing or compaction, as an operator sees it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum RunState {
    /// Nothing is due.
    Idle,
    Running,
    Paused,
    /// Idle, and an operator ended the last run.
    Stopped,
}

/// Whole milliseconds since `ticked`, which is advanced by them. 0 if the clock goes backwards.
pub(crate) fn passed_ms(ticked: &mut Duration, now: Duration) -> u64 {
    let ms = millis(now.saturating_sub(*ticked));
    *ticked += Duration::from_millis(ms);
    ms
}
