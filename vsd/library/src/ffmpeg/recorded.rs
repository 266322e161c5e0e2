//! When a video was recorded, by the tags of its container.

use jiff::{
    Timestamp,
    fmt::temporal::{Pieces, PiecesOffset},
    tz::TimeZone,
};
use vsd_core_state::recorded::Recording;

/// 1971-01-01. A clock that was never set gives 1904 or 1970.
const EARLIEST_MS: u64 = 365 * 86_400_000;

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
