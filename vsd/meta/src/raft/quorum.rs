//! Probes the voters when there is no quorum, to say in the error which of them answer.

use std::{collections::BTreeMap, time::Duration};

use futures::future::join_all;
use openraft::ServerState;
use tokio::runtime::Handle;
use vs_client::connect::Connector;
use vs_core::id::NodeId;
use vs_wire::v1;
use vsd_core_cluster::journal::position::LogPosition;

use super::{
    history::position_from_wire,
    leadership::Leadership,
    peers::{NewerIncarnation, PeerIdentity, Peers},
    types::{MetaError, QuorumReport, Standing},
};

/// How long a voter may take to answer.
const PROBE_TIMEOUT: Duration = Duration::from_millis(200);
/// How long a voter may take to respond during `vsd recover`, where an operator is waiting.
const OFFLINE_PROBE_TIMEOUT: Duration = Duration::from_secs(3);

/// Probes the voters, and returns the error that says which of them answer, or that this node was
/// removed.
pub(crate) async fn no_quorum_error(leadership: &Leadership, peers: &Peers) -> MetaError {
    let metrics = leadership.metrics();
    if let Err(fatal) = metrics.running_state {
        return MetaError::stopped(fatal);
    }

    let probes = probe_voters(leadership, peers, PROBE_TIMEOUT).await;
    if let Some(probe) = probes.iter().find(|probe| probe.says_removed) {
        return MetaError::Removed {
            node: leadership.node(),
            member: peers.addr(probe.node).unwrap_or_default(),
        };
    }

    MetaError::NoQuorum(QuorumReport {
        reachable: probes.iter().filter(|probe| probe.answered).count(),
        voters: probes.len(),
        lines: probes.into_iter().map(|probe| probe.line).collect(),
        is_outcome_unknown: false,
        has_forked: leadership.standing() == Standing::Forked,
    })
}

/// Probes all voters. If one says that this node was removed, [`Peers::removal_witness`] names it afterwards.
pub(crate) async fn probe_voters(
    leadership: &Leadership,
    peers: &Peers,
    timeout: Duration,
) -> Vec<NodeProbe> {
    let metrics = leadership.metrics();
    let voters: Vec<_> = metrics.membership_config.membership().voter_ids().map(NodeId).collect();
    let call = |voter: NodeId| async move {
        if voter == leadership.node() {
            let addr = peers.addr(voter).unwrap_or_default();
            let line =
                format!("{voter} {addr}  {} (this node)", condition(leadership.standing().into()));
            return NodeProbe {
                node: voter,
                answered: true,
                is_leader: false,
                applied: None,
                says_removed: false,
                line,
            };
        }
        probe_node(peers, voter, timeout).await
    };
    let probes = join_all(voters.iter().map(|voter| call(*voter))).await;

    if let Some(probe) = probes.iter().find(|probe| probe.says_removed) {
        peers.record_removal(probe.node);
    }
    probes
}

/// Whether a node answered, as a line for people.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct NodeProbe {
    pub node: NodeId,
    pub answered: bool,
    pub is_leader: bool,
    /// The log position that the node has applied, if it reports one.
    pub applied: Option<LogPosition>,
    /// Whether the probed node says that the asking node was removed from the cluster.
    says_removed: bool,
    pub line: String,
}

/// Probes every other node that a stopped node knows. Returns the results, and the later
/// incarnation of the cluster if a node has one.
pub async fn probe_nodes(
    me: PeerIdentity,
    connector: Connector,
    addrs: &BTreeMap<NodeId, String>,
) -> (Vec<NodeProbe>, Option<NewerIncarnation>) {
    let peers = Peers::new(me, connector, None, None, Handle::current());
    for (node, addr) in addrs {
        peers.set_addr(*node, addr);
    }

    let others = addrs.keys().copied().filter(|node| *node != me.node);
    let probes = join_all(others.map(|node| probe_node(&peers, node, OFFLINE_PROBE_TIMEOUT))).await;
    (probes, peers.newer_incarnation())
}

/// Asks a node for its Raft state, with a pre-vote that cannot be granted.
pub async fn probe_node(peers: &Peers, node: NodeId, within: Duration) -> NodeProbe {
    let addr = peers.addr(node).unwrap_or_default();
    // asks with an empty log, for which nobody votes
    let poll = v1::PollRequest::default();
    let asked =
        peers.call(node, within, poll, |mut to, request| async move { to.poll(request).await });
    match asked.await {
        Ok(answer) => {
            let condition = condition(answer.standing());
            let line =
                format!("{node} {addr}  {condition} ({}, term {})", answer.state, answer.term);
            let is_leader = answer.state == raft_state_name(ServerState::Leader);
            NodeProbe {
                node,
                answered: true,
                is_leader,
                applied: answer.applied.map(position_from_wire),
                says_removed: answer.caller_removed,
                line,
            }
        }
        Err(why) => NodeProbe {
            node,
            answered: false,
            is_leader: false,
            applied: None,
            says_removed: false,
            line: format!("{node} {addr}  {why}"),
        },
    }
}

/// Describes a voter that answers.
fn condition(standing: v1::Standing) -> &'static str {
    match standing {
        v1::Standing::Unspecified => "ok",
        v1::Standing::Restored => {
            "was rolled back, and does not vote until it has caught up (see operate/disaster-recovery.md)"
        }
        v1::Standing::Forked => "has another history, and does not vote",
    }
}

/// The name of a state, as `cluster status` has it.
pub(crate) fn raft_state_name(state: ServerState) -> &'static str {
    match state {
        ServerState::Leader => "leader",
        ServerState::Follower => "follower",
        ServerState::Candidate => "candidate",
        ServerState::Learner => "learner",
        ServerState::Shutdown => "stopped",
    }
}
