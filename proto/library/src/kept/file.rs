//! One file of a holder: its path, and where its bytes are.

use std::ops::Range;

use serde::{Deserialize, Serialize};
use vs_core::hash::Hash;

use super::{path::KeptPath, version::Version};
use crate::folder::FolderPath;

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct KeptFile {
    pub path: KeptPath,
    /// Wall time.
    pub modified_ms: u64,
    pub content: Content,
    /// The path in the pack's tar file, if the file has got another since.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub packed_as: Option<KeptPath>,
    /// `None` until the library has recorded the file in its table, which needs command version 27.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub version: Option<Version>,
}

impl KeptFile {
    /// Describes a file that the library has not recorded yet.
    #[must_use]
    pub fn new(path: KeptPath, modified_ms: u64, content: Content) -> Self {
        Self { path, modified_ms, content, packed_as: None, version: None }
    }

    /// Describes the original of a video under the name that it was uploaded with. The recording of a stream has none.
    #[must_use]
    pub fn of_video(folder: &FolderPath, file_name: &str, modified_ms: u64) -> Option<Self> {
        let name = KeptPath::new(file_name);
        (!name.as_str().is_empty())
            .then(|| Self::new(name.under(folder), modified_ms, Content::Whole))
    }

    /// Returns the path that the tar file of its pack has for it.
    #[must_use]
    pub fn packed_path(&self) -> &KeptPath {
        self.packed_as.as_ref().unwrap_or(&self.path)
    }

    /// Gives the file another path. A pack never changes, so one of its files remembers the path in the tar file.
    pub fn move_to(&mut self, path: KeptPath, is_in_pack: bool) {
        let packed = self.packed_path().clone();
        self.packed_as = (is_in_pack && packed != path).then_some(packed);
        self.path = path;
    }

    /// Whether somebody has moved this file to the trash, without its holder.
    #[must_use]
    pub fn is_removed(&self) -> bool {
        self.version.is_some_and(|version| version.is_removed)
    }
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

impl Content {
    /// Returns the range of the file, given that of the whole original. An empty folder and a container have none.
    #[must_use]
    pub fn extent_in(self, original: Extent) -> Option<Extent> {
        match self {
            Self::Whole => Some(original),
            Self::Part(extent) => Some(extent),
            Self::EmptyFolder | Self::Container => None,
        }
    }

    /// Returns the hash of a file that is a part of its original.
    #[must_use]
    pub fn part_sha256(self) -> Option<Hash> {
        if let Self::Part(extent) = self { Some(extent.sha256) } else { None }
    }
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
    /// Returns the range of a whole file.
    #[must_use]
    pub fn whole(bytes: u64, sha256: Hash) -> Self {
        Self { offset: 0, bytes, sha256 }
    }

    #[must_use]
    pub fn range(&self) -> Range<u64> {
        self.offset..self.offset.saturating_add(self.bytes)
    }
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
