//! Wraps sentences at the width of a terminal.
//!
//! A command is never broken. If it is longer than a line, the terminal continues it, and it is copied as one line.

use std::os::fd::AsFd;

use console::strip_ansi_codes;
use unicode_width::UnicodeWidthStr;

/// The programs whose commands messages name without backticks.
const PROGRAMS: [&str; 10] =
    ["vsctl", "vsd", "vsplay", "sudo", "echo", "ffmpeg", "mpv", "curl", "touch", "systemctl"];
/// Words that begin a message. Its further lines are indented past them.
const MARKERS: [&str; 6] = ["!", "✓", "→", "error:", "hint:", "plan:"];
/// The widest label of a line such as `videos    3 ready`.
const LABEL_COLUMNS_MAX: usize = 16;

/// Returns the width of the terminal behind a stream, or `None` for a pipe or a file.
#[must_use]
pub fn terminal_columns(stream: impl AsFd) -> Option<usize> {
    terminal_size::terminal_size_of(stream).map(|(width, _)| width.0.into())
}

/// Wraps each line that is wider than `columns`. Without a width, the text stays as it is.
#[must_use]
pub fn wrap(text: &str, columns: Option<usize>) -> String {
    let Some(columns) = columns else { return text.to_owned() };
    Vec::from_iter(text.split('\n').map(|line| wrap_line(line, columns))).join("\n")
}

fn wrap_line(line: &str, columns: usize) -> String {
    let indent = hanging_indent(&strip_ansi_codes(line));

    let mut wrapped = String::new();
    let mut used = 0;
    let mut rest = line;
    while !rest.is_empty() {
        let (piece, after) = rest.split_at(unbreakable_len(&line[..line.len() - rest.len()], rest));
        let plain = strip_ansi_codes(piece);
        if used > indent && used + plain.trim_end().width() > columns {
            wrapped.truncate(wrapped.trim_end().len());
            wrapped.push('\n');
            wrapped.push_str(&" ".repeat(indent));
            used = indent;
        }

        wrapped.push_str(piece);
        used += plain.width();
        rest = after;
    }
    wrapped
}

/// Returns how many bytes at the start of `rest` stay on one line, with the spaces after them.
fn unbreakable_len(before: &str, rest: &str) -> usize {
    if begins_command(before, rest) {
        return rest.len();
    }

    let mut is_quoted = false;
    for (at, char) in rest.char_indices() {
        if !is_quoted
            && char != ' '
            && let Some(word) = rest[..at].strip_suffix(' ')
        {
            // A number keeps its unit.
            let is_number =
                !word.is_empty() && word.chars().all(|it| it.is_ascii_digit() || it == '.');
            if !is_number {
                return at;
            }
        }
        if char == '`' {
            is_quoted = !is_quoted && rest[at + 1..].contains('`');
        }
    }
    rest.len()
}

/// Whether the rest of a line is a command, as in `undo: vsctl restore 8f3`, but not in `vsd 0.1.0`.
fn begins_command(before: &str, rest: &str) -> bool {
    let Some((program, arguments)) = rest.split_once(' ') else { return false };
    if !PROGRAMS.contains(&program) || (program == "vsd" && arguments.starts_with(char::is_numeric))
    {
        return false;
    }

    // A command has no backticks, unlike a sentence whose subject is a program.
    if arguments.contains(" `vs") {
        return false;
    }

    let before = strip_ansi_codes(before);
    before.is_empty() || ["  ", ": ", "→ "].iter().any(|end| before.ends_with(end))
}

/// Returns the column at which the further lines of a wrapped line begin.
fn hanging_indent(line: &str) -> usize {
    let text = line.trim_start();
    let after_marker = text.split_once(' ').filter(|(word, _)| MARKERS.contains(word));
    let after_label = text.split_once("  ").filter(|(label, _)| label.width() <= LABEL_COLUMNS_MAX);
    match after_marker.or(after_label) {
        Some((_, rest)) => line[..line.len() - rest.trim_start().len()].width(),
        None => line.len() - text.len() + 2,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_line_continues_below_its_label() {
        assert_eq!(
            wrap("free    名前 has 1.5 GiB left\n", Some(20)),
            "free    名前 has\n        1.5 GiB left\n"
        );
    }

    #[test]
    fn a_command_stays_on_one_line() {
        assert_eq!(
            wrap("! see `vsctl node ls`, or wait", Some(12)),
            "! see\n  `vsctl node ls`,\n  or wait"
        );
        let bare = "\x1b[1mhint:\x1b[0m vsctl video restore 8f3c2a1e";
        assert_eq!(wrap(bare, Some(12)), bare);
    }

    #[test]
    fn colours_take_no_room() {
        let line = "\x1b[32mok\x1b[0m and well";
        assert_eq!(wrap(line, Some(11)), line);
    }
}
