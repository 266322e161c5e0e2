//! Room on this machine for one video of a restore.

use std::{env, fs::Permissions, io, os::unix::fs::PermissionsExt, path::PathBuf};

use tempfile::TempDir;
use vs_core::error::Failure;
use vs_export::written_files::file_error;

/// A temporary folder that is made when it is first needed, and deleted when this is dropped.
#[derive(Debug, Default)]
pub(crate) struct Scratch(Option<TempDir>);

impl Scratch {
    pub(crate) fn path(&mut self, name: &str) -> Result<PathBuf, Failure> {
        let folder = match self.0.take() {
            Some(made) => made,
            None => tempfile::Builder::new()
                .prefix("vsctl-restore-")
                .permissions(Permissions::from_mode(0o700))
                .tempdir()
                .map_err(|error| scratch_error(&error))?,
        };
        Ok(self.0.insert(folder).path().join(name))
    }
}

pub(crate) fn scratch_error(error: &io::Error) -> Failure {
    file_error(&env::temp_dir(), "write to", error)
        .hint("set TMPDIR to a folder with enough space for the largest video, and 100 MB more")
}
