//! What a loosely typed name matches: a folder, a pattern with `*`, or some words of a title.
//!
//! Only `*` is special, since titles often have question marks and brackets. Case never matters.

use vs_core::text::fold;

use crate::folder::FolderPath;

/// The names under which a video is known.
#[derive(Clone, Copy, Debug)]
pub struct VideoNames<'a> {
    pub title: &'a str,
    pub file_name: &'a str,
    pub folder: &'a FolderPath,
}

/// How a name matches a video. If videos match in several ways, the first of these counts.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum MatchKind {
    /// The video is in this folder, or below it.
    Folder,
    /// The pattern covers the title or the file name, with or without the folder before it.
    Pattern,
    /// The title or the file name has all the words.
    Words,
}

/// A name that is not an id or an exact title.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct NamePattern {
    folded: String,
}

impl NamePattern {
    #[must_use]
    pub fn new(typed: &str) -> Self {
        Self { folded: fold(typed.trim()) }
    }

    /// Whether it has a `*` or ends with a slash, and so is not just words.
    #[must_use]
    pub fn has_syntax(&self) -> bool {
        self.folded.contains('*') || self.folded.ends_with('/')
    }

    /// Returns texts that every match has in its title, file name or folder. A node narrows its list by them.
    #[must_use]
    pub fn required_words(&self) -> Vec<String> {
        let is_separator = |char: char| char.is_whitespace() || char == '*' || char == '/';
        self.folded.split(is_separator).filter(|word| !word.is_empty()).map(str::to_owned).collect()
    }

    /// Returns how it matches a video, if it does.
    #[must_use]
    pub fn match_kind(&self, video: VideoNames<'_>) -> Option<MatchKind> {
        let folder = FolderPath::of_tag(&fold(video.folder.as_str()));
        let named_folder = FolderPath::of_tag(&self.folded);
        if !named_folder.is_top() && named_folder.contains(&folder) {
            return Some(MatchKind::Folder);
        }

        let names = [fold(video.title), fold(video.file_name)];
        if self.folded.contains('*') {
            let covers_name = |name: &String| covers(&self.folded, name);
            let covers_path = |name: &String| {
                self.folded.contains('/')
                    && covers(&self.folded, &format!("{}/{name}", folder.as_str()))
            };
            return names
                .iter()
                .any(|name| covers_name(name) || covers_path(name))
                .then_some(MatchKind::Pattern);
        }

        let has_words =
            |name: &String| self.folded.split_whitespace().all(|word| name.contains(word));
        (!self.folded.is_empty() && names.iter().any(has_words)).then_some(MatchKind::Words)
    }
}

/// Whether a pattern with at least one `*` matches all of a text.
fn covers(pattern: &str, text: &str) -> bool {
    let mut parts = pattern.split('*');
    let first = parts.next().unwrap_or_default();
    let last = parts.next_back().unwrap_or_default();
    let Some(mut middle) = text.strip_prefix(first).and_then(|rest| rest.strip_suffix(last)) else {
        return false;
    };

    for part in parts {
        let Some((_, rest)) = middle.split_once(part) else { return false };
        middle = rest;
    }
    true
}

#[cfg(test)]
mod tests {
    use super::*;

    fn kind(typed: &str) -> Option<MatchKind> {
        let folder = FolderPath::of_tag("Films/Short");
        NamePattern::new(typed).match_kind(VideoNames {
            title: "Big Buck Bunny (2008)",
            file_name: "bbb.mp4",
            folder: &folder,
        })
    }

    #[test]
    fn a_folder_is_recognised_with_or_without_its_slash() {
        for typed in ["Films", "films/", "/Films/Short/"] {
            assert_eq!(kind(typed), Some(MatchKind::Folder), "{typed}");
        }
    }

    #[test]
    fn a_pattern_covers_a_whole_name() {
        for typed in ["*bunny*", "big*(2008)", "*.mp4", "Films/*", "*"] {
            assert_eq!(kind(typed), Some(MatchKind::Pattern), "{typed}");
        }
        for typed in ["bunny*", "*bunny", "*bunny*buck*", "bbb.mp4*4", "Film*"] {
            assert_eq!(kind(typed), None, "{typed}");
        }
    }

    #[test]
    fn words_match_in_any_order() {
        assert_eq!(kind("bunny BIG"), Some(MatchKind::Words));
        assert_eq!(kind("bunny hop"), None);
    }

    #[test]
    fn an_empty_name_matches_nothing() {
        for typed in ["", " ", "/"] {
            assert_eq!(kind(typed), None, "{typed:?}");
        }
    }
}
