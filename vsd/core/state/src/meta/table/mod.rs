//! The tables, one file each: the record, its key and its indexes.

pub mod accounts;
pub mod age_rating;
pub mod aging;
pub mod alarms;
pub mod assets;
pub mod audit;
pub mod backup_presence;
pub mod backup_targets;
pub mod channels;
pub mod chats;
pub mod clients;
pub mod clock;
pub mod cluster;
mod coded;
pub mod counters;
pub mod daily_views;
pub mod directory;
pub mod dirs;
pub mod edit_basis;
pub mod erasure;
pub mod events;
pub mod files;
pub mod folders;
pub mod gaps;
pub mod groups;
pub mod jobs;
pub mod journal;
pub mod layouts;
pub mod mismatch;
pub mod nodes;
pub mod notes;
pub mod parts;
pub mod playlists;
pub mod receipts;
pub(crate) mod rejection;
pub mod renditions;
pub(crate) mod response;
pub mod sealed;
pub mod security;
pub mod sent;
pub mod settings;
pub mod sinks;
pub mod sources;
pub mod stamps;
pub mod streams;
pub mod tiers;
pub mod tokens;
pub mod track_owners;
mod unplayable;
pub mod upgrade;
pub mod uploads;
pub mod verdict;
pub mod videos;
pub mod watching;

pub use accounts::{AccountRecord, AccountRole, Principals, Scope, VideoAccess};
pub use assets::{
    AssetIdState, AssetRecord, AssetState, CameraTags, Footage, IngestStatus, PendingVersion,
    SourceInfo, SourceStream,
};
pub use audit::{AuditEntry, AuditFacts, AuditTarget};
pub use channels::ChannelRecord;
pub use clients::{ClientId, ClientRecord};
pub use clock::{Clock, ClusterTime, LeaderTerm, TICK_MS_MAX};
pub use cluster::ClusterRecord;
pub use directory::Directory;
pub use dirs::{DirRecord, DirSpec, DirState};
pub use events::{EVENTS_MAX, Event, EventKind};
pub use folders::{FolderRename, FolderRule, FolderRules};
pub use groups::GroupRecord;
pub use jobs::{
    JOB_LOG_LINES_MAX, JOBS_ENDED_MAX, JOBS_OPEN_MAX, JobKind, JobMark, JobNote, JobRecord,
    JobState,
};
pub use mismatch::{Mismatch, TrackMismatch};
pub use nodes::{NODES_MAX, NodeRecord, NodeSpec, Role};
pub use playlists::{PlaylistKind, PlaylistRecord};
pub use rejection::{Reason, Rejection, Subject};
pub use response::Response;
pub use security::{SecurityRecord, TlsStage};
pub use settings::{SettingName, SettingUnit};
pub use sources::PurgedSource;
pub use tokens::{Grant, TokenRecord};
pub use unplayable::UnplayableCause;
pub use upgrade::UpgradeRecord;
pub use uploads::{OnDuplicate, Redundancy, TrackOptions, UploadEnd, UploadPhase, UploadRecord};
pub use verdict::Placed;
pub use videos::{ListPosition, TrashTime, VideoRecord};
pub use watching::{Progress, ViewerId};
