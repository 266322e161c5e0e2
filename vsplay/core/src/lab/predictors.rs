//! How well the bandwidth of the next chunk is foretold.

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

/// For chunks that are fetched one after the other: the error of each predictor as a part of the true bandwidth.
#[must_use]
pub fn errors(trace: &Trace) -> Vec<[f64; 4]> {
    let trace = trace.scaled(TRACES_MBPS / NODES as f64 / trace.mean_mbps());
    let (mut window, mut score) = (Throughput::default(), NodeScore::unmeasured(0.0));
    let (mut samples, mut errors, mut predicted) = (Vec::new(), Vec::new(), None::<[f64; 4]>);
    let (mut began, mut bytes) = (Duration::ZERO, 0);
    for now in (1..=TICKS).map(|tick| TICK * tick) {
        let more = whole_bytes(trace.mbps_at(now.as_secs_f64()) * 1e6 * TICK.as_secs_f64());
        window.advance(now, true);
        window.received(more);
        bytes += more;
        if bytes < CHUNK_BYTES {
            continue;
        }
        let took_s = (now - began).as_secs_f64();
        let mbps = bytes as f64 * 8e-6 / took_s;
        errors.extend(predicted.map(|all| all.map(|predicted| (predicted - mbps).abs() / mbps)));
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
        (began, bytes) = (now, 0);
    }
    errors
}
