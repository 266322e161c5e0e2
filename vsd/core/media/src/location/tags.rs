//! Finds a location among the tags of a file that is no MP4 or MOV. Converters carry it over from a phone's file, as a tag
//! named `location` whose value is in the notation of ISO 6709, such as `+48.8577+002.2950/`.

use std::ops::Range;

use bytes::Bytes;
use memchr::memmem;
use vs_core::error::Failure;

use super::blanks::{Blank, contains, unremovable};

/// How much is searched at each end of a file. Every container has its tags before or after its frames.
const SEARCHED_BYTES: u64 = 4 << 20;
const TAG_NAME: &[u8] = b"location";
const TAG_NAME_IN_UTF16: &[u8] = b"l\0o\0c\0a\0t\0i\0o\0n\0";
/// How far behind its name a tag's value may end.
const TAG_BYTES_MAX: usize = 128;
/// The key of a drone's telemetry in a transport stream (MISB ST 0601).
const TELEMETRY_KEY: &[u8] = b"\x06\x0e\x2b\x34\x02\x0b\x01\x01\x0e\x01\x03\x01\x01";

pub(super) async fn find<Read: Future<Output = Result<Bytes, Failure>>>(
    family: &str,
    file_bytes: u64,
    read: impl Fn(Range<u64>) -> Read,
) -> Result<Vec<Blank>, Failure> {
    let mut blanks = Vec::new();
    for range in ends_of(file_bytes) {
        let bytes = read(range.clone()).await?.to_ascii_lowercase();
        let values = coordinates_in(&bytes);

        let is_unremovable = match family {
            // A page of Ogg has a checksum, without which players drop it.
            "ogg" => !values.is_empty(),
            "asf" => contains(&bytes, TAG_NAME_IN_UTF16),
            "mpegts" => contains(&bytes, TELEMETRY_KEY),
            _ => false,
        };
        if is_unremovable {
            return Err(unremovable("that cannot be removed from its format"));
        }

        let in_file = |at: usize| range.start + at as u64;
        blanks.extend(
            values.iter().map(|value| Blank {
                range: in_file(value.start)..in_file(value.end),
                pattern: b" ",
            }),
        );
    }
    Ok(blanks)
}

/// Returns the ranges at the beginning and the end of a file that are searched.
pub(super) fn ends_of(file_bytes: u64) -> Vec<Range<u64>> {
    let head = 0..file_bytes.min(SEARCHED_BYTES);
    let tail = file_bytes.saturating_sub(SEARCHED_BYTES)..file_bytes;
    if head == tail { vec![head] } else { vec![head, tail] }
}

/// Returns where the values of the location tags are, in bytes whose letters are in lower case.
fn coordinates_in(bytes: &[u8]) -> Vec<Range<usize>> {
    let value_of = |name_at: usize| {
        let tag = &bytes[name_at..bytes.len().min(name_at + TAG_BYTES_MAX)];
        (0..tag.len())
            .find_map(|at| Some(name_at + at..name_at + at + length_of_coordinates(&tag[at..])?))
    };
    memmem::find_iter(bytes, TAG_NAME).filter_map(value_of).collect()
}

/// Returns the length of the coordinates that `text` begins with: at least two signed numbers, and perhaps a slash.
fn length_of_coordinates(text: &[u8]) -> Option<usize> {
    let mut rest = text;
    let mut numbers = 0;
    while let [b'+' | b'-', b'0'..=b'9', ..] = rest {
        let digits = rest[1..].iter().take_while(|byte| matches!(byte, b'0'..=b'9' | b'.')).count();
        rest = &rest[1 + digits..];
        numbers += 1;
    }

    let rest = rest.strip_prefix(b"/").unwrap_or(rest);
    let coordinates = &text[..text.len() - rest.len()];
    // A date such as 2024-05-17 has no fraction.
    (numbers >= 2 && coordinates.contains(&b'.')).then_some(coordinates.len())
}
