//! The score by which a player ranks nodes.
//!
//! score = (bandwidth × reliability) / (1 + latency × 0.1), in Mbit/s, 0..=1 and milliseconds.
//! Measurements are exponentially weighted: new = old + alpha × (sample − old).

/// Weight of a new sample.
pub const EWMA_ALPHA: f64 = 0.3;
/// Assumed bandwidth of a node before the first measurement.
pub const PRIOR_MBPS: f64 = 50.0;

/// Measurements of one node.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct NodeScore {
    pub bandwidth_mbps: f64,
    /// Share of successful requests, 0..=1.
    pub reliability: f64,
    pub latency_ms: f64,
}

impl NodeScore {
    /// A node without measurements but the time to connect.
    #[must_use]
    pub fn unmeasured(connect_ms: f64) -> Self {
        Self { bandwidth_mbps: PRIOR_MBPS, reliability: 1.0, latency_ms: connect_ms.max(0.0) }
    }

    /// Records a transfer that succeeded.
    pub fn record_transfer(&mut self, bytes: u64, elapsed_ms: f64) {
        #[allow(clippy::cast_precision_loss, reason = "a chunk is far below 2^52 bytes")]
        let megabits = bytes as f64 * 8e-6;
        update_ewma(&mut self.bandwidth_mbps, megabits / (elapsed_ms.max(0.01) / 1e3));
        update_ewma(&mut self.reliability, 1.0);
    }

    /// Records the time until a ping returned, or until the first byte of a response arrived.
    pub fn record_latency(&mut self, latency_ms: f64) {
        update_ewma(&mut self.latency_ms, latency_ms.max(0.0));
    }

    /// Records a request that failed, timed out or returned a corrupt copy.
    pub fn record_failure(&mut self) {
        update_ewma(&mut self.reliability, 0.0);
    }

    /// Returns the measurements without the assumed bandwidth, whose weight only fades with each of the
    /// `transfers` that were recorded. Returns `None` before the first one.
    #[must_use]
    pub fn without_prior(self, transfers: u64) -> Option<Self> {
        if transfers == 0 {
            return None;
        }
        let prior_weight = (1.0 - EWMA_ALPHA).powi(i32::try_from(transfers).unwrap_or(i32::MAX));
        let measured_mbps =
            (self.bandwidth_mbps - PRIOR_MBPS * prior_weight) / (1.0 - prior_weight);
        Some(Self { bandwidth_mbps: measured_mbps.max(0.0), ..self })
    }

    /// The score with nothing in flight.
    #[must_use]
    pub fn score(&self) -> f64 {
        self.score_under_load(0)
    }

    /// The score with `in_flight` fetches on the node, so that fetches spread over nodes.
    #[must_use]
    pub fn score_under_load(&self, in_flight: u32) -> f64 {
        let bandwidth = self.bandwidth_mbps / f64::from(1 + in_flight);
        (bandwidth * self.reliability) / (1.0 + self.latency_ms * 0.1)
    }
}

fn update_ewma(value: &mut f64, sample: f64) {
    *value += EWMA_ALPHA * (sample - *value);
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn score_follows_the_documented_formula() {
        let node = NodeScore { bandwidth_mbps: 48.2, reliability: 1.0, latency_ms: 18.5 };
        assert!((node.score() - 16.912).abs() < 0.001);
        assert!((node.score_under_load(1) - node.score() / 2.0).abs() < 1e-9);
    }

    #[test]
    fn without_the_prior_a_steady_node_has_its_true_bandwidth_from_the_first_transfer() {
        let mut node = NodeScore::unmeasured(10.0);
        assert_eq!(node.without_prior(0), None);

        for transfers in 1..5 {
            node.record_transfer(125_000, 500.0);
            assert!(
                (node.without_prior(transfers).expect("it is measured").bandwidth_mbps - 2.0).abs()
                    < 1e-9
            );
        }
    }

    #[test]
    fn samples_move_the_estimate_by_alpha() {
        let mut node = NodeScore::unmeasured(10.0);
        node.record_failure();
        assert!((node.reliability - 0.7).abs() < 1e-9);
        node.record_latency(20.0);
        assert!((node.latency_ms - 13.0).abs() < 1e-9);
        node.record_transfer(1_250_000, 100.0);
        assert!((node.bandwidth_mbps - 65.0).abs() < 1e-9);
    }
}
