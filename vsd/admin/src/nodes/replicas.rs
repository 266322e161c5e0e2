//! Compares the replicas of the metadata: on request, soon after a node has come up, and daily.

use std::{
    collections::{BTreeMap, BTreeSet},
    time::{Duration, Instant},
};

use futures::future::join_all;
use vs_core::version::COMMAND_VERSION;
use vs_core::{
    error::{ErrorCode, Failure},
    id::NodeId,
    state::NodeState,
};
use vs_wire::v1;
use vsd_base::boxed;
use vsd_meta::service::PeerError;

use crate::service::AdminService;

const POLL_INTERVAL: Duration = Duration::from_secs(1);
/// A comparison reads the whole state on every node, so it is rare.
const COMPARE_INTERVAL: Duration = Duration::from_secs(86_400);
/// The wait after a comparison that a running node did not take part in.
const RETRY_INTERVAL: Duration = Duration::from_secs(3_600);

impl AdminService {
    /// Runs for ever, and does nothing unless this node leads others.
    #[boxed]
    pub async fn keep_comparing_replicas(self) {
        let mut known_up = BTreeSet::new();
        let mut due_at = Instant::now() + COMPARE_INTERVAL;
        loop {
            self.meta.poller().next_poll(POLL_INTERVAL).await;
            if self.meta.leader_term().is_none() {
                known_up.clear();
                self.meta.set_replica_verdicts(BTreeMap::new());
                continue;
            }

            let up = self.followers_that_are_up();
            if !up.is_subset(&known_up) {
                due_at = due_at.min(Instant::now() + self.meta.timing().replica_check);
            }
            known_up = up;

            if !known_up.is_empty() && due_at <= Instant::now() {
                let compared = self.record_verdicts().await.unwrap_or_else(|failure| {
                    tracing::debug!(%failure, "cannot compare the replicas; will retry");
                    BTreeSet::new()
                });
                let is_complete = known_up.is_subset(&compared);
                due_at =
                    Instant::now() + if is_complete { COMPARE_INTERVAL } else { RETRY_INTERVAL };
            }
        }
    }

    fn followers_that_are_up(&self) -> BTreeSet<NodeId> {
        let others = self.meta.raft_members().into_iter().filter(|node| *node != self.node);
        others
            .filter(|node| {
                self.meta.has_heard(*node) && self.meta.liveness_of(*node) != NodeState::Down
            })
            .collect()
    }

    /// Compares the replicas for the status and the alarms. Returns the nodes that have answered.
    async fn record_verdicts(&self) -> Result<BTreeSet<NodeId>, Failure> {
        let mut compared = BTreeSet::new();
        let mut verdicts = self.meta.replica_verdicts();
        for replica in self.compare_replicas().await?.items {
            let node = NodeId(replica.node);
            let Some(is_same) = replica.same else { continue };
            if !is_same {
                tracing::error!(%node, "the metadata of this node differs from the leader's");
            }
            verdicts.insert(node, is_same);
            compared.insert(node);
        }

        verdicts.retain(|node, _| !self.meta.is_removed(*node));
        self.meta.set_replica_verdicts(verdicts);
        Ok(compared)
    }

    /// Compares the digests of all members' metadata at one index of the log.
    #[boxed]
    pub(crate) async fn compare_replicas(&self) -> Result<v1::VerifyReplicasResponse, Failure> {
        let index = self.meta.append_mark().await?;
        let state = self.meta.read().await?;
        let nodes = self.meta.node_infos(&state.view())?;

        // A removed node stays a member of Raft until the leader has taken it out.
        let mut members = Vec::new();
        for member in self.meta.raft_members() {
            if !state.view().is_node_removed(member)? {
                members.push(member);
            }
        }

        let ask = async |member: NodeId| {
            if nodes
                .iter()
                .any(|node| node.id == member.0 && node.command_version != COMMAND_VERSION)
            {
                let why = Failure::new(
                    ErrorCode::NotSupported,
                    "it last ran another version of vsd, whose digests differ",
                );
                return (member.0, Err(PeerError::Refused(why)));
            }
            (member.0, self.meta.digest_of(member, index).await)
        };
        let digests = join_all(members.into_iter().map(ask)).await;

        // The reference is the leader's digest, or else that of the first member that has answered.
        let leader = nodes.iter().find(|node| node.leader).map(|node| node.id);
        let reference = digests
            .iter()
            .find(|(node, digest)| Some(*node) == leader && digest.is_ok())
            .or(digests.iter().find(|(_, digest)| digest.is_ok()));
        let reference = reference.and_then(|(_, digest)| digest.as_ref().ok().cloned());

        let replica = |(node, digest): (u64, Result<v1::DigestResponse, PeerError>)| match digest {
            Ok(digest) => {
                let same = reference.as_ref() == Some(&digest);
                let v1::DigestResponse { state, chain, records, .. } = digest;
                v1::Replica { node, state, chain, records, same: Some(same), why: String::new() }
            }
            Err(why) => v1::Replica { node, why: why.to_string(), ..v1::Replica::default() },
        };
        Ok(v1::VerifyReplicasResponse { index, items: digests.into_iter().map(replica).collect() })
    }
}
