//! Subtitles in the pieces that HLS wants, and chapters.

use vs_core::{
    media::details::Chapter,
    subtitles::{EMPTY_WEBVTT, escape},
};

/// The length of a piece of subtitles.
pub(crate) const PIECE_US: u64 = 6_000_000;
/// Cues are on the clock of the other tracks.
const HEAD: &str = "WEBVTT\nX-TIMESTAMP-MAP=MPEGTS:0,LOCAL:00:00:00.000\n\n";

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
pub(crate) fn timestamp(us: u64) -> String {
    let seconds = us / 1_000_000;
    format!(
        "{:02}:{:02}:{:02}.{:03}",
        seconds / 3_600,
        seconds / 60 % 60,
        seconds % 60,
        us / 1_000 % 1_000
    )
}
