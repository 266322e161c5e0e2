//! File systems that differ from what the storage engine expects (`operate/hardware.md#file-systems`).

use std::path::Path;

use nix::sys::statfs::{BTRFS_SUPER_MAGIC, FsType, NFS_SUPER_MAGIC, statfs};

const ZFS_SUPER_MAGIC: FsType = FsType(0x2fc1_2fc1);

/// How a file system differs from what the storage engine expects.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct Quirks {
    /// A hole frees nothing while any part of its extent is in use, although the file's block count
    /// falls.
    pub(crate) keeps_punched_space: bool,
    /// `fallocate` succeeds and reserves nothing.
    pub(crate) fakes_allocation: bool,
    /// A full disk shows at the next fsync instead of at the write.
    pub(crate) reports_full_late: bool,
}

impl Quirks {
    /// The quirks of the file system that `path` is on; none if its type cannot be read.
    pub(crate) fn of(path: &Path) -> Self {
        let kind = statfs(path).ok().map(|stat| stat.filesystem_type());
        Self {
            keeps_punched_space: kind == Some(BTRFS_SUPER_MAGIC),
            fakes_allocation: kind == Some(ZFS_SUPER_MAGIC),
            reports_full_late: kind == Some(NFS_SUPER_MAGIC),
        }
    }
}
