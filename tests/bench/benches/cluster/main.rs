//! Benchmarks the metadata cluster against etcd: `make bench BENCH=cluster`.
//!
//! Three `vsd serve` and three `etcd` run with default settings on loopback and one disk. They
//! alternate under the same load: each client has its own connection and one call in flight. The
//! result is the median ratio over the rounds. `--quick` is a smoke test of a minute or two.
//! `--json FILE` saves the results. Name parts (`calls`, `parts`, `death`, `library`, `journal`,
//! `mirror`, `people`, `timeline`, `apps`, `console`, `events`, `search`) to run only those. The last two
//! install RabbitMQ and OpenSearch.
//!
//! # Compared operations
//!
//! An etcd put makes one 256-byte entry durable on a quorum. It is compared with:
//! - `edit`: `Meta.EditVideo` of a 256-byte description, one video per client. This is the smallest
//!   public write with a value. It does a linearizable read first, and answers with the whole
//!   video.
//! - `commit`: the same command forwarded to the leader. This is one entry and no read, exactly
//!   like a put. The difference to `edit` is the cost of these.
//!
//! Linearizable reads compare `GetVideo` with a range of one 256-byte key; the `GetVideo` response
//! is about four times larger. Neither side uses client sessions, since etcd does not deduplicate
//! puts.
//!
//! # Failover
//!
//! One continuous writer measures the outage. It connects to the leader just before the signal. For
//! vsd it is `vs_client::Session`, as in the tools. For etcd it also tries the next member after
//! 250 ms and takes the first response, because a put forwarded to the dead leader takes seven
//! seconds to time out.

#[path = "../common/mod.rs"]
mod common;

mod apps;
mod browsing;
mod calls;
mod console;
mod dialogue;
mod etcd;
mod events;
mod failover;
mod journal;
mod library;
mod load;
mod many_nodes;
mod mirror;
mod parts;
mod people;
mod search;
mod timeline;
mod videos;
mod vsd;

use std::{path::Path, process::ExitCode};

use tokio::runtime::Runtime;

use crate::{
    common::{
        BenchResult, Options,
        table::{Table, print_line},
    },
    etcd::Etcd,
    vsd::Vsd,
};

/// The size of a run.
#[derive(Clone, Copy, Debug)]
struct Effort {
    rounds: usize,
    /// How long a round of calls takes.
    seconds: f64,
    /// Leader kills: vsd, etcd.
    kills: (usize, usize),
    /// Graceful leader stops per cluster.
    stops: usize,
    /// Videos in the large library.
    videos: u64,
    /// The numbers of clients that write at a time.
    writers: &'static [usize],
}

const FULL: Effort = Effort {
    rounds: 7,
    seconds: 3.0,
    kills: (50, 10),
    stops: 10,
    videos: 100_000,
    writers: &[1, 16, 64],
};
const QUICK: Effort =
    Effort { rounds: 1, seconds: 0.3, kills: (2, 1), stops: 1, videos: 4_000, ..FULL };
const HEADLINE: Effort = Effort { rounds: 5, seconds: 2.0, writers: &[64], ..FULL };

/// State shared by all parts of the benchmark.
struct BenchContext<'a> {
    table: Table,
    runtime: &'a Runtime,
    root: &'a Path,
    effort: Effort,
}

const PARTS: [&str; 12] = [
    "calls", "parts", "death", "library", "journal", "mirror", "people", "timeline", "apps",
    "console", "events", "search",
];

fn main() -> ExitCode {
    common::exit(Options::parse(&common::args(), &PARTS).and_then(|options| measure(&options)))
}

fn measure(options: &Options) -> BenchResult<()> {
    let root = common::scratch()?;
    let runtime = Runtime::new()?;
    let effort = if options.is_quick {
        QUICK
    } else if options.is_headline {
        HEADLINE
    } else {
        FULL
    };
    let mut lab = BenchContext {
        table: Table::new(options.is_quick),
        runtime: &runtime,
        root: root.path(),
        effort,
    };
    if PARTS[..3].iter().any(|part| options.wants(part)) {
        compare_with_etcd(&mut lab, options)?;
    }
    if options.wants("events") {
        events::measure(&mut lab)?;
    }
    if options.wants("apps") {
        apps::measure(&mut lab)?;
    }
    if options.wants("console") {
        console::measure(&mut lab)?;
    }
    if options.wants("journal") {
        journal::measure(&mut lab)?;
    }
    if options.wants("mirror") {
        mirror::measure(&mut lab)?;
    }
    if options.wants("people") {
        people::measure(&mut lab)?;
    }
    if options.wants("timeline") {
        timeline::measure(&mut lab)?;
    }
    for videos in [effort.videos / 10, effort.videos] {
        if options.wants("library") {
            library::measure(&mut lab, videos)?;
        }
        if options.wants("search") {
            search::measure(&mut lab, videos)?;
        }
    }
    lab.table.close(options.json.as_deref())
}

/// Runs the comparisons with etcd. Both clusters stay up throughout.
fn compare_with_etcd(lab: &mut BenchContext<'_>, options: &Options) -> BenchResult<()> {
    let mut vsd = Vsd::start(lab, "vsd")?;
    let mut etcd = match Etcd::start(lab) {
        Ok(etcd) => Some(etcd),
        Err(why) => {
            print_line(&format!("etcd is not available for comparison: {why}"));
            None
        }
    };
    if options.wants("calls") {
        calls::measure(lab, &vsd, etcd.as_ref())?;
    }
    if options.wants("parts") {
        parts::measure(lab, &vsd, etcd.as_ref())?;
    }
    if options.wants("death") {
        failover::measure(lab, &mut vsd, etcd.as_mut())?;
    }
    Ok(())
}
