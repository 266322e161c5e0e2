//! Makes a read come from the medium, for the commands that promise to check what a card or a disk holds.

use std::{fs::File, io, os::fd::AsRawFd, path::PathBuf};

use nix::{
    fcntl::{PosixFadviseAdvice, posix_fadvise},
    sys::statfs::{FUSE_SUPER_MAGIC, fstatfs},
};

use super::block_device::Mount;

/// Drops a file's pages from the page cache, so that the next read asks its card, disk or server.
///
/// # Errors
/// When pages that were not written yet cannot be written, or the kernel refuses to drop them.
pub fn evict(file: &File) -> io::Result<()> {
    drop_pages(file)?;

    // mergerfs and ntfs-3g read through a second cache. Only root may open the device beneath the latter.
    if fstatfs(file)?.filesystem_type() == FUSE_SUPER_MAGIC
        && let Some(backing) = open_backing(file)
    {
        drop_pages(&backing)?;
    }
    Ok(())
}

fn open_backing(file: &File) -> Option<File> {
    let path = PathBuf::from(format!("/proc/self/fd/{}", file.as_raw_fd()));
    File::open(Mount::of(&path)?.backing_of(&path)?).ok()
}

fn drop_pages(file: &File) -> io::Result<()> {
    // The kernel keeps dirty pages. A file system that cannot be written, such as a DVD's, has none and may refuse to sync.
    match file.sync_data() {
        Err(error) if !is_unsupported(&error) => return Err(error),
        Ok(()) | Err(_) => {}
    }
    Ok(posix_fadvise(file, 0, 0, PosixFadviseAdvice::POSIX_FADV_DONTNEED)?)
}

fn is_unsupported(error: &io::Error) -> bool {
    use io::ErrorKind::{InvalidInput, ReadOnlyFilesystem, Unsupported};
    matches!(error.kind(), InvalidInput | ReadOnlyFilesystem | Unsupported)
}
