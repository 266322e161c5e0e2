//! The time zone in which the library shows dates of recording.

use jiff::{Timestamp, tz::TimeZone};
use vs_library::dates::date::Zone;

#[derive(Clone, Debug)]
pub struct LibraryZone(pub(super) TimeZone);

impl Zone for LibraryZone {
    fn offset_minutes(&self, utc_ms: i64) -> i16 {
        let seconds =
            Timestamp::from_millisecond(utc_ms).map_or(0, |at| self.0.to_offset(at).seconds());
        i16::try_from(seconds / 60).unwrap_or(0)
    }
}
