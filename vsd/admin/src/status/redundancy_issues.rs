//! The videos whose redundancy needs attention, as problems of the cluster.

use std::collections::BTreeMap;

use vs_core::text::counted;
use vsd_core_cluster::repair::scheme_policy::ErasureDeferral;
use vsd_library::videos::redundancy::{DAMAGE_ADVICE, LONE_DAMAGE_ADVICE};

use super::problems::{Problem, Subject};

/// Damaged videos that `vsctl status` names.
pub(crate) const DAMAGED_TITLES_MAX: usize = 5;

/// Assets whose redundancy needs attention.
#[derive(Debug, Default)]
pub(crate) struct RedundancyIssues {
    /// Whether the library has never had a second node.
    pub(crate) is_lone_node: bool,
    /// How many wait for more nodes, by the number that they need.
    pub(crate) deferred: BTreeMap<ErasureDeferral, u64>,
    /// With misplaced or missing replicas.
    pub(crate) misplaced: u64,
    pub(crate) damaged: usize,
    /// The titles of the first few damaged videos.
    pub(crate) damaged_titles: Vec<String>,
    /// The ids of the first few damaged videos in the trash, whose chunks count as missing too.
    pub(crate) damaged_in_trash: Vec<String>,
}

impl RedundancyIssues {
    /// A problem for each reason.
    pub(crate) fn problems(&self) -> Vec<Problem> {
        let mut problems = Vec::new();
        if self.damaged > 0 {
            let mut titles: Vec<_> = self
                .damaged_titles
                .iter()
                .take(DAMAGED_TITLES_MAX)
                .map(|title| format!("\"{title}\""))
                .collect();
            if self.damaged > DAMAGED_TITLES_MAX {
                titles.push("more in `vsctl ls --filter status=damaged`".to_owned());
            }
            let what =
                format!("{} with chunks that cannot be rebuilt", counted(self.damaged, "video"));
            let advice = if self.is_lone_node { LONE_DAMAGE_ADVICE } else { DAMAGE_ADVICE };
            problems.push(
                Problem::failure(Subject::Videos, what, advice).with_detail(&titles.join(", ")),
            );
        }

        if !self.damaged_in_trash.is_empty() {
            let ids = self.damaged_in_trash.join(" ");
            let remedy = format!(
                "to repair them, first run `vsctl restore {ids}`; if you do not need them, purge them"
            );
            problems.push(Problem::warning(
                Subject::Videos,
                "the trash has damaged videos",
                remedy,
            ));
        }
        if self.misplaced > 0 {
            let what = format!("{} not fully replicated yet", counted(self.misplaced, "video"));
            problems.push(Problem::warning(Subject::Redundancy, what, "see `vsctl repair status`"));
        }

        for (deferral, videos) in &self.deferred {
            let what = format!("{}: {deferral}", counted(*videos, "video"));
            let mut remedy = "they stay replicated until then".to_owned();
            if deferral.has_narrower_scheme() {
                remedy += "; `vsctl redundancy efficiency` lists schemes for fewer nodes";
            }
            problems.push(Problem::warning(Subject::Copies, what, remedy));
        }
        problems
    }
}
