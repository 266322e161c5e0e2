//! Scrub scheduling: when a pass starts, its progress and its rate.
//!
//! A chunk is checked at least every [`SCRUB_DEADLINE_MS`] while the node is up. A pass starts one
//! interval after the start of the previous one, or earlier if it would end too late at the
//! configured rate. If even continuous passes are too slow, the rate is raised.
//!
//! A pass reads only within the [hours](ScrubHours), and its rate is raised so that those are
//! enough. It reads at any time if an operator has started it, and in the last days of its budget,
//! because a machine may be switched off every night.

use std::{fmt, str::FromStr, time::Duration};

use serde::{Deserialize, Deserializer, Serialize, Serializer, de::Error as _};
use vs_core::{
    hash::Hash,
    id::{AssetId, InvalidId},
    unit::DAY_MS,
};

use super::{
    hours::ScrubHours,
    job::{MaintenanceAction, RunState, passed_ms},
};
use crate::storage::chunk::ChunkKey;

/// Every chunk is checked at least this often.
pub const SCRUB_DEADLINE_MS: u64 = 30 * DAY_MS;
/// The schedule aims for less than the deadline, which leaves time for restarts and busy disks.
const SCRUB_TARGET_MS: u64 = 28 * DAY_MS;
/// A late pass gets at least this long, so that a disk that was off for weeks can still serve
/// reads.
const CATCH_UP_MS: u64 = 3 * DAY_MS;
/// The shortest remaining time from which a rate is computed.
const TIME_LEFT_MIN_MS: u64 = 3_600_000;
/// The cost of a seek in bytes, added for each chunk. Without it, small chunks would be read as
/// fast as the disk can.
const SEEK_BYTES: u64 = 16 << 10;

/// What checking these chunks costs, in bytes at the scrub rate.
#[must_use]
pub(crate) fn check_cost(chunks: u64, bytes: u64) -> u64 {
    chunks.saturating_mul(SEEK_BYTES).saturating_add(bytes)
}

/// How often and how fast chunks are scrubbed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ScrubConfig {
    /// From the start of a pass to the start of the next one.
    pub interval_ms: u64,
    pub bytes_per_s: u64,
    /// Whether a pass that an operator has started may exceed that rate while the disk is idle.
    pub may_use_idle_disk: bool,
    /// The hours of the day in which to scrub. Ignored if the interval is shorter than a day.
    pub hours: ScrubHours,
}

/// A chunk key as text: `HASH.ASSET`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ChunkCursor(pub ChunkKey);

impl fmt::Display for ChunkCursor {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}.{}", self.0.hash, self.0.asset.0)
    }
}

impl FromStr for ChunkCursor {
    type Err = InvalidId;

    fn from_str(text: &str) -> Result<Self, InvalidId> {
        let (hash, asset) = text.split_once('.').ok_or(InvalidId)?;
        Ok(Self(ChunkKey {
            hash: hash.parse::<Hash>().map_err(|_| InvalidId)?,
            asset: asset.parse::<AssetId>()?,
        }))
    }
}

impl Serialize for ChunkCursor {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.collect_str(self)
    }
}

impl<'de> Deserialize<'de> for ChunkCursor {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        String::deserialize(deserializer)?.parse().map_err(D::Error::custom)
    }
}

/// What one pass has checked and found.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct ScrubReport {
    pub began_at_ms: u64,
    /// 0 while it runs.
    pub ended_at_ms: u64,
    pub chunks: u64,
    pub bytes: u64,
    /// Damaged chunks found.
    pub damaged: u64,
    /// Whether the pass checked every chunk.
    #[serde(rename = "whole")]
    pub is_complete: bool,
}

/// A running pass.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
struct ScrubPass {
    /// The last checked chunk.
    #[serde(default)]
    position: Option<ChunkCursor>,
    /// The pass must end this long after its start.
    budget_ms: u64,
    /// Whether an operator has started it.
    #[serde(default)]
    is_requested: bool,
    done: ScrubReport,
}

/// The state of scrubbing that is kept across restarts.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct ScrubCheckpoint {
    paused: bool,
    /// Whether an operator ended the last pass.
    stopped: bool,
    /// Since the start of the last pass.
    since_began_ms: Option<u64>,
    /// Since the start of the last complete pass. All chunks that existed then were checked after
    /// it.
    since_whole_ms: Option<u64>,
    pass: Option<ScrubPass>,
    last: Option<ScrubReport>,
}

impl ScrubCheckpoint {
    /// Returns the checkpoint without its ages, which a restart computes from the wall clock.
    pub(crate) fn without_ages(self) -> Self {
        Self { since_began_ms: None, since_whole_ms: None, ..self }
    }
}

/// Scrubbing of one chunk directory.
#[derive(Clone, Debug)]
pub struct ScrubScheduler {
    config: ScrubConfig,
    checkpoint: ScrubCheckpoint,
    ticked: Duration,
    /// The wall time, shifted to the time zone of the node.
    local_ms: u64,
}

impl ScrubScheduler {
    /// `away_ms` is the wall-clock time since `checkpoint` was saved. At most one interval of it
    /// counts, because a pass is due after that anyway.
    pub fn new(config: ScrubConfig, checkpoint: ScrubCheckpoint, away_ms: u64) -> Self {
        let hours = if config.interval_ms < DAY_MS { ScrubHours::WHOLE_DAY } else { config.hours };
        let config = ScrubConfig { hours, ..config };

        let mut scrub = Self { config, checkpoint, ticked: Duration::ZERO, local_ms: 0 };
        scrub.age(away_ms.min(config.interval_ms));
        scrub.allow_catching_up();
        scrub
    }

    pub fn checkpoint(&self) -> &ScrubCheckpoint {
        &self.checkpoint
    }

    #[must_use]
    pub fn state(&self) -> RunState {
        match &self.checkpoint {
            checkpoint if checkpoint.paused => RunState::Paused,
            checkpoint if checkpoint.pass.is_some() => RunState::Running,
            checkpoint if checkpoint.stopped => RunState::Stopped,
            _ => RunState::Idle,
        }
    }

    /// The pass that is in progress.
    #[must_use]
    pub fn pass(&self) -> Option<&ScrubReport> {
        self.checkpoint.pass.as_ref().map(|pass| &pass.done)
    }

    /// Whether the running pass may read without a limit while the disk is idle.
    pub(crate) fn may_use_idle_disk(&self) -> bool {
        let is_requested = self.checkpoint.pass.as_ref().is_some_and(|pass| pass.is_requested);
        is_requested && self.config.may_use_idle_disk
    }

    /// The last pass that has ended.
    #[must_use]
    pub fn last(&self) -> Option<&ScrubReport> {
        self.checkpoint.last.as_ref()
    }

    /// Advances the time. `now` counts from the creation of this state.
    pub fn tick(&mut self, now: Duration) {
        let ms = passed_ms(&mut self.ticked, now);
        self.age(ms);
    }

    /// Sets the time of day.
    pub fn set_local_time(&mut self, local_ms: u64) {
        self.local_ms = local_ms;
    }

    /// How long until the scrub may read. 0 if it may now.
    #[must_use]
    pub(crate) fn hours_wait_ms(&self) -> u64 {
        if self.ignores_hours() { 0 } else { self.config.hours.wait_ms(self.local_ms) }
    }

    fn ignores_hours(&self) -> bool {
        let is_urgent = |pass: &ScrubPass| pass.is_requested || self.left_ms(pass) <= CATCH_UP_MS;
        self.config.hours.is_whole_day() || self.checkpoint.pass.as_ref().is_some_and(is_urgent)
    }

    /// What is left of the budget of a pass.
    fn left_ms(&self, pass: &ScrubPass) -> u64 {
        pass.budget_ms.saturating_sub(self.checkpoint.since_began_ms.unwrap_or(0))
    }

    /// For how long the rest of a pass may read.
    fn reading_time_ms(&self, pass: &ScrubPass) -> u64 {
        if self.ignores_hours() {
            return self.left_ms(pass);
        }
        self.config.hours.open_ms(self.local_ms, self.left_ms(pass) - CATCH_UP_MS)
    }

    /// The budget that a pass of this cost needs at the configured rate, with a margin of a quarter.
    fn needed_ms(&self, cost: u64) -> u64 {
        let reading_ms = ms_for(cost, self.config.bytes_per_s);
        let reading_ms = reading_ms.saturating_add(reading_ms / 4);
        if self.config.hours.is_whole_day() {
            return reading_ms;
        }

        let days_ms = self.config.hours.stretch_ms(reading_ms);
        days_ms.saturating_add(DAY_MS + CATCH_UP_MS).min(SCRUB_TARGET_MS / 2)
    }

    fn age(&mut self, ms: u64) {
        for since in [&mut self.checkpoint.since_began_ms, &mut self.checkpoint.since_whole_ms]
            .into_iter()
            .flatten()
        {
            *since = since.saturating_add(ms);
        }
    }

    /// How long until the next pass starts by itself if all chunks together cost `cost`. `None`
    /// during a pass and while paused.
    #[must_use]
    pub(crate) fn due_in_ms(&self, cost: u64) -> Option<u64> {
        if self.checkpoint.paused || self.checkpoint.pass.is_some() {
            return None;
        }

        let Some(since_began) = self.checkpoint.since_began_ms else { return Some(0) };
        let regular = self.config.interval_ms.saturating_sub(since_began);
        if self.checkpoint.stopped {
            return Some(regular);
        }

        // Start earlier if the pass would miss the target.
        let since_whole = self.checkpoint.since_whole_ms.unwrap_or(since_began);
        let latest_start =
            SCRUB_TARGET_MS.saturating_sub(since_whole).saturating_sub(self.needed_ms(cost));
        Some(regular.min(latest_start))
    }

    /// Begins a pass.
    pub fn begin(&mut self, wall_ms: u64) {
        let left_ms = SCRUB_TARGET_MS.saturating_sub(self.checkpoint.since_whole_ms.unwrap_or(0));
        self.checkpoint.pass = Some(ScrubPass {
            position: None,
            // A pass gets at most half of the target, because a chunk that it checks first may wait
            // until the end of the next pass.
            budget_ms: left_ms.clamp(CATCH_UP_MS, SCRUB_TARGET_MS / 2),
            is_requested: false,
            done: ScrubReport { began_at_ms: wall_ms, ..ScrubReport::default() },
        });
        self.checkpoint.since_began_ms = Some(0);
        self.checkpoint.stopped = false;
    }

    /// The last chunk checked by the running pass.
    #[must_use]
    pub fn position(&self) -> Option<ChunkKey> {
        Some(self.checkpoint.pass.as_ref()?.position?.0)
    }

    /// Moves the pass past a chunk. `bytes` is `None` if the chunk was deleted meanwhile.
    pub fn looked_at(&mut self, key: ChunkKey, bytes: Option<u32>, is_damaged: bool) {
        let Some(pass) = &mut self.checkpoint.pass else { return };
        pass.position = Some(ChunkCursor(key));
        if let Some(bytes) = bytes {
            pass.done.chunks += 1;
            pass.done.bytes += u64::from(bytes);
            pass.done.damaged += u64::from(is_damaged);
        }
    }

    /// Ends a pass that has checked every chunk.
    pub(crate) fn complete_pass(&mut self, wall_ms: u64) {
        self.close_pass(wall_ms, true);
        self.checkpoint.since_whole_ms = self.checkpoint.since_began_ms;
    }

    fn close_pass(&mut self, wall_ms: u64, is_complete: bool) {
        if let Some(pass) = self.checkpoint.pass.take() {
            self.checkpoint.last =
                Some(ScrubReport { ended_at_ms: wall_ms, is_complete, ..pass.done });
        }
    }

    /// The rate of the running pass in bytes per second, if all chunks together cost `cost`: the
    /// configured rate, or more if the pass would end too late.
    #[must_use]
    pub fn bytes_per_s(&self, cost: u64) -> u64 {
        let Some(pass) = &self.checkpoint.pass else { return self.config.bytes_per_s };
        let left_ms = self.reading_time_ms(pass).max(TIME_LEFT_MIN_MS);
        let needed = u128::from(left(pass, cost)) * 1000 / u128::from(left_ms);
        self.config.bytes_per_s.max(u64::try_from(needed).unwrap_or(u64::MAX))
    }

    /// Applies an operator's action, and returns whether it changed anything.
    pub fn apply(&mut self, action: MaintenanceAction, wall_ms: u64) -> bool {
        let was = self.checkpoint.clone();
        match action {
            MaintenanceAction::Start => {
                self.checkpoint.paused = false;
                match self.checkpoint.pass {
                    Some(_) if was.paused => self.allow_catching_up(),
                    Some(_) => {}
                    None => self.begin(wall_ms),
                }
                if let Some(pass) = &mut self.checkpoint.pass {
                    pass.is_requested = true;
                }
            }
            MaintenanceAction::Pause => self.checkpoint.paused = true,
            MaintenanceAction::Resume if was.paused => {
                self.checkpoint.paused = false;
                self.allow_catching_up();
            }
            MaintenanceAction::Resume => {}
            MaintenanceAction::Stop => {
                self.checkpoint.paused = false;
                self.checkpoint.stopped |= self.checkpoint.pass.is_some();
                self.close_pass(wall_ms, false);
            }
        }
        was != self.checkpoint
    }

    /// After a pause, a pass gets more time instead of a high rate.
    fn allow_catching_up(&mut self) {
        if let (Some(pass), Some(since_began)) =
            (&mut self.checkpoint.pass, self.checkpoint.since_began_ms)
        {
            pass.budget_ms = pass.budget_ms.max(since_began.saturating_add(CATCH_UP_MS));
        }
    }
}

/// The cost of the rest of the pass. Keys are hashes and so evenly distributed, which makes the
/// position a measure of progress.
fn left(pass: &ScrubPass, cost: u64) -> u64 {
    let done = pass.position.map_or(0, |position| position.0.hash.leading_u64());
    let left = (u128::from(cost) * u128::from(u64::MAX - done)) >> 64;
    u64::try_from(left).unwrap_or(cost)
}

fn ms_for(bytes: u64, bytes_per_s: u64) -> u64 {
    u64::try_from(u128::from(bytes) * 1000 / u128::from(bytes_per_s.max(1))).unwrap_or(u64::MAX)
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    const CHUNKS: u64 = 64;

    /// A directory whose chunks all cost the same, and how long ago each was checked or written.
    struct ScrubSimulation {
        scrub: ScrubScheduler,
        now: Duration,
        cost: u64,
        unspent: u64,
        unchecked_ms: Vec<u64>,
        passes: u64,
    }

    fn key(no: u64) -> ChunkKey {
        let mut hash = Hash([0; 32]);
        hash.0[..8].copy_from_slice(&(u64::MAX / CHUNKS * no).to_be_bytes());
        ChunkKey { hash, asset: AssetId(1) }
    }

    fn config(interval_ms: u64, bytes_per_s: u64) -> ScrubConfig {
        ScrubConfig {
            interval_ms,
            bytes_per_s,
            may_use_idle_disk: false,
            hours: ScrubHours::WHOLE_DAY,
        }
    }

    impl ScrubSimulation {
        fn new(config: ScrubConfig, cost: u64) -> Self {
            let scrub = ScrubScheduler::new(config, ScrubCheckpoint::default(), 0);
            let unchecked_ms = vec![0; usize::try_from(CHUNKS).expect("few")];
            Self { scrub, now: Duration::ZERO, cost, unspent: 0, unchecked_ms, passes: 0 }
        }

        /// Scrubs for `ms` at the rate that the schedule asks for.
        fn run(&mut self, ms: u64) {
            self.now += Duration::from_millis(ms);
            self.scrub.tick(self.now);
            self.unchecked_ms.iter_mut().for_each(|since| *since += ms);

            if self.scrub.due_in_ms(self.cost) == Some(0) {
                self.scrub.begin(0);
                self.passes += 1;
            }

            self.scrub.set_local_time(u64::try_from(self.now.as_millis()).expect("months") - ms);
            if self.scrub.hours_wait_ms() > 0 {
                return;
            }

            self.unspent += self.scrub.bytes_per_s(self.cost).saturating_mul(ms) / 1000;
            while self.scrub.state() == RunState::Running {
                let next = self
                    .scrub
                    .position()
                    .map_or(0, |key| key.hash.leading_u64() / (u64::MAX / CHUNKS) + 1);
                if next == CHUNKS {
                    self.scrub.complete_pass(0);
                } else if let Some(unspent) = self.unspent.checked_sub(self.cost / CHUNKS) {
                    self.unspent = unspent;
                    self.scrub.looked_at(key(next), Some(1), false);
                    self.unchecked_ms[usize::try_from(next).expect("few")] = 0;
                } else {
                    return;
                }
            }
            self.unspent = 0;
        }

        /// Restarts the process. By the wall clock it was away for `away_ms`.
        fn restart(&mut self, away_ms: u64) {
            self.scrub =
                ScrubScheduler::new(self.scrub.config, self.scrub.checkpoint.clone(), away_ms);
            self.now = Duration::ZERO;
        }
    }

    proptest! {
        #![proptest_config(ProptestConfig::with_cases(64))]

        #[test]
        fn every_chunk_is_checked_within_thirty_days(
            interval_hours in 1u64..=720,
            cost in (1u64 << 20)..(1 << 45),
            pass_hours in 1u64..5_000,
            hours in prop::sample::select(vec![ScrubHours::WHOLE_DAY, ScrubHours::NIGHT]),
        ) {
            let bytes_per_s = (cost / (pass_hours * 3600)).max(1);
            let config = ScrubConfig { hours, ..config(interval_hours * 3_600_000, bytes_per_s) };
            let mut sim = ScrubSimulation::new(config, cost);
            for hour in 0..150 * 24 {
                sim.run(3_600_000);
                let longest = sim.unchecked_ms.iter().max().copied().unwrap_or(0);
                prop_assert!(longest <= SCRUB_DEADLINE_MS, "{} h at hour {}", longest / 3_600_000, hour);
            }
            // early passes take twelve days themselves
            prop_assert!(sim.passes <= 150 * 24 / interval_hours.min(12 * 24) + 2, "{} passes", sim.passes);
        }

        #[test]
        fn restarts_and_clock_jumps_keep_position_and_repeat_no_pass(
            lives in prop::collection::vec((1u64..200, prop_oneof![Just(0), 0u64..100_000_000, Just(u64::MAX)]), 1..40),
        ) {
            let interval_ms = 14 * DAY_MS;
            let mut sim = ScrubSimulation::new(config(interval_ms, 1 << 20), 1 << 38);
            let mut up_ms = 0;
            let mut away_ms = 0;

            for (hours, away) in &lives {
                for _ in 0..*hours {
                    sim.run(3_600_000);
                    up_ms += 3_600_000;
                }

                let position = sim.scrub.position();
                sim.restart(*away);
                prop_assert_eq!(sim.scrub.position(), position);
                away_ms += (*away).min(interval_ms);
            }
            prop_assert!(sim.passes <= 1 + (up_ms + away_ms) / interval_ms);

            // and a clock that was far in the future does not prevent passes either
            let before = sim.passes;
            for _ in 0..15 * 24 {
                sim.run(3_600_000);
            }
            prop_assert!(sim.passes > before);
        }
    }

    fn at_night() -> ScrubConfig {
        ScrubConfig { hours: ScrubHours::NIGHT, ..config(14 * DAY_MS, 10 << 20) }
    }

    #[test]
    fn twenty_terabytes_are_read_at_night_alone() {
        let mut sim = ScrubSimulation::new(at_night(), 20 << 40);
        for hour in 0..60 * 24 {
            let position = sim.scrub.position();
            sim.run(3_600_000);
            assert!((1..6).contains(&(hour % 24)) || sim.scrub.position() == position, "{hour}");
        }
        assert!(sim.scrub.last().is_some_and(|last| last.is_complete));
    }

    #[test]
    fn a_pass_reads_by_day_if_it_was_started_by_hand_or_has_had_no_night() {
        let at_noon = || {
            let mut scrub = ScrubScheduler::new(at_night(), ScrubCheckpoint::default(), 0);
            scrub.set_local_time(DAY_MS / 2);
            scrub.begin(0);
            assert_eq!(scrub.hours_wait_ms(), 13 * 3_600_000);
            scrub
        };

        let mut requested = at_noon();
        assert!(requested.apply(MaintenanceAction::Start, 0));
        assert_eq!(requested.hours_wait_ms(), 0);

        let mut late = at_noon();
        late.tick(Duration::from_millis(11 * DAY_MS));
        assert_eq!(late.hours_wait_ms(), 0);
    }

    #[test]
    fn rate_is_raised_only_if_too_low_for_thirty_days() {
        let mut scrub =
            ScrubScheduler::new(config(14 * DAY_MS, 1_000_000), ScrubCheckpoint::default(), 0);
        scrub.begin(0);
        assert_eq!(scrub.bytes_per_s(1_000_000 * DAY_MS / 1000), 1_000_000);
        let raised = scrub.bytes_per_s(28 * 1_000_000 * DAY_MS / 1000);
        assert!((1_990_000..=2_000_000).contains(&raised), "{raised}");
    }

    #[test]
    fn actions_change_the_run_state() {
        let mut scrub =
            ScrubScheduler::new(config(14 * DAY_MS, 1_000), ScrubCheckpoint::default(), 0);
        assert_eq!((scrub.state(), scrub.due_in_ms(0)), (RunState::Idle, Some(0)));

        assert!(
            scrub.apply(MaintenanceAction::Start, 5) && !scrub.apply(MaintenanceAction::Start, 6)
        );
        scrub.looked_at(key(0), Some(7), true);
        assert!(
            scrub.apply(MaintenanceAction::Pause, 7) && !scrub.apply(MaintenanceAction::Pause, 8)
        );

        // The pause and the position survive a restart.
        let mut scrub = ScrubScheduler::new(scrub.config, scrub.checkpoint.clone(), u64::MAX);
        assert_eq!(
            (scrub.state(), scrub.due_in_ms(0), scrub.position()),
            (RunState::Paused, None, Some(key(0)))
        );

        assert!(
            scrub.apply(MaintenanceAction::Resume, 9) && !scrub.apply(MaintenanceAction::Resume, 9)
        );
        assert_eq!(
            scrub.pass().map(|pass| (pass.chunks, pass.bytes, pass.damaged)),
            Some((1, 7, 1))
        );

        assert!(
            scrub.apply(MaintenanceAction::Stop, 10) && !scrub.apply(MaintenanceAction::Stop, 11)
        );
        assert_eq!(
            (scrub.state(), scrub.last().map(|last| last.is_complete)),
            (RunState::Stopped, Some(false))
        );

        assert!(scrub.apply(MaintenanceAction::Start, 12));
        scrub.complete_pass(13);
        let last = scrub.last().expect("a pass has ended");
        assert_eq!(
            (scrub.state(), last.began_at_ms, last.ended_at_ms, last.is_complete),
            (RunState::Idle, 12, 13, true)
        );
        assert_eq!(scrub.due_in_ms(0), Some(14 * DAY_MS));
    }

    #[test]
    fn cursor_round_trips_through_text() {
        let position = ChunkCursor(key(9));
        assert_eq!(position.to_string().parse(), Ok(position));
        assert!(
            "x.1".parse::<ChunkCursor>().is_err()
                && format!("{}", key(9).hash).parse::<ChunkCursor>().is_err()
        );
    }
}
