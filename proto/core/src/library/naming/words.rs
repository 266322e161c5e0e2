//! Turns a piece of a file's name into words that people would write.

use super::stored_title::{bare, is_release_tag, is_year};

/// `The Storm` for `.The.Storm.1080p.WEB-DL`.
pub(super) fn plain_words(text: &str) -> String {
    let text = text.trim_start_matches([' ', '.', '_', '-', '–', ')', ']']);
    let text = without_group(text).trim_end_matches([' ', '.', '_', '-', '–', '(', '[']);

    // Where there are spaces, a dot belongs to its word, as in `Mr. Robot`.
    let has_spaces = text.contains(' ');
    let pieces = text.split(|c| c == ' ' || c == '_' || (c == '.' && !has_spaces));
    let mut words: Vec<_> =
        pieces.filter(|word| !word.is_empty()).take_while(|word| !is_release_tag(word)).collect();
    words.pop_if(|word| *word == "-");
    words.join(" ")
}

/// The same for the name of a show or a film, whose year gets its brackets: `Coast (2019)`.
pub(super) fn plain_name(text: &str) -> Option<String> {
    let name = plain_words(text);
    match name.rsplit_once(' ') {
        Some((title, year)) if is_year(bare(year)) => Some(format!("{title} ({})", bare(year))),
        _ => Some(name).filter(|name| !name.is_empty()),
    }
}

/// The year in a title such as `Heat (1995)`.
pub(super) fn year_in(title: &str) -> Option<u32> {
    let word = title.split(' ').rfind(|word| word.starts_with('(') && is_year(bare(word)))?;
    bare(word).parse().ok()
}

/// `Coast` for `Coast (2019)`.
pub(super) fn without_year(name: &str) -> &str {
    name.rsplit_once(" (").filter(|(_, year)| is_year(bare(year))).map_or(name, |(title, _)| title)
}

pub(super) fn has_release_tag(text: &str) -> bool {
    text.split([' ', '.', '_']).any(is_release_tag)
}

/// Drops a leading `[Group]`.
fn without_group(text: &str) -> &str {
    let rest = text.strip_prefix('[').and_then(|rest| rest.split_once(']'));
    rest.map_or(text, |(_, rest)| rest.trim_start())
}
