//! Files that root creates in a node's directories go to the user that the node runs as.

use std::{
    fs, io,
    os::unix::fs::{MetadataExt, lchown},
    path::{Path, PathBuf},
};

use nix::{
    errno::Errno,
    unistd::{AccessFlags, User, access, geteuid},
};
use vs_client::cli::marker::NodeMarker;
use vs_core::error::{ErrorCode, Failure};
use vsd_base::config::Config;

/// Changes the owner when it is dropped, however the command ends.
#[derive(Debug)]
pub(super) struct FileOwner {
    uid: u32,
    gid: u32,
    /// Whether files of other users than root are given away too.
    takes_all_files: bool,
    data_dir: PathBuf,
    chunk_dirs: Vec<PathBuf>,
    marker_dir: PathBuf,
}

impl FileOwner {
    /// The owner of the data directory; none unless root works in that of another user.
    pub(super) fn of_data_dir(config: &Config) -> Option<Self> {
        let dir = fs::metadata(&config.node.data_dir).ok()?;
        Self::new(config, dir.uid(), dir.gid())
    }

    /// The user with this name; none unless root works for another user.
    pub(super) fn named(config: &Config, name: &str) -> Result<Option<Self>, Failure> {
        let user = User::from_name(name).ok().flatten().ok_or_else(|| {
            Failure::new(ErrorCode::Config, format!("user {name} not found"))
                .hint(format!("sudo useradd --system {name}"))
        })?;
        if !geteuid().is_root() && geteuid() != user.uid {
            return Err(Failure::new(
                ErrorCode::Denied,
                format!("only root can change file ownership to {name}"),
            )
            .hint(format!("sudo vsd init --user {name}")));
        }
        Ok(Self::new(config, user.uid.as_raw(), user.gid.as_raw()))
    }

    /// The named user, or else the owner of the data directory, or else that of the chunks.
    pub(super) fn of_recovered_node(
        config: &Config,
        name: Option<&str>,
    ) -> Result<Option<Self>, Failure> {
        if let Some(name) = name {
            // On a new system, the user of vsd may have another number than the files on the disks.
            let mut owner = Self::named(config, name)?;
            owner.iter_mut().for_each(|owner| owner.takes_all_files = true);
            return Ok(owner);
        }

        let of_chunks =
            config.chunk_dirs().into_iter().find_map(|dir| fs::metadata(dir.join("dir.toml")).ok());
        Ok(Self::of_data_dir(config)
            .or_else(|| Self::new(config, of_chunks.as_ref()?.uid(), of_chunks.as_ref()?.gid())))
    }

    fn new(config: &Config, uid: u32, gid: u32) -> Option<Self> {
        (geteuid().is_root() && uid != 0).then(|| Self {
            uid,
            gid,
            takes_all_files: false,
            data_dir: config.node.data_dir.clone(),
            chunk_dirs: config.chunk_dirs(),
            marker_dir: config.node.marker_dir.clone(),
        })
    }

    /// Gives away a directory and what root owns in it. Links in it are not followed.
    fn give(&self, path: &Path) -> io::Result<()> {
        let file = fs::symlink_metadata(path)?;
        if file.uid() == 0 || self.takes_all_files {
            lchown(path, Some(self.uid), Some(self.gid))?;
        }
        if file.is_dir() { entries(path).try_for_each(|entry| self.give(&entry)) } else { Ok(()) }
    }
}

impl Drop for FileOwner {
    fn drop(&mut self) {
        // a mistyped path must not give other files away
        if !self.data_dir.join("node.toml").exists() {
            return;
        }

        let chunk_dirs = self
            .chunk_dirs
            .iter()
            .filter(|dir| dir.join("dir.toml").exists() || entries(dir).count() == 0);
        let markers = Some(&self.marker_dir)
            .filter(|dir| entries(dir).all(|file| NodeMarker::read(&file).is_some()));

        for dir in chunk_dirs.chain(markers).chain([&self.data_dir]).flat_map(fs::canonicalize) {
            if let Err(error) = self.give(&dir) {
                eprintln!(
                    "warning: {error}; run `chown -R {}:{} {}`",
                    self.uid,
                    self.gid,
                    dir.display()
                );
            }
        }
    }
}

/// Refuses a data directory that belongs to another user, and that this one may not write to.
pub(super) fn check_access(data_dir: &Path) -> Result<(), Failure> {
    let Ok(owner) = fs::metadata(data_dir).map(|dir| dir.uid()) else { return Ok(()) };
    let user = geteuid().as_raw();
    if owner == user
        || access(data_dir, AccessFlags::R_OK | AccessFlags::W_OK | AccessFlags::X_OK)
            != Err(Errno::EACCES)
    {
        return Ok(());
    }

    Err(Failure::new(
        ErrorCode::DataDir,
        format!("cannot use {}: permission denied", data_dir.display()),
    )
    .because(format!("it belongs to uid {owner}, and vsd runs as uid {user}"))
    .hint(format!(
        "run vsd as uid {owner}; or, if that user does not need it, `sudo chown -R {user} DIR`"
    )))
}

fn entries(dir: &Path) -> impl Iterator<Item = PathBuf> {
    let all = fs::read_dir(dir).into_iter().flatten().flatten();
    all.filter(|entry| entry.file_name() != "lost+found").map(|entry| entry.path())
}
