//! Writes that bypass the page cache (`O_DIRECT`), which saves a copy and the kernel's write-back.

use std::{
    fs::{File, OpenOptions},
    io,
    os::{fd::AsRawFd, unix::fs::OpenOptionsExt},
    path::Path,
};

use nix::{
    libc,
    sys::statfs::{EXT4_SUPER_MAGIC, FsType, statfs},
};

/// The offset, the length and the memory of a direct write are multiples of this.
pub const DIRECT_ALIGNMENT: usize = 4096;
pub const XFS_SUPER_MAGIC: FsType = FsType(0x5846_5342);

/// Whether the file system of `path` gains from `O_DIRECT`, and keeps such writes coherent with the
/// page cache. Others ignore the flag, cache elsewhere, or add a round trip for each write.
#[must_use]
pub fn suits_direct_writes(path: &Path) -> bool {
    statfs(path)
        .is_ok_and(|stat| [EXT4_SUPER_MAGIC, XFS_SUPER_MAGIC].contains(&stat.filesystem_type()))
}

/// Opens a file again for direct writes. On the same descriptor, the flag would also apply to its readers.
/// What is written is durable only after a sync, as usual.
///
/// # Errors
/// When the file system refuses the flag, or `/proc` is missing.
pub fn open_for_direct_writes(file: &File) -> io::Result<File> {
    let path = format!("/proc/self/fd/{}", file.as_raw_fd());
    OpenOptions::new().write(true).custom_flags(libc::O_DIRECT).open(path)
}
