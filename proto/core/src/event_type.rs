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
    VideoAdded = "video.added", "an upload was stored and is now listed";
    VideoReady = "video.ready", "a new video was processed and can be played";
    VideoFailed = "video.failed", "processing failed; the original is kept";
    VideoEdited = "video.edited", "another property of a video changed; `changed` says which";
    VideoTrashed = "video.trashed", "a video was moved to the trash";
    VideoRestored = "video.restored", "it was restored from the trash";
    VideoPurged = "video.purged", "it was permanently deleted";
    VideoDamaged = "video.damaged", "some of its chunks can be neither read nor rebuilt";
    VideoRepaired = "video.repaired", "it was repaired";

    TrackAdded = "track.added", "subtitles, a poster or a rendition were added to a finished video";
    TrackChanged = "track.changed", "a track was replaced, or its details changed";
    TrackRemoved = "track.removed", "a track was removed";
    LiveStarted = "live.started", "a live stream has started recording";
    LiveInterrupted = "live.interrupted", "its publisher disconnected and may reconnect";
    LiveResumed = "live.resumed", "the publisher reconnected";
    LiveBreak = "live.break", "its owner started a break";
    LiveEnded = "live.ended", "the stream has ended";
    ChannelAdded = "channel.added", "a channel was added";
    ChannelChanged = "channel.changed", "its name, folder, key or waiting time has changed";
    ChannelRemoved = "channel.removed", "it was removed";
    MessagePosted = "message.posted", "a video or a stream has new messages";
    MessageDeleted = "message.deleted", "one of its messages was deleted";
    FolderChanged = "folder.changed", "the viewers of a folder have changed";
    PlaylistAdded = "playlist.added", "a playlist was created; Favourites and Watch later have no events";
    PlaylistChanged = "playlist.changed", "its name, its viewers, its videos or their order have changed";
    PlaylistRemoved = "playlist.removed", "it was deleted";

    NodeJoined = "node.joined", "a node has joined the cluster";
    NodeChanged = "node.changed", "a property of a node changed; `changed` says which";
    NodeRemoved = "node.removed", "a node was removed; its alarms are cleared";
    NodeDown = "node.down", "alarm: a node has not responded for 10 seconds";
    NodeUp = "node.up", "it is responding again";
    DiskFilling = "disk.filling", "alarm: a node's disk usage exceeds `storage.warn_percent`";
    DiskFreed = "disk.freed", "all its disks have enough free space again";
    DiskFailed = "disk.failed", "alarm: a node's chunk directory is missing or not writable";
    DiskRecovered = "disk.recovered", "all its chunk directories work again";
    MetadataDiverged = "metadata.diverged", "alarm: a node's metadata differs from the leader's";
    MetadataConverged = "metadata.converged", "it no longer differs";
    ChunksDegraded = "chunks.degraded", "alarm: some chunks have fewer replicas than they should";
    ChunksRepaired = "chunks.repaired", "all chunks are fully replicated again";
    ChunksMissing = "chunks.missing", "alarm: some chunks cannot be read";
    ChunksFound = "chunks.found", "all chunks can be read again";

    JobWaiting = "job.waiting", "a job is waiting for a worker or for another job";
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

    TierDown = "tier.down", "a tier's storage is unavailable";
    TierUp = "tier.up", "it works again";
    BackupFailed = "backup.failed", "the nightly backup has failed";

    ClusterRecovered = "cluster.recovered",
        "the metadata was recovered, and changes reported shortly before may have been rolled back";
    SearchRebuilding = "search.rebuilding", "an operator requested a rebuild of the search index";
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
            let what = format!("at most {PATTERNS_MAX} event types can be specified");
            return Err(
                Failure::new(ErrorCode::Invalid, what).hint("use wildcards, such as `video.*`")
            );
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
    Err(Failure::new(ErrorCode::Invalid, format!("unknown event type `{typed}`"))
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
