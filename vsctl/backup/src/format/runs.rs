//! The runs of a backup that can still be restored, and the rule by which older ones are dropped.
//!
//! Retention counts the days and months that have a run, and not those of the calendar. So a clock
//! that jumps ahead by years does not make all earlier runs expire.

use std::{collections::BTreeSet, ops::Range};

use jiff::{Timestamp, tz::TimeZone};
use serde::{Deserialize, Serialize};
use vs_core::{
    error::{ErrorCode, Failure},
    unit::DAY_MS,
};

const SECOND_MS: u64 = 1_000;
/// The newest runs stay whatever their days are, since a mistake may lie between two of one day.
const NEWEST_KEPT: usize = 10;
/// For how long at least the run stays that a recovered library has claimed.
const CLAIMED_KEPT_MS: u64 = 365 * DAY_MS;
/// A run that is dated this much later than the one before may have a wrong clock.
const JUMP_MIN_MS: u64 = 45 * DAY_MS;

/// How many of the last days and months keep their last run.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Retention {
    pub days: u16,
    pub months: u16,
}

impl Default for Retention {
    fn default() -> Self {
        Self { days: 31, months: 12 }
    }
}

/// One run of `create` that has ended.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Run {
    /// When it began, in whole seconds, so that it can be typed as it is shown. Records refer to it,
    /// so it is later than that of every earlier run, whatever the clock says.
    pub(crate) at_ms: u64,
    /// What the clock said, if that was more than a day before `at_ms`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    clock_ms: Option<u64>,
    /// Whether the run copied every video.
    pub is_complete: bool,
    /// When a recovered library claimed the backup after it. It may have what that library lost.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub claimed_at_ms: Option<u64>,
}

impl Run {
    pub fn new(at_ms: u64, now_ms: u64, is_complete: bool) -> Self {
        let clock_ms = (now_ms + DAY_MS < at_ms).then_some(now_ms - now_ms % SECOND_MS);
        Self { at_ms, clock_ms, is_complete, claimed_at_ms: None }
    }

    /// The time by which the run is shown, found and kept.
    pub fn date_ms(&self) -> u64 {
        self.clock_ms.unwrap_or(self.at_ms)
    }
}

/// The content of `runs.json`.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Runs {
    pub(crate) retention: Retention,
    /// The oldest first.
    pub items: Vec<Run>,
}

impl Runs {
    /// The time of a run that begins now. It is later than all others, also if a clock was set back.
    pub(crate) fn next_time_ms(&self, now_ms: u64) -> u64 {
        let after_last = self.items.last().map_or(0, |last| last.at_ms + SECOND_MS);
        (now_ms - now_ms % SECOND_MS).max(after_last)
    }

    /// Adds a run, and drops those that are no longer kept. After a jump of the clock it drops none.
    pub(crate) fn add(&mut self, run: Run) {
        self.items.push(run);
        if self.has_clock_jumped() {
            return;
        }

        let all = std::mem::take(&mut self.items);
        let is_kept =
            |at: &usize| all.len() - at <= NEWEST_KEPT || self.keeps(&all[*at..], run.date_ms());
        self.items = (0..all.len()).filter(is_kept).map(|at| all[at]).collect();
    }

    /// Whether the last run is far from the one before. Two long pauses in a row are a habit.
    fn has_clock_jumped(&self) -> bool {
        let is_pause = |from: &Run, to: &Run| to.date_ms() > from.date_ms() + JUMP_MIN_MS;
        match &self.items[..] {
            [.., first, second, last] if is_pause(first, second) && is_pause(second, last) => false,
            [.., before, last] => before.date_ms().abs_diff(last.date_ms()) > JUMP_MIN_MS,
            _ => false,
        }
    }

    /// Whether the first of these runs stays. The others are all that came after it.
    fn keeps(&self, runs: &[Run], now_ms: u64) -> bool {
        let [run, next, ..] = runs else { return true };
        let is_last_of = |period: fn(u64) -> u64, count: u16| {
            period(run.date_ms()) != period(next.date_ms())
                && periods_since(runs, period, run.date_ms(), now_ms) <= count.into()
        };
        let is_recent_claim = |at_ms| {
            let months_with_runs = periods_since(runs, month_of, at_ms, now_ms);
            now_ms < at_ms + CLAIMED_KEPT_MS || months_with_runs <= self.retention.months.into()
        };

        is_last_of(day_of, self.retention.days)
            || is_last_of(month_of, self.retention.months)
            || run.claimed_at_ms.is_some_and(is_recent_claim)
    }

    /// The last run that began no later than this.
    pub(crate) fn last_until(&self, until_ms: u64) -> Option<Run> {
        self.items.iter().filter(|run| run.date_ms() <= until_ms).copied().max_by_key(Run::date_ms)
    }

    pub(crate) fn has_one_in(&self, times_ms: Range<u64>) -> bool {
        self.items.iter().any(|run| times_ms.contains(&run.at_ms))
    }
}

/// Counts the days or months that have a run, after the one of `since_ms` and up to the current one.
fn periods_since(runs: &[Run], period: fn(u64) -> u64, since_ms: u64, now_ms: u64) -> usize {
    let counted = period(since_ms) + 1..=period(now_ms);
    let periods = runs.iter().map(|run| period(run.date_ms())).filter(|it| counted.contains(it));
    periods.collect::<BTreeSet<_>>().len()
}

fn day_of(at_ms: u64) -> u64 {
    at_ms / DAY_MS
}

/// Months since the year 0, in UTC.
fn month_of(at_ms: u64) -> u64 {
    let time = i64::try_from(at_ms).ok().and_then(|ms| Timestamp::from_millisecond(ms).ok());
    let date = time.unwrap_or(Timestamp::MAX).to_zoned_datetime(TimeZone::UTC);
    u64::from(date.year().unsigned_abs()) * 12 + u64::from(date.month().unsigned_abs())
}

/// The last millisecond of a day in UTC, or a time as `vsctl backup ls` shows it.
pub fn parse_until_ms(text: &str) -> Result<u64, Failure> {
    let is_day = !text.contains(':');
    let moment = if is_day { format!("{text}T23:59:59.999Z") } else { text.to_owned() };
    let time = moment.parse::<Timestamp>().ok();

    time.and_then(|time| time.as_millisecond().try_into().ok()).ok_or_else(|| {
        Failure::new(
            ErrorCode::Invalid,
            "expected a date like 2026-11-21 or a time like 2026-11-21T03:00:00Z",
        )
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    fn at(text: &str) -> u64 {
        parse_until_ms(text).expect("a time")
    }

    fn run(at_ms: u64) -> Run {
        Run::new(at_ms, at_ms, true)
    }

    /// Two runs a day from the beginning of 2025 on.
    fn twice_daily(days: u64, mut runs: Runs) -> Runs {
        let first = at("2025-01-01T03:00:00Z");
        (0..days * 2).for_each(|nth| runs.add(run(first + nth * DAY_MS / 2)));
        runs
    }

    #[test]
    fn one_run_stays_of_each_day_of_a_month_and_of_each_month_of_a_year() {
        // The last run is on 2026-06-15.
        let runs = twice_daily(531, Runs::default());
        let found = |day: &str| runs.last_until(at(day)).map(|run| run.at_ms);

        assert_eq!(found("2026-05-15"), Some(at("2026-05-15T15:00:00Z")));
        assert_eq!(found("2026-05-14"), Some(at("2026-04-30T15:00:00Z")));
        assert_eq!(found("2025-07-30"), Some(at("2025-06-30T15:00:00Z")));
        assert_eq!(found("2025-06-29"), None);
        assert_eq!(found("2026-06-14T04:00:00Z"), Some(at("2026-06-14T03:00:00Z")));
        assert_eq!(runs.items.len(), 32 + NEWEST_KEPT / 2 + 11);
    }

    #[test]
    fn the_run_before_a_claim_stays_for_a_year_whatever_the_retention_is() {
        let claimed = at("2024-12-31T12:00:00Z");
        let runs = Runs {
            retention: Retention { days: 0, months: 0 },
            items: vec![Run { claimed_at_ms: Some(claimed), ..run(claimed) }],
        };

        assert_eq!(twice_daily(300, runs.clone()).items[0].at_ms, claimed);
        assert_eq!(twice_daily(400, runs).items.len(), NEWEST_KEPT);
    }

    fn add_by_clock(runs: &mut Runs, now_ms: u64) {
        runs.add(Run::new(runs.next_time_ms(now_ms), now_ms, true));
    }

    #[test]
    fn a_jump_of_the_clock_drops_no_run() {
        for wrong in ["2035-01-01", "1970-01-02"] {
            let before = twice_daily(531, Runs::default());
            let mut runs = before.clone();
            add_by_clock(&mut runs, at(wrong));
            add_by_clock(&mut runs, at("2026-06-16"));

            assert!(runs.items.starts_with(&before.items), "{wrong}");
        }
    }

    #[test]
    fn quarterly_runs_expire() {
        let mut runs = Runs::default();
        (1..=50).for_each(|quarter| runs.add(run(quarter * 91 * DAY_MS)));

        assert_eq!(runs.items.len(), usize::from(runs.retention.days) + 1);
    }

    #[test]
    fn runs_after_a_jump_have_their_true_dates() {
        let mut runs = twice_daily(3, Runs::default());
        add_by_clock(&mut runs, at("2035-01-01"));
        let dates_ms: Vec<_> =
            (0..20).map(|day| at("2025-01-05T03:00:00Z") + day * DAY_MS).collect();
        dates_ms.iter().for_each(|date_ms| add_by_clock(&mut runs, *date_ms));

        for date_ms in dates_ms {
            assert_eq!(runs.last_until(date_ms).map(|run| run.date_ms()), Some(date_ms));
        }
    }

    #[test]
    fn a_run_is_later_than_the_last_one_although_the_clock_is_not() {
        let runs = Runs { items: vec![run(9_000)], ..Runs::default() };
        assert_eq!(
            [500, 9_999, 12_345].map(|now| runs.next_time_ms(now)),
            [10_000, 10_000, 12_000]
        );
    }
}
