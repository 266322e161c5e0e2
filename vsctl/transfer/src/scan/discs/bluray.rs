//! Finds the film among the clips in `BDMV/STREAM` of a Blu-ray.
//!
//! Camcorders write the same folders, and each of their clips is a recording. Their files have
//! shorter names, `INDEX.BDM` and `00001.MTS`, so they are never taken for a Blu-ray.

use std::{
    cmp::Reverse,
    fs,
    path::{Path, PathBuf},
};

use vs_library::files::kinds::is_hidden;

const CLIP_EXTENSION: &str = "m2ts";

/// The clips in this folder, the largest first. Empty unless it is the `STREAM` of a Blu-ray.
pub(crate) fn clips(folder: &Path) -> Vec<PathBuf> {
    let is_on_disc = folder.ends_with("BDMV/STREAM")
        && !folder.ends_with("AVCHD/BDMV/STREAM")
        && folder.with_file_name("index.bdmv").is_file();
    let entries = is_on_disc.then(|| fs::read_dir(folder).ok()).flatten();

    let mut clips: Vec<_> = entries.into_iter().flatten().flatten().map(|it| it.path()).collect();
    clips
        .retain(|path| path.extension().is_some_and(|it| it == CLIP_EXTENSION) && !is_hidden(path));
    clips.sort_by_cached_key(|path| {
        (Reverse(path.metadata().map_or(0, |it| it.len())), path.clone())
    });
    clips
}

/// What a video is named after, and what its other files lie beside: the folder `BDMV` for the film of
/// a Blu-ray, and otherwise its own file.
pub(crate) fn place_of(video: &Path) -> &Path {
    let is_film = |folder: &&Path| clips(folder).first().is_some_and(|film| film == video);
    video.parent().filter(is_film).and_then(Path::parent).unwrap_or(video)
}
