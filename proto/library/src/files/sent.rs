//! What the name of a file says that is sent over WebDAV, where it may be a temporary one.

use std::path::Path;

use super::kinds::{CAMCORDER_EXTENSION, SkippedKind, is_media_extension};

/// The prefixes of macOS for the attributes of a file, and of Android for its trash and for a recording in progress.
const UNWANTED_PREFIXES: [&str; 3] = ["._", ".trashed-", ".pending-"];

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum SentKind<'a> {
    /// A video, with its name without what makes that temporary.
    Video(&'a str),
    Photo,
    Unwanted,
    /// Only the content can tell.
    Unknown,
}

impl<'a> SentKind<'a> {
    #[must_use]
    pub fn of(name: &'a str) -> Self {
        if UNWANTED_PREFIXES.iter().any(|prefix| name.starts_with(prefix)) {
            return Self::Unwanted;
        }

        let mut name = name.trim_start_matches('.');
        while let Some((stem, extension)) = name.rsplit_once('.') {
            let extension = extension.to_ascii_lowercase();
            match SkippedKind::of(Path::new(name)) {
                SkippedKind::Picture => return Self::Photo,
                SkippedKind::Subtitles | SkippedKind::Preview => return Self::Unwanted,
                _ if ["aae", "json", "md5", "nfo", "sha256", "txt", "xml", "xmp"]
                    .contains(&extension.as_str()) =>
                {
                    return Self::Unwanted;
                }
                _ if is_media_extension(&extension) || extension == CAMCORDER_EXTENSION => {
                    return Self::Video(name);
                }
                _ => name = stem,
            }
        }
        Self::Unknown
    }
}

/// Whether the name is one under which macOS keeps the attributes of a file, or the view of a folder.
#[must_use]
pub fn is_finder_name(name: &str) -> bool {
    name.starts_with("._") || name == ".DS_Store"
}

/// Whether a file is such metadata of macOS, by its name and its content. Finder first creates it empty.
#[must_use]
pub fn is_finder_metadata(name: &str, content: &[u8]) -> bool {
    const APPLE_DOUBLE: &[u8] = b"\x00\x05\x16\x07";
    const DS_STORE: &[u8] = b"\0\0\0\x01Bud1";

    let magic = if name == ".DS_Store" { DS_STORE } else { APPLE_DOUBLE };
    is_finder_name(name) && (content.is_empty() || content.starts_with(magic))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_temporary_name_is_seen_through() {
        for name in ["a.MOV", ".a.MOV.tmp", "a.MOV.1f3c.partial", "a.MOV.tacitpart"] {
            assert_eq!(SentKind::of(name), SentKind::Video("a.MOV"));
        }
        assert_eq!(
            ["a.HEIC.part", "._a.MOV", "a.MOV.json", "7f3a.tmp"].map(SentKind::of),
            [SentKind::Photo, SentKind::Unwanted, SentKind::Unwanted, SentKind::Unknown]
        );
    }

    #[test]
    fn a_video_under_a_name_of_finder_is_no_metadata() {
        assert!(is_finder_metadata("._a.mp4", b"\x00\x05\x16\x07\x00\x02"));
        assert!(!is_finder_metadata("._a.mp4", b"\0\0\0\x18ftyp"));
        assert!(!is_finder_metadata("a.mp4", b"\x00\x05\x16\x07"));
    }

    #[test]
    fn a_recording_in_progress_is_unwanted() {
        assert_eq!(SentKind::of(".pending-1700000000-VID_1.mp4"), SentKind::Unwanted);
    }
}
