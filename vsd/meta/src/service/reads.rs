//! The reads that services begin with: the state as fresh as a caller asks for, and the nodes.

use std::fs::File;

use vs_core::error::{ErrorCode, Failure};
use vs_wire::v1::{self, Consistency};
use vsd_base::boxed;
use vsd_core_state::meta::{View, table::NodeRecord};

use super::{cluster_view::node_info, handle::Meta};
use crate::raft::generation::StateRead;

impl Meta {
    /// Takes a snapshot of the state as it is now, and opens its file.
    #[boxed]
    pub async fn snapshot_file(&self) -> Result<File, Failure> {
        if !self.inner.state.has_room_for_snapshot() {
            let what = "the disk of the metadata has no room for a snapshot";
            return Err(Failure::new(ErrorCode::NoSpace, what).hint("free some space there"));
        }

        self.inner.snapshot().await?;
        let file = self.inner.state.snapshot_file();
        file.ok_or_else(|| {
            Failure::new(ErrorCode::Busy, "the snapshot was replaced in the meantime")
        })
    }

    /// The state, and for a stale read how many milliseconds old it may be.
    #[boxed]
    pub async fn read_with(
        &self,
        consistency: Consistency,
    ) -> Result<(StateRead, Option<u64>), Failure> {
        match consistency {
            Consistency::Linearizable => Ok((self.read().await?, None)),
            Consistency::Stale => {
                let stale = self.stale();
                Ok((stale.state, Some(stale.age_ms)))
            }
        }
    }

    /// The newest state if there is a quorum, and otherwise this node's, so that videos play
    /// without one. Stale reads are as new as this afterwards.
    #[boxed]
    pub async fn freshest(&self) -> StateRead {
        let has_leader = self.watch_cluster_state().borrow().leader.is_some();
        if has_leader && let Ok(state) = self.read().await {
            return state;
        }
        self.local()
    }

    /// Fails if this node is recorded at another address, and a [twin](crate::raft::twins) runs there.
    #[boxed]
    pub async fn check_no_twin(&self) -> Result<(), Failure> {
        let node = self.inner.node;
        let own_addr = self.inner.peers.addr(node).unwrap_or_default();

        // The log goes to the recorded address, so this node may hear of a change only with a heartbeat.
        let reported = self.cluster_state().nodes.into_iter().find(|info| info.id == node.0);
        for recorded in
            reported.map(|info| info.addr).into_iter().chain(self.inner.recorded_addr(node))
        {
            self.inner.twin_probe().check_move(node, &recorded, &own_addr).await?;
        }
        Ok(())
    }

    /// Every registered node, with its values from the last heartbeat.
    pub fn node_infos(&self, view: &View<'_>) -> Result<Vec<v1::NodeInfo>, Failure> {
        let cluster = self.cluster_state();
        let hidden = view.notes()?.hidden_nodes;

        let describe = |record: NodeRecord| {
            let reported = cluster.nodes.iter().find(|node| node.id == record.id.0);
            let info = node_info(&record, reported.cloned().unwrap_or_default());
            let has_left = record.is_ephemeral && record.removed;
            v1::NodeInfo { hidden: has_left || hidden.contains(&record.id), ..info }
        };
        Ok(view.all_nodes()?.into_iter().map(describe).collect())
    }
}
