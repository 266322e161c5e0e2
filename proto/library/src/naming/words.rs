//! Turns a piece of a file's name into words that people would write.

use super::{
    release::{before_tags, is_tag, without_annotations},
    stored_title::{bare, is_release_tag, is_year},
};

/// Cameras and apps begin the name of a clip with one of these words.
const CAMERA_WORDS: &str = "camera clip dji dsc gopr img mov mvi pxl rec recording screen screencast \
                            signal vid video whatsapp";

/// `The Storm` for `.The.Storm.1080p.WEB-DL`.
pub(super) fn plain_words(text: &str) -> String {
    let text = without_annotations(text);
    let text = text.trim_start_matches([' ', '.', '_', '-', '–', ')', ']']);
    let begins_with_tag = split_words(text).first().is_some_and(|word| is_tag(word));
    let text = if begins_with_tag && text.ends_with(']') { text } else { without_groups(text) };
    let text = text.trim_end_matches([' ', '.', '_', '-', '–', '(', '[']);

    let words = split_words(text);
    let words = before_tags(&words);
    words.strip_suffix(&["-"]).unwrap_or(words).join(" ")
}

/// Where there are spaces, a dot belongs to its word, as in `Mr. Robot`, unless it leads to a tag.
pub(super) fn split_words(text: &str) -> Vec<&str> {
    let has_tag_after_dot = || text.split(' ').any(|word| word.split('.').skip(1).any(is_tag));
    let splits_at_dots = !text.contains(' ') || text.contains(".-.") || has_tag_after_dot();
    let pieces = text.split(|c| c == ' ' || c == '_' || (c == '.' && splits_at_dots));
    pieces.filter(|word| !word.is_empty()).collect()
}

/// Whether the first word of a name is one that cameras and apps write.
pub(super) fn begins_like_clip(name: &str) -> bool {
    let first = name.split(|c: char| !c.is_ascii_alphabetic()).next().unwrap_or_default();
    CAMERA_WORDS.split(' ').any(|word| word.eq_ignore_ascii_case(first))
}

/// Whether `name` looks like a camera's file name, such as `IMG_7104` or `IMG_E7104`, but not `Signal Fox`.
pub(super) fn is_camera_name(name: &str) -> bool {
    let rest = name.trim_start_matches(|c: char| c.is_ascii_alphabetic());
    let rest = rest.trim_start_matches([' ', '_', '-', 'E']);
    begins_like_clip(name) && (rest.is_empty() || rest.starts_with(|c: char| c.is_ascii_digit()))
}

/// Normalises the name of a show or a film, and puts a trailing year in brackets: `Coast (2019)`. Returns `None` if it is empty.
pub(super) fn plain_name(text: &str) -> Option<String> {
    let name = plain_words(text);
    match name.rsplit_once(' ') {
        Some((title, year)) if is_year(bare(year)) => Some(format!("{title} ({})", bare(year))),
        _ => Some(name).filter(|name| !name.is_empty()),
    }
}

/// The year in a title such as `Heat (1995)`.
#[must_use]
pub fn year_in(title: &str) -> Option<u32> {
    let word = title.split(' ').rfind(|word| word.starts_with('(') && is_year(bare(word)))?;
    bare(word).parse().ok()
}

/// `Coast` for `Coast (2019)` and for `Coast (2019-2024)`.
pub(super) fn without_year(name: &str) -> &str {
    let is_years = |years: &str| bare(years).split('-').all(is_year);
    name.rsplit_once(" (").filter(|(_, years)| is_years(years)).map_or(name, |(title, _)| title)
}

pub(super) fn has_release_tag(text: &str) -> bool {
    text.split([' ', '.', '_']).any(is_release_tag)
}

/// Drops each leading `[Group]`, unless that is all there is, as in `[Group][Coast]`.
pub(super) fn without_groups(text: &str) -> &str {
    let mut rest = text;
    while let Some((inside, after)) = rest.strip_prefix('[').and_then(|rest| rest.split_once(']')) {
        let after = after.trim_start_matches([' ', '.', '_']);
        if after.trim_matches('[').is_empty() && rest != text {
            return inside;
        }
        rest = after;
    }
    rest
}
