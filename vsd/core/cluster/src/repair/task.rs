//! One copy task: reads or rebuilds the missing members of a group and writes them to their nodes.

use std::collections::BTreeMap;

use futures::future::join_all;
use vs_core::{
    error::{ErrorCode, Failure},
    group::ChunkGroup,
    hash::{ChunkHash, Hash},
    id::{AssetId, NodeId},
    manifest::MisplacedReplica,
    read::{ReadContext, gather::read_group},
};
use vsd_core_state::meta::table::{JobKind, JobRecord};

use super::{
    cluster_state::{LayoutHistory, PassContext},
    plan::GroupHealth,
    priority::TaskClass,
};
use crate::cluster::{
    io::{NodeHost, Purpose, PutError, PutOptions},
    write::PUT_TIMEOUT,
};

/// The purpose of a task, the most urgent first. Each has a job that counts it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(crate) enum TaskKind {
    Repair,
    /// Moves chunks away from a node that is drained.
    Drain(NodeId),
    Move,
}

impl TaskKind {
    /// The tasks that a job counts; none for other jobs.
    pub(crate) fn of_job(job: &JobRecord) -> Option<Self> {
        match (job.kind, job.node) {
            (JobKind::Repair, _) => Some(Self::Repair),
            (JobKind::Drain, Some(node)) => Some(Self::Drain(node)),
            (JobKind::Move, _) => Some(Self::Move),
            (
                JobKind::Drain
                | JobKind::Remove
                | JobKind::Migrate
                | JobKind::Encode
                | JobKind::Reprocess
                | JobKind::Probe
                | JobKind::Shrink,
                _,
            ) => None,
        }
    }

    /// The label that events give to the copies of this kind of task.
    pub(crate) fn purpose(self) -> Purpose {
        match self {
            Self::Repair => Purpose::Repair,
            Self::Drain(_) => Purpose::Drain,
            Self::Move => Purpose::Move,
        }
    }
}

/// The members of one group that have to be written, and what is needed to read them.
#[derive(Clone, Debug)]
pub(crate) struct CopyTask {
    pub(crate) asset: AssetId,
    pub(crate) kind: TaskKind,
    pub(crate) health: GroupHealth,
    /// How many more members may be lost.
    pub(crate) losses_tolerated: usize,
    pub(crate) group: ChunkGroup,
    pub(crate) epochs: LayoutHistory,
    pub(crate) misplaced: Vec<MisplacedReplica>,
    /// Nodes, and the members to write to them.
    pub(crate) writes: Vec<(NodeId, usize)>,
    /// How full the fullest target disk of the asset is, in percent.
    pub(crate) fullness: u64,
}

/// What a task achieved. It may have written some replicas although it failed.
#[derive(Debug, Default)]
pub(crate) struct TaskResult {
    /// Replicas that are durable now.
    pub(crate) written: Vec<(NodeId, ChunkHash, u32)>,
    pub(crate) error: Option<Failure>,
    /// Nodes that returned no intact replica.
    pub(crate) reads_failed: u64,
    /// Nodes that refused for lack of space.
    pub(crate) full_nodes: Vec<NodeId>,
}

/// The results of the tasks that ran during a survey, by [`CopyTask::key`].
pub(super) type EarlyResults = BTreeMap<(AssetId, Hash), TaskResult>;

impl CopyTask {
    /// Identifies the task from one pass to the next.
    pub(crate) fn key(&self) -> (AssetId, Hash) {
        (self.asset, self.group.key)
    }

    pub(crate) fn class(&self) -> TaskClass {
        match (self.kind, self.health) {
            (TaskKind::Repair, GroupHealth::Missing) => TaskClass::Lost,
            (TaskKind::Repair, _) => TaskClass::Repair,
            (TaskKind::Drain(_) | TaskKind::Move, _) => TaskClass::Move,
        }
    }

    /// The bytes that the task writes.
    pub(crate) fn bytes(&self) -> u64 {
        self.writes.iter().map(|(_, member)| u64::from(self.group.members[*member].bytes)).sum()
    }

    /// Reads what it needs, and writes the missing members.
    pub(crate) async fn run(&self, host: &impl NodeHost, context: &PassContext) -> TaskResult {
        let (nodes, away) = context.readable_and_silent();
        let known = ReadContext {
            layouts: self.epochs.layouts(),
            nodes: &nodes,
            unavailable: &away,
            misplaced: &self.misplaced,
        };
        let mut want: Vec<_> = self.writes.iter().map(|(_, member)| *member).collect();
        want.sort_unstable();
        want.dedup();
        let gathered = read_group(host, self.asset, &self.group, &want, &known).await;
        let reads_failed = (gathered.corrupt_copies.len() + gathered.unavailable.len()) as u64;
        let members = match gathered.members {
            Ok(members) => want.into_iter().zip(members).collect::<BTreeMap<_, _>>(),
            Err(failure) => {
                return TaskResult { error: Some(failure), reads_failed, ..TaskResult::default() };
            }
        };

        let put = |(node, member): (NodeId, usize)| {
            let bytes = members[&member].clone();
            let chunk = self.group.members[member];
            async move {
                let terms = PutOptions::at_index(context.log_index);
                let put =
                    host.put_chunk(node, self.asset, chunk.hash, bytes, terms, PUT_TIMEOUT).await;
                put.map(|()| (node, chunk.hash, chunk.bytes)).map_err(|error| (node, error))
            }
        };

        let mut done = TaskResult { reads_failed, ..TaskResult::default() };
        for put in join_all(self.writes.iter().copied().map(put)).await {
            match put {
                Ok(written) => done.written.push(written),
                Err((node, error)) => {
                    if matches!(error, PutError::Full(_)) {
                        done.full_nodes.push(node);
                    }
                    let failure = Failure::new(
                        ErrorCode::Unreachable,
                        format!("{node} did not store a chunk"),
                    );
                    done.error = Some(failure.because(error));
                }
            }
        }
        done
    }
}
