//! Finds the whole disks beneath a path, through partitions, LVM, LUKS, software RAID and btrfs.

use std::{
    collections::BTreeSet,
    fs,
    os::unix::fs::{FileTypeExt, MetadataExt},
    path::{Path, PathBuf},
};

use nix::sys::stat::{major, minor};

/// A line of `/proc/self/mounts`.
#[derive(Debug)]
pub struct Mount {
    source: String,
    /// The type of its file system.
    pub kind: String,
}

impl Mount {
    /// Returns the innermost mount that holds a path.
    #[must_use]
    pub fn of(path: &Path) -> Option<Self> {
        let path = path.canonicalize().ok()?;
        let mounts = fs::read_to_string("/proc/self/mounts").ok()?;

        let holding = mounts.lines().filter_map(|line| {
            let mut fields = line.split(' ').map(|field| field.replace("\\040", " "));
            let source = fields.next()?;
            let point = fields.next().filter(|point| path.starts_with(point))?;
            Some((point.len(), Self { source, kind: fields.next()? }))
        });
        holding.max_by_key(|(length, _)| *length).map(|(_, mount)| mount)
    }
}

/// Returns the kernel's names of the disks that hold a path, or the name of its ZFS pool. The set is
/// empty if they cannot be found, as for a network share.
#[must_use]
pub fn disks_of(path: &Path) -> BTreeSet<String> {
    let Ok(metadata) = fs::metadata(path) else { return BTreeSet::new() };
    if let Some(device) = sysfs_entry(metadata.dev()) {
        return disks_below(&device);
    }

    // Each subvolume and each dataset has a device number of its own, which names no device.
    let Some(Mount { source, kind }) = Mount::of(path) else { return BTreeSet::new() };
    if kind == "zfs" {
        return source.split('/').take(1).map(str::to_owned).collect();
    }
    let source = fs::metadata(source).ok().filter(|source| source.file_type().is_block_device());
    let Some(device) = source.and_then(|source| sysfs_entry(source.rdev())) else {
        return BTreeSet::new();
    };
    with_btrfs_members(Path::new("/sys/fs/btrfs"), device)
        .iter()
        .flat_map(|member| disks_below(member))
        .collect()
}

/// Returns a device and the others of its btrfs file system, which the mount does not name.
fn with_btrfs_members(file_systems: &Path, device: PathBuf) -> Vec<PathBuf> {
    let mut members =
        linked_from(file_systems).into_iter().map(|folder| linked_from(&folder.join("devices")));
    members.find(|members| members.contains(&device)).unwrap_or_else(|| vec![device])
}

/// Lists a folder of sysfs, and resolves its links.
fn linked_from(folder: &Path) -> Vec<PathBuf> {
    let entries = fs::read_dir(folder).into_iter().flatten().flatten();
    entries.flat_map(|entry| fs::canonicalize(entry.path())).collect()
}

fn sysfs_entry(device: u64) -> Option<PathBuf> {
    fs::canonicalize(format!("/sys/dev/block/{}:{}", major(device), minor(device))).ok()
}

fn disks_below(device: &Path) -> BTreeSet<String> {
    let whole = device.parent().filter(|_| device.join("partition").exists()).unwrap_or(device);

    let mut disks = BTreeSet::new();
    for lower in linked_from(&whole.join("slaves")) {
        disks.extend(disks_below(&lower));
    }
    if disks.is_empty() {
        disks.extend(whole.file_name().map(|name| name.to_string_lossy().into_owned()));
    }
    disks
}

#[cfg(test)]
mod tests {
    use std::os::unix::fs::symlink;

    use super::*;

    #[test]
    fn stacked_devices_lead_to_their_whole_disks() {
        let sysfs = tempfile::tempdir().expect("a folder is created");
        let at = |path: &str| sysfs.path().join(path);
        for folder in ["sda/sda2/partition", "sdb/slaves", "luks/slaves", "volume/slaves"] {
            fs::create_dir_all(at(folder)).expect("a folder is created");
        }
        for (link, lower) in
            [("luks/slaves/a", "sda/sda2"), ("volume/slaves/a", "luks"), ("volume/slaves/b", "sdb")]
        {
            symlink(at(lower), at(link)).expect("a link is created");
        }

        assert_eq!(Vec::from_iter(disks_below(&at("luks"))), ["sda"]);
        assert_eq!(Vec::from_iter(disks_below(&at("volume"))), ["sda", "sdb"]);
    }
}
