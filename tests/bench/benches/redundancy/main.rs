//! Benchmarks redundancy: erasure coding, space overhead, uploads, balance, repair during playback,
//! rebalancing, space reclamation and tiers.
//!
//! As in `benches/store`, ours and the peer alternate, and the result is the median ratio. It uses
//! real videos and the real `vsd serve`, `vsctl` and `vsplay`.

#[path = "../common/mod.rs"]
mod common;

mod balance;
mod coding;
mod distance;
mod isal;
mod links;
mod media;
mod moves;
mod nodes;
mod outage;
mod players;
mod reader;
mod reclaimed;
mod repair;
mod seaweedfs;
mod security;
mod space;
mod syncs;
mod tier;
mod upload;

use std::{path::Path, process::ExitCode};

use tokio::runtime::Runtime;

use crate::common::{BenchResult, Options, table::Table};

/// Bytes of an ordinary chunk.
const CHUNK_BYTES: usize = vs_core::limit::CHUNK_BYTES_MAX;

/// The size of a run.
#[derive(Clone, Copy, Debug)]
struct Effort {
    /// Rounds of the parts that need no cluster.
    rounds: usize,
    /// How long a round of coding takes.
    coding_s: f64,
    /// Upload rounds.
    uploads: usize,
    /// Length of a large video, at 20 Mbit/s.
    large_video_s: u32,
    /// Divides the length of the videos in the space benchmark.
    video_divisor: u32,
    /// Rounds of repair and node addition (each in a new cluster), and of demotion and purge.
    repairs: usize,
    /// Large videos that are repaired or moved.
    library_videos: usize,
    /// Duration of baseline reads before a node fails or joins.
    baseline_s: u32,
    /// Length of the video that is watched.
    watched_s: u32,
}

const FULL: Effort = Effort {
    rounds: 7,
    coding_s: 0.4,
    uploads: 5,
    large_video_s: 40,
    video_divisor: 1,
    repairs: 3,
    library_videos: 3,
    baseline_s: 20,
    watched_s: 80,
};
const QUICK: Effort = Effort {
    rounds: 2,
    coding_s: 0.05,
    uploads: 1,
    large_video_s: 4,
    video_divisor: 10,
    repairs: 1,
    library_videos: 3,
    baseline_s: 3,
    watched_s: 30,
};

/// State shared by all parts of the benchmark.
struct BenchContext<'a> {
    table: Table,
    runtime: &'a Runtime,
    root: &'a Path,
    effort: Effort,
}

type Part = fn(&mut BenchContext<'_>) -> BenchResult<()>;

const PARTS: [(&str, Part); 13] = [
    ("coding", coding::measure),
    ("balance", balance::measure),
    ("space", space::measure),
    ("outage", outage::measure),
    ("upload", upload::measure),
    ("links", links::measure),
    ("syncs", syncs::measure),
    ("players", players::measure),
    ("media", media::measure),
    ("repair", repair::measure),
    ("moves", moves::measure),
    ("security", security::measure),
    ("tier", tier::measure),
];

fn main() -> ExitCode {
    let names = PARTS.map(|(name, _)| name);
    common::exit(Options::parse(&common::args(), &names).and_then(|options| measure(&options)))
}

fn measure(options: &Options) -> BenchResult<()> {
    let root = common::scratch()?;
    let runtime = Runtime::new()?;
    let effort = if options.is_quick { QUICK } else { FULL };
    let mut lab = BenchContext {
        table: Table::new(options.is_quick),
        runtime: &runtime,
        root: root.path(),
        effort,
    };
    for (_, measure) in PARTS.iter().filter(|(name, _)| options.wants(name)) {
        measure(&mut lab)?;
    }
    lab.table.close(options.json.as_deref())
}
