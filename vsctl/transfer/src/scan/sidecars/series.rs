//! Finds the folder of a series, which has its `tvshow.nfo` and its pictures.

use std::path::{Path, PathBuf};

use vs_core::text::fold;
use vs_library::naming::{Naming, VideoKind, season_of_folder};

pub(crate) const SERIES_NFO: &str = "tvshow.nfo";
/// An episode is at most so many folders deep: `Coast/Season 1/Coast.S01E01.1080p/FILE`.
const DEPTH_MAX: usize = 3;

/// `None` for a video that is no episode, or whose series has no folder of its own.
pub(crate) fn series_folder(video: &Path, naming: &Naming) -> Option<PathBuf> {
    // A `tvshow.nfo` further up may be that of another series.
    let with_nfo = || {
        let nearest = folders_above(video).find(|folder| !is_season(folder));
        nearest.filter(|folder| folder.join(SERIES_NFO).is_file())
    };

    match naming.kind {
        VideoKind::Episode => with_nfo().or_else(|| folder_named(video, naming.series.as_ref()?)),
        // Its own `.nfo` may say that it is an episode.
        VideoKind::Clip => with_nfo(),
        VideoKind::Film | VideoKind::Extra => None,
    }
}

/// The folder above a video that has the name of this series or film, with or without a year or an id.
pub(crate) fn folder_named(video: &Path, name: &str) -> Option<PathBuf> {
    let name = fold(name.split(" (").next()?);
    folders_above(video).take(DEPTH_MAX).find(|folder| {
        let own = fold(&name_of(folder));
        let rest = own.strip_prefix(&name);
        rest.is_some_and(|it| it.is_empty() || it.trim_start().starts_with(['(', '[', '{']))
    })
}

fn folders_above(video: &Path) -> impl Iterator<Item = PathBuf> {
    std::iter::successors(video.parent().map(Path::to_owned), |folder| Some(above(folder)))
}

pub(crate) fn is_season(folder: &Path) -> bool {
    season_of_folder(&name_of(folder)).is_some()
}

/// Returns the parent of `folder`. A relative path stays relative, so that it matches the paths found by the folder scan.
fn above(folder: &Path) -> PathBuf {
    match folder.parent() {
        Some(parent) if folder.file_name().is_some() => parent.to_owned(),
        _ => folder.join(".."),
    }
}

fn name_of(folder: &Path) -> String {
    let named = folder
        .file_name()
        .map(PathBuf::from)
        .or_else(|| Path::new(".").join(folder).canonicalize().ok());
    named.unwrap_or_default().file_name().unwrap_or_default().to_string_lossy().into_owned()
}
