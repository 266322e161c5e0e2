//! Subtitles in the pieces that HLS wants and as plain text, and chapters.

use super::cue::{EMPTY_WEBVTT, escape};
use crate::media::details::Chapter;

/// The length of a piece of subtitles.
pub const PIECE_US: u64 = 6_000_000;
/// Cues are on the clock of the other tracks.
const HEAD: &str = "WEBVTT\nX-TIMESTAMP-MAP=MPEGTS:0,LOCAL:00:00:00.000\n\n";
/// `&amp;` is last, so that what it gives is not replaced again.
const ENTITIES: [(&str, &str); 8] = [
    ("&lt;", "<"),
    ("&gt;", ">"),
    ("&quot;", "\""),
    ("&#39;", "'"),
    ("&nbsp;", " "),
    ("&lrm;", ""),
    ("&rlm;", ""),
    ("&amp;", "&"),
];

/// The cues that are shown during a piece, with their whole times.
#[must_use]
pub fn piece(subtitles: &str, no: u32) -> String {
    let start_us = u64::from(no) * PIECE_US;
    let is_shown = |line: &str| {
        let (from, rest) = line.split_once("-->")?;
        Some(
            parse_us(from.trim())? < start_us + PIECE_US
                && parse_us(rest.split_whitespace().next()?)? > start_us,
        )
    };

    // Empty lines separate cues. The times are in a cue's first line, or in the second after its
    // id.
    let lines: Vec<_> = subtitles.lines().collect();
    let mut text = HEAD.to_owned();
    for cue in lines.split(|line| line.is_empty()) {
        if cue.iter().copied().take(2).find_map(is_shown) == Some(true) {
            text += &cue.join("\n");
            text += "\n\n";
        }
    }
    text
}

/// The start of each cue, and its text as one line without markup.
pub fn plain_cues(subtitles: &str) -> Vec<(u64, String)> {
    let plain_cue = |cue: &[&str]| {
        let times_at = cue.iter().take(2).position(|line| line.contains("-->"))?;
        let (from, _) = cue[times_at].split_once("-->")?;
        Some((parse_us(from.trim())?, without_markup(&cue[times_at + 1..].join(" "))))
    };
    let lines: Vec<_> = subtitles.lines().collect();
    lines.split(|line| line.is_empty()).filter_map(plain_cue).collect()
}

pub(super) fn without_markup(payload: &str) -> String {
    let mut pieces = payload.split('<');
    let mut text = pieces.next().unwrap_or_default().to_owned();
    text.extend(pieces.map(|piece| piece.split_once('>').map_or(piece, |(_tag, after)| after)));

    if text.contains('&') {
        text = ENTITIES.iter().fold(text, |text, (entity, plain)| text.replace(entity, plain));
    }
    Vec::from_iter(text.split_whitespace()).join(" ")
}

/// A cue for each chapter of a video of this length.
#[must_use]
pub fn chapters(chapters: &[Chapter], duration_us: u64) -> String {
    let ends = chapters.iter().skip(1).map(|next| next.start_us).chain([duration_us]);

    let mut text = EMPTY_WEBVTT.to_owned();
    for (chapter, end_us) in
        chapters.iter().zip(ends).filter(|(chapter, end)| chapter.start_us < *end)
    {
        let from = timestamp(chapter.start_us);
        let to = timestamp(end_us);
        text += &format!("\n{from} --> {to}\n{}\n", escape(&chapter.title));
    }
    text
}

/// Parses `HH:MM:SS.mmm` or `MM:SS.mmm`.
fn parse_us(time: &str) -> Option<u64> {
    let (whole, ms) = time.split_once('.')?;
    let seconds = whole
        .split(':')
        .try_fold(0u32, |sum, part| sum.checked_mul(60)?.checked_add(part.parse().ok()?))?;
    Some(u64::from(seconds) * 1_000_000 + u64::from(ms.parse::<u16>().ok()?) * 1_000)
}

/// Formats a time as `HH:MM:SS.mmm`.
pub fn timestamp(us: u64) -> String {
    let seconds = us / 1_000_000;
    format!(
        "{:02}:{:02}:{:02}.{:03}",
        seconds / 3_600,
        seconds / 60 % 60,
        seconds % 60,
        us / 1_000 % 1_000
    )
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    proptest! {
        #[test]
        fn no_cue_keeps_the_next_from_being_read(noise in r"(\PC|[<>&:.0-9\n\t]|-->|00:01.000){0,40}") {
            let text = format!("{noise}\n\nid\n01:02.500 --> 01:03.000 line:0\n<v Ana><i>a</i> &amp;lt;\n&lt;b");
            let cues = plain_cues(&text);
            prop_assert_eq!(cues.last(), Some(&(62_500_000, "a &lt; <b".to_owned())));
            prop_assert!(cues.iter().all(|(_, text)| !text.contains(['\n', '\t'])));
        }
    }
}
