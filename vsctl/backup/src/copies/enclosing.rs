//! Finds out whether a local file lies inside a backup, as the files of one made with `--as-files` do.

use std::{
    collections::HashMap,
    io::ErrorKind,
    path::{Path, PathBuf},
};

use vs_client::cli::site::site_of_path;
use vs_core::site::Site;

use crate::medium::source::OWN;

/// The site of the backup around each folder that was looked at, or `None` if it is in no backup.
#[derive(Debug, Default)]
pub(super) struct EnclosingBackups(HashMap<PathBuf, Option<Site>>);

impl EnclosingBackups {
    /// Returns the site of the backup that a file lies in. A backup is known by its records, so that it is also found under
    /// another path or through a share.
    pub(super) fn site_around(&mut self, file: &Path) -> Option<Site> {
        let file = file.canonicalize().unwrap_or_else(|_| file.to_owned());
        let folder = file.parent()?;

        let site = self
            .0
            .entry(folder.to_owned())
            .or_insert_with(|| folder.ancestors().find(|above| is_backup(above)).map(site_of_path));
        site.clone()
    }
}

/// Only the owner of a backup may enter its subfolder, whereas others may be able to read the videos beside that.
fn is_backup(folder: &Path) -> bool {
    let own = folder.join(OWN);
    match own.join("videos").metadata() {
        Ok(records) => records.is_dir(),
        Err(error) => error.kind() == ErrorKind::PermissionDenied && own.is_dir(),
    }
}
