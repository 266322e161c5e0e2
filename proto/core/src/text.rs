//! Text from users and files: to compare it, to show it safely, and to type it into a shell.

use std::path::Path;

use caseless::Caseless;
use unicode_normalization::UnicodeNormalization;

/// The form in which names are compared: case-folded and in NFC. It is never stored, since it grows
/// with Unicode.
#[must_use]
pub fn fold(text: &str) -> String {
    if text.is_ascii() {
        text.to_ascii_lowercase()
    } else {
        text.nfd().default_case_fold().nfc().collect()
    }
}

/// Whether two texts differ in nothing but their Unicode form.
#[must_use]
pub fn is_same_text(a: &str, b: &str) -> bool {
    a.nfc().eq(b.nfc())
}

/// Escapes everything that could move the cursor, change colours or reverse the reading order.
#[must_use]
pub fn sanitize(text: &str) -> String {
    let mut out = String::with_capacity(text.len());
    for char in text.chars() {
        if char.is_control() || is_directional(char) {
            out.extend(char.escape_default());
        } else {
            out.push(char);
        }
    }
    out
}

/// Bidirectional controls (Unicode UAX #9), line separators and the byte order mark.
fn is_directional(char: char) -> bool {
    matches!(
        char,
        '\u{200e}'
            | '\u{200f}'
            | '\u{061c}'
            | '\u{2028}'..='\u{202e}'
            | '\u{2066}'..='\u{2069}'
            | '\u{feff}'
    )
}

/// Quotes a word for a shell, if it needs quotes.
#[must_use]
pub fn shell_quote(word: &str) -> String {
    let is_plain = |c: char| c.is_alphanumeric() || "/._-+=:@%,".contains(c);
    if !word.is_empty() && word.chars().all(is_plain) {
        word.to_owned()
    } else {
        format!("'{}'", word.replace('\'', r"'\''"))
    }
}

/// Quotes a path for a shell, so that it cannot be taken for a flag.
#[must_use]
pub fn shell_quote_path(path: &Path) -> String {
    let word = path.display().to_string();
    shell_quote(&if word.starts_with('-') { format!("./{word}") } else { word })
}

/// `1 video`, `2 videos`.
#[must_use]
pub fn counted(count: impl std::fmt::Display, noun: &str) -> String {
    let count = count.to_string();
    format!("{count} {noun}{}", if count == "1" { "" } else { "s" })
}

/// How a cluster with few nodes keeps its videos: `1 copy, on 1 node`.
#[must_use]
pub fn copies_on_nodes(nodes: usize) -> String {
    format!("{nodes} {}, on {}", if nodes == 1 { "copy" } else { "copies" }, counted(nodes, "node"))
}

/// How one machine keeps its videos: `2 copies, on 2 disks`.
#[must_use]
pub fn copies_on_disks(disks: u64) -> String {
    match disks {
        0 => "no intact copy".to_owned(),
        1 => "1 copy".to_owned(),
        _ => format!("{disks} copies, on {disks} disks"),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn controls_are_escaped_and_letters_are_not() {
        assert_eq!(sanitize("naïve名前 'q' $x"), "naïve名前 'q' $x");
        assert_eq!(sanitize("a\x1b[31mb\n\u{202e}c\u{9b}"), "a\\u{1b}[31mb\\n\\u{202e}c\\u{9b}");
    }
}
