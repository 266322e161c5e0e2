//! A cluster that has become smaller: what it still survives, and the owner's consent to that.

use vs_core::{error::Failure, id::NodeId, layout::DesiredState, text::counted};
use vs_wire::v1;
use vsd_base::{boxed, call::Call};
use vsd_core_state::{
    meta::{
        Command, View,
        table::{Role, SettingName},
    },
    raft::voters::settled_voter_count,
};

use crate::service::AdminService;

impl AdminService {
    /// Lets the alarms expect no more storage nodes than the cluster has. No video loses a copy.
    #[boxed]
    pub(crate) async fn accept_size(
        &self,
        call: &Call,
        dry_run: bool,
    ) -> Result<v1::AcceptClusterSizeResponse, Failure> {
        let state = self.meta.read().await?;
        let changed = state.view().has_unaccepted_loss()?;
        let storing = self.storing_nodes(&state.view())?;
        let outlook = outlook(&storing, state.view().setting(SettingName::RedundancyCopies)?);

        if changed {
            self.meta.change(&call.repeatable(), Command::ClusterSizeAccept, dry_run).await?;
        }
        Ok(v1::AcceptClusterSizeResponse { changed, outlook })
    }

    /// Returns the warning for draining or removing a node, if videos then have fewer replicas.
    pub(super) fn replica_warning(&self, leaving: NodeId) -> Result<Option<String>, Failure> {
        let state = self.meta.local();
        let view = state.view();
        if !view.node(leaving)?.is_some_and(|record| record.has_role(Role::Storage)) {
            return Ok(None);
        }

        let replicas = view.setting(SettingName::RedundancyCopies)?;
        let remaining = self.nodes_remaining_without(&view, leaving)?;
        let loses_replica = (1..replicas).contains(&(remaining.len() as u64));
        Ok(loses_replica.then(|| outlook(&remaining, replicas)))
    }

    /// The nodes that hold the replicas once `leaving` is empty.
    pub(super) fn nodes_remaining_without(
        &self,
        view: &View<'_>,
        leaving: NodeId,
    ) -> Result<Vec<v1::NodeInfo>, Failure> {
        let mut remaining = self.storing_nodes(view)?;

        // A node that has been down for long holds no replicas, since they were repaired elsewhere.
        let layout = self.meta.layouts().current(view)?;
        let is_placed = |node: &v1::NodeInfo| {
            layout.as_ref().is_some_and(|layout| layout.contains(NodeId(node.id)))
        };
        remaining.retain(|node| node.id != leaving.0 && (is_placed(node) || node.status().is_up()));
        Ok(remaining)
    }

    /// Returns the warning for removing a node, if fewer nodes then vote.
    pub(super) fn vote_warning(&self, leaving: NodeId) -> Result<Option<String>, Failure> {
        let mut eligible = self.meta.local().view().all_nodes()?;
        eligible.retain(|node| {
            node.has_role(Role::Metadata) && node.desired_state != DesiredState::Out
        });
        let mut eligible: Vec<_> = eligible.iter().map(|node| node.id).collect();

        // A node that is down can keep a vote, but cannot be given one.
        let cluster = self.meta.cluster_state();
        let is_up =
            |id: NodeId| cluster.nodes.iter().any(|node| node.id == id.0 && node.status().is_up());
        let votes =
            |id: NodeId| cluster.members.iter().any(|member| member.id == id.0 && member.voter);
        eligible.retain(|&id| votes(id) || is_up(id));

        // The same order as when the voters shrink: the leader stays, and then the nodes that are up.
        eligible.sort_by_key(|&id| (cluster.leader != Some(id.0), !is_up(id), id));
        Ok(lost_failover(&eligible, leaving))
    }

    /// The nodes that store data, and are not being drained.
    fn storing_nodes(&self, view: &View<'_>) -> Result<Vec<v1::NodeInfo>, Failure> {
        let mut records = view.all_nodes()?;
        records
            .retain(|node| node.has_role(Role::Storage) && node.desired_state == DesiredState::In);

        let mut infos = self.meta.node_infos(view)?;
        infos.retain(|info| records.iter().any(|record| record.id.0 == info.id));
        Ok(infos)
    }
}

/// Says what replicated videos survive on these storage nodes.
fn outlook(nodes: &[v1::NodeInfo], replicas: u64) -> String {
    let survival = match replicas.min(nodes.len() as u64) {
        0 | 1 if !nodes.is_empty() && nodes.iter().all(mirrors_disks) => {
            "one mirrored copy: it survives a disk failure, but not the loss of its node".to_owned()
        }
        0 | 1 => "one copy, and only a backup protects it".to_owned(),
        copies => {
            format!("{copies} copies, and survives the loss of {}", counted(copies - 1, "node"))
        }
    };
    format!("with {}, a video has {survival}", counted(nodes.len(), "storage node"))
}

fn mirrors_disks(node: &v1::NodeInfo) -> bool {
    let disks = node.report.as_ref().and_then(|report| report.disks.as_ref());
    disks.is_some_and(|disks| disks.copies > Some(1) && disks.degraded_videos == 0)
}

/// Says which failures the cluster no longer tolerates without a node. `eligible` lists the nodes
/// that may vote, beginning with the one that keeps its vote longest.
fn lost_failover(eligible: &[NodeId], leaving: NodeId) -> Option<String> {
    let remaining: Vec<_> = eligible.iter().filter(|node| **node != leaving).collect();
    let before = settled_voter_count(eligible.len())?;
    let after = settled_voter_count(remaining.len())?;

    if after == before {
        return None;
    }
    Some(if after == 1 {
        format!(
            "failover ends, since it needs 3 nodes: the library will depend on {} alone",
            remaining[0]
        )
    } else {
        format!(
            "the cluster will tolerate {} instead of {}",
            counted(after / 2, "failed node"),
            before / 2
        )
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    fn warning(eligible: &[u64], leaving: u64) -> Option<String> {
        lost_failover(&Vec::from_iter(eligible.iter().copied().map(NodeId)), NodeId(leaving))
    }

    #[test]
    fn going_from_three_nodes_to_two_names_the_last_voter() {
        assert!(warning(&[2, 1, 3], 3).is_some_and(|it| it.contains("depend on n2")));
        assert!(warning(&[2, 1, 3], 2).is_some_and(|it| it.contains("depend on n1")));
    }

    #[test]
    fn votes_are_mentioned_only_if_fewer_failures_are_tolerated() {
        assert!(
            warning(&[1, 2, 3, 4, 5], 5)
                .is_some_and(|it| it.contains("1 failed node instead of 2"))
        );
        assert_eq!(warning(&[1, 2, 3, 4], 4), None);
        assert_eq!(warning(&[1, 2], 2), None);
        assert_eq!(warning(&[1, 2, 3], 9), None, "a node without the role");
    }

    #[test]
    fn the_mirror_of_the_last_node_counts() {
        let disks = v1::DisksReport { copies: Some(2), ..Default::default() };
        let report = v1::NodeReport { disks: Some(disks), ..Default::default() };
        let mirrored = v1::NodeInfo { report: Some(report), ..Default::default() };

        assert!(outlook(&[mirrored], 3).contains("survives a disk failure"));
        assert!(outlook(&[v1::NodeInfo::default()], 3).contains("only a backup"));
    }
}
