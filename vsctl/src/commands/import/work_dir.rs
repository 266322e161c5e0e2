//! The files of imports on this machine. Each library has its own, and one import uses them at a time.
//!
//! The lock is on the file that yt-dlp has as its standard error. So a yt-dlp that has outlived a killed
//! import holds it too, and cannot write into the files of the next one.

use std::{
    fs::{self, DirBuilder, File, OpenOptions, TryLockError},
    io,
    os::unix::fs::DirBuilderExt,
    path::{Path, PathBuf},
    time::Duration,
};

use serde::{Deserialize, Serialize};
use vs_client::cli::{config_file, local_files::replace_file};
use vs_core::error::{ErrorCode, Failure};
use vs_library::folder::FolderPath;
use vsctl_terminal::app::App;

use super::{entry::Entry, notes::Notes};

const NOTES: &str = "notes.json";
const DOWNLOADS: &str = "downloads";
const ARCHIVE: &str = "archive.txt";
const LOG: &str = "yt-dlp.log";
const PENDING: &str = "pending.json";
const LOCK_POLL: Duration = Duration::from_millis(300);

#[derive(Debug)]
pub(super) struct WorkDir {
    /// In the user's state folder.
    root: PathBuf,
    /// Has a numbered folder for each video.
    downloads: PathBuf,
    log: File,
}

/// A complete download that may not be stored yet.
///
/// A second download often has other bytes. So after a kill this very file is sent again, which the
/// library recognises even if it was just about to list the video.
#[derive(Debug, Serialize, Deserialize)]
pub(super) struct Pending {
    pub(super) url: String,
    pub(super) entry: Entry,
    pub(super) folder: FolderPath,
    pub(super) is_private: bool,
}

impl WorkDir {
    /// Waits until no other import has it. `parent` is another place for the downloads.
    pub(super) async fn open(
        parent: Option<PathBuf>,
        cluster: &str,
        app: &App,
    ) -> Result<Self, Failure> {
        let name = format!("vsctl-import-{cluster}");
        let root = make_private(&config_file::state_dir()?.join(&name))?;
        let downloads = parent
            .map_or_else(|| Ok(root.clone()), |parent| make_private(&parent.join(&name)))?
            .join(DOWNLOADS);

        let failed = |error| cannot_write(&root, error);
        let log =
            OpenOptions::new().create(true).append(true).open(root.join(LOG)).map_err(failed)?;

        for attempt in 0_u64.. {
            match log.try_lock() {
                Ok(()) => break,
                Err(TryLockError::Error(error)) => return Err(failed(error)),
                Err(TryLockError::WouldBlock) if attempt == 0 => {
                    app.ui.message("waiting for another import to finish")
                }
                Err(TryLockError::WouldBlock) => tokio::time::sleep(LOCK_POLL).await,
            }
        }
        Ok(Self { root, downloads, log })
    }

    pub(super) fn downloads(&self) -> &Path {
        &self.downloads
    }

    /// Reads the work directory's notes. Returns empty notes if their file is missing or damaged.
    pub(super) fn read_notes(&self) -> Notes {
        Notes::parse(&fs::read(self.root.join(NOTES)).unwrap_or_default())
    }

    pub(super) fn write_notes(&self, notes: &Notes) -> Result<(), Failure> {
        let path = self.root.join(NOTES);
        let write = || replace_file(&path, &serde_json::to_vec(notes)?, 0o666);
        write().map_err(|error| cannot_write(&path, error))
    }

    /// Returns the path of the file.
    pub(super) fn write_archive(
        &self,
        lines: impl Iterator<Item = String>,
    ) -> Result<PathBuf, Failure> {
        // A tag can hold anything, and must not become two lines.
        let text = String::from_iter(
            lines.filter(|line| !line.contains(char::is_control)).map(|line| line + "\n"),
        );
        let path = self.root.join(ARCHIVE);
        fs::write(&path, text).map_err(|error| cannot_write(&path, error))?;
        Ok(path)
    }

    /// An empty file for the messages of one run of yt-dlp.
    pub(super) fn new_log(&self) -> Result<File, Failure> {
        self.log
            .set_len(0)
            .and_then(|()| self.log.try_clone())
            .map_err(|error| cannot_write(&self.root, error))
    }

    /// Opens that file for reading, while yt-dlp still writes to it.
    pub(super) fn open_log(&self) -> Result<File, Failure> {
        let path = self.root.join(LOG);
        File::open(&path).map_err(|error| {
            Failure::new(ErrorCode::LocalFile, format!("cannot read {}", path.display()))
                .because(error)
        })
    }

    /// What an earlier import has left, if its file is still there.
    pub(super) fn pending(&self) -> Option<Pending> {
        let pending: Pending =
            serde_json::from_slice(&fs::read(self.root.join(PENDING)).ok()?).ok()?;
        Path::new(&pending.entry.filepath.0).is_file().then_some(pending)
    }

    pub(super) fn note_pending(&self, pending: &Pending) -> Result<(), Failure> {
        let path = self.root.join(PENDING);
        let write = || {
            // After a power cut, the note must not stand for a file that is cut off.
            File::open(&pending.entry.filepath.0)?.sync_all()?;
            let mut file = File::create(&path)?;
            serde_json::to_writer(&mut file, pending)?;
            file.sync_all()
        };
        write().map_err(|error| cannot_write(&path, error))
    }

    /// Deletes all downloads, complete or not.
    pub(super) fn clear(&self) -> Result<(), Failure> {
        for removed in
            [fs::remove_file(self.root.join(PENDING)), fs::remove_dir_all(self.downloads())]
        {
            match removed {
                Err(error) if error.kind() != io::ErrorKind::NotFound => {
                    return Err(cannot_write(&self.root, error));
                }
                _ => {}
            }
        }
        Ok(())
    }

    /// Deletes what is left of the downloads that have failed before that of this file.
    pub(super) fn clear_before(&self, file: &Path) {
        let downloads = self.downloads();
        let number_of = |path: &Path| {
            path.strip_prefix(downloads).ok()?.iter().next()?.to_str()?.parse::<u64>().ok()
        };

        let folders =
            fs::read_dir(downloads).into_iter().flatten().flatten().map(|folder| folder.path());
        for folder in folders.filter(|folder| number_of(folder) < number_of(file)) {
            // `clear` comes later, and reports what cannot be deleted.
            drop(fs::remove_dir_all(folder));
        }
    }
}

/// Makes a folder for this user alone, since the details of a video may hold cookies. Returns its whole path.
fn make_private(folder: &Path) -> Result<PathBuf, Failure> {
    let made = DirBuilder::new().recursive(true).mode(0o700).create(folder);
    made.and_then(|()| fs::canonicalize(folder)).map_err(|error| cannot_write(folder, error))
}

fn cannot_write(path: &Path, error: io::Error) -> Failure {
    Failure::new(ErrorCode::LocalFile, format!("cannot write {}", path.display()))
        .because(error)
        .hint("free up disk space, or fix the permissions")
}
