//! The disks that `vsd init --disk` gives a new node.

use std::{
    io::{self, IsTerminal},
    path::PathBuf,
};

use clap::Args;
use vs_core::{
    error::{ErrorCode, Failure},
    text::shell_quote_path,
};
use vsd_base::config::{Config, DiskRecord};
use vsd_cluster::disk_changes::new_dir::{NewDir, is_on_system_disk};
use vsd_store::storage::topology::Topology;

use super::new_chunk_dirs::confirm_system_disk;

#[derive(Debug, Args)]
pub(super) struct DiskArgs {
    /// Keep videos on the disk that is mounted here; repeatable
    #[arg(long = "disk", value_name = "DIR")]
    disks: Vec<PathBuf>,
    /// Keep each video on two of those disks
    #[arg(long, requires = "disks")]
    mirror: bool,
}

impl DiskArgs {
    pub(super) fn is_given(&self) -> bool {
        !self.disks.is_empty()
    }

    /// Returns the configuration with these disks. Nothing is changed yet.
    pub(super) fn apply_to(&self, config: Config) -> Result<Config, Failure> {
        if !self.is_given() {
            return Ok(config);
        }
        let contradicts_copies = self.mirror && config.storage.copies != 2;
        let copies_place =
            if contradicts_copies { config.disks.copies_place.as_ref() } else { None };
        if let Some(place) = config.disks.dirs_place.as_ref().or(copies_place) {
            return Err(Failure::new(
                ErrorCode::Config,
                format!("this node's disks are set by {place}"),
            )
            .hint("remove that setting, or leave out `--disk` and `--mirror`"));
        }

        let dirs = self.disks.iter().map(|folder| Ok(NewDir::within(folder)?.path));
        let dirs = dirs.collect::<Result<_, Failure>>()?;
        let config = config.with_disks(DiskRecord {
            dirs,
            copies: if self.mirror { 2 } else { 0 },
            ..Default::default()
        });
        config.check()?;

        let topology = Topology::detect(&config.storage, &config.storage.dirs)?;
        if self.mirror && topology.staying_disks() < 2 {
            let mut failure = Failure::new(ErrorCode::Config, "a mirror needs two disks");
            for (folder, place) in self.disks.iter().zip(&topology.places) {
                failure =
                    failure.because(format!("{} is on {}", folder.display(), place.devices.name()));
            }
            return Err(failure
                .because("both copies would be lost with that disk; nothing was changed")
                .hint("mount another disk and name it with `--disk`, or leave out `--mirror`"));
        }
        Ok(config)
    }

    /// Returns the directories to make, after asking about each on the system's disk.
    pub(super) fn confirm(&self) -> Result<Vec<NewDir>, Failure> {
        let dirs = self
            .disks
            .iter()
            .map(|folder| NewDir::within(folder))
            .collect::<Result<Vec<_>, _>>()?;
        for dir in dirs.iter().filter(|dir| !dir.path.exists() && is_on_system_disk(&dir.folder)) {
            if !io::stdin().is_terminal() {
                let what = format!("{} is on the system's disk", dir.folder.display());
                return Err(Failure::new(ErrorCode::NotConfirmed, what)
                    .because("its own may not be mounted; nothing was changed")
                    .hint(format!(
                        "mount it, or accept that with `mkdir {}`",
                        shell_quote_path(&dir.path)
                    )));
            }
            confirm_system_disk(&dir.path)?;
        }
        Ok(dirs)
    }
}
