//! Conditional requests and ranges (RFC 9110, sections 13 and 14), for bytes whose `ETag` follows
//! their content.
//!
//! They have no `Last-Modified`, so conditions on dates are ignored, and an `If-Range` with a date
//! never holds.

use std::{fmt::Display, ops::Range};

use axum::http::{HeaderMap, StatusCode, header};
use headers::{ETag, HeaderMapExt, IfMatch, IfNoneMatch, IfRange};

/// `version` has only letters and digits.
fn etag(version: impl Display) -> ETag {
    format!("\"{version}\"").parse().expect("letters and digits in quotes are a tag")
}

/// The status that answers a `GET` or a `HEAD` in place of the bytes, if one of its conditions does
/// not hold.
pub fn unmet_condition(headers: &HeaderMap, version: impl Display) -> Option<StatusCode> {
    // The order is that of section 13.2.2.
    if headers
        .typed_get::<IfMatch>()
        .is_some_and(|wanted| !wanted.precondition_passes(&etag(&version)))
    {
        return Some(StatusCode::PRECONDITION_FAILED);
    }
    if headers
        .typed_get::<IfNoneMatch>()
        .is_some_and(|known| !known.precondition_passes(&etag(&version)))
    {
        return Some(StatusCode::NOT_MODIFIED);
    }
    None
}

/// What a `GET` asks for. Other methods ignore `Range`.
pub fn requested_range(
    headers: &HeaderMap,
    version: impl Display,
    length: usize,
) -> RequestedRange {
    let Some(range) = headers.get(header::RANGE).and_then(|range| range.to_str().ok()) else {
        return RequestedRange::All;
    };

    let is_unchanged = match headers.typed_try_get::<IfRange>() {
        Ok(None) => true,
        Ok(Some(known)) => !known.is_modified(Some(&etag(version)), None),
        Err(_) => false,
    };
    if is_unchanged { parse_range(range, length) } else { RequestedRange::All }
}

/// The bytes that a request asks for.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum RequestedRange {
    All,
    Part(Range<usize>),
    /// No byte is in the range.
    Unsatisfiable,
}

/// Parses a `Range` header for `length` bytes. Invalid headers and several ranges are ignored, as
/// the RFC says.
fn parse_range(header: &str, length: usize) -> RequestedRange {
    let Some((first, last)) =
        header.trim().strip_prefix("bytes=").and_then(|range| range.trim().split_once('-'))
    else {
        return RequestedRange::All;
    };
    let range = match (number(first), number(last)) {
        (Some(first), Some(last)) if first <= last => first..last.saturating_add(1).min(length),
        (Some(first), None) if last.is_empty() => first..length,
        (None, Some(suffix)) if first.is_empty() => length.saturating_sub(suffix)..length,
        _ => return RequestedRange::All,
    };
    if range.is_empty() { RequestedRange::Unsatisfiable } else { RequestedRange::Part(range) }
}

/// A decimal number; one that is too large counts as the largest.
fn number(text: &str) -> Option<usize> {
    let digits = !text.is_empty() && text.bytes().all(|byte| byte.is_ascii_digit());
    digits.then(|| text.parse().unwrap_or(usize::MAX))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn ranges_are_clamped_to_the_chunk() {
        for (header, expected) in [
            ("bytes=0-0", RequestedRange::Part(0..1)),
            ("bytes=2-5", RequestedRange::Part(2..6)),
            ("bytes=2-99999999999999999999999", RequestedRange::Part(2..10)),
            ("bytes=7-", RequestedRange::Part(7..10)),
            ("bytes=-3", RequestedRange::Part(7..10)),
            ("bytes=-30", RequestedRange::Part(0..10)),
            ("bytes=10-", RequestedRange::Unsatisfiable),
            ("bytes=-0", RequestedRange::Unsatisfiable),
            ("bytes=99999999999999999999999-", RequestedRange::Unsatisfiable),
        ] {
            assert_eq!(parse_range(header, 10), expected, "{header}");
        }
    }

    #[test]
    fn invalid_ranges_are_ignored() {
        for header in [
            "",
            "bytes",
            "bytes=",
            "bytes=-",
            "bytes=5-2",
            "bytes=0-1,3-4",
            "bytes=+1-2",
            "items=0-1",
            "bytes=a-b",
        ] {
            assert_eq!(parse_range(header, 10), RequestedRange::All, "{header}");
        }
    }
}
