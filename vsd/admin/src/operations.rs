//! What `vsctl doctor`, `events`, `snapshot save` and `backup` ask of a node.

use std::{io, sync::Arc};

use bytes::Bytes;
use futures::{
    FutureExt, StreamExt,
    stream::{self, BoxStream},
};
use tokio::fs::File;
use tokio_util::io::ReaderStream;
use vs_core::{error::Failure, id::NodeId};
use vs_wire::v1;
use vsd_base::{boxed, call::Call, config::Config, rpc::check_limit, system::wall_ms};
use vsd_core_state::meta::{Command, LibraryCommand};

use crate::{
    doctor::{
        check::Check, cluster_checks, failed_checks, health::Health, journal_checks, read_check,
        safety::Safety,
    },
    node::Node,
    status::events,
    upgrade::timer::UpgradeTimer,
};

const SNAPSHOT_BLOCK_BYTES: usize = 256 << 10;

/// Checks, events, snapshots and upgrades.
#[derive(Clone, Debug)]
pub struct OperationsService {
    pub config: Arc<Config>,
    pub node: Node,
    pub upgrade: Arc<UpgradeTimer>,
}

#[derive(Debug)]
pub struct Overview {
    pub safety: Safety,
    pub checks: Vec<v1::Check>,
    pub status: v1::StatusResponse,
    /// The state of repair, or `None` without a leader that answers.
    pub repair: Option<v1::RepairStatusResponse>,
}

impl OperationsService {
    /// The events behind the one with the number `after`, or without it the last ones.
    pub fn events(&self, after: Option<u64>, limit: u32) -> Result<Vec<v1::Line>, Failure> {
        let limit = u32::try_from(check_limit(limit)?).unwrap_or(u32::MAX);
        events::list(&self.node.meta.local().view(), after, limit)
    }

    /// The checks of this node. With `fix` it corrects what it safely can.
    #[boxed]
    pub async fn check_this_node(&self, call: &Call, fix: bool) -> Vec<v1::Check> {
        let checks = failed_checks::run(&self.config, &self.node, call, fix).await;
        checks.into_iter().map(Check::into_wire).collect()
    }

    /// The checks of this node with a read from each disk and of the journal, which wakes disks that sleep.
    #[boxed]
    pub(crate) async fn check_with_reads(&self, call: &Call, fix: bool) -> Vec<v1::Check> {
        let with_journal = async {
            journal_checks::read_back(&self.node).await;
            self.check_this_node(call, fix).await
        };
        let (read, mut checks) = tokio::join!(read_check::run(&self.node.store), with_journal);
        checks.push(read.into_wire());
        checks
    }

    /// The checks of the cluster. With `fix` it resumes work that is paused.
    #[boxed]
    pub(crate) async fn check_whole_cluster(
        &self,
        call: &Call,
        fix: bool,
    ) -> Result<Vec<v1::Check>, Failure> {
        let health = Health::of(&self.node, &call.caller).await?;
        let checks = cluster_checks::run(&health, &self.node, call, fix).await;
        Ok(checks.into_iter().map(Check::into_wire).collect())
    }

    /// All that the status page says of the cluster, from one survey.
    #[boxed]
    pub async fn overview(&self, call: &Call) -> Result<Overview, Failure> {
        let health = Health::of(&self.node, &call.caller).await?;
        let checks = cluster_checks::run(&health, &self.node, call, false).await;

        let (state, catalog) = self.node.meta.catalog().await?;
        let listed_ms = state.view().notes()?.last_backup().map(|last| last.listed_ms);
        Ok(Overview {
            safety: Safety::of(&health, &catalog, listed_ms, wall_ms()),
            checks: checks.into_iter().map(Check::into_wire).collect(),
            repair: health.moves.map(|(repair, _)| repair),
            status: health.status,
        })
    }

    /// Takes a snapshot of the metadata that has every committed change, and returns its bytes.
    /// Once the last of them was taken, `vsctl doctor` stops asking for a new snapshot.
    #[boxed]
    pub(crate) async fn take_snapshot(
        &self,
        call: &Call,
    ) -> Result<BoxStream<'static, io::Result<Bytes>>, Failure> {
        call.audit("snapshot");
        let meta = self.node.meta.clone();
        let state = meta.read().await?;
        let shrunk_ms = state.view().notes()?.shrunk_ms;
        let note = Command::SnapshotSaved { shrunk_ms: shrunk_ms.unwrap_or_default() };
        drop(state);

        let file = meta.snapshot_file().await?;
        let bytes = ReaderStream::with_capacity(File::from_std(file), SNAPSHOT_BLOCK_BYTES);

        let note_saved = async move {
            if let Err(error) = meta.change_as_node(note).await {
                tracing::warn!(%error, "cannot record that a snapshot was saved");
            }
            stream::empty()
        };
        Ok(bytes.chain(note_saved.flatten_stream()).boxed())
    }

    /// Deletes what this node keeps of given-up histories, and returns what that was.
    #[boxed]
    pub(crate) async fn release_given_up_histories(
        &self,
        call: &Call,
        dry_run: bool,
    ) -> Result<v1::GivenUpReport, Failure> {
        if !dry_run {
            call.audit(format!("given-up histories of {}", self.node.id));
        }
        self.node.admin.given_up.release(dry_run).await
    }

    /// Notes that a backup was completed, for `vsctl doctor`.
    #[boxed]
    pub(crate) async fn note_backup(
        &self,
        call: &Call,
        took_ms: Option<u64>,
    ) -> Result<(), Failure> {
        let meta = &self.node.meta;
        let listed_ms = took_ms.map(|took_ms| wall_ms().saturating_sub(took_ms));
        meta.change(&call.repeatable(), Command::BackupDone, false).await?;

        if let Some(listed_ms) = listed_ms {
            meta.change_as_node(LibraryCommand::BackupListed { listed_ms }).await?;
        }
        Ok(())
    }

    /// Takes a removed node out of the lists.
    #[boxed]
    pub(crate) async fn hide_removed_node(
        &self,
        call: &Call,
        node: NodeId,
        dry_run: bool,
    ) -> Result<(), Failure> {
        let hide = Command::NodeHide { node };
        self.node.meta.change(&call.repeatable(), hide, dry_run).await.map(drop)
    }
}
