//! Periodic tasks of the leader: it advances cluster time, and updates the voters and the layout.

use std::{collections::BTreeSet, sync::Arc, time::Duration};

use vs_core::{id::NodeId, placement, state::NodeState, sync::lock};
use vsd_core_cluster::{
    cluster::{MetaState, NodeHost, view::DiskUsage},
    layout::next_layout::{LayoutPlanner, NextLayout, NodeObservation},
    repair::Repairer,
};
use vsd_core_state::{
    meta::{
        Command, TableError,
        apply::is_housekeeping_due,
        table::{LeaderTerm, Response, Role, SettingName},
    },
    raft::{
        timekeeper::{TICK_INTERVAL, Timekeeper},
        voters::{self, ClusterMember, MembershipChange},
    },
    timing::Timing,
};

use super::{Node, TIMING, shared_node::SharedNode};

/// Housekeeping steps between two ticks.
const STEPS_MAX: u32 = 20;
/// How often members and layout are checked.
const POLL_INTERVAL: Duration = Duration::from_secs(1);
/// A learner may vote when it is at most this many entries behind.
const LAG_MAX: u64 = 200;

impl Node {
    pub(super) async fn keep_time(self: Arc<Self>, term: LeaderTerm) {
        while self.is_leading(term) {
            let state = self.snapshot();
            let due = self.with_timekeeper(term, |it, now| it.due_tick(state.view(), now));
            if let Ok(Some(tick)) = due
                && self.propose(tick).await.is_ok()
            {
                self.housekeep().await;
            }
            self.kernel().sleep(TICK_INTERVAL).await;
        }
    }

    pub(super) fn with_timekeeper<T>(
        &self,
        term: LeaderTerm,
        ask: impl FnOnce(&mut Timekeeper, Duration) -> T,
    ) -> T {
        let now = self.kernel().now();
        let mut kept = lock(&self.timekeeper);
        kept.take_if(|timekeeper| timekeeper.term() != term);
        ask(kept.get_or_insert_with(|| Timekeeper::new(term, TIMING, now)), now)
    }

    async fn housekeep(&self) {
        for _ in 0..STEPS_MAX {
            if !is_housekeeping_due(&**self.replica().tables()).unwrap_or(false) {
                break;
            }
            match self.propose(Command::Housekeep { limit: self.world.shape().step_records }).await
            {
                Ok(Response::Housekept { more: true, .. }) => {}
                _ => break,
            }
        }
    }

    pub(super) async fn manage_cluster(self: Arc<Self>, term: LeaderTerm) {
        let mut planner = LayoutPlanner::new(Timing::STANDARD);
        while self.is_leading(term) {
            self.kernel().sleep(POLL_INTERVAL).await;
            if self.leader_term() != Some(term) {
                planner = LayoutPlanner::new(Timing::STANDARD);
                continue;
            }
            if let Ok(members) = self.members() {
                self.update_voters(&members);
            }
            self.update_layout(&mut planner).await;
        }
    }

    async fn update_layout(&self, planner: &mut LayoutPlanner) {
        let state = self.snapshot();
        let cluster = self.cluster_view();
        let seen = |node: NodeId| {
            let (liveness, down_ms) = self.liveness(node);
            let reported = cluster.node(node).filter(|reported| reported.disk_total_bytes > 0);
            let usage = reported.map(|reported| DiskUsage {
                used_bytes: reported.disk_used_bytes,
                total_bytes: reported.disk_total_bytes,
                reported_available_bytes: reported.disk_available_bytes,
            });
            NodeObservation { liveness, down_ms, has_reported: self.hears(node), usage }
        };

        let found = lock(&self.full_node_report).clone();
        let Ok(Some(next)) =
            planner.plan_next(&state.view(), self.layouts(), seen, &found, self.now())
        else {
            return;
        };
        let Ok(Some(current)) = self.layouts().current(&state.view()) else { return };
        let layout = match next {
            NextLayout::Reuse(layout) => layout,
            NextLayout::Compute(nodes, relief) => placement::compute_layout_with_full_nodes(
                current.epoch.next(),
                Some(&current),
                nodes,
                &relief,
            ),
        };
        drop(state);

        self.say(|| format!("proposes {} of {:?}", layout.epoch, layout.nodes));
        // the next check sees the result
        drop(self.propose(Command::LayoutSet { layout }).await);
    }

    fn update_voters(&self, members: &[ClusterMember]) {
        let grace_ms = self.snapshot().view().setting(SettingName::RepairGrace).unwrap_or(u64::MAX);
        let Some(MembershipChange::SetVoters(voters)) =
            voters::next_membership_change(members, grace_ms)
        else {
            return;
        };
        let Some(term) = self.leader_term() else { return };
        // needs both majorities
        if self.world.confirms(self.id, term.term) && self.world.would_agree(self.id, &voters) {
            self.say(|| format!("voters are {voters:?}"));
            self.world.log.set_voters(voters);
        }
    }

    /// All members, which are learners from the start.
    fn members(&self) -> Result<Vec<ClusterMember>, TableError> {
        let state = self.snapshot();
        let voters = self.world.log.voters();
        let applied = self.applied_indexes();
        let committed = self.committed.get();
        let records = state.view().all_nodes()?;
        let known: BTreeSet<NodeId> =
            records.iter().map(|node| node.id).chain(voters.iter().copied()).collect();

        let member = |node: NodeId| {
            let record = records.iter().find(|record| record.id == node);
            let has_role = record.is_some_and(|record| record.has_role(Role::Metadata));
            let (liveness, down_ms) = self.liveness(node);
            let applied = applied.get(&node).copied().unwrap_or(0);
            let voter = voters.contains(&node);
            ClusterMember {
                node,
                is_leader: node == self.id,
                is_voter: voter,
                is_learner: has_role && !voter,
                is_eligible: has_role,
                is_up: liveness == NodeState::Up && self.hears(node),
                down_ms,
                is_caught_up: node == self.id || applied + LAG_MAX >= committed,
            }
        };

        Ok(known
            .into_iter()
            .map(member)
            .filter(|member| member.is_eligible || member.is_voter)
            .collect())
    }

    /// Repairs, moves and migrations run on every node, and work where it leads.
    pub(super) fn begin_background(self: &Arc<Self>) {
        let repairer = Repairer::new(SharedNode(Arc::clone(self)));
        self.world.begin(self.process, async move { repairer.run().await });
    }
}
