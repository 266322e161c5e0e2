//! Times, dates, lists and answers, as apps expect them.

use std::{num::ParseIntError, ops::Range, str::FromStr};

use axum::{http::StatusCode, response::IntoResponse};
use jiff::Timestamp;
use serde::{Serialize, Serializer};
use serde_json::Value;
use vs_core::error::{ErrorCode, Failure};
use vsd_base::http::{problem::Reply, response::json};

const TICKS_PER_MS: u64 = 10_000;

/// A time within a video, in units of 100 ns.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize)]
pub(crate) struct Ticks(i64);

impl Ticks {
    pub(crate) fn of_ms(ms: u64) -> Self {
        Self(ms.saturating_mul(TICKS_PER_MS).try_into().unwrap_or(i64::MAX))
    }

    /// Players report a negative time just before the first frame.
    pub(crate) fn as_ms(self) -> u64 {
        u64::try_from(self.0).unwrap_or(0) / TICKS_PER_MS
    }
}

/// Apps in JavaScript and Python send fractions of ticks.
impl FromStr for Ticks {
    type Err = ParseIntError;

    fn from_str(text: &str) -> Result<Self, ParseIntError> {
        let is_fraction = |digits: &str| digits.bytes().all(|digit| digit.is_ascii_digit());
        let with_fraction = text.split_once('.').filter(|(_, after)| is_fraction(after));
        with_fraction.map_or(text, |(whole, _)| whole).parse().map(Self)
    }
}

/// A wall time in milliseconds. It is written with its zone, without which Swiftfin refuses a response.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Date(pub(crate) i64);

impl Serialize for Date {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        let time = Timestamp::from_millisecond(self.0);
        serializer.collect_str(&format_args!("{:.3}", time.unwrap_or_default()))
    }
}

/// A part of a list.
#[derive(Debug, Serialize)]
#[serde(rename_all = "PascalCase")]
pub(crate) struct List<T> {
    pub(crate) items: Vec<T>,
    pub(crate) total_record_count: usize,
    pub(crate) start_index: usize,
}

impl<T> List<T> {
    pub(crate) fn whole(items: Vec<T>) -> Self {
        Self { total_record_count: items.len(), start_index: 0, items }
    }

    /// The items of `all` that have these positions.
    pub(crate) fn part(all: Vec<T>, wanted: Range<usize>) -> Self {
        Self {
            total_record_count: all.len(),
            start_index: wanted.start,
            items: all.into_iter().take(wanted.end).skip(wanted.start).collect(),
        }
    }
}

/// Answers with JSON.
pub(crate) fn reply(answer: &impl Serialize) -> Reply {
    Ok(json(&to_json(answer)?))
}

pub(crate) fn no_content() -> Reply {
    Ok(StatusCode::NO_CONTENT.into_response())
}

/// Jellyfin leaves out the fields that have no value, and some apps fail on a null.
pub(crate) fn to_json(value: &impl Serialize) -> Result<Value, Failure> {
    let mut value = serde_json::to_value(value).map_err(|error| {
        Failure::new(ErrorCode::Internal, "cannot serialize the response as JSON").because(error)
    })?;
    remove_nulls(&mut value);
    Ok(value)
}

fn remove_nulls(value: &mut Value) {
    match value {
        Value::Object(fields) => {
            fields.retain(|_, field| !field.is_null());
            fields.values_mut().for_each(remove_nulls);
        }
        Value::Array(items) => items.iter_mut().for_each(remove_nulls),
        _ => {}
    }
}

/// A list that Jellyfin always sends, and for which V-Stack has nothing.
pub(crate) type EmptyList = [(); 0];

/// An object that Jellyfin always sends, and for which V-Stack has nothing.
#[derive(Clone, Copy, Debug, Default, Serialize)]
pub(crate) struct EmptyMap {}
