//! The parts of the timeline that can be browsed and searched for.

use std::fmt;

use super::{
    calendar::{CalendarDay, month_name, month_named},
    date::{LocalDate, Precision},
};

/// Every day of the calendar exists in this year.
const LEAP_YEAR: i64 = 2000;

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Period {
    Year(i64),
    Month {
        year: i64,
        month: u8,
    },
    Day(CalendarDay),
    /// The same day of every year.
    Anniversary {
        month: u8,
        day: u8,
    },
    Undated,
}

impl Period {
    /// Reads `2019`, `2019-07`, `2019-07-14`, `14 July 2019`, `14.7.2019`, `--07-14` or `undated`.
    #[must_use]
    pub fn parse(text: &str) -> Option<Self> {
        match Vec::from_iter(text.split('-'))[..] {
            ["undated"] => Some(Self::Undated),
            [_] if let Some(day) = written_day(text) => Some(Self::Day(day)),
            [year] => parse_day(year, "1", "1").map(|first| Self::Year(first.year)),
            [year, month] => parse_day(year, month, "1")
                .map(|CalendarDay { year, month, .. }| Self::Month { year, month }),
            [year, month, day] => parse_day(year, month, day).map(Self::Day),
            ["", "", month, day] => {
                let CalendarDay { month, day, .. } =
                    CalendarDay::new(LEAP_YEAR, month.parse().ok()?, day.parse().ok()?)?;
                Some(Self::Anniversary { month, day })
            }
            _ => None,
        }
    }

    /// Returns the section of the timeline for a date: its month, or its year if no more is known.
    #[must_use]
    pub fn section_of(date: Option<LocalDate>) -> Self {
        let Some(date) = date else { return Self::Undated };
        let CalendarDay { year, month, .. } = date.day();
        if date.precision == Precision::Year {
            Self::Year(year)
        } else {
            Self::Month { year, month }
        }
    }

    /// Returns the first day, and how long the period is.
    #[must_use]
    pub fn start(self) -> Option<(CalendarDay, Precision)> {
        match self {
            Self::Year(year) => Some((CalendarDay::new(year, 1, 1)?, Precision::Year)),
            Self::Month { year, month } => {
                Some((CalendarDay::new(year, month, 1)?, Precision::Month))
            }
            Self::Day(day) => Some((day, Precision::Day)),
            Self::Anniversary { .. } | Self::Undated => None,
        }
    }

    /// Returns the year that the period is in, or else the period itself.
    #[must_use]
    pub fn whole_year(self) -> Self {
        self.start().map_or(self, |(first, _)| Self::Year(first.year))
    }

    /// Whether a date is known to be in the period. One that has only a year is in no month.
    #[must_use]
    pub fn contains(self, date: Option<LocalDate>) -> bool {
        let Some(known) = date else { return self == Self::Undated };
        let own = known.day();
        let has_day = known.precision >= Precision::Day;
        match self {
            Self::Year(year) => own.year == year,
            Self::Month { .. } => Self::section_of(date) == self,
            Self::Day(day) => has_day && own == day,
            Self::Anniversary { month, day } => has_day && own.month == month && own.day == day,
            Self::Undated => false,
        }
    }

    #[must_use]
    pub fn title(self) -> String {
        match self {
            Self::Year(year) => year.to_string(),
            Self::Month { year, month } => format!("{} {year}", month_name(month)),
            Self::Day(CalendarDay { year, month, day }) => {
                format!("{day} {} {year}", month_name(month))
            }
            Self::Anniversary { month, day } => format!("{day} {}", month_name(month)),
            Self::Undated => "Without a date".to_owned(),
        }
    }
}

/// The form that [`Period::parse`] reads.
impl fmt::Display for Period {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Year(year) => write!(f, "{year}"),
            Self::Month { year, month } => write!(f, "{year}-{month:02}"),
            Self::Day(CalendarDay { year, month, day }) => write!(f, "{year}-{month:02}-{day:02}"),
            Self::Anniversary { month, day } => write!(f, "--{month:02}-{day:02}"),
            Self::Undated => f.write_str("undated"),
        }
    }
}

pub(super) fn parse_day(year: &str, month: &str, day: &str) -> Option<CalendarDay> {
    CalendarDay::new(year.parse().ok()?, month.parse().ok()?, day.parse().ok()?)
}

/// Reads `24.12.1995`, `14 July 2013` or `10 Aug 2002`.
pub(super) fn written_day(text: &str) -> Option<CalendarDay> {
    let [day, month, year] = Vec::from_iter(text.split(['.', ' ']))[..] else { return None };
    if day.len() > 2 || year.len() != 4 {
        return None;
    }

    let month = if text.contains(' ') { month_named(month)? } else { month.parse().ok()? };
    CalendarDay::new(year.parse().ok()?, month, day.parse().ok()?)
}
