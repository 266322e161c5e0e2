//! The options that choose among the files of a folder.

use std::path::Path;

use globset::{GlobBuilder, GlobMatcher};

/// Which files to take from folders.
#[derive(Clone, Debug, Default)]
pub struct FolderOptions {
    pub recursive: bool,
    pub include: Vec<FilePattern>,
    pub exclude: Vec<FilePattern>,
    /// Whether to keep the files that belong to no video too, and to take hidden ones.
    pub all_files: bool,
}

impl FolderOptions {
    pub(super) fn selects(&self, root: &Path, file: &Path) -> bool {
        (self.include.is_empty() || matches_any(&self.include, root, file))
            && !self.excludes(root, file)
    }

    pub(super) fn excludes(&self, root: &Path, file: &Path) -> bool {
        matches_any(&self.exclude, root, file)
    }
}

/// A pattern of `--include` or `--exclude`, such as `*.mp4` or `series/**/?1.mkv`. With a `/` it
/// must match the path below the folder, otherwise the name of the file.
#[derive(Clone, Debug)]
pub struct FilePattern {
    matcher: GlobMatcher,
    is_path: bool,
}

impl FilePattern {
    /// Compiles a pattern in which only `*`, `**` and `?` are special.
    pub fn parse(text: &str) -> Result<Self, globset::Error> {
        // Brackets and braces are common in names of videos, so they have no special meaning.
        let literal = |c: char| if "[]{}".contains(c) { format!("[{c}]") } else { c.to_string() };
        let glob: String = text.trim_start_matches('/').chars().map(literal).collect();
        let glob =
            GlobBuilder::new(&glob).literal_separator(true).backslash_escape(false).build()?;
        Ok(Self { matcher: glob.compile_matcher(), is_path: text.contains('/') })
    }

    /// `path` is the path below the folder.
    fn matches(&self, path: &Path) -> bool {
        let text =
            if self.is_path { path.as_os_str() } else { path.file_name().unwrap_or_default() };
        self.matcher.is_match(text)
    }
}

fn matches_any(patterns: &[FilePattern], root: &Path, file: &Path) -> bool {
    patterns.iter().any(|pattern| pattern.matches(file.strip_prefix(root).unwrap_or(file)))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn patterns_match_names_and_paths() {
        let matches =
            |glob: &str, path: &str| FilePattern::parse(glob).unwrap().matches(Path::new(path));
        for (glob, path) in [
            ("*.mp4", "a/b/video.mp4"),
            ("video.*", "video.mp4"),
            ("a/*.mp4", "a/video.mp4"),
            ("a/**/*.mp4", "a/video.mp4"),
            ("a/**/*.mp4", "a/b/c/video.mp4"),
            ("**/c/*", "a/b/c/video"),
            ("**", "a/b"),
            ("/video", "video"),
            ("?1.mkv", "s1.mkv"),
            ("*a*a*a*b", "aaaaaaaaaab"),
            ("*[1080p]*", "a/video [1080p].mkv"),
        ] {
            assert!(matches(glob, path), "{glob} {path}");
        }
        for (glob, path) in [
            ("*.mp4", "video.mkv"),
            ("a/*.mp4", "a/b/video.mp4"),
            ("?.mkv", "s1.mkv"),
            ("a/?/x", "a//x"),
            ("b/**/x", "a/x"),
            ("*[1080p]*", "a/video 1.mkv"),
            ("*a*a*a*a*a*a*a*a*a*b", "aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa"),
        ] {
            assert!(!matches(glob, path), "{glob} {path}");
        }
    }
}
