//! The command version of the cluster (`internals/formats.md#command-versions`).

use serde::{Deserialize, Serialize};
use vs_core::{
    id::VideoId,
    limit::{
        APPS_VERSION, CHANNELS_VERSION, EDIT_BASIS_VERSION, EVENTS_VERSION, FIRST_HELD_VERSION,
        GROUPS_VERSION, KINDS_VERSION, LIBRARY_VERSION, LIVE_VERSION, PIECES_VERSION,
        PLAYLISTS_VERSION, RECOVERY_VERSION, TIERS_VERSION, TRACKS_MAX,
    },
};

use super::{
    clock::ClusterTime,
    rejection::{Reason, Rejection},
};
use crate::meta::{
    table_def::{TableDef, load},
    view::{Read, View},
};

/// The newest commands and rules that this build applies.
pub const COMMAND_VERSION: u32 = 24;
/// The version of builds that announce none.
pub const BASE_COMMAND_VERSION: u32 = 3;
/// Most tracks of an asset before version 5.
pub(crate) const EARLIER_TRACKS_MAX: usize = 64;

/// The command version of the cluster, which decides which rules apply.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct UpgradeRecord {
    /// All nodes apply this version, and older builds cannot join.
    pub version: u32,
    /// The last video that was added to the indexes by age and file name, while that is in
    /// progress.
    pub indexed_until: Option<VideoId>,
    /// Since when views are counted for each day. `None` before version 18.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub daily_views_since: Option<ClusterTime>,
}

impl Default for UpgradeRecord {
    fn default() -> Self {
        Self { version: BASE_COMMAND_VERSION, indexed_until: None, daily_views_since: None }
    }
}

impl UpgradeRecord {
    /// Whether the cluster is still at the version of an earlier release that it can go back to.
    #[must_use]
    pub fn can_go_back(&self) -> bool {
        (FIRST_HELD_VERSION..COMMAND_VERSION).contains(&self.version)
    }

    fn require(&self, needed: u32) -> Result<(), Rejection> {
        let too_early = Reason::VersionNotRaised { has: self.version, needed };
        if self.version >= needed { Ok(()) } else { Err(too_early.into()) }
    }

    /// Whether the number of nodes that the alarms expect can go down.
    #[must_use]
    pub fn has_accepted_sizes(&self) -> bool {
        self.version >= 24
    }

    /// Whether the state takes the alarm for a replica whose metadata differs.
    #[must_use]
    pub fn has_divergence_alarm(&self) -> bool {
        self.version >= 24
    }

    /// Whether the note of a backup can say that it lies on a disk of the library.
    #[must_use]
    pub fn has_backup_disk_note(&self) -> bool {
        self.version >= 24
    }

    /// Whether a track that completes a draft also settles the jobs that were making the draft.
    #[must_use]
    pub fn settles_draft_jobs(&self) -> bool {
        self.version >= 24
    }

    /// # Errors
    /// Unless the state has what [`APPS_VERSION`] adds.
    pub fn require_apps(&self) -> Result<(), Rejection> {
        self.require(APPS_VERSION)
    }

    /// Whether the state has what [`PLAYLISTS_VERSION`] adds.
    #[must_use]
    pub fn has_playlists(&self) -> bool {
        self.version >= PLAYLISTS_VERSION
    }

    /// # Errors
    /// Unless it [has that](Self::has_playlists).
    pub fn require_playlists(&self) -> Result<(), Rejection> {
        self.require(PLAYLISTS_VERSION)
    }

    /// Whether the state has what [`CHANNELS_VERSION`] adds.
    #[must_use]
    pub fn has_channels(&self) -> bool {
        self.version >= CHANNELS_VERSION
    }

    /// # Errors
    /// Unless it [has that](Self::has_channels).
    pub fn require_channels(&self) -> Result<(), Rejection> {
        self.require(CHANNELS_VERSION)
    }

    /// Whether the state has what [`KINDS_VERSION`] adds.
    #[must_use]
    pub fn has_kinds(&self) -> bool {
        self.version >= KINDS_VERSION
    }

    /// Whether one tick can count minutes, so that an idle leader need not write every second.
    #[must_use]
    pub fn has_long_ticks(&self) -> bool {
        self.version >= 18
    }

    /// Whether views and the time watched are counted for each day.
    #[must_use]
    pub fn has_daily_views(&self) -> bool {
        self.version >= 18
    }

    /// Whether the state has what [`EDIT_BASIS_VERSION`] adds.
    #[must_use]
    pub fn has_edit_basis(&self) -> bool {
        self.version >= EDIT_BASIS_VERSION
    }

    /// Whether the state has what [`GROUPS_VERSION`] adds.
    #[must_use]
    pub fn has_groups(&self) -> bool {
        self.version >= GROUPS_VERSION
    }

    /// Whether the state has what [`RECOVERY_VERSION`] adds.
    #[must_use]
    pub fn has_recovery(&self) -> bool {
        self.version >= RECOVERY_VERSION
    }

    /// # Errors
    /// Unless it [has that](Self::has_recovery).
    pub fn require_recovery(&self) -> Result<(), Rejection> {
        self.require(RECOVERY_VERSION)
    }

    /// Whether renditions are made piece by piece.
    #[must_use]
    pub fn has_pieces(&self) -> bool {
        self.version >= PIECES_VERSION
    }

    /// Whether a token that has ended makes room when the table of tokens is full.
    #[must_use]
    pub fn evicts_ended_tokens(&self) -> bool {
        self.version >= 14
    }

    pub fn require_live(&self) -> Result<(), Rejection> {
        self.require(LIVE_VERSION)
    }

    /// # Errors
    /// Unless the state takes tiers and a nightly backup.
    pub fn require_tiers(&self) -> Result<(), Rejection> {
        self.require(TIERS_VERSION)
    }

    /// Whether changes are written to the journal, and a poster can be replaced.
    #[must_use]
    pub fn has_event_stream(&self) -> bool {
        self.version >= EVENTS_VERSION
    }

    /// # Errors
    /// Unless it [has one](Self::has_event_stream).
    pub fn require_event_stream(&self) -> Result<(), Rejection> {
        self.require(EVENTS_VERSION)
    }

    /// # Errors
    /// Before the cluster version whose sinks can be notifiers.
    pub fn require_notifiers(&self) -> Result<(), Rejection> {
        self.require(24)
    }

    /// Whether the state takes the facts of videos, viewers and links of folders, and positions.
    #[must_use]
    pub fn has_library_commands(&self) -> bool {
        self.version >= LIBRARY_VERSION
    }

    /// # Errors
    /// Unless it [has them](Self::has_library_commands).
    pub fn require_library_commands(&self) -> Result<(), Rejection> {
        self.require(LIBRARY_VERSION)
    }

    /// Whether an original can be derived from the other tracks.
    #[must_use]
    pub fn has_derived_originals(&self) -> bool {
        self.version >= 9
    }

    /// Whether the state takes details of tracks, chapters and dates of recording, and tracks can
    /// be made anew.
    #[must_use]
    pub fn has_track_details(&self) -> bool {
        self.version >= 9
    }

    /// Whether a link names the token that has made it.
    #[must_use]
    pub fn has_link_makers(&self) -> bool {
        self.version >= 9
    }

    /// Whether an open upload can be amended and repinned, and keeps its tus metadata.
    #[must_use]
    pub fn has_upload_changes(&self) -> bool {
        self.version >= 9
    }

    /// Whether tracks can be added and removed, and videos keep the time of their last view.
    #[must_use]
    pub fn has_track_changes(&self) -> bool {
        self.version >= 7
    }

    /// Whether the log takes batches, and an edit leaves the indexes alone if it changes none of
    /// their keys.
    #[must_use]
    pub fn has_batches(&self) -> bool {
        self.version >= 6
    }

    /// Whether the state takes fragment indexes, posters, sidecars, dates of files and missing
    /// durations.
    #[must_use]
    pub fn has_media_details(&self) -> bool {
        self.version >= 5
    }

    #[must_use]
    pub fn tracks_max(&self) -> usize {
        if self.has_media_details() { TRACKS_MAX } else { EARLIER_TRACKS_MAX }
    }

    /// Whether changes of videos update the indexes by age and file name.
    #[must_use]
    pub fn updates_age_index(&self) -> bool {
        self.version >= 4
    }

    /// Whether those indexes have all videos.
    #[must_use]
    pub fn has_age_index(&self) -> bool {
        self.updates_age_index() && self.indexed_until.is_none()
    }
}

#[derive(Debug)]
pub struct Upgrade;

impl TableDef for Upgrade {
    const TAG: u8 = 0x05;
    type Id = ();
    type Value = UpgradeRecord;
}

impl View<'_> {
    /// The command version of the cluster.
    pub fn upgrade(&self) -> Read<UpgradeRecord> {
        Ok(load::<Upgrade>(self.tables, &())?.unwrap_or_default())
    }
}
