//! Dates, spans of time and advice, as pages write them.

use std::time::Duration;

use jiff::{Timestamp, tz::TimeZone};
use maud::{Html, html};
use vs_core::text::counted;

pub(crate) const DAY: &str = "%-d %b %Y";

/// A wall time in UTC. `None` for 0, which stands for an unknown one.
pub(crate) fn date(wall_ms: u64, format: &str) -> Option<String> {
    let time = Timestamp::from_millisecond(wall_ms.try_into().ok().filter(|ms| *ms > 0)?).ok()?;
    Some(time.strftime(format).to_string())
}

/// A wall time as the clocks of a zone show it, such as `Fri 8 Jan, 09:00 CET`.
pub(crate) fn moment(wall_ms: u64, zone: &TimeZone) -> Option<String> {
    let time = Timestamp::from_millisecond(wall_ms.try_into().ok().filter(|ms| *ms > 0)?).ok()?;
    Some(time.to_zoned_datetime(zone.clone()).strftime("%a %-d %b, %H:%M %Z").to_string())
}

/// A duration in words: in its largest unit, and rounded down.
pub(crate) fn span(time: Duration) -> String {
    match time.as_secs() {
        seconds @ ..60 => counted(seconds, "second"),
        seconds @ 60..3_600 => counted(seconds / 60, "minute"),
        seconds @ 3_600..172_800 => counted(seconds / 3_600, "hour"),
        seconds => counted(seconds / 86_400, "day"),
    }
}

/// The length of a film, such as `1 h 42 min`.
pub(crate) fn running_time(time: Duration) -> String {
    let minutes = time.as_secs() / 60;
    match (minutes / 60, minutes % 60) {
        (0, 0) => format!("{} s", time.as_secs()),
        (0, minutes) => format!("{minutes} min"),
        (hours, minutes) => format!("{hours} h {minutes} min"),
    }
}

/// Advice for whoever runs the library, with what stands in backticks as code.
pub(crate) fn with_code(text: &str) -> Html {
    html! {
        @for (nth, part) in text.split('`').enumerate() {
            @if nth % 2 == 1 || part.starts_with("vsctl ") { code { (part) } } @else { (part) }
        }
    }
}
