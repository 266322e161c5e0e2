//! The error for a local file or folder that cannot be read. Repeating an upload does not cure it, so the upload
//! goes on with the other files.

use std::{io, path::Path};

use vs_core::error::{ErrorCode, Failure};

/// Why a local file or folder cannot be read.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ReadFault {
    Permissions,
    /// An I/O error, or damage to the file system.
    Medium,
}

impl ReadFault {
    /// Returns the fault behind a failure that this module has made. Such a failure is recognised by its hint.
    pub fn of(failure: &Failure) -> Option<Self> {
        let hint = failure.hint.as_deref()?;
        [Self::Permissions, Self::Medium].into_iter().find(|fault| fault.hint() == hint)
    }

    pub fn hint(self) -> &'static str {
        match self {
            Self::Permissions => "check the permissions, or upload as a user who may read it",
            Self::Medium => {
                "the card or disk may be failing; do not erase it, and try another reader or a \
                 rescue tool such as `ddrescue`"
            }
        }
    }
}

pub(crate) fn unreadable(path: &Path, error: &io::Error) -> Failure {
    read_failure(format!("cannot read {}", path.display()), error)
}

pub(crate) fn unlistable(folder: &Path, error: &io::Error) -> Failure {
    read_failure(format!("cannot list {}", folder.display()), error)
}

fn read_failure(what: String, error: &io::Error) -> Failure {
    let failure = Failure::new(ErrorCode::LocalFile, what).because(error);
    match error.kind() {
        io::ErrorKind::PermissionDenied => failure.hint(ReadFault::Permissions.hint()),
        // The path is wrong, or the file was moved meanwhile.
        io::ErrorKind::NotFound | io::ErrorKind::NotADirectory | io::ErrorKind::InvalidFilename => {
            failure
        }
        _ => failure.hint(ReadFault::Medium.hint()),
    }
}

#[cfg(test)]
mod tests {
    use nix::errno::Errno;

    use super::*;

    #[test]
    fn the_medium_is_blamed_only_for_its_own_errors() {
        for (errno, fault) in [
            (Errno::EIO, Some(ReadFault::Medium)),
            (Errno::EUCLEAN, Some(ReadFault::Medium)),
            (Errno::EACCES, Some(ReadFault::Permissions)),
            (Errno::ENOENT, None),
        ] {
            let failure = unreadable(Path::new("a.mp4"), &errno.into());
            assert_eq!(ReadFault::of(&failure), fault, "{errno}");
        }
    }
}
