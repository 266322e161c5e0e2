//! The commands of the state machine, as they are stored in the log.
//!
//! Applying is deterministic, so all that varies is in the command: the proposer draws random ids,
//! and the leader adds the wall time and how much time has passed. Commands of
//! earlier releases are still applied, so fields are only added, with a default that keeps the old
//! meaning (`golden/`).

pub(crate) mod access;
pub(crate) mod channel;
pub(crate) mod events;
pub(crate) mod files;
pub mod library;
pub(crate) mod live;
pub(crate) mod piece;
pub(crate) mod playlist;
pub(crate) mod restore;
pub(crate) mod tier;

use std::collections::{BTreeMap, BTreeSet};

use serde::{Deserialize, Serialize};
use uuid::Uuid;
use vs_core::{
    hash::Hash,
    id::{
        AssetId, Ballot, ChannelId, ClusterId, Epoch, JobId, NodeId, PlaylistId, UploadId, Version,
        VideoId,
    },
    layout::{DesiredState, Layout, Scheme},
    manifest::Track,
    media::{details::TrackDetails, index::IndexPage},
    version::PREVIOUS_VERSION,
};
use vs_library::naming::VideoFacts;

use super::{
    command::{
        access::AccessCommand,
        channel::ChannelCommand,
        events::EventsCommand,
        library::LibraryCommand,
        live::{ChatCommand, StreamCommand},
        piece::PieceCommand,
        playlist::PlaylistCommand,
        restore::RestoreCommand,
        tier::TierCommand,
    },
    table::{
        UnplayableCause,
        accounts::VideoAccess,
        assets::SourceInfo,
        backup_presence::BackupFinding,
        clients::ClientId,
        clock::LeaderTerm,
        dirs::DirSpec,
        jobs::{JobRecord, is_zero},
        nodes::NodeSpec,
        notes::KnownBackup,
        renditions::{EncoderId, RenditionKey},
        settings::SettingName,
        uploads::{ListingRules, OnDuplicate, Redundancy, TrackOptions},
        videos::{FIRST_REVISION, VideoRecord},
    },
};

/// One entry of the log.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct CommandEntry {
    /// The proposing leader's wall clock, in milliseconds since 1970. It dates records, and decides
    /// when ended tokens and audit entries are dropped. Leases and other expiry use cluster time.
    pub wall_ms: u64,
    /// The session it was sent in and its number there, from 1 (CON-3).
    #[serde(default)]
    pub client: Option<(ClientId, u64)>,
    pub command: Command,
}

/// Raft's own log messages show this. It leaves the command out, which may hold secrets.
impl std::fmt::Display for CommandEntry {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "a command of {} ms", self.wall_ms)
    }
}

/// A change of the metadata. Its serialized form is stored in the log.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub enum Command {
    /// The first command of a cluster: its first node, `n1`, and the layout of one node.
    Bootstrap {
        cluster: ClusterId,
        node: NodeSpec,
        dirs: Vec<DirSpec>,
    },
    /// A node reports its address, roles and chunk directories. New directories get an id, absent
    /// ones become missing.
    NodeUpdate {
        node: NodeId,
        spec: NodeSpec,
        dirs: Vec<DirSpec>,
    },
    /// The leader of `term` has led for `elapsed_ms`.
    Tick {
        term: LeaderTerm,
        elapsed_ms: u64,
    },

    /// Registers a node under a new id. The response is the same when the key is already known.
    NodeJoin {
        /// Drawn by the node, so that a retry is the same node.
        key: Uuid,
        spec: NodeSpec,
    },
    /// Registers an ephemeral node, which is removed as soon as it is gone. Idempotent for one key.
    NodeJoinEphemeral {
        key: Uuid,
        spec: NodeSpec,
    },
    /// An operator overrides what the node reports about itself.
    NodeSet {
        node: NodeId,
        #[serde(default)]
        zone: Option<String>,
        #[serde(default)]
        weight_milli: Option<u32>,
    },
    /// An operator sets the desired state of a node. `Draining` opens a job that drains it, `Out`
    /// also one that removes it afterwards, and `In` cancels both. The response names the open job,
    /// if there is one.
    #[serde(rename = "NodeWish")]
    NodeSetDesiredState {
        node: NodeId,
        #[serde(rename = "wish")]
        desired_state: DesiredState,
    },
    /// Removes a node; its id is never used again. Rejected while the node may hold needed chunks.
    NodeRemove {
        node: NodeId,
        /// The next epoch, without the node. Needed when the current one lists it.
        #[serde(default)]
        layout: Option<Layout>,
        /// The chunks on it are given up, because it is down and does not come back.
        #[serde(default)]
        lost: bool,
        /// The job that this completes. Rejected unless it is running, so that a cancelled removal
        /// does not happen.
        #[serde(default)]
        job: Option<JobId>,
    },
    /// Sets the layout of the next epoch.
    LayoutSet {
        layout: Layout,
    },
    /// A node rejoins with its data, at this address or at its last one if empty. With a key, it
    /// comes from an earlier incarnation and has lost its log. That is allowed once in an
    /// incarnation; a retry has the same key.
    NodeReadmit {
        node: NodeId,
        addr: String,
        #[serde(default)]
        key: Option<Uuid>,
    },
    /// A node that lost its log or was removed registers under a new id, which replaces `previous`.
    NodeRejoin {
        /// Drawn by the node, so that a retry is the same node.
        key: Uuid,
        spec: NodeSpec,
        previous: NodeId,
    },
    /// What builds before command version 26 proposed in place of `VersionRaise`.
    Upgrade {
        version: u32,
    },
    /// Raises the command version of the cluster, and does one step of the migration to it. Rejected if a member announces
    /// an older version, unless it is among `skipped`.
    VersionRaise {
        version: u32,
        skipped: BTreeSet<NodeId>,
    },
    /// Commands that waited for the log at the same time, or the last commands of an upload. Each is
    /// applied or rejected alone, in this order.
    Batch {
        entries: Vec<CommandEntry>,
    },
    /// Changes nothing: marks a point of the log at which replicas are compared.
    Mark,

    /// Opens a client session. Opening an open one changes nothing.
    ClientOpen {
        client: ClientId,
    },
    ClientClose {
        client: ClientId,
    },

    /// Opens an upload. The response is the same when it is already open.
    UploadBegin(Box<UploadBegin>),
    /// Replaces what an upload says of its video while its bytes still arrive, because a form may
    /// have fields after its file.
    UploadAmend(Box<UploadAmendment>),
    /// Places an upload by the current epoch, so that it does not delay moves. That is allowed only
    /// before it has written a chunk, or if its node was removed and it will write no more.
    UploadRepin {
        upload: UploadId,
    },
    /// All bytes are in the spool. The server computed `sha256`.
    UploadReceived {
        upload: UploadId,
        ballot: Ballot,
        sha256: Hash,
        bytes: u64,
    },
    /// A node becomes the writer, under a higher ballot.
    #[serde(rename = "UploadTake")]
    UploadTakeOver {
        upload: UploadId,
        node: NodeId,
    },
    /// The writer is alive. While bytes arrive, this also keeps the upload from expiring.
    LeaseRenew {
        upload: UploadId,
        ballot: Ballot,
    },
    /// Stores a manifest part whose chunks have reached their write quorum.
    PartPut {
        asset: AssetId,
        version: Version,
        ballot: Ballot,
        /// As [`vs_core::manifest::Part::encode`] made it.
        #[serde(with = "serde_bytes")]
        part: Vec<u8>,
    },
    /// Declares added tracks of the asset that the upload replaces as permanently lost.
    UploadGiveUpTracks {
        upload: UploadId,
        ballot: Ballot,
        tracks: Vec<Hash>,
    },
    /// All parts of the original are stored: the video is listed, unless the library already has
    /// this content.
    OriginalStored {
        upload: UploadId,
        ballot: Ballot,
        source: SourceInfo,
        track: Box<Track>,
        /// Subtitles and a poster that came with the file, and cannot be made of it again.
        #[serde(default, skip_serializing_if = "Vec::is_empty")]
        sidecars: Vec<Track>,
    },
    /// Pages of fragment indexes: before the commit of their tracks, or later for tracks of earlier
    /// releases.
    IndexPut {
        asset: AssetId,
        pages: Vec<IndexPage>,
    },
    /// All tracks are stored, or `failure` says why there are none. `tracks` is without the
    /// original. `source` is needed when no original is kept.
    Commit {
        upload: UploadId,
        ballot: Ballot,
        tracks: Vec<Track>,
        #[serde(default)]
        source: Option<SourceInfo>,
        #[serde(default)]
        failure: Option<String>,
        /// The cause of `failure`. Earlier builds ignore it, so it is stored only from command version 26 on.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        cause: Option<UnplayableCause>,
        /// The names of those tracks that came as files of their own. They are ignored before command version 26.
        #[serde(default, skip_serializing_if = "Vec::is_empty")]
        sidecars: Vec<String>,
    },
    /// All tracks are stored, and the original was rebuilt from them: the video is listed and
    /// ready, unless the library already has this content. `tracks` ends with the track `rest`.
    CommitDerived {
        upload: UploadId,
        ballot: Ballot,
        source: SourceInfo,
        original: Box<Track>,
        tracks: Vec<Track>,
        /// The names of those tracks that came as files of their own. They are ignored before command version 26.
        #[serde(default, skip_serializing_if = "Vec::is_empty")]
        sidecars: Vec<String>,
    },
    /// Deriving the asset's original is of no use, so it stays stored.
    OriginalNotDerivable {
        asset: AssetId,
    },
    /// The upload fails. Only before its original is stored.
    UploadFail {
        upload: UploadId,
        ballot: Ballot,
        code: String,
        reason: String,
    },
    /// The client cancels the upload. Only before the original is stored.
    UploadAbort {
        upload: UploadId,
    },

    VideoEdit {
        video: VideoId,
        /// Rejected unless the video is at this revision.
        #[serde(default)]
        #[serde(rename = "expected")]
        expected_revision: Option<u64>,
        #[serde(default)]
        title: Option<String>,
        #[serde(default)]
        description: Option<String>,
        #[serde(default)]
        tags_set: BTreeMap<String, String>,
        #[serde(default)]
        tags_unset: BTreeSet<String>,
    },
    VideoTrash {
        video: VideoId,
    },
    VideoRestore {
        video: VideoId,
    },
    /// Deletes a video, whether or not it is in the trash.
    VideoPurge {
        video: VideoId,
    },

    /// All replicas of the asset are durable and verified where this epoch places them: none is
    /// missing or on a handoff node, and the epoch places the asset from now on.
    ///
    /// This and the following commands are rejected unless they come from the leader of `term`: the
    /// first tick of its successor fences it.
    #[serde(rename = "Placed")]
    AssetPlaced {
        asset: AssetId,
        version: Version,
        epoch: Epoch,
        term: LeaderTerm,
        /// How many pieces the asset's drafts had got when it was verified.
        #[serde(default, skip_serializing_if = "is_zero")]
        pieces_added: u64,
    },
    /// A chunk of the asset cannot be rebuilt, or can again.
    AssetDamaged {
        asset: AssetId,
        version: Version,
        damaged: bool,
        term: LeaderTerm,
    },
    /// The nodes that answer do not have all chunks of these assets, or have them again. They are
    /// at most a page.
    AssetsUnreadable {
        assets: Vec<AssetId>,
        is_unreadable: bool,
    },
    /// Begins a new version of the same content, by this scheme and this epoch.
    VersionBegin {
        asset: AssetId,
        scheme: Scheme,
        epoch: Epoch,
        term: LeaderTerm,
    },
    /// All members of the pending version are durable and verified where they belong: it replaces
    /// the current version. `tracks` are the current ones with other parts. A stored original may
    /// become derived; then the track `rest` follows the others.
    VersionCommit {
        asset: AssetId,
        version: Version,
        tracks: Vec<Track>,
        term: LeaderTerm,
    },
    /// Drops the pending version. Its number is not used again.
    VersionAbort {
        asset: AssetId,
        version: Version,
        term: LeaderTerm,
    },
    /// Opens a job that makes these renditions. An asset gets one automatic job, so a removed
    /// rendition stays away.
    EncodeRequest {
        asset: AssetId,
        renditions: Vec<String>,
        is_automatic: bool,
    },
    /// Begins a version that adds one track, which this node writes.
    TrackBegin {
        asset: AssetId,
        node: NodeId,
        job: Option<JobId>,
    },
    /// The writer is alive, and its job has come this far.
    TrackRenew {
        asset: AssetId,
        version: Version,
        bytes_done: u64,
        bytes_total: u64,
    },
    /// All chunks of the new track are on a quorum.
    TrackCommit {
        asset: AssetId,
        version: Version,
        track: Box<Track>,
        /// The video that somebody has added it to. That needs command version 26.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        video: Option<VideoId>,
    },
    /// The writer gives up. Its job fails for this reason, or waits for another attempt.
    TrackAbort {
        asset: AssetId,
        version: Version,
        failure: Option<String>,
    },
    TrackRemove {
        asset: AssetId,
        track: String,
    },
    Piece {
        rendition: RenditionKey,
        command: Box<PieceCommand>,
    },
    /// Records the encoders that have passed their trial on a worker.
    WorkerSet {
        node: NodeId,
        encoders: Vec<EncoderId>,
    },
    /// Sets the title, the language tag and the flags of a track.
    TrackDescribe {
        asset: AssetId,
        track: String,
        details: TrackDetails,
    },
    /// Opens a job that makes the asset's tracks anew. An automatic one is a probe job.
    ReprocessRequest {
        asset: AssetId,
        is_automatic: bool,
    },
    /// Ends such a job: these tracks take the place of all that the asset has.
    TracksReplace(Box<TrackReplacement>),

    /// Sets the redundancy of a video's content, also for other videos that share it.
    RedundancySet {
        video: VideoId,
        redundancy: Redundancy,
    },
    /// Views counted since the last time, of at most
    /// [`PAGE_ITEMS_MAX`](vs_core::limit::PAGE_ITEMS_MAX) videos. Deleted ones are ignored.
    #[serde(rename = "Views")]
    ViewsAdd {
        counts: BTreeMap<VideoId, u64>,
    },
    /// Opens a job if its id is 0, or updates its progress. Its times are set when this is applied.
    /// Only operators pause jobs, so that state is ignored here.
    JobPut {
        job: JobRecord,
        term: LeaderTerm,
    },
    /// An operator controls a job.
    JobControl {
        job: JobId,
        action: JobAction,
    },
    /// Stops moves towards this epoch and older ones, except for repair, and cancels the move job.
    MovesStop {
        epoch: Epoch,
    },
    /// Allows moves again.
    MovesStart,

    SettingSet {
        name: SettingName,
        value: u64,
    },
    SettingReset {
        name: SettingName,
    },

    Access(Box<AccessCommand>),
    Restore(Box<RestoreCommand>),
    Library(Box<LibraryCommand>),
    Events(Box<EventsCommand>),
    Tier(Box<TierCommand>),
    Stream {
        video: VideoId,
        command: Box<StreamCommand>,
    },
    Channel {
        channel: ChannelId,
        command: Box<ChannelCommand>,
    },
    Playlist {
        playlist: PlaylistId,
        command: Box<PlaylistCommand>,
    },
    Chat {
        video: VideoId,
        command: ChatCommand,
    },
    /// Takes a removed node out of lists.
    NodeHide {
        node: NodeId,
    },
    /// From now on the alarms expect no more storage nodes than the cluster has.
    ClusterSizeAccept,
    /// A backup of all videos was completed.
    BackupDone,
    /// Replaces what is known of the backup at one place.
    BackupNote(Box<KnownBackup>),
    /// There is no backup at this place any more.
    BackupForget {
        place: String,
    },
    /// Records a finding about a known backup. An unknown place is ignored. It needs command version 27.
    BackupObserve {
        place: String,
        finding: BackupFinding,
    },
    /// Forgets a backup for good, so that its runs no longer count as the library's last backup. It needs command version 27.
    BackupDiscard {
        place: String,
    },
    /// A snapshot was saved that knows of the originals that had shrunk until this time.
    SnapshotSaved {
        shrunk_ms: u64,
    },
    /// One step of expiry and cleanup, of at most `limit` records.
    Housekeep {
        limit: u32,
    },
}

impl Command {
    pub fn stream(video: VideoId, command: StreamCommand) -> Self {
        Self::Stream { video, command: Box::new(command) }
    }

    pub fn channel(channel: ChannelId, command: ChannelCommand) -> Self {
        Self::Channel { channel, command: Box::new(command) }
    }

    pub fn playlist(playlist: PlaylistId, command: PlaylistCommand) -> Self {
        Self::Playlist { playlist, command: Box::new(command) }
    }

    pub fn piece(rendition: &RenditionKey, command: PieceCommand) -> Self {
        Self::Piece { rendition: rendition.clone(), command: Box::new(command) }
    }

    /// The version that the cluster must have before this is proposed (`internals/formats.md#command-versions`).
    #[must_use]
    pub fn version(&self) -> u32 {
        match self {
            Self::Batch { entries } => {
                entries.iter().map(|entry| entry.command.version()).fold(PREVIOUS_VERSION, u32::max)
            }
            _ if self.is_of_version_27() => 27,
            _ => PREVIOUS_VERSION,
        }
    }

    fn is_of_version_27(&self) -> bool {
        match self {
            Self::BackupObserve { .. } | Self::BackupDiscard { .. } => true,
            Self::BackupNote(backup) => backup.needs_version_27(),
            Self::Library(command) => matches!(**command, LibraryCommand::Files(_)),
            Self::UploadBegin(begin) => {
                begin.listing.path.is_some()
                    || begin.facts.kept.as_ref().is_some_and(|kept| kept.is_recorded())
            }
            Self::Tier(command) => {
                matches!(&**command, TierCommand::BackupTargetSet { schedule, .. } if schedule.is_remote)
            }
            _ => false,
        }
    }

    /// Whether the command raises the command version of the cluster.
    #[must_use]
    pub fn is_upgrade(&self) -> bool {
        matches!(self, Self::Upgrade { .. } | Self::VersionRaise { .. })
    }
}

impl From<AccessCommand> for Command {
    fn from(command: AccessCommand) -> Self {
        Self::Access(Box::new(command))
    }
}

impl From<RestoreCommand> for Command {
    fn from(command: RestoreCommand) -> Self {
        Self::Restore(Box::new(command))
    }
}

impl From<LibraryCommand> for Command {
    fn from(command: LibraryCommand) -> Self {
        Self::Library(Box::new(command))
    }
}

impl From<files::FilesCommand> for Command {
    fn from(command: files::FilesCommand) -> Self {
        LibraryCommand::Files(command).into()
    }
}

impl From<TierCommand> for Command {
    fn from(command: TierCommand) -> Self {
        Self::Tier(Box::new(command))
    }
}

impl From<EventsCommand> for Command {
    fn from(command: EventsCommand) -> Self {
        Self::Events(Box::new(command))
    }
}

/// What an operator can do with a job.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum JobAction {
    Pause,
    Resume,
    /// Ends the job. A node that was being drained or removed is `In` again, moves to the current
    /// epoch stop, and an asset that was being migrated is not migrated for a while.
    Cancel,
    /// Starts a failed or cancelled job again, under a new id.
    Retry,
}

/// What a worker has made of the original of an asset.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct TrackReplacement {
    pub asset: AssetId,
    /// The pending version, under which the parts of the new tracks are stored.
    pub version: Version,
    pub source: SourceInfo,
    /// The original first. A track that stays has the parts that it has now.
    pub tracks: Vec<Track>,
    /// The renditions that are missing afterwards. A job is opened for them.
    pub renditions: Vec<String>,
}

/// Parameters of a new upload.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct UploadBegin {
    /// Drawn by the client, so that a retry is the same upload.
    pub upload: UploadId,
    /// Drawn by the proposer: the id of the video, if its content is new.
    pub video: VideoId,
    /// The node that receives the bytes.
    pub node: NodeId,
    pub file_name: String,
    pub title: String,
    pub description: String,
    pub tags: BTreeMap<String, String>,
    /// Length of the file, if the client knows it.
    pub size: Option<u64>,
    pub options: TrackOptions,
    pub redundancy: Redundancy,
    pub on_duplicate: OnDuplicate,
    /// Hash of the content by the client, which finds a duplicate before anything is sent.
    pub offered_sha256: Option<Hash>,
    /// When the file was last modified, in wall time.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub file_modified_ms: Option<u64>,
    #[serde(default, skip_serializing_if = "VideoAccess::is_default")]
    pub access: VideoAccess,
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub tus_metadata: String,
    #[serde(default, skip_serializing_if = "VideoFacts::is_empty")]
    pub facts: VideoFacts,
    /// The damaged asset that it replaces, whatever its hash is.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub repairs: Option<AssetId>,
    /// Whether a file that ffmpeg cannot read becomes a failed video, and is not rejected.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub keeps_unplayable: bool,
    #[serde(default, skip_serializing_if = "ListingRules::is_default")]
    pub listing: ListingRules,
}

impl UploadBegin {
    /// Returns the video that the upload describes, without its asset and its time.
    #[must_use]
    pub fn to_video(&self) -> VideoRecord {
        VideoRecord {
            id: self.video,
            asset: AssetId::default(),
            title: self.title.clone(),
            description: self.description.clone(),
            tags: self.tags.clone(),
            file_name: self.file_name.clone(),
            created_ms: 0,
            revision: FIRST_REVISION,
            trashed: None,
            views: 0,
            viewed_ms: None,
            listed_index: None,
            file_modified_ms: self.file_modified_ms,
            access: self.access.clone(),
            facts: self.facts.clone(),
            film_age: None,
            inherited_age: None,
        }
    }
}

/// The parameters of an upload that may still change while its bytes arrive.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct UploadAmendment {
    pub upload: UploadId,
    pub title: String,
    pub description: String,
    pub tags: BTreeMap<String, String>,
    pub renditions: Vec<String>,
    pub redundancy: Redundancy,
    pub is_private: bool,
    /// `None` leaves it as it is.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub on_duplicate: Option<OnDuplicate>,
}
