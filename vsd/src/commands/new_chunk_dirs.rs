//! Creates the configured chunk directories of a new node.
//!
//! A missing directory may be on a disk that is not mounted. So no parent is created, and a directory on
//! the system's disk only with the user's consent.

use std::{
    io::{self, IsTerminal},
    path::{Path, PathBuf},
};

use vs_core::{
    error::{ErrorCode, Failure},
    text::shell_quote_path,
};
use vsd_base::{
    config::Config,
    files::{create_dir_synced, data_dir_error},
};
use vsd_cluster::disk_changes::new_dir::is_on_system_disk;

/// The directories of `storage.dirs` that do not exist.
#[derive(Debug, Default)]
pub(super) struct NewChunkDirs {
    to_create: Vec<PathBuf>,
    /// Those that are left to the user, each with the reason.
    left: Vec<(PathBuf, &'static str)>,
}

impl NewChunkDirs {
    /// Decides which directories to create, and asks in a terminal. Nothing is changed yet.
    pub(super) fn plan(config: &Config) -> Result<Self, Failure> {
        let mut plan = Self::default();
        for dir in config.storage.dirs.iter().filter(|dir| !dir.exists()).cloned() {
            let parent = dir.parent().unwrap_or(&dir);
            if parent == config.node.data_dir {
                plan.to_create.push(dir);
            } else if !parent.is_dir() {
                plan.left.push((dir, "its parent folder is missing"));
            } else if !is_on_system_disk(parent) {
                plan.to_create.push(dir);
            } else if io::stdin().is_terminal() {
                confirm_system_disk(&dir)?;
                plan.to_create.push(dir);
            } else {
                plan.left.push((dir, "it would be on the system's disk"));
            }
        }
        Ok(plan)
    }

    pub(super) fn create(&self) -> Result<(), Failure> {
        let create =
            |dir: &PathBuf| create_dir_synced(dir).map_err(|error| data_dir_error(dir, &error));
        self.to_create.iter().try_for_each(create)
    }

    /// Returns a line for each directory that the user has to create, each after a line break.
    pub(super) fn remaining_steps(&self) -> String {
        let step = |(dir, why): &(PathBuf, &str)| {
            let dir = shell_quote_path(dir);
            format!(
                "\n! {dir} was not created, since {why}: mount its disk, and run `mkdir -p {dir}`"
            )
        };
        self.left.iter().map(step).collect()
    }
}

#[allow(clippy::print_stderr, reason = "a question for the user")]
pub(super) fn confirm_system_disk(dir: &Path) -> Result<(), Failure> {
    eprint!(
        "{} would be on the system's disk; its own may not be mounted. Create it? [y/N] ",
        dir.display()
    );
    let mut answer = String::new();
    let is_confirmed = io::stdin().read_line(&mut answer).is_ok()
        && matches!(answer.trim().to_lowercase().as_str(), "y" | "yes");
    if is_confirmed {
        return Ok(());
    }

    Err(Failure::new(ErrorCode::NotConfirmed, format!("{} was not created", dir.display()))
        .because("nothing was changed")
        .hint("mount its disk, and run this command again"))
}
