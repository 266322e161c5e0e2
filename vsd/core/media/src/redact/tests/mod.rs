mod matroska;
mod mp4;
mod streams;
mod subtitles;
mod units;

use std::{future::ready, ops::Range};

use bytes::Bytes;
use futures::{FutureExt, executor::block_on};

use super::{
    Blanks, RedactError,
    blanks::{contains, index_of},
    find_blanks,
};

const PLACE: &[u8] = b"+48.8577+002.2950+035.000/";
/// Stands for data that no rule knows.
const SECRET: &[u8] = b"SECRET-DATA-FROM-CAMERA";
/// A slice of H.264.
const SLICE: &[u8] = b"\x65frames of the picture";
/// An `avcC` without parameter sets, for units behind lengths of four bytes.
const AVC_CONFIG: &[u8] = b"\x01\x64\0\x1f\xff\xe0\0";

/// An SEI unit with a camcorder's notes, which have two fields: north, and 48 degrees.
const NOTES: &[u8] = b"\x06\x05\x1f\x17\xee\x8c\x60\xf8\x4d\x11\xd9\x8c\xd6\x08\0\x20\x0c\x9a\x66\
                       MDPM\x02\xb1N\0\0\x03\0\xb2\0\x30\0\x01\x80";

fn blanks_of(container: &str, file: &[u8]) -> Result<Blanks, RedactError> {
    let file = Bytes::copy_from_slice(file);
    let read = |range: Range<u64>| {
        ready(Ok(file.slice(index_of(range.start)..index_of(range.end)))).boxed()
    };
    block_on(find_blanks(container, file.len() as u64, &read))
}

#[track_caller]
fn copy_of(container: &str, file: &[u8]) -> Bytes {
    blanks_of(container, file).expect("it can be redacted").apply(0, Bytes::copy_from_slice(file))
}

/// Checks that the copy has lost `hidden` and kept its picture and its length, and returns it.
#[track_caller]
fn assert_removed(container: &str, file: &[u8], hidden: &[u8]) -> Bytes {
    assert!(contains(file, hidden));
    let copy = copy_of(container, file);

    assert!(!hidden.windows(4).any(|part| contains(&copy, part)), "{copy:?}");
    assert!(contains(&copy, SLICE), "{copy:?}");
    assert_eq!(copy.len(), file.len());
    copy
}

#[track_caller]
fn assert_identical(container: &str, file: &[u8]) {
    assert_eq!(copy_of(container, file), file);
    assert!(blanks_of(container, file).is_ok_and(|blanks| blanks.is_empty()));
}

#[track_caller]
fn assert_unrecognised(container: &str, file: &[u8]) {
    let found = blanks_of(container, file);
    assert!(matches!(found, Err(RedactError::Unrecognised(_))), "{found:?}");
}

#[test]
fn a_format_without_rules_is_not_passed() {
    for container in ["ogg", "asf", "avi", "flv", "mpeg"] {
        assert_unrecognised(container, &[b"location=", PLACE].concat());
    }
}
