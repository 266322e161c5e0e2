//! The files in a folder that are not uploaded, by their kind.

use std::{
    collections::{BTreeMap, HashSet},
    path::{Path, PathBuf},
};

use vs_core::{
    error::{ErrorCode, Failure},
    text::{counted, sanitize},
};
use vs_library::files::{
    kinds::{SkippedKind, has_audio_extension},
    litter::is_litter_name,
};

use super::{content::is_media, discs::dvd::may_be_bluray_image};

/// The most skipped files that are named.
const NAMED_MAX: usize = 10;

#[derive(Debug, Default)]
pub struct SkippedFiles {
    files: Vec<(PathBuf, SkippedKind)>,
    /// The files of these folders are counted, but nobody misses them.
    litter_folders: HashSet<PathBuf>,
}

impl SkippedFiles {
    pub fn add(&mut self, path: PathBuf, kind: SkippedKind) {
        self.files.push((path, kind));
    }

    pub(super) fn add_litter_folder(&mut self, folder: PathBuf) {
        self.litter_folders.insert(folder);
    }

    pub fn is_empty(&self) -> bool {
        self.files.is_empty()
    }

    pub(crate) fn of_kind(&self, wanted: SkippedKind) -> impl Iterator<Item = &PathBuf> {
        self.files.iter().filter(move |(_, kind)| *kind == wanted).map(|(path, _)| path)
    }

    /// Forgets the files that were read after all.
    pub fn remove(&mut self, read: &HashSet<PathBuf>) {
        self.files.retain(|(path, _)| !read.contains(path));
    }

    /// Returns the lines that name the first of the files that a person may miss, and say how to keep them.
    pub fn names(&self) -> Vec<String> {
        let missed = Vec::from_iter(self.missed().map(|(path, _)| path));
        if missed.is_empty() {
            return Vec::new();
        }

        let mut lines =
            Vec::from_iter(first_names(&missed).iter().map(|name| format!("  skipped  {name}")));
        lines.push("  to keep skipped files too, add `--all-files`".to_owned());
        lines
    }

    /// Fails if one of the files has video in it, so that no script deletes the folder.
    pub fn check_no_video(&self) -> Result<(), Failure> {
        let has_video = |(path, kind): &&(PathBuf, SkippedKind)| {
            let has_bytes = || path.metadata().is_ok_and(|file| file.len() > 0);
            let is_unread = kind.rules_out_video() && !has_audio_extension(path);
            (is_unread && has_bytes() && is_media(path)) || may_be_bluray_image(path)
        };

        let videos = Vec::from_iter(self.missed().filter(has_video).map(|(path, _)| path));
        if videos.is_empty() {
            return Ok(());
        }

        let what = format!("skipped {} with video", counted(videos.len(), "file"));
        let failure = first_names(&videos)
            .into_iter()
            .fold(Failure::new(ErrorCode::Partial, what), Failure::because);
        Err(failure.hint(
            "keep such files with `--all-files`, or leave them out on purpose with `--exclude`",
        ))
    }

    /// Lists the files without the litter of operating systems.
    fn missed(&self) -> impl Iterator<Item = &(PathBuf, SkippedKind)> {
        let is_litter = |path: &Path| {
            is_litter_name(path)
                || path.parent().is_some_and(|folder| self.litter_folders.contains(folder))
        };
        self.files.iter().filter(move |(path, _)| !is_litter(path))
    }

    /// Returns a summary such as `3 other files skipped (2 pictures, 1 hidden)`. Files in `stored` are not counted.
    pub fn summary(&self, stored: &HashSet<&String>) -> Option<String> {
        let mut counts = BTreeMap::<SkippedKind, usize>::new();
        for (_, kind) in
            self.files.iter().filter(|(it, _)| !stored.contains(&it.display().to_string()))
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

fn first_names(paths: &[&PathBuf]) -> Vec<String> {
    let mut names = Vec::from_iter(
        paths.iter().take(NAMED_MAX).map(|path| sanitize(&path.display().to_string())),
    );
    names
        .extend((paths.len() > NAMED_MAX).then(|| format!("and {} more", paths.len() - NAMED_MAX)));
    names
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
            Some("4 other files skipped (1 unfinished, 2 pictures, 1 of other types)")
        );
    }
}
