//! Finds the whole disks beneath a path, through partitions, LVM, LUKS, software RAID, btrfs and mergerfs.
//!
//! It needs neither `/dev`, which has no disks under `PrivateDevices=yes` and in a container, nor `/sys/dev`,
//! which Podman hides.

use std::{
    collections::BTreeSet,
    fs,
    os::unix::fs::{FileTypeExt, MetadataExt},
    path::{Path, PathBuf},
};

use nix::sys::stat::{major, minor};

const BLOCK_DEVICES: &str = "/sys/class/block";
const MERGERFS: &str = "fuse.mergerfs";
const MEMORY_FILE_SYSTEMS: [&str; 2] = ["tmpfs", "ramfs"];
const NETWORK_FILE_SYSTEMS: [&str; 8] =
    ["nfs", "nfs4", "cifs", "smb3", "9p", "ceph", "fuse.sshfs", "fuse.glusterfs"];
/// The longest value of an extended attribute on Linux.
const ATTRIBUTE_BYTES_MAX: usize = 64 << 10;

/// A line of `/proc/self/mountinfo`.
#[derive(Debug)]
pub struct Mount {
    pub(super) source: String,
    point: PathBuf,
    /// The folder of the file system that is mounted. It is `/` unless this is a bind mount or a subvolume.
    pub(super) root: String,
    /// The type of its file system.
    pub kind: String,
    options: String,
}

impl Mount {
    /// Returns the innermost mount that holds a path.
    #[must_use]
    pub fn of(path: &Path) -> Option<Self> {
        Self::all_around(path).pop()
    }

    /// The mounts whose folders a path is in, the innermost last.
    fn all_around(path: &Path) -> Vec<Self> {
        let (Ok(path), Ok(lines)) =
            (path.canonicalize(), fs::read_to_string("/proc/self/mountinfo"))
        else {
            return Vec::new();
        };

        let mut mounts: Vec<_> = lines.lines().filter_map(Self::parse).collect();
        mounts.retain(|mount| path.starts_with(&mount.point));
        mounts.sort_by_key(|mount| mount.point.as_os_str().len());
        mounts
    }

    /// Parses `ID PARENT DEVICE ROOT POINT … - KIND SOURCE OPTIONS`.
    fn parse(line: &str) -> Option<Self> {
        let (of_mount, of_file_system) = line.split_once(" - ")?;
        let unescape = |field: &str| field.replace("\\040", " ");
        let mut of_mount = of_mount.split(' ').skip(3).map(unescape);
        let mut of_file_system = of_file_system.split(' ').map(unescape);

        Some(Self {
            root: of_mount.next()?.trim_end_matches("//deleted").to_owned(),
            point: of_mount.next()?.into(),
            kind: of_file_system.next()?,
            source: of_file_system.next()?,
            options: of_file_system.next()?,
        })
    }

    /// Whether it is a dataset of ZFS. The name of its pool does not tell which disks that has.
    #[must_use]
    pub fn is_zfs(&self) -> bool {
        self.kind == "zfs"
    }

    #[must_use]
    pub fn is_in_memory(&self) -> bool {
        MEMORY_FILE_SYSTEMS.contains(&self.kind.as_str())
    }

    #[must_use]
    pub fn is_on_network(&self) -> bool {
        NETWORK_FILE_SYSTEMS.contains(&self.kind.as_str())
    }

    /// Returns the host that serves a network share. A share of 9p has none: it comes from the host of this virtual machine.
    pub(super) fn server(&self) -> Option<&str> {
        if !self.is_on_network() || self.kind == "9p" {
            return None;
        }
        if let Some(address) =
            self.options.split(',').find_map(|option| option.strip_prefix("addr="))
        {
            return Some(address);
        }

        // The source is `//HOST/SHARE` or `[USER@]HOST:PATH`, with an IPv6 address in brackets.
        let source = self.source.trim_start_matches('/');
        let login = source.split([':', '/', '[']).next()?;
        let host = &source[login.rfind('@').map_or(0, |at| at + 1)..];
        match host.strip_prefix('[') {
            Some(bracketed) => bracketed.split(']').next(),
            None => host.split([':', '/']).next(),
        }
    }

    /// Returns the file or the device through which a FUSE file system reads a file, where that is known.
    pub(super) fn backing_of(&self, file: &Path) -> Option<PathBuf> {
        match self.kind.as_str() {
            "fuseblk" => Some(self.source.clone().into()),
            MERGERFS => mergerfs_attribute(file, "user.mergerfs.fullpath").map(PathBuf::from),
            _ => None,
        }
    }

    /// The directories that a mergerfs pool joins. `None` if only a part of the pool is mounted here.
    fn pool_branches(&self) -> Option<Vec<PathBuf>> {
        // The source of the mount has only what differs between their paths.
        let list = mergerfs_attribute(&self.point.join(".mergerfs"), "user.mergerfs.srcmounts")?;
        Some(list.split(':').map(PathBuf::from).collect())
    }
}

fn mergerfs_attribute(path: &Path, name: &str) -> Option<String> {
    let mut value = vec![0; ATTRIBUTE_BYTES_MAX];
    let length = rustix::fs::getxattr(path, name, &mut value[..]).ok()?;
    value.truncate(length);
    String::from_utf8(value).ok()
}

/// Returns the kernel's names of the disks that hold a path, or the name of its ZFS pool. The set is
/// empty unless all of them can be found, as for a network share.
#[must_use]
pub fn disks_of(path: &Path) -> BTreeSet<String> {
    // `ReadWritePaths` mounts a folder of a pool once more, and only the pool's top knows the branches.
    let device_of = |path: &Path| fs::metadata(path).map(|metadata| metadata.dev()).ok();
    let mut mounts = Mount::all_around(path).into_iter().filter(|mount| mount.kind == MERGERFS);
    let Some(branches) = mounts.find_map(|mount| {
        if device_of(&mount.point) == device_of(path) { mount.pool_branches() } else { None }
    }) else {
        return disks_of_file_system(path);
    };

    let of_branches = Vec::from_iter(branches.iter().map(|branch| disks_of_file_system(branch)));
    if of_branches.iter().any(BTreeSet::is_empty) {
        return BTreeSet::new();
    }
    of_branches.into_iter().flatten().collect()
}

fn disks_of_file_system(path: &Path) -> BTreeSet<String> {
    let Ok(metadata) = fs::metadata(path) else { return BTreeSet::new() };
    if let Some(device) = sysfs_entry(metadata.dev()) {
        return disks_below(&device);
    }

    // Each subvolume and each dataset has a device number of its own, which names no device.
    let Some(Mount { source, kind, .. }) = Mount::of(path) else { return BTreeSet::new() };
    if kind == "zfs" {
        return source.split('/').take(1).map(str::to_owned).collect();
    }
    let Some(device) =
        device_named(Path::new(BLOCK_DEVICES), &source).or_else(|| device_at(&source))
    else {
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

/// The folder in sysfs of the device with this number.
fn sysfs_entry(device: u64) -> Option<PathBuf> {
    let number = format!("{}:{}", major(device), minor(device));
    find_device(Path::new(BLOCK_DEVICES), "dev", &number)
}

/// The folder in sysfs of a device that a mount names, such as `/dev/sda2` or `/dev/mapper/home`.
fn device_named(block_devices: &Path, source: &str) -> Option<PathBuf> {
    match source.strip_prefix("/dev/mapper/") {
        Some(name) => find_device(block_devices, "dm/name", name),
        None => fs::canonicalize(block_devices.join(source.strip_prefix("/dev/")?)).ok(),
    }
}

/// The folder in sysfs of a device file, which may have any name.
fn device_at(path: &str) -> Option<PathBuf> {
    let file = fs::metadata(path).ok().filter(|file| file.file_type().is_block_device())?;
    sysfs_entry(file.rdev())
}

fn find_device(block_devices: &Path, attribute: &str, value: &str) -> Option<PathBuf> {
    let has_value = |device: &PathBuf| {
        fs::read_to_string(device.join(attribute)).is_ok_and(|text| text.trim() == value)
    };
    linked_from(block_devices).into_iter().find(has_value)
}

fn disks_below(device: &Path) -> BTreeSet<String> {
    let is_partition = device.join("partition").exists();
    let whole = if is_partition { device.parent().unwrap_or(device) } else { device };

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
    fn the_source_of_a_mount_is_found_without_its_device_file() {
        let sysfs = tempfile::tempdir().expect("a folder is created");
        let root = sysfs.path().canonicalize().expect("it exists");
        for folder in ["sda2", "dm-3/dm"] {
            fs::create_dir_all(root.join(folder)).expect("a folder is created");
        }
        fs::write(root.join("dm-3/dm/name"), "home\n").expect("it is written");

        assert_eq!(device_named(&root, "/dev/sda2"), Some(root.join("sda2")));
        assert_eq!(device_named(&root, "/dev/mapper/home"), Some(root.join("dm-3")));
        assert_eq!(device_named(&root, "/dev/root"), None);
    }

    #[test]
    fn the_server_of_a_share_is_found_in_its_options_or_its_source() {
        for (kind, source, options, server) in [
            ("nfs4", "nas:/backup", "rw,clientaddr=192.0.2.9,addr=192.0.2.5", Some("192.0.2.5")),
            ("cifs", "//nas/backup", "rw", Some("nas")),
            ("fuse.sshfs", "ana@nas:films@2026", "rw", Some("nas")),
            ("fuse.sshfs", "ana@[2001:db8::1]:/films", "rw", Some("2001:db8::1")),
            ("9p", "drvfs", "rw,aname=drvfs", None),
            ("ext4", "/dev/sda1", "rw", None),
        ] {
            let line = format!("36 25 0:50 / /mnt/nas rw shared:1 - {kind} {source} {options}");
            let mount = Mount::parse(&line).expect("it is a line of mountinfo");
            assert_eq!(mount.server(), server, "{source}");
        }
    }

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
