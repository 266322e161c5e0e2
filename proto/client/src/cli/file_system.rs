//! Names a file system so that two processes can tell whether their paths lie on the same one.

use std::{fs, os::unix::fs::MetadataExt, path::Path};

use vs_core::hash::Hash;

/// It differs between machines, and is the same in the containers of one.
const BOOT_ID: &str = "/proc/sys/kernel/random/boot_id";

/// The name of the file system that has this path, or would have it. It reveals nothing of the
/// machine, and lasts until that restarts.
#[must_use]
pub fn file_system_of(path: &Path) -> Option<String> {
    let boot = fs::read_to_string(BOOT_ID).ok()?;
    let path = std::path::absolute(path).ok()?;
    let device = path.ancestors().find_map(|folder| fs::metadata(folder).ok())?.dev();
    Some(Hash::of(format!("{boot}{device}").as_bytes()).short())
}
