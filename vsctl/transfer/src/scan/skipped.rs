//! The files in a folder that are not uploaded, by their kind.

use std::{
    collections::{BTreeMap, HashSet},
    path::{Path, PathBuf},
};

use vs_core::text::counted;

use super::content::{is_media_extension, lowercase_extension};

/// What browsers and programs that copy or download call a file until it is whole.
const UNFINISHED_EXTENSIONS: &str =
    "!qb !sync !ut crdownload download filepart opdownload part partial partial~ tmp";
/// The small copies that cameras make for their own screens.
const PREVIEW_EXTENSIONS: &str = "lrf lrv thm";
const PICTURE_EXTENSIONS: &str =
    "arw avif bmp cr2 cr3 dng gif heic heif jpeg jpg nef png tbn tif tiff webp";
const SUBTITLE_EXTENSIONS: &str = "ass idx srt ssa sub sup vtt";
/// YouTube's formats have numbers of three digits, whereas `Jet.f16` and `Gala.f2024` are names.
const FORMAT_DIGITS: usize = 3;

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum SkippedKind {
    Unfinished,
    Picture,
    Subtitles,
    Preview,
    Hidden,
    Other,
}

impl SkippedKind {
    /// The kind that the name of a file suggests.
    pub(crate) fn of(path: &Path) -> Self {
        let extension = lowercase_extension(path);
        let is_among = |list: &str| list.split(' ').any(|known| known == extension);
        if is_among(UNFINISHED_EXTENSIONS) || extension.starts_with("part-frag") || is_half(path) {
            Self::Unfinished
        } else if is_among(PREVIEW_EXTENSIONS) {
            Self::Preview
        } else if is_among(PICTURE_EXTENSIONS) {
            Self::Picture
        } else if is_among(SUBTITLE_EXTENSIONS) {
            Self::Subtitles
        } else {
            Self::Other
        }
    }

    fn counted(self, count: usize) -> String {
        match self {
            Self::Unfinished => format!("{count} unfinished"),
            Self::Picture => counted(count, "picture"),
            Self::Subtitles => format!("{count} with subtitles"),
            Self::Preview => counted(count, "camera preview"),
            Self::Hidden => format!("{count} hidden"),
            Self::Other => format!("{count} of another kind"),
        }
    }
}

/// Whether it is the video or the audio that yt-dlp has yet to join, as `NAME.f136.mp4`, or what it
/// joins them into, `NAME [ID].temp.mp4`.
fn is_half(path: &Path) -> bool {
    let stem = path.file_stem().unwrap_or_default().to_string_lossy();
    let Some((name, word)) = stem.rsplit_once('.') else { return false };

    let format = word.strip_prefix('f');
    let number = format.and_then(|it| it.split('-').next()).unwrap_or_default();
    let is_numbered = number.len() == FORMAT_DIGITS && number.bytes().all(|it| it.is_ascii_digit());
    let has_id = name.ends_with(']');
    let is_named_format =
        format.is_some_and(|it| it.contains(|c: char| c == '-' || c.is_ascii_digit()));
    let is_half = is_numbered || (has_id && (is_named_format || word == "temp"));
    is_half && is_media_extension(&lowercase_extension(path))
}

#[derive(Debug, Default)]
pub struct SkippedFiles(Vec<(PathBuf, SkippedKind)>);

impl SkippedFiles {
    pub fn add(&mut self, path: PathBuf, kind: SkippedKind) {
        self.0.push((path, kind));
    }

    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    pub(crate) fn of_kind(&self, wanted: SkippedKind) -> impl Iterator<Item = &PathBuf> {
        self.0.iter().filter(move |(_, kind)| *kind == wanted).map(|(path, _)| path)
    }

    /// Forgets the files that were read after all.
    pub fn remove(&mut self, read: &HashSet<PathBuf>) {
        self.0.retain(|(path, _)| !read.contains(path));
    }

    /// Returns a summary such as `3 other files skipped (2 pictures, 1 hidden)`. Files in `stored` are not counted.
    pub fn summary(&self, stored: &HashSet<&String>) -> Option<String> {
        let mut counts = BTreeMap::<SkippedKind, usize>::new();
        for (_, kind) in self.0.iter().filter(|(it, _)| !stored.contains(&it.display().to_string()))
        {
            *counts.entry(*kind).or_default() += 1;
        }

        let all = format!("{} skipped", counted(counts.values().sum::<usize>(), "other file"));
        let kinds: Vec<_> = counts.iter().map(|(kind, count)| kind.counted(*count)).collect();
        match counts.first_key_value()? {
            (SkippedKind::Other, _) => Some(all),
            _ => Some(format!("{all} ({})", kinds.join(", "))),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn unfinished_files_are_told_by_their_names() {
        let is_unfinished = |name| SkippedKind::of(Path::new(name)) == SkippedKind::Unfinished;
        for name in [
            "a.mkv.part",
            "a.mkv.!qB",
            "a.mkv.partial~",
            "~syncthing~a.mp4.tmp",
            "Jam [zY9].f136.mp4",
            "Jam.f251-drc.webm",
            "Jam [zY9].fhls-720p.mp4",
            "Jam [zY9].temp.mp4",
            "Jam.mp4.part-Frag12",
        ] {
            assert!(is_unfinished(name), "{name}");
        }
        for name in [
            "Jet.f16.mp4",
            "Gala.f2024.mkv",
            "Truck.f350 review.mp4",
            "Race.f1.mp4",
            "Oven.temp.mp4",
            "Jam [zY9].final.mp4",
            "a.part2.mkv",
        ] {
            assert!(!is_unfinished(name), "{name}");
        }
    }

    #[test]
    fn the_summary_counts_by_kind_what_was_not_stored() {
        let mut skipped = SkippedFiles::default();
        for name in ["a.jpg", "b.HEIC", "poster.jpg", "c.part", "notes.txt"] {
            skipped.add(name.into(), SkippedKind::of(Path::new(name)));
        }
        assert_eq!(
            skipped.summary(&[&"poster.jpg".to_owned()].into()).as_deref(),
            Some("4 other files skipped (1 unfinished, 2 pictures, 1 of another kind)")
        );
    }
}
