//! Live streams. A stream belongs to a video that is listed from the start, and whose asset is
//! `processing` until the stream ends. Meanwhile the last manifest part of each track grows.

use serde::{Deserialize, Serialize};
use uuid::Uuid;
use vs_core::{
    hash::Hash,
    id::{AssetId, Ballot, ChannelId, NodeId, VideoId},
    limit::PAGE_ITEMS_MAX,
    running_hash::RunningHash,
};

use super::{clock::ClusterTime, jobs::is_zero, settings::SettingName};
use crate::{
    meta::{
        table_def::{TableDef, load, page},
        view::{Read, View},
    },
    stream_format::Format,
};

/// Most streams that are scheduled or live.
pub const OPEN_STREAMS_MAX: usize = 100;
pub const TAKES_MAX: usize = 500;
/// A stream ends by itself at this length.
pub const STREAM_US_MAX: u64 = 48 * 3_600_000_000;
/// A publisher of which nothing was recorded for this long counts as gone.
pub const PUBLISHER_SILENCE_MS: u64 = 8_000;
/// The longest break, and the length of one for which its owner has named none.
pub const BREAK_MS_MAX: u64 = 2 * 3_600_000;
pub const OPEN_BREAK_MS: u64 = 3_600_000;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum StreamState {
    Scheduled,
    /// The stream has a publisher, or waits for it to reconnect.
    Live,
    Ended,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct StreamRecord {
    pub video: VideoId,
    pub asset: AssetId,
    /// The SHA-256 of its key.
    pub key: Hash,
    pub publisher: Option<Publisher>,
    /// When a take last grew or ended. Before the first one, when a publisher last came or went.
    pub last_active: ClusterTime,
    pub takes: Vec<Take>,
    /// The number that the next segment has in live playlists.
    pub next_sequence: u64,
    /// Whether the next slice continues the last segment.
    pub is_segment_open: bool,
    /// The running hash of each track.
    pub hashes: Vec<RunningHash>,
    /// Why the last publisher was disconnected, if it was.
    pub trouble: Option<String>,
    /// Wall time, for display.
    pub ended_ms: Option<u64>,

    // The others need command version 20.
    #[serde(default, skip_serializing_if = "Schedule::is_default")]
    pub schedule: Schedule,
    /// Whether the stream was created because a publisher connected to its channel. If so, it is
    /// removed if nothing is recorded.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_unplanned: bool,
    /// The break that the owner has announced. A new take, a slice that arrives after the break's
    /// time, or the owner ends it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub called_break: Option<Break>,
    #[serde(default, skip_serializing_if = "is_zero")]
    pub peak_viewers: u64,
}

/// When and where a stream is to be sent.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Schedule {
    /// Wall time. It is what viewers are told, and keeps no publisher out.
    pub starts_ms: Option<u64>,
    /// How long the stream waits for its publisher. See [`View::grace_ms`].
    pub grace_ms: Option<u64>,
    pub channel: Option<ChannelId>,
}

impl Schedule {
    #[must_use]
    pub fn is_default(&self) -> bool {
        *self == Self::default()
    }
}

/// A pause that the owner of a stream has announced.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Break {
    /// The stream begins to wait for its publisher only then.
    pub until: ClusterTime,
    /// The wall time at which the break ends, if the owner has given a duration.
    pub ends_ms: Option<u64>,
    /// The publisher that was connected when the break was called, if none of its slices was recorded yet.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub outlasts: Option<Ballot>,
}

impl StreamRecord {
    pub fn state(&self) -> StreamState {
        if self.ended_ms.is_some() {
            StreamState::Ended
        } else if self.publisher.is_none() && self.takes.is_empty() {
            StreamState::Scheduled
        } else {
            StreamState::Live
        }
    }

    pub fn is_open(&self) -> bool {
        self.ended_ms.is_none()
    }

    /// Returns the publisher's ballot, if the stream has a publisher.
    pub fn ballot(&self) -> Option<Ballot> {
        self.publisher.map(|publisher| publisher.ballot)
    }

    /// The take of its publisher, once a slice of that is recorded.
    pub fn running_take(&self) -> Option<&Take> {
        self.takes.last().filter(|take| Some(take.ballot) == self.ballot())
    }
}

/// The one connection that may add to the recording.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Publisher {
    pub node: NodeId,
    pub ballot: Ballot,
    pub connection: Uuid,
}

/// What one connection of a publisher has sent. The recording has the takes without pauses between them.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Take {
    pub ballot: Ballot,
    pub format: Format,
    /// The number of its first segment in the tracks, and in live playlists.
    pub first_segment: u32,
    pub first_sequence: u64,
    /// The wall time at which the video would have begun without those pauses.
    pub origin_ms: u64,
}

pub(crate) struct Streams;

impl TableDef for Streams {
    const TAG: u8 = 0x80;
    type Id = VideoId;
    type Value = StreamRecord;
}

/// The streams that have not ended.
pub(crate) struct OpenStreams;

impl TableDef for OpenStreams {
    const TAG: u8 = 0x81;
    type Id = VideoId;
    type Value = ();
}

impl View<'_> {
    pub fn stream(&self, video: VideoId) -> Read<Option<StreamRecord>> {
        load::<Streams>(self.tables, &video)
    }

    /// How long a stream waits for its publisher: as it says, or else its channel, or else the setting.
    pub fn grace_ms(&self, schedule: &Schedule) -> Read<u64> {
        let channel = schedule.channel.map(|id| self.channel(id)).transpose()?.flatten();
        let chosen = schedule.grace_ms.or(channel.and_then(|channel| channel.grace_ms));
        chosen.map_or_else(|| self.setting(SettingName::LiveGrace), Ok)
    }

    /// A page of all streams, in the order of their videos' ids.
    pub fn streams(&self, after: Option<VideoId>) -> Read<Vec<StreamRecord>> {
        let rows =
            page::<Streams>(self.tables, &[Streams::TAG], after.as_ref(), PAGE_ITEMS_MAX as usize)?;
        Ok(rows.into_iter().map(|(_, stream)| stream).collect())
    }

    /// All that are scheduled or live.
    pub fn open_streams(&self) -> Read<Vec<StreamRecord>> {
        let rows = page::<OpenStreams>(self.tables, &[OpenStreams::TAG], None, OPEN_STREAMS_MAX)?;
        rows.into_iter().filter_map(|(video, ())| self.stream(video).transpose()).collect()
    }
}
