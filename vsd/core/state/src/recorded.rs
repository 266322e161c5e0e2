//! When a video was recorded, by its record and by that of its asset.
//!
//! Invariant: a video without clues keeps the date that it had before command version 24. So the reading of names in
//! this file must not change.

use vs_library::{
    dates::{
        clues::DateClues,
        date::{Clock, DateSource, RecordedDate},
    },
    field::Field,
};

use crate::meta::table::{AssetRecord, VideoRecord};

/// Other numbers of eight digits in a name are no dates.
const YEARS_IN_NAMES: std::ops::RangeInclusive<u64> = 1971..=2099;

/// What the record of an asset says of its date of recording.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct AssetDates {
    /// As probes read it before command version 24.
    legacy: Option<RecordedDate>,
    current: Option<RecordedDate>,
}

impl AssetDates {
    #[must_use]
    pub fn of(asset: &AssetRecord) -> Self {
        let Some(source) = &asset.source else { return Self::default() };
        let legacy = source.recorded_ms.map(|ms| {
            RecordedDate::of_unsigned(ms, source.recorded_offset_minutes, DateSource::Tag)
        });
        Self { legacy, current: source.date.or(legacy) }
    }
}

/// What the record of a video says of its date of recording.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum VideoDates {
    /// Somebody has said that it has no date.
    Absent,
    Known(RecordedDate),
    Sidecar {
        date: RecordedDate,
        clues: DateClues,
    },
    Clues {
        clues: DateClues,
        modified_ms: Option<u64>,
        uploaded_ms: u64,
    },
    Legacy {
        fallback: Option<RecordedDate>,
    },
}

impl VideoDates {
    #[must_use]
    pub fn of(video: &VideoRecord) -> Self {
        let facts = &video.facts;
        if facts.absent.contains(&Field::RecordedAt) {
            return Self::Absent;
        }

        let set = facts.recorded_ms.map(|ms| RecordedDate::of_unsigned(ms, None, DateSource::Set));

        // A trim keeps the date that the video had, which may be a guess.
        let sure = facts.date.filter(|date| !date.is_guess());
        if let Some(date) = set.or(sure) {
            return Self::Known(date);
        }
        if let Some(date) = facts.sidecar_date {
            return Self::Sidecar { date, clues: facts.date_clues.unwrap_or_default() };
        }
        if let Some(guess) = facts.date {
            return Self::Known(guess);
        }
        if let Some(clues) = facts.date_clues {
            return Self::Clues {
                clues,
                modified_ms: video.file_modified_ms,
                uploaded_ms: video.created_ms,
            };
        }

        let named = from_file_name(&video.file_name)
            .map(|ms| RecordedDate::of_unsigned(ms, Some(0), DateSource::Name));
        let modified_ms = video.file_modified_ms.and_then(|ms| ms.try_into().ok());
        Self::Legacy {
            fallback: named
                .or(modified_ms.map(|ms| RecordedDate::time(ms, Clock::Utc, DateSource::FileTime))),
        }
    }

    /// Returns the date that counts.
    #[must_use]
    pub fn best(&self, asset: AssetDates) -> Option<RecordedDate> {
        match *self {
            Self::Absent => None,
            Self::Known(date) => Some(date),
            Self::Sidecar { date, clues } => Some(clues.with_offset(date, asset.current)),
            Self::Clues { clues, modified_ms, uploaded_ms } => {
                clues.choose(asset.current, modified_ms, uploaded_ms)
            }
            Self::Legacy { fallback } => asset.legacy.or(fallback),
        }
    }
}

#[must_use]
pub fn recorded_date(video: &VideoRecord, asset: &AssetRecord) -> Option<RecordedDate> {
    VideoDates::of(video).best(AssetDates::of(asset))
}

/// The time in a name such as `VID_20240714_101502.mp4` or `2024-07-14 10.15.02.mkv`. A name has no
/// time zone, so it counts as UTC.
fn from_file_name(name: &str) -> Option<u64> {
    let is_digit = |c: char| c.is_ascii_digit();
    let starts = name.match_indices(is_digit).filter(|(at, _)| !name[..*at].ends_with(is_digit));
    starts.map(|(at, _)| &name[at..]).find_map(leading_time)
}

/// The date that a text begins with, and its time of day if one follows.
fn leading_time(text: &str) -> Option<u64> {
    let numbers: Vec<_> =
        text.split(|c: char| !c.is_ascii_digit()).filter(|it| !it.is_empty()).collect();
    // `2019.S01E01` is an episode.
    let has_letters = text.chars().take("2024-07-14".len()).any(|c| c.is_ascii_alphabetic());

    let (date, rest) = match numbers.as_slice() {
        [year, month, day, rest @ ..]
            if [year.len(), month.len(), day.len()] == [4, 2, 2] && !has_letters =>
        {
            (format!("{year}{month}{day}"), rest.to_vec())
        }
        [date, rest @ ..] if date.len() == 8 => ((*date).to_owned(), rest.to_vec()),
        [both, ..] if both.len() == 14 => (both[..8].to_owned(), vec![&both[8..]]),
        _ => return None,
    };
    let clock = match rest[..] {
        // Some phones add milliseconds.
        [clock, ..] if matches!(clock.len(), 6 | 9) => clock[..6].to_owned(),
        [hour, minute, second, ..] if [hour.len(), minute.len(), second.len()] == [2; 3] => {
            format!("{hour}{minute}{second}")
        }
        _ => String::new(),
    };

    let days = days_since_1970(date.parse().ok()?)?;
    let seconds = clock.parse().ok().and_then(seconds_of_day).unwrap_or(0);
    Some((days * 86_400 + seconds) * 1_000)
}

/// `date` has the digits `YYYYMMDD`. Within [`YEARS_IN_NAMES`], every fourth year is a leap year.
fn days_since_1970(date: u64) -> Option<u64> {
    let [year, month, day] = [date / 10_000, date / 100 % 100, date % 100];
    let days_in = |month| match month {
        2 => 28 + u64::from(year % 4 == 0),
        4 | 6 | 9 | 11 => 30,
        1..=12 => 31,
        _ => 0,
    };
    if !YEARS_IN_NAMES.contains(&year) || !(1..=days_in(month)).contains(&day) {
        return None;
    }

    let before_year = (year - 1970) * 365 + (year - 1969) / 4;
    Some(before_year + (1..month).map(days_in).sum::<u64>() + day - 1)
}

/// `clock` has the digits `HHMMSS`.
fn seconds_of_day(clock: u64) -> Option<u64> {
    let [hour, minute, second] = [clock / 10_000, clock / 100 % 100, clock % 100];
    (hour < 24 && minute < 60 && second < 60).then_some(hour * 3_600 + minute * 60 + second)
}

#[cfg(test)]
mod tests {
    use jiff::Timestamp;

    use super::*;

    fn text(ms: Option<u64>) -> Option<String> {
        Some(Timestamp::from_millisecond(ms?.try_into().ok()?).ok()?.to_string())
    }

    #[test]
    fn names_of_cameras_and_recorders_have_dates() {
        for (name, expected) in [
            ("VID_20240714_101502.mp4", Some("2024-07-14T10:15:02Z")),
            ("PXL_20240714_101502123.mp4", Some("2024-07-14T10:15:02Z")),
            ("DJI_20240714101502_0001_D.MP4", Some("2024-07-14T10:15:02Z")),
            ("Screen Recording 2024-07-14 at 10.15.02.mov", Some("2024-07-14T10:15:02Z")),
            ("VID-20240714-WA0001.mp4", Some("2024-07-14T00:00:00Z")),
            ("News.2024.03.14.720p.mkv", Some("2024-03-14T00:00:00Z")),
            ("VID_20241345_101502.mp4", None),
            ("VID_20230229.mp4", None),
            ("VID_20250101_250000.mp4", Some("2025-01-01T00:00:00Z")),
            ("31120101.mp4", None),
            ("Coast.2019.S01E01.1080p.mkv", None),
        ] {
            assert_eq!(text(from_file_name(name)).as_deref(), expected, "{name}");
        }
    }
}
