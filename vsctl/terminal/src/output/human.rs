//! Values as people read them.

use std::time::Duration;

use serde_json::Value;
use vs_core::{
    text::sanitize,
    unit::{ago_in_words, human_ago, human_bytes, human_duration, rough_duration_in_words},
};

use super::style::Style;

pub use vs_core::text::{shell_quote, shell_quote_path};
pub use vs_json::values::{time_ms, timestamp};

/// Shown for a missing value.
pub const NOTHING: &str = "–";

/// `1.4 GiB`, or the exact number.
pub fn bytes(style: &Style, bytes: u64) -> String {
    if style.exact_bytes { bytes.to_string() } else { human_bytes(bytes) }
}

/// `8 035`.
pub fn group_digits(number: u64) -> String {
    let digits = number.to_string();
    let groups: Vec<_> = digits.as_bytes().rchunks(3).rev().map(String::from_utf8_lossy).collect();
    groups.join(" ")
}

/// A time for a sentence: `3 minutes ago`, `in 7 days`, or the time in UTC.
pub fn when(style: &Style, at_ms: u64) -> String {
    if style.exact_times {
        return when_in_table(style, at_ms);
    }
    match at_ms.checked_sub(style.now_ms).filter(|ahead_ms| *ahead_ms > 0) {
        Some(ahead_ms) => {
            format!("in {}", rough_duration_in_words(Duration::from_millis(ahead_ms)))
        }
        None => ago_in_words(Duration::from_millis(style.now_ms - at_ms)),
    }
}

/// `3m ago`, `in 6d`, or the time in UTC.
fn when_in_table(style: &Style, at_ms: u64) -> String {
    if style.exact_times {
        return timestamp(at_ms).map_or_else(|| NOTHING.to_owned(), |at| at.to_string());
    }
    if at_ms <= style.now_ms {
        return human_ago(Duration::from_millis(style.now_ms - at_ms));
    }
    match human_ago(Duration::from_millis(at_ms - style.now_ms)).strip_suffix(" ago") {
        Some(span) => format!("in {span}"),
        None => "now".to_owned(),
    }
}

/// `9m56s`; nothing for 0.
pub fn length(duration_ms: u64) -> String {
    if duration_ms == 0 {
        NOTHING.to_owned()
    } else {
        human_duration(Duration::from_millis(duration_ms))
    }
}

/// `48.2 Mbit/s`.
pub fn bitrate(bps: u64) -> String {
    match bps {
        0 => NOTHING.to_owned(),
        1..1_000_000 => format!("{}.{} kbit/s", bps / 1_000, bps % 1_000 / 100),
        _ => format!("{}.{} Mbit/s", bps / 1_000_000, bps % 1_000_000 / 100_000),
    }
}

/// A value as text that is safe to show.
pub fn display_value(value: &Value) -> String {
    match value {
        Value::Null => NOTHING.to_owned(),
        Value::String(text) if text.is_empty() => NOTHING.to_owned(),
        Value::String(text) => sanitize(text),
        other => sanitize(&other.to_string()),
    }
}

/// The value of a key as text that is safe to show.
pub fn text(row: &Value, key: &str) -> String {
    display_value(row.get(key).unwrap_or(&Value::Null))
}

/// The number of a key; 0 if it has none.
pub fn number(row: &Value, key: &str) -> u64 {
    row.get(key).and_then(Value::as_u64).unwrap_or(0)
}

/// The items of a key's list.
pub fn comma_separated(row: &Value, key: &str) -> String {
    row[key].as_array().into_iter().flatten().map(display_value).collect::<Vec<_>>().join(",")
}

/// The size of a key.
pub(crate) fn bytes_or_nothing(row: &Value, key: &str, style: &Style) -> String {
    row[key].as_u64().map_or_else(|| NOTHING.to_owned(), |size| bytes(style, size))
}

/// The time of a key, as [`when`] shows it.
pub fn when_of(row: &Value, key: &str, style: &Style) -> String {
    time_ms(row, key).map_or_else(|| NOTHING.to_owned(), |at_ms| when_in_table(style, at_ms))
}

#[cfg(test)]
mod tests {
    use vs_client::cli::OutputFormat;

    use super::*;
    use crate::testing::test_style as style;

    #[test]
    fn counts_are_in_groups_of_three() {
        assert_eq!(
            [0, 999, 8_035, 1_000_000].map(group_digits),
            ["0", "999", "8 035", "1 000 000"]
        );
    }

    #[test]
    fn times_are_relative_or_exact() {
        let mut style = style(OutputFormat::Table);
        assert_eq!(when_in_table(&style, 1_700_000_000_000), "3m ago");
        assert_eq!(when_in_table(&style, 1_700_000_190_000 + 6 * 86_400_000), "in 6d");
        style.exact_times = true;
        assert_eq!(when_in_table(&style, 1_700_000_000_123), "2023-11-14T22:13:20.123Z");
    }

    #[test]
    fn quotes_words_for_the_shell() {
        assert_eq!(shell_quote("a/b-1.mp4"), "a/b-1.mp4");
        assert_eq!(shell_quote("it's $x"), r"'it'\''s $x'");
        assert_eq!(shell_quote_path(std::path::Path::new("-rf")), "./-rf");
    }

    #[test]
    fn rates_have_one_digit() {
        assert_eq!(bitrate(48_250_000), "48.2 Mbit/s");
        assert_eq!(bitrate(128_400), "128.4 kbit/s");
    }
}
