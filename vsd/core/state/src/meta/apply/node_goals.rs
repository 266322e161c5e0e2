//! Desired state of nodes (in, draining, out) and of rebalancing. A change opens or ends the node's
//! jobs in the same step.

use vs_core::{
    id::{Epoch, NodeId},
    layout::DesiredState,
};

use super::{
    context::{ApplyContext, ApplyError, ApplyResult, reject},
    jobs::job_response,
};
use crate::meta::table::{
    cluster::{Cluster, ClusterRecord},
    jobs::{JobKind, JobNote, JobRecord, JobState},
    nodes::{self, NodeRecord, Role},
    rejection::Reason,
    response::Response,
};

impl ApplyContext<'_, '_> {
    pub(crate) fn node_set_desired_state(
        &mut self,
        id: NodeId,
        desired_state: DesiredState,
    ) -> ApplyResult {
        let node = self.require_registered_node(id)?;
        let was = node.desired_state;
        if desired_state != DesiredState::In {
            self.check_not_last_storage_node(&node)?;
        }
        if desired_state == DesiredState::Out {
            self.check_not_last_metadata_node(&node)?;
        }
        self.put_node(&NodeRecord { desired_state, ..node })?;

        let open = self.open_jobs_of(id)?;
        let drain = open.iter().find(|job| job.kind == JobKind::Drain);
        let remove = open.iter().find(|job| job.kind == JobKind::Remove);
        if let Some(remove) = remove
            && desired_state != DesiredState::Out
        {
            self.change_job(remove.clone(), JobState::Cancelled, JobNote::Cancelled)?;
        }

        match (desired_state, drain) {
            (DesiredState::In, Some(drain)) => {
                self.change_job(drain.clone(), JobState::Cancelled, JobNote::Cancelled)?;
            }
            (DesiredState::In, None) => {}
            (DesiredState::Draining, Some(drain)) => return Ok(job_response(drain)),
            (DesiredState::Draining, None) if was == DesiredState::In => {
                return self.open_drain(id).map(|job| job_response(&job));
            }
            // The node was not `In` and has no open drain job, so it has been drained already.
            (DesiredState::Draining, None) => {}
            (DesiredState::Out, drain) => return self.open_remove(id, drain, remove),
        }
        Ok(Response::Done)
    }

    fn open_drain(&mut self, node: NodeId) -> Result<JobRecord, ApplyError> {
        self.open_job(JobRecord {
            node: Some(node),
            ..JobRecord::new(JobKind::Drain, JobState::Running, "")
        })
    }

    /// Opens a job that removes the node once it is drained, and a drain job if there is none.
    fn open_remove(
        &mut self,
        node: NodeId,
        drain: Option<&JobRecord>,
        remove: Option<&JobRecord>,
    ) -> ApplyResult {
        if let Some(remove) = remove {
            return Ok(job_response(remove));
        }

        let after = match drain {
            Some(drain) => drain.id,
            None => self.open_drain(node)?.id,
        };
        let remove = JobRecord::new(JobKind::Remove, JobState::Waiting, "");
        self.open_job(JobRecord { node: Some(node), depends_on: Some(after), ..remove })
            .map(|job| job_response(&job))
    }

    /// Refuses a change after which no node would accept chunks.
    pub(crate) fn check_not_last_storage_node(&self, node: &NodeRecord) -> Result<(), ApplyError> {
        let accepts_chunks = |node: &NodeRecord| {
            node.desired_state == DesiredState::In && node.has_role(Role::Storage)
        };
        self.check_other_node_remains(node, Role::Storage, accepts_chunks, |node, other| {
            Reason::LastStorageNode { node, other }
        })
    }

    /// Refuses a removal that could never end, because a node has to keep the metadata.
    fn check_not_last_metadata_node(&self, node: &NodeRecord) -> Result<(), ApplyError> {
        let stays = |node: &NodeRecord| {
            node.desired_state != DesiredState::Out && node.has_role(Role::Metadata)
        };
        self.check_other_node_remains(node, Role::Metadata, stays, |node, other| {
            Reason::LastMetadataNode { node, other }
        })
    }

    /// Refuses to take away the last node for which `counts` holds. `reason` gets this node, and
    /// another one that has the role but does not count, if there is one.
    fn check_other_node_remains(
        &self,
        node: &NodeRecord,
        role: Role,
        counts: fn(&NodeRecord) -> bool,
        reason: fn(NodeId, Option<NodeId>) -> Reason,
    ) -> Result<(), ApplyError> {
        let others: Vec<_> =
            nodes::all(self.txn)?.into_iter().filter(|other| other.id != node.id).collect();
        if !counts(node) || others.iter().any(counts) {
            return Ok(());
        }

        let other = others.iter().find(|other| other.has_role(role)).map(|other| other.id);
        reject(reason(node.id, other))
    }

    /// Ends the jobs of a node that was just removed. A drain is cancelled when the node's chunks
    /// were given up.
    pub(crate) fn end_jobs_of_removed(
        &mut self,
        node: NodeId,
        lost: bool,
    ) -> Result<(), ApplyError> {
        for job in self.open_jobs_of(node)? {
            let is_cancelled = lost && job.kind == JobKind::Drain;
            let state = if is_cancelled { JobState::Cancelled } else { JobState::Done };
            let note =
                if lost { JobNote::NodeGivenUp { node } } else { JobNote::NodeRemoved { node } };
            self.change_job(job, state, note)?;
        }
        Ok(())
    }

    pub(crate) fn moves_stop(&mut self, epoch: Epoch) -> ApplyResult {
        let current = self.view().current_epoch()?.unwrap_or_default();
        if epoch > current {
            return reject(Reason::EpochInFuture { epoch, current });
        }

        let Some(cluster) = self.view().cluster()? else { return Ok(Response::Done) };
        let moves_stopped_until = cluster.moves_stopped_until.max(epoch);
        self.txn.put::<Cluster>(&(), &ClusterRecord { moves_stopped_until, ..cluster });

        // The move job works towards the current epoch, so stopping an older one leaves it alone.
        let open = self.open_jobs()?;
        for job in open.into_iter().filter(|job| job.kind == JobKind::Move && epoch == current) {
            self.change_job(job, JobState::Cancelled, JobNote::Cancelled)?;
        }
        Ok(Response::Done)
    }

    pub(crate) fn moves_start(&mut self) -> ApplyResult {
        if let Some(cluster) = self.view().cluster()? {
            self.txn.put::<Cluster>(
                &(),
                &ClusterRecord { moves_stopped_until: Epoch::default(), ..cluster },
            );
        }
        Ok(Response::Done)
    }
}
