//! Folders of media files that the scripts in `tests/fixtures` make with ffmpeg. They are kept between runs.

use std::{fs, path::PathBuf};

use crate::{
    claim::Claim,
    hash::sha256_of,
    program::{bare, build_dir, run},
    repo,
};

/// Returns the folder with files as people bring them.
#[must_use]
pub fn everyday() -> PathBuf {
    made_by("everyday")
}

/// Returns a small collection, with the folders `derived` and `malformed`.
#[must_use]
pub fn collection() -> PathBuf {
    made_by("collection")
}

/// Runs a script in a new folder, unless this version of it has run already.
fn made_by(name: &str) -> PathBuf {
    let script = repo::root().join(format!("tests/fixtures/{name}.sh"));
    let version = sha256_of(&fs::read(&script).expect("the script is readable"));
    let folder = build_dir().with_file_name("tmp").join(format!("{name}-{}", &version[..12]));

    let _claim = Claim::wait_for(&format!("{name} files"));
    if !folder.exists() {
        let partial = folder.with_extension(std::process::id().to_string());
        fs::create_dir_all(&partial).expect("the folder is created");
        run(bare("bash").arg(script).current_dir(&partial)).ok();
        fs::rename(&partial, &folder).expect("the folder is renamed");
    }
    folder
}
