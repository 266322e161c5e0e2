//! When a video was recorded, by what was set or by the name and the date of its file.

use std::ops::Range;

use vs_core::unit::DAY_MS;

use crate::meta::table::{AssetRecord, VideoRecord};

/// Other numbers of eight digits in a name are no dates.
const YEARS_IN_NAMES: std::ops::RangeInclusive<u64> = 1971..=2099;

/// The moment of a recording.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Recording {
    /// Wall time.
    pub at_ms: u64,
    /// How far the clocks of its place were ahead of UTC. `None` if that is not known, and the time
    /// zone of the library has to tell.
    pub offset_minutes: Option<i16>,
}

impl Recording {
    /// What the tags of a container say.
    #[must_use]
    pub fn of_container(asset: &AssetRecord) -> Option<Self> {
        let source = asset.source.as_ref()?;
        let at_ms = source.recorded_ms?;
        Some(match source.recorded_offset_minutes {
            None => Self::without_offset(at_ms),
            offset_minutes => Self { at_ms, offset_minutes },
        })
    }

    /// Midnight in UTC stands for a day without a time, which no zone may change.
    fn without_offset(at_ms: u64) -> Self {
        Self { at_ms, offset_minutes: at_ms.is_multiple_of(DAY_MS).then_some(0) }
    }

    /// A time that was read from a clock or a calendar. It counts as UTC, so it keeps its day.
    fn as_written(at_ms: u64) -> Self {
        Self { at_ms, offset_minutes: Some(0) }
    }

    /// Returns the recording's UTC offset in minutes. Falls back to the offset that `zone` gives
    /// for the time of recording.
    pub fn offset_in(self, zone: impl FnOnce(u64) -> i16) -> i16 {
        self.offset_minutes.unwrap_or_else(|| zone(self.at_ms))
    }

    /// What the clocks showed, as if that were UTC.
    pub fn local_ms(self, zone: impl FnOnce(u64) -> i16) -> u64 {
        self.at_ms.saturating_add_signed(i64::from(self.offset_in(zone)) * 60_000)
    }
}

/// What the record of a video says of its date of recording.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct RecordingDates {
    set_ms: Option<u64>,
    /// By the name of the file, or else by its date.
    guessed: Option<Recording>,
}

impl RecordingDates {
    #[must_use]
    pub fn of(video: &VideoRecord) -> Self {
        let modified =
            video.file_modified_ms.map(|at_ms| Recording { at_ms, offset_minutes: None });
        let guessed = from_file_name(&video.file_name).map(Recording::as_written).or(modified);
        Self { set_ms: video.facts.recorded_ms, guessed }
    }

    /// The date that counts, given the one in the container's tags.
    #[must_use]
    pub fn best(self, by_container: Option<Recording>) -> Option<Recording> {
        self.set_ms.map(Recording::without_offset).or(by_container).or(self.guessed)
    }
}

/// The times of a month, which counts from 1. `None` for a year in which nothing was recorded.
#[must_use]
pub fn month_ms(year: u64, month: u64) -> Option<Range<u64>> {
    let start_ms =
        |year: u64, month: u64| Some(days_since_1970(year * 10_000 + month * 100 + 1)? * DAY_MS);
    let end_ms = if month == 12 { start_ms(year + 1, 1)? } else { start_ms(year, month + 1)? };
    Some(start_ms(year, month)?..end_ms)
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
