//! Names file systems and disks so that two processes can tell whether their paths share one.
//!
//! The names reveal nothing of the machine, and last until that restarts.

use std::{collections::BTreeSet, fs, os::unix::fs::MetadataExt, path::Path};

use vs_core::hash::Hash;

use super::block_device::{Mount, disks_of};

/// The file with the kernel's boot id, which differs between machines but is shared by the containers of one machine.
const BOOT_ID: &str = "/proc/sys/kernel/random/boot_id";
/// Among the names of a node, this says that it is on this machine. No disk has such a name.
const ON_THIS_MACHINE: &str = " machine";
/// This one says that one of its disks on this machine is not known.
const ON_UNKNOWN_DISK: &str = " unknown";

/// Returns a name that all processes of this machine share. It is the same on all machines that do not tell theirs.
#[must_use]
pub fn machine_name() -> String {
    Hash::of(&fs::read(BOOT_ID).unwrap_or_default()).short()
}

/// Whether a failing disk could take both a folder and the data of a node.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum DiskSharing {
    Separate,
    Unknown,
    Shared,
}

/// What a path fails together with.
#[derive(Clone, Debug, Default)]
pub struct FailureDomains {
    boot_id: String,
    /// The device number of its file system.
    file_system: String,
    /// The kernel's names of its disks, or the name of its ZFS pool.
    disks: BTreeSet<String>,
    /// It may be on any disk of this machine.
    is_unknown: bool,
}

impl FailureDomains {
    /// Finds the file system that has this path or would have it, and the disks beneath.
    #[must_use]
    pub fn of(path: &Path) -> Self {
        let path = std::path::absolute(path).unwrap_or_default();
        let existing =
            path.ancestors().find_map(|folder| Some((folder, fs::metadata(folder).ok()?)));
        let (Ok(boot_id), Some((folder, metadata))) = (fs::read_to_string(BOOT_ID), existing)
        else {
            return Self::default();
        };

        let disks = disks_of(folder);
        let is_unknown = match Mount::of(folder) {
            Some(mount) if mount.is_in_memory() || mount.is_on_network() => false,
            Some(mount) if mount.is_zfs() => true,
            _ => disks.is_empty(),
        };
        Self { boot_id, file_system: metadata.dev().to_string(), disks, is_unknown }
    }

    /// The names that a node reports for one of its directories.
    #[must_use]
    pub fn names(&self) -> Vec<String> {
        if self.boot_id.is_empty() {
            return Vec::new();
        }

        let mut names = Vec::from_iter(self.devices().map(|device| self.name_of(device)));
        names.push(self.name_of(ON_THIS_MACHINE));
        if self.is_unknown {
            names.push(self.name_of(ON_UNKNOWN_DISK));
        }
        names
    }

    /// Compares the path with a node that reports these names.
    #[must_use]
    pub fn sharing_with(&self, reported: &[String]) -> DiskSharing {
        let is_reported = |what: &str| reported.contains(&self.name_of(what));
        if self.devices().any(is_reported) {
            return DiskSharing::Shared;
        }

        let may_share = self.boot_id.is_empty()
            || (self.is_unknown && is_reported(ON_THIS_MACHINE))
            || (!self.disks.is_empty() && is_reported(ON_UNKNOWN_DISK));
        if may_share { DiskSharing::Unknown } else { DiskSharing::Separate }
    }

    fn devices(&self) -> impl Iterator<Item = &str> {
        std::iter::once(&self.file_system).chain(&self.disks).map(String::as_str)
    }

    fn name_of(&self, what: &str) -> String {
        Hash::of(format!("{}{what}", self.boot_id).as_bytes()).short()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The first device is the file system, and the others are its disks.
    fn on(machine: &str, devices: &[&str], is_unknown: bool) -> FailureDomains {
        FailureDomains {
            boot_id: machine.to_owned(),
            file_system: devices[0].to_owned(),
            disks: devices[1..].iter().map(ToString::to_string).collect(),
            is_unknown,
        }
    }

    #[test]
    fn an_unknown_disk_is_a_different_one_only_on_another_machine() {
        let known = on("a", &["1", "sda"], false);
        let unknown = on("a", &["2"], true);

        assert_eq!(known.sharing_with(&unknown.names()), DiskSharing::Unknown);
        assert_eq!(unknown.sharing_with(&known.names()), DiskSharing::Unknown);
        assert_eq!(on("b", &["2"], true).sharing_with(&unknown.names()), DiskSharing::Separate);
    }

    #[test]
    fn known_disks_are_compared() {
        let node = on("a", &["1", "sda"], false).names();
        assert_eq!(on("a", &["2", "sda", "sdb"], false).sharing_with(&node), DiskSharing::Shared);
        assert_eq!(on("a", &["2", "sdb"], false).sharing_with(&node), DiskSharing::Separate);
    }

    #[test]
    fn a_network_share_is_on_no_disk_of_this_machine() {
        let node = on("a", &["1"], true).names();
        assert_eq!(on("a", &["2"], false).sharing_with(&node), DiskSharing::Separate);
    }
}
