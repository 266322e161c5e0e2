//! When a video was recorded, by the tags of its container.

use jiff::{Timestamp, tz::TimeZone};

/// 1971-01-01. A clock that was never set gives 1904 or 1970.
const EARLIEST_MS: u64 = 365 * 86_400_000;

/// The first of these tags that is a time. One without an offset counts as UTC.
pub(super) fn from_tags(tags: &[String]) -> Option<u64> {
    tags.iter().map(|tag| tag.trim()).find_map(|tag| {
        let with_offset = tag.parse::<Timestamp>().ok();
        let time = with_offset.or_else(|| TimeZone::UTC.to_timestamp(tag.parse().ok()?).ok())?;
        u64::try_from(time.as_millisecond()).ok().filter(|ms| *ms >= EARLIEST_MS)
    })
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
}
