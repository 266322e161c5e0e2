//! The problems that the console lists: those of the status, and every node that is down.

use std::time::Duration;

use vs_core::{id::NodeId, state::NodeState, text::sanitize, unit::duration_in_words};
use vs_screen::text::listed;
use vs_wire::v1;

use super::data::ClusterData;

/// More nodes that are down share one problem, so that a small screen can name them all.
const SEPARATE_NODES_MAX: usize = 2;

impl ClusterData {
    /// Lists the problems, failures first. Their texts are sanitized.
    pub(crate) fn problems(&self) -> Vec<v1::Problem> {
        if let Some(reason) = &self.outage {
            let age = Duration::from_secs(self.now_ms.saturating_sub(self.status_at_ms) / 1_000);
            let what = format!("last updated {} ago: {}", duration_in_words(age), sanitize(reason));
            return vec![failure(what, "the console keeps trying all nodes", None)];
        }

        // Some notes are no problems of the cluster.
        let mut problems = self.status.problems.clone();
        let further_notes = self.status.notes.iter().skip(problems.len());
        problems.extend(
            further_notes.map(|note| v1::Problem { what: note.clone(), ..Default::default() }),
        );
        for problem in &mut problems {
            problem.what = sanitize(&problem.what);
            problem.remedy = sanitize(&problem.remedy);
        }

        self.name_down_nodes(&mut problems);
        problems.sort_by_key(|problem| !problem.is_failure);
        problems
    }

    /// Raft notices a failure sooner than the status does, and also without a leader.
    fn name_down_nodes(&self, problems: &mut Vec<v1::Problem>) {
        let nodes = self
            .status
            .nodes
            .iter()
            .filter(|node| node.status() == NodeState::Down && !node.ephemeral);
        let down: Vec<_> = nodes.map(|node| node.id).collect();

        if down.len() > SEPARATE_NODES_MAX {
            problems.retain(|problem| problem.silent_node.is_none_or(|node| !down.contains(&node)));
            let names: Vec<_> = down.iter().map(|id| NodeId(*id).to_string()).collect();
            let what = format!("{} nodes are down: {}", down.len(), listed(&names));
            problems.insert(0, failure(what, "start them", None));
            return;
        }

        for id in down {
            problems.retain(|problem| problem.is_failure || problem.silent_node != Some(id));
            if !problems.iter().any(|problem| problem.silent_node == Some(id)) {
                problems.push(failure(
                    format!("{} is down", NodeId(id)),
                    "start it, or check its network",
                    Some(id),
                ));
            }
        }
    }
}

fn failure(what: String, remedy: &str, silent_node: Option<u64>) -> v1::Problem {
    v1::Problem { is_failure: true, what, remedy: remedy.to_owned(), silent_node }
}
