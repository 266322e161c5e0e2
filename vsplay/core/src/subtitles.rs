//! The cues of a WebVTT track, as plain text.

use std::{ops::Range, time::Duration};

use vs_core::{subtitles::webvtt, text::sanitize};

/// Each line of text with the time during which it is shown.
#[derive(Debug, Default)]
pub struct Subtitles(Vec<(Range<Duration>, String)>);

impl Subtitles {
    /// Parses WebVTT. Whatever is not a cue is skipped.
    #[must_use]
    pub fn parse(text: &str) -> Self {
        let mut lines = Vec::new();
        for cue in webvtt::cues(text) {
            let times =
                Duration::from_micros(cue.times_us.start)..Duration::from_micros(cue.times_us.end);
            let shown = cue.lines.into_iter().map(plain).filter(|line| !line.is_empty());
            lines.extend(shown.map(|line| (times.clone(), line)));
        }
        Self(lines)
    }

    /// The lines to show at a time.
    #[must_use]
    pub fn at(&self, time: Duration) -> Vec<String> {
        self.0
            .iter()
            .filter(|(times, _)| times.contains(&time))
            .map(|(_, line)| line.clone())
            .collect()
    }
}

/// Removes the markup, and makes the text safe for a terminal.
fn plain(line: &str) -> String {
    // `sanitize` would show direction marks as escapes.
    sanitize(&webvtt::without_markup(line).replace(is_direction_mark, ""))
}

fn is_direction_mark(c: char) -> bool {
    matches!(
        c,
        '\u{61c}' | '\u{200e}' | '\u{200f}' | '\u{202a}'..='\u{202e}' | '\u{2066}'..='\u{2069}'
    )
}
