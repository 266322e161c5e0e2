//! Compares the metadata of all nodes: each makes a digest of its whole state right after one entry
//! of the log.
//!
//! The entry is a [`Command::Mark`], after which every node keeps its state for a while. The chain
//! over all changes ([`crate::raft::generation`]) also shows replicas that once differed and agree
//! now. It costs nothing to read, so every heartbeat carries it, and the leader compares it with its own.

use std::{
    collections::{BTreeMap, BTreeSet},
    time::Duration,
};

use vs_core::{hash::Hasher, id::NodeId, sync::lock, version::COMMAND_VERSION};
use vs_wire::v1;
use vsd_base::boxed;
use vsd_core_state::meta::{Command, table::Response, without_wording};

use super::{handle::Meta, meta_node::MetaNode};
use crate::raft::{
    generation::{LANDMARKS, StateRead},
    peers::PeerError,
    types::MetaError,
};

/// How long a replica may take to apply the marked entry.
const CATCH_UP: Duration = Duration::from_secs(5);
/// How long a replica may take to read all of its state.
const DIGEST_TIMEOUT: Duration = Duration::from_secs(60);
/// How long a snapshot may take.
const SNAPSHOT_TIMEOUT: Duration = Duration::from_secs(60);
const POLL_INTERVAL: Duration = Duration::from_millis(20);
const POLLS_PER_TRIGGER: u32 = 50;
/// Records read at a time.
const PAGE_RECORDS: usize = 256;

impl Meta {
    /// Marks an entry of the log at which replicas can be compared, and returns its index.
    ///
    /// # Errors
    /// When there is no response.
    #[boxed]
    pub async fn append_mark(&self) -> Result<u64, MetaError> {
        match self.propose(Command::Mark).await? {
            Response::Marked { index } => Ok(index),
            other => Err(MetaError::Stopped(format!("unexpected response: {other:?}"))),
        }
    }

    /// The digest of a node's state right after the mark at `index`.
    ///
    /// # Errors
    /// When the node does not answer.
    #[boxed]
    pub async fn digest_of(
        &self,
        node: NodeId,
        index: u64,
    ) -> Result<v1::DigestResponse, PeerError> {
        if node == self.inner.node {
            return self
                .inner
                .digest(index)
                .await
                .map_err(|error| PeerError::Refused(error.into()));
        }
        let request = v1::DigestRequest { index };
        let asked =
            self.inner.peers.call(node, DIGEST_TIMEOUT, request, |mut to, request| async move {
                to.digest(request).await
            });
        asked.await
    }

    /// Whether each node had the leader's metadata when they were last compared. Only the leader
    /// knows.
    pub fn replica_verdicts(&self) -> BTreeMap<NodeId, bool> {
        lock(&self.inner.replica_verdicts).clone()
    }

    /// The nodes that have left Raft because they have another history. Only the leader and those nodes know.
    pub fn forked_nodes(&self) -> BTreeSet<NodeId> {
        self.inner.forked_nodes()
    }

    pub fn set_replica_verdicts(&self, verdicts: BTreeMap<NodeId, bool>) {
        *lock(&self.inner.replica_verdicts) = verdicts;
    }

    /// Has a node take a snapshot of its state.
    ///
    /// # Errors
    /// When it fails.
    #[boxed]
    pub async fn snapshot_on(&self, node: NodeId) -> Result<v1::SnapshotResponse, PeerError> {
        if node == self.inner.node {
            return self.inner.snapshot().await.map_err(|error| PeerError::Refused(error.into()));
        }
        let request = v1::SnapshotRequest {};
        let asked =
            self.inner.peers.call(node, SNAPSHOT_TIMEOUT, request, |mut to, request| async move {
                to.snapshot(request).await
            });
        asked.await
    }
}

impl MetaNode {
    /// Records that a node has diverged if its chain differs from this node's. Only a full comparison takes that back.
    pub(super) fn compare_chain(&self, node: NodeId, theirs: &v1::ChainHash) {
        let Some(own) = self.state.generation().chain_at(theirs.index) else { return };
        if theirs.command_version == COMMAND_VERSION
            && theirs.hash != own
            && lock(&self.replica_verdicts).insert(node, false) != Some(false)
        {
            tracing::error!(%node, "the metadata of this node differs from the leader's");
        }
    }

    /// The digest of the state right after the marked entry at `index`.
    #[boxed]
    pub(crate) async fn digest(&self, index: u64) -> Result<v1::DigestResponse, MetaError> {
        let mut applied = self.state.watch_applied();
        let reached = tokio::time::timeout(CATCH_UP, applied.wait_for(|applied| *applied >= index))
            .await
            .is_ok();
        if !reached {
            return Err(MetaError::OutcomeUnknown(CATCH_UP));
        }

        let marked = self.state.take_marked(index);
        let marked =
            marked.ok_or_else(|| MetaError::stopped("a snapshot has replaced the marked entry"))?;
        let digest = tokio::task::spawn_blocking(move || digest(index, &marked)).await;
        digest.map_err(MetaError::stopped)?
    }

    /// Makes a snapshot of the state as it is now.
    #[boxed]
    pub(crate) async fn snapshot(&self) -> Result<v1::SnapshotResponse, MetaError> {
        let wanted = *self.state.watch_applied().borrow();
        let made = async {
            for look in 0_u32.. {
                // a snapshot that was already under way may be too old
                if look.is_multiple_of(POLLS_PER_TRIGGER) {
                    self.raft.trigger().snapshot().await.map_err(MetaError::stopped)?;
                }
                match self.leadership.metrics().snapshot {
                    Some(id) if id.index >= wanted => return Ok(id.index),
                    _ => tokio::time::sleep(POLL_INTERVAL).await,
                }
            }
            unreachable!("the loop has no end")
        };

        let made = tokio::time::timeout(SNAPSHOT_TIMEOUT, made).await;
        let index = made.unwrap_or(Err(MetaError::OutcomeUnknown(SNAPSHOT_TIMEOUT)))?;
        Ok(v1::SnapshotResponse { index, bytes: self.state.snapshot_bytes() })
    }
}

/// Hashes every record of the state, each key and value with its length.
fn digest(index: u64, state: &StateRead) -> Result<v1::DigestResponse, MetaError> {
    let mut hasher = Hasher::default();
    let mut from = Vec::new();
    let mut records = 0;
    loop {
        let page = state.tables().scan(&from, &[u8::MAX], PAGE_RECORDS)?;
        let Some((last, _)) = page.last() else { break };
        // the first key after it
        from = [last.as_slice(), &[0]].concat();
        for (key, value) in page.iter().filter(|(key, _)| key != LANDMARKS) {
            records += 1;
            for part in [key, without_wording(key, value).as_ref().unwrap_or(value)] {
                hasher.update(&u64::try_from(part.len()).unwrap_or(u64::MAX).to_le_bytes());
                hasher.update(part);
            }
        }
    }

    let chain = state.chain()?.to_vec();
    let state = hasher.finish().0.to_vec();
    Ok(v1::DigestResponse { index, state, chain, records })
}
