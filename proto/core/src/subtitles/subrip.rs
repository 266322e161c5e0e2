//! Reads SubRip (`.srt`), also with the odd times and missing lines that real files have.

use super::cue::{Cue, time_ms};

/// The beginnings and ends of the markup for fonts and positions.
const MARKUP: [(&str, char); 5] =
    [("{\\", '}'), ("<font", '>'), ("</font", '>'), ("<FONT", '>'), ("</FONT", '>')];

pub(super) fn cues(text: &str) -> Vec<Cue> {
    let mut cues: Vec<Cue> = Vec::new();
    let mut lines = text.lines().map(str::trim).filter(|line| !line.is_empty()).peekable();
    while let Some(line) = lines.next() {
        let is_counter =
            line.parse::<u32>().is_ok() && lines.peek().is_some_and(|next| times(next).is_some());
        match (times(line), cues.last_mut()) {
            (Some((start_ms, end_ms)), _) => {
                cues.push(Cue { start_ms, end_ms, text: String::new(), is_at_top: false })
            }
            (None, Some(cue)) if !is_counter => cue.text.extend([line, "\n"]),
            _ => {}
        }
    }

    for cue in &mut cues {
        cue.text = without_markup(&cue.text);
    }
    cues
}

fn times(line: &str) -> Option<(u64, u64)> {
    // People type the arrow with too few or too many hyphens, and editors turn those into a dash.
    // That counts only after a complete time, because a cue may say `10:00 -> 12:00`.
    let mistyped = line.split_once('>').and_then(|(start, end)| {
        let start = start.trim_end_matches(['-', '–', '—', ' ']);
        (start.matches([':', ',', '.']).count() == 3).then_some((start, end))
    });

    let (start, end) = mistyped.or_else(|| line.split_once("-->"))?;
    Some((time_ms(start)?, time_ms(end.split_whitespace().next()?)?))
}

fn without_markup(text: &str) -> String {
    let mut text = text.to_owned();
    for (open, close) in MARKUP {
        let mut parts = text.split(open);
        let mut kept = parts.next().unwrap_or_default().to_owned();
        for part in parts {
            kept.push_str(part.split_once(close).map_or(part, |(_, rest)| rest));
        }
        text = kept;
    }
    text
}
