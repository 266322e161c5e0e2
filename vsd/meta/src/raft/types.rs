//! openraft's types as they are used here, and why a call on the metadata fails.

use std::time::Duration;

use openraft::{BasicNode, EntryPayload, type_config::alias};
use serde::{Deserialize, Serialize};
use vs_core::{
    error::{ErrorCode, Failure},
    id::NodeId,
};
use vs_wire::v1;
use vsd_core_state::meta::{
    CommandEntry, TableError,
    table::{LeaderTerm, Response},
};

/// A node's number within the consensus: that of its [`NodeId`](vs_core::id::NodeId).
pub(crate) type RaftId = u64;

openraft::declare_raft_types!(
    /// Commands in, responses out.
    pub(crate) TypeConfig:
        D = CommandEntry,
        R = Response,
        NodeId = RaftId,
        Node = BasicNode,
);

pub(crate) type LeaderId = openraft::impls::leader_id_adv::LeaderId<u64, RaftId>;
pub(crate) type LogEntry = alias::EntryOf<TypeConfig>;
pub(crate) type LogId = openraft::LogId<LeaderId>;
pub(crate) type Membership = alias::StoredMembershipOf<TypeConfig>;
pub(crate) type SnapshotMeta = alias::SnapshotMetaOf<TypeConfig>;
pub(crate) type Snapshot = alias::SnapshotOf<TypeConfig, tokio::fs::File>;
pub(crate) type Vote = alias::VoteOf<TypeConfig>;

/// The term and the leader of an entry.
pub(crate) fn leader_term(id: &LogId) -> LeaderTerm {
    LeaderTerm::new(id.leader_id.term, NodeId(id.leader_id.node_id))
}

/// The proposer's clock.
pub(crate) fn wall_ms(entry: &LogEntry) -> Option<u64> {
    match &entry.payload {
        EntryPayload::Normal(command) => Some(command.wall_ms),
        EntryPayload::Membership(_) | EntryPayload::Blank => None,
    }
}

/// Whether a node takes part in Raft. `raft/standing.rs` decides that.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Standing {
    Member,
    /// The node has lost entries that it had acknowledged, and does not vote until it has caught up.
    Restored,
    /// The node has applied entries that the cluster's history does not contain, and has left Raft.
    Forked,
}

impl From<Standing> for v1::Standing {
    fn from(standing: Standing) -> Self {
        match standing {
            Standing::Member => Self::Unspecified,
            Standing::Restored => Self::Restored,
            Standing::Forked => Self::Forked,
        }
    }
}

/// What a node that has forked says about itself.
pub(crate) const HAS_FORKED: &str =
    "two histories: this node has changes that the cluster has lost, so it has left the cluster";

/// What an operator does about a node that has forked.
pub const TWO_HISTORIES_REMEDY: &str = "do not rejoin or remove it yet, and follow \"Two histories\" in the guide's \
     operate/disaster-recovery.md";

/// Why a proposal or a read failed.
#[derive(Clone, Debug, thiserror::Error)]
pub enum MetaError {
    #[error("this node is not the leader")]
    NotLeader { leader: Option<NodeId> },
    #[error("{0}")]
    NoQuorum(QuorumReport),
    /// `member` is the address of a node that still belongs to the cluster.
    #[error("{node} was removed from its cluster")]
    Removed { node: NodeId, member: String },
    /// No other voter can lead.
    #[error(
        "cannot transfer leadership{}: no voter is reachable",
        .wanted.map(|node| format!(" to {node}")).unwrap_or_default()
    )]
    NoTransferTarget { wanted: Option<NodeId> },
    /// The command may have been applied, or may be later.
    #[error("timed out after {0:.1?}: the command may have been applied")]
    OutcomeUnknown(Duration),
    #[error("too many commands are in flight")]
    Busy,
    #[error("the command is too long: {0} bytes")]
    TooLong(usize),
    /// The process must be restarted.
    #[error("the metadata service on this node has stopped: {0}")]
    Stopped(String),
    #[error(transparent)]
    Tables(#[from] TableError),
}

impl MetaError {
    pub fn stopped(why: impl ToString) -> Self {
        Self::Stopped(why.to_string())
    }

    /// What to report instead of this error if an earlier attempt at the command was not answered. A
    /// plain refusal would tell the caller that nothing has changed.
    pub(crate) fn after_unanswered(self, waited: Duration) -> Self {
        match self {
            Self::NoQuorum(report) => {
                Self::NoQuorum(QuorumReport { is_outcome_unknown: true, ..report })
            }
            Self::NotLeader { .. }
            | Self::Removed { .. }
            | Self::Busy
            | Self::OutcomeUnknown(_) => Self::OutcomeUnknown(waited),
            Self::Stopped(why) => {
                Self::Stopped(format!("{why}; the command may have been applied"))
            }
            // None of these follows an attempt that has reached the log.
            Self::TooLong(_) | Self::Tables(_) | Self::NoTransferTarget { .. } => self,
        }
    }
}

impl From<MetaError> for Failure {
    fn from(error: MetaError) -> Self {
        let code = match &error {
            MetaError::NotLeader { .. } => ErrorCode::NotLeader,
            // clients then ask another node
            MetaError::NoQuorum(_) | MetaError::Removed { .. } => ErrorCode::NoQuorum,
            MetaError::OutcomeUnknown(_) => ErrorCode::Timeout,
            MetaError::Busy => ErrorCode::Busy,
            MetaError::NoTransferTarget { .. } => ErrorCode::Conflict,
            MetaError::TooLong(_) => ErrorCode::Invalid,
            MetaError::Stopped(_) | MetaError::Tables(_) => ErrorCode::Internal,
        };

        let failure = Self::new(code, error.to_string());
        match error {
            MetaError::NotLeader { leader: Some(leader) } => {
                failure.because(format!("{leader} is the leader"))
            }
            MetaError::Removed { member, .. } => {
                failure.because(format!("the cluster is still running at {member}")).hint(format!(
                    "connect to another node with `--endpoint {member}`. To add this one again, stop it and paste \
                     the line of `vsctl --endpoint {member} node add` there, or run `vsd rejoin {member}`"
                ))
            }
            MetaError::NoQuorum(call) => {
                let failure = call.lines.into_iter().fold(failure, Failure::because);
                let failure =
                    if call.has_forked { failure.because(TWO_HISTORIES_REMEDY) } else { failure };
                let failure = if call.is_outcome_unknown { failure.maybe_made() } else { failure };
                failure.hint(vsd_base::call::STALE_HINT)
            }
            _ => failure,
        }
    }
}

/// What each voter answered when none of them led.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct QuorumReport {
    pub(crate) reachable: usize,
    pub voters: usize,
    /// One for each voter.
    pub lines: Vec<String>,
    /// The command may have been applied.
    pub(crate) is_outcome_unknown: bool,
    /// The asking node is [`Standing::Forked`], so it follows no leader, however many voters answer.
    pub(crate) has_forked: bool,
}

impl std::fmt::Display for QuorumReport {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        let need = self.voters / 2 + 1;
        if self.has_forked {
            f.write_str(HAS_FORKED)
        } else if self.reachable < need {
            write!(
                f,
                "no quorum: {} of {} voters reachable (need {need})",
                self.reachable, self.voters
            )
        } else {
            write!(
                f,
                "no quorum: {} of {} voters reachable, but no leader is elected yet",
                self.reachable, self.voters
            )
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn no_refusal_hides_that_an_earlier_attempt_may_have_been_applied() {
        let report = QuorumReport {
            reachable: 1,
            voters: 3,
            lines: Vec::new(),
            is_outcome_unknown: false,
            has_forked: false,
        };
        for refusal in [
            MetaError::NoQuorum(report),
            MetaError::NotLeader { leader: None },
            MetaError::Removed { node: NodeId(1), member: String::new() },
            MetaError::Busy,
            MetaError::stopped("it is shutting down"),
        ] {
            let failure = Failure::from(refusal.after_unanswered(Duration::from_secs(1)));
            assert!(format!("{failure:?}").contains("may have been"), "{failure:?}");
        }
    }

    /// Without an endpoint of its own, the command would get that of the removed node.
    #[test]
    fn a_removed_node_is_added_again_through_a_member() {
        let removed = MetaError::Removed { node: NodeId(1), member: "b:2".to_owned() };
        let failure = format!("{:?}", Failure::from(removed));
        assert!(failure.contains("`vsctl --endpoint b:2 node add`"), "{failure}");
    }
}
