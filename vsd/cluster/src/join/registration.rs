//! Tells the cluster which chunk directories this node uses, and which of them have failed a sync.

use std::time::Duration;

use uuid::Uuid;
use vs_core::{
    error::{ErrorCode, Failure},
    id::{DirId, NodeId},
};
use vsd_base::boxed;
use vsd_core_state::meta::{
    Command, View,
    table::{DirRecord, DirSpec, NodeSpec, Response},
};
use vsd_meta::{Meta, service::MetaError};
use vsd_store::storage::identity::ClaimedDir;

const REGISTER_RETRY_DELAY: Duration = Duration::from_millis(500);

/// Whether a node serves its directories as the cluster knows them.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ServedDirs {
    AsRegistered,
    /// The cluster knows of a fault in a directory that is served as healthy, so the node has to restart.
    UnnoticedFault,
}

/// What this node has registered of itself and its directories.
#[derive(Clone, Debug)]
pub struct NodeRegistration {
    node: NodeId,
    spec: NodeSpec,
    pub(super) dirs: Vec<(DirId, DirSpec)>,
    /// Set until the cluster knows of this start: the directories that are served as healthy.
    pub(super) unregistered_dirs: Option<Vec<Uuid>>,
}

impl NodeRegistration {
    /// The ids are placeholders until the cluster, or else this node's state, has given them.
    pub(crate) fn new(node: NodeId, spec: NodeSpec, claimed: &[ClaimedDir]) -> Self {
        let dirs = claimed.iter().map(|claimed| (DirId(0), dir_spec(claimed))).collect();
        Self { node, spec, dirs, unregistered_dirs: None }
    }

    /// Registers the directories that stay, and those that were claimed. Returns the ids of the latter.
    pub(crate) async fn change_dirs(
        &mut self,
        meta: &Meta,
        staying: &[DirId],
        claimed: &[ClaimedDir],
    ) -> Result<Vec<DirId>, Failure> {
        let mut changed = self.clone();
        changed.dirs.retain(|(id, _)| staying.contains(id));
        let first_claimed = changed.dirs.len();
        changed.dirs.extend(claimed.iter().map(|claimed| (DirId(0), dir_spec(claimed))));
        if changed.dirs == self.dirs {
            return Ok(Vec::new());
        }

        let mut ids = changed.register(meta).await?;
        changed.set_ids(&ids);
        *self = changed;
        Ok(ids.split_off(first_claimed))
    }

    /// Registers an earlier state again, after a change that could not be completed.
    pub(crate) async fn restore(self, meta: &Meta) -> Result<Self, Failure> {
        self.register(meta).await?;
        Ok(self)
    }

    /// Takes the ids of the directories, in their order. A fault is reported as fixed only once.
    pub(super) fn set_ids(&mut self, ids: &[DirId]) {
        for ((id, dir), given) in self.dirs.iter_mut().zip(ids) {
            *id = *given;
            dir.fault_cleared = false;
        }
    }

    /// Reports a start without a quorum, and failed syncs.
    #[boxed]
    pub async fn report_changes(
        &mut self,
        meta: &Meta,
        failed: Vec<(DirId, String)>,
    ) -> Result<ServedDirs, Failure> {
        if let Some(served_as_healthy) = self.unregistered_dirs.clone() {
            self.register(meta).await?;
            let known = registered_dirs(&meta.read().await?.view(), self.node)?;
            self.unregistered_dirs = None;
            if known
                .iter()
                .any(|dir| served_as_healthy.contains(&dir.key) && dir.uncleared_fault().is_some())
            {
                return Ok(ServedDirs::UnnoticedFault);
            }
        }

        self.report_faults(meta, failed).await?;
        Ok(ServedDirs::AsRegistered)
    }

    /// Reports directories whose sync has failed since the last report.
    async fn report_faults(
        &mut self,
        meta: &Meta,
        failed: Vec<(DirId, String)>,
    ) -> Result<(), Failure> {
        let mut updated = self.clone();
        for (failed, why) in failed {
            let dir = updated.dirs.iter_mut().find(|(dir, _)| *dir == failed);
            if let Some((_, spec)) = dir {
                spec.fault.get_or_insert(why);
            }
        }

        if updated.dirs != self.dirs {
            updated.register(meta).await?;
            *self = updated;
        }
        Ok(())
    }

    pub(super) async fn register_with_retry(&self, meta: &Meta) -> Result<Vec<DirId>, Failure> {
        let mut has_warned = false;
        loop {
            match self.register(meta).await {
                Err(failure) if failure.code.is_retryable() => {
                    if !has_warned {
                        has_warned = true;
                        tracing::warn!(
                            %failure,
                            "waiting until the cluster has registered this node's chunk \
                             directories"
                        );
                    }
                    tokio::time::sleep(REGISTER_RETRY_DELAY).await;
                }
                answer => return answer,
            }
        }
    }

    /// Keeps only the `claimed` directories, and remembers that the cluster has not heard of this
    /// start yet.
    pub(super) fn defer(&mut self, claimed: &[ClaimedDir]) {
        self.dirs.retain(|(_, dir)| claimed.iter().any(|claimed| claimed.identity.key == dir.key));
        self.unregistered_dirs = Some(self.dirs.iter().map(|(_, dir)| dir.key).collect());
    }

    pub(super) async fn register(&self, meta: &Meta) -> Result<Vec<DirId>, Failure> {
        // This records the node's address too.
        meta.check_no_twin().await?;

        let dirs = self.dirs.iter().map(|(_, dir)| dir.clone()).collect();
        let update = Command::NodeUpdate { node: self.node, spec: self.spec.clone(), dirs };
        match meta.propose(update).await?.into_result()? {
            Response::Node { dirs, .. } => Ok(dirs),
            other => {
                Err(Failure::new(ErrorCode::Internal, format!("unexpected response: {other:?}")))
            }
        }
    }
}

fn dir_spec(claimed: &ClaimedDir) -> DirSpec {
    let path = claimed.path.to_string_lossy().into_owned();
    DirSpec { key: claimed.identity.key, path, fault: None, fault_cleared: claimed.fault_cleared }
}

/// The node's directories as the cluster knows them.
pub(crate) fn registered_dirs(view: &View<'_>, node: NodeId) -> Result<Vec<DirRecord>, Failure> {
    Ok(view.dirs_of(node).map_err(MetaError::from)?)
}
