//! Why a command is rejected: a code with parameters, which becomes a sentence only when it is
//! shown.
//!
//! Rejections are stored with client sessions and ended uploads. Replicas that apply one log have
//! to store the same, so no sentence is stored: its wording may change between two builds. What
//! earlier builds stored as text reads back as [`Reason::Text`], and so does a reason that only a
//! newer build knows.

use std::fmt;

use serde::{Deserialize, Deserializer, Serialize, Serializer, de};
use vs_core::{
    error::{ErrorCode, Failure},
    hash::ChunkHash,
    id::{AssetId, Ballot, ClusterId, Epoch, JobId, NodeId, UploadId, Version, VideoId},
    layout::Scheme,
    unit::human_bytes,
};

use super::{clock::LeaderTerm, coded::stored_as_text, settings::SettingName};

macro_rules! reasons {
    ($($name:ident $({ $($field:ident: $type:ty),* })? = $code:ident, $text:literal;)*) => {
        /// Why a command was rejected. A reason is stored by its name in snake case and the names
        /// of its parameters, so these must never change. The wording may.
        #[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
        #[serde(remote = "Self", rename_all = "snake_case")]
        pub enum Reason {
            $($name $({ $($field: $type),* })?,)*
            /// What a command says, what an earlier build stored, or a code of a newer one.
            #[serde(skip)]
            Text(String),
        }

        impl Reason {
            /// The code of a rejection for this reason.
            #[must_use]
            pub fn code(&self) -> ErrorCode {
                match self {
                    $(Self::$name { .. } => ErrorCode::$code,)*
                    Self::Text(_) => ErrorCode::Internal,
                }
            }
        }

        impl fmt::Display for Reason {
            #[allow(unused_variables, reason = "some parameters are for `details` only")]
            fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
                match self {
                    $(Self::$name { $($($field),*)? } => write!(f, $text),)*
                    Self::Text(text) => f.write_str(text),
                }
            }
        }
    };
}

reasons! {
    // what any command can run into
    NotBootstrapped = Conflict, "the cluster is not bootstrapped";
    OldTerm { term: LeaderTerm, current: LeaderTerm } = Fenced,
        "proposed by an earlier leader ({term}); the current one is {current}";
    Empty { what: Subject } = Invalid, "the {what} is empty";
    TooLong { what: Subject, limit: usize } = Invalid,
        "the {what} is longer than {limit} characters";
    TooMany { what: Subject, limit: usize } = Invalid, "too many {what}: the maximum is {limit}";

    // access
    VersionNotRaised { has: u32, needed: u32 } = Conflict,
        "this requires cluster version {needed}, but the cluster is at version {has}";
    NotSecured = Conflict, "this library has no accounts";
    OtherAuthority = Conflict, "the cluster uses a different certificate authority";
    NoAccount = NotFound, "the account does not exist";
    AccountExists { name: String } = Conflict, "account `{name}` already exists";
    InvalidAccountName { limit: usize } = Invalid,
        "invalid name: expected 1 to {limit} characters from a-z, 0-9, `.`, `_`, `-`, `@`";
    LastAdmin = Conflict, "this is the last admin";
    LimitedOperator = Conflict, "an operator or an admin cannot be limited to folders or by age";
    LimitedToTop = Invalid, "limiting an account to the top folder has no effect";
    InvalidDisplayName { limit: usize } = Invalid,
        "invalid display name: expected at most {limit} printable characters";
    NoGroup = NotFound, "the group does not exist";
    GroupExists { name: String } = Conflict, "group `{name}` already exists";
    NoToken = NotFound, "the token does not exist";
    TokenExists = Conflict, "a token with this secret already exists";
    TokenRevoked = Unauthenticated, "the token was revoked";
    TokenUsed = Unauthenticated, "this token was already used by another node";
    TooManyWrongPins { wait_ms: u64 } = Limited, "too many wrong PINs";
    OverQuota { used: u64, quota: u64 } = NoSpace,
        "the upload exceeds the account's quota";
    NodeNotRemoved { node: NodeId } = Conflict,
        "{node} is still a member: only a removed node can be hidden";

    // renditions
    RenditionFinished = Fenced, "the rendition is finished";
    RenditionFailed { why: String } = MediaRejected, "the rendition cannot be made: {why}";
    RenditionHasJob { job: JobId } = Conflict, "job {job} is encoding this rendition: cancel the job";
    PiecesTaken = Conflict, "the pieces are already stored, or another worker is encoding them";
    PieceMismatch = Conflict, "the pieces do not match the rendition";
    DraftChanged = Conflict, "the video's pieces or placement changed concurrently";
    LeaseEnded = Fenced, "the lease on the pieces has expired";

    // live streams and messages
    NoStream = NotFound, "the video is not a live stream";
    StreamEnded = Conflict, "the stream has ended";
    WrongStreamKey = Unauthenticated, "the stream key is wrong, or its stream has ended";
    StreamHasPublisher = Conflict, "the stream already has a publisher";
    PublisherReplaced = Fenced, "the stream's publisher or key has changed";
    SliceMismatch = Invalid, "the slice does not continue the recording";
    StreamNotLive = Conflict, "cannot take a break: the stream has not started";
    StreamOfChannel = Conflict, "the stream does not have its own key";
    GraceOutOfRange = Invalid, "the grace period must be between 1 second and 1 hour";
    BreakOutOfRange = Invalid, "a break must last between 1 second and 2 hours";
    NoChannel = NotFound, "the channel does not exist";
    ChannelExists { name: String } = Conflict, "the owner already has a channel named `{name}`";
    ChatOff = Denied, "messages are turned off for this video";
    AuthorMuted = Denied, "the owner of this video has muted you";
    NoMessage { number: u64 } = NotFound, "message {number} not found in this video";

    // playlists
    NoPlaylist = NotFound, "the playlist does not exist";
    PlaylistExists { name: String } = Conflict, "the owner already has a playlist named `{name}`";
    PersonalPlaylist = Invalid, "Favourites and Watch later cannot be renamed, shared or deleted";
    NotInPlaylist { video: VideoId } = NotFound, "video {video} is not in the playlist";

    // repairs by upload
    TrackNotRescued { track: String } = Integrity, "the repair would lose the track {track}";
    NothingToRepair = Integrity, "the video was purged or repaired in the meantime";

    // tiers
    NoTier { name: String } = NotFound, "tier `{name}` not found";
    TierRemoved = NotFound, "the tier was removed";
    TierExists { name: String } = Conflict, "tier `{name}` already exists";
    InvalidTierName { limit: usize } = Invalid,
        "invalid tier name: expected 1 to {limit} letters, digits, `.`, `_` and `-`";
    TierInUse { name: String, videos: u64 } = Conflict,
        "tier {name} is in use (videos in it or moving to it, including the trash: {videos})";
    PrefixInUse { place: String } = Conflict,
        "the prefix overlaps {place}, which is a tier or a nightly backup";
    InvalidBackupName { limit: usize } = Invalid,
        "invalid backup name: expected up to {limit} lowercase letters, digits, `.`, `_` and `-`, with a letter or digit first";
    BackupNameTaken { name: String, place: String } = Conflict,
        "the name `{name}` belongs to the backup in {place}";
    BackupPlaceTaken { name: String, place: String } = Conflict,
        "the backup `{name}` is in {place} on another node or server; use another path, or turn that one off";
    TrackTier { track: String } = Invalid, "track {track} is not in the tier of its version";

    // events
    NoSink { name: String } = NotFound, "sink `{name}` not found";
    SinkExists { name: String } = Conflict, "sink `{name}` already exists";
    InvalidSinkName { limit: usize } = Invalid,
        "invalid sink name: expected 1 to {limit} letters, digits, `.`, `_` and `-`";
    EventInFuture { id: u64, last: u64 } = Invalid, "event {id} not found: the latest is {last}";

    // client sessions
    SessionExpired = Conflict, "the client's session has expired";
    SessionClosed = Conflict, "the client's session was closed";
    SessionLimit { limit: u64 } = Busy, "too many open client sessions: the maximum is {limit}";
    InvalidSequence { seq: u64 } = Invalid, "invalid command sequence number {seq}";
    OldSequence { seq: u64, last: u64 } = Conflict,
        "command {seq} of this session was already applied; the last one is {last}";

    // the cluster, its layout and its settings
    OtherCluster { cluster: ClusterId } = Conflict, "this is already cluster {cluster}";
    SettingOutOfRange { name: SettingName, min: u64, max: u64 } = Invalid,
        "{name} must be between {min} and {max}";
    NoLayout { epoch: Epoch } = Conflict, "layout {epoch} does not exist";
    LayoutLost { epoch: Epoch } = Internal, "layout {epoch} is missing although an asset needs it";
    EpochOutOfOrder { epoch: Epoch, next: Epoch } = Conflict,
        "layout {epoch} is out of order: expected {next}";
    EpochInFuture { epoch: Epoch, current: Epoch } = Conflict,
        "layout {epoch} does not exist yet: the current one is {current}";
    InvalidLayout = Invalid, "the layout has an invalid slot";
    LayoutSize { slots: usize } = Invalid,
        "the layout must have {slots} slots and at least one node";
    LayoutRepeatsNode { node: NodeId } = Invalid, "the layout lists {node} twice";
    NoStorageRole { node: NodeId } = Conflict, "{node} does not have the storage role";

    // nodes and their chunk directories
    NoNode { node: NodeId } = NotFound, "node {node} not found";
    NodeRemoved { node: NodeId } = Conflict, "{node} was removed";
    NodeReplaced { node: NodeId, by: NodeId } = Conflict, "{node} has already rejoined as {by}";
    BuildTooOld { has: u32, needed: u32 } = NotSupported,
        "the node's vsd has command version {has}, but the cluster requires {needed}: upgrade it";
    NotUpgraded { node: NodeId, needed: u32 } = NotSupported,
        "this requires command version {needed} on all nodes, but {node} runs an older vsd";
    NodeLimit { limit: usize } = Conflict, "too many nodes: the maximum is {limit}";
    NodeNotInIncarnation { node: NodeId, incarnation: u64 } = NotFound,
        "{node} is not part of incarnation {incarnation} of the cluster";
    NodeInIncarnation { node: NodeId, incarnation: u64 } = Conflict,
        "{node} already belongs to incarnation {incarnation} of the cluster";
    WeightOutOfRange { max: u32 } = Invalid, "the weight must be between 1 and {max} thousandths";
    DirRepeated { path: String } = Invalid,
        "{path} is listed twice, or is a copy of another directory";
    NodeHoldsChunks { node: NodeId, epoch: Epoch } = Conflict,
        "{node} may still hold needed chunks (layout {epoch}): drain it first, or give them up \
         with --lost";
    NodeInLayout { node: NodeId } = Conflict,
        "the current layout still lists {node}: removal requires a new layout without it";
    LastStorageNode { node: NodeId, other: Option<NodeId> } = Conflict,
        "{node} is the last node that accepts chunks";
    LastMetadataNode { node: NodeId, other: Option<NodeId> } = Conflict,
        "{node} is the last node with the metadata role";

    // tracks of a finished asset
    UpgradeUnfinished = Busy, "the cluster has not finished its upgrade";
    AssetMoving { asset: AssetId } = Busy, "the chunks of {asset} must move to other nodes first";
    NoTrack { track: String } = NotFound, "track `{track}` not found";
    TrackNeeded { track: String } = Conflict,
        "track {track} is part of the video itself and cannot be removed separately";

    // derived originals
    UnexpectedDerived { track: String } = Invalid, "track {track} cannot be derived or hidden here";
    SourceMissing { track: String } = Invalid,
        "the original is derived from track {track}, which the asset does not have";
    RecipeBytes { bytes: u64, expected: u64 } = Invalid,
        "the recipes of the original have {expected} bytes, but their track has {bytes}";
    PartRecipes { track: String, part: u32 } = Invalid,
        "the recipes of part {part} do not match track {track}";

    // jobs
    JobNotWaiting { job: JobId } = Conflict, "job {job} is not waiting for a worker";
    NoJob { job: JobId } = NotFound, "job {job} not found";
    JobLimit { limit: usize } = Busy, "too many open jobs: the maximum is {limit}";
    JobEnded { job: JobId } = Conflict, "job {job} has already ended";
    JobOfNode = Invalid, "drain and remove jobs are created by draining or removing the node";
    JobNotRemoving { job: JobId, node: NodeId } = Conflict, "job {job} is no longer removing {node}";
    JobIsRepair { job: JobId } = Conflict, "job {job} is a repair and cannot be cancelled";
    JobIsShrink { job: JobId } = Conflict, "job {job} shrinks the library and cannot be cancelled";
    JobNotRetryable { job: JobId } = Conflict,
        "job {job} cannot be retried: it has not failed or been cancelled";
    JobAssetGone { job: JobId } = Conflict, "the asset of job {job} no longer exists";
    JobNodeInUse { job: JobId, epoch: Epoch } = Conflict,
        "job {job} is not finished: layout {epoch} still places chunks on its node";
    JobDrains { job: JobId } = Conflict,
        "job {job} ends only when its node is empty or an operator cancels it";
    JobRemoves { job: JobId } = Conflict,
        "job {job} ends only when its node is removed or an operator cancels it";

    // uploads
    NoUpload { upload: UploadId } = NotFound, "upload {upload} not found";
    UploadComplete = Conflict, "this upload was already received in full";
    UploadEnded = Conflict, "the upload has ended";
    UploadCancelled = Conflict, "the upload was cancelled";
    UploadExpired = Conflict, "the upload expired";
    UploadStored { video: VideoId } = Conflict,
        "the upload can no longer be cancelled: its original is stored as video {video}";
    WriterReplaced { ballot: Ballot } = Fenced, "another writer has taken over with {ballot}";
    UnknownBallot { ballot: Ballot } = Invalid, "ballot {ballot} was never granted";
    UploadOnOtherNode { node: NodeId } = Conflict,
        "only {node} can continue the upload: it has the received bytes";
    UploadInProgress { node: NodeId } = Busy, "{node} is still processing the upload";
    OtherBytesReceived = Conflict, "different bytes were already received for this upload";
    SizeMismatch { announced: u64, received: u64 } = Invalid,
        "size mismatch: expected {announced} bytes, received {received}";
    UnsupportedCopies { copies: u8, max: usize } = Invalid,
        "replicate({copies}) is not supported: keep 1 to {max} copies";
    UnknownErrorCode = Invalid, "the failure has no known error code";
    OriginalNotExpected = Conflict, "this upload does not expect an original now";
    OriginalMismatch = Conflict, "the original does not match the received bytes";
    NotOriginal = Invalid, "the track is not the original";
    OriginalAmongTracks = Invalid, "the original cannot be committed with the other tracks";
    NotCommittable = Conflict, "the upload is not ready to be committed";
    FailureWithTracks = Invalid, "a failed upload cannot have tracks";
    TracksMissing = Invalid, "either tracks or a failure reason is required";
    NothingStored = Conflict,
        "nothing of this upload is stored yet: report the whole upload as failed";
    DuplicateOf { video: VideoId } = Conflict, "the library already has this file as video {video}";
    ReplacedByUpload = Conflict, "replaced by a new upload of the same file";
    VideoRemoved = Conflict, "its video was removed";

    // videos
    NoVideo { video: VideoId } = NotFound, "video {video} not found";
    VideoExists { video: VideoId } = Conflict, "video {video} already exists";
    FilesStillNeeded = Conflict, "the files were changed concurrently";
    VideoTrashed = Conflict, "the video is in the trash";
    OtherRevision { revision: u64, expected: u64 } = Conflict,
        "the video was modified concurrently: it is at revision {revision}, not {expected}";
    SameContent = Conflict, "the video already has this content";
    NotReplaceable = Conflict, "only a complete video can be replaced, and only by a playable one";
    FoldersNested = Invalid, "cannot rename a folder to its own subfolder or parent";
    SharedTooOften { limit: u32 } = Conflict,
        "too many videos share this content: the limit is {limit}";

    // assets, their versions and tracks
    AssetDead { asset: AssetId } = Conflict, "asset {asset} was deleted";
    AssetNotLive { asset: AssetId } = Conflict, "asset {asset} is not live";
    AssetUnfinished { asset: AssetId } = Conflict, "asset {asset} is still being written";
    AssetComplete { asset: AssetId } = Conflict, "asset {asset} is complete";
    NoOriginal = Conflict, "its original was not kept, so the video was not changed";
    OtherVersion { asset: AssetId, current: Version, version: Version } = Conflict,
        "asset {asset} is at version {current}, not {version}";
    VersionPending { asset: AssetId, version: Version } = Conflict,
        "version {version} of asset {asset} is being written";
    VersionNotPending { asset: AssetId, version: Version } = Conflict,
        "version {version} of asset {asset} is not being written";
    MigrationOnHold { asset: AssetId } = Conflict,
        "migration of asset {asset} is on hold: its last migration was cancelled";
    UnsupportedScheme { scheme: Scheme } = Invalid, "unsupported redundancy scheme {scheme}";
    TooFewNodes { scheme: Scheme, needed: usize, epoch: Epoch, nodes: usize } = Conflict,
        "{scheme} needs {needed} nodes, but layout {epoch} has {nodes}";
    PlacedByNewerLayout { asset: AssetId, since: Epoch, epoch: Epoch } = Conflict,
        "asset {asset} is already placed by layout {since}, which is newer than {epoch}";
    TooFewMembers { epoch: Epoch, members: usize, needed: usize } = Conflict,
        "layout {epoch} has room for {members} members, but {needed} are needed to read the data";
    NodeMissing { node: NodeId, epoch: Epoch, members: usize, since: Epoch, before: usize }
        = Conflict,
        "layout {epoch} has room for {members} members and {since} for {before}: {node} is \
         missing and was not removed";
    TrackCount { asset: AssetId, tracks: usize } = Conflict, "asset {asset} has {tracks} tracks";
    TrackChanged { track: String } = Conflict,
        "track {track} does not have the same content as the current version";
    TrackRepeated { track: String } = Invalid, "two tracks are named {track}";
    TrackTooLarge { track: String } = Invalid, "track {track} exceeds the size limit";
    InvalidTrackName = Invalid, "invalid track name";
    TrackBytes { track: String, bytes: u64, expected: u64 } = Conflict,
        "the parts of track {track} add up to {bytes} bytes, not {expected}";
    TrackParityBytes { track: String, bytes: u64, expected: u64 } = Conflict,
        "track {track} has {bytes} bytes of parity, not {expected}";

    // manifest parts
    InvalidPart = Invalid, "invalid manifest part: it cannot be decoded";
    IncompletePart = Invalid, "invalid manifest part: bad track name or no segments";
    PartExists { track: String, part: u32 } = Conflict,
        "part {part} of track {track} already exists with different content";
    PartMismatch { track: String, part: u32 } = Conflict,
        "part {part} of track {track} is missing or does not match its hash";
    PartGap { track: String, part: u32 } = Conflict,
        "part {part} of track {track} does not continue the previous part";
    PartParity { track: String, part: u32 } = Conflict,
        "part {part} of track {track} has wrong parity chunks";
    MisplacedReplacement = Invalid, "a replacement version cannot have misplaced replicas";
    ChunkNotPlaced { epoch: Epoch, chunk: ChunkHash, node: NodeId } = Invalid,
        "layout {epoch} does not place chunk {chunk} of this part on {node}";
    HandoffNotInLayout { handoff: NodeId, epoch: Epoch } = Invalid,
        "handoff node {handoff} is not in layout {epoch} or a newer one";
    HandoffInGroup { handoff: NodeId, node: NodeId } = Invalid,
        "{handoff} cannot be the handoff node for {node}: it already holds another chunk of the \
         same group";
}

stored_as_text!(Reason);

impl Reason {
    /// The cause, and a command that helps, for the reasons that have them.
    fn details(&self) -> Option<(String, String)> {
        let undrain = |other| format!("vsctl node undrain {other}");
        let add = || "vsctl node add HOST:PORT".to_owned();

        Some(match self {
            Self::LastStorageNode { other: Some(other), .. } => {
                (format!("{other} is being drained"), undrain(other))
            }
            Self::LastStorageNode { other: None, .. } => {
                ("no other node stores chunks".to_owned(), add())
            }
            Self::LastMetadataNode { other: Some(other), .. } => {
                (format!("{other} is being removed"), undrain(other))
            }
            Self::LastMetadataNode { other: None, .. } => {
                ("no other node has the metadata role".to_owned(), add())
            }
            Self::NotUpgraded { .. } => {
                ("upgrade that node, or remove it".to_owned(), "vsctl status".to_owned())
            }
            Self::VersionNotRaised { .. } => (
                "until the version is raised, nodes can roll back to the previous release".to_owned(),
                "vsctl cluster upgrade finish".to_owned(),
            ),
            Self::NoStream => (
                "it was uploaded, or its stream was removed".to_owned(),
                "vsctl live ls".to_owned(),
            ),
            Self::StreamEnded => {
                ("each stream becomes one video".to_owned(), "vsctl live create TITLE".to_owned())
            }
            Self::StreamOfChannel => (
                "it uses its channel's key".to_owned(),
                "vsctl live channel rotate-key NAME".to_owned(),
            ),
            Self::NoTier { .. } => {
                ("it was never added, or was removed".to_owned(), "vsctl tier ls".to_owned())
            }
            Self::TierExists { name } => {
                ("names must be unique".to_owned(), format!("vsctl tier set {name} --help"))
            }
            Self::TierInUse { .. } => (
                "it holds their only copies".to_owned(),
                "turn tier.auto off, and bring them back with `vsctl redundancy clear ID…`"
                    .to_owned(),
            ),
            Self::NoSink { .. } => {
                ("it was never added, or was removed".to_owned(), "vsctl sink ls".to_owned())
            }
            Self::SinkExists { name } => (
                "choose another name, or edit the existing sink".to_owned(),
                format!("vsctl sink set {name} --help"),
            ),
            Self::EventInFuture { .. } => (
                "the id may belong to another library".to_owned(),
                "use `--since 0` to start from the oldest retained event".to_owned(),
            ),
            Self::NotSecured => {
                ("accounts require TLS".to_owned(), "vsctl cluster secure".to_owned())
            }
            Self::LastAdmin => (
                "nobody would be able to manage accounts".to_owned(),
                "vsctl user add NAME --role admin".to_owned(),
            ),
            Self::LimitedOperator => (
                "these roles can see every video".to_owned(),
                "choose the role editor or lower, or remove the limit with `--everything --age none`"
                    .to_owned(),
            ),
            Self::TokenUsed => ("a join token is single-use".to_owned(), "vsctl node token".to_owned()),
            Self::OverQuota { used, quota } => (
                format!(
                    "{} of {} used, including the trash and unfinished uploads",
                    human_bytes(*used),
                    human_bytes(*quota)
                ),
                "purge videos, or ask an admin to run `vsctl user set NAME --quota SIZE`".to_owned(),
            ),
            Self::JobIsRepair { job } => (
                "the next scan would start it again: pause it instead".to_owned(),
                format!("vsctl job pause {}", job.0),
            ),
            Self::JobIsShrink { .. } => (
                "the next scan would start it again: pause it, or disable originals.derive".to_owned(),
                "vsctl settings set originals.derive off".to_owned(),
            ),
            _ => return None,
        })
    }
}

macro_rules! subjects {
    ($($name:ident = $text:literal;)*) => {
        /// Names the text or list of a command that a rejection is about.
        #[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
        #[serde(rename_all = "snake_case")]
        pub enum Subject { $($name,)* }

        impl fmt::Display for Subject {
            fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
                f.write_str(match self { $(Self::$name => $text,)* })
            }
        }
    };
}

subjects! {
    Authorities = "certificate file";
    BackupPlace = "backup location";
    BackupTargets = "nightly backups";
    Sinks = "sinks";
    Tiers = "tiers";
    Encodings = "renditions being watched or encoded";
    Leases = "ffmpeg processes for one rendition";
    OpenStreams = "scheduled or live streams";
    Takes = "publisher connections in one stream";
    Channels = "channels";
    ChannelName = "channel name";
    Playlists = "playlists";
    OwnPlaylists = "playlists for one account";
    PlaylistName = "playlist name";
    PlaylistVideos = "videos in one playlist";
    SentNames = "file names from one client";
    Source = "source name";
    Message = "message";
    Messages = "messages on one video";
    Author = "name";
    MutedAuthors = "muted people";
    Folder = "folder path";
    FolderRules = "folders with viewers";
    Packs = "uploads of files for one video";
    Series = "series name";
    PreferredLanguage = "preferred language";
    Accounts = "accounts";
    Groups = "groups";
    LimitFolders = "folders that an account is limited to";
    AuditEntries = "audit log entries";
    Label = "label";
    ExternalId = "issuer or subject";
    OpenUploads = "unfinished uploads";
    PasswordHash = "password hash";
    Tokens = "tokens";
    TusMetadata = "Upload-Metadata header";
    Address = "address";
    Caption = "track or chapter title";
    Chapters = "chapters";
    Description = "description";
    DirFault = "chunk directory fault";
    DirPath = "chunk directory path";
    Dirs = "chunk directories";
    FailureReason = "failure reason";
    FileName = "file name";
    JobDescription = "job description";
    JobLogLine = "job log line";
    RenditionName = "rendition name";
    Renditions = "renditions";
    SourceText = "source description";
    Streams = "streams";
    TagName = "tag name";
    TagValue = "tag value";
    Tags = "tags";
    Title = "title";
    TrackText = "track codec or language";
    Tracks = "tracks";
    Version = "version";
    Videos = "videos";
    Zone = "zone";
}

/// A rule forbids the command, and nothing was changed.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, thiserror::Error)]
#[error("{reason}")]
pub struct Rejection {
    /// Stored beside the reason, so that a reason that is not known still has its code.
    #[serde(serialize_with = "code_name", deserialize_with = "parse_code")]
    pub code: ErrorCode,
    #[serde(rename = "what")]
    pub reason: Reason,
    /// This and `hint` are set only in a rejection that is held as text.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    why: Vec<String>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    hint: Option<String>,
}

impl Rejection {
    /// A rejection with this code instead of the reason's own.
    #[must_use]
    pub fn new(code: ErrorCode, reason: Reason) -> Self {
        Self { code, reason, why: Vec::new(), hint: None }
    }

    /// Converts the reason to plain text, for a node that may not know the reason's code.
    #[must_use]
    pub fn into_text(self) -> Self {
        let Failure { code, what, why, hint, .. } = self.into();
        Self { code, reason: Reason::Text(what), why, hint }
    }
}

impl From<Reason> for Rejection {
    fn from(reason: Reason) -> Self {
        Self::new(reason.code(), reason)
    }
}

impl From<Rejection> for Failure {
    fn from(Rejection { code, reason, mut why, mut hint }: Rejection) -> Self {
        if let Some((cause, command)) = reason.details() {
            why.push(cause);
            hint = Some(command);
        }
        Self { code, what: reason.to_string(), why, hint, may_have_applied: false }
    }
}

#[allow(clippy::trivially_copy_pass_by_ref, reason = "serde passes references")]
fn code_name<S: Serializer>(code: &ErrorCode, serializer: S) -> Result<S::Ok, S::Error> {
    serializer.serialize_str(code.name())
}

fn parse_code<'de, D: Deserializer<'de>>(deserializer: D) -> Result<ErrorCode, D::Error> {
    let name = String::deserialize(deserializer)?;
    name.parse().map_err(|()| de::Error::custom(format!("`{name}` is not an error code")))
}

#[cfg(test)]
mod tests {
    use vs_core::codec::{decode, encode};

    use super::*;
    use crate::meta::table::Response;

    #[test]
    fn rejections_round_trip() {
        let node = NodeId(2);
        let epoch = Epoch(u64::MAX);
        for reason in [
            Reason::NotBootstrapped,
            Reason::OldTerm {
                term: LeaderTerm::new(1, NodeId(0)),
                current: LeaderTerm::new(2, node),
            },
            Reason::TooLong { what: Subject::Title, limit: 500 },
            Reason::OtherCluster { cluster: ClusterId::from_random([1; 16]) },
            Reason::SettingOutOfRange { name: SettingName::TrashKeep, min: 1, max: u64::MAX },
            Reason::LastStorageNode { node, other: Some(NodeId(1)) },
            Reason::LastMetadataNode { node, other: None },
            Reason::NoVideo { video: VideoId::from_random([b'a'; 16]) },
            Reason::DirRepeated { path: "/data".to_owned() },
            Reason::UnsupportedScheme { scheme: Scheme::ERASURE_CODED },
            Reason::ChunkNotPlaced { epoch, chunk: ChunkHash::of(b"x"), node },
            Reason::Text("no keyframe".to_owned()),
        ] {
            let response = Response::Rejected(reason.into());
            assert_eq!(decode(&encode(&response)), Ok(response));
        }

        for &code in ErrorCode::ALL {
            let response =
                Response::UploadFailed(Rejection::new(code, Reason::Text("no".to_owned())));
            assert_eq!(decode(&encode(&response)), Ok(response));
        }
    }

    /// A refusal as builds up to `cf8cab9` stored it: `code`, `what`, `why` and `hint` in a map.
    #[test]
    fn text_of_earlier_builds_decodes_and_is_stored_the_same() {
        let stored =
            b"\x01\x81\xa7Refused\x84\xa4code\xa8VS-E0601\xa4what\xa2no\xa3why\x91\xa8it is so\
            \xa4hint\xaavsctl help";
        let response: Response = decode(stored).expect("an earlier build stored it");
        assert_eq!(encode(&response), stored);
        let Response::Rejected(rejection) = response else { panic!("{response:?}") };
        let failure =
            Failure::new(ErrorCode::Conflict, "no").because("it is so").hint("vsctl help");
        assert_eq!(Failure::from(rejection), failure);

        let stored = b"\x01\x81\xacUploadFailed\x82\xa4code\xa8VS-E0102\xa4what\xa2no";
        let failed = Response::UploadFailed(Rejection::new(
            ErrorCode::MediaRejected,
            Reason::Text("no".to_owned()),
        ));
        assert_eq!(decode(stored), Ok(failed));
    }

    #[test]
    fn codes_are_strings_and_unknown_ones_stay_as_they_are() {
        assert_eq!(
            decode(&encode(&Reason::NoNode { node: NodeId(2) })),
            Ok(r#"{"no_node":{"node":2}}"#.to_owned())
        );
        for what in [r#""future""#, r#"{"future":{"node":2}}"#, r#""session_closed" and more"#] {
            assert_eq!(decode(&encode(&what)), Ok(Reason::Text(what.to_owned())));
        }
    }

    #[test]
    fn rejections_are_worded_with_their_cause_and_what_helps() {
        let rejected = |other| {
            Failure::from(Rejection::from(Reason::LastStorageNode { node: NodeId(2), other }))
        };
        let shown = Failure::new(ErrorCode::Conflict, "n2 is the last node that accepts chunks");
        let drained = shown.clone().because("n1 is being drained").hint("vsctl node undrain n1");
        assert_eq!(rejected(Some(NodeId(1))), drained);
        assert_eq!(
            rejected(None),
            shown.because("no other node stores chunks").hint("vsctl node add HOST:PORT")
        );
    }
}
