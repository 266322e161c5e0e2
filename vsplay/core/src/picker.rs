//! The schedulers: which of the nodes that hold a chunk is asked for it.

use std::fmt::Debug;

use vs_core::{id::NodeId, score::NodeScore};

use crate::random::Random;

/// A node is fast enough if it could send the chunk this many times before the chunk is due.
const DEADLINE_SAFETY: f64 = 4.0;
/// If no node is that fast, those within this factor and this time of the fastest count as in time.
const TIE_FACTOR: f64 = 1.1;
const TIE_S: f64 = 0.05;

/// The strategies that `--scheduler` offers.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Scheduler {
    Smart,
    Score,
    RoundRobin,
    Random,
}

impl Scheduler {
    pub const ALL: [Self; 4] = [Self::Smart, Self::Score, Self::RoundRobin, Self::Random];

    /// The name on the command line and in the report.
    #[must_use]
    pub fn as_str(self) -> &'static str {
        match self {
            Self::Smart => "smart",
            Self::Score => "score",
            Self::RoundRobin => "round-robin",
            Self::Random => "random",
        }
    }

    /// Creates the picker. Only the random one uses `seed`.
    pub(crate) fn picker(self, seed: u64) -> Box<dyn NodePicker> {
        match self {
            Self::Smart => Box::new(Smart),
            Self::Score => Box::new(BestScore),
            Self::RoundRobin => Box::new(RoundRobin(None)),
            Self::Random => Box::new(Random::new(seed)),
        }
    }
}

/// A node that should hold the chunk and is not excluded.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Candidate {
    pub(crate) id: NodeId,
    pub(crate) score: NodeScore,
    /// Whether the node's bandwidth was never measured, or is due to be measured again.
    pub(crate) is_untried: bool,
    pub(crate) in_flight: u32,
    /// Chunks that it has sent.
    pub(crate) chunks: u64,
    /// How long the chunk is expected to take.
    pub(crate) completion_s: f64,
    pub(crate) cost_per_gib: f64,
    pub(crate) is_in_other_zone: bool,
}

/// The candidate that is expected to deliver the chunk first.
pub(crate) fn fastest(candidates: Vec<Candidate>) -> Option<Candidate> {
    candidates.into_iter().min_by(|a, b| a.completion_s.total_cmp(&b.completion_s))
}

/// Chooses the node to ask for a chunk.
pub(crate) trait NodePicker: Debug + Send + Sync {
    /// `candidates` are in the order of placement, which differs from chunk to chunk. The chunk is
    /// due in `slack_s`.
    fn pick(&mut self, candidates: &[Candidate], slack_s: f64) -> Option<NodeId>;
}

/// Among the nodes that would deliver in time: by cost, by zone, and then by the score.
#[derive(Debug)]
struct Smart;

impl NodePicker for Smart {
    fn pick(&mut self, candidates: &[Candidate], slack_s: f64) -> Option<NodeId> {
        let least = |nodes: &[Candidate], of: fn(&Candidate) -> f64| {
            nodes.iter().map(of).fold(f64::INFINITY, f64::min)
        };

        // Keep the nodes that are in time, or about as fast as the fastest.
        let mut nodes = candidates.to_vec();
        let fastest_s = least(&nodes, |node| node.completion_s);
        let in_time_s = (fastest_s * TIE_FACTOR + TIE_S).max(slack_s / DEADLINE_SAFETY);
        nodes.retain(|node| node.completion_s <= in_time_s);

        // Of those, keep the cheapest, and then the ones in the player's zone if there are any.
        let cheapest = least(&nodes, |node| node.cost_per_gib);
        nodes.retain(|node| node.cost_per_gib <= cheapest);
        if nodes.iter().any(|node| !node.is_in_other_zone) {
            nodes.retain(|node| !node.is_in_other_zone);
        }

        // An untried node is assumed to be as good as any, or it would never be measured.
        let best_mbps = nodes.iter().map(|node| node.score.bandwidth_mbps).fold(0.0, f64::max);
        for node in nodes.iter_mut().filter(|node| node.is_untried) {
            node.score.bandwidth_mbps = best_mbps;
            node.score.reliability = 1.0;
        }

        // Of equal scores the first wins, which is then the node that has sent the least.
        nodes.sort_by_key(|node| node.chunks);
        BestScore.pick(&nodes, slack_s)
    }
}

/// By the score, with the bandwidth shared among the requests in flight.
#[derive(Debug)]
struct BestScore;

impl NodePicker for BestScore {
    fn pick(&mut self, candidates: &[Candidate], _: f64) -> Option<NodeId> {
        let score = |node: &Candidate| node.score.score_under_load(node.in_flight);
        candidates.iter().min_by(|a, b| score(b).total_cmp(&score(a))).map(|node| node.id)
    }
}

/// Picks the next higher id after the last pick, and wraps around.
#[derive(Debug)]
struct RoundRobin(Option<NodeId>);

impl NodePicker for RoundRobin {
    fn pick(&mut self, candidates: &[Candidate], _: f64) -> Option<NodeId> {
        // `false` sorts first, so ids above the last pick come before the others.
        let next =
            candidates.iter().map(|node| node.id).min_by_key(|id| (Some(*id) <= self.0, *id))?;
        self.0 = Some(next);
        self.0
    }
}

impl NodePicker for Random {
    fn pick(&mut self, candidates: &[Candidate], _: f64) -> Option<NodeId> {
        candidates.get(self.below(candidates.len())).map(|node| node.id)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn node(id: u64, bandwidth_mbps: f64, latency_ms: f64, completion_s: f64) -> Candidate {
        Candidate {
            id: NodeId(id),
            score: NodeScore { bandwidth_mbps, reliability: 1.0, latency_ms },
            is_untried: false,
            in_flight: 0,
            chunks: 1,
            completion_s,
            cost_per_gib: 0.0,
            is_in_other_zone: false,
        }
    }

    #[test]
    fn the_best_score_wins_among_the_nodes_that_are_in_time() {
        // The near node has the score 10 and the far one 3.5, but the far one is done sooner.
        let near = node(1, 12.0, 2.0, 1.4);
        let far = node(2, 45.0, 120.0, 0.5);
        assert_eq!(Smart.pick(&[far, near], 20.0), Some(near.id));
        assert_eq!(Smart.pick(&[far, near], 2.0), Some(far.id), "the near one would be late");

        for worse in [
            Candidate { in_flight: 2, ..near },
            Candidate { cost_per_gib: 0.1, ..near },
            Candidate { is_in_other_zone: true, ..near },
        ] {
            assert_eq!(Smart.pick(&[worse, far], 20.0), Some(far.id), "{worse:?}");
        }
    }
}
