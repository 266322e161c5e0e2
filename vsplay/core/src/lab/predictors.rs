//! Compares ways to predict the bandwidth of the next chunk.

use std::time::Duration;

use vs_core::score::NodeScore;

use super::{
    network::{NODES, TRACES_MBPS},
    run::{TICK, whole_bytes},
    trace::Trace,
};
use crate::throughput::Throughput;

/// The smart scheduler uses the first, and the score the second.
pub const PREDICTORS: [&str; 5] =
    ["last-5-seconds", "ewma", "last-chunk", "harmonic-mean-of-5", "learned"];
const CHUNK_BYTES: u64 = 2_000_000;
const TICKS: u32 = 12_000;
const LEARNING_ROUNDS: u32 = 300;
const LEARNING_RATE: f64 = 0.5;

/// The bandwidth of one chunk, and what the four fixed rules had predicted.
struct Observation {
    mbps: f64,
    predicted: [f64; 4],
}

impl Observation {
    /// A constant, and how each other rule differs from the first.
    fn features(&self) -> [f64; 4] {
        let [first, second, third, fourth] = self.predicted.map(|mbps| mbps.max(1e-3).ln());
        [1.0, second - first, third - first, fourth - first]
    }
}

/// A regression that corrects the first rule. Untrained, it is that rule.
#[derive(Default)]
struct Model {
    weights: [f64; 4],
}

impl Model {
    /// Gradient descent on the absolute error of the logarithm.
    fn learned_from(seen: &[Observation]) -> Self {
        let mut model = Self::default();
        for round in 1..=LEARNING_ROUNDS {
            let step = LEARNING_RATE / f64::from(round).sqrt() / seen.len() as f64;
            for chunk in seen {
                let direction = (chunk.mbps - model.predict(chunk)).signum();
                for (weight, feature) in model.weights.iter_mut().zip(chunk.features()) {
                    *weight += step * direction * feature;
                }
            }
        }
        model
    }

    fn predict(&self, chunk: &Observation) -> f64 {
        let correction: f64 = self
            .weights
            .iter()
            .zip(chunk.features())
            .map(|(weight, feature)| weight * feature)
            .sum();
        chunk.predicted[0] * correction.exp()
    }
}

/// For chunks that are fetched one after the other: the error of each predictor as a part of the
/// true bandwidth. The model is judged on each half of the traces after it has learned from the other.
#[must_use]
pub fn errors<'a>(traces: impl Iterator<Item = &'a Trace>) -> Vec<[f64; 5]> {
    let mut halves = [Vec::new(), Vec::new()];
    for (nth, trace) in traces.enumerate() {
        halves[nth % 2].extend(observe(trace));
    }

    let mut errors = Vec::new();
    for (judged, other) in halves.iter().zip(halves.iter().rev()) {
        let model = Model::learned_from(other);
        for chunk in judged {
            let [first, second, third, fourth] = chunk.predicted;
            let all = [first, second, third, fourth, model.predict(chunk)];
            errors.push(all.map(|predicted| (predicted - chunk.mbps).abs() / chunk.mbps));
        }
    }
    errors
}

fn observe(trace: &Trace) -> Vec<Observation> {
    let trace = trace.scaled(TRACES_MBPS / NODES as f64 / trace.mean_mbps());
    let mut window = Throughput::default();
    let mut score = NodeScore::unmeasured(0.0);
    let mut samples = Vec::new();
    let mut observed = Vec::new();
    let mut predicted: Option<[f64; 4]> = None;
    let mut began = Duration::ZERO;
    let mut bytes = 0;

    for now in (1..=TICKS).map(|tick| TICK * tick) {
        let more = whole_bytes(trace.mbps_at(now.as_secs_f64()) * 1e6 * TICK.as_secs_f64());
        window.advance(now, true);
        window.received(more);
        bytes += more;
        if bytes < CHUNK_BYTES {
            continue;
        }

        // A chunk is complete: compare its bandwidth with what was predicted for it.
        let took_s = (now - began).as_secs_f64();
        let mbps = bytes as f64 * 8e-6 / took_s;
        observed.extend(predicted.map(|predicted| Observation { mbps, predicted }));

        // Predict the next chunk, in the order of `PREDICTORS`.
        score.record_transfer(bytes, took_s * 1e3);
        samples.insert(0, mbps);
        samples.truncate(5);
        let harmonic = samples.len() as f64 / samples.iter().map(|mbps| mbps.recip()).sum::<f64>();
        predicted = Some([
            window.estimate_bps().unwrap_or(0.0) / 1e6,
            score.bandwidth_mbps,
            mbps,
            harmonic,
        ]);
        began = now;
        bytes = 0;
    }
    observed
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_model_learns_which_rule_is_right() {
        let chunk = |mbps: f64| Observation { mbps, predicted: [4.0, 4.0, mbps, 4.0] };
        let model = Model::learned_from(&[1.0, 2.0, 3.0, 6.0, 9.0].map(chunk));
        assert!((model.predict(&chunk(7.0)) - 7.0).abs() < 0.3);
    }
}
