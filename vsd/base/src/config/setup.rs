//! What a data directory remembers of how its node was last started. A forgotten flag must not give a
//! node that stores videos on another disk, or without its key.

use std::{
    fs,
    io::ErrorKind,
    os::unix::fs::MetadataExt,
    path::{Path, PathBuf},
};

use nix::unistd::geteuid;
use serde::{Deserialize, Serialize};
use vs_core::{
    error::{ErrorCode, Failure},
    text::shell_quote_path,
};

use crate::files::{data_dir_error, write_secret};

const FILE: &str = "setup.toml";
const HEADER: &str = "# How this node was last started. Delete this file to forget that.\n";

/// The content of `setup.toml`.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct RememberedSetup {
    /// The configuration file, which commands without `--config` use. One in the data directory has a
    /// relative path, so that it moves along.
    pub config: Option<PathBuf>,
    /// The value of `storage.dirs`.
    pub chunk_dirs: Vec<PathBuf>,
    /// Whether the node encrypted its chunks.
    pub encrypts: bool,
}

impl RememberedSetup {
    /// Returns the file that holds the setup of a data directory.
    #[must_use]
    pub fn path(data_dir: &Path) -> PathBuf {
        data_dir.join(FILE)
    }

    /// Reads the setup of a data directory. One that is missing or belongs to another user has none.
    ///
    /// # Errors
    /// When the file is damaged.
    pub fn read(data_dir: &Path) -> Result<Self, Failure> {
        let path = Self::path(data_dir);
        let damaged = |why: &str| {
            Failure::new(ErrorCode::Config, format!("cannot read {}", path.display()))
                .because(why)
                .hint(format!(
                    "run `rm {}`, and start the node with its `--config FILE`, if it has one",
                    shell_quote_path(&path)
                ))
        };

        match fs::read_to_string(&path) {
            Ok(text) => toml::from_str(&text).map_err(|error| damaged(error.message())),
            Err(error) => match error.kind() {
                ErrorKind::NotFound | ErrorKind::NotADirectory | ErrorKind::PermissionDenied => {
                    Ok(Self::default())
                }
                _ => Err(damaged(&error.to_string())),
            },
        }
    }

    /// Replaces the setup of a data directory, unless it is the same.
    ///
    /// # Errors
    /// When the file cannot be written.
    pub fn write(&self, data_dir: &Path) -> Result<(), Failure> {
        if Self::read(data_dir).is_ok_and(|known| known == *self) {
            return Ok(());
        }
        toml::to_string(self)
            .map_err(std::io::Error::other)
            .and_then(|values| write_secret(data_dir, FILE, &format!("{HEADER}{values}")))
            .map_err(|error| data_dir_error(data_dir, &error))
    }

    /// Returns the configuration file of a data directory. Root gets only a file of its own, since a
    /// configuration names programs to run, and the node's user can write both files.
    ///
    /// # Errors
    /// When the setup is damaged, or the caller is root and the file is another user's.
    pub fn config_of(data_dir: &Path) -> Result<Option<PathBuf>, Failure> {
        let Some(file) = Self::read(data_dir)?.config else { return Ok(None) };
        let file = data_dir.join(file);
        if geteuid().is_root() && fs::metadata(&file).is_ok_and(|file| file.uid() != 0) {
            let what =
                format!("the node's configuration {} belongs to another user", file.display());
            return Err(Failure::new(ErrorCode::Config, what)
                .because("it can name programs to run, so root does not use it unasked")
                .hint(format!("if you trust it, add `--config {}`", shell_quote_path(&file))));
        }
        Ok(Some(file))
    }
}
