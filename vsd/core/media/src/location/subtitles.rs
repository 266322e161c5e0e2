//! Finds the positions that drones write into subtitles, on a line of each cue.

use bytes::Bytes;

use super::blanks::contains;

/// What such a line has, in the forms of DJI's older and newer models.
const POSITION_MARKS: [&[u8]; 6] =
    [b"GPS(", b"GPS (", b"HOME(", b"HOME (", b"[latitude", b"[longitude"];

pub(super) fn has_position(text: &[u8]) -> bool {
    POSITION_MARKS.iter().any(|mark| contains(text, mark))
}

/// Replaces each line of WebVTT that has a position by a dash.
#[must_use]
pub fn without_positions(webvtt: Bytes) -> Bytes {
    if !has_position(&webvtt) {
        return webvtt;
    }
    let lines = webvtt
        .split(|byte| *byte == b'\n')
        .map(|line| if has_position(line) { b"-" } else { line });
    lines.collect::<Vec<_>>().join(&b'\n').into()
}
