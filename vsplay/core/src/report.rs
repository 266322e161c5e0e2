//! The report of a playback, as `--report` writes it.

use std::time::Duration;

use serde::Serialize;
use vs_core::unit::millis;

use crate::{player::Player, snapshot::NodeView};

/// The figures of a whole playback. The field names are the keys of the JSON.
#[derive(Clone, Debug, PartialEq, Serialize)]
pub struct Report {
    /// From process start to the first verified chunk; null if there was none.
    pub startup_ms: Option<u64>,
    pub rebuffer_count: u64,
    pub rebuffer_ms: u64,
    pub avg_buffer_ms: u64,
    pub played_ms: u64,
    /// All chunk bytes received, `bytes_wasted` included.
    pub bytes_fetched: u64,
    pub bytes_wasted: u64,
    pub throughput_mbps: f64,
    pub chunks_verified: u64,
    pub failovers: u64,
    pub hedges: u64,
    pub switches: u64,
    pub scheduler: &'static str,
    pub nodes: Vec<NodeReport>,
    pub tracks: Vec<TrackReport>,
}

/// What was measured of one node.
#[derive(Clone, Debug, PartialEq, Serialize)]
pub struct NodeReport {
    pub id: String,
    pub score: f64,
    pub latency_ms: f64,
    pub bandwidth_mbps: f64,
    pub reliability: f64,
    pub chunks: u64,
    pub share: f64,
}

/// What was fed to the outputs of a track. The caller fills it in, because it handles the bytes.
#[derive(Clone, Debug, PartialEq, Serialize)]
pub struct TrackReport {
    pub name: String,
    /// The SHA-256 of the track's bytes in play order.
    pub sha256: String,
    pub bytes: u64,
}

/// To three decimal places.
#[must_use]
pub fn rounded(value: f64) -> f64 {
    (value * 1e3).round() / 1e3
}

impl From<NodeView> for NodeReport {
    fn from(node: NodeView) -> Self {
        Self {
            id: node.id.to_string(),
            score: rounded(node.score),
            latency_ms: rounded(node.latency_ms),
            bandwidth_mbps: rounded(node.bandwidth_mbps),
            reliability: rounded(node.reliability),
            chunks: node.chunks,
            share: rounded(node.share),
        }
    }
}

impl Player {
    /// The report so far. The caller supplies `tracks`, because only it sees the bytes.
    #[must_use]
    pub fn report(&self, now: Duration, tracks: Vec<TrackReport>) -> Report {
        let stats = self.clock.stats();
        Report {
            startup_ms: self.counters.first_chunk.map(millis),
            rebuffer_count: stats.rebuffer_count,
            rebuffer_ms: millis(stats.rebuffer),
            avg_buffer_ms: millis(stats.avg_buffer()),
            played_ms: millis(stats.played),
            bytes_fetched: self.counters.bytes_fetched,
            bytes_wasted: self.counters.bytes_wasted,
            throughput_mbps: rounded(self.throughput.mean_mbps()),
            chunks_verified: self.counters.chunks_verified,
            failovers: self.counters.failovers,
            hedges: self.counters.hedges,
            switches: self.counters.switches,
            scheduler: self.settings.scheduler.as_str(),
            nodes: self.node_views(now).into_iter().map(NodeReport::from).collect(),
            tracks,
        }
    }
}
