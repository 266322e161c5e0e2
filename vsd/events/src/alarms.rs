//! Turns what the leader observes into events: each alarm once when it begins, and once when it ends.
//!
//! Invariant: an alarm ends only if the opposite is observed. A new leader, which knows nothing yet,
//! leaves all as they are.

use std::{collections::BTreeSet, time::Duration};

use vs_core::{error::Failure, id::NodeId, state::NodeState, text::counted};
use vs_json::cluster::videos_and_files;
use vs_wire::v1;
use vsd_base::boxed;
use vsd_cluster::repair::executor::RepairerHandle;
use vsd_core_cluster::repair::RepairStatus;
use vsd_core_state::meta::{EventsCommand, table::alarms::Alarm};
use vsd_meta::Meta;

const CHECK_INTERVAL: Duration = Duration::from_millis(500);

/// An alarm with its cause, or with `None` if all is well.
type Observation = (Alarm, Option<String>);

/// Runs for ever, and does nothing unless this node leads.
#[boxed]
pub async fn keep_watching(meta: Meta, repairer: RepairerHandle) {
    loop {
        meta.poller().next_poll(CHECK_INTERVAL).await;
        if let Err(failure) = update(&meta, &repairer).await {
            tracing::debug!(%failure, "cannot record an alarm; will retry");
        }
    }
}

async fn update(meta: &Meta, repairer: &RepairerHandle) -> Result<(), Failure> {
    let Some(term) = meta.leader_term() else { return Ok(()) };
    let raised = meta.local().view().alarms()?;
    let mut observed: Vec<_> = meta
        .node_infos(&meta.local().view())?
        .iter()
        .flat_map(|node| observe_node(meta, node))
        .collect();
    observed.extend(observe_chunks(&repairer.status()));
    observed.extend(observe_replicas(meta, &raised));

    for (alarm, cause) in observed {
        if raised.contains(&alarm) != cause.is_some() {
            meta.change_as_node(EventsCommand::AlarmSet { alarm, cause, term }).await?;
        }
    }
    Ok(())
}

fn observe_node(meta: &Meta, node: &v1::NodeInfo) -> Vec<Observation> {
    let id = NodeId(node.id);
    let all_three = |filling, failed| {
        vec![
            (Alarm::NodeDown(id), None),
            (Alarm::DiskFilling(id), filling),
            (Alarm::DiskFailed(id), failed),
        ]
    };

    // An ephemeral node needs no operator.
    if node.is_removed() || node.ephemeral {
        return all_three(None, None);
    }

    match (meta.liveness_of(id), &node.report) {
        (NodeState::Down, _) => vec![(Alarm::NodeDown(id), Some(format!("{id} does not answer")))],
        (NodeState::Up, Some(report)) if meta.has_heard(id) => all_three(
            report.filling_percent.map(|percent| format!("a disk of {id} is {percent} % full")),
            disk_fault(report),
        ),
        _ => Vec::new(),
    }
}

fn observe_replicas(meta: &Meta, raised: &BTreeSet<Alarm>) -> Vec<Observation> {
    let mut verdicts = meta.replica_verdicts();
    verdicts.extend(meta.forked_nodes().into_iter().map(|node| (node, false)));
    verdicts.retain(|node, _| !meta.is_removed(*node));
    let removed =
        raised.iter().filter_map(|alarm| alarm.node()).filter(|node| meta.is_removed(*node));
    verdicts.extend(removed.map(|node| (node, true)));

    let observe = |(node, is_same): (NodeId, bool)| {
        let cause = (!is_same).then(|| format!("the metadata of {node} differs from the leader's"));
        (Alarm::MetadataDiverged(node), cause)
    };
    verdicts.into_iter().map(observe).collect()
}

/// What keeps a node's directories from taking chunks or the metadata journal.
fn disk_fault(report: &v1::NodeReport) -> Option<String> {
    let mut faults = report.storage_faults.clone();
    if report.journal.as_ref().is_some_and(|journal| journal.dirs.is_empty()) {
        faults.push("the metadata journal cannot be written".to_owned());
    }
    (!faults.is_empty()).then(|| faults.join("; "))
}

fn observe_chunks(status: &RepairStatus) -> Vec<Observation> {
    if status.last_pass_at_ms.is_none() {
        return Vec::new();
    }

    let cause = |chunks: u64, what: &str| {
        (chunks > 0).then(|| format!("{} {what}", counted(chunks, "chunk")))
    };
    let mut observed = vec![(Alarm::ChunksMissing, cause(status.chunks_missing, "cannot be read"))];
    let at_risk = videos_and_files(status.margin.at_risk, status.margin.files_at_risk)
        .map(|at_risk| format!("{at_risk} with too few replicas"));
    let degraded = cause(status.chunks_degraded, "with too few replicas").or(at_risk);

    // A chunk that loses its last replica no longer counts as degraded, which is no repair.
    if degraded.is_some() || status.chunks_missing == 0 {
        observed.push((Alarm::ChunksDegraded, degraded));
    }
    observed
}
