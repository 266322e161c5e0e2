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
pub const PREDICTORS: [&str; 4] = ["last-5-seconds", "ewma", "last-chunk", "harmonic-mean-of-5"];
const CHUNK_BYTES: u64 = 2_000_000;
const TICKS: u32 = 12_000;

/// For chunks that are fetched one after the other: the error of each predictor as a part of the
/// true bandwidth.
#[must_use]
pub fn errors(trace: &Trace) -> Vec<[f64; 4]> {
    let trace = trace.scaled(TRACES_MBPS / NODES as f64 / trace.mean_mbps());
    let mut window = Throughput::default();
    let mut score = NodeScore::unmeasured(0.0);
    let mut samples = Vec::new();
    let mut errors = Vec::new();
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
        errors.extend(predicted.map(|all| all.map(|predicted| (predicted - mbps).abs() / mbps)));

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
    errors
}
