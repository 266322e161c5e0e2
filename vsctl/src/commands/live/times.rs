//! The start of a stream and the wait for its publisher, as they are typed and shown.

use std::time::Duration;

use jiff::{Timestamp, tz::TimeZone};
use vs_client::cli::flags::positive_duration;
use vs_core::unit::{duration_in_words, millis};
use vs_json::live::parse_start;
use vsctl_base::clock::now_ms;
use vsctl_terminal::output::{human, style::Style};

/// Reads a start as a wall time. `none` is 0, as on the wire.
pub(super) fn start_ms(text: &str) -> Result<u64, String> {
    if text == "none" {
        return Ok(0);
    }
    parse_start(text, now_ms(), &TimeZone::system())
        .map_err(|failure| failure.hint.unwrap_or(failure.what))
}

/// Reads how long a stream waits for its publisher. `default` is 0, as on the wire.
pub(super) fn grace_ms(text: &str) -> Result<u64, String> {
    if text == "default" {
        Ok(0)
    } else {
        positive_duration(text).map(|grace| millis(grace).max(1))
    }
}

/// A moment by the clock of this machine, with its zone, so that a slip of a day or of a zone shows.
pub(super) fn show_moment(at_ms: u64, style: &Style) -> String {
    let when = human::when(style, at_ms);
    match Timestamp::from_millisecond(at_ms.cast_signed()) {
        Ok(at) if !style.exact_times => {
            format!(
                "{} ({when})",
                at.to_zoned_datetime(TimeZone::system()).strftime("%a %Y-%m-%d %H:%M %Z")
            )
        }
        _ => when,
    }
}

pub(super) fn show_grace(grace_ms: u64) -> String {
    format!("{} for its publisher", duration_in_words(Duration::from_millis(grace_ms)))
}
