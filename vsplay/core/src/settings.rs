//! Settings of the player, and fixed limits.

use std::time::Duration;

use vs_core::limit::{CHUNK_BYTES_MAX, STRIPE_DATA_MAX};

use crate::picker::Scheduler;

/// What the user can set for a playback.
#[derive(Clone, Debug, PartialEq)]
pub struct PlayerSettings {
    /// Most chunk fetches in flight.
    pub concurrency: usize,
    /// How far ahead of the position chunks are fetched.
    pub target_buffer: Duration,
    /// With less buffer than this, stalled fetches are cancelled sooner.
    pub low_water: Duration,
    /// Playback starts at the latest with this much buffer.
    pub start_buffer: Duration,
    /// Most bytes buffered and requested together.
    pub memory_bytes_max: u64,
    pub ping_interval: Duration,
    /// Playback ends after this long without any progress.
    pub progress_timeout: Duration,
    /// Play in real time; otherwise as fast as the outputs consume data.
    pub real_time: bool,
    pub start: Duration,
    pub end: Option<Duration>,
    pub speed: f64,
    pub scheduler: Scheduler,
    /// For the random scheduler.
    pub seed: u64,
    /// Whether the smart scheduler may hedge.
    pub hedge: bool,
    /// Whether the rendition follows the network.
    pub adapts_quality: bool,
    /// Whether a segment that is lost on every node is skipped. Otherwise it ends the playback.
    pub skips_gaps: bool,
    /// The zone of the player.
    pub zone: Option<String>,
    /// By the name of a node or a zone; the last that matches counts.
    pub costs_per_gib: Vec<(String, f64)>,
}

impl PlayerSettings {
    /// Whether hedging is in effect. It needs real time, because otherwise there are no deadlines.
    pub(crate) fn hedges(&self) -> bool {
        self.hedge && self.real_time && self.scheduler == Scheduler::Smart
    }
}

impl Default for PlayerSettings {
    fn default() -> Self {
        Self {
            concurrency: 4,
            target_buffer: Duration::from_secs(30),
            low_water: Duration::from_secs(15),
            start_buffer: Duration::from_secs(10),
            memory_bytes_max: 500 << 20,
            ping_interval: Duration::from_secs(3),
            progress_timeout: Duration::from_secs(30),
            real_time: true,
            start: Duration::ZERO,
            end: None,
            speed: 1.0,
            scheduler: Scheduler::Smart,
            seed: 0,
            hedge: true,
            adapts_quality: false,
            skips_gaps: false,
            zone: None,
            costs_per_gib: Vec::new(),
        }
    }
}

/// Smallest memory limit: a few chunks of every track must fit.
pub const MEMORY_BYTES_MIN: u64 = 32 << 20;
/// Most bytes fetched to rebuild chunks of one stripe.
pub const STRIPE_BYTES_MAX: u64 = (STRIPE_DATA_MAX * CHUNK_BYTES_MAX) as u64;
/// The playback speeds that are allowed.
pub const SPEEDS: std::ops::RangeInclusive<f64> = 0.125..=4.0;
/// Highest `concurrency`.
pub const CONCURRENCY_MAX: usize = 64;
/// A fetch that receives nothing for this long is cancelled and another node tried; sooner when the
/// buffer is low.
pub const STALL_TIMEOUT: Duration = Duration::from_secs(2);
/// The stall timeout while the buffer is low.
pub const STALL_TIMEOUT_LOW_BUFFER: Duration = Duration::from_millis(600);
/// The stall timeout when no other node is left. The shorter timeouts double up to this with each round in which all nodes fail.
pub const STALL_TIMEOUT_LAST_NODE: Duration = Duration::from_secs(5);
/// A ping that is not answered in this time has failed.
pub const PING_TIMEOUT: Duration = Duration::from_secs(2);
/// A node is excluded when half of this many latest requests have failed.
pub const RECENT_REQUESTS: usize = 6;
/// A node is also excluded when it answers no ping for this long.
pub const SILENCE_MAX: Duration = Duration::from_secs(10);
/// How long a node is excluded for failures. If its last failure was not a wrong answer, a
/// successful ping ends the exclusion early.
pub const EXCLUSION_TIME: Duration = Duration::from_secs(30);
/// Wait before all nodes are tried again for a chunk; it doubles with every round up to the
/// maximum.
pub const RETRY_BACKOFF: Duration = Duration::from_millis(250);
/// The limit up to which [`RETRY_BACKOFF`] doubles.
pub const RETRY_BACKOFF_MAX: Duration = Duration::from_secs(2);
/// Manifest parts fetched at a time.
pub const PARTS_IN_FLIGHT_MAX: usize = 4;
/// Wait before a manifest part that failed to load is tried again.
pub const PART_RETRY_WAIT: Duration = Duration::from_secs(1);
/// Longest time between two steps that counts as waiting for nodes. Steps come several times as
/// often while the process runs.
pub const STEP_WAIT_MAX: Duration = Duration::from_millis(250);
/// Longest time that one step plays: while the process itself was stopped, nothing was played.
pub const STEP_MAX: Duration = Duration::from_secs(1);
