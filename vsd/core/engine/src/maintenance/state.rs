//! Maintenance state of one chunk directory: what is running, what is next, and its status.
//!
//! Invariants:
//! - Scrubbing and compaction take turns when both are due, each at its own rate.
//! - Only a pass that an operator has started runs without a limit, and only while nobody else reads.
//! - Chunks that are listed as damaged are read again before anything else, at the scrub rate.
//! - New chunks are scrubbed before those of a pass, unless that pass would end too late.
//! - While there is no work, the disk is not touched. The checkpoint is saved only if it has changed.
//! - A superblock that holds an unreadable chunk stays until the chunk is repaired.

use std::{
    collections::{BTreeMap, BTreeSet, VecDeque},
    time::Duration,
};

use serde::{Deserialize, Serialize};
use vs_core::token_bucket::TokenBucket;

use super::{
    compact::{CompactionCheckpoint, CompactionConfig, CompactionReport, CompactionScheduler},
    hours::ScrubHours,
    job::{MaintenanceAction, RunState},
    new_chunks::NewChunks,
    recheck::RecheckSchedule,
    scrub::{ScrubCheckpoint, ScrubConfig, ScrubReport, ScrubScheduler, check_cost},
};
use crate::{
    rate::ThroughputMeter,
    storage::{
        chunk::ChunkKey,
        reader::{ChunkReadError, Stats},
    },
};

/// How often the checkpoint is saved while something changes.
const SAVE_INTERVAL: Duration = Duration::from_secs(60);
/// The first save follows the start while the disk still spins.
const FIRST_SAVE_DELAY: Duration = Duration::from_secs(20);
/// The longest time between two checks for due work.
const IDLE_MAX: Duration = Duration::from_secs(5);
/// A disk counts as idle after this long without a read. Players fetch a piece every few seconds.
const READS_OVER_AFTER: Duration = Duration::from_secs(15);
/// A rate that no disk reaches.
const UNLIMITED_BYTES_PER_S: u64 = 1 << 40;

/// The burst of the rate limiters.
pub const BURST_BYTES: u64 = 4 << 20;
/// About how much compaction moves in one write.
pub const COMPACTION_BATCH_BYTES: u64 = 1 << 20;

/// The options of scrubbing and compaction for one chunk directory.
#[derive(Clone, Copy, Debug)]
pub struct MaintenanceConfig {
    pub scrub: ScrubConfig,
    pub compact: CompactionConfig,
    pub compact_bytes_per_s: u64,
    /// [`BURST_BYTES`], less in simulations.
    pub burst_bytes: u64,
    /// [`COMPACTION_BATCH_BYTES`], less in simulations. A longer chunk is moved alone.
    pub batch_bytes: u64,
}

/// Version of the checkpoint's encoding.
const FORMAT: u32 = 1;

/// The part of the state that is kept across restarts.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct MaintenanceCheckpoint {
    format: u32,
    /// Wall-clock time.
    saved_at_ms: u64,
    scrub: ScrubCheckpoint,
    compact: CompactionCheckpoint,
    /// The sequence number up to which new chunks were scrubbed.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    hashed_until: Option<u64>,
}

impl MaintenanceCheckpoint {
    fn of(state: &MaintenanceState, wall_ms: u64) -> Self {
        Self {
            format: FORMAT,
            saved_at_ms: wall_ms,
            scrub: state.scrub.checkpoint().clone(),
            compact: state.compact.checkpoint().clone(),
            hashed_until: state.new_chunks.hashed_until(),
        }
    }

    /// Whether a restart would find the same in both. It computes the ages from the wall clock.
    pub(crate) fn has_progress_of(&self, other: &Self) -> bool {
        self.scrub.clone().without_ages() == other.scrub.clone().without_ages()
            && self.compact == other.compact
            && self.hashed_until == other.hashed_until
    }

    /// Continues where the previous process stopped. The checkpoint of a newer release is ignored.
    fn restore(
        checkpoint: Option<Self>,
        wall_ms: u64,
        scrub_config: ScrubConfig,
        compact_config: CompactionConfig,
    ) -> (ScrubScheduler, CompactionScheduler) {
        let checkpoint = checkpoint.filter(|checkpoint| checkpoint.format == FORMAT);
        let away_ms = checkpoint
            .as_ref()
            .map_or(0, |checkpoint| wall_ms.saturating_sub(checkpoint.saved_at_ms));
        let (scrub, compact) =
            checkpoint.map(|checkpoint| (checkpoint.scrub, checkpoint.compact)).unwrap_or_default();
        (
            ScrubScheduler::new(scrub_config, scrub, away_ms),
            CompactionScheduler::new(compact_config, compact, away_ms),
        )
    }
}

/// The next thing to do.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum MaintenanceStep {
    ListSuspects,
    RecheckChunk(ChunkKey),
    ScrubNewChunk,
    ScrubChunk,
    Compact,
    Save,
}

/// Progress of all jobs. Time counts from the creation of this state.
#[derive(Debug)]
pub struct MaintenanceState {
    config: MaintenanceConfig,
    pub scrub: ScrubScheduler,
    pub(crate) new_chunks: NewChunks,
    pub(crate) scrub_pace: TokenBucket,
    pub(crate) scrub_meter: ThroughputMeter,
    pub(crate) compact: CompactionScheduler,
    pub(crate) compact_pace: TokenBucket,
    pub(crate) compact_meter: ThroughputMeter,
    /// The progress of the superblock that is being compacted.
    pub superblock: Option<SuperblockProgress>,
    /// Why compaction cannot continue.
    pub blocked_by: Option<String>,
    /// Superblocks that stay until these chunks are repaired.
    pub blocked_superblocks: BTreeMap<u32, Vec<ChunkKey>>,
    rechecks: RecheckSchedule,
    /// Chunks to read again, because they were damaged before a restart or have been listed for a
    /// while.
    pub suspects: VecDeque<ChunkKey>,
    pub counts: ScrubCounters,
    /// Whether compaction is next when both jobs are due.
    compact_next: bool,
    save_at: Duration,
    /// How many chunks the directory has served, and when it will be idle unless it serves more.
    foreground_reads: u64,
    idle_at: Duration,
}

/// How far the compaction of one superblock has come.
#[derive(Clone, Copy, Debug)]
pub struct SuperblockProgress {
    pub superblock: u32,
    pub bytes_total: u64,
    pub(crate) bytes_left: u64,
}

/// What scrubbing has done since the start of the process.
#[derive(Clone, Copy, Debug, Default)]
pub struct ScrubCounters {
    pub scrubbed_chunks: u64,
    pub scrubbed_bytes: u64,
    pub scrub_damaged: u64,
    pub scrub_unreadable: u64,
    pub scrub_passes: u64,
}

/// The progress of scrubbing, for an operator.
#[derive(Clone, Debug)]
pub struct ScrubStatus {
    pub state: RunState,
    /// Set while a pass waits for them. It is shown as idle meanwhile.
    pub awaited_hours: Option<ScrubHours>,
    pub pass: Option<ScrubReport>,
    pub last: Option<ScrubReport>,
    pub chunks_total: u64,
    pub bytes_total: u64,
    pub bytes_per_s: Option<u64>,
    pub bytes_per_s_max: u64,
    /// Whether the configured rate is too low to end in time.
    pub is_rate_raised: bool,
    /// Whether the pass ignores its rate now, because the disk is idle.
    pub is_unlimited: bool,
    /// Whether a pass that an operator starts may do that.
    pub may_use_idle_disk: bool,
    pub eta: Option<Duration>,
    pub next_in: Option<Duration>,
    pub damaged: u64,
    /// Read errors of the disk since the start of the process.
    pub unreadable: u64,
}

/// The progress of compaction, for an operator.
#[derive(Clone, Debug)]
pub struct CompactionStatus {
    pub state: RunState,
    pub run: Option<CompactionReport>,
    pub last: Option<CompactionReport>,
    /// The superblock that is being compacted: its number, moved bytes and all bytes to move.
    pub superblock: Option<(u32, u64, u64)>,
    pub bytes_per_s: Option<u64>,
    pub bytes_per_s_max: u64,
    pub eta: Option<Duration>,
    pub next_in: Option<Duration>,
    /// Why compaction cannot continue.
    pub blocked_by: Option<String>,
    /// Superblocks that stay, and how many chunks of each must be repaired first.
    pub blocked_superblocks: Vec<(u32, usize)>,
}

impl MaintenanceState {
    /// Continues from a checkpoint, with the chunks that were known to be damaged.
    #[must_use]
    pub fn restore(
        config: MaintenanceConfig,
        checkpoint: Option<MaintenanceCheckpoint>,
        damaged: Vec<ChunkKey>,
        wall_ms: u64,
    ) -> Self {
        let hashed_until = checkpoint.as_ref().and_then(|checkpoint| checkpoint.hashed_until);
        let (scrub, compact) =
            MaintenanceCheckpoint::restore(checkpoint, wall_ms, config.scrub, config.compact);
        Self {
            config,
            scrub,
            new_chunks: NewChunks::new(hashed_until),
            scrub_pace: TokenBucket::new(config.scrub.bytes_per_s, config.burst_bytes),
            scrub_meter: ThroughputMeter::default(),
            compact,
            compact_pace: TokenBucket::new(config.compact_bytes_per_s, config.burst_bytes),
            compact_meter: ThroughputMeter::default(),
            superblock: None,
            blocked_by: None,
            blocked_superblocks: BTreeMap::new(),
            rechecks: RecheckSchedule::default(),
            suspects: damaged.into(),
            counts: ScrubCounters::default(),
            compact_next: false,
            save_at: FIRST_SAVE_DELAY,
            foreground_reads: 0,
            idle_at: Duration::ZERO,
        }
    }

    /// Takes note of how many chunks the directory has served by now.
    pub(crate) fn observe_reads(&mut self, now: Duration, reads: u64) {
        if std::mem::replace(&mut self.foreground_reads, reads) != reads {
            self.idle_at = now + READS_OVER_AFTER;
        }
    }

    fn is_scrub_unlimited(&self, now: Duration) -> bool {
        self.scrub.may_use_idle_disk() && now >= self.idle_at
    }

    /// Sets the scrub's pace to this rate, unless it has no limit now.
    fn pace_scrub(&mut self, now: Duration, bytes_per_s: u64) {
        let rate = if self.is_scrub_unlimited(now) { UNLIMITED_BYTES_PER_S } else { bytes_per_s };
        self.scrub_pace.set_rate(now, rate);
    }

    /// Applies an operator's action to scrubbing, and returns whether it changed anything.
    pub fn apply_scrub_action(
        &mut self,
        action: MaintenanceAction,
        now: Duration,
        wall_ms: u64,
    ) -> bool {
        let changed = self.scrub.apply(action, wall_ms);
        if changed {
            self.scrub_meter.restart(now);
            self.save_at = now;
        }
        changed
    }

    /// Applies an operator's action to compaction, and returns whether it changed anything. Only a
    /// start uses `garbage_percent`.
    pub fn apply_compaction_action(
        &mut self,
        action: MaintenanceAction,
        garbage_percent: Option<u8>,
        now: Duration,
        wall_ms: u64,
    ) -> bool {
        let changed = self.compact.apply(action, garbage_percent, wall_ms);
        if changed {
            self.compact_meter.restart(now);
            self.blocked_by = None;
            self.save_at = now;
            match action {
                // The disk may be able to read their chunks now.
                MaintenanceAction::Start => self.blocked_superblocks.clear(),
                MaintenanceAction::Stop => self.superblock = None,
                MaintenanceAction::Pause | MaintenanceAction::Resume => {}
            }
        }
        changed
    }

    #[must_use]
    pub fn counts(&self) -> ScrubCounters {
        self.counts
    }

    /// The share of garbage from which a superblock is compacted now.
    #[must_use]
    pub fn garbage_percent(&self) -> u8 {
        self.compact.garbage_percent()
    }

    /// About how much compaction moves in one write.
    pub fn move_bytes(&self) -> u64 {
        self.config.batch_bytes
    }

    /// Superblocks that stay because of chunks that are still in them.
    pub fn still_blocked(&self, is_in: impl Fn(&ChunkKey, u32) -> bool) -> BTreeSet<u32> {
        let still = self
            .blocked_superblocks
            .iter()
            .filter(|(number, keys)| keys.iter().any(|key| is_in(key, **number)));
        still.map(|(number, _)| *number).collect()
    }

    /// The status of scrubbing at `now`, for a directory with these statistics.
    pub fn scrub_status(&mut self, now: Duration, stats: &Stats) -> ScrubStatus {
        self.scrub.tick(now);
        let cost = check_cost(stats.chunks, stats.chunk_bytes);
        let (chunks, bytes) = self.scrub.pass().map_or((0, 0), |pass| (pass.chunks, pass.bytes));
        let bytes_total = stats.chunk_bytes.max(bytes);
        let hours_wait_ms = self.scrub.hours_wait_ms();
        let waits_for_hours = self.scrub.state() == RunState::Running && hours_wait_ms > 0;
        let state = if waits_for_hours { RunState::Idle } else { self.scrub.state() };
        let next_in_ms = waits_for_hours.then_some(hours_wait_ms).or(self.scrub.due_in_ms(cost));

        let running = state == RunState::Running;
        let bytes_per_s_max = self.scrub.bytes_per_s(cost);

        ScrubStatus {
            state,
            awaited_hours: waits_for_hours.then_some(self.config.scrub.hours),
            pass: self.scrub.pass().cloned(),
            last: self.scrub.last().cloned(),
            chunks_total: stats.chunks.max(chunks),
            bytes_total,
            bytes_per_s: if running { self.scrub_meter.bytes_per_s(now) } else { None },
            bytes_per_s_max,
            is_rate_raised: running && bytes_per_s_max > self.config.scrub.bytes_per_s,
            is_unlimited: running && self.is_scrub_unlimited(now),
            may_use_idle_disk: self.config.scrub.may_use_idle_disk,
            eta: if running { self.scrub_meter.eta(now, bytes_total - bytes) } else { None },
            next_in: next_in_ms.map(Duration::from_millis),
            damaged: stats.damaged,
            unreadable: self.counts.scrub_unreadable,
        }
    }

    /// The status of compaction at `now`.
    pub fn compact_status(&mut self, now: Duration) -> CompactionStatus {
        self.compact.tick(now);
        let running = self.compact.state() == RunState::Running;
        let rest_ms = self.compact.cooldown_ms();

        CompactionStatus {
            state: self.compact.state(),
            run: self.compact.run().cloned(),
            last: self.compact.last().cloned(),
            superblock: self
                .superblock
                .map(|at| (at.superblock, at.bytes_total - at.bytes_left, at.bytes_total)),
            bytes_per_s: if running { self.compact_meter.bytes_per_s(now) } else { None },
            bytes_per_s_max: self.config.compact_bytes_per_s,
            eta: match self.superblock {
                Some(at) if running => self.compact_meter.eta(now, at.bytes_left),
                _ => None,
            },
            next_in: (self.compact.state() == RunState::Stopped)
                .then(|| Duration::from_millis(rest_ms)),
            blocked_by: self.blocked_by.clone(),
            blocked_superblocks: self
                .blocked_superblocks
                .iter()
                .map(|(superblock, chunks)| (*superblock, chunks.len()))
                .collect(),
        }
    }

    /// The next step, or how long there is none. `listed` is the number of damaged chunks that can
    /// be repaired.
    pub fn next_step(
        &mut self,
        now: Duration,
        wall_ms: u64,
        stats: &Stats,
        listed: u64,
    ) -> Result<MaintenanceStep, Duration> {
        self.scrub.tick(now);
        self.compact.tick(now);
        if now >= self.save_at {
            return Ok(MaintenanceStep::Save);
        }

        let cost = check_cost(stats.chunks, stats.chunk_bytes);
        if self.scrub.due_in_ms(cost) == Some(0) {
            self.scrub.begin(wall_ms);
            self.scrub_meter.restart(now);
        }
        let (scrub_step, scrub_wait) = self.next_scrub_step(now, cost);

        // Chunks that are listed as damaged come before both jobs.
        let recheck_wait = match (self.suspects.front(), self.rechecks.wait(now, listed)) {
            (Some(suspect), _) if self.scrub_pace.time_to_ready(now).is_zero() => {
                return Ok(MaintenanceStep::RecheckChunk(*suspect));
            }
            (Some(_), _) => self.scrub_pace.time_to_ready(now),
            (None, Some(Duration::ZERO)) => return Ok(MaintenanceStep::ListSuspects),
            (None, wait) => wait.unwrap_or(IDLE_MAX),
        };

        let compact_wait = self.compact_wait(now);
        match (scrub_wait.is_zero(), compact_wait.is_zero()) {
            // Both are due, so they take turns.
            (true, true) => {
                self.compact_next = !self.compact_next;
                Ok(if self.compact_next { MaintenanceStep::Compact } else { scrub_step })
            }
            (true, false) => Ok(scrub_step),
            (false, true) => Ok(MaintenanceStep::Compact),
            (false, false) => {
                let save_wait = self.save_at.saturating_sub(now);
                Err(scrub_wait.min(compact_wait).min(recheck_wait).min(save_wait).min(IDLE_MAX))
            }
        }
    }

    /// What the scrub does next, and how long until then.
    fn next_scrub_step(&mut self, now: Duration, cost: u64) -> (MaintenanceStep, Duration) {
        // A directory without chunks has nothing to read, so its pass ends at any hour.
        let hours_wait_ms = self.scrub.hours_wait_ms();
        if hours_wait_ms > 0 && cost > 0 {
            self.scrub_meter.restart(now);
            return (MaintenanceStep::ScrubChunk, Duration::from_millis(hours_wait_ms));
        }

        let is_pass_late = self.scrub.bytes_per_s(cost) > self.config.scrub.bytes_per_s;
        let is_paused = self.scrub.state() == RunState::Paused;
        if self.new_chunks.due().is_none() || is_pass_late || is_paused {
            return (MaintenanceStep::ScrubChunk, self.scrub_wait(now, cost));
        }

        self.pace_scrub(now, self.config.scrub.bytes_per_s);
        (MaintenanceStep::ScrubNewChunk, self.scrub_pace.time_to_ready(now))
    }

    /// How long until the pass continues or starts.
    fn scrub_wait(&mut self, now: Duration, cost: u64) -> Duration {
        match self.scrub.state() {
            RunState::Running => {
                self.pace_scrub(now, self.scrub.bytes_per_s(cost));
                self.scrub_pace.time_to_ready(now)
            }
            _ => {
                // Damaged chunks are read again at this pace.
                self.scrub_pace.set_rate(now, self.config.scrub.bytes_per_s);
                self.scrub.due_in_ms(cost).map_or(IDLE_MAX, Duration::from_millis)
            }
        }
    }

    /// How long until compaction continues or checks for garbage.
    fn compact_wait(&mut self, now: Duration) -> Duration {
        let Some(plan_in) = self.compact.plan_in(now) else { return IDLE_MAX };
        if self.superblock.is_some() { self.compact_pace.time_to_ready(now) } else { plan_in }
    }

    /// Reads everything that is listed as damaged again.
    pub(crate) fn begin_recheck(&mut self, now: Duration, listed: Vec<ChunkKey>) {
        self.rechecks.begin(now);
        self.suspects = listed.into();
    }

    /// Records that a suspect chunk was read again.
    pub(crate) fn record_recheck(&mut self, now: Duration, key: ChunkKey, bytes: u32) {
        self.suspects.pop_front_if(|suspect| *suspect == key);
        self.scrub_pace.consume(now, check_cost(1, bytes.into()));
    }

    /// Whether the pass is still at this chunk. It may have been stopped, and another one started.
    pub(crate) fn is_pass_at(&self, position: Option<ChunkKey>) -> bool {
        self.scrub.pass().is_some() && self.scrub.position() == position
    }

    /// The pass has checked a chunk. `bytes` is `None` if it was deleted meanwhile.
    pub(crate) fn record_check(
        &mut self,
        now: Duration,
        key: ChunkKey,
        bytes: Option<u32>,
        checked: &Result<u32, ChunkReadError>,
    ) {
        let is_damaged = matches!(checked, Err(ChunkReadError::Corrupt { .. }));
        self.scrub.looked_at(key, bytes, is_damaged);

        if let Some(bytes) = bytes {
            self.scrub_meter.add(now, bytes.into());
            self.count_check(now, bytes, checked);
        }
    }

    /// Counts a check of a chunk, in a pass or outside of one.
    pub(crate) fn count_check(
        &mut self,
        now: Duration,
        bytes: u32,
        checked: &Result<u32, ChunkReadError>,
    ) {
        let bytes = u64::from(bytes);
        let is_damaged = matches!(checked, Err(ChunkReadError::Corrupt { .. }));
        self.scrub_pace.consume(now, check_cost(1, bytes));

        self.counts.scrubbed_chunks += 1;
        self.counts.scrubbed_bytes += bytes;
        self.counts.scrub_damaged += u64::from(is_damaged);
        self.counts.scrub_unreadable += u64::from(matches!(checked, Err(ChunkReadError::Io(_))));
    }

    /// The pass has checked every chunk.
    pub fn end_pass(&mut self, now: Duration, wall_ms: u64) {
        self.scrub.complete_pass(wall_ms);
        self.counts.scrub_passes += 1;
        self.save_at = now;
    }

    /// Begins the compaction of a superblock from which `bytes` have to be moved.
    pub(crate) fn begin_superblock(
        &mut self,
        now: Duration,
        wall_ms: u64,
        superblock: u32,
        bytes: u64,
    ) {
        self.compact.begin_run(wall_ms);
        self.blocked_by = None;
        self.superblock =
            Some(SuperblockProgress { superblock, bytes_total: bytes, bytes_left: bytes });
        self.compact_meter.restart(now);
    }

    /// No superblock is worth compacting. Returns the run that ended with that.
    pub(crate) fn end_compaction(
        &mut self,
        now: Duration,
        wall_ms: u64,
    ) -> Option<CompactionReport> {
        let run = self.compact.run().cloned();
        if run.is_some() {
            self.save_at = now;
        }
        self.compact.end_run(now, wall_ms);
        run
    }

    /// Compaction cannot continue now.
    pub(crate) fn postpone_compaction(&mut self, now: Duration, why: String) {
        self.superblock = None;
        self.blocked_by = Some(why);
        self.compact.postpone(now);
    }

    /// Records chunks that compaction could not read. Their superblock stays until they are
    /// repaired.
    pub(crate) fn add_unreadable(&mut self, superblock: u32, chunks: Vec<ChunkKey>) {
        if !chunks.is_empty() {
            self.blocked_superblocks.entry(superblock).or_default().extend(chunks);
        }
    }

    /// The checkpoint to save now. This also schedules the next save.
    pub fn checkpoint(&mut self, now: Duration, wall_ms: u64) -> MaintenanceCheckpoint {
        self.scrub.tick(now);
        self.compact.tick(now);
        self.postpone_save(now);
        MaintenanceCheckpoint::of(self, wall_ms)
    }

    pub(crate) fn postpone_save(&mut self, now: Duration) {
        self.save_at = now + SAVE_INTERVAL;
    }
}
