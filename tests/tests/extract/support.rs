//! Runs `vsd extract`, and looks at what it has written.

use std::{
    collections::BTreeSet,
    path::{Path, PathBuf},
};

use vs_tests::{Output, files_below, program, sha256, storage::Video};

/// The exit code of a run that has left something out.
pub(super) const PARTIAL: i32 = 9;

/// Extracts these directories into `to`.
pub(crate) fn extract(dirs: &[PathBuf], to: &Path, flags: &[&str]) -> Output {
    let mut command = program::bare(program::path("vsd"));
    program::run(command.arg("extract").args(dirs).arg("--to").arg(to).args(flags))
}

/// Lists the files below a folder, which may not exist, in order.
pub(crate) fn files_in(folder: &Path) -> Vec<PathBuf> {
    let mut files = files_below(folder);
    files.sort();
    files
}

/// Returns the SHA-256 of each file below a folder.
pub(crate) fn checksums_in(folder: &Path) -> BTreeSet<String> {
    files_in(folder).iter().map(|file| sha256(file)).collect()
}

/// Whether some file below the folder has the bytes that were uploaded.
pub(crate) fn has_video(folder: &Path, video: &Video) -> bool {
    checksums_in(folder).contains(&sha256(&video.path))
}
