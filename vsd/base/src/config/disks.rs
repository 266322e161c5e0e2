//! The disks that `vsd init --disk` and `vsctl disk` have given a node, as its data directory records them.
//!
//! The record supplies `storage.dirs`, `storage.drain_dirs` and `storage.copies`, unless a file, a variable or a
//! flag sets them.

use std::{
    fs,
    io::{self, ErrorKind},
    path::{Path, PathBuf, absolute},
};

use serde::{Deserialize, Serialize};
use uuid::Uuid;
use vs_core::error::{ErrorCode, Failure};

use crate::files::{data_dir_error, write_secret};

const FILE: &str = "disks.toml";
const HEADER: &str =
    "# The disks of this node. Change them with `vsctl disk`, or here while the node is stopped.\n";

/// The content of `disks.toml`. In the file, a path within the data directory is relative, so that it moves along.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct DiskRecord {
    pub dirs: Vec<PathBuf>,
    pub copies: u8,
    pub drain_dirs: Vec<PathBuf>,
    /// Those of `drain_dirs` that the node removes once their chunks are elsewhere.
    pub leaving_dirs: Vec<PathBuf>,
    /// The keys of the directories that were removed. They stay out, wherever they turn up.
    pub removed_keys: Vec<Uuid>,
}

/// Where a node's disks are set.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct DiskSources {
    pub record: DiskRecord,
    /// The file and line, variable or flag that lists the directories in place of the record.
    pub dirs_place: Option<String>,
    /// The same for the number of copies.
    pub copies_place: Option<String>,
}

impl DiskRecord {
    /// Returns the file that holds the record of a data directory.
    #[must_use]
    pub fn path(data_dir: &Path) -> PathBuf {
        data_dir.join(FILE)
    }

    /// Reads the record of a data directory. One that is missing or belongs to another user has none.
    ///
    /// # Errors
    /// When the file is damaged.
    pub fn read(data_dir: &Path) -> Result<Self, Failure> {
        let path = Self::path(data_dir);
        let damaged = |why: &str| {
            Failure::new(ErrorCode::Config, format!("cannot read {}", path.display()))
                .because(why)
                .hint("correct it, or replace it with lines such as: dirs = [\"/mnt/a/vstack\"], and copies = 2 for a mirror")
        };

        let text = match fs::read_to_string(&path) {
            Ok(text) => text,
            Err(error) => match error.kind() {
                ErrorKind::NotFound | ErrorKind::NotADirectory | ErrorKind::PermissionDenied => {
                    return Ok(Self::default());
                }
                _ => return Err(damaged(&error.to_string())),
            },
        };
        let record: Self = toml::from_str(&text).map_err(|error| damaged(error.message()))?;

        let root = absolute(data_dir).map_err(|error| data_dir_error(data_dir, &error))?;
        Ok(record.with_paths(|path| root.join(path)))
    }

    /// Replaces the record of a data directory, durably.
    ///
    /// # Errors
    /// When the file cannot be written.
    pub fn write(&self, data_dir: &Path) -> Result<(), Failure> {
        let written = absolute(data_dir).and_then(|root| {
            let movable =
                self.with_paths(|path| path.strip_prefix(&root).unwrap_or(path).to_owned());
            let values = toml::to_string(&movable).map_err(io::Error::other)?;
            write_secret(data_dir, FILE, &format!("{HEADER}{values}"))
        });
        written.map_err(|error| data_dir_error(&Self::path(data_dir), &error))
    }

    /// Takes a directory out of all lists.
    pub fn unlist(&mut self, dir: &Path) {
        self.dirs.retain(|listed| listed != dir);
        self.stop_draining(dir);
    }

    pub fn stop_draining(&mut self, dir: &Path) {
        self.drain_dirs.retain(|listed| listed != dir);
        self.leaving_dirs.retain(|listed| listed != dir);
    }

    fn with_paths(&self, convert: impl Fn(&Path) -> PathBuf) -> Self {
        let convert_all = |paths: &[PathBuf]| paths.iter().map(|path| convert(path)).collect();
        Self {
            dirs: convert_all(&self.dirs),
            drain_dirs: convert_all(&self.drain_dirs),
            leaving_dirs: convert_all(&self.leaving_dirs),
            ..self.clone()
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_directory_within_the_data_directory_moves_along() {
        let folder = tempfile::tempdir().expect("a folder");
        let [old, new] = ["old", "new"].map(|name| folder.path().join(name));
        let disk = PathBuf::from("/mnt/a/vstack");
        fs::create_dir(&old).expect("created");

        let record =
            DiskRecord { dirs: vec![old.join("chunks"), disk.clone()], ..Default::default() };
        record.write(&old).expect("written");
        fs::rename(&old, &new).expect("moved");

        assert_eq!(DiskRecord::read(&new).expect("intact").dirs, [new.join("chunks"), disk]);
    }
}
