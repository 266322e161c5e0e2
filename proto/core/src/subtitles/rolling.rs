//! Automatic captions as video sites make them. Each line is typed word by word, and is then repeated
//! while the next one rolls in below it. So a search would find every sentence three times.

use super::{
    cue::{Cue, time_ms},
    webvtt::without_markup,
};

/// A longer sentence is split, so that it fits into two or three lines of a player.
const CUE_CHARS_MAX: usize = 120;
/// A longer silence ends a cue.
const PAUSE_MS_MAX: u64 = 2_000;
const SENTENCE_ENDS: [char; 6] = ['.', '?', '!', '。', '？', '！'];

/// What one time stamp begins, which is mostly one word.
#[derive(Debug)]
struct Word {
    /// With the space before it, if it has one.
    text: String,
    start_ms: u64,
    /// The end time of the cue in which the word first appeared.
    shown_until_ms: u64,
    ends_line: bool,
}

/// One cue for each sentence, or for each line if there is no punctuation. `None` for WebVTT that
/// does not roll, such as the lyrics of a song with a time for each word.
pub(super) fn merged_cues(webvtt: &str) -> Option<Vec<Cue>> {
    let words = new_words(webvtt)?;
    let ends_sentence = |word: &Word| word.text.ends_with(SENTENCE_ENDS);
    let has_sentences = words.iter().any(ends_sentence);

    let mut cues: Vec<Cue> = Vec::new();
    let mut is_open = false;
    for word in &words {
        let open = cues.last_mut().filter(|cue| {
            let chars = cue.text.chars().count() + word.text.chars().count();
            is_open && chars <= CUE_CHARS_MAX && word.start_ms <= cue.end_ms + PAUSE_MS_MAX
        });
        if let Some(cue) = open {
            cue.text += &word.text;
            cue.end_ms = word.shown_until_ms;
        } else {
            if let Some(before) = cues.last_mut() {
                before.end_ms = before.end_ms.min(word.start_ms).max(before.start_ms + 1);
            }
            let text = word.text.trim_start().to_owned();
            cues.push(Cue {
                start_ms: word.start_ms,
                end_ms: word.shown_until_ms,
                text,
                is_at_top: false,
            });
        }
        is_open = !if has_sentences { ends_sentence(word) } else { word.ends_line };
    }
    Some(cues)
}

/// The words of all lines but the repeated ones. `None` unless a line that was typed is repeated.
fn new_words(webvtt: &str) -> Option<Vec<Word>> {
    let lines: Vec<_> = webvtt.lines().collect();
    let mut words = Vec::new();
    let mut last_line = "";
    let mut rolls = false;

    for cue in lines.split(|line| line.is_empty()) {
        let Some(times_at) = cue.iter().take(2).position(|line| line.contains("-->")) else {
            continue;
        };
        let (from, to) = cue[times_at].split_once("-->")?;
        let start_ms = time_ms(from)?;
        let end_ms = time_ms(to.split_whitespace().next()?)?;

        // A line that is said twice is the second one of its cue, or has time stamps.
        let mut shown =
            cue[times_at + 1..].iter().filter(|line| !line.trim().is_empty()).peekable();
        let is_repeated =
            |line: &&&str| !is_typed(line) && line.trim() == text_of(last_line).trim();
        rolls |= shown.next_if(is_repeated).is_some() && is_typed(last_line);

        for line in shown {
            words.extend(words_of(line, start_ms, end_ms));
            last_line = line;
        }
    }
    rolls.then_some(words)
}

fn is_typed(line: &str) -> bool {
    line.contains("><c")
}

/// A line without its tags, and still with its entities.
fn text_of(line: &str) -> String {
    let pieces =
        line.split('<').map(|piece| piece.split_once('>').map_or(piece, |(_, after)| after));
    if is_typed(line) { pieces.collect() } else { line.to_owned() }
}

/// Reads `first<00:00:00.700><c> remove</c>`.
fn words_of(line: &str, mut start_ms: u64, shown_until_ms: u64) -> Vec<Word> {
    let mut words: Vec<Word> = Vec::new();
    for (nth, piece) in line.split('<').enumerate() {
        let (tag, raw) = match piece.split_once('>') {
            Some(tag_and_text) if nth > 0 => tag_and_text,
            _ => ("", piece),
        };
        start_ms = time_ms(tag).unwrap_or(start_ms).min(shown_until_ms);

        let text = without_markup(raw);
        if !text.is_empty() {
            let space = if words.is_empty() || raw.starts_with(' ') { " " } else { "" };
            words.push(Word {
                text: format!("{space}{text}"),
                start_ms,
                shown_until_ms,
                ends_line: false,
            });
        }
    }

    if let Some(last) = words.last_mut() {
        last.ends_line = true;
    }
    words
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use crate::subtitles::{to_webvtt, webvtt::plain_cues};

    /// Captions in which these lines are typed, three seconds each.
    fn rolling(lines: &[&str]) -> String {
        let mut text = "WEBVTT\nKind: captions\n".to_owned();
        let mut above = " ";
        for (nth, line) in (0..).zip(lines) {
            let (first, rest) = line.split_once(' ').unwrap_or_default();
            let [start, second, last, end] =
                [0, 1, 2, 3].map(|s| format!("00:00:{:02}", 3 * nth + s));
            text += &format!(
                "\n{start}.000 --> {last}.990 align:start\n{above}\n{first}<{second}.000><c> {rest}</c>\n\
                 \n{last}.990 --> {end}.000 align:start\n{line}\n \n"
            );
            above = line;
        }
        text
    }

    fn said(lines: &[&str]) -> Vec<String> {
        let cues = plain_cues(&to_webvtt(&rolling(lines)).expect("it has cues"));
        cues.into_iter()
            .map(|(start_us, text)| format!("{} {text}", start_us / 1_000_000))
            .collect()
    }

    #[test]
    fn each_line_or_sentence_is_said_once() {
        assert_eq!(
            said(&["remove the hinges", "then measure"]),
            ["0 remove the hinges", "3 then measure"]
        );
        assert_eq!(
            said(&["Remove the", "hinges. Then measure", "it all."]),
            ["0 Remove the hinges.", "4 Then measure it all."]
        );
        assert_eq!(said(&["no no", "no no"]), ["0 no no", "3 no no"]);
    }

    #[test]
    fn lyrics_with_a_time_for_each_word_stay() {
        let lyrics = "WEBVTT\n\n00:01.000 --> 00:03.000\nla<00:02.000><c> la</c>\n";
        assert_eq!(to_webvtt(lyrics).as_deref(), Some(lyrics));
    }

    proptest! {
        #[test]
        fn no_cue_makes_it_fail(noise in r"(\PC|[<>.\n]|-->|><c>|<00:01.000>|00:09.000){0,30}") {
            let text = rolling(&["a b", "c d"]) + "\n00:07.000 --> 00:08.000\n" + &noise;
            prop_assert!(to_webvtt(&text).is_some_and(|merged| merged.starts_with("WEBVTT")));
        }
    }
}
