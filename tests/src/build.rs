//! Makes sure that tests run the programs of the current sources.
//!
//! Cargo builds a program only for the tests of its own package, so under `cargo test` these tests
//! would find an old `vsd`, or none. They therefore have cargo build the programs first. `make test`
//! has built them already, and says so with `VS_PROGRAMS_BUILT`.

use std::{
    env,
    ffi::OsStr,
    path::{Path, PathBuf},
    process::Command,
    sync::LazyLock,
};

use crate::repo;

/// Returns the folder with the three programs, which are up to date.
///
/// # Panics
/// When they cannot be built.
#[must_use]
pub fn build_dir() -> PathBuf {
    static FOLDER: LazyLock<PathBuf> = LazyLock::new(|| {
        let own = env::current_exe().expect("a test has a path");
        let folder = own.ancestors().nth(5).expect("tests are in `build/PACKAGE/HASH/out`");

        let is_built = env::var_os("VS_PROGRAMS_BUILT").is_some();
        if !is_built && let Some(cargo) = env::var_os("CARGO") {
            build_programs(&cargo, folder);
        }
        folder.to_owned()
    });
    FOLDER.clone()
}

fn build_programs(cargo: &OsStr, folder: &Path) {
    // Each profile builds into the folder of its name, except that `test` uses `debug`.
    let name = folder.file_name().expect("the folder has a name");
    let profile = if name == "debug" { OsStr::new("test") } else { name };

    let mut command = Command::new(cargo);
    command.current_dir(repo::root()).args(["build-programs", "--profile"]).arg(profile);
    command.arg("--target-dir").arg(folder.parent().expect("it is in the target folder"));

    // Cargo has described this crate in variables. Some build scripts watch them, and would run
    // again.
    for (name, _) in env::vars_os() {
        let text = name.to_string_lossy();
        if text.starts_with("CARGO_PKG_") || text.starts_with("CARGO_MANIFEST_") {
            command.env_remove(&name);
        }
    }

    let status = command.status().expect("cargo starts");
    assert!(status.success(), "the programs cannot be built: {command:?}");
}
