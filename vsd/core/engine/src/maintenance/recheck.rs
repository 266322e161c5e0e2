//! Schedules re-reads of chunks that are listed as damaged, with exponential backoff.
//!
//! A read error may come from the disk or its cable, and the chunk may be readable again later. So
//! listed chunks do not wait for the next scrub.

use std::time::Duration;

use vs_core::backoff::Backoff;

const BACKOFF: Backoff = Backoff { first: Duration::from_secs(5), max: Duration::from_secs(3_600) };

/// When the chunks that are listed as damaged are read again.
#[derive(Clone, Debug, Default)]
pub(crate) struct RecheckSchedule {
    /// How many chunks were listed at the last call of `wait`.
    listed: u64,
    /// The delay after the next round. It doubles with each round.
    every: Duration,
    /// `None` while nothing is listed.
    next: Option<Duration>,
}

impl RecheckSchedule {
    /// How long until everything listed is read again; `None` while nothing is. `listed` is the
    /// number of damaged chunks that can be repaired.
    pub(crate) fn wait(&mut self, now: Duration, listed: u64) -> Option<Duration> {
        if listed == 0 {
            *self = Self::default();
            return None;
        }

        // New damage starts the backoff over, but never delays a round that is due earlier.
        if listed > self.listed {
            let soon = now + BACKOFF.first;
            self.every = BACKOFF.first;
            self.next = Some(self.next.map_or(soon, |next| next.min(soon)));
        }

        self.listed = listed;
        Some(self.next?.saturating_sub(now))
    }

    /// Records that a round of reads begins, and schedules the next one.
    pub(crate) fn begin(&mut self, now: Duration) {
        self.next = Some(now + self.every);
        self.every = BACKOFF.after(self.every);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The seconds at which listed chunks are read again. The schedule is asked once a second.
    fn read_at(
        schedule: &mut RecheckSchedule,
        seconds: std::ops::Range<u64>,
        listed: impl Fn(u64) -> u64,
    ) -> Vec<u64> {
        let is_due = |second: &u64| {
            let now = Duration::from_secs(*second);
            let is_due = schedule.wait(now, listed(*second)) == Some(Duration::ZERO);
            if is_due {
                schedule.begin(now);
            }
            is_due
        };
        seconds.filter(is_due).collect()
    }

    #[test]
    fn rechecks_back_off_and_restart_when_the_list_grows() {
        let mut schedule = RecheckSchedule::default();
        assert_eq!(read_at(&mut schedule, 0..100, |_| 0), Vec::<u64>::new());
        assert_eq!(read_at(&mut schedule, 100..200, |_| 3), [105, 110, 120, 140, 180]);
        assert_eq!(
            read_at(&mut schedule, 200..300, |second| if second < 280 { 2 } else { 4 }),
            [260, 285, 290]
        );
        assert_eq!(read_at(&mut schedule, 300..305, |_| 0), Vec::<u64>::new());
        assert_eq!(
            read_at(&mut schedule, 305..320, |_| 4),
            [310, 315],
            "all anew once nothing was listed"
        );

        let late = read_at(&mut schedule, 320..200_000, |_| 4);
        let rests: Vec<_> = late.windows(2).map(|two| two[1] - two[0]).collect();
        assert!(rests.is_sorted() && rests.last() == Some(&BACKOFF.max.as_secs()), "{rests:?}");
        let burst = read_at(&mut schedule, 200_000..200_060, |second| 5 + second - 200_000);
        assert!(
            burst.len() >= 10,
            "a list that grows and grows does not put off what is listed: {burst:?}"
        );
    }
}
