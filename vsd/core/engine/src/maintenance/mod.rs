//! Maintenance of one chunk directory: schedules scrubbing and compaction, limits their rate and
//! reports progress.
//!
//! Invariants:
//! - Time is monotonic. The wall clock tells only the time of day, and how long the process was
//!   away: if it jumps, one scrub starts early or is delayed by that time.
//! - A paused job stays paused until it is resumed or started, also across restarts. A stopped job
//!   starts again when it is next due.
//! - Progress counts only what was done.

pub(crate) mod compact;
pub(crate) mod hours;
pub(crate) mod job;
pub(crate) mod new_chunks;
pub(crate) mod recheck;
pub(crate) mod scrub;
pub(crate) mod state;
pub(crate) mod worker;

pub use compact::{COMPACTION_COOLDOWN_MS, CompactionConfig, CompactionReport};
pub use hours::ScrubHours;
pub use job::{MaintenanceAction, RunState};
pub use scrub::{ChunkCursor, SCRUB_DEADLINE_MS, ScrubConfig, ScrubReport};
pub use state::{
    BURST_BYTES, COMPACTION_BATCH_BYTES, CompactionStatus, MaintenanceCheckpoint,
    MaintenanceConfig, MaintenanceState, ScrubCounters, ScrubStatus,
};
pub use worker::{MaintenanceEvent, MaintenanceHost, blocked_superblocks, run_maintenance};
