//! The rules of the state machine that have changed between command versions. No code outside it may depend on them.
//!
//! Old entries are applied again after a crash, on a node that joins, and when a journal is recovered. Each must then have
//! the effect that it had at first (CON-2), so a rule and its version stay for ever. Everything else runs only on a
//! migrated library, which has the rules of the previous release.

use super::{
    table::upgrade::UpgradeRecord,
    view::{Read, View},
};

/// A rule that holds from a certain command version on.
#[derive(Clone, Copy, Debug)]
pub(super) enum Rule {
    /// Changes of videos update the indexes by age and file name.
    AgeIndex,
    /// An asset has up to 256 tracks instead of 64, and an upload records the date of its file and updates a restored video.
    MediaDetails,
    /// An edit leaves the indexes alone if it changes none of their keys.
    LeanEdits,
    /// Tracks can be added and removed, videos keep the time of their last view, and the jobs that ended last are kept.
    TrackChanges,
    /// Originals are derived from the other tracks.
    DerivedOriginals,
    /// A video remembers its first folder, and a removed account loses its positions.
    Library,
    /// Changes are written to the event stream, and a new poster replaces the old one.
    Events,
    /// Commands for tiers are accepted.
    Tiers,
    /// Commands for streams and chats are accepted.
    Live,
    /// A token that has ended makes room when the table of tokens is full.
    TokenEviction,
    /// A repair keeps added tracks and the revision, and doubts, recoveries and the widest layout are noted.
    Recovery,
    /// An upload records that it has added a duplicate.
    AddedDuplicates,
    /// One tick can count minutes.
    LongTicks,
    /// Views are counted for each day.
    DailyViews,
    /// Commands for channels and replaced content are accepted, and `live.grace` has its longer default.
    Channels,
    /// Commands for playlists are accepted, and the sources of purged videos are remembered.
    Playlists,
    /// A planned removal lowers the number of nodes that the alarms expect.
    AcceptedSizes,
    /// A track that completes a draft also settles the jobs that were making the draft.
    SettledDraftJobs,
    /// A break outlasts the first slice of the connection during which it was called.
    LastingBreaks,
    /// An erasure-coded asset can have replicated parts.
    ReplicatedParts,
    /// The times of snapshots are noted.
    RecoveryNotes,
    /// A failed upload records its cause beside its reason.
    FailureCauses,
    /// Changes leave stamps, and deletions leave tombstones.
    Stamps,
    /// Restricting a video stops the links that were made earlier.
    StoppedLinks,
    /// An upload brings a trashed video back as a private one, purged files are remembered, and a private mark needs no accounts.
    ClosedRepeats,
    /// Added tracks belong to videos, and not to their asset.
    TrackOwners,
    /// A purge is noted, so that the words of its video are erased.
    Erasure,
    /// The description of a file names its camera, and says why a stream was corrected.
    SourceDetails,
}

impl Rule {
    pub(super) const fn since(self) -> u32 {
        match self {
            Self::AgeIndex => 4,
            Self::MediaDetails => 5,
            Self::LeanEdits => 6,
            Self::TrackChanges => 7,
            Self::DerivedOriginals => 9,
            Self::Library => 10,
            Self::Events => 11,
            Self::Tiers => 12,
            Self::Live => 13,
            Self::TokenEviction => 14,
            Self::Recovery => 15,
            Self::AddedDuplicates => 16,
            Self::LongTicks | Self::DailyViews => 18,
            Self::Channels => 20,
            Self::Playlists => 21,
            Self::AcceptedSizes | Self::SettledDraftJobs | Self::LastingBreaks => 24,
            Self::ReplicatedParts | Self::RecoveryNotes => 25,
            Self::FailureCauses
            | Self::Stamps
            | Self::StoppedLinks
            | Self::ClosedRepeats
            | Self::TrackOwners
            | Self::Erasure
            | Self::SourceDetails => 26,
        }
    }

    pub(super) const fn holds_in(self, record: &UpgradeRecord) -> bool {
        record.version >= self.since()
    }
}

impl View<'_> {
    /// Whether the next entry is applied by this rule.
    pub(super) fn follows(&self, rule: Rule) -> Read<bool> {
        Ok(rule.holds_in(&self.upgrade()?))
    }
}
