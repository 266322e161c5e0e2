//! Applies one entry of the log to the state, atomically.
//!
//! Each command is a method of [`ApplyContext`] that checks it, changes the transaction and returns
//! the response. If it is rejected, its changes are dropped. A method may therefore change the state
//! first and check the result afterwards.
//!
//! Every replica must get the same bytes from the same log (CON-2), also while nodes run different
//! releases. So the order of checks and of events is part of the format: it decides which rejection
//! is stored, and which number an event gets.

mod access;
mod accounts;
mod changes;
mod channels;
mod chats;
pub(crate) mod clients;
pub(crate) mod cluster;
mod content;
pub(crate) mod context;
mod daily_views;
mod derived;
mod drafts;
pub(crate) mod duplicates;
mod erasure;
mod files;
mod gaps;
mod groups;
pub(crate) mod housekeep;
pub(crate) mod jobs;
mod journal;
mod library;
mod links;
mod mismatches;
pub(crate) mod misplaced;
mod nightly_backup;
pub(crate) mod node_goals;
pub(crate) mod nodes;
mod notes;
mod objects;
mod packs;
pub(crate) mod parts;
mod paths;
mod pieces;
pub(crate) mod placed;
mod playlists;
pub mod publish;
mod recording;
pub(crate) mod rejoin;
mod replacement;
mod reprocess;
mod restore;
mod sent;
mod sinks;
mod sources;
mod stamps;
mod stream_times;
mod stream_upkeep;
mod streams;
mod tiers;
mod tokens;
mod track_owners;
pub(crate) mod tracks;
pub(crate) mod upgrade;
mod upload_changes;
pub(crate) mod uploads;
pub(crate) mod versions;
pub(crate) mod videos;
mod watching;

use std::collections::BTreeSet;

use super::{
    command::{Command, CommandEntry},
    kv::{TableError, Txn},
    table::{
        clients::{ClientRecord, Clients},
        rejection::Reason,
        response::Response,
    },
    view::View,
};
use context::{ApplyContext, ApplyError, ApplyResult, reject};

pub use housekeep::is_housekeeping_due;
pub use jobs::MIGRATION_HOLD_MS;

/// Applies one entry. If it is a retry in a client session, returns the earlier response (CON-3).
///
/// # Errors
/// When the tables cannot be read; the transaction is then not to be used.
pub fn apply(txn: &mut Txn<'_>, index: u64, entry: &CommandEntry) -> Result<Response, TableError> {
    let Some((client, seq)) = entry.client else { return apply_once(txn, index, entry) };

    if seq == ClientRecord::CLOSED {
        return Ok(Response::Rejected(Reason::InvalidSequence { seq }.into()));
    }
    let Some(session) = txn.load::<Clients>(&client)?.filter(|session| !session.is_closed()) else {
        return Ok(Response::SessionExpired);
    };

    // Only the response to the last command is kept, so an older command can only be refused.
    if seq == session.seq
        && let Some(response) = session.response
    {
        return Ok(response);
    }
    if seq <= session.seq {
        return Ok(Response::Rejected(Reason::OldSequence { seq, last: session.seq }.into()));
    }

    // A rejection is recorded too, so that a retry gets it again even if the state has changed.
    let response = apply_once(txn, index, entry)?;

    // An outdated edit is decided again, and comes back with the same number.
    if response != Response::Outdated {
        clients::record_response(txn, client, seq, &response)?;
    }
    Ok(response)
}

/// Whether this state accepts a command. Nothing is changed.
pub fn would_accept(view: &View<'_>, command: Command) -> bool {
    let answer = apply_once(
        &mut Txn::new(view.tables),
        0,
        &CommandEntry { wall_ms: 0, client: None, command },
    );
    answer.is_ok_and(|answer| answer.into_result().is_ok())
}

/// Applies the command of an entry that is no retry.
fn apply_once(txn: &mut Txn<'_>, index: u64, entry: &CommandEntry) -> Result<Response, TableError> {
    let now = View::new(txn).cluster_time()?;

    // The command runs in a transaction of its own, so that a rejection leaves nothing behind.
    let mut command_txn = Txn::new(txn);
    let mut step = ApplyContext { txn: &mut command_txn, index, wall_ms: entry.wall_ms, now };
    match step.apply_command(&entry.command) {
        Ok(response) => {
            let writes = command_txn.into_writes();
            txn.merge_writes(writes);
            Ok(response)
        }
        Err(ApplyError::Rejected(rejection)) => Ok(Response::Rejected(rejection)),
        Err(ApplyError::Storage(error)) => Err(error),
    }
}

impl ApplyContext<'_, '_> {
    /// Applies a command. Until the cluster exists, only the bootstrap is accepted.
    fn apply_command(&mut self, command: &Command) -> ApplyResult {
        if self.view().cluster()?.is_none() && !matches!(command, Command::Bootstrap { .. }) {
            return reject(Reason::NotBootstrapped);
        }

        let response = self.dispatch(command)?;

        // The commands of a batch have recorded their own changes, and views are no events.
        if !matches!(command, Command::Batch { .. }) {
            self.stop_links_to_restricted()?;
            self.stamp_changes()?;
        }
        if !matches!(command, Command::Batch { .. } | Command::ViewsAdd { .. }) {
            self.record_changes()?;
        }
        Ok(response)
    }

    /// Passes a command to the method that applies it.
    #[allow(clippy::too_many_lines, reason = "it is a table with one arm for each command")]
    fn dispatch(&mut self, command: &Command) -> ApplyResult {
        use Command::*;

        match command {
            Bootstrap { cluster, node, dirs } => self.bootstrap(*cluster, node, dirs),
            NodeUpdate { node, spec, dirs } => self.node_update(*node, spec, dirs),
            Tick { term, elapsed_ms } => self.tick(*term, *elapsed_ms),
            NodeJoin { key, spec } => self.node_join(*key, spec),
            NodeJoinEphemeral { key, spec } => self.node_join_ephemeral(*key, spec),
            NodeSet { node, zone, weight_milli } => {
                self.node_set(*node, zone.as_deref(), *weight_milli)
            }
            NodeSetDesiredState { node, desired_state } => {
                self.node_set_desired_state(*node, *desired_state)
            }
            NodeRemove { node, layout, lost, job } => {
                self.node_remove(*node, layout.as_ref(), *lost, *job)
            }
            LayoutSet { layout } => self.layout_set(layout),
            NodeReadmit { node, addr, key } => self.node_readmit(*node, addr, *key),
            NodeRejoin { key, spec, previous } => self.node_rejoin(*key, spec, *previous),
            Upgrade { version } => self.upgrade(*version),
            VersionRaise { version, skipped } => self.version_raise(*version, skipped),
            Batch { entries } => self.batch(entries),
            Mark => Ok(Response::Marked { index: self.index }),
            ClientOpen { client } => self.client_open(*client),
            ClientClose { client } => self.client_close(*client),

            UploadBegin(begin) => self.upload_begin(begin),
            UploadAmend(amendment) => self.upload_amend(amendment),
            UploadRepin { upload } => self.upload_repin(*upload),
            UploadReceived { upload, ballot, sha256, bytes } => {
                self.upload_received(*upload, *ballot, *sha256, *bytes)
            }
            UploadTakeOver { upload, node } => self.upload_take_over(*upload, *node),
            LeaseRenew { upload, ballot } => self.lease_renew(*upload, *ballot),
            PartPut { asset, version, ballot, part } => {
                self.part_put(*asset, *version, *ballot, part)
            }
            UploadGiveUpTracks { upload, ballot, tracks } => {
                self.upload_give_up_tracks(*upload, *ballot, tracks)
            }
            OriginalStored { upload, ballot, source, track, sidecars } => {
                self.original_stored(*upload, *ballot, source, track, sidecars)
            }
            IndexPut { asset, pages } => self.index_put(*asset, pages),
            Commit { upload, ballot, tracks, source, failure, cause, sidecars } => {
                let failure = failure.as_deref().map(|reason| (reason, *cause));
                self.commit(*upload, *ballot, tracks, sidecars, source.as_ref(), failure)
            }
            CommitDerived { upload, ballot, source, original, tracks, sidecars } => {
                self.commit_derived(*upload, *ballot, source, original, tracks, sidecars)
            }
            OriginalNotDerivable { asset } => self.original_not_derivable(*asset),
            UploadFail { upload, ballot, code, reason } => {
                self.upload_fail(*upload, *ballot, code, reason)
            }
            UploadAbort { upload } => self.upload_abort(*upload),

            VideoEdit { video, expected_revision, title, description, tags_set, tags_unset } => {
                let edit = videos::VideoChanges {
                    title,
                    description,
                    tags_set,
                    tags_unset,
                    cleared: &BTreeSet::new(),
                };
                self.video_edit(*video, *expected_revision, &edit, None)
            }
            VideoTrash { video } => self.video_trash(*video),
            VideoRestore { video } => self.video_restore(*video),
            VideoPurge { video } => self.video_purge(*video),

            AssetPlaced { asset, version, epoch, term, pieces_added } => {
                self.asset_placed(*asset, *version, *pieces_added, *epoch, *term)
            }
            AssetDamaged { asset, version, damaged, term } => {
                self.asset_damaged(*asset, *version, *damaged, *term)
            }
            AssetsUnreadable { assets, is_unreadable } => {
                self.assets_unreadable(assets, *is_unreadable)
            }
            VersionBegin { asset, scheme, epoch, term } => {
                self.version_begin(*asset, *scheme, None, *epoch, *term)
            }
            VersionCommit { asset, version, tracks, term } => {
                self.version_commit(*asset, *version, tracks, *term)
            }
            VersionAbort { asset, version, term } => self.version_abort(*asset, *version, *term),

            EncodeRequest { asset, renditions, is_automatic } => {
                self.encode_request(*asset, renditions, *is_automatic)
            }
            TrackBegin { asset, node, job } => self.track_begin(*asset, *node, *job),
            TrackRenew { asset, version, bytes_done, bytes_total } => {
                self.track_renew(*asset, *version, *bytes_done, *bytes_total)
            }
            TrackCommit { asset, version, track, video } => {
                self.track_commit(*asset, *version, track, *video)
            }
            TrackAbort { asset, version, failure } => {
                self.track_abort(*asset, *version, failure.as_deref())
            }
            TrackRemove { asset, track } => self.track_remove(*asset, track),
            Piece { rendition, command } => self.piece_command(rendition, command),
            WorkerSet { node, encoders } => self.worker_set(*node, encoders),
            TrackDescribe { asset, track, details } => self.track_describe(*asset, track, details),
            ReprocessRequest { asset, is_automatic } => self.open_reprocess(*asset, *is_automatic),
            TracksReplace(replacement) => self.tracks_replace(replacement),

            RedundancySet { video, redundancy } => self.redundancy_set(*video, *redundancy),
            ViewsAdd { counts } => self.views_add(counts),

            JobPut { job, term } => self.job_put(job, *term),
            JobControl { job, action } => self.job_control(*job, *action),
            MovesStop { epoch } => self.moves_stop(*epoch),
            MovesStart => self.moves_start(),
            SettingSet { name, value } => self.setting_set(*name, *value),
            SettingReset { name } => self.setting_reset(*name),
            Access(command) => self.access(command),
            Restore(command) => self.restore_from_backup(command),
            Library(command) => self.library(command),
            Events(command) => self.events_command(command),
            Tier(command) => self.tier_command(command),
            Stream { video, command } => self.stream_command(*video, command),
            Channel { channel, command } => self.channel_command(*channel, command),
            Playlist { playlist, command } => self.playlist_command(*playlist, command),
            Chat { video, command } => self.chat_command(*video, command),
            NodeHide { node } => self.node_hide(*node),
            ClusterSizeAccept => self.cluster_size_accept(),
            BackupDone => self.backup_done(),
            BackupNote(backup) => self.backup_note(backup),
            BackupForget { place } => self.backup_forget(place),
            BackupObserve { place, finding } => self.backup_observe(place, *finding),
            BackupDiscard { place } => self.backup_discard(place),
            SnapshotSaved { shrunk_ms } => self.snapshot_saved(*shrunk_ms),
            Housekeep { limit } => self.housekeep(*limit),
        }
    }

    /// Applies the entries in order. Each is accepted or rejected on its own.
    fn batch(&mut self, entries: &[CommandEntry]) -> ApplyResult {
        let mut responses = Vec::with_capacity(entries.len());
        for entry in entries {
            responses.push(apply(self.txn, self.index, entry)?);
        }
        Ok(Response::Batch(responses))
    }
}
