//! Where purged videos were downloaded from, so that an import does not fetch them again.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};
use uuid::Uuid;
use vs_core::{hash::Hash, id::VideoId};
use vs_library::{SOURCE_ID_TAG, SOURCE_TAG, folder::FolderPath};

use super::{accounts::VideoAccess, verdict::Placed, videos::VideoRecord};
use crate::meta::{
    table_def::TableDef,
    view::{Read, View},
};

/// The site of a video and its id there, as a line of yt-dlp's archive file has them.
#[must_use]
pub fn source_in(tags: &BTreeMap<String, String>) -> Option<String> {
    Some(format!("{} {}", tags.get(SOURCE_TAG)?, tags.get(SOURCE_ID_TAG)?))
}

/// What is kept of a downloaded video after it is purged.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct PurgedSource {
    /// As [`source_in`] gives it.
    pub source: String,
    pub folder: FolderPath,
    pub access: VideoAccess,
}

impl PurgedSource {
    #[must_use]
    pub fn of(video: &VideoRecord) -> Option<Self> {
        Some(Self {
            source: source_in(&video.tags)?,
            folder: video.folder(),
            access: video.access.clone(),
        })
    }

    /// Each owner has a row of their own, since they may keep the same download from each other.
    #[must_use]
    pub fn key(&self) -> Hash {
        let owner = self.access.owner.map_or(Uuid::nil(), |owner| owner.0);
        Hash::of(&[owner.as_bytes(), self.source.as_bytes()].concat())
    }

    /// Returns a placeholder video for visibility checks: the record applies to callers who would see that video.
    #[must_use]
    pub fn as_video(&self) -> Placed<'_> {
        Placed::unrated(VideoId(Uuid::nil()), &self.folder, &self.access)
    }
}

pub(crate) struct PurgedSources;

impl TableDef for PurgedSources {
    const TAG: u8 = 0x94;
    type Id = Hash;
    type Value = PurgedSource;
}

impl View<'_> {
    /// A page of them, in the order of their keys.
    pub fn purged_sources(&self, after: Option<Hash>, limit: u32) -> Read<Vec<PurgedSource>> {
        self.list::<PurgedSources>(after, limit)
    }
}
