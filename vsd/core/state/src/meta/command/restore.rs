//! The commands that restore from a backup what an upload cannot set. None of them replaces an
//! account or a link.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};
use vs_core::{
    id::{AccountId, ClusterId, VideoId},
    media::details::{Chapter, TrackDetails},
};

use super::access::AccountChanges;
use crate::meta::table::{
    accounts::{ExternalId, Principals},
    daily_views::{DailyViews, Day},
    sinks::NotifierKind,
    tokens::TokenRecord,
};

/// One step of restoring a backup.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum RestoreCommand {
    /// Adds an account. Rejected if one has this name.
    Account {
        account: AccountId,
        name: String,
        changes: AccountChanges,
        created_ms: u64,
        #[serde(default, skip_serializing_if = "Option::is_none")]
        external_id: Option<ExternalId>,
    },
    /// Adds a link. A known one only gets its suspension and its withheld videos, so a revoked one stays revoked.
    Link(TokenRecord),
    /// All accounts and links that this library had at this time were restored.
    AccessDone { source: ClusterId, saved_ms: u64 },
    /// Sets the dates, the owner and the viewers of a video that was uploaded again, and raises its
    /// views to these.
    ///
    /// Rejected if somebody has changed the video since. It keeps its revision, so that a restore
    /// can be repeated.
    Video(RestoredVideo),
    /// Lists the notifiers of a backup as missing, unless the library has a sink of that name.
    MissingNotifiers(BTreeMap<String, NotifierKind>),
    /// Makes sure that a removed video opens to nobody when it comes back. Its links are suspended, and it leaves the
    /// playlists that have links. If it is in the trash, it becomes private and leaves it. It needs command version 26.
    CloseVideo { video: VideoId },
}

/// What a backup knows about a video besides its content and description.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct RestoredVideo {
    pub video: VideoId,
    pub created_ms: u64,
    pub file_modified_ms: Option<u64>,
    pub views: u64,
    pub viewed_ms: Option<u64>,
    pub owner: Option<AccountId>,
    /// `None` means every account.
    pub viewers: Option<Principals>,
    /// Ignored for a video with an original.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub media: Option<Box<RestoredMedia>>,
    /// The views of each day. Days that would not be kept are ignored.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub days: Vec<(Day, DailyViews)>,
}

/// What the uploaded file said of a video whose original was not kept.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct RestoredMedia {
    pub chapters: Vec<Chapter>,
    pub recorded_ms: Option<u64>,
    /// In the order of the audio tracks.
    pub audio: Vec<TrackDetails>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub recorded_offset_minutes: Option<i16>,
}
