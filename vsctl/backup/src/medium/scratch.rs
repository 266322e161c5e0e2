//! Room on this machine for one video of a restore.

use std::{
    env,
    fs::{self, File, Permissions},
    io,
    os::unix::fs::{MetadataExt, PermissionsExt},
    path::{Path, PathBuf},
    sync::Once,
};

use tempfile::TempDir;
use vs_core::error::Failure;
use vs_export::written_files::file_error;

const PREFIX: &str = "vsctl-restore-";

/// A temporary folder that is made when it is first needed, and deleted when this is dropped.
#[derive(Debug, Default)]
pub(crate) struct Scratch(Option<LockedFolder>);

/// A folder that is locked before it gets a file, and for as long as its process uses it.
#[derive(Debug)]
struct LockedFolder {
    folder: TempDir,
    lock: File,
}

impl Scratch {
    pub(crate) fn path(&mut self, name: &str) -> Result<PathBuf, Failure> {
        static CLEANED: Once = Once::new();

        let made = match self.0.take() {
            Some(made) => made,
            None => LockedFolder::create(&env::temp_dir()).map_err(|it| scratch_error(&it))?,
        };
        CLEANED.call_once(|| drop(made.remove_abandoned_neighbours()));
        Ok(self.0.insert(made).folder.path().join(name))
    }

    pub(crate) fn contains(&self, file: &Path) -> bool {
        self.0.as_ref().is_some_and(|made| file.starts_with(made.folder.path()))
    }
}

impl LockedFolder {
    fn create(parent: &Path) -> io::Result<Self> {
        let mut builder = tempfile::Builder::new();
        let folder =
            builder.prefix(PREFIX).permissions(Permissions::from_mode(0o700)).tempdir_in(parent)?;

        // Where folders cannot be locked, no other process takes one for abandoned either.
        let lock = File::open(folder.path())?;
        let _ = lock.lock();
        Ok(Self { folder, lock })
    }

    /// Deletes the folders that killed processes of this user have left, since they may hold decrypted videos.
    fn remove_abandoned_neighbours(&self) -> io::Result<()> {
        let user = self.lock.metadata()?.uid();
        let is_abandoned = |entry: &fs::DirEntry| {
            entry.file_name().to_string_lossy().starts_with(PREFIX)
                && entry.metadata().is_ok_and(|it| it.is_dir() && it.uid() == user)
                && fs::read_dir(entry.path()).is_ok_and(|mut files| files.next().is_some())
                && File::open(entry.path()).is_ok_and(|folder| folder.try_lock().is_ok())
        };

        let entries = fs::read_dir(self.folder.path().with_file_name(""))?;
        entries.flatten().filter(is_abandoned).try_for_each(|it| fs::remove_dir_all(it.path()))
    }
}

pub(crate) fn scratch_error(error: &io::Error) -> Failure {
    file_error(&env::temp_dir(), "write to", error)
        .hint("set TMPDIR to a folder with enough space for the largest video, and 100 MB more")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_the_folder_of_a_killed_process_is_removed() {
        let parent = tempfile::tempdir().expect("there is room");
        let with_video = || {
            let made = LockedFolder::create(parent.path()).expect("it is made");
            fs::write(made.folder.path().join("video"), "plain").expect("it is written");
            made
        };
        let running = with_video();
        let LockedFolder { folder, lock } = with_video();
        let killed = folder.keep();
        drop(lock);

        with_video().remove_abandoned_neighbours().expect("it may");
        assert_eq!([running.folder.path().exists(), killed.exists()], [true, false]);
    }
}
