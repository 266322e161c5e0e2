//! What belongs to a library as a whole, as exports and backups store it.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

/// The names of the tables whose rows have these types.
pub const FOLDER_RULES: &str = "folder_rule";
pub const GAPS: &str = "gap";
pub const PLAYLISTS: &str = "playlist";
pub const REMOVED_SOURCES: &str = "removed_import";

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct FolderViewers {
    pub folder: String,
    /// The uploader whose videos alone they are for; empty for all videos.
    pub owner: String,
    pub viewers: Vec<String>,
    pub set_at_ms: u64,
}

impl FolderViewers {
    /// Returns what tells it from the other rules of a library.
    #[must_use]
    pub fn key(&self) -> String {
        format!("{}:{}", self.owner, self.folder)
    }
}

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct SavedPlaylist {
    pub id: String,
    pub kind: Kind,
    pub name: String,
    pub owner: String,
    /// `None` stands for every account.
    pub viewers: Option<Vec<String>>,
    pub source: Option<String>,
    pub created_at_ms: u64,
    pub changed_at_ms: u64,
    pub videos: Vec<String>,
    /// The folder that it was made of.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub folder: Option<String>,
    /// Who may add to it besides its owner.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub contributors: Vec<String>,
    /// The contributor of each video that one has added. The name is empty for an account that was removed.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub added_by: BTreeMap<String, String>,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Kind {
    #[default]
    Named,
    Favourites,
    WatchLater,
}

impl SavedPlaylist {
    /// Returns what tells it from the other playlists of a library. A personal one has another id in a new library.
    #[must_use]
    pub fn key(&self) -> String {
        match self.kind {
            Kind::Named => self.id.clone(),
            Kind::Favourites => format!("{}:favourites", self.owner),
            Kind::WatchLater => format!("{}:watch-later", self.owner),
        }
    }
}

#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct RemovedSource {
    pub source: String,
    /// The removed video's folder. With `owner` and `private`, it decides for which accounts the source counts as removed.
    pub folder: String,
    pub owner: String,
    pub private: bool,
}

impl RemovedSource {
    /// Returns what tells it from the other removed sources of a library.
    #[must_use]
    pub fn key(&self) -> String {
        format!("{}:{}", self.owner, self.source)
    }
}

/// How many files an uploaded folder of one account has lost.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct SavedGap {
    pub folder: String,
    pub owner: String,
    /// Those whose videos were in the trash.
    pub trashed: u64,
    pub purged: u64,
}

impl SavedGap {
    /// Returns what tells it from the other counts of a library.
    #[must_use]
    pub fn key(&self) -> String {
        format!("{}:{}", self.owner, self.folder)
    }
}
