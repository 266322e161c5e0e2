//! The journal, which stores the event stream. [`events`](super::events) is the older list behind a
//! plain `vsctl events`.
//!
//! Invariants:
//! - Ids only grow. They jump ahead at a recovery, so the id of a lost event is not used again.
//! - The journal has every event after [`JournalBounds::dropped`], up to [`JournalBounds::last`].

use serde::{Deserialize, Serialize};
use vs_core::{
    event_type::EventType,
    id::{AccountId, ChannelId, GroupId, INCARNATION_BIT, JobId, NodeId, PlaylistId, VideoId},
    manifest::TrackKind,
};
use vs_library::{folder::FolderPath, naming::VideoFacts};

use super::{
    accounts::{AccountRole, VideoAccess},
    clock::ClusterTime,
    jobs::JobKind,
    videos::VideoRecord,
};
use crate::meta::{
    kv::{TableError, Txn},
    table_def::{TableDef, load},
    view::{Read, View},
};

/// More events than any recovery loses.
const LOST_EVENTS_MAX: u64 = 1 << 32;

/// The place of an event in the stream. The default lies before the first one.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct StreamPosition {
    pub id: u64,
    /// Unlike ids, these have no gaps, so they tell how many events lie between two positions.
    pub number: u64,
}

impl StreamPosition {
    /// How many events come after this position, up to and including `later`.
    #[must_use]
    pub fn events_until(self, later: Self) -> u64 {
        later.number.saturating_sub(self.number)
    }
}

/// Which events the journal has.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct JournalBounds {
    /// The newest event that retention has deleted.
    pub dropped: StreamPosition,
    pub last: StreamPosition,
}

/// One event of the stream.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct JournalEntry {
    pub position: StreamPosition,
    pub at: ClusterTime,
    pub wall_ms: u64,
    pub report: Report,
}

/// What an event says.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Report {
    pub kind: EventType,
    pub about: About,
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub changed: Vec<Changed>,
    /// Why something has failed, or what an alarm is about, in the words of a command.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub detail: Option<String>,
}

impl Report {
    #[must_use]
    pub fn new(kind: EventType, about: About) -> Self {
        Self { kind, about, changed: Vec::new(), detail: None }
    }
}

/// The subject of an event, as it was right after the change.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum About {
    Cluster,
    Video(VideoSnapshot),
    Track { video: VideoSnapshot, name: String, kind: TrackKind, language: Option<String> },
    Folder(FolderPath),
    Node { id: NodeId, addr: String },
    Job { id: JobId, kind: JobKind, node: Option<NodeId>, video: Option<VideoId> },
    Account { id: AccountId, name: String, role: AccountRole },
    Group { id: GroupId, name: String },
    Channel { id: ChannelId, name: String, folder: FolderPath },
    Playlist { id: PlaylistId, name: String },
}

/// Enough of a video to name it and to tell who saw it, even after it is purged.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct VideoSnapshot {
    pub id: VideoId,
    pub revision: u64,
    pub title: String,
    pub file_name: String,
    pub folder: FolderPath,
    #[serde(default, skip_serializing_if = "VideoFacts::is_empty")]
    pub facts: VideoFacts,
    /// The video's access, with the viewers narrowed to those who could also see its folder.
    #[serde(default, skip_serializing_if = "VideoAccess::is_default")]
    pub access: VideoAccess,
}

impl From<&VideoRecord> for VideoSnapshot {
    fn from(video: &VideoRecord) -> Self {
        Self {
            id: video.id,
            revision: video.revision,
            title: video.title.clone(),
            file_name: video.file_name.clone(),
            folder: video.folder(),
            facts: video.facts.for_naming(),
            access: video.access.clone(),
        }
    }
}

/// A part of a video, a node or an account that has changed.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Changed {
    Title,
    Description,
    Tags,
    Folder,
    /// Series, season, episode, year or dates.
    Details,
    Owner,
    Viewers,
    /// The video has moved to another asset.
    Content,
    Chapters,
    /// The marks to skip.
    Marks,
    /// Who may write messages.
    Chat,
    Redundancy,

    Address,
    Zone,
    Roles,
    Version,
    Weight,
    /// Whether the node is in use, being drained or being removed.
    State,
    Disks,

    Role,
    Password,
    Quota,
    /// The folders that an account is limited to.
    Limit,
    Groups,
    DisplayName,
}

pub(crate) struct Journal;

impl TableDef for Journal {
    const TAG: u8 = 0x55;
    type Id = u64;
    type Value = JournalEntry;
}

pub(crate) struct Bounds;

impl TableDef for Bounds {
    const TAG: u8 = 0x56;
    type Id = ();
    type Value = JournalBounds;
}

/// Appends one event for each report.
pub(crate) fn append(
    txn: &mut Txn<'_>,
    at: ClusterTime,
    wall_ms: u64,
    reports: impl IntoIterator<Item = Report>,
) -> Result<(), TableError> {
    let mut bounds = txn.load::<Bounds>(&())?.unwrap_or_default();
    for report in reports {
        let position = StreamPosition { id: bounds.last.id + 1, number: bounds.last.number + 1 };
        txn.put::<Journal>(&position.id, &JournalEntry { position, at, wall_ms, report });
        bounds.last = position;
    }
    txn.put::<Bounds>(&(), &bounds);
    Ok(())
}

/// Appends the event of a recovery, with an id beyond all that lost events may have had.
pub(crate) fn append_recovery(
    txn: &mut Txn<'_>,
    incarnation: u16,
    at: ClusterTime,
    wall_ms: u64,
) -> Result<(), TableError> {
    let mut bounds = txn.load::<Bounds>(&())?.unwrap_or_default();

    // A snapshot that is loaded twice gives the same incarnation twice, so the clock has to tell the
    // two apart. No cluster makes an event each microsecond.
    let by_clock = wall_ms.saturating_mul(1_000).max(u64::from(incarnation) << INCARNATION_BIT);
    let is_clock_behind = by_clock <= bounds.last.id;
    bounds.last.id = if is_clock_behind { bounds.last.id + LOST_EVENTS_MAX } else { by_clock };

    txn.put::<Bounds>(&(), &bounds);
    append(txn, at, wall_ms, [Report::new(EventType::ClusterRecovered, About::Cluster)])
}

impl View<'_> {
    pub fn journal_bounds(&self) -> Read<JournalBounds> {
        Ok(load::<Bounds>(self.tables, &())?.unwrap_or_default())
    }

    /// The events of the stream after the one with this id, as far as they are kept.
    pub fn journal(&self, after: u64, limit: u32) -> Read<Vec<JournalEntry>> {
        let bounds = self.journal_bounds()?;
        if after >= bounds.last.id {
            return Ok(Vec::new());
        }
        // A scan from an earlier key would step over the tombstone of each deleted event.
        self.list::<Journal>(Some(after.max(bounds.dropped.id)), limit)
    }
}
