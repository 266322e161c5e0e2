//! Files as people bring them: the collection's samples if there are any, and those of
//! `tests/fixtures/everyday.sh`.

use std::{
    fs,
    path::{Path, PathBuf},
    sync::OnceLock,
};

use super::collection;
use crate::{
    claim::Claim,
    hash::sha256_of,
    program::{bare, build_dir, run},
    repo,
};

/// The folder with the files. It is kept between runs.
#[must_use]
pub fn folder() -> &'static Path {
    static FOLDER: OnceLock<PathBuf> = OnceLock::new();
    FOLDER.get_or_init(|| {
        let of_collection = collection::find()
            .map(|folder| folder.join("everyday/make.sh"))
            .filter(|script| script.exists());
        let scripts: Vec<_> = of_collection
            .into_iter()
            .chain([repo::root().join("tests/fixtures/everyday.sh")])
            .collect();
        let recipe: Vec<_> = scripts
            .iter()
            .flat_map(|script| fs::read(script).expect("the script is readable"))
            .collect();
        let folder = build_dir()
            .with_file_name("tmp")
            .join(format!("everyday-{}", &sha256_of(&recipe)[..12]));

        let _claim = Claim::wait_for("everyday files");
        if !folder.exists() {
            let partial = folder.with_extension(std::process::id().to_string());
            fs::create_dir_all(&partial).expect("the folder is created");
            for script in scripts {
                run(bare("bash").arg(script).arg(".").current_dir(&partial)).ok();
            }
            fs::rename(&partial, &folder).expect("the folder is renamed");
        }
        folder
    })
}
