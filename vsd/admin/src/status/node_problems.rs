//! Problems that nodes report of their own Raft and their background tasks.

use std::collections::BTreeSet;

use vs_core::{id::NodeId, text::counted};
use vs_wire::v1;
use vsd_meta::service::TWO_HISTORIES_REMEDY;

use super::problems::{Problem, Subject};

/// The members that have left Raft because they have another history.
pub(crate) fn forked(members: &[&v1::NodeInfo]) -> BTreeSet<NodeId> {
    let reports = members.iter().filter_map(|node| node.report.as_ref());
    let reported = BTreeSet::from_iter(reports.flat_map(|report| &report.forked_nodes));
    members.iter().filter(|node| reported.contains(&node.id)).map(|node| NodeId(node.id)).collect()
}

pub(crate) fn of_fork(node: NodeId) -> Problem {
    let what = format!("two histories: {node} has changes that the other nodes have lost");
    Problem::failure(Subject::Metadata, what, TWO_HISTORIES_REMEDY).about(node)
}

/// Damaged snapshots, and tasks that keep failing or are stuck.
pub(crate) fn of_report(node: &v1::NodeInfo) -> Vec<Problem> {
    let id = NodeId(node.id);
    let Some(report) = &node.report else { return Vec::new() };
    let mut problems = Vec::new();

    if report.damaged_snapshots > 0 {
        let snapshots = counted(report.damaged_snapshots, "damaged metadata snapshot");
        let what = format!("{id} has replaced {snapshots}");
        let remedy =
            "check the disk of its data directory; a restart of the node clears this warning";
        problems.push(
            Problem::warning(Subject::Metadata, what, remedy).about(format!("{id} snapshot")),
        );
    }

    for (tasks, trouble) in
        [(&report.failing_tasks, "keeps failing"), (&report.stuck_tasks, "is stuck")]
    {
        for task in tasks {
            let what = format!("the background task {task} on {id} {trouble}");
            let remedy = "see the node's log, and restart the node";
            problems.push(
                Problem::failure(Subject::Tasks, what, remedy)
                    .about(format!("{id} {task} {trouble}")),
            );
        }
    }
    problems
}

#[cfg(test)]
mod tests {
    use super::*;

    fn node(id: u64, report: v1::NodeReport) -> v1::NodeInfo {
        v1::NodeInfo { id, report: Some(report), ..Default::default() }
    }

    #[test]
    fn a_fork_is_reported_only_while_its_node_is_a_member() {
        let leader = node(1, v1::NodeReport { forked_nodes: vec![2, 3], ..Default::default() });
        let member = node(2, v1::NodeReport::default());

        assert_eq!(forked(&[&leader, &member]), [NodeId(2)].into());
    }

    #[test]
    fn each_task_and_the_damaged_snapshots_get_a_line() {
        let report = v1::NodeReport {
            damaged_snapshots: 1,
            failing_tasks: vec!["backup".to_owned()],
            stuck_tasks: vec!["mirror".to_owned()],
            ..Default::default()
        };

        let lines = Vec::from_iter(of_report(&node(2, report)).into_iter().map(|it| it.what));
        assert_eq!(
            lines,
            [
                "n2 has replaced 1 damaged metadata snapshot",
                "the background task backup on n2 keeps failing",
                "the background task mirror on n2 is stuck",
            ]
        );
    }
}
