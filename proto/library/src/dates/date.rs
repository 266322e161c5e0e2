//! A date of recording as it is stored, and as it is shown.
//!
//! A date is stored as its source gave it, and the library's time zone is applied when it is read. So correcting that
//! zone also corrects the videos that were uploaded before.

use std::fmt;

use serde::{Deserialize, Serialize};
use vs_core::error::{ErrorCode, Failure};

use super::calendar::{CalendarDay, DAY_MS, MINUTE_MS, YEARS, month_name};

/// No place is further from UTC.
pub const OFFSET_MINUTES_MAX: u16 = 14 * 60;

/// The time zone of a library.
pub trait Zone: fmt::Debug + Sync {
    /// Returns how far its clocks were ahead of UTC at an instant.
    fn offset_minutes(&self, utc_ms: i64) -> i16;
}

/// The finest unit of a date that is known. Finer ones sort later.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Precision {
    Year,
    Month,
    Day,
    Time,
}

impl Precision {
    #[must_use]
    pub fn name(self) -> &'static str {
        match self {
            Self::Year => "year",
            Self::Month => "month",
            Self::Day => "day",
            Self::Time => "time",
        }
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum DateSource {
    /// A person has set it, or a download's site has given it.
    Set,
    Takeout,
    Tag,
    /// The frames of DV or AVCHD.
    Frames,
    Name,
    Folder,
    FileTime,
}

impl DateSource {
    pub const ALL: [Self; 7] = [
        Self::Set,
        Self::Takeout,
        Self::Tag,
        Self::Frames,
        Self::Name,
        Self::Folder,
        Self::FileTime,
    ];

    #[must_use]
    pub fn name(self) -> &'static str {
        match self {
            Self::Set => "set",
            Self::Takeout => "takeout",
            Self::Tag => "tag",
            Self::Frames => "frames",
            Self::Name => "name",
            Self::Folder => "folder",
            Self::FileTime => "file_time",
        }
    }

    /// Says where a date came from, in words that can follow it.
    #[must_use]
    pub fn origin(self) -> &'static str {
        match self {
            Self::Set => "set manually",
            Self::Takeout => "from Google Takeout",
            Self::Tag => "from a tag in the file",
            Self::Frames => "from camera metadata in the frames",
            Self::Name => "from the file name",
            Self::Folder => "from the folder name",
            Self::FileTime => "from the file's modification time",
        }
    }
}

/// The clock from which a time was read.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Clock {
    /// UTC, at an unknown place.
    Utc,
    /// A local clock with an unknown offset.
    Local,
    /// A local clock that was so many minutes ahead of UTC.
    Offset(i16),
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct RecordedDate {
    /// What the clock showed, counted from 1970. For a day, a month or a year, this is its start.
    pub ms: i64,
    pub clock: Clock,
    pub precision: Precision,
    pub source: DateSource,
}

impl RecordedDate {
    #[must_use]
    pub fn time(ms: i64, clock: Clock, source: DateSource) -> Self {
        Self { ms, clock, precision: Precision::Time, source }
    }

    /// Returns a date without a time of day, which no time zone changes.
    #[must_use]
    pub fn period(start: CalendarDay, precision: Precision, source: DateSource) -> Self {
        Self { ms: start.start_ms(), clock: Clock::Offset(0), precision, source }
    }

    /// Reads the unsigned form of earlier command versions, in which midnight in UTC stands for a day.
    #[must_use]
    pub fn of_unsigned(utc_ms: u64, offset_minutes: Option<i16>, source: DateSource) -> Self {
        let ms = i64::try_from(utc_ms).unwrap_or(i64::MAX);
        match offset_minutes {
            None | Some(0) if ms % DAY_MS == 0 => {
                Self::period(CalendarDay::at(ms), Precision::Day, source)
            }
            None => Self::time(ms, Clock::Utc, source),
            Some(minutes) => Self::time(ms, Clock::Utc, source).seen_from(minutes),
        }
    }

    /// Returns the unsigned form, if that says the same.
    #[must_use]
    pub fn as_unsigned(self) -> Option<u64> {
        u64::try_from(self.ms)
            .ok()
            .filter(|ms| *ms > 0 && Self::of_unsigned(*ms, None, DateSource::Set) == self)
    }

    /// Gives a time in UTC the offset of its place.
    #[must_use]
    pub fn seen_from(self, offset_minutes: i16) -> Self {
        Self {
            ms: self.ms.saturating_add(i64::from(offset_minutes) * MINUTE_MS),
            clock: Clock::Offset(offset_minutes),
            ..self
        }
    }

    #[must_use]
    pub fn in_zone(self, zone: &dyn Zone) -> LocalDate {
        let offset_minutes = match self.clock {
            Clock::Offset(minutes) => minutes,
            Clock::Utc => return self.seen_from(zone.offset_minutes(self.ms)).in_zone(zone),
            // The first offset may be from the other side of a change of the clocks.
            Clock::Local => zone.offset_minutes(
                self.ms.saturating_sub(i64::from(zone.offset_minutes(self.ms)) * MINUTE_MS),
            ),
        };
        LocalDate {
            local_ms: self.ms,
            offset_minutes,
            precision: self.precision,
            source: self.source,
        }
    }

    /// # Errors
    /// If the year is outside [`YEARS`].
    pub fn check(&self) -> Result<(), Failure> {
        if YEARS.contains(&CalendarDay::at(self.ms).year) {
            return Ok(());
        }
        let what = format!(
            "the recording date must be between the years {} and {}",
            YEARS.start(),
            YEARS.end()
        );
        Err(Failure::new(ErrorCode::Invalid, what))
    }

    /// Copying changes the time of a file, and a year in a name may mean anything.
    #[must_use]
    pub fn is_guess(self) -> bool {
        match self.source {
            DateSource::FileTime => true,
            DateSource::Name | DateSource::Folder => self.precision < Precision::Day,
            DateSource::Set | DateSource::Takeout | DateSource::Tag | DateSource::Frames => false,
        }
    }
}

/// A date of recording by the clocks of its place.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct LocalDate {
    pub local_ms: i64,
    pub offset_minutes: i16,
    pub precision: Precision,
    pub source: DateSource,
}

impl LocalDate {
    #[must_use]
    pub fn utc_ms(self) -> i64 {
        self.local_ms.saturating_sub(i64::from(self.offset_minutes) * MINUTE_MS)
    }

    #[must_use]
    pub fn day(self) -> CalendarDay {
        CalendarDay::at(self.local_ms)
    }

    #[must_use]
    pub fn is_guess(self) -> bool {
        RecordedDate::from(self).is_guess()
    }

    /// Drops the time of day.
    #[must_use]
    pub fn without_time(self) -> Self {
        Self { precision: self.precision.min(Precision::Day), ..self }
    }

    /// Formats it as `13 Aug 1966`, `August 1966` or `1966`.
    #[must_use]
    pub fn in_words(self) -> String {
        let CalendarDay { year, month, day } = self.day();
        match self.precision {
            Precision::Year => year.to_string(),
            Precision::Month => format!("{} {year}", month_name(month)),
            Precision::Day | Precision::Time => format!("{day} {:.3} {year}", month_name(month)),
        }
    }
}

/// ISO 8601, as far as the date is known.
impl fmt::Display for LocalDate {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let CalendarDay { year, month, day } = self.day();
        match self.precision {
            Precision::Year => write!(f, "{year}"),
            Precision::Month => write!(f, "{year}-{month:02}"),
            Precision::Day => write!(f, "{year}-{month:02}-{day:02}"),
            Precision::Time => {
                let seconds = self.local_ms.rem_euclid(DAY_MS) / 1_000;
                write!(
                    f,
                    "{}T{:02}:{:02}:{:02}",
                    self.without_time(),
                    seconds / 3_600,
                    seconds / 60 % 60,
                    seconds % 60
                )?;

                let sign = if self.offset_minutes < 0 { '-' } else { '+' };
                let minutes = self.offset_minutes.unsigned_abs();
                write!(f, "{sign}{:02}:{:02}", minutes / 60, minutes % 60)
            }
        }
    }
}

impl From<LocalDate> for RecordedDate {
    fn from(LocalDate { local_ms, offset_minutes, precision, source }: LocalDate) -> Self {
        Self { ms: local_ms, clock: Clock::Offset(offset_minutes), precision, source }
    }
}
