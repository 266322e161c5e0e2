//! The headline figures, and the benchmarks that measure them.

use crate::common::table::Target::{self, AtLeast, OursAtLeast, OursAtMost};

/// A part of another benchmark.
pub(crate) struct Part {
    pub(crate) name: &'static str,
    pub(crate) bench: &'static str,
    pub(crate) figures: &'static [Figure],
}

pub(crate) struct Figure {
    /// The beginning of its row in that benchmark's table.
    pub(crate) row: &'static str,
    pub(crate) aim: Target,
}

pub(crate) const PARTS: [Part; 7] = [
    Part {
        name: "upload",
        bench: "redundancy",
        figures: &[
            Figure { row: "a folder of", aim: AtLeast(0.8) },
            Figure { row: "upload of mkv", aim: AtLeast(0.8) },
            Figure { row: "upload of mp4", aim: AtLeast(1.0) },
            Figure { row: "upload until ready, one node", aim: OursAtLeast(48.0) },
            Figure { row: "vsctl download", aim: AtLeast(1.0) },
        ],
    },
    Part {
        name: "players",
        bench: "redundancy",
        figures: &[Figure { row: "start of the slowest", aim: OursAtMost(2_000.0) }],
    },
    Part {
        name: "http",
        bench: "store",
        figures: &[Figure { row: "GET 2 MiB", aim: AtLeast(0.45) }],
    },
    Part {
        name: "uncached",
        bench: "gateway",
        figures: &[Figure { row: "uncached pieces", aim: AtLeast(0.6) }],
    },
    Part {
        name: "1m",
        bench: "growth",
        figures: &[Figure { row: "repair after a lost node", aim: OursAtMost(6.0) }],
    },
    Part {
        name: "calls",
        bench: "cluster",
        figures: &[
            Figure { row: "linearizable reads of a leader", aim: AtLeast(0.9) },
            Figure { row: "edit, 256 bytes, 64 clients", aim: AtLeast(0.55) },
        ],
    },
    Part {
        name: "people",
        bench: "cluster",
        figures: &[Figure { row: "the first page of an account without", aim: OursAtMost(50.0) }],
    },
];
