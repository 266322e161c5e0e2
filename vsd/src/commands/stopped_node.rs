//! What commands for a stopped node share: its directories, and how results are shown.

use std::{
    fs::File,
    io,
    path::{Path, PathBuf},
};

use clap::Args;
use nix::fcntl::Flock;
use serde::Serialize;
use uuid::Uuid;
use vs_core::{
    error::{ErrorCode, Failure},
    id::DirId,
};
use vsd_base::{
    config::{Config, ConfigSources, environment},
    system::wall_ms,
};
use vsd_cluster::join::data_dir;
use vsd_core_engine::storage::InspectError;
use vsd_store::storage::identity::{ClaimError, DirIdentity, FsckMarker, flock_dir};

use super::config_flags::{key_value, load_config, with_file_of_only_node};

/// A directory of superblocks that is this node's.
#[derive(Clone, Debug)]
pub(crate) struct ChunkDir {
    pub(crate) id: DirId,
    /// Tells it from another disk with the same path.
    pub(crate) key: Uuid,
    pub(crate) path: PathBuf,
}

/// The directories of a node.
#[derive(Debug, Default)]
pub(crate) struct ChunkDirs {
    pub(crate) dirs: Vec<ChunkDir>,
    /// Directories that are missing or of another node, and why.
    pub(crate) unusable: Vec<(PathBuf, String)>,
}

/// The directories of the node with this configuration.
pub(crate) fn chunk_dirs(config: &Config) -> Result<ChunkDirs, Failure> {
    let root = &config.node.data_dir;
    let owner = data_dir::load_identity(root)?;
    let mut found = ChunkDirs::default();
    for path in config.chunk_dirs() {
        match identify(&owner, &path) {
            Ok(None) => {}
            Ok(Some((id, key))) => found.dirs.push(ChunkDir { id, key, path }),
            Err(why) => found.unusable.push((path, why)),
        }
    }
    Ok(found)
}

/// Id and key of a directory, or why it is not used. None if it has no superblocks yet.
fn identify(owner: &data_dir::NodeIdentity, path: &Path) -> Result<Option<(DirId, Uuid)>, String> {
    match DirIdentity::read(path).map_err(|why| why.to_string())? {
        Some(identity) if (identity.cluster, identity.node) != (owner.cluster, owner.node) => {
            Err(format!("it belongs to {} of cluster {}", identity.node, identity.cluster))
        }
        Some(identity) => Ok(identity.dir.map(|dir| (dir, identity.key))),
        None if !path.is_dir() => Err("it does not exist".to_owned()),
        // from an earlier release, and not upgraded yet
        None => {
            owner.dir.zip(owner.dir_key).map(Some).ok_or_else(|| "it has no dir.toml".to_owned())
        }
    }
}

/// Locks a directory without changing anything in it.
pub(crate) fn lock_path(dir: &Path) -> Result<Flock<File>, Failure> {
    flock_dir(dir).map_err(|why| {
        let code =
            if matches!(why, ClaimError::InUse) { ErrorCode::Conflict } else { ErrorCode::DataDir };
        Failure::new(code, format!("cannot use {}", dir.display()))
            .because(why)
            .hint(format!("`fuser -v {}` shows which process is using it", dir.display()))
    })
}

pub(crate) fn lock_dir(dir: &ChunkDir) -> Result<Flock<File>, Failure> {
    lock_path(&dir.path)
}

/// Marks a directory as checked and sealed.
pub(crate) fn write_fsck_marker(dir: &ChunkDir) -> io::Result<()> {
    FsckMarker::new(dir.key, wall_ms()).write(&dir.path)
}

/// The failure for a superblock that cannot be inspected.
pub(crate) fn superblock_error(path: &Path, why: &InspectError) -> Failure {
    let code = match why {
        InspectError::Empty | InspectError::Damaged => ErrorCode::Integrity,
        InspectError::Newer(_) => ErrorCode::NotSupported,
        InspectError::Io(error) if error.kind() == io::ErrorKind::NotFound => ErrorCode::NotFound,
        InspectError::Io(_) => ErrorCode::LocalFile,
    };
    let failure =
        Failure::new(code, format!("{} cannot be inspected", path.display())).because(why);
    match why {
        InspectError::Newer(_) => {
            failure.hint("run the newer release; `vsd --version` shows the current one")
        }
        InspectError::Damaged => {
            failure.hint("stop the node and run `vsd fsck`: it lists what is lost")
        }
        InspectError::Empty | InspectError::Io(_) => failure,
    }
}

/// A result as one JSON document.
pub(crate) fn to_json(result: &impl Serialize) -> Result<String, Failure> {
    let text = serde_json::to_string_pretty(result);
    text.map(|text| text + "\n")
        .map_err(|error| Failure::new(ErrorCode::Internal, error.to_string()))
}

/// Formats rows under headings. Each heading comes with whether its column is aligned to the right.
pub(crate) fn format_table(headings: &[(&str, bool)], rows: &[Vec<String>]) -> String {
    let chars = |text: &str| text.chars().count();
    let width = |at: usize| {
        let cells = rows.iter().filter_map(|row| row.get(at)).map(|cell| chars(cell));
        cells.chain([chars(headings[at].0)]).max().unwrap_or(0)
    };
    let widths: Vec<_> = (0..headings.len()).map(width).collect();

    let heading: Vec<_> = headings.iter().map(|(name, _)| (*name).to_owned()).collect();
    let mut text = String::new();
    for row in std::iter::once(&heading).chain(rows) {
        let mut line = String::new();
        for ((cell, width), (_, right)) in row.iter().zip(&widths).zip(headings) {
            let gap = " ".repeat(width - chars(cell));
            let (before, after) = if *right { (&*gap, "") } else { ("", &*gap) };
            line.push_str(&format!("{before}{cell}{after}  "));
        }
        text.push_str(line.trim_end());
        text.push('\n');
    }
    text
}

/// A sequence for people: the superblock it was first written to, and its number there.
pub(crate) fn format_sequence(sequence: u64) -> String {
    format!("{}.{}", sequence >> 32, sequence & u64::from(u32::MAX))
}

#[derive(Debug, Args)]
pub(crate) struct NodeArgs {
    /// Configuration file of the node
    #[arg(long, value_name = "FILE", env = "VSD_CONFIG")]
    pub(crate) config: Option<PathBuf>,
    /// Data directory of the node
    #[arg(long, value_name = "DIR")]
    pub(crate) data_dir: Option<PathBuf>,
    /// Set any other configuration key
    #[arg(long = "set", value_name = "KEY=VALUE", value_parser = key_value)]
    pub(crate) set: Vec<(String, String)>,
}

impl NodeArgs {
    /// Loads the configuration, with these flags over the file and the environment.
    pub(crate) fn config(&self) -> Result<Config, Failure> {
        load_config(&self.sources())
    }

    /// Like [`Self::config`], for the node that a plain `vsd start` would start. A remembered file that
    /// cannot be used is left out, since the node must still be found and stopped.
    pub(crate) fn config_of_started(&self) -> Result<Config, Failure> {
        let mut sources = with_file_of_only_node(self.sources());
        load_config(&sources).or_else(|failure| {
            sources.file.get_or_insert_with(|| "/dev/null".into());
            load_config(&sources).map_err(|_| failure)
        })
    }

    fn sources(&self) -> ConfigSources {
        let dir = self.data_dir.as_ref().map(|dir| dir.to_string_lossy().into_owned());
        let mut overrides = self.set.clone();
        overrides.extend(dir.map(|dir| ("node.data_dir".to_owned(), dir)));
        ConfigSources { file: self.config.clone(), environment: environment(), overrides }
    }
}
