//! Tells subtitles from the telemetry that cameras write into text tracks.
//!
//! The formats of telemetry are too many to list, so a track is judged by its nature. People write words, and a camera writes
//! numbers or binary records into most of its cues.

use bytes::Bytes;

use super::{blanks::contains, tags::has_position_mark};

/// So many digits are enough for a position that is precise to a kilometre.
const POSITION_DIGITS: usize = 8;
/// A longer run of ASCII without a space is no word. Some dashcams encode or encipher their records like that.
const WORD_BYTES_MAX: usize = 40;

/// What the text of one cue is.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Cue {
    Empty,
    Words,
    /// Numbers or a code. An ordinary track may have a few such cues, for example with a telephone number.
    Data,
    /// A labelled position, or bytes that are not text. A guest never gets such a cue.
    Withheld,
}

impl Cue {
    pub(super) fn of(text: &[u8]) -> Self {
        if has_position_mark(text) || is_binary(text) {
            return Self::Withheld;
        }

        if is_drawing(text) {
            return Self::Empty;
        }

        let shown = without_markup(text);
        let digits = count_digits(&shown);
        let is_only_numbers = digits >= 4 && 2 * digits > shown.len();
        if digits >= POSITION_DIGITS || is_only_numbers || has_code(&shown) {
            Self::Data
        } else if shown.trim_ascii().is_empty() {
            Self::Empty
        } else {
            Self::Words
        }
    }
}

/// Counts the kinds of cues in a track.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct CueCounts {
    words: usize,
    others: usize,
}

impl CueCounts {
    pub(super) fn add(&mut self, cue: Cue) {
        match cue {
            Cue::Empty => {}
            Cue::Words => self.words += 1,
            Cue::Data | Cue::Withheld => self.others += 1,
        }
    }

    pub(super) fn is_telemetry(self) -> bool {
        self.others > self.words
    }
}

fn is_binary(text: &[u8]) -> bool {
    text.iter().any(|byte| byte.is_ascii_control() && !byte.is_ascii_whitespace())
}

/// Whether a cue of ASS draws a shape, whose outline is a list of numbers.
fn is_drawing(text: &[u8]) -> bool {
    text.starts_with(b"{") && text.windows(3).any(|tag| matches!(tag, [b'\\', b'p', b'1'..=b'9']))
}

/// Whether the text behind a `<` is a tag of WebVTT or SubRip, or the timestamp of a word.
fn is_style_tag(tag: &[u8]) -> bool {
    const NAMES: [&[u8]; 10] =
        [b"b", b"i", b"u", b"s", b"c", b"v", b"font", b"ruby", b"rt", b"lang"];

    let tag = tag.strip_prefix(b"/").unwrap_or(tag);
    let name = tag.split(|byte| !byte.is_ascii_alphabetic()).next().unwrap_or_default();
    NAMES.iter().any(|known| known.eq_ignore_ascii_case(name))
        || matches!(tag, [b'0'..=b'9', b'0'..=b'9', b':', ..])
}

fn count_digits(text: &[u8]) -> usize {
    text.iter().filter(|byte| byte.is_ascii_digit()).count()
}

fn has_code(text: &[u8]) -> bool {
    text.split(|byte| !byte.is_ascii_graphic()).any(|word| word.len() > WORD_BYTES_MAX)
}

/// Removes the styles of WebVTT and of ASS, such as `<c.red>` and `{\pos(320,50)}`.
fn without_markup(text: &[u8]) -> Vec<u8> {
    let mut shown = Vec::with_capacity(text.len());
    let mut rest = text;
    while let Some((&byte, behind)) = rest.split_first() {
        let closing = match (byte, behind.first()) {
            (b'<', _) if is_style_tag(behind) => b'>',
            (b'{', Some(b'\\')) => b'}',
            _ => {
                shown.push(byte);
                rest = behind;
                continue;
            }
        };
        let Some(end) = memchr::memchr(closing, behind) else { break };
        rest = &behind[end + 1..];
    }
    shown.extend_from_slice(rest);
    shown
}

/// Replaces the lines of WebVTT that a guest must not get by dashes. In a track of telemetry, these are all lines with a
/// number or a code. In other tracks, they are the lines with a labelled position.
#[must_use]
pub fn without_telemetry(webvtt: &[u8]) -> Bytes {
    let lines = Vec::from_iter(webvtt.split(|byte| *byte == b'\n'));
    let is_timing = |line: &[u8]| contains(line, b"-->");

    let mut counts = CueCounts::default();
    for block in lines.split(|line| line.is_empty()) {
        if let Some(timing) = block.iter().position(|line| is_timing(line)) {
            counts.add(Cue::of(&block[timing + 1..].join(&b'\n')));
        }
    }

    let is_withheld = |line: &[u8]| match Cue::of(line) {
        _ if is_timing(line) => false,
        Cue::Withheld => true,
        Cue::Data => counts.is_telemetry(),
        Cue::Words | Cue::Empty => counts.is_telemetry() && count_digits(line) >= 2,
    };
    let shown = lines.iter().map(|&line| if is_withheld(line) { b"-" } else { line });
    Vec::from_iter(shown).join(&b'\n').into()
}
