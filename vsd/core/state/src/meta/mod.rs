//! The metadata state machine: the state of the whole cluster, and the rules by which commands
//! change it.
//!
//! The log is a list of [`CommandEntry`]s, which are applied one by one to an ordered [`KvStore`].
//! Raft, which replicates and stores the log, is in `vsd_meta::raft`.
//!
//! Invariants:
//! - CON-2: [`apply`](apply::apply) is deterministic and total. It reads nothing but the tables and
//!   the entry. A command that breaks a rule changes nothing and is answered with
//!   [`Response::Rejected`](table::Response::Rejected). Only tables that cannot be read stop it.
//! - CON-3: a command that carries a client session is applied once, however often it is proposed.
//! - The state holds codes with parameters, not sentences, so replicas agree even if a
//!   text was reworded.
//! - A dead asset stays dead, and no id is allocated twice.
//! - A listed video's asset is live, and every part of every track of a live asset is in the
//!   tables.
//! - The content of a track does not change: a replacement version has the same segments of the
//!   same chunks. The tracks of a live stream and of a draft only grow.
//! - The layouts that place an asset, and by which its pending version is written, are in the
//!   tables.
//! - A writer with an older ballot changes nothing, and neither does a leader of an older term.
//! - Cluster time never runs backwards, and a tick applied twice counts once.
//! - One command does a bounded amount of work: [`Command::Housekeep`] does the rest in steps.
//!
//! # Keys
//!
//! One byte for the table, then the id in an encoding that sorts as the id does. Values are encoded
//! by [`vs_core::codec`].
//!
//! | byte | table | id | value |
//! |---|---|---|---|
//! | `01` | [`table::counters`] | counter u8 | next id, or index |
//! | `02` | [`table::cluster`] | - | cluster id and incarnation |
//! | `03` | [`table::clock`] | - | cluster time |
//! | `04` | [`table::cluster`], ended incarnations | number u16 | first possibly lost asset id |
//! | `05` | [`table::upgrade`] | - | [`UpgradeRecord`](table::UpgradeRecord) |
//! | `10` | [`table::videos`] | video | [`VideoRecord`](table::VideoRecord) |
//! | `11` | [`table::videos`], by title | SHA-256 of the title, video | - |
//! | `12` | [`table::videos`], by asset | asset, video | - |
//! | `13` | [`table::videos`], by age | inverted log index and wall time, video | - |
//! | `14` | [`table::videos`], by file name | SHA-256 of the name, video | - |
//! | `15` | [`table::videos`], uploaded again | - | video |
//! | `16` | [`table::videos`], packs of a video | video, pack | - |
//! | `17` | [`table::files`] | folder, name, whether replaced, holder, offset | [`FileRow`](table::files::FileRow) |
//! | `18` | [`table::files`], holders of removed files | video or pack | when the last was removed |
//! | `19` | [`table::gaps`] | folder, owner | [`Gap`](table::gaps::Gap) |
//! | `20` | [`table::assets`] | asset | [`AssetRecord`](table::AssetRecord) |
//! | `21` | [`table::parts`] | asset, version, ballot, track, number | the encoded part |
//! | `22` | [`table::parts`], misplaced replicas | asset, chunk, node, handoff node or 0 | - |
//! | `23` | [`table::assets`], by content | SHA-256 of content and options | asset |
//! | `24` | [`table::assets`], cleanup | asset | last part that was checked |
//! | `25` | [`table::parts`], fragment indexes | asset, SHA-256 of the track, number | page |
//! | `26` | [`table::renditions`] | asset, name | [`Encoding`](table::renditions::Encoding) |
//! | `30` | [`table::uploads`] | upload | [`UploadRecord`](table::UploadRecord) |
//! | `40` | [`table::layouts`] | epoch | layout |
//! | `41` | [`table::layouts`], references | epoch | assets placed by it, and pending versions |
//! | `42` | [`table::nodes`] | node | [`NodeRecord`](table::NodeRecord) |
//! | `43` | [`table::dirs`] | directory | [`DirRecord`](table::DirRecord) |
//! | `44` | [`table::jobs`] | job | [`JobRecord`](table::JobRecord) |
//! | `45` | [`table::renditions`], workers | node | [`WorkerRecord`](table::renditions::WorkerRecord) |
//! | `50` | [`table::settings`] | name | value |
//! | `51` | [`table::clients`] | client | [`ClientRecord`](table::ClientRecord) |
//! | `52` | [`table::aging`] | kind u8, since when, id | - |
//! | `53` | [`table::events`] | sequence | [`Event`](table::Event) |
//! | `54` | [`table::notes`] | - | hidden nodes, last backup, restored backups |
//! | `55` | [`table::journal`] | event id | [`JournalEntry`](table::journal::JournalEntry) |
//! | `56` | [`table::journal`], bounds | - | the last deleted and the last event |
//! | `57` | [`table::sinks`] | name | [`SinkRecord`](table::sinks::SinkRecord) |
//! | `58` | [`table::alarms`] | - | the raised alarms |
//! | `59` | [`table::tiers`] | tier | [`TierRecord`](table::tiers::TierRecord) |
//! | `5a` | [`table::backup_targets`], from version 25 | - | [`BackupSchedule`](table::backup_targets::BackupSchedule) |
//! | `5b` | [`table::backup_targets`] | name | [`BackupSchedule`](table::backup_targets::BackupSchedule) |
//! | `60` | [`table::security`] | - | [`SecurityRecord`](table::SecurityRecord) |
//! | `61` | [`table::accounts`] | account | [`AccountRecord`](table::AccountRecord) |
//! | `62` | [`table::tokens`] | SHA-256 of the secret | [`TokenRecord`](table::TokenRecord) |
//! | `63` | [`table::audit`] | inverted wall time, id | [`AuditEntry`](table::AuditEntry) |
//! | `64` | [`table::folders`] | - | [`FolderRules`](table::FolderRules) |
//! | `65` | [`table::groups`] | group | [`GroupRecord`](table::GroupRecord) |
//! | `70` | [`table::watching`] | viewer, video | [`Progress`](table::Progress) |
//! | `71` | [`table::watching`], by video | video, viewer | - |
//! | `72` | [`table::watching`], languages | viewer | preferred languages |
//! | `73` | [`table::daily_views`] | video, day | [`DailyViews`](table::daily_views::DailyViews) |
//! | `74` | [`table::watching`], skips | viewer | the kinds of marks that are skipped |
//! | `80` | [`table::streams`] | video | [`StreamRecord`](table::streams::StreamRecord) |
//! | `81` | [`table::streams`], open ones | video | - |
//! | `82` | [`table::chats`] | video | [`ChatRecord`](table::chats::ChatRecord) |
//! | `83` | [`table::chats`], messages | video, number | [`MessageRecord`](table::chats::MessageRecord) |
//! | `84` | [`table::channels`] | channel | [`ChannelRecord`](table::ChannelRecord) |
//! | `85` | [`table::channels`], removed ones | channel | - |
//! | `90` | [`table::playlists`] | playlist | [`PlaylistRecord`](table::PlaylistRecord) |
//! | `91` | [`table::playlists`], order | playlist, rank | video |
//! | `92` | [`table::playlists`], ranks | playlist, video | rank |
//! | `93` | [`table::playlists`], favourites | video | how many have it as a favourite |
//! | `94` | [`table::sources`] | SHA-256 of owner and source | [`PurgedSource`](table::PurgedSource) |
//! | `a0` | [`table::stamps`], lineage | - | [`Lineage`](table::stamps::Lineage) |
//! | `a1` | [`table::stamps`] | kind, id | [`Stamp`](table::stamps::Stamp) |
//! | `a2` | [`table::stamps`], tombstones | kind, id | [`Tombstone`](table::stamps::Tombstone) |
//! | `a3` | [`table::stamps`], tombstones by age | kind, position, id | - |
//! | `a4` | [`table::stamps`], videos by change | position, video | - |
//! | `a5` | [`table::stamps`], videos by addition | position, video | - |

pub mod apply;
mod asset_changes;
pub mod command;
pub(crate) mod compare;
pub(crate) mod deadlines;
pub mod draft_end;
pub mod duplicate_search;
pub(crate) mod fsck;
pub(crate) mod incarnation;
pub(crate) mod kv;
pub(crate) mod layout_cache;
pub mod merge;
pub mod remnants;
mod replay_rules;
pub mod table;
pub mod table_def;
#[cfg(test)]
pub mod test;
mod upgrade;
mod video_lookup;
pub(crate) mod view;

pub use crate::meta::command::access::{
    AccessCommand, AccountChanges, ExternalProfile, MemberChanges, NewAgeLimit, NewLimit,
};
pub use crate::meta::command::channel::ChannelCommand;
pub use crate::meta::command::events::EventsCommand;
pub use crate::meta::command::files::{FileChange, FilesCommand, PathUploader};
pub use crate::meta::command::library::{ContentReplacement, LibraryCommand};
pub use crate::meta::command::live::{
    ChatCommand, NewStream, StoredSlice, StreamCommand, TrackSlice,
};
pub use crate::meta::command::piece::{
    DraftPlace, PieceChunks, PieceCommand, RunRequest, StoredPiece,
};
pub use crate::meta::command::playlist::PlaylistCommand;
pub use crate::meta::command::restore::{RestoreCommand, RestoredMedia, RestoredVideo};
pub use crate::meta::command::tier::TierCommand;
pub use asset_changes::{AssetChanges, ChangeSet};
pub use command::{Command, CommandEntry, JobAction, UploadAmendment, UploadBegin};
pub use compare::without_wording;
pub use fsck::{MetadataIssue, check_metadata};
pub use incarnation::{adopt_dir, begin_incarnation, global_log_index};
pub use kv::{KvPair, KvStore, MemKvStore, TableError, Txn};
pub use layout_cache::LayoutCache;
pub use table::settings::SettingValue;
pub use upgrade::UpgradeStep;
pub use video_lookup::VideoMatch;
pub use view::View;
