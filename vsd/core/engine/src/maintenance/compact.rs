//! Schedules compaction runs and records their results.

use std::time::Duration;

use serde::{Deserialize, Serialize};

use super::job::{MaintenanceAction, RunState, passed_ms};

/// How often superblocks are checked for garbage.
const PLAN_INTERVAL: Duration = Duration::from_secs(60);
/// After an operator stopped compaction, it does not start by itself for this long.
pub const COMPACTION_COOLDOWN_MS: u64 = 3_600_000;

/// When compaction starts automatically.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct CompactionConfig {
    /// A superblock with at least this share of garbage is compacted automatically.
    pub garbage_percent: u8,
}

/// One run: all superblocks that were worth compacting.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct CompactionReport {
    pub began_at_ms: u64,
    /// 0 while it runs.
    pub ended_at_ms: u64,
    pub garbage_percent: u8,
    /// Superblocks that were emptied and removed.
    pub superblocks: u64,
    pub moved_bytes: u64,
    pub freed_bytes: u64,
    /// Whether the run finished without being stopped.
    #[serde(rename = "whole")]
    pub is_complete: bool,
}

/// The state of compaction that is kept across restarts.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub(crate) struct CompactionCheckpoint {
    paused: bool,
    /// What is left of [`COMPACTION_COOLDOWN_MS`].
    rest_ms: u64,
    run: Option<CompactionReport>,
    last: Option<CompactionReport>,
}

/// Compaction of one chunk directory.
#[derive(Clone, Debug)]
pub(crate) struct CompactionScheduler {
    config: CompactionConfig,
    checkpoint: CompactionCheckpoint,
    /// The time up to which the cooldown has been counted down.
    ticked: Duration,
    /// The next check is not before this.
    plan_at: Duration,
    /// The number of operator actions so far.
    actions: u64,
}

impl CompactionScheduler {
    /// Continues from a checkpoint that was saved `away_ms` ago.
    pub(crate) fn new(
        config: CompactionConfig,
        mut checkpoint: CompactionCheckpoint,
        away_ms: u64,
    ) -> Self {
        checkpoint.rest_ms = checkpoint.rest_ms.min(COMPACTION_COOLDOWN_MS).saturating_sub(away_ms);
        Self { config, checkpoint, ticked: Duration::ZERO, plan_at: Duration::ZERO, actions: 0 }
    }

    pub(crate) fn checkpoint(&self) -> &CompactionCheckpoint {
        &self.checkpoint
    }

    #[must_use]
    pub(crate) fn state(&self) -> RunState {
        match &self.checkpoint {
            checkpoint if checkpoint.paused => RunState::Paused,
            checkpoint if checkpoint.run.is_some() => RunState::Running,
            checkpoint if checkpoint.rest_ms > 0 => RunState::Stopped,
            _ => RunState::Idle,
        }
    }

    /// The run that is in progress.
    #[must_use]
    pub(crate) fn run(&self) -> Option<&CompactionReport> {
        self.checkpoint.run.as_ref()
    }

    /// The last run that has ended.
    #[must_use]
    pub(crate) fn last(&self) -> Option<&CompactionReport> {
        self.checkpoint.last.as_ref()
    }

    /// Counts the cooldown down to `now`.
    pub(crate) fn tick(&mut self, now: Duration) {
        self.checkpoint.rest_ms =
            self.checkpoint.rest_ms.saturating_sub(passed_ms(&mut self.ticked, now));
    }

    /// How long until superblocks are checked again; `None` while compaction may not start.
    #[must_use]
    pub(crate) fn plan_in(&self, now: Duration) -> Option<Duration> {
        let rest = Duration::from_millis(self.checkpoint.rest_ms);
        (!self.checkpoint.paused).then(|| self.plan_at.saturating_sub(now).max(rest))
    }

    /// Changes with every operator action. A candidate found before that is out of date.
    #[must_use]
    pub(crate) fn action_count(&self) -> u64 {
        self.actions
    }

    /// The share of garbage from which a superblock is compacted now.
    #[must_use]
    pub(crate) fn garbage_percent(&self) -> u8 {
        self.checkpoint.run.as_ref().map_or(self.config.garbage_percent, |run| run.garbage_percent)
    }

    /// Begins a run, unless one is in progress.
    pub(crate) fn begin_run(&mut self, wall_ms: u64) {
        let garbage_percent = self.config.garbage_percent;
        self.checkpoint.run.get_or_insert_with(|| CompactionReport::new(wall_ms, garbage_percent));
    }

    /// No superblock is worth compacting, so the run is over.
    pub(crate) fn end_run(&mut self, now: Duration, wall_ms: u64) {
        self.plan_at = now + PLAN_INTERVAL;
        self.end(wall_ms, true);
    }

    /// Delays the run, because the disk or its writer cannot continue now.
    pub(crate) fn postpone(&mut self, now: Duration) {
        self.plan_at = now + PLAN_INTERVAL;
    }

    /// Counts bytes that were moved.
    pub(crate) fn moved(&mut self, bytes: u64) {
        if let Some(run) = &mut self.checkpoint.run {
            run.moved_bytes += bytes;
        }
    }

    /// Counts a superblock that was removed.
    pub(crate) fn retired(&mut self, freed_bytes: u64) {
        if let Some(run) = &mut self.checkpoint.run {
            run.superblocks += 1;
            run.freed_bytes += freed_bytes;
        }
    }

    /// Applies an operator's action, and returns whether it changed anything. Only a start uses
    /// `garbage_percent`.
    pub(crate) fn apply(
        &mut self,
        action: MaintenanceAction,
        garbage_percent: Option<u8>,
        wall_ms: u64,
    ) -> bool {
        let was = self.checkpoint.clone();
        self.actions += 1;

        match action {
            MaintenanceAction::Start => {
                self.checkpoint.paused = false;
                self.checkpoint.rest_ms = 0;
                self.plan_at = Duration::ZERO;

                let percent = garbage_percent.unwrap_or(self.config.garbage_percent);
                let run = self
                    .checkpoint
                    .run
                    .get_or_insert_with(|| CompactionReport::new(wall_ms, percent));
                run.garbage_percent = percent;
            }
            MaintenanceAction::Pause => self.checkpoint.paused = true,
            MaintenanceAction::Resume => self.checkpoint.paused = false,
            MaintenanceAction::Stop if self.checkpoint.run.is_some() || self.checkpoint.paused => {
                self.checkpoint.paused = false;
                self.checkpoint.rest_ms = COMPACTION_COOLDOWN_MS;
                self.end(wall_ms, false);
            }
            MaintenanceAction::Stop => {}
        }

        was != self.checkpoint
    }

    /// What is left of the wait after a stop.
    #[must_use]
    pub(crate) fn cooldown_ms(&self) -> u64 {
        self.checkpoint.rest_ms
    }

    fn end(&mut self, wall_ms: u64, is_complete: bool) {
        if let Some(run) = self.checkpoint.run.take() {
            self.checkpoint.last =
                Some(CompactionReport { ended_at_ms: wall_ms, is_complete, ..run });
        }
    }
}

impl CompactionReport {
    fn new(began_at_ms: u64, garbage_percent: u8) -> Self {
        Self {
            began_at_ms,
            ended_at_ms: 0,
            garbage_percent,
            superblocks: 0,
            moved_bytes: 0,
            freed_bytes: 0,
            is_complete: false,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const TERMS: CompactionConfig = CompactionConfig { garbage_percent: 25 };

    fn at(seconds: u64) -> Duration {
        Duration::from_secs(seconds)
    }

    #[test]
    fn compaction_plans_every_minute_and_runs_until_no_candidates() {
        let mut compact = CompactionScheduler::new(TERMS, CompactionCheckpoint::default(), 0);
        assert_eq!(compact.plan_in(at(0)), Some(Duration::ZERO));
        compact.end_run(at(0), 1);
        assert_eq!((compact.plan_in(at(1)), compact.state()), (Some(at(59)), RunState::Idle));
        compact.begin_run(2);
        compact.moved(10);
        compact.retired(30);
        assert_eq!(
            (compact.state(), compact.plan_in(at(60))),
            (RunState::Running, Some(Duration::ZERO))
        );
        compact.end_run(at(61), 3);
        let last = compact.last().expect("a run has ended");
        assert_eq!(
            (last.superblocks, last.moved_bytes, last.freed_bytes, last.is_complete),
            (1, 10, 30, true)
        );
    }

    #[test]
    fn pause_survives_a_restart_and_stop_lasts_an_hour() {
        let mut compact = CompactionScheduler::new(TERMS, CompactionCheckpoint::default(), 0);
        assert!(compact.apply(MaintenanceAction::Start, Some(5), 1));
        assert!(!compact.apply(MaintenanceAction::Start, Some(5), 2), "it runs already");
        assert_eq!((compact.state(), compact.garbage_percent()), (RunState::Running, 5));
        assert!(compact.apply(MaintenanceAction::Pause, None, 3));
        let mut compact = CompactionScheduler::new(TERMS, compact.checkpoint().clone(), u64::MAX);
        assert_eq!((compact.state(), compact.plan_in(at(0))), (RunState::Paused, None));
        assert!(compact.apply(MaintenanceAction::Resume, None, 4));
        assert_eq!((compact.state(), compact.garbage_percent()), (RunState::Running, 5));
        assert!(
            compact.apply(MaintenanceAction::Stop, None, 5)
                && !compact.apply(MaintenanceAction::Stop, None, 6)
        );
        assert_eq!((compact.state(), compact.plan_in(at(0))), (RunState::Stopped, Some(at(3600))));
        compact.tick(at(3599));
        let mut compact = CompactionScheduler::new(TERMS, compact.checkpoint().clone(), 0);
        assert_eq!(compact.plan_in(at(0)), Some(at(1)));
        compact.tick(at(1));
        assert_eq!(
            (compact.state(), compact.plan_in(at(1))),
            (RunState::Idle, Some(Duration::ZERO))
        );
    }
}
