//! What belongs to a library as a whole, as exports and backups store it.

use std::collections::HashSet;

use serde::{Deserialize, Serialize};
use vs_wire::v1;

use crate::node_keys::NodeKeys;

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct FolderViewers {
    pub folder: String,
    /// The uploader whose videos alone they are for; empty for all videos.
    pub owner: String,
    pub viewers: Vec<String>,
    pub set_at_ms: u64,
    #[serde(flatten)]
    pub more: NodeKeys,
}

impl From<v1::SavedFolderViewers> for FolderViewers {
    fn from(
        v1::SavedFolderViewers { folder, owner, viewers, set_at_ms, more_json }: v1::SavedFolderViewers,
    ) -> Self {
        Self { folder, owner, viewers, set_at_ms, more: NodeKeys::from_wire(&more_json) }
    }
}

impl From<FolderViewers> for v1::SavedFolderViewers {
    fn from(FolderViewers { folder, owner, viewers, set_at_ms, more }: FolderViewers) -> Self {
        Self { folder, owner, viewers, set_at_ms, more_json: more.to_wire() }
    }
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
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
    #[serde(flatten)]
    pub more: NodeKeys,
}

#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Kind {
    Named,
    Favourites,
    WatchLater,
}

impl SavedPlaylist {
    /// A personal playlist has another id in a new library.
    #[must_use]
    pub fn is_same_list(&self, other: &Self) -> bool {
        self.id == other.id
            || (self.kind != Kind::Named && self.kind == other.kind && self.owner == other.owner)
    }

    /// Returns the playlist with the videos of an earlier state first, and then those that were added since. `None` if it
    /// has them all.
    #[must_use]
    pub fn with_videos_of(&self, earlier: &Self) -> Option<Self> {
        let known: HashSet<_> = earlier.videos.iter().collect();
        let added = self.videos.iter().filter(|video| !known.contains(video));
        let videos: Vec<_> = earlier.videos.iter().chain(added).cloned().collect();
        (videos.len() > self.videos.len()).then(|| Self {
            videos,
            changed_at_ms: self.changed_at_ms + 1,
            ..self.clone()
        })
    }
}

impl From<v1::SavedPlaylist> for SavedPlaylist {
    fn from(playlist: v1::SavedPlaylist) -> Self {
        Self {
            kind: match playlist.kind() {
                v1::PlaylistKind::Named => Kind::Named,
                v1::PlaylistKind::Favourites => Kind::Favourites,
                v1::PlaylistKind::WatchLater => Kind::WatchLater,
            },
            id: playlist.id,
            name: playlist.name,
            owner: playlist.owner,
            viewers: playlist.viewers.map(|viewers| viewers.names),
            source: playlist.source,
            created_at_ms: playlist.created_at_ms,
            changed_at_ms: playlist.changed_at_ms,
            videos: playlist.videos,
            more: NodeKeys::from_wire(&playlist.more_json),
        }
    }
}

impl From<SavedPlaylist> for v1::SavedPlaylist {
    fn from(playlist: SavedPlaylist) -> Self {
        let kind = match playlist.kind {
            Kind::Named => v1::PlaylistKind::Named,
            Kind::Favourites => v1::PlaylistKind::Favourites,
            Kind::WatchLater => v1::PlaylistKind::WatchLater,
        };
        Self {
            id: playlist.id,
            kind: kind.into(),
            name: playlist.name,
            owner: playlist.owner,
            viewers: playlist.viewers.map(|names| v1::Viewers { names }),
            source: playlist.source,
            created_at_ms: playlist.created_at_ms,
            changed_at_ms: playlist.changed_at_ms,
            videos: playlist.videos,
            more_json: playlist.more.to_wire(),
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
