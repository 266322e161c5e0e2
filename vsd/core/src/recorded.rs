//! When a video was recorded, by the tags of its container or by the name of its file.

use jiff::{Timestamp, civil::DateTime, tz::TimeZone};

use crate::meta::table::VideoRecord;

/// 1971-01-01. A clock that was never set gives 1904 or 1970.
const EARLIEST_MS: u64 = 365 * 86_400_000;
/// Other numbers of eight digits in a name are no dates.
const YEARS_IN_NAMES: std::ops::RangeInclusive<i16> = 1971..=2099;

/// What the record of a video says of its date of recording, in wall time.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct RecordingDates {
    set_ms: Option<u64>,
    /// By the name of the file, or else by its date.
    guessed_ms: Option<u64>,
}

impl RecordingDates {
    #[must_use]
    pub fn of(video: &VideoRecord) -> Self {
        let guessed_ms = from_file_name(&video.file_name).or(video.file_modified_ms);
        Self { set_ms: video.facts.recorded_ms, guessed_ms }
    }

    /// The date that counts, given the one in the container's tags.
    #[must_use]
    pub fn best_ms(self, by_container_ms: Option<u64>) -> Option<u64> {
        self.set_ms.or(by_container_ms).or(self.guessed_ms)
    }
}

/// The first of these tags that is a time. One without an offset counts as UTC.
#[must_use]
pub fn from_tags(tags: &[String]) -> Option<u64> {
    let parse = |tag: &str| {
        let with_offset = tag.parse::<Timestamp>().ok();
        with_offset.or_else(|| as_utc(tag.parse().ok()?))
    };
    tags.iter().find_map(|tag| wall_ms(parse(tag.trim())?))
}

/// The time in a name such as `VID_20240714_101502.mp4` or `2024-07-14 10.15.02.mkv`. A name has no
/// time zone, so it counts as UTC.
fn from_file_name(name: &str) -> Option<u64> {
    let is_digit = |c: char| c.is_ascii_digit();
    let starts = name.match_indices(is_digit).filter(|(at, _)| !name[..*at].ends_with(is_digit));
    starts.map(|(at, _)| &name[at..]).find_map(|rest| wall_ms(as_utc(leading_time(rest)?)?))
}

/// The date that a text begins with, and its time of day if one follows.
fn leading_time(text: &str) -> Option<DateTime> {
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

    let time: DateTime = format!("{date}T{clock}").parse().or_else(|_| date.parse()).ok()?;
    YEARS_IN_NAMES.contains(&time.year()).then_some(time)
}

fn as_utc(time: DateTime) -> Option<Timestamp> {
    TimeZone::UTC.to_timestamp(time).ok()
}

fn wall_ms(time: Timestamp) -> Option<u64> {
    u64::try_from(time.as_millisecond()).ok().filter(|ms| *ms >= EARLIEST_MS)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn text(ms: Option<u64>) -> Option<String> {
        Some(Timestamp::from_millisecond(ms?.try_into().ok()?).ok()?.to_string())
    }

    #[test]
    fn the_first_tag_that_is_a_real_time_counts() {
        let tags = [
            "1904-01-01T00:00:00.000000Z",
            "1970-01-01T00:00:05Z",
            "soon",
            "2024-07-14T10:15:02+0200",
        ];
        assert_eq!(
            text(from_tags(&tags.map(str::to_owned))).as_deref(),
            Some("2024-07-14T08:15:02Z")
        );
        assert_eq!(from_tags(&[tags[0].to_owned()]), None);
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
            ("31120101.mp4", None),
            ("Coast.2019.S01E01.1080p.mkv", None),
        ] {
            assert_eq!(text(from_file_name(name)).as_deref(), expected, "{name}");
        }
    }
}
