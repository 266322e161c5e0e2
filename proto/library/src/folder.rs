//! Folders. A video is in the folder that its tag `folder` names, and a folder exists for as long
//! as a video is in it.

use std::fmt;

use serde::{Deserialize, Serialize};
use vs_core::{
    error::{ErrorCode, Failure},
    limit::TAG_CHARS_MAX,
    text::sanitize,
};

/// The tag that holds the folder of a video.
pub const FOLDER_TAG: &str = "folder";

/// Names with one `/` between them, such as `Shows/Coast`. The top of the library has none.
///
/// Paths are compared byte by byte. The state machine depends on them, and Unicode's tables differ
/// between builds.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(transparent)]
pub struct FolderPath(String);

impl FolderPath {
    /// The folder that any text stands for. A tag may hold anything, so this cannot fail.
    #[must_use]
    pub fn of_tag(value: &str) -> Self {
        let names: Vec<_> =
            value.split('/').filter(|name| !matches!(*name, "" | "." | "..")).collect();
        Self(names.join("/"))
    }

    /// Checks the path of a folder that videos are to be put into.
    ///
    /// # Errors
    /// When it is too long for a tag, or has `..` or a control character.
    pub fn parse(text: &str) -> Result<Self, Failure> {
        let path = Self::of_tag(text);
        let why = if text.split('/').any(|name| name == "..") {
            "a path starts at the library root and cannot contain `..`".to_owned()
        } else if text.contains(char::is_control) {
            "it contains a control character".to_owned()
        } else if path.names().any(|name| name.trim().is_empty()) {
            "it contains a blank folder name".to_owned()
        } else if path.0.chars().count() > TAG_CHARS_MAX {
            format!("a path must be at most {TAG_CHARS_MAX} characters")
        } else {
            return Ok(path);
        };

        let shown: String = sanitize(text).chars().take(TAG_CHARS_MAX).collect();
        Err(Failure::new(ErrorCode::Invalid, format!("invalid folder `{shown}`"))
            .because(why)
            .hint("use a path such as `Holidays/2024`, or `/` for the root"))
    }

    /// Empty for the top.
    #[must_use]
    pub fn as_str(&self) -> &str {
        &self.0
    }

    #[must_use]
    pub fn is_top(&self) -> bool {
        self.0.is_empty()
    }

    /// Returns the components of the path, outermost first.
    pub fn names(&self) -> impl DoubleEndedIterator<Item = &str> {
        self.0.split('/').filter(|name| !name.is_empty())
    }

    /// Returns the last component of the path, which is empty for the top folder.
    #[must_use]
    pub fn name(&self) -> &str {
        self.names().next_back().unwrap_or_default()
    }

    /// The folder that it is in. The top is its own parent.
    #[must_use]
    pub fn parent(&self) -> Self {
        Self(self.0.rsplit_once('/').map_or("", |(parent, _)| parent).to_owned())
    }

    #[must_use]
    pub fn join(&self, below: &str) -> Self {
        Self::of_tag(&format!("{}/{below}", self.0))
    }

    /// The way from here down to `other`: empty for this folder itself, and `None` if `other` is
    /// outside of it.
    #[must_use]
    pub fn way_to<'a>(&self, other: &'a Self) -> Option<&'a str> {
        if self.is_top() {
            return Some(&other.0);
        }
        let rest = other.0.strip_prefix(&self.0)?;
        if rest.is_empty() { Some(rest) } else { rest.strip_prefix('/') }
    }

    /// Whether `other` is this folder, or below it.
    #[must_use]
    pub fn contains(&self, other: &Self) -> bool {
        self.way_to(other).is_some()
    }
}

/// The top is shown as `/`.
impl fmt::Display for FolderPath {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(if self.is_top() { "/" } else { &self.0 })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_folder_contains_whole_names_only() {
        let kids = FolderPath::of_tag("/Kids//./");
        assert_eq!(kids.way_to(&FolderPath::of_tag("Kids/2024/May")), Some("2024/May"));
        assert!(kids.contains(&kids) && FolderPath::default().contains(&kids));
        for outside in ["Kids2", "kids", "", "Other/Kids"] {
            assert!(!kids.contains(&FolderPath::of_tag(outside)), "{outside}");
        }

        for refused in ["../up", "a\nb", "a/ /b", &"x".repeat(201)] {
            assert!(FolderPath::parse(refused).is_err(), "{refused}");
        }
    }
}
