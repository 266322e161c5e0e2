//! The schedulers: which of the nodes that hold a chunk is asked for it.

use std::fmt::Debug;

use vs_core::{id::NodeId, score::NodeScore};

use crate::random::Random;

/// A node is fast enough if it could send the chunk this many times before the chunk is due.
const DEADLINE_SAFETY: f64 = 4.0;
/// Nodes count as equally fast within this factor and this time, and then share the load.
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

/// By cost and zone as far as the deadline allows, then by expected completion time.
#[derive(Debug)]
struct Smart;

impl NodePicker for Smart {
    fn pick(&mut self, candidates: &[Candidate], slack_s: f64) -> Option<NodeId> {
        let least = |nodes: &[Candidate], of: fn(&Candidate) -> f64| {
            nodes.iter().map(of).fold(f64::INFINITY, f64::min)
        };
        let tie_s =
            |nodes: &[Candidate]| least(nodes, |node| node.completion_s) * TIE_FACTOR + TIE_S;

        // Keep the nodes that are in time, or about as fast as the fastest.
        let mut nodes = candidates.to_vec();
        let in_time_s = tie_s(&nodes).max(slack_s / DEADLINE_SAFETY);
        nodes.retain(|node| node.completion_s <= in_time_s);

        // Of those, keep the cheapest, and then the ones in the player's zone if there are any.
        let cheapest = least(&nodes, |node| node.cost_per_gib);
        nodes.retain(|node| node.cost_per_gib <= cheapest);
        if nodes.iter().any(|node| !node.is_in_other_zone) {
            nodes.retain(|node| !node.is_in_other_zone);
        }

        // Among the fastest that remain, take the one with the least load.
        let fast_s = tie_s(&nodes);
        nodes
            .iter()
            .filter(|node| node.completion_s <= fast_s)
            .min_by_key(|node| (node.in_flight, node.chunks))
            .map(|node| node.id)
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
