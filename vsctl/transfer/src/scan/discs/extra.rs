//! The recordings of a disc other than its longest.

use std::path::{Path, PathBuf};

use super::{bluray, dvd};

#[derive(Debug)]
pub struct DiscExtra {
    /// The path under which the longest recording is uploaded.
    pub(crate) main: PathBuf,
    /// What tells it from the others, such as `title 2`.
    pub(crate) label: String,
}

impl DiscExtra {
    /// Returns `None` for any other video.
    pub fn of(path: &Path) -> Option<Self> {
        if let Some((disc, set)) = dvd::split_title_path(path) {
            return Some(Self { main: disc.to_owned(), label: format!("title {set}") });
        }

        let clips = bluray::clips(path.parent()?);
        let (film, others) = clips.split_first()?;
        let label = format!("clip {}", path.file_stem()?.to_string_lossy());
        others.iter().any(|clip| clip == path).then(|| Self { main: film.clone(), label })
    }
}
