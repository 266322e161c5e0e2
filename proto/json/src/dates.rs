//! Dates of recording, as people type them and as JSON has them.

use jiff::{
    fmt::temporal::{Pieces, PiecesOffset},
    tz::Offset,
};
use schemars::JsonSchema;
use vs_core::error::{ErrorCode, Failure};
use vs_library::dates::{
    date::{Clock, DateSource, RecordedDate},
    period::Period,
};
use vs_wire::v1;

use crate::values::row;

/// Parses a year, a month, a day or a time. A time without an offset is local.
pub fn parse_date(text: &str) -> Result<RecordedDate, Failure> {
    let text = text.trim();
    let period = Period::parse(text)
        .and_then(Period::start)
        .map(|(first, precision)| RecordedDate::period(first, precision, DateSource::Set));
    let date = period.or_else(|| parse_time(text)).ok_or_else(|| {
        Failure::new(
            ErrorCode::Invalid,
            format!("invalid date `{text:.40}`: expected a day such as 1966-08-13, a month, a year or a time"),
        )
        .hint("use a date such as 1987, 1987-06, 1987-06-21 or 1987-06-21T18:30")
    })?;
    date.check().map(|()| date)
}

fn parse_time(text: &str) -> Option<RecordedDate> {
    let pieces = Pieces::parse(text).ok()?;
    let shown = pieces.date().to_datetime(pieces.time()?);
    let clock = match pieces.offset() {
        None => Clock::Local,
        Some(PiecesOffset::Zulu) => Clock::Utc,
        Some(offset) => Clock::Offset((offset.to_numeric_offset().seconds() / 60).try_into().ok()?),
    };
    Some(RecordedDate::time(
        Offset::UTC.to_timestamp(shown).ok()?.as_millisecond(),
        clock,
        DateSource::Set,
    ))
}

row! {
    /// The date of a video before and after a change, as `recorded_date` has it.
    #[derive(JsonSchema)]
    #[schemars(rename = "ChangedDate")]
    pub struct ChangedDateRow(changed: &v1::ChangedDate) {
        id: String = changed.video.clone(),
        title: String = changed.title.clone(),
        before: Option<String> = changed.before.map(|date| date.as_local().to_string()),
        after: Option<String> = changed.after.map(|date| date.as_local().to_string()),
        source: Option<&'static str> = changed.after.map(|date| date.as_local().source.name()),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_date_is_shown_as_it_was_typed() {
        for text in ["1987", "1987-06", "1966-08-13", "1969-07-20T22:56:15-04:00"] {
            assert_eq!(
                v1::RecordedDate::from(parse_date(text).expect("it is valid"))
                    .as_local()
                    .to_string(),
                text
            );
        }
    }

    #[test]
    fn an_impossible_date_is_refused() {
        for text in ["", "87", "1987-13", "2023-02-29", "1066-10-14T09:00", "undated", "31.2.1966"]
        {
            assert!(parse_date(text).is_err(), "{text}");
        }
    }
}
