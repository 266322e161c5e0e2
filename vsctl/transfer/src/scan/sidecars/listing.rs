//! The entries of folders, each of which is listed only once.

use std::{
    collections::HashMap,
    fs, io,
    path::{Path, PathBuf},
    rc::Rc,
};

use vs_core::text::{fold, sanitize};
use vs_library::files::companions::{Listing, videos};

#[derive(Debug, Default)]
pub(crate) struct Listings {
    folders: HashMap<PathBuf, Rc<Listing>>,
    video_counts: HashMap<PathBuf, usize>,
    /// One for each folder that cannot be listed.
    pub warnings: Vec<String>,
}

impl Listings {
    pub(super) fn of(&mut self, folder: &Path) -> Rc<Listing> {
        let listing = self.folders.entry(folder.to_owned()).or_insert_with(|| {
            let listed = read_listing(folder).unwrap_or_else(|error| {
                // Without the folder there is no video either, and its upload says so.
                if folder.is_dir() {
                    self.warnings.push(sanitize(&format!(
                        "cannot list {}, so its subtitles and posters are skipped: {error}",
                        folder.display()
                    )));
                }
                Listing::new()
            });
            Rc::new(listed)
        });
        listing.clone()
    }

    pub(crate) fn count_videos(&mut self, folder: &Path) -> usize {
        let listing = self.of(folder);
        *self.video_counts.entry(folder.to_owned()).or_insert_with(|| videos(&listing).count())
    }
}

/// An empty path is the working directory.
fn read_listing(folder: &Path) -> io::Result<Listing> {
    let mut listing = Listing::new();
    for entry in fs::read_dir(Path::new(".").join(folder))? {
        let name = entry?.file_name();
        listing.insert(fold(&name.to_string_lossy()), folder.join(&name));
    }
    Ok(listing)
}
