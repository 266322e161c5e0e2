//! What the library records about one upload of a path.

use serde::{Deserialize, Serialize};

/// One upload of a path. The versions of a path that have the same owner replace each other.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct Version {
    /// Wall time. It is later than that of the version which this one has replaced, whatever the clock has said.
    pub uploaded_ms: u64,
    #[serde(skip_serializing_if = "UploadedAs::is_part_of_folder")]
    pub uploaded_as: UploadedAs,
    /// Whether the path belongs to no account, although its holder does. An operator's upload continues such a path.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub is_unowned: bool,
    /// Whether a later upload has taken the path. This stays true if the later one is removed.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub is_replaced: bool,
    /// Whether the file is in the trash by itself, without its holder.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub is_removed: bool,
    /// Whether the owner has accepted that the file is in the trash, so that its folder counts as complete without it.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub is_gap_accepted: bool,
    /// Whether a restore has yet to give the file its owner. Until then, it neither replaces nor is replaced.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub awaits_owner: bool,
}

/// How a file has got its path.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum UploadedAs {
    #[default]
    PartOfFolder,
    /// A video was uploaded by itself, so no uploaded folder misses it.
    SingleVideo,
    /// A video was uploaded with a folder, and the uploader has yet to send its exact path.
    Provisional,
}

impl UploadedAs {
    #[must_use]
    pub fn is_part_of_folder(&self) -> bool {
        *self == Self::PartOfFolder
    }
}

impl Version {
    /// Whether this version has its path, and is not in the trash by itself.
    #[must_use]
    pub fn is_current(self) -> bool {
        !self.is_replaced && !self.is_removed
    }

    /// Whether the folder of the file is incomplete once the file is in the trash or purged.
    #[must_use]
    pub fn leaves_gap(self) -> bool {
        self.uploaded_as.is_part_of_folder() && !self.is_replaced && !self.is_gap_accepted
    }
}
