//! Names a file system so that two processes can tell whether their paths lie on the same one.

use std::{fs, os::unix::fs::MetadataExt, path::Path};

use vs_core::hash::Hash;

use super::block_device::disks_of;

/// The file with the kernel's boot id, which differs between machines but is shared by the containers of one machine.
const BOOT_ID: &str = "/proc/sys/kernel/random/boot_id";

/// Names the file system that has this path or would have it, and the disks beneath. The names reveal
/// nothing of the machine, and last until that restarts.
#[must_use]
pub fn failure_domains_of(path: &Path) -> Vec<String> {
    let path = std::path::absolute(path).unwrap_or_default();
    let existing = path.ancestors().find_map(|folder| Some((folder, fs::metadata(folder).ok()?)));
    let (Ok(boot), Some((folder, metadata))) = (fs::read_to_string(BOOT_ID), existing) else {
        return Vec::new();
    };

    let names = std::iter::once(metadata.dev().to_string()).chain(disks_of(folder));
    names.map(|name| Hash::of(format!("{boot}{name}").as_bytes()).short()).collect()
}
