//! Puts the punctuation of Hebrew, Arabic and Persian subtitles on the right side of the sentence.
//!
//! Older players lay every line out from the left. Files that were typed for them have the closing
//! punctuation first, so that it lands on the left. WebVTT takes the direction of a line from its first
//! letter, and would show that punctuation before the sentence.
//!
//! A left-to-right mark before each such line restores the layout that its author saw. Moving the
//! punctuation instead would have to guess at quotes, dashes and brackets.

use super::webvtt::without_markup;

const LEFT_TO_RIGHT_MARK: char = '\u{200e}';
/// These have no direction of their own. The Arabic question mark has one, and so is last in both conventions.
const CLOSING_PUNCTUATION: [char; 6] = ['.', '!', '?', ',', ':', '،'];
/// An ellipsis may stand at either end of a sentence.
const ELLIPSIS: &str = "..";
/// One line in this many has to begin with such punctuation, so that a typo does not turn a whole file.
const LINES_PER_EVIDENCE_MAX: usize = 20;

/// Where a right-to-left line has its closing punctuation, in the order of its characters.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Punctuation {
    First,
    Last,
    Unclear,
}

/// Marks the lines of a WebVTT file that was typed for older players. Any other file is unchanged.
#[must_use]
pub fn with_line_directions(webvtt: String) -> String {
    let mut is_in_cue = false;
    let mut lines = Vec::new();
    for line in webvtt.split_inclusive('\n') {
        lines.push((line, if is_in_cue { punctuation_of(line) } else { None }));
        is_in_cue = line.contains("-->") || (is_in_cue && !line.trim().is_empty());
    }

    let count = |place| lines.iter().filter(|(_, found)| *found == Some(place)).count();
    let (first, last) = (count(Punctuation::First), count(Punctuation::Last));
    let all = first + last + count(Punctuation::Unclear);
    if first <= last || first * LINES_PER_EVIDENCE_MAX < all {
        return webvtt;
    }

    let mut marked = String::new();
    for (line, punctuation) in lines {
        if matches!(punctuation, Some(Punctuation::First | Punctuation::Unclear)) {
            marked.push(LEFT_TO_RIGHT_MARK);
        }
        marked.push_str(line);
    }
    marked
}

/// `None` if the line has no right-to-left letter, or names its direction itself.
fn punctuation_of(line: &str) -> Option<Punctuation> {
    let has_mark =
        line.contains(is_direction_mark) || line.contains("&lrm;") || line.contains("&rlm;");
    if has_mark || !line.contains(is_right_to_left) {
        return None;
    }

    let text = without_markup(line);
    let is_first = text.starts_with(CLOSING_PUNCTUATION) && !text.starts_with(ELLIPSIS);
    let is_last = text.ends_with(CLOSING_PUNCTUATION) && !text.ends_with(ELLIPSIS);
    Some(match (is_first, is_last) {
        (true, false) => Punctuation::First,
        (false, true) => Punctuation::Last,
        _ => Punctuation::Unclear,
    })
}

/// Whether the character is in one of Unicode's blocks from Hebrew to Arabic Extended, or is a presentation form.
fn is_right_to_left(character: char) -> bool {
    matches!(character, '\u{590}'..='\u{8ff}' | '\u{fb1d}'..='\u{fdff}' | '\u{fe70}'..='\u{fefc}')
}

fn is_direction_mark(character: char) -> bool {
    matches!(
        character,
        '\u{61c}' | '\u{200e}' | '\u{200f}' | '\u{202a}'..='\u{202e}' | '\u{2066}'..='\u{2069}'
    )
}

#[cfg(test)]
mod tests {
    use super::*;

    fn webvtt(lines: &[&str]) -> String {
        let cue = |line: &&str| format!("\n00:01.000 --> 00:02.000\n{line}\n");
        format!("WEBVTT\n{}", lines.iter().map(cue).collect::<String>())
    }

    /// Whether each line gets the mark.
    fn marked(lines: &[&str]) -> Vec<bool> {
        let fixed = with_line_directions(webvtt(lines));
        assert_eq!(with_line_directions(fixed.clone()), fixed, "a second pass changes nothing");
        lines.iter().map(|line| fixed.contains(&format!("\n\u{200e}{line}\n"))).collect()
    }

    #[test]
    fn a_file_for_older_players_is_laid_out_from_the_left() {
        assert_eq!(marked(&[".القارب هنا", "<i>!انتظر</i>", "...سنغادر", "שלום -"]), [true; 4]);
    }

    #[test]
    fn its_lines_that_are_right_already_stay() {
        let lines = [".שלום", "?מה", "הסירה כאן.", "\u{200f}GPS לא עובד", ".NET is here"];
        assert_eq!(marked(&lines), [true, true, false, false, false]);
    }

    #[test]
    fn one_odd_line_does_not_decide() {
        let mut lines = ["أين القارب؟"; 30];
        lines[7] = ".NET يعمل";
        assert_eq!(marked(&lines), [false; 30]);
    }

    #[test]
    fn a_file_in_logical_order_is_unchanged() {
        for lines in [&["הסירה כאן.", "נצא!", ".NET עובד"][..], &["...ثم غادرنا", "أين القارب؟"]]
        {
            assert_eq!(with_line_directions(webvtt(lines)), webvtt(lines));
        }
    }
}
