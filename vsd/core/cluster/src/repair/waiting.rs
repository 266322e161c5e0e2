//! Shows the changes of scheme that cannot begin, and why, as one job for all of them.
//!
//! The job is a migration without an asset. It is in the log, so every node can report it.

use std::{collections::BTreeMap, fmt};

use vs_core::{
    id::{AssetId, NodeId},
    layout::{Layout, Scheme},
    text::counted,
};
use vsd_core_state::meta::{
    Command, View,
    table::{AssetRecord, JobKind, JobRecord, JobState, LeaderTerm},
};

use super::{
    executor::Repairer,
    room::{Footprint, NoRoom},
};
use crate::cluster::{
    io::{NodeHost, Unavailable},
    view::DiskUsage,
};

/// How many reasons the job names. It has room for few, and they mostly have one remedy.
const REASONS_MAX: usize = 3;

/// Why an asset's change of scheme cannot begin.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum WaitReason {
    NoRoom(NoRoom),
    NodeDown(NodeId),
    MissingReplicas,
}

impl WaitReason {
    /// Whether a reason from an earlier scan is not refuted, now that another migration may begin.
    pub(super) fn may_still_hold(self, usage: &BTreeMap<NodeId, DiskUsage>) -> bool {
        match self {
            Self::NoRoom(NoRoom { node, used_percent, .. }) => {
                usage.get(&node).is_some_and(|disks| disks.used_percent() >= used_percent)
            }
            Self::NodeDown(_) | Self::MissingReplicas => false,
        }
    }
}

impl fmt::Display for WaitReason {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::NoRoom(no_room) => no_room.fmt(f),
            Self::NodeDown(node) => write!(f, "{node} is down"),
            Self::MissingReplicas => f.write_str("missing replicas are repaired first"),
        }
    }
}

/// Decides whether an asset may begin to get another scheme on the nodes, and returns what that will
/// write. `layouts` are the one that has placed the asset, and the current one.
///
/// # Errors
/// When it has to wait.
pub fn admit_scheme_change(
    view: &View<'_>,
    asset: &AssetRecord,
    scheme: Scheme,
    (placed, target): (&Layout, &Layout),
    usage: &BTreeMap<NodeId, DiskUsage>,
) -> Result<Footprint, WaitReason> {
    if asset.has_misplaced_replicas() {
        return Err(WaitReason::MissingReplicas);
    }
    let footprint = Footprint::of(view, asset, placed, scheme, target);
    footprint.check(usage).map_err(WaitReason::NoRoom)?;
    Ok(footprint)
}

/// The assets that wait, each with its reason.
pub(super) type Waits = BTreeMap<AssetId, WaitReason>;

/// Whether this is the open job that stands for the changes that wait.
#[must_use]
pub fn is_waiting_list(job: &JobRecord) -> bool {
    job.kind == JobKind::Migrate && job.asset.is_none() && !job.state.is_over()
}

/// Returns `None` if nothing waits.
fn describe(waits: &Waits) -> Option<String> {
    if waits.is_empty() {
        return None;
    }

    let mut reasons = Vec::from_iter(waits.values());
    reasons.sort_unstable();
    reasons.dedup();
    let reasons = Vec::from_iter(reasons.iter().take(REASONS_MAX).map(ToString::to_string));
    let videos = counted(waits.len(), "video");
    Some(format!("the redundancy change of {videos} is waiting: {}", reasons.join("; ")))
}

impl<S: NodeHost> Repairer<S> {
    /// Opens, updates or ends the job, so that it says what `waits` has. `open` are the open migration jobs.
    pub(super) async fn publish_waits(
        &self,
        open: &[JobRecord],
        waits: &Waits,
        term: LeaderTerm,
    ) -> Result<(), Unavailable> {
        let job = match (open.iter().find(|job| is_waiting_list(job)), describe(waits)) {
            (None, None) => return Ok(()),
            (None, Some(text)) => JobRecord::new(JobKind::Migrate, JobState::Waiting, text),
            (Some(job), Some(description)) if job.state == JobState::Waiting => {
                if job.description == description {
                    return Ok(());
                }
                JobRecord { description, ..job.clone() }
            }
            // A job that was paused and resumed cannot wait again. The next scan opens another.
            (Some(job), _) => JobRecord {
                state: JobState::Done,
                description: "changes of redundancy have stopped waiting".to_owned(),
                ..job.clone()
            },
        };
        self.host.propose(Command::JobPut { job, term }).await.map(drop)
    }
}
