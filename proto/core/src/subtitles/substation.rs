//! Reads SubStation Alpha (`.ass`, `.ssa`) as plain text. Italics, bold, underlining and placement
//! at the top stay. Drawings, comments and the layers that repeat a text do not.

use std::collections::BTreeMap;

use super::cue::{Cue, time_ms};

/// The fields of a dialogue in a file that does not name them.
const USUAL_DIALOGUE_FORMAT: &str =
    "Layer,Start,End,Style,Name,MarginL,MarginR,MarginV,Effect,Text";
/// A format has about two dozen fields. Further ones are ignored.
const FIELDS_MAX: usize = 64;
/// The height that positions refer to in a file that names none.
const USUAL_HEIGHT: f64 = 288.0;

/// How text looks.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
struct Emphasis {
    is_italic: bool,
    is_bold: bool,
    is_underlined: bool,
}

/// What matters of a named style. Bold is left out, because many files set all their text in it.
#[derive(Clone, Copy, Debug, Default)]
struct Style {
    is_italic: bool,
    is_at_top: bool,
}

/// What the lines before a dialogue have said.
#[derive(Debug)]
struct Script<'a> {
    /// The names of the fields in the current section.
    format: Vec<&'a str>,
    styles: BTreeMap<&'a str, Style>,
    /// SSA numbers the alignments differently from its successor ASS.
    has_old_styles: bool,
    height: f64,
}

pub(super) fn cues(text: &str) -> Vec<Cue> {
    let mut script = Script {
        format: field_names(USUAL_DIALOGUE_FORMAT),
        styles: BTreeMap::new(),
        has_old_styles: false,
        height: USUAL_HEIGHT,
    };

    let mut cues = Vec::new();
    for line in text.lines().map(str::trim) {
        if line.starts_with('[') {
            script.format = field_names(USUAL_DIALOGUE_FORMAT);
            script.has_old_styles = line.eq_ignore_ascii_case("[V4 Styles]");
        }
        match line.split_once(':') {
            Some(("PlayResY", height)) => {
                script.height = height.trim().parse().unwrap_or(USUAL_HEIGHT)
            }
            Some(("Format", names)) => script.format = field_names(names),
            Some(("Style", fields)) => script.add_style(fields),
            Some(("Dialogue", fields)) => cues.extend(script.dialogue(fields)),
            _ => {}
        }
    }
    merge_repeats(cues)
}

fn field_names(format: &str) -> Vec<&str> {
    format.split(',').take(FIELDS_MAX).map(str::trim).collect()
}

impl<'a> Script<'a> {
    /// One field of a line. The last one may contain commas.
    fn field(&self, fields: &'a str, name: &str) -> Option<&'a str> {
        let at = self.format.iter().position(|known| known.eq_ignore_ascii_case(name))?;
        fields.splitn(self.format.len(), ',').nth(at).map(str::trim)
    }

    fn add_style(&mut self, fields: &'a str) {
        let number = |name| self.field(fields, name)?.parse::<i32>().ok();
        let top_alignments = if self.has_old_styles { 5..=7 } else { 7..=9 };
        let style = Style {
            is_italic: number("Italic").is_some_and(|value| value != 0),
            is_at_top: number("Alignment").is_some_and(|value| top_alignments.contains(&value)),
        };
        self.styles.extend(self.field(fields, "Name").map(|name| (name, style)));
    }

    fn style(&self, name: &str) -> Option<Style> {
        self.styles.get(name.trim_start_matches('*')).copied()
    }

    /// The cue of a dialogue, unless it shows no text.
    fn dialogue(&self, fields: &'a str) -> Option<Cue> {
        let start_ms = time_ms(self.field(fields, "Start")?)?;
        let end_ms = time_ms(self.field(fields, "End")?)?;
        let style = self.field(fields, "Style").and_then(|name| self.style(name));

        let mut builder = CueBuilder::new(style.unwrap_or_default());
        let mut rest = self.field(fields, "Text")?;
        while let Some((text, behind)) = rest.split_once('{')
            && let Some((block, behind)) = behind.split_once('}')
        {
            builder.write(text);
            // What stands before the first backslash is a comment.
            block.split('\\').skip(1).for_each(|tag| builder.apply(tag.trim(), self));
            rest = behind;
        }
        builder.write(rest);

        let is_at_top = builder.y.map_or(builder.is_aligned_top, |y| y < self.height / 3.0);
        let text = builder.into_text();
        (start_ms < end_ms && !text.is_empty()).then_some(Cue { start_ms, end_ms, text, is_at_top })
    }
}

/// Collects the text of one dialogue while its tags change how it is written.
#[derive(Debug)]
struct CueBuilder {
    style: Style,
    emphasis: Emphasis,
    is_drawing: bool,
    is_aligned_top: bool,
    /// The distance from the top, if the dialogue has a position of its own.
    y: Option<f64>,
    runs: Vec<(Emphasis, String)>,
}

impl CueBuilder {
    fn new(style: Style) -> Self {
        Self {
            style,
            emphasis: Emphasis { is_italic: style.is_italic, ..Emphasis::default() },
            is_drawing: false,
            is_aligned_top: style.is_at_top,
            y: None,
            runs: Vec::new(),
        }
    }

    /// Applies one tag, such as `i1` or `pos(60,30)`. Most do not matter to plain text.
    fn apply(&mut self, tag: &str, script: &Script<'_>) {
        let name_end = tag.find(|c: char| !c.is_ascii_lowercase()).unwrap_or(tag.len());
        let (name, argument) = tag.split_at(name_end);
        let number = argument.parse::<u32>().ok();

        match name {
            "i" => self.emphasis.is_italic = number.map_or(self.style.is_italic, |on| on != 0),
            // Its number is 1, or the weight of a font.
            "b" => self.emphasis.is_bold = matches!(number, Some(1 | 600..)),
            "u" => self.emphasis.is_underlined = number == Some(1),
            "p" => self.is_drawing = number.is_some_and(|scale| scale > 0),
            "an" => self.is_aligned_top = matches!(number, Some(7..=9)),
            "a" => self.is_aligned_top = matches!(number, Some(5..=7)),
            "pos" | "move" => {
                self.y = argument.split([',', ')']).nth(1).and_then(|y| y.trim().parse().ok())
            }
            // It resets the text to the dialogue's style, or to the one that it names.
            _ if name.starts_with('r') => {
                let Style { is_italic, .. } = script.style(&tag[1..]).unwrap_or(self.style);
                self.emphasis = Emphasis { is_italic, ..Emphasis::default() };
            }
            _ => {}
        }
    }

    fn write(&mut self, text: &str) {
        if self.is_drawing {
            return;
        }

        let text = text.replace("\\N", "\n").replace("\\n", " ").replace("\\h", "\u{a0}");
        match self.runs.last_mut() {
            Some((emphasis, run)) if *emphasis == self.emphasis => *run += &text,
            _ => self.runs.push((self.emphasis, text)),
        }
    }

    /// The text with its tags. It is empty if nothing but white space was written.
    fn into_text(self) -> String {
        let mut text = String::new();
        for (emphasis, run) in self.runs {
            let tags =
                [("i", emphasis.is_italic), ("b", emphasis.is_bold), ("u", emphasis.is_underlined)];

            // White space stays outside the tags, so that no line has tags alone.
            let (before, rest) = run.split_at(run.len() - run.trim_start().len());
            let (words, after) = rest.split_at(rest.trim_end().len());
            let mut tagged = words.to_owned();
            for (tag, _) in tags.iter().filter(|(_, is_on)| *is_on && !words.is_empty()) {
                tagged = format!("<{tag}>{tagged}</{tag}>");
            }
            text.extend([before, &tagged, after]);
        }
        text.trim().to_owned()
    }
}

/// Joins cues with the same text that overlap or touch. Outlines are drawn in layers, and a sign
/// that moves has a dialogue for each frame.
fn merge_repeats(mut cues: Vec<Cue>) -> Vec<Cue> {
    cues.sort_by_key(|cue| cue.start_ms);

    let mut merged: Vec<Cue> = Vec::new();
    let mut last_with_text = BTreeMap::new();
    for cue in cues {
        match last_with_text.get(&cue.text).map(|at: &usize| &mut merged[*at]) {
            Some(earlier) if cue.start_ms <= earlier.end_ms => {
                earlier.end_ms = earlier.end_ms.max(cue.end_ms)
            }
            _ => {
                last_with_text.insert(cue.text.clone(), merged.len());
                merged.push(cue);
            }
        }
    }
    merged
}

#[cfg(test)]
mod tests {
    use super::{super::cue::write, *};

    #[test]
    fn styles_and_tags_leave_only_emphasis_and_placement() {
        let script = r"[Script Info]
PlayResY: 1080
[V4+ Styles]
Format: Name, Bold, Italic, Alignment
Style: Default,-1,0,2
Style: Thought,0,-1,8
[Events]
Format: Start, End, Style, Text
Comment: 0:00:00.00,0:00:09.00,Default,not shown
Dialogue: 0:00:01.00,0:00:02.00,Thought,Is it, {\i0}really{\r}, so?
Dialogue: 0:00:02.00,0:00:03.00,Default,{\p1}m 0 0 l 9 9{\p0}{\iclip(1,2,3,4)\bord2}Exit{note}
Dialogue: 0:00:03.00,0:00:03.04,Default,{\an8\pos(5,900)}Sign
Dialogue: 0:00:03.04,0:00:03.08,Default,{\an8\pos(6,901)}Sign
Dialogue: 0:00:04.00,0:00:05.00,Default,{\a6\b1}a\N{\b0}b < { c
Dialogue: 0:00:05.00,0:00:06.00,Default,{\i1} \N{\p2}m 0 0";
        let expected = "WEBVTT\n\n\
            00:00:01.000 --> 00:00:02.000 line:0\n<i>Is it,</i> really<i>, so?</i>\n\n\
            00:00:02.000 --> 00:00:03.000\nExit\n\n\
            00:00:03.000 --> 00:00:03.080\nSign\n\n\
            00:00:04.000 --> 00:00:05.000 line:0\n<b>a</b>\nb &lt; { c\n";
        assert_eq!(write(cues(script)), expected);
    }
}
