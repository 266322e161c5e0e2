//! The state of a playback for display, as plain values.

use std::time::Duration;

use serde::Serialize;
use vs_core::id::NodeId;

use crate::{clock::Phase, node::NodeStats, player::Player, state::Fetch};

/// The state that the user sees: the phase of the clock, or paused.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum PlaybackState {
    Starting,
    Playing,
    Paused,
    Rebuffering,
    Ended,
}

impl PlaybackState {
    #[must_use]
    pub fn as_str(self) -> &'static str {
        match self {
            Self::Starting => "starting",
            Self::Playing => "playing",
            Self::Paused => "paused",
            Self::Rebuffering => "rebuffering",
            Self::Ended => "ended",
        }
    }
}

/// What is measured of one node.
#[derive(Clone, Debug, PartialEq)]
pub struct NodeView {
    pub id: NodeId,
    /// The score that the scheduler uses. It begins with an assumed bandwidth.
    pub score: f64,
    /// The score from measurements alone. `None` before the node has sent a chunk.
    pub measured_score: Option<f64>,
    pub latency_ms: f64,
    pub bandwidth_mbps: f64,
    pub reliability: f64,
    pub in_flight: u32,
    pub chunks: u64,
    /// The node's share of all verified chunks, from 0 to 1.
    pub share: f64,
    pub bad_copies: u64,
    pub excluded: bool,
    pub excluded_by_user: bool,
}

/// A fetch in flight, or a recently finished one.
#[derive(Clone, Debug, PartialEq)]
pub struct Download {
    pub track: String,
    pub segment: u32,
    pub chunk: u32,
    pub node: NodeId,
    pub received_bytes: u64,
    pub total_bytes: u64,
    pub elapsed: Duration,
    pub done: bool,
}

/// Everything that dashboards and the status show of a playback.
#[derive(Clone, Debug, PartialEq)]
pub struct PlaybackSnapshot {
    pub state: PlaybackState,
    pub position: Duration,
    pub end: Duration,
    pub ahead: Duration,
    pub target_buffer: Duration,
    pub low_water: Duration,
    pub held_bytes: u64,
    pub memory_bytes_max: u64,
    /// Best first.
    pub nodes: Vec<NodeView>,
    pub in_flight: usize,
    pub concurrency: usize,
    /// Fetches in flight, oldest first, then finished ones, latest first.
    pub downloads: Vec<Download>,
    /// Recent throughput; 0 while unknown.
    pub throughput_mbps: f64,
    pub failovers: u64,
    pub hedges: u64,
    pub switches: u64,
    pub speed: f64,
    pub rebuffer_count: u64,
    pub rebuffer: Duration,
    pub bytes_fetched: u64,
    pub bytes_wasted: u64,
}

impl Player {
    /// The state that the user sees. A pause hides every phase but the end.
    #[must_use]
    pub fn state(&self) -> PlaybackState {
        match self.phase() {
            Phase::Ended => PlaybackState::Ended,
            _ if self.is_paused() => PlaybackState::Paused,
            Phase::Starting => PlaybackState::Starting,
            Phase::Playing => PlaybackState::Playing,
            Phase::Rebuffering => PlaybackState::Rebuffering,
        }
    }

    /// A copy of the state of playback, the buffer and the nodes, for display.
    #[must_use]
    pub fn snapshot(&self, now: Duration) -> PlaybackSnapshot {
        let stats = self.clock.stats();
        PlaybackSnapshot {
            state: self.state(),
            position: self.position(),
            end: self.end(),
            ahead: self.ahead(),
            target_buffer: self.settings.target_buffer,
            low_water: self.settings.low_water,
            held_bytes: self.reserved_bytes,
            memory_bytes_max: self.settings.memory_bytes_max,
            nodes: self.node_views(now),
            in_flight: self.fetches.len(),
            concurrency: self.settings.concurrency,
            downloads: self.downloads(now),
            throughput_mbps: self.throughput.recent_bps().unwrap_or(0.0) / 1e6,
            failovers: self.counters.failovers,
            hedges: self.counters.hedges,
            switches: self.counters.switches,
            speed: self.speed(),
            rebuffer_count: stats.rebuffer_count,
            rebuffer: stats.rebuffer,
            bytes_fetched: self.counters.bytes_fetched,
            bytes_wasted: self.counters.bytes_wasted,
        }
    }

    /// All nodes, best first.
    #[must_use]
    #[allow(clippy::cast_precision_loss, reason = "a share is shown with two digits")]
    pub fn node_views(&self, now: Duration) -> Vec<NodeView> {
        let total = self.counters.chunks_verified.max(1) as f64;
        let view = |(id, node): (NodeId, &NodeStats)| NodeView {
            id,
            score: node.score.score(),
            measured_score: node.score.without_prior(node.chunks).map(|measured| measured.score()),
            latency_ms: node.score.latency_ms,
            bandwidth_mbps: node.score.bandwidth_mbps,
            reliability: node.score.reliability,
            in_flight: node.in_flight,
            chunks: node.chunks,
            share: node.chunks as f64 / total,
            bad_copies: node.bad_copies,
            excluded: node.is_excluded(now),
            excluded_by_user: node.is_excluded_by_user,
        };
        let mut views: Vec<_> = self.nodes.iter().map(view).collect();
        views.sort_by(|a, b| b.score.total_cmp(&a.score).then(a.id.cmp(&b.id)));
        views
    }

    fn downloads(&self, now: Duration) -> Vec<Download> {
        let download = |fetch: &Fetch, elapsed: Duration, done: bool| Download {
            track: self.tracks[fetch.at.track].timeline.track().name.clone(),
            segment: fetch.at.segment,
            chunk: fetch.at.chunk,
            node: fetch.node,
            received_bytes: fetch.received_bytes,
            total_bytes: fetch.total_bytes,
            elapsed,
            done,
        };
        let in_flight = self
            .fetches
            .values()
            .map(|fetch| download(fetch, now.saturating_sub(fetch.began), false));
        let finished = self
            .recent
            .iter()
            .rev()
            .map(|fetch| download(fetch, fetch.last_progress - fetch.began, true));
        in_flight.chain(finished).collect()
    }
}
