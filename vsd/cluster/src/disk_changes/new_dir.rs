//! The chunk directory for a folder that the owner has named as a disk.

use std::{
    env, fs,
    os::unix::fs::MetadataExt,
    path::{Path, PathBuf},
};

use nix::{
    errno::Errno,
    unistd::{AccessFlags, User, access, geteuid},
};
use vs_core::{
    error::{ErrorCode, Failure},
    text::{shell_quote, shell_quote_path},
};
use vsd_base::files::{create_dir_synced, data_dir_error, remove_file_if_exists, write_atomically};
use vsd_store::storage::identity::{IDENTITY, IS_NEW, IS_RETIRED};

/// The name of the directory that V-Stack makes on a disk.
pub const DIR_NAME: &str = "vstack";

/// A chunk directory that a node is about to use. It may not exist yet.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct NewDir {
    pub path: PathBuf,
    /// The directory itself if it exists, or else the folder that it will be made in.
    pub folder: PathBuf,
}

impl NewDir {
    /// Returns the directory for a folder: the folder itself if it is a chunk directory, or else one within it.
    /// Nothing is changed yet.
    ///
    /// # Errors
    /// When the folder is missing or cannot be written. The hint names the line that changes that.
    pub fn within(named: &Path) -> Result<Self, Failure> {
        // The path of a failed disk's directory names its successor's too.
        let is_yet_to_make = named.ends_with(DIR_NAME) && !named.exists();
        let named = if is_yet_to_make { named.parent().unwrap_or(named) } else { named };

        let sandbox = Sandbox::of_this_process();
        let named = fs::canonicalize(named).map_err(|error| {
            Failure::new(ErrorCode::NotFound, format!("cannot use {}", named.display()))
                .because(error)
                .hint(sandbox.how_to_provide(named))
        })?;
        if !named.is_dir() {
            return Err(Failure::new(
                ErrorCode::Invalid,
                format!("{} is not a folder", named.display()),
            )
            .hint("mount the disk, and name the folder that it is mounted on"));
        }
        if let Some(outer) = named.ancestors().skip(1).find(|outer| outer.join(IDENTITY).exists()) {
            let what =
                format!("{} is within the chunk directory {}", named.display(), outer.display());
            return Err(
                Failure::new(ErrorCode::Invalid, what).hint("name a folder on another disk")
            );
        }

        let is_chunk_dir =
            named.join(IDENTITY).exists() || (named.ends_with(DIR_NAME) && !is_yet_to_make);
        let path = if is_chunk_dir { named.clone() } else { named.join(DIR_NAME) };
        let folder = if path.exists() { path.clone() } else { named };
        match access(&folder, AccessFlags::W_OK | AccessFlags::X_OK) {
            Ok(()) => Ok(Self { path, folder }),
            Err(error) => Err(sandbox.not_writable(&folder, &path, error)),
        }
    }

    /// Makes the directory, and marks it as one that the node may take.
    pub fn create(&self) -> Result<(), Failure> {
        let created = create_dir_synced(&self.path).and_then(|()| {
            if fs::read_dir(&self.path)?
                .all(|file| file.is_ok_and(|it| it.file_name() == "lost+found"))
            {
                write_atomically(&self.path, IS_NEW, "")
            } else {
                Ok(())
            }
        });
        created.map_err(|error| data_dir_error(&self.path, &error))
    }

    /// Removes the mark of a directory that was drained before, once the node uses it again.
    pub fn unretire(&self) -> Result<(), Failure> {
        remove_file_if_exists(&self.path, IS_RETIRED)
            .map_err(|error| data_dir_error(&self.path, &error))
    }

    /// Returns a warning if systemd would make the directory read-only at the next start, unless it is told not to.
    pub fn sandbox_note(&self) -> Option<String> {
        let is_strict = access("/", AccessFlags::W_OK) == Err(Errno::EROFS);
        (Sandbox::of_this_process() == Sandbox::Systemd && is_strict).then(|| {
            format!(
                "it stays writable after a restart only if vsd's unit has {}",
                unit_line(&self.folder)
            )
        })
    }
}

/// Whether a folder is on the file system of `/` or of the user's home, as an unused mount point is.
pub fn is_on_system_disk(folder: &Path) -> bool {
    let device = |path: &Path| fs::metadata(path).ok().map(|metadata| metadata.dev());
    let system = [Some(PathBuf::from("/")), env::home_dir()];
    system.iter().flatten().any(|path| device(path) == device(folder))
}

/// What may hide a folder from this process, or make it read-only.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Sandbox {
    None,
    Systemd,
    Container,
}

impl Sandbox {
    fn of_this_process() -> Self {
        let is_container =
            ["/.dockerenv", "/run/.containerenv"].iter().any(|file| Path::new(file).exists());
        if env::var_os("INVOCATION_ID").is_some() && env::var_os("NOTIFY_SOCKET").is_some() {
            Self::Systemd
        } else if is_container || env::var_os("KUBERNETES_SERVICE_HOST").is_some() {
            Self::Container
        } else {
            Self::None
        }
    }

    fn how_to_provide(self, folder: &Path) -> String {
        match self {
            Self::Container => volume_hint(folder),
            Self::Systemd | Self::None => {
                "mount the disk on the node's machine, and name the folder that it is mounted on"
                    .to_owned()
            }
        }
    }

    fn not_writable(self, folder: &Path, dir: &Path, error: Errno) -> Failure {
        let hint = match (error, self) {
            (Errno::EROFS, Self::Systemd) => format!(
                "run `sudo systemctl edit vsd`, add under [Service] the line {}, and restart vsd",
                unit_line(folder)
            ),
            (Errno::EROFS, Self::Container) => volume_hint(folder),
            (Errno::EROFS, Self::None) => {
                format!("sudo mount -o remount,rw {}", shell_quote_path(folder))
            }
            _ => {
                // The names of users may differ outside a container.
                let user = match User::from_uid(geteuid()) {
                    Ok(Some(user)) if self != Self::Container => user.name,
                    _ => geteuid().to_string(),
                };
                format!("sudo install -d -o {user} {}", shell_quote_path(dir))
            }
        };
        Failure::new(ErrorCode::DataDir, format!("vsd cannot write to {}", folder.display()))
            .because(error.desc())
            .hint(hint)
    }
}

fn unit_line(folder: &Path) -> String {
    format!("ReadWritePaths={}", shell_quote(&format!("-{}", folder.display())))
}

fn volume_hint(folder: &Path) -> String {
    let volume = shell_quote(&format!("{0}:{0}", folder.display()));
    format!(
        "check the path, and mount the disk writable; vsd's container also needs it as a volume: -v {volume}"
    )
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_disk_gets_one_directory_however_it_is_named() {
        let scratch = tempfile::tempdir().expect("a folder");
        let disk = scratch.path().canonicalize().expect("it exists");
        let own = disk.join(DIR_NAME);
        fs::write(disk.join("photo.jpg"), "mine").expect("written");
        let paths = || [&disk, &own].map(|named| NewDir::within(named).expect("usable").path);

        assert_eq!(paths(), [own.clone(), own.clone()]);
        NewDir::within(&disk).expect("usable").create().expect("created");
        assert_eq!(paths(), [own.clone(), own.clone()]);
        assert_eq!(fs::read_dir(&disk).expect("listed").count(), 2);

        assert!(NewDir::within(&disk.join("photo.jpg")).is_err());
        assert!(NewDir::within(&disk.join("unmounted")).is_err());
    }

    #[test]
    fn a_read_only_folder_names_the_line_that_makes_it_writable() {
        let hint = |sandbox: Sandbox, error| {
            let failure =
                sandbox.not_writable(Path::new("/mnt/b"), Path::new("/mnt/b/vstack"), error);
            failure.hint.expect("it has a hint").to_string()
        };
        assert!(hint(Sandbox::Systemd, Errno::EROFS).contains("ReadWritePaths=-/mnt/b,"));
        assert!(hint(Sandbox::Container, Errno::EROFS).ends_with("-v /mnt/b:/mnt/b"));
        assert!(hint(Sandbox::Systemd, Errno::EACCES).ends_with(" /mnt/b/vstack"));
    }
}
