//! The hours of the day in which the scrub reads, so that disks can sleep for the rest of it.

use std::{fmt, str::FromStr};

use serde::{Deserialize, Deserializer, Serialize, Serializer, de::Error as _};
use vs_core::unit::DAY_MS;

const MINUTE_MS: u64 = 60_000;
/// In less time, a large disk could not be read within a month.
const LENGTH_MS_MIN: u64 = 60 * MINUTE_MS;

/// A span of local time such as `01:00-06:00`. It may cross midnight.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ScrubHours {
    /// Since midnight.
    start_ms: u64,
    length_ms: u64,
}

/// Why a text names no [`ScrubHours`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum InvalidHours {
    #[error("expected a time range such as `01:00-06:00`, or `00:00-24:00` for the whole day")]
    Form,
    #[error("the time range must be at least one hour long")]
    TooShort,
}

impl ScrubHours {
    pub const WHOLE_DAY: Self = Self { start_ms: 0, length_ms: DAY_MS };
    /// From 01:00 to 06:00.
    pub const NIGHT: Self = Self { start_ms: 60 * MINUTE_MS, length_ms: 300 * MINUTE_MS };

    pub(crate) fn is_whole_day(self) -> bool {
        self.length_ms == DAY_MS
    }

    /// Whether this local time lies within them.
    #[must_use]
    pub fn contains(self, local_ms: u64) -> bool {
        self.wait_ms(local_ms) == 0
    }

    /// How long after this local time they begin. 0 within them.
    pub(crate) fn wait_ms(self, local_ms: u64) -> u64 {
        let since_start_ms = self.since_start_ms(local_ms);
        if since_start_ms < self.length_ms { 0 } else { DAY_MS - since_start_ms }
    }

    /// How much of the `span_ms` after this local time lies within them.
    pub(crate) fn open_ms(self, local_ms: u64, span_ms: u64) -> u64 {
        let open_until = |ms: u64| ms / DAY_MS * self.length_ms + (ms % DAY_MS).min(self.length_ms);
        let from_ms = self.since_start_ms(local_ms);
        open_until(from_ms.saturating_add(span_ms)) - open_until(from_ms)
    }

    /// About how much time passes until they have been open for so long.
    pub(crate) fn stretch_ms(self, open_ms: u64) -> u64 {
        let stretched = u128::from(open_ms) * u128::from(DAY_MS) / u128::from(self.length_ms);
        u64::try_from(stretched).unwrap_or(u64::MAX)
    }

    fn since_start_ms(self, local_ms: u64) -> u64 {
        (local_ms % DAY_MS + DAY_MS - self.start_ms) % DAY_MS
    }
}

/// Reads a time from `0:00` to `24:00`, as milliseconds since midnight.
fn parse_time_ms(text: &str) -> Option<u64> {
    let (hours, minutes) = text.trim().split_once(':')?;
    let is_number = |digits: &str| digits.bytes().all(|digit| digit.is_ascii_digit());
    if !is_number(hours) || !is_number(minutes) || minutes.len() != 2 {
        return None;
    }

    let hours = u64::from(hours.parse::<u8>().ok()?);
    let minutes = u64::from(minutes.parse::<u8>().ok().filter(|minutes| *minutes < 60)?);
    Some((hours * 60 + minutes) * MINUTE_MS).filter(|ms| *ms <= DAY_MS)
}

impl FromStr for ScrubHours {
    type Err = InvalidHours;

    fn from_str(text: &str) -> Result<Self, InvalidHours> {
        let (start, end) = text.split_once('-').ok_or(InvalidHours::Form)?;
        let start_ms = parse_time_ms(start).ok_or(InvalidHours::Form)? % DAY_MS;
        let end_ms = parse_time_ms(end).ok_or(InvalidHours::Form)?;

        let length_ms = if end_ms >= start_ms { end_ms } else { end_ms + DAY_MS } - start_ms;
        if length_ms < LENGTH_MS_MIN {
            return Err(InvalidHours::TooShort);
        }
        Ok(Self { start_ms, length_ms })
    }
}

impl fmt::Display for ScrubHours {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let time = |ms: u64| format!("{:02}:{:02}", ms / MINUTE_MS / 60, ms / MINUTE_MS % 60);
        let end_ms = self.start_ms + self.length_ms;
        let end_ms = if end_ms > DAY_MS { end_ms - DAY_MS } else { end_ms };
        write!(f, "{}-{}", time(self.start_ms), time(end_ms))
    }
}

impl Serialize for ScrubHours {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.collect_str(self)
    }
}

impl<'de> Deserialize<'de> for ScrubHours {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        String::deserialize(deserializer)?.parse().map_err(D::Error::custom)
    }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    const HOUR_MS: u64 = 60 * MINUTE_MS;

    #[test]
    fn hours_may_cross_midnight() {
        let hours: ScrubHours = "22:30-4:00".parse().expect("valid");
        assert_eq!(hours.to_string(), "22:30-04:00");

        let waits = [23, 3, 4, 22].map(|hour| hours.wait_ms(hour * HOUR_MS) / MINUTE_MS);
        assert_eq!(waits, [0, 0, 18 * 60 + 30, 30]);
        assert_eq!(hours.open_ms(3 * HOUR_MS, DAY_MS + 2 * HOUR_MS), 390 * MINUTE_MS);
    }

    #[test]
    fn what_is_no_span_of_an_hour_is_refused() {
        assert_eq!("00:00-24:00".parse(), Ok(ScrubHours::WHOLE_DAY));
        for text in ["", "1-6", "01:00", "01:60-06:00", "25:00-06:00", "1:0-6:0", "+1:00-06:00"] {
            assert_eq!(text.parse::<ScrubHours>(), Err(InvalidHours::Form), "{text}");
        }
        for text in ["02:00-02:00", "23:30-00:29"] {
            assert_eq!(text.parse::<ScrubHours>(), Err(InvalidHours::TooShort), "{text}");
        }
    }

    proptest! {
        #[test]
        fn whatever_is_read_is_written_back(text in "[0-2]?[0-9]:[0-6][0-9]-[0-2][0-9]:[0-6]0|.{0,12}") {
            if let Ok(hours) = text.parse::<ScrubHours>() {
                prop_assert_eq!(hours.to_string().parse(), Ok(hours));
            }
        }
    }
}
