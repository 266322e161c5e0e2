//! The events that the player receives and the effects that it asks for.

use std::{fmt, time::Duration};

use vs_core::{
    group::ChunkGroup,
    hash::ChunkHash,
    id::{AssetId, NodeId},
    manifest::{Part, Track, TrackKind},
    unit::{format_hms, human_duration},
};

use crate::{placement::Placement, timeline::Cursor};

/// What to play: the selected tracks, and where their chunks are.
#[derive(Clone, Debug)]
pub struct MediaSource {
    pub asset: AssetId,
    pub tracks: Vec<Track>,
    /// Tracks that may be played instead. Their indexes follow those of `tracks`.
    pub alternatives: Vec<Track>,
    pub placement: Placement,
    /// How long connecting to the cluster took: the first estimate of every node's latency.
    pub connect: Duration,
}

/// A track of a live stream as it is now, with the parts that have changed.
#[derive(Clone, Debug, PartialEq)]
pub struct GrownTrack {
    pub track: Track,
    pub parts: Vec<Part>,
}

/// Position of a chunk in the video. They sort in play order.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct ChunkIndex {
    /// Index among the tracks of the [`MediaSource`].
    pub track: usize,
    pub segment: u32,
    pub chunk: u32,
}

impl ChunkIndex {
    #[must_use]
    pub fn new(track: usize, Cursor { segment, chunk }: Cursor) -> Self {
        Self { track, segment, chunk }
    }

    /// The place of the chunk within its track.
    #[must_use]
    pub fn cursor(self) -> Cursor {
        Cursor { segment: self.segment, chunk: self.chunk }
    }
}

/// A chunk that is only fetched to rebuild another: parity, or a neighbour before the position.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct StripeMember {
    pub stripe: StripeIndex,
    pub member: usize,
}

/// Position of a stripe, counted within its manifest part.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct StripeIndex {
    pub track: usize,
    pub part: u32,
    pub stripe: usize,
}

/// Names the bytes that the caller keeps.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum BufferKey {
    Media(ChunkIndex),
    Recovery(StripeMember),
}

/// One attempt to fetch or rebuild a chunk. Ids are never reused.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct FetchId(pub u64);

/// Counts restarts of the outputs: one at the beginning, one for every seek.
pub type Generation = u32;

/// Why a fetch failed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum FetchFailure {
    /// The node does not have the chunk.
    Absent,
    /// The node's copy does not match the chunk's hash.
    Corrupt,
    /// The node is unreachable, broke off or sent an invalid response.
    Unavailable,
    /// The node sent nothing for too long.
    TimedOut,
}

/// Something that has happened, which the caller passes to the player.
#[derive(Clone, Debug)]
pub enum Event {
    /// Time has passed. The first event starts the playback.
    Tick,
    PartLoaded {
        track: usize,
        part: Box<Part>,
    },
    PartFailed {
        track: usize,
        no: u32,
        /// A retry cannot help.
        is_permanent: bool,
    },
    ChunkProgress {
        fetch: FetchId,
        /// Received so far.
        bytes: u64,
    },
    /// The chunk is complete and matches its hash.
    ChunkDone {
        fetch: FetchId,
    },
    ChunkFailed {
        fetch: FetchId,
        why: FetchFailure,
    },
    /// The chunk was rebuilt and matches its hash.
    Rebuilt {
        fetch: FetchId,
    },
    /// The result does not match the chunk's hash.
    RebuildFailed {
        fetch: FetchId,
    },
    /// All outputs of the track have finished the chunk.
    Consumed {
        at: ChunkIndex,
        generation: Generation,
    },
    Pong {
        node: NodeId,
        latency: Duration,
    },
    PingFailed {
        node: NodeId,
    },
    /// More of a live stream was recorded.
    Grown {
        tracks: Vec<GrownTrack>,
        has_ended: bool,
    },
    /// The placement was refreshed.
    Placement(Placement),
    /// The response to [`Effect::ReloadPlacement`]; none when there is nothing newer.
    PlacementReloaded(Option<Box<Placement>>),
    Pause,
    Resume,
    Seek(Duration),
    /// The position that the loudspeaker or an external player is at.
    Heard(Duration),
    Speed(f64),
    /// Play this track of a kind, or none. For video, none lets the player choose.
    Select(TrackKind, Option<usize>),
    /// The height of the picture on the screen, in pixels: no larger rendition than needed is
    /// chosen.
    ScreenLines(u32),
    /// The user excludes a node (true), or includes it again (false).
    Exclude(NodeId, bool),
    /// Lowers the limit of bytes that are held.
    LimitBytes(u64),
    /// Only fetch the start buffer, until [`Event::Resume`].
    Prefetch,
    Quit,
}

/// Something that the player asks the caller to do.
#[derive(Clone, Debug, PartialEq)]
pub enum Effect {
    FetchPart {
        track: usize,
        no: u32,
    },
    FetchChunk {
        fetch: FetchId,
        /// The chunk to play.
        at: ChunkIndex,
        /// What to fetch: that chunk, or another of its stripe.
        key: BufferKey,
        hash: ChunkHash,
        node: NodeId,
    },
    /// Rebuild a member of a stripe from others that the caller keeps, and verify it. If an
    /// identical chunk is buffered, `from` is that one alone.
    Rebuild {
        fetch: FetchId,
        at: ChunkIndex,
        group: Box<ChunkGroup>,
        member: usize,
        from: Vec<(usize, BufferKey)>,
    },
    /// Stop the fetch and ignore its result.
    CancelFetch {
        fetch: FetchId,
    },
    /// Restart the outputs, each track with its init segment. They show nothing before `position`.
    Restart {
        generation: Generation,
        position: Duration,
        tracks: Vec<usize>,
    },
    /// From this time on the picture comes from this track, whose next chunk is the first of a
    /// segment.
    Switch {
        track: usize,
        from: Duration,
    },
    /// Feed the track's next chunk to its outputs. The caller holds its verified bytes.
    Feed {
        at: ChunkIndex,
        generation: Generation,
    },
    /// Drop the bytes.
    Release {
        key: BufferKey,
    },
    Ping {
        node: NodeId,
    },
    /// A chunk or part is missing: check whether there is a newer placement.
    ReloadPlacement,
    /// Count a view: once per playback, when its first chunk has arrived.
    CountView,
    Log(LogMessage),
    Finish(EndReason),
}

/// How a playback ended.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum EndReason {
    Completed,
    Quit,
    /// No node returned an intact copy of this chunk in time.
    ChunkLost {
        at: ChunkIndex,
        hash: ChunkHash,
    },
    /// A part of the manifest is unavailable.
    PartLost {
        track: usize,
        no: u32,
    },
    /// Playback did not start in time.
    StartTimedOut,
}

/// A line of the playback log.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum LogMessage {
    GapSkipped {
        from: Duration,
        to: Duration,
    },
    Started {
        after: Duration,
    },
    Rebuffering {
        at: Duration,
    },
    Resumed {
        stalled: Duration,
    },
    Seek {
        to: Duration,
    },
    /// A node has not delivered the chunk that plays at this time.
    FetchFailed {
        node: NodeId,
        why: FetchFailure,
        at: Duration,
    },
    /// A fetch that has failed is repeated on another node.
    Failover {
        from: NodeId,
        to: NodeId,
    },
    Rebuilt {
        from: Duration,
        to: Duration,
    },
    Excluded {
        node: NodeId,
    },
    Hedge {
        slow: NodeId,
        other: Option<NodeId>,
    },
    Switch {
        track: String,
        from: Duration,
    },
    PartRetry {
        track: String,
        no: u32,
    },
}

impl fmt::Display for LogMessage {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Started { after } => write!(f, "playing after {}", human_duration(*after)),
            Self::Rebuffering { at } => write!(f, "buffer empty at {}", format_hms(*at)),
            Self::Resumed { stalled } => {
                write!(f, "playing again after {}", human_duration(*stalled))
            }
            Self::Seek { to } => write!(f, "seek to {}", format_hms(*to)),
            Self::FetchFailed { node, why, at } => match why {
                FetchFailure::Absent => {
                    write!(f, "{node} does not have the chunk at {}", format_hms(*at))
                }
                FetchFailure::Corrupt => {
                    write!(f, "{node} sent a damaged chunk at {}", format_hms(*at))
                }
                FetchFailure::Unavailable => write!(f, "{node} stopped responding"),
                FetchFailure::TimedOut => write!(f, "{node} timed out"),
            },
            Self::Failover { from, to } => write!(f, "a fetch moved from {from} to {to}"),
            Self::Rebuilt { from, to } => {
                write!(f, "rebuilt {} to {} from parity", format_hms(*from), format_hms(*to))
            }
            Self::Excluded { node } => {
                write!(f, "{node} keeps failing, so it is tried last for now")
            }
            Self::Hedge { slow, other: Some(other) } => {
                write!(f, "{slow} is slow, also trying {other}")
            }
            Self::Hedge { slow, other: None } => {
                write!(f, "{slow} is slow, rebuilding its chunk from parity")
            }
            Self::Switch { track, from } => write!(f, "quality {track} from {}", format_hms(*from)),
            Self::GapSkipped { from, to } => {
                write!(f, "skipped {} to {}, which is damaged", format_hms(*from), format_hms(*to))
            }
            Self::PartRetry { track, no } => {
                write!(f, "part {no} of {track} failed to load, retrying")
            }
        }
    }
}
