//! The days on which a video can have been recorded, and the names of months. `jiff::civil` does the arithmetic.

use std::ops::RangeInclusive;

use jiff::{SignedDuration, civil::Date};

pub const MINUTE_MS: i64 = 60_000;
pub const DAY_MS: i64 = 24 * 60 * MINUTE_MS;

const EPOCH: Date = Date::constant(1970, 1, 1);

/// The years in which a video can have been recorded.
pub const YEARS: RangeInclusive<i64> = 1870..=9998;

pub const MONTH_NAMES: [&str; 12] = [
    "January",
    "February",
    "March",
    "April",
    "May",
    "June",
    "July",
    "August",
    "September",
    "October",
    "November",
    "December",
];

/// Months and days count from 1.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct CalendarDay {
    pub year: i64,
    pub month: u8,
    pub day: u8,
}

impl CalendarDay {
    /// Returns `None` if there is no such day within [`YEARS`].
    #[must_use]
    pub fn new(year: i64, month: u8, day: u8) -> Option<Self> {
        let day = Self { year, month, day };
        (YEARS.contains(&year) && day.date().is_some()).then_some(day)
    }

    /// Returns the day of a time that counts from 1970. Times beyond the years ±9999 give their first or last day.
    #[must_use]
    pub fn at(ms: i64) -> Self {
        let date = EPOCH.saturating_add(SignedDuration::from_hours(24 * ms.div_euclid(DAY_MS)));
        Self {
            year: date.year().into(),
            month: date.month().unsigned_abs(),
            day: date.day().unsigned_abs(),
        }
    }

    /// Returns 0 if there is no such day.
    #[must_use]
    pub fn start_ms(self) -> i64 {
        self.date().map_or(0, |date| date.duration_since(EPOCH).as_secs() * 1_000)
    }

    fn date(self) -> Option<Date> {
        Date::new(
            self.year.try_into().ok()?,
            self.month.try_into().ok()?,
            self.day.try_into().ok()?,
        )
        .ok()
    }

    /// Returns `None` if a day has no such time.
    #[must_use]
    pub fn time_ms(self, [hour, minute, second]: [u8; 3]) -> Option<i64> {
        let seconds = i64::from(hour) * 3_600 + i64::from(minute) * 60 + i64::from(second);
        (hour < 24 && minute < 60 && second < 60).then(|| self.start_ms() + seconds * 1_000)
    }
}

/// Returns the English name, or an empty one if there is no such month.
#[must_use]
pub fn month_name(month: u8) -> &'static str {
    MONTH_NAMES.get(usize::from(month).wrapping_sub(1)).unwrap_or(&"")
}

/// Returns the month whose English name begins with this word of at least three letters.
#[must_use]
pub fn month_named(word: &str) -> Option<u8> {
    let mut months = (1..).zip(MONTH_NAMES);
    let (month, _) = months.find(|(_, name)| {
        name.get(..word.len()).is_some_and(|start| start.eq_ignore_ascii_case(word))
    })?;
    (word.len() >= "Jan".len()).then_some(month)
}
