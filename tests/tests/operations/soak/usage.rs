//! What a node holds, and whether that keeps growing.

use std::{fs, os::unix::fs::MetadataExt, path::Path};

use vs_tests::Node;

const MB: u64 = 1_000_000;
/// By how much a figure may grow from the second quarter of a run to the last, beside its slack.
const GROWTH_PERCENT_MAX: u64 = 20;

#[derive(Clone, Copy, Debug)]
pub(super) struct Usage {
    memory_mb: u64,
    open_files: u64,
    threads: u64,
    state_mb: u64,
    /// The data directory without the metadata.
    disk_mb: u64,
}

/// A figure, its slack, and how it is read. The slack is what caches and pools come and go by.
type Resource = (&'static str, u64, fn(&Usage) -> u64);

const RESOURCES: [Resource; 5] = [
    ("memory in MB", 20, |usage| usage.memory_mb),
    ("open files", 15, |usage| usage.open_files),
    ("threads", 10, |usage| usage.threads),
    ("state database in MB", 20, |usage| usage.state_mb),
    ("other files in MB", 50, |usage| usage.disk_mb),
];

impl Usage {
    pub(super) fn of(node: &Node) -> Self {
        let process = Path::new("/proc").join(node.pid().to_string());
        let entries =
            |name| fs::read_dir(process.join(name)).expect("the node runs").count() as u64;

        // Pages of the program are left out, since they come and go with the memory of the machine.
        let status = fs::read_to_string(process.join("status")).expect("the node runs");
        let memory =
            status.lines().find_map(|line| line.strip_prefix("RssAnon:")).expect("it has memory");
        let memory_kib: u64 = memory.trim().trim_end_matches(" kB").parse().expect("a number");

        let data = node.data_dir();
        Self {
            memory_mb: memory_kib * 1_024 / MB,
            open_files: entries("fd"),
            threads: entries("task"),
            state_mb: allocated_bytes(&data.join("meta/state")) / MB,
            disk_mb: allocated_bytes(&data).saturating_sub(allocated_bytes(&data.join("meta")))
                / MB,
        }
    }
}

/// Files that vanish meanwhile count as empty.
fn allocated_bytes(path: &Path) -> u64 {
    const STAT_BLOCK_BYTES: u64 = 512;

    match fs::read_dir(path) {
        Ok(entries) => entries.flatten().map(|entry| allocated_bytes(&entry.path())).sum(),
        Err(_) => fs::metadata(path).map_or(0, |file| file.blocks() * STAT_BLOCK_BYTES),
    }
}

/// Prints the median of each figure in each quarter of the run. Returns the lines of those that grow.
pub(super) fn growing(node: usize, samples: &[Usage]) -> Vec<String> {
    let mut growing = Vec::new();
    for (name, slack, read) in RESOURCES {
        let medians = [0, 1, 2, 3].map(|quarter| {
            let range = quarter * samples.len() / 4..(quarter + 1) * samples.len() / 4;
            let mut values: Vec<_> = samples[range].iter().map(read).collect();
            values.sort_unstable();
            values.get(values.len() / 2).copied().unwrap_or(0)
        });

        let line = format!("node {node}, {name}, by quarter: {medians:?}");
        eprintln!("{line}");
        let [_, second, third, last] = medians;
        if last > third && last > second + second * GROWTH_PERCENT_MAX / 100 + slack {
            growing.push(line);
        }
    }
    growing
}

#[test]
fn a_leak_is_found_and_a_cache_that_fills_is_not() {
    let run = |memory_mb: fn(u64) -> u64| {
        let usage = |minute| Usage {
            memory_mb: memory_mb(minute),
            open_files: 9,
            threads: 9,
            state_mb: 1,
            disk_mb: 1,
        };
        growing(0, &Vec::from_iter((0..60).map(usage))).len()
    };

    assert_eq!(run(|minute| 100 + 2 * minute), 1);
    assert_eq!(run(|minute| 100 + 10 * minute.min(15)), 0);
}
