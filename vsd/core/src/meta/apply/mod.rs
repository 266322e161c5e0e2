//! The rules: applies one entry of the log, atomically.
//!
//! Each command is a method of [`ApplyContext`] that checks it, changes the transaction and returns the answer. If it
//! is rejected, its changes are dropped.

mod access;
mod accounts;
pub(crate) mod clients;
pub(crate) mod cluster;
pub(crate) mod context;
pub(crate) mod duplicates;
pub(crate) mod housekeep;
pub(crate) mod jobs;
pub(crate) mod misplaced;
pub(crate) mod node_goals;
pub(crate) mod nodes;
mod notes;
pub(crate) mod parts;
pub(crate) mod placed;
pub(crate) mod publish;
pub(crate) mod rejoin;
mod tokens;
pub(crate) mod tracks;
pub(crate) mod upgrade;
pub(crate) mod uploads;
pub(crate) mod versions;
pub(crate) mod videos;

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

pub use housekeep::{has_pending_expiry, is_housekeeping_due};
pub use jobs::MIGRATION_HOLD_MS;
pub use upgrade::{blocked_by_old_node, held_upgrade_step, next_upgrade_step};

/// Applies one entry.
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
    if seq == session.seq
        && let Some(response) = session.response
    {
        return Ok(response);
    }
    if seq <= session.seq {
        return Ok(Response::Rejected(Reason::OldSequence { seq, last: session.seq }.into()));
    }
    let response = apply_once(txn, index, entry)?;
    clients::record_response(txn, client, seq, &response)?;
    Ok(response)
}

/// Whether this state accepts a command.
pub(crate) fn would_accept(view: &View<'_>, command: Command) -> bool {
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
    let mut over = Txn::new(txn);
    let mut step = ApplyContext { txn: &mut over, index, wall_ms: entry.wall_ms, now };
    match step.apply_command(&entry.command) {
        Ok(response) => {
            let writes = over.into_writes();
            txn.merge_writes(writes);
            Ok(response)
        }
        Err(ApplyError::Rejected(rejection)) => Ok(Response::Rejected(rejection)),
        Err(ApplyError::Storage(error)) => Err(error),
    }
}

impl ApplyContext<'_, '_> {
    fn apply_command(&mut self, command: &Command) -> ApplyResult {
        if self.view().cluster()?.is_none() && !matches!(command, Command::Bootstrap { .. }) {
            return reject(Reason::NotBootstrapped);
        }
        match command {
            Command::Bootstrap { cluster, node, dirs } => self.bootstrap(*cluster, node, dirs),
            Command::NodeUpdate { node, spec, dirs } => self.node_update(*node, spec, dirs),
            Command::Tick { term, elapsed_ms } => self.tick(*term, *elapsed_ms),
            Command::NodeJoin { key, spec } => self.node_join(*key, spec),
            Command::NodeSet { node, zone, weight_milli } => {
                self.node_set(*node, zone.as_deref(), *weight_milli)
            }
            Command::NodeSetDesiredState { node, desired_state } => {
                self.node_set_desired_state(*node, *desired_state)
            }
            Command::NodeRemove { node, layout, lost, job } => {
                self.node_remove(*node, layout.as_ref(), *lost, *job)
            }
            Command::LayoutSet { layout } => self.layout_set(layout),
            Command::NodeReadmit { node, addr, key } => self.node_readmit(*node, addr, *key),
            Command::NodeRejoin { key, spec, previous } => self.node_rejoin(*key, spec, *previous),
            Command::Upgrade { version } => self.upgrade(*version),
            Command::Batch { entries } => {
                let responses = entries.iter().map(|entry| apply(self.txn, self.index, entry));
                Ok(Response::Batch(responses.collect::<Result<_, _>>()?))
            }
            Command::Mark => Ok(Response::Marked { index: self.index }),
            Command::ClientOpen { client } => self.client_open(*client),
            Command::ClientClose { client } => self.client_close(*client),
            Command::UploadBegin(begin) => self.upload_begin(begin),
            Command::UploadReceived { upload, ballot, sha256, bytes } => {
                self.upload_received(*upload, *ballot, *sha256, *bytes)
            }
            Command::UploadTakeOver { upload, node } => self.upload_take_over(*upload, *node),
            Command::LeaseRenew { upload, ballot } => self.lease_renew(*upload, *ballot),
            Command::PartPut { asset, version, ballot, part } => {
                self.part_put(*asset, *version, *ballot, part)
            }
            Command::OriginalStored { upload, ballot, source, track, sidecars } => {
                self.original_stored(*upload, *ballot, source, track, sidecars)
            }
            Command::IndexPut { asset, pages } => self.index_put(*asset, pages),
            Command::Commit { upload, ballot, tracks, source, failure } => {
                self.commit(*upload, *ballot, tracks, source.as_ref(), failure.as_deref())
            }
            Command::UploadFail { upload, ballot, code, reason } => {
                self.upload_fail(*upload, *ballot, code, reason)
            }
            Command::UploadAbort { upload } => self.upload_abort(*upload),
            Command::VideoEdit {
                video,
                expected_revision: expected,
                title,
                description,
                tags_set,
                tags_unset,
            } => {
                let edit = videos::VideoChanges { title, description, tags_set, tags_unset };
                self.video_edit(*video, *expected, &edit)
            }
            Command::VideoTrash { video } => self.video_trash(*video),
            Command::VideoRestore { video } => self.video_restore(*video),
            Command::VideoPurge { video } => self.video_purge(*video),
            Command::AssetPlaced { asset, version, epoch, term } => {
                self.asset_placed(*asset, *version, *epoch, *term)
            }
            Command::AssetDamaged { asset, version, damaged, term } => {
                self.asset_damaged(*asset, *version, *damaged, *term)
            }
            Command::VersionBegin { asset, scheme, epoch, term } => {
                self.version_begin(*asset, *scheme, *epoch, *term)
            }
            Command::VersionCommit { asset, version, tracks, term } => {
                self.version_commit(*asset, *version, tracks, *term)
            }
            Command::VersionAbort { asset, version, term } => {
                self.version_abort(*asset, *version, *term)
            }
            Command::EncodeRequest { asset, renditions, is_automatic } => {
                self.encode_request(*asset, renditions, *is_automatic)
            }
            Command::TrackBegin { asset, node, job } => self.track_begin(*asset, *node, *job),
            Command::TrackRenew { asset, version, bytes_done, bytes_total } => {
                self.track_renew(*asset, *version, *bytes_done, *bytes_total)
            }
            Command::TrackCommit { asset, version, track } => {
                self.track_commit(*asset, *version, track)
            }
            Command::TrackAbort { asset, version, failure } => {
                self.track_abort(*asset, *version, failure.as_deref())
            }
            Command::TrackRemove { asset, track } => self.track_remove(*asset, track),
            Command::RedundancySet { video, redundancy } => {
                self.redundancy_set(*video, *redundancy)
            }
            Command::ViewsAdd { counts } => self.views_add(counts),
            Command::JobPut { job, term } => self.job_put(job, *term),
            Command::JobControl { job, action } => self.job_control(*job, *action),
            Command::MovesStop { epoch } => self.moves_stop(*epoch),
            Command::MovesStart => self.moves_start(),
            Command::SettingSet { name, value } => self.setting_set(*name, *value),
            Command::SettingReset { name } => self.setting_reset(*name),
            Command::Access(command) => self.access(command),
            Command::NodeHide { node } => self.node_hide(*node),
            Command::BackupDone => self.backup_done(),
            Command::Housekeep { limit } => self.housekeep(*limit),
        }
    }
}
