//! Playlists: ordered lists of videos, of which "Favourites" and "Watch later" are two.
//!
//! Each video of a playlist has a rank, and the ranks have gaps. So adding or moving a video writes
//! two rows, however long the list is. A purged video keeps its place, where nobody sees it, and is
//! there again once it is restored from a backup.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};
use vs_core::{
    hash::Hash,
    id::{AccountId, PlaylistId, VideoId},
    limit::PLAYLIST_VIDEOS_MAX,
};
use vs_library::folder::FolderPath;

use super::{
    accounts::{ACCOUNTS_MAX, Principals},
    watching::ViewerId,
};
use crate::meta::{
    table_def::{TableDef, key, load, page},
    view::{Read, View},
};

/// The most named playlists of a library. A name finds its playlist by reading all of them.
pub const PLAYLISTS_MAX: usize = 20_000;
/// The most of one account.
pub const OWN_PLAYLISTS_MAX: usize = 1_000;
pub const PLAYLIST_SOURCE_CHARS_MAX: usize = 500;

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum PlaylistKind {
    Favourites,
    WatchLater,
    /// A playlist that a user has created.
    Named,
}

impl PlaylistKind {
    /// Every viewer has one of each, which nobody else sees.
    pub const PERSONAL: [Self; 2] = [Self::Favourites, Self::WatchLater];
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct PlaylistRecord {
    pub id: PlaylistId,
    pub kind: PlaylistKind,
    pub name: String,
    /// The playlist's owner. This is a viewer id, so that `admin` inherits the playlists of a
    /// library that had no accounts.
    pub owner: ViewerId,
    /// Who sees it besides its owner. `None` means every account. Each video is judged by itself.
    pub viewers: Option<Principals>,
    /// What a program has made it of, such as a playlist of a web site, so that it finds it again.
    pub source: Option<String>,
    /// Wall time, like `changed_ms`.
    pub created_ms: u64,
    /// The wall time of the last change. It grows with every change, and tells a restore whether
    /// its backup is newer.
    pub changed_ms: u64,
    #[serde(default, skip_serializing_if = "Album::is_default")]
    pub album: Album,
}

/// What makes a playlist a family's album. It needs command version 24.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct Album {
    /// The folder that it was made of. Only those who reach that folder see it, until it gets new viewers.
    pub folder: Option<FolderPath>,
    /// Who may add to it besides its owner.
    pub contributors: Principals,
    /// The videos that they have added.
    pub added_by: BTreeMap<VideoId, AccountId>,
}

impl Album {
    #[must_use]
    pub fn is_default(&self) -> bool {
        *self == Self::default()
    }
}

impl PlaylistRecord {
    /// A personal playlist as it is until something is added to it.
    #[must_use]
    pub fn personal(owner: ViewerId, kind: PlaylistKind) -> Self {
        let name = if kind == PlaylistKind::Favourites { "Favourites" } else { "Watch later" };
        Self {
            id: Self::personal_id(owner, kind),
            kind,
            name: name.to_owned(),
            owner,
            viewers: Some(Principals::new()),
            source: None,
            created_ms: 0,
            changed_ms: 0,
            album: Default::default(),
        }
    }

    #[must_use]
    pub fn personal_id(owner: ViewerId, kind: PlaylistKind) -> PlaylistId {
        Self::id_of(
            owner,
            if kind == PlaylistKind::Favourites { b"favourites" } else { b"watch later" },
        )
    }

    /// An id that no other owner can arrive at.
    #[must_use]
    pub fn id_of(owner: ViewerId, seed: &[u8]) -> PlaylistId {
        PlaylistId::from_random(
            Hash::of(&[&owner.0.as_bytes()[..], seed].concat()).0.as_chunks().0[0],
        )
    }

    #[must_use]
    pub fn is_personal(&self) -> bool {
        self.kind != PlaylistKind::Named
    }
}

pub(crate) struct Playlists;

impl TableDef for Playlists {
    const TAG: u8 = 0x90;
    type Id = PlaylistId;
    type Value = PlaylistRecord;
}

pub(crate) struct PlaylistOrder;

impl TableDef for PlaylistOrder {
    const TAG: u8 = 0x91;
    type Id = (PlaylistId, u64);
    type Value = VideoId;
}

pub(crate) struct PlaylistRanks;

impl TableDef for PlaylistRanks {
    const TAG: u8 = 0x92;
    type Id = (PlaylistId, VideoId);
    type Value = u64;
}

/// A video that is nobody's favourite has no row.
pub(crate) struct FavouriteCounts;

impl TableDef for FavouriteCounts {
    const TAG: u8 = 0x93;
    type Id = VideoId;
    type Value = u64;
}

impl View<'_> {
    pub fn playlist(&self, id: PlaylistId) -> Read<Option<PlaylistRecord>> {
        load::<Playlists>(self.tables, &id)
    }

    /// In the order of their ids. A personal one is among them only once it has been used.
    pub fn playlists(&self) -> Read<Vec<PlaylistRecord>> {
        self.all::<Playlists>(PLAYLISTS_MAX + PlaylistKind::PERSONAL.len() * (ACCOUNTS_MAX + 1))
    }

    pub fn personal_playlist(&self, owner: ViewerId, kind: PlaylistKind) -> Read<PlaylistRecord> {
        let unused = PlaylistRecord::personal(owner, kind);
        Ok(self.playlist(unused.id)?.unwrap_or(unused))
    }

    /// In their order, with those that are in the trash or purged.
    pub fn playlist_videos(&self, id: PlaylistId) -> Read<Vec<VideoId>> {
        self.first_playlist_videos(id, PLAYLIST_VIDEOS_MAX)
    }

    pub fn first_playlist_videos(&self, id: PlaylistId, limit: usize) -> Read<Vec<VideoId>> {
        Ok(self.ranked_videos(id, limit)?.into_iter().map(|(_, video)| video).collect())
    }

    pub(crate) fn ranked_videos(&self, id: PlaylistId, limit: usize) -> Read<Vec<(u64, VideoId)>> {
        let rows = page::<PlaylistOrder>(self.tables, &key::<PlaylistOrder>(&id), None, limit)?;
        Ok(rows.into_iter().map(|((_, rank), video)| (rank, video)).collect())
    }

    pub fn playlist_has(&self, id: PlaylistId, video: VideoId) -> Read<bool> {
        Ok(load::<PlaylistRanks>(self.tables, &(id, video))?.is_some())
    }

    /// How many viewers have a video as a favourite.
    pub fn favourites_of(&self, video: VideoId) -> Read<u64> {
        Ok(load::<FavouriteCounts>(self.tables, &video)?.unwrap_or(0))
    }
}
