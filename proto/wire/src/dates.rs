//! Conversions for dates of recording.

use vs_library::dates::{
    clues::DateClues,
    date::{Clock, DateSource, LocalDate, Precision, RecordedDate},
};

use crate::v1::{self, recorded_date};

impl v1::Video {
    /// Returns the date of recording.
    #[must_use]
    pub fn local_date(&self) -> Option<LocalDate> {
        self.recorded.map(v1::RecordedDate::as_local)
    }
}

impl v1::RecordedDate {
    /// Converts a date to which a node has applied its time zone.
    #[must_use]
    pub fn as_local(self) -> LocalDate {
        let RecordedDate { ms, clock, precision, source } = self.into();
        let offset_minutes = if let Clock::Offset(minutes) = clock { minutes } else { 0 };
        LocalDate { local_ms: ms, offset_minutes, precision, source }
    }
}

impl From<LocalDate> for v1::RecordedDate {
    fn from(date: LocalDate) -> Self {
        RecordedDate::from(date).into()
    }
}

impl From<RecordedDate> for v1::RecordedDate {
    fn from(RecordedDate { ms, clock, precision, source }: RecordedDate) -> Self {
        let clock = match clock {
            Clock::Local => None,
            Clock::Utc => Some(recorded_date::Clock::Utc(true)),
            Clock::Offset(minutes) => Some(recorded_date::Clock::OffsetMinutes(minutes.into())),
        };
        Self {
            ms,
            clock,
            precision: v1::DatePrecision::from(precision).into(),
            source: v1::DateSource::from(source).into(),
        }
    }
}

impl From<v1::RecordedDate> for RecordedDate {
    fn from(date: v1::RecordedDate) -> Self {
        let clock = match date.clock {
            None | Some(recorded_date::Clock::Utc(false)) => Clock::Local,
            Some(recorded_date::Clock::Utc(true)) => Clock::Utc,
            Some(recorded_date::Clock::OffsetMinutes(minutes)) => {
                minutes.try_into().map_or(Clock::Local, Clock::Offset)
            }
        };
        Self {
            ms: date.ms,
            clock,
            precision: date.precision().into(),
            source: date.source().into(),
        }
    }
}

impl From<DateClues> for v1::DateClues {
    fn from(clues: DateClues) -> Self {
        Self { in_path: clues.in_path.map(Into::into), in_file: clues.in_file.map(Into::into) }
    }
}

impl From<v1::DateClues> for DateClues {
    fn from(clues: v1::DateClues) -> Self {
        Self { in_path: clues.in_path.map(Into::into), in_file: clues.in_file.map(Into::into) }
    }
}

impl From<Precision> for v1::DatePrecision {
    fn from(value: Precision) -> Self {
        match value {
            Precision::Year => Self::Year,
            Precision::Month => Self::Month,
            Precision::Day => Self::Day,
            Precision::Time => Self::Time,
        }
    }
}

impl From<v1::DatePrecision> for Precision {
    fn from(value: v1::DatePrecision) -> Self {
        match value {
            v1::DatePrecision::Year => Self::Year,
            v1::DatePrecision::Month => Self::Month,
            v1::DatePrecision::Day => Self::Day,
            v1::DatePrecision::Time => Self::Time,
        }
    }
}

impl From<DateSource> for v1::DateSource {
    fn from(value: DateSource) -> Self {
        match value {
            DateSource::Set => Self::Set,
            DateSource::Takeout => Self::Takeout,
            DateSource::Tag => Self::Tag,
            DateSource::Frames => Self::Frames,
            DateSource::Name => Self::Name,
            DateSource::Folder => Self::Folder,
            DateSource::FileTime => Self::FileTime,
        }
    }
}

impl From<v1::DateSource> for DateSource {
    fn from(value: v1::DateSource) -> Self {
        match value {
            v1::DateSource::Set => Self::Set,
            v1::DateSource::Takeout => Self::Takeout,
            v1::DateSource::Tag => Self::Tag,
            v1::DateSource::Frames => Self::Frames,
            v1::DateSource::Name => Self::Name,
            v1::DateSource::Folder => Self::Folder,
            v1::DateSource::FileTime => Self::FileTime,
        }
    }
}
