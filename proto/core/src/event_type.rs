//! The types of events, and how people select some of them.

use std::fmt;

use serde::{Deserialize, Serialize};

use crate::error::{ErrorCode, Failure};

/// What the `type` of every CloudEvent begins with.
pub const TYPE_PREFIX: &str = "vstack.";
const PATTERNS_MAX: usize = 64;

macro_rules! event_types {
    ($($variant:ident = $name:literal, $about:literal;)*) => {
        /// What an event reports. It is stored by its name, so that must never change.
        #[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
        pub enum EventType { $(#[serde(rename = $name)] $variant,)* }

        impl EventType {
            pub const ALL: &[Self] = &[$(Self::$variant,)*];

            /// Without [`TYPE_PREFIX`].
            #[must_use]
            pub fn name(self) -> &'static str {
                match self { $(Self::$variant => $name,)* }
            }

            /// Returns the one-line description of the event type, for the guide.
            #[must_use]
            pub fn description(self) -> &'static str {
                match self { $(Self::$variant => $about,)* }
            }
        }
    };
}

event_types! {
    VideoAdded = "video.added", "an upload is stored and listed";
    VideoReady = "video.ready", "the tracks of a new video are made, and it can be played";
    VideoFailed = "video.failed", "no tracks could be made; the original is kept";
    VideoEdited = "video.edited", "something else of a video has changed, which `changed` names";
    VideoTrashed = "video.trashed", "a video was moved to the trash";
    VideoRestored = "video.restored", "it was taken out of the trash";
    VideoPurged = "video.purged", "it was deleted for good";
    VideoDamaged = "video.damaged", "some of its chunks can be neither read nor rebuilt";
    VideoRepaired = "video.repaired", "it is whole again";

    TrackAdded = "track.added", "a finished video got subtitles, a poster or a rendition";
    TrackChanged = "track.changed", "a track was replaced, or got other details";
    TrackRemoved = "track.removed", "a track was removed";
    LiveStarted = "live.started", "the first seconds of a live stream are recorded";
    LiveInterrupted = "live.interrupted", "its publisher has gone, and may come back";
    LiveResumed = "live.resumed", "it has come back";
    LiveBreak = "live.break", "its owner has called a break";
    LiveEnded = "live.ended", "the stream has ended";
    ChannelAdded = "channel.added", "a channel was added";
    ChannelChanged = "channel.changed", "its name, folder, key or waiting time has changed";
    ChannelRemoved = "channel.removed", "it was removed";
    MessagePosted = "message.posted", "a video or a stream has new messages";
    MessageDeleted = "message.deleted", "one of its messages was deleted";
    FolderChanged = "folder.changed", "the viewers of a folder have changed";
    PlaylistAdded = "playlist.added", "a playlist was made; Favourites and Watch later have no events";
    PlaylistChanged = "playlist.changed", "its name, its viewers, its videos or their order have changed";
    PlaylistRemoved = "playlist.removed", "it was deleted";

    NodeJoined = "node.joined", "a node has joined the cluster";
    NodeChanged = "node.changed", "something of a node has changed, which `changed` names";
    NodeRemoved = "node.removed", "a node was removed; its alarms end with it";
    NodeDown = "node.down", "alarm: a node has been silent for 10 s";
    NodeUp = "node.up", "it answers again";
    DiskFilling = "disk.filling", "alarm: a disk of a node has passed `storage.warn_percent`";
    DiskFreed = "disk.freed", "all its disks have room again";
    DiskFailed = "disk.failed", "alarm: a chunk directory of a node is missing or takes no writes";
    DiskRecovered = "disk.recovered", "all its chunk directories work again";
    MetadataDiverged = "metadata.diverged", "alarm: the metadata of a node differs from the leader's";
    MetadataConverged = "metadata.converged", "it no longer differs";
    ChunksDegraded = "chunks.degraded", "alarm: some chunks have fewer replicas than they should";
    ChunksRepaired = "chunks.repaired", "all chunks have their replicas again";
    ChunksMissing = "chunks.missing", "alarm: some chunks cannot be read";
    ChunksFound = "chunks.found", "all chunks can be read again";

    JobWaiting = "job.waiting", "a job waits for a worker or for another job";
    JobRunning = "job.running", "a job has started or resumed";
    JobPaused = "job.paused", "an operator has paused it";
    JobDone = "job.done", "it has succeeded";
    JobFailed = "job.failed", "it has failed";
    JobCancelled = "job.cancelled", "it was cancelled";

    AccountAdded = "account.added", "an account was added";
    AccountChanged = "account.changed", "its role, password, quota, folders, groups or display name have changed";
    AccountRemoved = "account.removed", "it was removed";
    GroupAdded = "group.added", "a group of accounts was added";
    GroupRemoved = "group.removed", "it was removed";

    TierDown = "tier.down", "the store of a tier cannot be used";
    TierUp = "tier.up", "it works again";
    BackupFailed = "backup.failed", "the nightly backup has failed";

    ClusterRecovered = "cluster.recovered",
        "the metadata was recovered, and the changes of the last events before this may be undone";
    SearchRebuilding = "search.rebuilding", "an operator has asked for a new search index";
    SinkTest = "sink.test", "`vsctl sink test` was run; only that sink gets this event";
}

/// As the `type` of a CloudEvent.
impl fmt::Display for EventType {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{TYPE_PREFIX}{}", self.name())
    }
}

/// Some types of events. It keeps patterns such as `video.*`, so that it includes the types of later
/// releases. Without any, it includes all.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(transparent)]
pub struct TypeFilter(Vec<String>);

impl TypeFilter {
    /// Reads lists such as `vstack.video.ready,node.*,job`.
    ///
    /// # Errors
    /// For a pattern that no type has.
    pub fn parse(lists: &[String]) -> Result<Self, Failure> {
        let typed = lists.iter().flat_map(|list| list.split(',')).map(str::trim);
        let patterns: Vec<_> =
            typed.filter(|text| !text.is_empty()).map(parse_pattern).collect::<Result<_, _>>()?;

        if patterns.len() > PATTERNS_MAX {
            let what = format!("at most {PATTERNS_MAX} types can be named");
            return Err(Failure::new(ErrorCode::Invalid, what).hint("name groups, as in `video.*`"));
        }
        Ok(Self(patterns))
    }

    #[must_use]
    pub fn includes(&self, kind: EventType) -> bool {
        self.0.is_empty() || self.0.iter().any(|pattern| matches(pattern, kind))
    }

    #[must_use]
    pub fn patterns(&self) -> &[String] {
        &self.0
    }
}

fn parse_pattern(typed: &str) -> Result<String, Failure> {
    let name = typed.strip_prefix(TYPE_PREFIX).unwrap_or(typed);
    let pattern = if name.contains(['.', '*']) { name.to_owned() } else { format!("{name}.*") };
    if EventType::ALL.iter().any(|kind| matches(&pattern, *kind)) {
        return Ok(pattern);
    }

    // The error lists the types of the same group, or else the groups.
    let names = EventType::ALL.iter().map(|kind| kind.name());
    let mut known: Vec<_> = names.clone().filter(|it| group_of(it) == group_of(name)).collect();
    if known.is_empty() {
        known = names.map(group_of).collect();
        known.dedup();
    }
    Err(Failure::new(ErrorCode::Invalid, format!("`{typed}` is not a type of event"))
        .hint(format!("choose from {}", known.join(", "))))
}

fn group_of(name: &str) -> &str {
    name.split_once('.').map_or(name, |(group, _)| group)
}

fn matches(pattern: &str, kind: EventType) -> bool {
    match pattern.strip_suffix('*') {
        Some(start) => kind.name().starts_with(start),
        None => kind.name() == pattern,
    }
}
