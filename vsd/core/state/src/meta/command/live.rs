//! The commands about live streams and messages.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};
use uuid::Uuid;
use vs_core::{
    hash::Hash,
    id::{Ballot, NodeId, VideoId},
    manifest::{MisplacedReplica, Segment, Track},
    media::{index::FragmentRef, kept_range::KeptRange},
    running_hash::RunningHash,
};

use crate::meta::table::{
    VideoAccess,
    chats::{ChatMode, MessageRecord},
    streams::{Schedule, Take},
};

/// A change of the stream of one video.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub enum StreamCommand {
    /// Lists the video, with a scheduled stream.
    Create(NewStream),
    /// A publisher with the old key is disconnected.
    SetKey {
        key: Hash,
    },
    /// A node has a publisher, and gets a new ballot.
    Publish {
        key: Hash,
        node: NodeId,
        /// Drawn by the node, so that a retry gets the same ballot.
        connection: Uuid,
        /// The publisher that the node has found to be gone. Any other one keeps the stream.
        replaces: Option<Ballot>,
    },
    Append(Box<StoredSlice>),
    Disconnect {
        ballot: Ballot,
        /// Whether all that viewers were sent is in the recording.
        is_recorded: bool,
        trouble: Option<String>,
    },
    /// The video is ready, or has failed if nothing was recorded.
    End,
    /// Ends the stream and forgets it. Its video stays, unless it is empty.
    Remove,
    /// What is `None` stays as it is, and 0 removes it.
    SetTimes {
        starts_ms: Option<u64>,
        grace_ms: Option<u64>,
    },
    /// Calls a break, or gives one another length. `None` is a length that is not known.
    Break {
        length_ms: Option<u64>,
    },
    /// Ends a break.
    Resume,
    /// Records the current number of viewers, if it exceeds the stream's peak.
    NotePeak {
        viewers: u64,
    },
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct NewStream {
    pub key: Hash,
    pub title: String,
    pub description: String,
    pub tags: BTreeMap<String, String>,
    pub access: VideoAccess,
    /// The stream's schedule. If it names a channel, the stream uses that channel's key instead of its own.
    #[serde(default, skip_serializing_if = "Schedule::is_default")]
    pub schedule: Schedule,
}

/// About two seconds of every track, whose chunks are on a quorum.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct StoredSlice {
    pub ballot: Ballot,
    /// The take that this slice begins. Set only in the first slice of a ballot.
    pub take: Option<Take>,
    /// The empty tracks, which come with the first slice of a stream.
    pub new_tracks: Vec<Track>,
    pub tracks: Vec<TrackSlice>,
    /// Whether a keyframe follows.
    pub ends_segment: bool,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct TrackSlice {
    pub segment: Segment,
    pub misplaced: Vec<MisplacedReplica>,
    pub first_fragment: FragmentRef,
    /// The running hash of the track up to the end of this slice.
    pub hash: RunningHash,
}

/// A change of the messages of one video.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum ChatCommand {
    Post(MessageRecord),
    Delete {
        number: u64,
    },
    SetMode {
        mode: ChatMode,
    },
    Mute {
        author: String,
        is_muted: bool,
    },
    /// Adds messages of a backup, if exactly `after` were posted so far.
    Restore {
        after: u64,
        messages: Vec<MessageRecord>,
    },
    /// Gives a clip the rules and the messages of the video that it was cut from, unless it has had
    /// messages.
    CopyFrom {
        uncut: VideoId,
        kept: KeptRange,
    },
}
