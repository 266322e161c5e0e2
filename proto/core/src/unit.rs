//! Parses and formats sizes, durations and rates.
//!
//! Values have units (`2MiB`, `30s`, `50MiB/s`). Only sizes may be bare numbers.

use std::time::Duration;

use crate::text::counted;

/// The milliseconds of a day.
pub const DAY_MS: u64 = 86_400_000;
/// The units of durations in sentences, with their seconds.
const TIME_UNITS: [(u64, &str); 4] =
    [(86_400, "day"), (3_600, "hour"), (60, "minute"), (1, "second")];

/// A text is not a valid size, duration or rate.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("`{text}` is not a {kind}; use a value such as {example}")]
pub struct InvalidQuantity {
    text: String,
    kind: &'static str,
    example: &'static str,
}

const SIZES: &[(&str, u64)] = &[
    ("TiB", 1 << 40),
    ("GiB", 1 << 30),
    ("MiB", 1 << 20),
    ("KiB", 1 << 10),
    ("TB", 1_000_000_000_000),
    ("GB", 1_000_000_000),
    ("MB", 1_000_000),
    ("kB", 1_000),
    ("KB", 1_000),
    ("B", 1),
    ("", 1),
];

const DURATIONS_US: &[(&str, u64)] = &[
    ("ms", 1_000),
    ("us", 1),
    ("s", 1_000_000),
    ("min", 60_000_000),
    ("m", 60_000_000),
    ("h", 3_600_000_000),
    ("d", 86_400_000_000),
];

/// Parses a number and one of `units`, and returns the number times that unit's scale, rounded
/// down.
fn scaled(text: &str, units: &[(&str, u64)]) -> Option<u64> {
    let text = text.trim();
    let digits = text.find(|c: char| !c.is_ascii_digit() && c != '.').unwrap_or(text.len());
    let number = &text[..digits];
    let unit = text[digits..].trim();
    let scale = units.iter().find(|(name, _)| *name == unit)?.1;
    if let Ok(whole) = number.parse::<u64>() {
        return whole.checked_mul(scale);
    }

    // A fraction is computed with integers, so that the result is exact.
    let (whole, fraction) = number.split_once('.')?;
    if whole.is_empty() || fraction.is_empty() || fraction.len() > 9 {
        return None;
    }
    let place = 10u128.pow(u32::try_from(fraction.len()).ok()?);
    let value = whole.parse::<u64>().map(u128::from).ok()?.checked_mul(place)?
        + fraction.parse::<u128>().ok()?;
    u64::try_from(value.checked_mul(u128::from(scale))? / place).ok()
}

/// Parses a size like `1.5GiB`, `300MB` or `4096`.
///
/// # Errors
/// When the text is not a size.
pub fn parse_bytes(text: &str) -> Result<u64, InvalidQuantity> {
    let error =
        || InvalidQuantity { text: text.to_owned(), kind: "size", example: "`512MiB` or `1.5GB`" };
    scaled(text, SIZES).ok_or_else(error)
}

/// Parses a duration like `30s`, `250ms`, `5min` or `7d`.
///
/// # Errors
/// When the text is not a duration.
pub fn parse_duration(text: &str) -> Result<Duration, InvalidQuantity> {
    let error = || InvalidQuantity {
        text: text.to_owned(),
        kind: "duration",
        example: "`30s`, `5min` or `7d`",
    };
    scaled(text, DURATIONS_US).map(Duration::from_micros).ok_or_else(error)
}

/// Parses a rate like `50MiB/s` to bytes per second.
///
/// # Errors
/// When the text is not a rate.
pub fn parse_rate(text: &str) -> Result<u64, InvalidQuantity> {
    let error = || InvalidQuantity { text: text.to_owned(), kind: "rate", example: "`50MiB/s`" };
    let size = text.trim().strip_suffix("/s").ok_or_else(error)?;
    scaled(size, SIZES).ok_or_else(error)
}

/// Returns the whole milliseconds of a duration, saturating at `u64::MAX`.
#[must_use]
pub fn millis(duration: Duration) -> u64 {
    u64::try_from(duration.as_millis()).unwrap_or(u64::MAX)
}

/// Formats a size like `1.4 GiB`; exact below 1 KiB.
#[must_use]
pub fn human_bytes(bytes: u64) -> String {
    match SIZES[..4].iter().find(|(_, scale)| bytes >= *scale) {
        Some((unit, scale)) => {
            let tenths = u128::from(bytes) * 10 / u128::from(*scale);
            format!("{}.{} {unit}", tenths / 10, tenths % 10)
        }
        None => format!("{bytes} B"),
    }
}

/// Formats a duration for a sentence, like `10 minutes`, `1 hour 5 minutes`, `2.5 seconds` or `850 ms`. It names at most
/// two units, and rounds down.
#[must_use]
pub fn duration_in_words(duration: Duration) -> String {
    let seconds = duration.as_secs();
    let tenths = duration.subsec_millis() / 100;
    let Some(largest) = TIME_UNITS.iter().position(|(length, _)| seconds >= *length) else {
        return format!("{} ms", duration.as_millis());
    };
    if seconds < 10 && tenths > 0 {
        return format!("{seconds}.{tenths} seconds");
    }

    let (length, name) = TIME_UNITS[largest];
    let mut words = counted(seconds / length, name);
    if let Some(&(next_length, next_name)) = TIME_UNITS.get(largest + 1)
        && seconds % length >= next_length
    {
        words += &format!(" {}", counted(seconds % length / next_length, next_name));
    }
    words
}

/// Like [`duration_in_words`], rounded to the nearest whole number of its largest unit, as in `7 days`.
#[must_use]
pub fn rough_duration_in_words(duration: Duration) -> String {
    let seconds = duration.as_secs();
    for pair in TIME_UNITS.windows(2) {
        let ((length, name), (next_length, _)) = (pair[0], pair[1]);

        // 59.6 minutes are an hour, and not 60 minutes.
        if seconds.saturating_add(next_length / 2) >= length {
            return counted(seconds.saturating_add(length / 2) / length, name);
        }
    }
    counted(seconds, "second")
}

/// Formats an age for a sentence, like `3 minutes ago` or `just now`.
#[must_use]
pub fn ago_in_words(ago: Duration) -> String {
    if ago.as_secs() < 10 {
        "just now".to_owned()
    } else {
        format!("{} ago", rough_duration_in_words(ago))
    }
}

/// Formats a range for a sentence, like `10 to 20 minutes` or `45 minutes to 1 hour 30 minutes`.
#[must_use]
pub fn duration_range_in_words(least: Duration, most: Duration) -> String {
    let least = duration_in_words(least);
    let most = duration_in_words(most);
    match (least.split_once(' '), most.split_once(' ')) {
        _ if least == most => most,
        (Some((number, unit)), Some((_, last_unit)))
            if unit == last_unit && !unit.contains(' ') =>
        {
            format!("{number} to {most}")
        }
        _ => format!("{least} to {most}"),
    }
}

/// Formats a duration for a table or a gauge, like `9m56s`, `1h02m03s` or `850ms`.
#[must_use]
pub fn human_duration(duration: Duration) -> String {
    let seconds = duration.as_secs();
    match (seconds / 3600, seconds / 60 % 60, seconds % 60) {
        (0, 0, 0) => format!("{}ms", duration.as_millis()),
        (0, 0, s) if s < 10 => format!("{s}.{}s", duration.subsec_millis() / 100),
        (0, 0, s) => format!("{s}s"),
        (0, m, s) => format!("{m}m{s:02}s"),
        (h, m, s) => format!("{h}h{m:02}m{s:02}s"),
    }
}

/// Formats a position like `00:03:12`.
#[must_use]
pub fn format_hms(duration: Duration) -> String {
    let seconds = duration.as_secs();
    format!("{:02}:{:02}:{:02}", seconds / 3600, seconds / 60 % 60, seconds % 60)
}

/// The length of a video as players write it: `9:56` or `1:30:00`.
#[must_use]
pub fn format_length(ms: u64) -> String {
    let seconds = ms / 1000;
    match seconds / 3600 {
        0 => format!("{}:{:02}", seconds / 60, seconds % 60),
        hours => format!("{hours}:{:02}:{:02}", seconds / 60 % 60, seconds % 60),
    }
}

/// Formats an age for a table, like `3m ago` or `just now`.
#[must_use]
pub fn human_ago(ago: Duration) -> String {
    let seconds = ago.as_secs();
    match seconds {
        0..=9 => "just now".to_owned(),
        10..=59 => format!("{seconds}s ago"),
        60..=3_599 => format!("{}m ago", seconds / 60),
        3_600..=86_399 => format!("{}h ago", seconds / 3_600),
        _ => format!("{}d ago", seconds / 86_400),
    }
}

/// Parses `90s`, `1:30` or `01:02:03.5`.
pub fn parse_position(text: &str) -> Result<Duration, String> {
    let malformed = || format!("`{text}` is not a time; use a value such as `90s` or `1:30`");
    if !text.contains(':') {
        return parse_seconds(text).map_err(|_| malformed());
    }

    let fields: Vec<_> = text.split(':').collect();
    let (last, whole) = fields.split_last().ok_or_else(malformed)?;
    if whole.len() > 2
        || fields.iter().any(|field| !field.starts_with(|c: char| c.is_ascii_digit()))
    {
        return Err(malformed());
    }

    let mut minutes = 0u64;
    for field in whole {
        let field: u64 = field.parse().map_err(|_| malformed())?;
        minutes = minutes
            .checked_mul(60)
            .and_then(|minutes| minutes.checked_add(field))
            .ok_or_else(malformed)?;
    }

    let whole_minutes = minutes.checked_mul(60).map(Duration::from_secs).ok_or_else(malformed)?;
    let rest = parse_duration(&format!("{last}s")).map_err(|_| malformed())?;
    whole_minutes.checked_add(rest).ok_or_else(malformed)
}

/// Parses a duration. A bare number means seconds, as in `--target-buffer 30`.
pub fn parse_seconds(text: &str) -> Result<Duration, String> {
    let with_unit = if text.ends_with(|c: char| c.is_ascii_digit()) {
        format!("{text}s")
    } else {
        text.to_owned()
    };
    parse_duration(&with_unit).map_err(|error| error.to_string())
}

/// A position as [`parse_position`] reads it: `1:02:03`, or `2:03.5` if it is between two seconds.
#[must_use]
pub fn format_position(ms: u64) -> String {
    let fraction = format!(".{:03}", ms % 1_000);
    format_length(ms) + fraction.trim_end_matches('0').trim_end_matches('.')
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn durations_in_sentences_are_spelled_out() {
        for (ms, words) in [
            (850, "850 ms"),
            (1_000, "1 second"),
            (2_550, "2.5 seconds"),
            (30_900, "30 seconds"),
            (600_000, "10 minutes"),
            (72_000, "1 minute 12 seconds"),
            (3_723_000, "1 hour 2 minutes"),
            (604_859_000, "7 days"),
        ] {
            assert_eq!(duration_in_words(Duration::from_millis(ms)), words);
        }
    }

    #[test]
    fn a_rough_duration_has_the_nearest_number_of_one_unit() {
        for (seconds, words) in
            [(45, "45 seconds"), (190, "3 minutes"), (3_599, "1 hour"), (604_799, "7 days")]
        {
            assert_eq!(rough_duration_in_words(Duration::from_secs(seconds)), words);
        }
    }

    #[test]
    fn a_range_names_a_shared_unit_once() {
        let range = |least, most| {
            duration_range_in_words(Duration::from_mins(least), Duration::from_mins(most))
        };

        assert_eq!(range(10, 20), "10 to 20 minutes");
        assert_eq!(range(45, 90), "45 minutes to 1 hour 30 minutes");
    }

    #[test]
    fn positions_read_back_as_they_are_written() {
        for (ms, text) in
            [(0, "0:00"), (10_000, "0:10"), (123_500, "2:03.5"), (3_723_001, "1:02:03.001")]
        {
            assert_eq!(format_position(ms), text);
            assert_eq!(parse_position(text), Ok(Duration::from_millis(ms)));
        }
    }

    #[test]
    fn quantities_parse_with_units() {
        assert_eq!(parse_bytes("2MiB"), Ok(2 << 20));
        assert_eq!(parse_bytes("1.5 GiB"), Ok(3 << 29));
        assert_eq!(parse_bytes("4096"), Ok(4096));
        assert_eq!(parse_duration("30s"), Ok(Duration::from_secs(30)));
        assert_eq!(parse_duration("0.5ms"), Ok(Duration::from_micros(500)));
        assert_eq!(parse_rate("50MiB/s"), Ok(50 << 20));
        for bad in ["", "MiB", "-1MiB", "1.MiB", "1..2B", "99999999TiB", "3 parsecs", "1e3"] {
            assert!(parse_bytes(bad).is_err(), "{bad}");
        }
        assert!(parse_duration("30").is_err());
        assert!(parse_rate("50MiB").is_err());
    }

    #[test]
    fn quantities_are_formatted() {
        assert_eq!(human_bytes(1023), "1023 B");
        assert_eq!(human_bytes(1_503_238_553), "1.3 GiB");
        assert_eq!(human_duration(Duration::from_millis(850)), "850ms");
        assert_eq!(human_duration(Duration::from_secs(596)), "9m56s");
        assert_eq!(human_duration(Duration::from_secs(3723)), "1h02m03s");
        assert_eq!(format_hms(Duration::from_secs(192)), "00:03:12");
        assert_eq!(human_ago(Duration::from_secs(190)), "3m ago");
    }
}
