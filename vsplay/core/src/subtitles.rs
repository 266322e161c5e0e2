//! The cues of a WebVTT track, as plain text.

use std::{ops::Range, time::Duration};

use vs_core::text::sanitize;

const ENTITIES: [(&str, &str); 6] =
    [("&lt;", "<"), ("&gt;", ">"), ("&nbsp;", " "), ("&lrm;", ""), ("&rlm;", ""), ("&amp;", "&")];

#[derive(Debug, Default)]
pub struct Subtitles(Vec<(Range<Duration>, String)>);

impl Subtitles {
    /// Skips what is not a cue.
    #[must_use]
    pub fn parse(webvtt: &str) -> Self {
        let (mut lines, mut times) = (Vec::new(), None);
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

fn timestamp(text: &str) -> Option<Duration> {
    let mut fields = text.split_whitespace().next()?.split(':');
    Duration::try_from_secs_f64(
        fields.try_fold(0.0, |sum, field| Some(sum * 60.0 + field.parse::<f64>().ok()?))?,
    )
    .ok()
}

fn plain(mut line: &str) -> String {
    let mut text = String::new();
    while let Some((before, tag)) = line.split_once('<')
        && let Some((_, after)) = tag.split_once('>')
    {
        text.push_str(before);
        line = after;
    }
    // marks of the writing direction and tabs would be shown as escapes
    let is_mark = |char| matches!(char, '\u{61c}' | '\u{200e}' | '\u{200f}' | '\u{202a}'..='\u{202e}' | '\u{2066}'..='\u{2069}');
    let text = (text + line).replace(is_mark, "").replace('\t', " ");
    sanitize(&ENTITIES.iter().fold(text, |text, (entity, plain)| text.replace(entity, plain)))
}
