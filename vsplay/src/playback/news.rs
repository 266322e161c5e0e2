//! Tells the changes of the cluster in sentences: deaths, returns and elections.

use std::collections::BTreeSet;

use vs_core::{id::NodeId, state::NodeState};
use vs_wire::v1::ClusterState;

/// So many states in a row without a leader are a lost quorum. Fewer are an election.
const LEADERLESS_STATES: u32 = 3;

/// What was told so far.
#[derive(Debug, Default)]
pub(super) struct ClusterNews {
    down: BTreeSet<NodeId>,
    /// The last leader, and its term.
    leader: Option<(NodeId, u64)>,
    leaderless_states: u32,
}

impl ClusterNews {
    /// Takes the state of one second, and returns what is new in it.
    pub(super) fn observe(&mut self, state: &ClusterState) -> Vec<String> {
        let mut news = Vec::new();
        for info in &state.nodes {
            let node = NodeId(info.id);
            let status = state.shown_status(info);
            let answers =
                state.members.iter().any(|member| member.id == info.id && member.status().is_up());

            if status == NodeState::Down && self.down.insert(node) {
                news.push(format!("{node} is down"));
            } else if status.is_up() && answers && self.down.remove(&node) {
                news.push(format!("{node} is up again"));
            }
        }

        news.extend(self.observe_leader(state));
        news
    }

    fn observe_leader(&mut self, state: &ClusterState) -> Option<String> {
        let Some(leader) = state.leader.map(NodeId) else {
            self.leaderless_states = self.leaderless_states.saturating_add(1);
            let is_quorum_lost = self.leaderless_states == LEADERLESS_STATES;
            return is_quorum_lost
                .then(|| format!("no leader: {}; playback continues", state.quorum_summary()));
        };

        let had_no_quorum = std::mem::take(&mut self.leaderless_states) >= LEADERLESS_STATES;
        match self.leader.replace((leader, state.term)) {
            Some(before) if before != (leader, state.term) => {
                Some(format!("{leader} is the new leader (term {})", state.term))
            }
            _ => had_no_quorum.then(|| format!("quorum restored; {leader} is the leader")),
        }
    }
}

#[cfg(test)]
mod tests {
    use vs_wire::v1::{Member, NodeInfo};

    use super::*;

    /// Returns the news after these terms and roles of three voters.
    fn news(seconds: &[(u64, &str)]) -> Vec<String> {
        let mut news = ClusterNews::default();
        let mut sentences = Vec::new();
        for (term, roles) in seconds {
            let mut state =
                ClusterState { term: *term, voters: 3, quorum: 2, ..Default::default() };
            for (id, role) in (1..).zip(roles.split(' ')) {
                state.leader = state.leader.or((role == "leader").then_some(id));
                state.nodes.push(NodeInfo { id, state: "up".to_owned(), ..Default::default() });
                state.members.push(Member {
                    id,
                    state: role.to_owned(),
                    voter: true,
                    ..Default::default()
                });
            }
            sentences.extend(news.observe(&state));
        }
        sentences
    }

    #[test]
    fn a_failover_is_told_once() {
        let after = (2, "down leader follower");
        let seconds =
            [(1, "leader follower follower"), (1, "down candidate candidate"), after, after];
        assert_eq!(news(&seconds), ["n1 is down", "n2 is the new leader (term 2)"]);
    }

    #[test]
    fn a_lost_quorum_is_told_once() {
        let told = news(&[(1, "down down candidate"); 9]);
        assert_eq!(
            told,
            ["n1 is down", "n2 is down", "no leader: 1 of 3 up, need 2; playback continues"]
        );
    }
}
