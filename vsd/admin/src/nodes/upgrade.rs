//! Raises the cluster version once all nodes have run this release for `metadata.upgrade_delay`.
//!
//! Every node counts that time itself, in `upgrade.ms`. So restarts and a new leader lose little of
//! it, and the time after going back to the release before does not count.

use std::{
    fs,
    path::PathBuf,
    sync::{
        Arc,
        atomic::{AtomicU64, Ordering::Relaxed},
    },
    time::Duration,
};

use vs_core::{
    error::{ErrorCode, Failure},
    unit::millis,
};
use vs_wire::v1;
use vsd_base::{boxed, call::Call, config::Config, files::write_atomically, system::wall_ms};
use vsd_core_state::meta::{Command, apply::held_upgrade_step, table::COMMAND_VERSION};
use vsd_meta::Meta;

const FILE: &str = "upgrade.ms";
const TICK_MS: u64 = 1_000;
const SAVE_INTERVAL_MS: u64 = 60_000;

/// Counts how long the cluster has been ready for the next version.
#[derive(Debug)]
pub struct UpgradeTimer {
    meta: Meta,
    data_dir: PathBuf,
    delay_ms: u64,
    waited_ms: AtomicU64,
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
        })
    }

    /// Counts for as long as the node runs. Only the leader raises the version.
    #[boxed]
    pub async fn run(self: Arc<Self>) {
        let mut was_failing = false;
        loop {
            tokio::time::sleep(Duration::from_millis(TICK_MS)).await;
            let step = self.step();
            if !was_failing && let Err(failure) = &step {
                tracing::warn!(%failure, "cannot check whether the cluster version can be raised");
            }
            was_failing = step.is_err();

            let Ok(Some(step)) = step else {
                if self.waited_ms.swap(0, Relaxed) > 0 {
                    let _ = fs::remove_file(self.data_dir.join(FILE));
                }
                continue;
            };

            let waited_ms = self.waited_ms.fetch_add(TICK_MS, Relaxed) + TICK_MS;
            if waited_ms.is_multiple_of(SAVE_INTERVAL_MS) {
                // If it cannot be saved, the wait is only longer after a restart.
                let _ = tokio::task::block_in_place(|| {
                    write_atomically(
                        &self.data_dir,
                        FILE,
                        &format!("{COMMAND_VERSION} {waited_ms}"),
                    )
                });
            }

            if waited_ms >= self.delay_ms && self.meta.leader_term().is_some() {
                match self.meta.change_as_node(step).await {
                    Ok(_) => {
                        tracing::info!(version = COMMAND_VERSION, "raised the cluster version")
                    }
                    Err(failure) => {
                        tracing::warn!(%failure, "cannot raise the cluster version; will retry")
                    }
                }
            }
        }
    }

    /// The command that raises the version, if one is being held back.
    fn step(&self) -> Result<Option<Command>, Failure> {
        held_upgrade_step(self.meta.local().tables()).map_err(Failure::from)
    }

    /// The versions of the cluster and its nodes, and when the cluster's will be raised.
    #[boxed]
    pub async fn status(&self) -> Result<v1::UpgradeStatus, Failure> {
        let state = self.meta.read().await?;
        let nodes = state.view().all_nodes()?;
        Ok(v1::UpgradeStatus {
            cluster_version: state.view().upgrade()?.version,
            node_versions: nodes
                .iter()
                .filter(|node| !node.removed)
                .map(|node| (node.id.0, node.spec.command_version()))
                .collect(),
            raised_at_ms: self.step()?.map(|_| {
                wall_ms().saturating_add(self.delay_ms.saturating_sub(self.waited_ms.load(Relaxed)))
            }),
        })
    }

    /// Raises the cluster version without waiting for the delay.
    #[boxed]
    pub async fn finish(&self, call: &Call) -> Result<v1::UpgradeStatus, Failure> {
        let status = self.status().await?;
        match self.step()? {
            Some(step) => drop(self.meta.change(&call.repeatable(), step, false).await?),
            None if status.node_versions.values().any(|version| *version < COMMAND_VERSION) => {
                return Err(Failure::new(ErrorCode::Conflict, "a node runs an older vsd")
                    .hint("run `vsctl cluster upgrade status` to see which one"));
            }
            None => {}
        }
        self.status().await
    }
}
