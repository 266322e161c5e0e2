//! Raises the cluster version once all nodes have run this release for `metadata.upgrade_delay`, or when an operator asks.
//!
//! Every node counts that time itself, in `upgrade.ms`. So restarts and a new leader lose little of
//! it, and the time after going back to the release before does not count.

use std::{
    collections::BTreeSet,
    fs,
    path::PathBuf,
    sync::{
        Arc,
        atomic::{AtomicU64, Ordering::Relaxed},
    },
    time::Duration,
};

use tokio::{sync::Mutex, task::block_in_place, time::sleep};
use vs_core::{
    error::{ErrorCode, Failure},
    id::NodeId,
    unit::millis,
    version::COMMAND_VERSION,
};
use vs_wire::v1;
use vsd_base::{
    boxed, call::Call, config::Config, files::write_atomically, supervisor::idle, system::wall_ms,
};
use vsd_core_state::meta::{Command, UpgradeStep};
use vsd_meta::Meta;

use super::{
    members::{down_nodes, names},
    snapshot,
};

const FILE: &str = "upgrade.ms";
const TICK_MS: u64 = 1_000;
const SAVE_INTERVAL_MS: u64 = 60_000;
/// Each attempt writes a snapshot, so a full disk is not tried again at once.
const RETRY_DELAY: Duration = Duration::from_secs(60);
const EXPIRY_INTERVAL: Duration = Duration::from_hours(1);

/// Counts how long the cluster has been ready for the next version.
#[derive(Debug)]
pub struct UpgradeTimer {
    meta: Meta,
    data_dir: PathBuf,
    delay_ms: u64,
    waited_ms: AtomicU64,
    /// Held from the snapshot until the version has risen, since the timer and an operator would write the same file.
    raising: Mutex<()>,
}

impl UpgradeTimer {
    pub fn new(config: &Config, meta: Meta) -> Arc<Self> {
        let data_dir = config.node.data_dir.clone();
        let saved = fs::read_to_string(data_dir.join(FILE))
            .ok()
            .and_then(|text| text.strip_prefix(&format!("{COMMAND_VERSION} "))?.parse().ok());
        Arc::new(Self {
            meta,
            data_dir,
            delay_ms: millis(config.metadata.upgrade_delay.0),
            waited_ms: saved.unwrap_or(0).into(),
            raising: Mutex::default(),
        })
    }

    /// Runs for as long as the node does.
    #[boxed]
    pub async fn run(self: Arc<Self>) {
        tokio::join!(self.count_until_current(), self.keep_removing_snapshots());
    }

    async fn count_until_current(&self) {
        while !self.meta.local().view().upgrade().is_ok_and(|record| record.is_current()) {
            sleep(Duration::from_millis(TICK_MS)).await;
            if let Err(failure) = self.tick().await {
                tracing::warn!(%failure, "cannot raise the cluster version; will retry");
                if !failure.code.is_retryable() {
                    sleep(RETRY_DELAY).await;
                }
            }
        }
        self.reset();
    }

    /// Counts one tick if all nodes are ready. Only the leader raises the version.
    async fn tick(&self) -> Result<(), Failure> {
        let _raising = self.raising.lock().await;
        let Some(command) = self.ready_command()? else {
            self.reset();
            return Ok(());
        };

        let waited_ms = self.waited_ms.fetch_add(TICK_MS, Relaxed) + TICK_MS;
        if waited_ms.is_multiple_of(SAVE_INTERVAL_MS) {
            // If it cannot be saved, the wait is only longer after a restart.
            let text = format!("{COMMAND_VERSION} {waited_ms}");
            let _ = block_in_place(|| write_atomically(&self.data_dir, FILE, &text));
        }

        if waited_ms >= self.delay_ms && self.meta.leader_term().is_some() {
            snapshot::save(&self.meta, &self.data_dir).await?;
            self.meta.change_as_node(command).await?;
            tracing::info!(version = COMMAND_VERSION, "raised the cluster version");
        }
        Ok(())
    }

    fn reset(&self) {
        if self.waited_ms.swap(0, Relaxed) > 0 {
            // The file exists only after a minute of waiting.
            let _ = fs::remove_file(self.data_dir.join(FILE));
        }
    }

    async fn keep_removing_snapshots(&self) {
        loop {
            if let Err(error) = block_in_place(|| snapshot::remove_expired(&self.data_dir)) {
                tracing::warn!(%error, "cannot remove the snapshot from before the upgrade");
            }
            idle(sleep(EXPIRY_INTERVAL)).await;
        }
    }

    /// The command that raises the version, if all nodes are ready for it.
    fn ready_command(&self) -> Result<Option<Command>, Failure> {
        Ok(match self.meta.local().view().upgrade_step(&BTreeSet::new())? {
            UpgradeStep::Propose(command) => Some(*command),
            UpgradeStep::WaitFor(_) | UpgradeStep::Done => None,
        })
    }

    /// The versions of the cluster and its nodes, and when the cluster's will be raised.
    #[boxed]
    pub async fn status(&self) -> Result<v1::UpgradeStatus, Failure> {
        let state = self.meta.read().await?;
        let nodes = state.view().all_nodes()?;
        let older_and_down = &state.view().older_nodes()? & &down_nodes(&self.meta)?;
        let left_ms = self.delay_ms.saturating_sub(self.waited_ms.load(Relaxed));

        Ok(v1::UpgradeStatus {
            cluster_version: state.view().upgrade()?.version,
            node_versions: nodes
                .iter()
                .filter(|node| !node.removed)
                .map(|node| (node.id.0, node.spec.command_version()))
                .collect(),
            raised_at_ms: self.ready_command()?.map(|_| wall_ms().saturating_add(left_ms)),
            skippable_nodes: older_and_down.iter().map(|node| node.0).collect(),
        })
    }

    /// Raises the cluster version without waiting for the delay, or for those of `skipped` that are down.
    #[boxed]
    pub async fn finish(
        &self,
        call: &Call,
        skipped: &BTreeSet<NodeId>,
    ) -> Result<v1::UpgradeStatus, Failure> {
        let _raising = self.raising.lock().await;
        let state = self.meta.read().await?;
        let step = state.view().upgrade_step(&(skipped & &down_nodes(&self.meta)?))?;
        drop(state);

        match step {
            UpgradeStep::Done => {}
            UpgradeStep::WaitFor(nodes) => {
                let what = format!("an older vsd is installed on {}", names(&nodes));
                return Err(Failure::new(ErrorCode::Conflict, what)
                    .because(
                        "the cluster version rises only when every node that is up is upgraded",
                    )
                    .hint("install this release there, and restart vsd"));
            }
            UpgradeStep::Propose(command) => {
                snapshot::save(&self.meta, &self.data_dir).await?;
                self.meta.change(&call.repeatable(), *command, false).await?;
            }
        }
        self.status().await
    }
}
