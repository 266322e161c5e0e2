//! What all commands share: the context in which one is applied, and checks of its parameters.

use vs_core::mutant::{Mutant, is_injected};

use super::videos;
use crate::meta::{
    command::Command,
    table::{
        clock::{ClusterTime, LeaderTerm},
        events::{self, EventKind},
        rejection::{Reason, Rejection, Subject},
        response::Response,
    },
    tables::{TableError, Txn},
    view::View,
};

/// Why a command ends early.
pub(crate) enum ApplyError {
    Rejected(Rejection),
    Storage(TableError),
}

impl From<TableError> for ApplyError {
    fn from(error: TableError) -> Self {
        Self::Storage(error)
    }
}

pub(crate) fn reject<T>(reason: Reason) -> Result<T, ApplyError> {
    Err(ApplyError::Rejected(reason.into()))
}

/// One command being applied.
pub(crate) struct ApplyContext<'t, 'a> {
    pub(crate) txn: &'t mut Txn<'a>,
    pub(crate) index: u64,
    pub(crate) wall_ms: u64,
    pub(crate) now: ClusterTime,
}

pub(crate) type ApplyResult = Result<Response, ApplyError>;

impl ApplyContext<'_, '_> {
    pub(crate) fn view(&self) -> View<'_> {
        View::new(self.txn)
    }

    pub(crate) fn event(&mut self, kind: EventKind) -> Result<(), TableError> {
        events::push(self.txn, self.index, self.now, self.wall_ms, kind)
    }

    /// Rejects a command that was proposed by an earlier leader.
    pub(crate) fn check_term(&self, term: LeaderTerm) -> Result<(), ApplyError> {
        let current = self.view().clock()?.term;
        if term != current && !is_injected(Mutant::OldExecutorResumed) {
            return reject(Reason::OldTerm { term, current });
        }
        Ok(())
    }

    pub(crate) fn apply_command(&mut self, command: &Command) -> ApplyResult {
        if self.view().cluster()?.is_none() && !matches!(command, Command::Bootstrap { .. }) {
            return reject(Reason::NotBootstrapped);
        }
        match command {
            Command::Bootstrap { cluster, node, dirs } => self.bootstrap(*cluster, node, dirs),
            Command::NodeUpdate { node, spec, dirs } => self.node_update(*node, spec, dirs),
            Command::Tick { term, elapsed_ms } => self.tick(*term, *elapsed_ms),
            Command::NodeJoin { key, spec } => self.node_join(*key, spec),
            Command::NodeSet { node, zone, weight_milli } => self.node_set(*node, zone.as_deref(), *weight_milli),
            Command::NodeSetDesiredState { node, desired_state } => self.node_set_desired_state(*node, *desired_state),
            Command::NodeRemove { node, layout, lost, job } => self.node_remove(*node, layout.as_ref(), *lost, *job),
            Command::LayoutSet { layout } => self.layout_set(layout),
            Command::NodeReadmit { node, addr, key } => self.node_readmit(*node, addr, *key),
            Command::Mark => Ok(Response::Marked { index: self.index }),
            Command::ClientOpen { client } => self.client_open(*client),
            Command::ClientClose { client } => self.client_close(*client),
            Command::UploadBegin(begin) => self.upload_begin(begin),
            Command::UploadReceived { upload, ballot, sha256, bytes } => {
                self.upload_received(*upload, *ballot, *sha256, *bytes)
            }
            Command::UploadTakeOver { upload, node } => self.upload_take_over(*upload, *node),
            Command::LeaseRenew { upload, ballot } => self.lease_renew(*upload, *ballot),
            Command::PartPut { asset, version, ballot, part } => self.part_put(*asset, *version, *ballot, part),
            Command::OriginalStored { upload, ballot, source, track } => {
                self.original_stored(*upload, *ballot, source, track)
            }
            Command::Commit { upload, ballot, tracks, source, failure } => {
                self.commit(*upload, *ballot, tracks, source.as_ref(), failure.as_deref())
            }
            Command::UploadFail { upload, ballot, code, reason } => self.upload_fail(*upload, *ballot, code, reason),
            Command::UploadAbort { upload } => self.upload_abort(*upload),
            Command::VideoEdit { video, expected_revision: expected, title, description, tags_set, tags_unset } => {
                let edit = videos::VideoChanges { title, description, tags_set, tags_unset };
                self.video_edit(*video, *expected, &edit)
            }
            Command::VideoTrash { video } => self.video_trash(*video),
            Command::VideoRestore { video } => self.video_restore(*video),
            Command::VideoPurge { video } => self.video_purge(*video),
            Command::AssetPlaced { asset, version, epoch, term } => self.asset_placed(*asset, *version, *epoch, *term),
            Command::AssetDamaged { asset, version, damaged, term } => {
                self.asset_damaged(*asset, *version, *damaged, *term)
            }
            Command::VersionBegin { asset, scheme, epoch, term } => self.version_begin(*asset, *scheme, *epoch, *term),
            Command::VersionCommit { asset, version, tracks, term } => {
                self.version_commit(*asset, *version, tracks, *term)
            }
            Command::VersionAbort { asset, version, term } => self.version_abort(*asset, *version, *term),
            Command::RedundancySet { video, redundancy } => self.redundancy_set(*video, *redundancy),
            Command::ViewsAdd { counts } => self.views_add(counts),
            Command::JobPut { job, term } => self.job_put(job, *term),
            Command::JobControl { job, action } => self.job_control(*job, *action),
            Command::MovesStop { epoch } => self.moves_stop(*epoch),
            Command::MovesStart => self.moves_start(),
            Command::SettingSet { name, value } => self.setting_set(*name, *value),
            Command::SettingReset { name } => self.setting_reset(*name),
            Command::Housekeep { limit } => self.housekeep(*limit),
        }
    }
}

/// Refuses text that is longer than `chars_max` characters.
pub(crate) fn check_text(what: Subject, text: &str, chars_max: usize) -> Result<(), ApplyError> {
    if text.chars().nth(chars_max).is_some() {
        return reject(Reason::TooLong { what, limit: chars_max });
    }
    Ok(())
}

/// Refuses a list of more than `limit` items.
pub(crate) fn check_count(what: Subject, count: usize, limit: usize) -> Result<(), ApplyError> {
    if count > limit { reject(Reason::TooMany { what, limit }) } else { Ok(()) }
}
