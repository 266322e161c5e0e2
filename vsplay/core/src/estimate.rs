//! When a chunk is due, and when it would arrive.

use std::time::Duration;

use vs_core::{id::NodeId, read::ReadPlan, score::PRIOR_MBPS};

use crate::{event::ChunkIndex, picker::Candidate, player::Player, state::Fetch};

/// The missing bytes of a chunk that playback is waiting for count this many times, because another
/// fetch from the same node would delay it.
const AWAITED_WEIGHT: u64 = 8;
const RELIABILITY_MIN: f64 = 0.05;
/// A fetch is judged only after this time plus a few round trips.
const OBSERVATION_S: f64 = 0.1;
const OBSERVATION_ROUND_TRIPS: f64 = 3.0;
/// A fetch is judged as if it had received at least this part of its chunk.
const RECEIVED_PART_MIN: f64 = 1.0 / 32.0;

impl Player {
    /// Real time until a chunk is played.
    pub(crate) fn slack_s(&self, at: ChunkIndex) -> f64 {
        let due = self.tracks[at.track].time_of(at.cursor());
        due.saturating_sub(self.position()).as_secs_f64() / self.speed()
    }

    /// The nodes that should hold a chunk of `bytes`, without the excluded and the `tried` ones.
    pub(crate) fn candidates(
        &self,
        now: Duration,
        plan: &ReadPlan,
        bytes: u64,
        tried: &[NodeId],
    ) -> Vec<Candidate> {
        // A node without a measurement is assumed to be as fast as the fastest one.
        let measured = self.nodes.iter().filter_map(|(_, node)| node.throughput.recent_bps());
        let prior_bps = measured.fold(PRIOR_MBPS * 1e6, f64::max);

        // A node that was slow gets another chance while the buffer is long enough to risk it.
        let may_explore = self.ahead() >= self.settings.low_water;

        let mut candidates = Vec::new();
        for &id in &plan.nodes[..plan.likely_count] {
            let Some(node) = self.nodes.get(id) else { continue };
            if node.is_excluded(now) || tried.contains(&id) {
                continue;
            }

            let gets_another_chance = may_explore && node.is_measurement_old(now);
            let rate_bps = if gets_another_chance {
                prior_bps
            } else {
                node.throughput.estimate_bps().unwrap_or(prior_bps)
                    * node.score.reliability.max(RELIABILITY_MIN)
            };
            let transfer_s = (self.queued_bytes(id) + bytes) as f64 * 8.0 / rate_bps;

            let zone = self.placement.zone(id);
            let cost = self
                .settings
                .costs_per_gib
                .iter()
                .rfind(|(name, _)| name == zone || *name == id.to_string());

            candidates.push(Candidate {
                id,
                score: node.score,
                is_untried: gets_another_chance || node.throughput.estimate_bps().is_none(),
                in_flight: node.in_flight,
                chunks: node.chunks,
                completion_s: node.score.latency_ms / 1e3 + transfer_s,
                cost_per_gib: cost.map_or(0.0, |(_, cost)| *cost),
                is_in_other_zone: self.settings.zone.as_ref().is_some_and(|own| own != zone),
            });
        }
        candidates
    }

    /// The bytes that a node still has to send, weighted by [`AWAITED_WEIGHT`].
    fn queued_bytes(&self, node: NodeId) -> u64 {
        let weighted_bytes = |fetch: &Fetch| {
            let weight = if self.slack_s(fetch.at) > 0.0 { 1 } else { AWAITED_WEIGHT };
            fetch.missing_bytes() * weight
        };
        self.fetches.values().filter(|fetch| fetch.node == node).map(weighted_bytes).sum()
    }

    /// How much longer a fetch takes; none while it is too young to tell.
    pub(crate) fn remaining_s(&self, now: Duration, fetch: &Fetch) -> Option<f64> {
        let node = self.nodes.get(fetch.node)?;
        let elapsed_s = now.saturating_sub(fetch.began).as_secs_f64();
        if elapsed_s < OBSERVATION_S + OBSERVATION_ROUND_TRIPS * node.score.latency_ms / 1e3 {
            return None;
        }

        let received =
            (fetch.received_bytes as f64).max(fetch.total_bytes as f64 * RECEIVED_PART_MIN);
        let own_bps = received * 8.0 / elapsed_s;
        let rate_bps = own_bps.min(node.throughput.recent_bps().unwrap_or(own_bps));
        Some(fetch.missing_bytes() as f64 * 8.0 / rate_bps)
    }
}
