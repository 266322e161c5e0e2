//! The daemon's long waits, in one value. Every real node runs with [`Timing::STANDARD`]. Tests
//! with real processes would spend most of their time in these waits, so they use
//! [`Timing::SHORT`].
//!
//! No promise about data depends on these values. They decide only how soon something is noticed or
//! tried again.

use std::time::Duration;

/// How long the daemon waits before it judges a node, looks at the library again, or repeats what
/// has failed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Timing {
    /// How long a node is silent before it is down. A new leader judges nobody for as long.
    pub down_after: Duration,

    /// For how long after a command the leader still ticks every second.
    pub idle_after: Duration,
    /// The time between two ticks after that, unless a deadline comes first.
    pub idle_tick: Duration,
    /// How long after a node has come up the leader compares the replicas of the metadata.
    pub replica_check: Duration,

    /// The pause between two surveys of all assets, as a multiple of the duration of one.
    pub full_survey_factor: u32,
    /// The shortest pause after a repair pass that found nothing to do.
    pub repair_idle: Duration,
    /// The shortest pause after a repair pass that could not do everything.
    pub repair_retry: Duration,
    /// How long repair sends no chunks to a node that has refused one for lack of space.
    pub full_node_backoff: Duration,
    /// The pause after the log has rejected a step of a drain or a removal. The cause seldom clears
    /// soon, and every such proposal contains a layout.
    pub node_job_retry: Duration,

    /// The shortest pause between two searches for assets whose redundancy scheme should change.
    pub migration_scan: Duration,
    /// How long a failed change of scheme waits. All other assets get their turn first.
    pub migration_retry: Duration,

    /// How long garbage collection may take after its delays, until disk usage shows the effect of
    /// a layout.
    pub gc_allowance: Duration,
    /// How long the planner of layouts keeps its count of the bytes of each scheme.
    pub scheme_bytes_ttl: Duration,

    /// How often a node looks for unfinished uploads and leftover spool files.
    pub spool_scan: Duration,
    /// The pause after an encoding has failed.
    pub encode_retry: Duration,
    /// The first pause before a video is probed again whose probe has failed.
    pub probe_retry: Duration,
    /// The shortest pause between two searches for videos without a thumbnail.
    pub thumbnail_scan: Duration,
    /// For how long a move repeats a request to a tier, before it gives way to other work.
    pub tier_retry_timeout: Duration,
    /// How often the leader looks whether a tier that works still does.
    pub tier_watch: Duration,
    /// The shortest time between two snapshots in a tier.
    pub tier_snapshot: Duration,
    /// How often chunks move between the fast and the slow disks of a node.
    pub disk_sorting: Duration,
    /// How often the leader looks for problems, while somebody is notified of them.
    pub problem_check: Duration,
    /// How often a heartbeat address is called.
    pub heartbeat_call: Duration,
    /// How long after a purge its words are erased. Sinks get its events meanwhile, and later purges share the work.
    pub erasure_delay: Duration,
    /// How often a node looks for files that are due to leave the trash.
    pub file_upkeep: Duration,
}

impl Timing {
    pub const STANDARD: Self = Self {
        down_after: Duration::from_secs(10),
        idle_after: Duration::from_secs(30),
        idle_tick: Duration::from_secs(300),
        replica_check: Duration::from_secs(60),
        full_survey_factor: 1_000,
        repair_idle: Duration::from_secs(10),
        repair_retry: Duration::from_secs(2),
        full_node_backoff: Duration::from_secs(60),
        node_job_retry: Duration::from_secs(30),
        migration_scan: Duration::from_secs(5),
        migration_retry: Duration::from_secs(60),
        gc_allowance: Duration::from_secs(30),
        scheme_bytes_ttl: Duration::from_secs(60),
        spool_scan: Duration::from_secs(30),
        encode_retry: Duration::from_secs(5),
        probe_retry: Duration::from_secs(3_600),
        thumbnail_scan: Duration::from_secs(3),
        tier_retry_timeout: Duration::from_secs(300),
        // Backblaze answers 2,500 reads a day for free.
        tier_watch: Duration::from_secs(60),
        tier_snapshot: Duration::from_secs(600),
        disk_sorting: Duration::from_secs(10),
        problem_check: Duration::from_secs(30),
        heartbeat_call: Duration::from_secs(300),
        erasure_delay: Duration::from_hours(4),
        file_upkeep: Duration::from_secs(300),
    };

    /// `down_after` stays well above the time after which a node is suspect: a busy machine must
    /// not look dead.
    pub const SHORT: Self = Self {
        down_after: Duration::from_secs(5),
        idle_after: Duration::from_secs(8),
        idle_tick: Duration::from_secs(10),
        replica_check: Duration::from_secs(5),
        full_survey_factor: 20,
        repair_idle: Duration::from_secs(2),
        repair_retry: Duration::from_millis(500),
        full_node_backoff: Duration::from_secs(6),
        node_job_retry: Duration::from_secs(3),
        migration_scan: Duration::from_millis(500),
        migration_retry: Duration::from_secs(6),
        gc_allowance: Duration::from_secs(6),
        scheme_bytes_ttl: Duration::from_secs(6),
        spool_scan: Duration::from_secs(3),
        encode_retry: Duration::from_millis(500),
        probe_retry: Duration::from_secs(3),
        // Tests upload thousands of videos that nobody looks at. They get thumbnails on demand.
        thumbnail_scan: Duration::from_secs(3_600),
        tier_retry_timeout: Duration::from_secs(4),
        tier_watch: Duration::from_secs(1),
        tier_snapshot: Duration::from_secs(2),
        disk_sorting: Duration::from_millis(500),
        problem_check: Duration::from_millis(500),
        heartbeat_call: Duration::from_secs(1),
        // Tests read the events of purges, and the log.
        erasure_delay: Duration::from_hours(4),
        file_upkeep: Duration::from_secs(3),
    };
}
