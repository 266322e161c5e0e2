//! What routine uploads have brought once, so that they do not bring it back after somebody has removed it.

use std::collections::BTreeSet;

use serde::{Deserialize, Serialize};
use vs_core::{
    codec,
    hash::Hash,
    id::{PlaylistId, VideoId},
};
use vs_library::folder::FolderPath;

use super::{accounts::VideoAccess, watching::ViewerId};
use crate::meta::{
    table_def::{TableDef, load},
    view::{Read, View},
};

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Receipt {
    pub owner: ViewerId,
    pub item: Received,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Received {
    /// A file that has come over WebDAV, or that a video had before it was trimmed.
    File {
        sha256: Hash,
        video: VideoId,
    },
    /// A folder of an upload that has become a playlist.
    Album {
        folder: FolderPath,
        playlist: PlaylistId,
    },
    AlbumVideo {
        playlist: PlaylistId,
        video: VideoId,
    },
    /// The file of a video that was purged. It needs command version 26.
    Purged {
        sha256: Hash,
    },
}

/// What a receipt is looked up by. Keys are hashes of its encoding, which therefore must not change.
#[derive(Clone, Copy, Debug, Serialize)]
pub enum ReceiptKey<'a> {
    File(Hash),
    Album(&'a FolderPath),
    AlbumVideo(PlaylistId, VideoId),
    Purged(Hash),
}

impl ReceiptKey<'_> {
    fn of(self, owner: ViewerId) -> Hash {
        Hash::of(&codec::encode(&(owner, self)))
    }
}

impl Receipt {
    #[must_use]
    pub fn key(&self) -> Hash {
        let key = match &self.item {
            Received::File { sha256, .. } => ReceiptKey::File(*sha256),
            Received::Album { folder, .. } => ReceiptKey::Album(folder),
            Received::AlbumVideo { playlist, video } => ReceiptKey::AlbumVideo(*playlist, *video),
            Received::Purged { sha256 } => ReceiptKey::Purged(*sha256),
        };
        key.of(self.owner)
    }
}

pub(crate) struct Receipts;

impl TableDef for Receipts {
    const TAG: u8 = 0x95;
    type Id = Hash;
    type Value = Receipt;
}

impl View<'_> {
    pub fn received(&self, owner: ViewerId, key: ReceiptKey<'_>) -> Read<Option<Received>> {
        Ok(load::<Receipts>(self.tables, &key.of(owner))?.map(|receipt| receipt.item))
    }

    /// Returns the owner of the receipts for a video or an upload.
    pub fn receipt_owner(&self, access: &VideoAccess) -> Read<ViewerId> {
        Ok(self.owner(access)?.as_ref().map_or(ViewerId::FIRST, ViewerId::of))
    }

    /// Returns the receipts that any owner has under this key.
    pub fn received_by_anyone(&self, key: ReceiptKey<'_>) -> Read<Vec<Received>> {
        let mut owners = BTreeSet::from([ViewerId::FIRST]);
        owners.extend(self.accounts()?.iter().map(ViewerId::of));
        owners.into_iter().filter_map(|owner| self.received(owner, key).transpose()).collect()
    }

    /// Returns the videos that any account has made of the file with this SHA-256. They may have been trimmed or purged since.
    pub fn videos_received_from(&self, sha256: Hash) -> Read<Vec<VideoId>> {
        let mut videos = Vec::new();
        for receipt in self.received_by_anyone(ReceiptKey::File(sha256))? {
            if let Received::File { video, .. } = receipt {
                videos.push(video);
            }
        }
        Ok(videos)
    }

    /// Returns the SHA-256 of each file that a receipt ties to this video, which includes those that it had
    /// before it was trimmed. This reads all receipts.
    pub fn files_received_as(&self, id: VideoId) -> Read<Vec<Hash>> {
        let mut files = Vec::new();
        self.for_each::<Receipts>(|receipt| {
            if let Received::File { sha256, video } = receipt.item
                && video == id
            {
                files.push(sha256);
            }
            Ok(())
        })?;
        Ok(files)
    }

    /// Returns a page of receipts, in the order of their keys.
    pub fn receipts(&self, after: Option<Hash>, limit: u32) -> Read<Vec<Receipt>> {
        self.list::<Receipts>(after, limit)
    }
}
