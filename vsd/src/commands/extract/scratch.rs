//! The folder for replayed journals and unfinished files. A replay has the password hashes of the
//! library, so the folder is deleted even after Ctrl-C.

use std::{
    fs,
    path::{Path, PathBuf},
    process, thread,
};

use tempfile::TempDir;
use vs_core::error::Failure;
use vs_export::written_files::file_error;
use vsd_base::system::{exit_for_signal, stop_signal};

/// Its name in the export, where a finished file only has to be renamed.
const FOLDER: &str = ".vsd-extract";

/// The folder is deleted when this is dropped.
pub(super) struct Scratch(PathBuf);

impl Scratch {
    /// A dry run writes nothing to the export, and gets a temporary folder of the system.
    pub(super) fn create(export: &Path, is_dry_run: bool) -> Result<Self, Failure> {
        if is_dry_run {
            let folder = TempDir::with_prefix("vsd-extract-").map_err(|error| {
                file_error(&std::env::temp_dir(), "write in", &error)
                    .hint("set TMPDIR to a folder with room for the metadata")
            })?;
            return Ok(Self(folder.keep()));
        }

        // A run that was killed has left its temporary files.
        let path = export.join(FOLDER);
        let _ = fs::remove_dir_all(&path);
        fs::create_dir(&path).map_err(|error| file_error(&path, "create", &error))?;
        Ok(Self(path))
    }

    pub(super) fn path(&self) -> &Path {
        &self.0
    }

    /// Lets SIGINT and SIGTERM delete the folder and end the process. The extraction blocks its own thread.
    pub(super) fn remove_on_signal(&self) {
        let path = self.0.clone();
        thread::spawn(move || {
            let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build();
            let Ok(runtime) = runtime else { return };

            let signal = runtime.block_on(stop_signal());
            let _ = fs::remove_dir_all(path);
            process::exit(exit_for_signal(signal) as i32);
        });
    }
}

impl Drop for Scratch {
    fn drop(&mut self) {
        // The next run removes what stays.
        let _ = fs::remove_dir_all(&self.0);
    }
}
