//! When a video was recorded, by the tags of its container.

use jiff::{
    Timestamp,
    fmt::temporal::{Pieces, PiecesOffset},
    tz::TimeZone,
};
use vs_json::dates::parse_date;
use vs_library::dates::{
    calendar::CalendarDay,
    date::{Clock, DateSource, Precision, RecordedDate},
};
use vsd_core_media::codec::camera::Camera;

/// 1971-01-01. A clock that was never set gives 1904 or 1970.
const EARLIEST_MS: u64 = 365 * 86_400_000;

/// The years that such a clock shows.
const UNSET_YEARS: [i64; 3] = [1904, 1969, 1970];

/// A date in the form of earlier command versions, by which their videos are still dated.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Recording {
    pub(super) at_ms: u64,
    pub(super) offset_minutes: Option<i16>,
}

/// Returns the first of these tags that is a day or a time, with what the camera tells of its clock.
pub(super) fn date_in_tags(tags: &[String], camera: &Camera) -> Option<RecordedDate> {
    let mut dates = tags.iter().flat_map(|tag| parse_date(tag));
    let date = dates.find(|date| {
        date.precision >= Precision::Day && !UNSET_YEARS.contains(&CalendarDay::at(date.ms).year)
    })?;
    let date = RecordedDate { source: DateSource::Tag, ..date };
    if date.clock != Clock::Utc {
        return Some(date);
    }

    let offset = camera
        .utc_offset
        .as_ref()
        .and_then(|offset| offset_minutes(&format!("2000-01-01T00:00{offset}")));
    Some(match offset {
        Some(minutes) => date.seen_from(minutes),
        None if camera.writes_local_time => RecordedDate { clock: Clock::Local, ..date },
        None => date
            .ms
            .try_into()
            .map_or(date, |ms| RecordedDate::of_unsigned(ms, None, DateSource::Tag)),
    })
}

/// The first of these tags that is a time. One without an offset counts as UTC.
pub(super) fn from_tags(tags: &[String]) -> Option<Recording> {
    tags.iter().map(|tag| tag.trim()).find_map(|tag| {
        let with_offset = tag.parse::<Timestamp>().ok();
        let time = with_offset.or_else(|| TimeZone::UTC.to_timestamp(tag.parse().ok()?).ok())?;
        let at_ms = u64::try_from(time.as_millisecond()).ok().filter(|ms| *ms >= EARLIEST_MS)?;
        Some(Recording { at_ms, offset_minutes: offset_minutes(tag) })
    })
}

/// `Z` says nothing of the place, whereas a time without an offset is what its clocks showed.
fn offset_minutes(tag: &str) -> Option<i16> {
    match Pieces::parse(tag).ok()?.offset() {
        None => Some(0),
        Some(PiecesOffset::Zulu) => None,
        Some(offset) => i16::try_from(offset.to_numeric_offset().seconds() / 60).ok(),
    }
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
            text(from_tags(&tags.map(str::to_owned)).map(|it| it.at_ms)).as_deref(),
            Some("2024-07-14T08:15:02Z")
        );
        assert_eq!(from_tags(&[tags[0].to_owned()]), None);
    }

    #[test]
    fn only_an_offset_tells_the_place() {
        let offset = |tag: &str| from_tags(&[tag.to_owned()]).expect("a time").offset_minutes;
        assert_eq!(offset("2025-01-01T00:30:00+0100"), Some(60));
        assert_eq!(offset("2024-12-31T23:30:00.000000Z"), None);
        assert_eq!(offset("2025-01-01"), Some(0));
    }
}
