//! Subtitles in the pieces that HLS wants.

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
    let lines: Vec<_> = subtitles.lines().collect();
    let cues = lines
        .split(|line| line.is_empty())
        .filter(|cue| cue.iter().copied().take(2).find_map(is_shown) == Some(true));
    cues.fold(HEAD.to_owned(), |text, cue| text + &cue.join("\n") + "\n\n")
}

fn parse_us(time: &str) -> Option<u64> {
    let (whole, ms) = time.split_once('.')?;
    let seconds = whole
        .split(':')
        .try_fold(0u32, |sum, part| sum.checked_mul(60)?.checked_add(part.parse().ok()?))?;
    Some(u64::from(seconds) * 1_000_000 + u64::from(ms.parse::<u16>().ok()?) * 1_000)
}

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
