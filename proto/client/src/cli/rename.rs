//! Gives a finished file its name without replacing another file.

use std::{fs, io, path::Path};

use nix::{
    errno::Errno,
    fcntl::{AT_FDCWD, RenameFlags, renameat2},
};

/// Renames a file, unless `to` exists. This also works on exFAT and on FUSE mounts.
///
/// # Errors
/// [`io::ErrorKind::AlreadyExists`] if `to` exists, even as a dangling symlink.
pub fn rename_no_replace(from: &Path, to: &Path) -> io::Result<()> {
    match renameat2(AT_FDCWD, from, AT_FDCWD, to, RenameFlags::RENAME_NOREPLACE) {
        // The file system or the kernel does not support the flag.
        Err(Errno::EINVAL | Errno::ENOSYS | Errno::EOPNOTSUPP) => link_or_rename(from, to),
        renamed => Ok(renamed?),
    }
}

/// Uses a hard link, which cannot replace a file, where the file system has them.
fn link_or_rename(from: &Path, to: &Path) -> io::Result<()> {
    match fs::hard_link(from, to) {
        Ok(()) => {
            // The file has its new name, so the old one is only clutter if it stays.
            let _ = fs::remove_file(from);
            Ok(())
        }
        Err(error) if error.kind() == io::ErrorKind::AlreadyExists => Err(error),
        Err(_) => check_and_rename(from, to),
    }
}

/// The last resort is not atomic: it replaces a file that appears between the check and the rename.
fn check_and_rename(from: &Path, to: &Path) -> io::Result<()> {
    match to.symlink_metadata() {
        Ok(_) => Err(io::ErrorKind::AlreadyExists.into()),
        Err(error) if error.kind() == io::ErrorKind::NotFound => fs::rename(from, to),
        Err(error) => Err(error),
    }
}

#[cfg(test)]
mod tests {
    use std::os::unix::fs::symlink;

    use super::*;

    type Method = fn(&Path, &Path) -> io::Result<()>;
    const METHODS: [Method; 3] = [rename_no_replace, link_or_rename, check_and_rename];

    /// Returns a folder with the file `new`.
    fn folder() -> tempfile::TempDir {
        let folder = tempfile::tempdir().expect("the folder is created");
        fs::write(folder.path().join("new"), "new").expect("the file is written");
        folder
    }

    #[test]
    fn a_free_name_is_taken() {
        for rename in METHODS {
            let folder = folder();
            let from = folder.path().join("new");
            let to = folder.path().join("video");

            rename(&from, &to).expect("the name is free");

            assert_eq!(fs::read(to).expect("it has its name"), b"new");
            assert!(!from.exists());
        }
    }

    #[test]
    fn a_file_is_never_replaced() {
        for rename in METHODS {
            let folder = folder();
            let to = folder.path().join("video");
            fs::write(&to, "old").expect("the file is written");

            let error = rename(&folder.path().join("new"), &to).expect_err("the name is taken");

            assert_eq!(error.kind(), io::ErrorKind::AlreadyExists);
            assert_eq!(fs::read(to).expect("it is still there"), b"old");
        }
    }

    #[test]
    fn a_dangling_symlink_is_never_replaced() {
        for rename in METHODS {
            let folder = folder();
            let to = folder.path().join("video");
            symlink("on an unplugged disk", &to).expect("the link is made");

            let error = rename(&folder.path().join("new"), &to).expect_err("the name is taken");

            assert_eq!(error.kind(), io::ErrorKind::AlreadyExists);
        }
    }
}
