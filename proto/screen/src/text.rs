//! Text that fits its columns, and screens as plain text.

use ratatui::{
    buffer::{Buffer, Cell},
    style::{Color, Modifier},
    text::Line,
};
use unicode_width::{UnicodeWidthChar, UnicodeWidthStr};

/// Stands for a value that is not known.
pub const UNKNOWN: &str = "–";

/// Shortens a text to `columns`.
#[must_use]
pub fn truncate(text: &str, columns: usize) -> String {
    if text.width() <= columns {
        return text.to_owned();
    }

    // One column is kept for the ellipsis.
    let mut used = 1;
    let fits = |c: &char| {
        used += c.width().unwrap_or(0);
        used <= columns
    };
    let mut short: String = text.chars().take_while(fits).collect();
    short.push('…');
    short
}

/// Shortens a text to `columns` and keeps its end, in which paths differ.
#[must_use]
pub fn truncate_start(text: &str, columns: usize) -> String {
    let reversed: String = text.chars().rev().collect();
    truncate(&reversed, columns).chars().rev().collect()
}

/// Shortens a text to `columns`, or fills it up with spaces.
#[must_use]
pub fn pad(text: &str, columns: usize) -> String {
    let text = truncate(text, columns);
    let spaces = " ".repeat(columns.saturating_sub(text.width()));
    text + &spaces
}

/// Breaks one line of text between words. Only a word that is wider than `columns` is broken itself.
#[must_use]
pub fn wrap(text: &str, columns: usize) -> Vec<String> {
    let mut lines = Vec::new();
    let mut line = String::new();
    let mut used = 0;

    for word in text.split_inclusive(' ') {
        let mut needed = word.trim_end().width();
        for char in word.chars() {
            let width = char.width().unwrap_or(0);
            if char != ' ' && used > 0 && used + needed.max(width) > columns {
                lines.push(line.trim_end().to_owned());
                line.clear();
                used = 0;
            }
            // Only the first character of a word asks for room for all of it.
            needed = 0;
            line.push(char);
            used += width;
        }
    }

    lines.push(line.trim_end().to_owned());
    lines
}

/// Joins names as a sentence does: `n1, n2 and n3`.
#[must_use]
pub fn listed(names: &[String]) -> String {
    match names {
        [] => String::new(),
        [only] => only.clone(),
        [first @ .., last] => format!("{} and {last}", first.join(", ")),
    }
}

/// Returns the text of a screen, without styles and without spaces at the ends of its lines.
#[must_use]
pub fn plain_text(screen: &Buffer) -> String {
    let rows = screen.content.chunks(usize::from(screen.area.width).max(1));
    let lines: Vec<_> = rows.map(row_text).collect();
    lines.join("\n").trim_end().to_owned() + "\n"
}

fn row_text(cells: &[Cell]) -> String {
    let mut text = String::new();
    // The cell after a wide character is covered by it.
    let mut is_covered = false;
    for cell in cells {
        if !is_covered {
            text.push_str(cell.symbol());
        }
        is_covered = cell.symbol().width() > 1;
    }
    text.trim_end().to_owned()
}

/// Returns a line with the escape sequences of its colours, to be printed outside a full screen.
#[must_use]
pub fn with_escapes(line: &Line<'_>) -> String {
    let mut text = String::new();
    for span in &line.spans {
        let style = line.style.patch(span.style);
        let mut codes = Vec::new();
        if style.add_modifier.contains(Modifier::BOLD) {
            codes.push("1".to_owned());
        }
        if let Some(Color::Indexed(color)) = style.fg {
            codes.push(format!("38;5;{color}"));
        }

        if codes.is_empty() {
            text += &span.content;
        } else {
            text += &format!("\x1b[{}m{}\x1b[0m", codes.join(";"), span.content);
        }
    }
    text
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn lines_are_broken_between_words() {
        assert_eq!(wrap("one two three four", 9), ["one two", "three", "four"]);
    }

    #[test]
    fn a_word_that_is_too_wide_is_broken_by_columns() {
        assert_eq!(wrap("a 名名名名名", 5), ["a", "名名", "名名", "名"]);
    }

    #[test]
    fn padding_counts_columns() {
        assert_eq!([pad("名", 4), pad("名名名", 4)], ["名  ", "名… "]);
    }
}
