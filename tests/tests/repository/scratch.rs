//! A temporary git repository, in which the project's scripts are tried.

use std::{
    env, fs,
    os::unix::fs::PermissionsExt,
    path::{Path, PathBuf},
    process::Command,
};

use tempfile::TempDir;
use vs_tests::{
    program::{bare, run},
    repo,
};

pub(super) struct Checkout(TempDir);

impl Checkout {
    /// Takes the name and the text of each file. The files are not committed.
    pub(super) fn with(files: &[(&str, &str)]) -> Self {
        let checkout = Self(TempDir::with_prefix("vs test ").expect("a folder is created"));
        run(bare("git").arg("init").arg(checkout.0.path())).ok();

        for (name, text) in files {
            let path = checkout.path(name);
            fs::create_dir_all(path.parent().expect("it is in a folder")).expect("it is created");
            if text.starts_with("#!") {
                write_script(&path, text);
            } else {
                fs::write(path, text).expect("it is written");
            }
        }
        checkout
    }

    pub(super) fn path(&self, name: &str) -> PathBuf {
        self.0.path().join(name)
    }

    /// Returns a command that runs one of the project's own scripts in this checkout.
    pub(super) fn script(&self, name: &str) -> Command {
        let mut command = bare(repo::root().join(name));
        // The linters are kept in the user's cache.
        command.envs(env::vars_os().filter(|(name, _)| name == "HOME" || name == "XDG_CACHE_HOME"));
        command.current_dir(self.0.path());
        command
    }
}

pub(super) fn write_script(path: &Path, text: &str) {
    fs::write(path, text).expect("the script is written");
    fs::set_permissions(path, fs::Permissions::from_mode(0o755)).expect("the mode is set");
}
