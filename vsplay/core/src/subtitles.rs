//! The cues of a WebVTT track, as plain text.

use std::{ops::Range, time::Duration};

use vs_core::text::sanitize;

const ENTITIES: [(&str, &str); 6] =
    [("&lt;", "<"), ("&gt;", ">"), ("&nbsp;", " "), ("&lrm;", ""), ("&rlm;", ""), ("&amp;", "&")];

/// Each line of text with the time during which it is shown.
#[derive(Debug, Default)]
pub struct Subtitles(Vec<(Range<Duration>, String)>);

impl Subtitles {
    /// Parses WebVTT. Whatever is not a cue is skipped.
    #[must_use]
    pub fn parse(webvtt: &str) -> Self {
        let mut lines = Vec::new();
        let mut times = None;
        for line in webvtt.lines().map(str::trim) {
            if let Some((from, to)) = line.split_once("-->") {
                times = timestamp(from).zip(timestamp(to));
            } else if line.is_empty() {
                times = None;
            } else if let Some((from, to)) = times {
                lines.push((from..to, plain(line)));
            }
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

/// Parses `mm:ss.ttt` or `hh:mm:ss.ttt`, and ignores any cue settings after it.
fn timestamp(text: &str) -> Option<Duration> {
    let mut seconds = 0.0;
    for field in text.split_whitespace().next()?.split(':') {
        seconds = seconds * 60.0 + field.parse::<f64>().ok()?;
    }
    Duration::try_from_secs_f64(seconds).ok()
}

/// Removes tags, decodes entities, and makes the text safe for a terminal.
fn plain(mut line: &str) -> String {
    let mut text = String::new();
    while let Some((before, tag)) = line.split_once('<')
        && let Some((_, after)) = tag.split_once('>')
    {
        text.push_str(before);
        line = after;
    }

    // `sanitize` would show direction marks and tabs as escapes.
    let text = (text + line).replace(is_direction_mark, "").replace('\t', " ");
    sanitize(&ENTITIES.iter().fold(text, |text, (entity, plain)| text.replace(entity, plain)))
}

fn is_direction_mark(c: char) -> bool {
    matches!(
        c,
        '\u{61c}' | '\u{200e}' | '\u{200f}' | '\u{202a}'..='\u{202e}' | '\u{2066}'..='\u{2069}'
    )
}
