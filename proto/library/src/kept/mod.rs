//! Files that come back as they were uploaded: the names of a video's own file, and the files in a pack.
//!
//! A pack is a tar file that is stored like a video, but is in no list. So repair, tiers, quotas and backups cover it
//! without knowing of it. Both are *holders* of files.
//!
//! The record of a holder lists the path and the [version](version::Version) of each of its files. Backups, exports and
//! journals have these records, so each of them can rebuild the [tree] without a library.

pub mod archive;
mod file;
pub mod gaps;
pub mod numbering;
pub mod path;
pub mod tree;
pub mod version;

use std::collections::BTreeSet;

use serde::{Deserialize, Serialize};
use vs_core::{
    error::{ErrorCode, Failure},
    id::VideoId,
};

pub use self::file::{Content, Extent, KeptFile};
use self::path::{KeptPath, PATH_BYTES_MAX};
use crate::folder::FolderPath;

/// The most files in a pack, and the most names of a video.
pub const FILES_MAX: usize = 1_000;
/// The most bytes in all their paths together.
pub const PATHS_BYTES_MAX: usize = 256 << 10;
/// The most videos that a pack belongs to.
pub const PACK_VIDEOS_MAX: usize = 1_000;
/// The most packs of a video.
pub const PACKS_PER_VIDEO_MAX: usize = 1_000;
/// Uploaders begin another pack at this size. A larger file has a pack of its own.
const PACK_BYTES: u64 = 1 << 30;

/// The files that the original of a video or of a pack holds.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct KeptFiles {
    /// The folder that it was in when it got its first files. Only the entries of command version 26 use it.
    pub origin: FolderPath,
    /// Empty for a video that has no uploaded path, such as a clip that the library has cut.
    pub files: Vec<KeptFile>,
    /// `None` for a video.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub pack: Option<Pack>,
}

/// Whom the files of a pack belong to.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct Pack {
    /// Empty for the files of a folder, which belong to their uploader. A purged video stays here, since a restore
    /// brings it back under the same id.
    pub videos: BTreeSet<VideoId>,
    /// Whether the files go with the uncut video when it is trimmed. These are proxies and thumbnails, and the subtitle files
    /// that a trim has set apart.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub has_previews: bool,
}

impl KeptFiles {
    /// Whether it has anything that only command version 27 can store.
    #[must_use]
    pub fn is_recorded(&self) -> bool {
        self.files.iter().any(|file| file.version.is_some() || file.packed_as.is_some())
    }

    /// Whether a video with these names can get a further one.
    #[must_use]
    pub fn has_room_for(&self, name: &KeptFile) -> bool {
        let bytes = name.path.as_str().len();
        let used: usize = self.files.iter().map(|file| file.path.as_str().len()).sum();
        self.files.len() < FILES_MAX
            && (1..=PATH_BYTES_MAX).contains(&bytes)
            && used + bytes <= PATHS_BYTES_MAX
    }

    /// Moves all files below a folder, as when an export is read back into one.
    pub fn move_under(&mut self, folder: &FolderPath) {
        for file in &mut self.files {
            file.move_to(file.path.under(folder), self.pack.is_some());
        }
    }

    /// # Errors
    /// When a list or a path is above its limit, or a path is empty.
    pub fn check(&self) -> Result<(), Failure> {
        let lengths = || self.files.iter().map(|file| file.packed_path().as_str().len());
        let has_valid_path = |file: &KeptFile| {
            let paths = [&file.path, file.packed_path()];
            paths.iter().all(|path| (1..=PATH_BYTES_MAX).contains(&path.as_str().len()))
        };
        let videos = self.pack.as_ref().map_or(0, |pack| pack.videos.len());

        let what = if self.files.len() > FILES_MAX || lengths().sum::<usize>() > PATHS_BYTES_MAX {
            format!(
                "one upload can have at most {FILES_MAX} files, with {PATHS_BYTES_MAX} bytes of paths"
            )
        } else if !self.files.iter().all(has_valid_path) {
            format!("the path of a file must be 1 to {PATH_BYTES_MAX} bytes")
        } else if videos > PACK_VIDEOS_MAX {
            format!("a file can belong to at most {PACK_VIDEOS_MAX} videos")
        } else {
            return Ok(());
        };
        Err(Failure::new(ErrorCode::Invalid, what))
    }
}

/// Returns the folder for a pack: the deepest one around all its files that a video could be in.
pub fn folder_around<'a>(paths: impl Iterator<Item = &'a KeptPath>) -> FolderPath {
    let widen = |mut around: FolderPath, folder: FolderPath| {
        while !around.contains(&folder) {
            around = around.parent();
        }
        around
    };

    let mut around = paths.map(KeptPath::folder).reduce(widen).unwrap_or_default();
    while FolderPath::parse(around.as_str()).is_err() {
        around = around.parent();
    }
    around
}

/// Splits files into the runs that each fill one pack. `measure` returns the path and the size of a file.
pub fn split_into_packs<T>(files: &[T], measure: impl Fn(&T) -> (&KeptPath, u64)) -> Vec<&[T]> {
    let mut packs = Vec::new();
    let mut first = 0;
    let mut paths_bytes = 0;
    let mut content_bytes = 0_u64;

    for (at, file) in files.iter().enumerate() {
        let (path, bytes) = measure(file);
        paths_bytes += path.as_str().len();
        content_bytes = content_bytes.saturating_add(bytes);

        let is_full =
            at - first == FILES_MAX || paths_bytes > PATHS_BYTES_MAX || content_bytes > PACK_BYTES;
        if is_full && at > first {
            packs.push(&files[first..at]);
            first = at;
            paths_bytes = path.as_str().len();
            content_bytes = bytes;
        }
    }

    packs.extend(Some(&files[first..]).filter(|rest| !rest.is_empty()));
    packs
}

#[cfg(test)]
mod tests {
    use super::*;

    fn pack_lengths(sizes: &[u64], path: &str) -> Vec<usize> {
        let files = Vec::from_iter(sizes.iter().map(|bytes| (KeptPath::new(path), *bytes)));
        let packs = split_into_packs(&files, |(path, bytes)| (path, *bytes));
        packs.iter().map(|pack| pack.len()).collect()
    }

    #[test]
    fn a_pack_ends_at_each_of_its_limits() {
        assert_eq!(pack_lengths(&[1; 2_001], "a"), [1_000, 1_000, 1]);
        assert_eq!(pack_lengths(&[1; 65], &"a".repeat(4_096)), [64, 1]);
        assert_eq!(pack_lengths(&[1, 5 << 30, 1, 1], "a"), [1, 1, 2]);
        assert_eq!(pack_lengths(&[], "a"), [0; 0]);
    }
}
