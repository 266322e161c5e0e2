//! Gives a data directory new metadata, in place of what is missing, damaged or old there.
//!
//! The new metadata is built beside the old, which is then renamed and never deleted. An attempt that
//! was interrupted can be repeated.

use std::{
    fs::{self, File},
    io::ErrorKind,
    path::{Path, PathBuf},
};

use nix::fcntl::Flock;
use vs_core::error::{ErrorCode, Failure};
use vsd_base::files::{create_dir_synced, data_dir_error};
use vsd_core_cluster::journal::format::JournalOwner;
use vsd_meta::raft::offline::{LoadedSnapshot, OwnDisks};

use super::data_dir::{self, NodeIdentity, RECOVERING, set_aside, write_identity};
use crate::journal::{
    key_files::{self, KeyFiles},
    recovery_mark,
    survey::DiskSurvey,
};

/// A locked data directory whose metadata is being replaced.
#[derive(Debug)]
pub struct Replacement {
    root: PathBuf,
    _lock: Flock<File>,
}

impl Replacement {
    /// Refuses a data directory that belongs to another node than the disks, or to none.
    pub fn check(root: &Path, disks: &OwnDisks) -> Result<(), Failure> {
        let refusal = |what: String| {
            Failure::new(ErrorCode::DataDir, what)
                .because("nothing was changed")
                .hint("specify an empty or new directory with `--data-dir DIR`")
        };

        if let Ok(NodeIdentity { cluster, node, .. }) = data_dir::load_identity(root)
            && disks.owner != (JournalOwner { cluster, node })
        {
            return Err(refusal(format!(
                "{} holds {node} of cluster {}, but the disks belong to {} of cluster {}",
                root.display(),
                cluster.short(),
                disks.owner.node,
                disks.owner.cluster.short()
            )));
        }

        let traces = ["node.toml", "meta/raft", "meta/state", "chunks/dir.toml"];
        let was_node = traces.iter().any(|trace| root.join(trace).exists());
        if !was_node && data_dir::ensure_empty(root).is_err() {
            return Err(refusal(format!("{} is not a vsd data directory", root.display())));
        }
        Ok(())
    }

    /// Locks the directory, which is created if it does not exist.
    pub fn begin(root: &Path, who: &str) -> Result<Self, Failure> {
        create_dir_synced(root).map_err(|error| data_dir_error(root, &error))?;
        let replacement = Self { root: root.to_owned(), _lock: data_dir::lock(root, who)? };

        match fs::remove_dir_all(replacement.staging_dir()) {
            Err(error) if error.kind() != ErrorKind::NotFound => Err(data_dir_error(root, &error)),
            _ => Ok(replacement),
        }
    }

    /// Returns the folder in which the new metadata is to be built.
    pub fn staging_dir(&self) -> PathBuf {
        self.root.join(RECOVERING)
    }

    /// Puts the new metadata in place. Returns where the old one is now, if there was any.
    pub fn finish(
        self,
        loaded: LoadedSnapshot,
        keys: &KeyFiles,
        disks: &DiskSurvey,
    ) -> Result<Option<PathBuf>, Failure> {
        recovery_mark::write(&self.staging_dir(), disks)?;

        // The metadata comes last, so that the node cannot start without its keys.
        let root = &self.root;
        write_identity(root, &NodeIdentity::of_member(loaded))?;
        key_files::restore(keys, root)?;

        let swap = || {
            create_dir_synced(&root.join("meta"))?;
            let old = set_aside(root, "meta.before-recovery")?;
            fs::rename(self.staging_dir(), root.join("meta"))?;
            data_dir::restrict_metadata(root);
            File::open(root)?.sync_all()?;
            Ok(old)
        };
        swap().map_err(|error| data_dir_error(root, &error))
    }
}

impl Drop for Replacement {
    fn drop(&mut self) {
        // The folder is gone after a success. The next attempt removes what stays here.
        let _ = fs::remove_dir_all(self.staging_dir());
    }
}
