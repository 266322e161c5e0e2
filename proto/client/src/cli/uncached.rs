//! Makes a read come from the medium, for the commands that promise to check what a card or a disk holds.

use std::{fs::File, io};

use nix::fcntl::{PosixFadviseAdvice, posix_fadvise};

/// Drops a file's pages from the page cache, so that the next read asks its card, disk or server.
///
/// # Errors
/// When pages that were not written yet cannot be written, or the kernel refuses to drop them.
pub fn evict(file: &File) -> io::Result<()> {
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
