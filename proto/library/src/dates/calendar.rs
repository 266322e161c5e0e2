//! The Gregorian calendar. A core cannot use `jiff`, which reads the clock and the files of time zones.

use std::ops::RangeInclusive;

pub const MINUTE_MS: i64 = 60_000;
pub const DAY_MS: i64 = 24 * 60 * MINUTE_MS;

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
        (YEARS.contains(&year) && (1..=days_in_month(year, month)).contains(&day)).then_some(Self {
            year,
            month,
            day,
        })
    }

    /// Returns the day of a time that counts from 1970.
    #[must_use]
    pub fn at(ms: i64) -> Self {
        let days = ms.div_euclid(DAY_MS);

        // 400 years have 146,097 days, so this estimate is at most two years late.
        let mut year = 1971 + (days * 400).div_euclid(146_097);
        while days_before_year(year) > days {
            year -= 1;
        }

        let mut rest = days - days_before_year(year);
        let mut month = 1;
        while month < 12 && rest >= days_in_month(year, month).into() {
            rest -= i64::from(days_in_month(year, month));
            month += 1;
        }
        Self { year, month, day: u8::try_from(rest + 1).unwrap_or(1) }
    }

    #[must_use]
    pub fn start_ms(self) -> i64 {
        let before_month: i64 =
            (1..self.month).map(|month| i64::from(days_in_month(self.year, month))).sum();
        (days_before_year(self.year) + before_month + i64::from(self.day) - 1) * DAY_MS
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

fn leap_years_until(year: i64) -> i64 {
    year.div_euclid(4) - year.div_euclid(100) + year.div_euclid(400)
}

fn days_before_year(year: i64) -> i64 {
    (year - 1970) * 365 + leap_years_until(year - 1) - leap_years_until(1969)
}

fn days_in_month(year: i64, month: u8) -> u8 {
    match month {
        2 => 28 + u8::from(leap_years_until(year) > leap_years_until(year - 1)),
        4 | 6 | 9 | 11 => 30,
        1..=12 => 31,
        _ => 0,
    }
}
