//! Files that come back as they were uploaded: the names of a video's own file, and the files in a pack.
//!
//! A pack is a tar file that is stored like a video, but is in no list. So repair, tiers, quotas and backups cover it
//! without knowing of it. A table of files with assets of their own would have needed all of those again.

pub mod archive;
pub mod path;
pub mod tree;

use std::{collections::BTreeSet, ops::Range};

use serde::{Deserialize, Serialize};
use vs_core::{
    error::{ErrorCode, Failure},
    hash::Hash,
    id::VideoId,
};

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
    /// The folder that it was in when it got its first files. It tells how far it has moved since.
    pub origin: FolderPath,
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

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct KeptFile {
    pub path: KeptPath,
    /// Wall time.
    pub modified_ms: u64,
    pub content: Content,
}

/// Where the bytes of a file are in the original.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Content {
    Whole,
    /// A file in a pack, or one of the files that a DVD title was joined from.
    Part(Extent),
    EmptyFolder,
    /// The original was taken out of this file, as a title is out of a disc's image. Only a pack has all its bytes.
    Container,
}

/// A range of an original, and the hash of its bytes.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Extent {
    pub offset: u64,
    pub bytes: u64,
    #[serde(with = "hex_hash")]
    pub sha256: Hash,
}

impl Extent {
    #[must_use]
    pub fn range(&self) -> Range<u64> {
        self.offset..self.offset.saturating_add(self.bytes)
    }
}

impl KeptFiles {
    /// # Errors
    /// When a list or a path is above its limit, or a path is empty.
    pub fn check(&self) -> Result<(), Failure> {
        let lengths = || self.files.iter().map(|file| file.path.as_str().len());
        let videos = self.pack.as_ref().map_or(0, |pack| pack.videos.len());

        let what = if self.files.len() > FILES_MAX || lengths().sum::<usize>() > PATHS_BYTES_MAX {
            format!(
                "a pack or a video has at most {FILES_MAX} files, with {PATHS_BYTES_MAX} bytes of paths"
            )
        } else if lengths().any(|bytes| !(1..=PATH_BYTES_MAX).contains(&bytes)) {
            format!("the path of a file must be 1 to {PATH_BYTES_MAX} bytes")
        } else if videos > PACK_VIDEOS_MAX {
            format!("a pack belongs to at most {PACK_VIDEOS_MAX} videos")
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

/// Backups and exports have these records as JSON, where a hash should read as it does everywhere else.
mod hex_hash {
    use serde::{Deserialize, Deserializer, Serializer, de::Error};
    use vs_core::hash::Hash;

    pub(super) fn serialize<S: Serializer>(hash: &Hash, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.collect_str(hash)
    }

    pub(super) fn deserialize<'de, D: Deserializer<'de>>(from: D) -> Result<Hash, D::Error> {
        String::deserialize(from)?.parse().map_err(D::Error::custom)
    }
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
