//! Metrics: sums as `vsd_…`, and for each directory `vsd_dir_…{dir="1"}`.

use std::{
    sync::atomic::{AtomicU64, Ordering::Relaxed},
    time::Duration,
};

use vs_core::id::DirId;
use vsd_base::metrics::{Histogram, Metrics, Value};
use vsd_core_engine::storage::{Disk, Stats};

use super::{
    directory::{Counters, Directory, LATENCY_BOUNDS_MS},
    store::ChunkStore,
};

/// A metric of each directory, and of the node as their sum.
struct DirMetric {
    name: &'static str,
    help: &'static str,
    of: fn(&Stats) -> u64,
}

const fn metric(name: &'static str, help: &'static str, of: fn(&Stats) -> u64) -> DirMetric {
    DirMetric { name, help, of }
}

const METRICS: &[DirMetric] = &[
    metric("chunks", "Chunks stored.", |stats| stats.chunks),
    metric("chunk_bytes", "Bytes of the chunks stored.", |stats| stats.chunk_bytes),
    metric("superblocks", "Superblock files.", |stats| stats.superblocks),
    metric(
        "superblocks_to_reencrypt",
        "Superblocks not encrypted with the current key.",
        |stats| stats.superblocks_to_reencrypt,
    ),
    metric("superblock_bytes", "Length of all superblock files, holes included.", |stats| {
        stats.file_bytes
    }),
    metric("quarantined_bytes", "Stored bytes found damaged.", |stats| stats.quarantined_bytes),
    metric("damaged_chunks", "Chunks found damaged and not repaired since.", |stats| stats.damaged),
    metric("tombstones", "Records of deleted chunks that are still needed.", |stats| {
        stats.tombstones
    }),
    metric("reserve_bytes", "Space reserved for deletes on a full disk.", |stats| {
        stats.reserve_bytes
    }),
    metric("corrupt_reads_total", "Reads that found a bad copy.", |stats| stats.corrupt_reads),
    metric("fsyncs_total", "Syncs of superblocks and their directory.", |stats| stats.fsyncs),
    metric("written_bytes_total", "Bytes written to superblocks.", |stats| stats.written_bytes),
    metric("deletes_total", "Chunks deleted.", |stats| stats.deletes),
    metric("punched_bytes_total", "Bytes freed by deletes and moves.", |stats| stats.punched_bytes),
    metric("moved_bytes_total", "Bytes copied by compaction.", |stats| stats.moved_bytes),
    metric("retired_superblocks_total", "Superblocks removed by compaction.", |stats| {
        stats.retired_superblocks
    }),
];

/// A counter's label, and where it is read from.
type OutcomeCounter = (&'static str, fn(&Counters) -> &AtomicU64);

const PUTS: &[OutcomeCounter] = &[
    ("created", |counters| &counters.puts_created),
    ("already_durable", |counters| &counters.puts_known),
    ("failed", |counters| &counters.puts_failed),
];
const GETS: &[OutcomeCounter] =
    &[("found", |counters| &counters.gets), ("failed", |counters| &counters.gets_failed)];
/// A counter's name, its help, and where it is read from.
type DirCounter = (&'static str, &'static str, fn(&Counters) -> &AtomicU64);
/// Counters without a sum for the node.
const DIR_COUNTERS: &[DirCounter] = &[
    ("puts_given_up_total", "PUTs redirected because the disk stalled.", |counters| {
        &counters.puts_given_up
    }),
    ("healed_chunks_total", "Damaged copies rewritten from another disk.", |counters| {
        &counters.healed
    }),
    ("stalls_total", "Disk timeouts.", |counters| &counters.stalls),
    ("groups_total", "Groups of changes that shared an fsync.", |counters| &counters.groups),
    ("grouped_total", "Changes committed in fsync groups.", |counters| &counters.grouped),
];

impl<D: Disk + 'static> ChunkStore<D> {
    /// Adds the metrics of the node's chunk directories to `to`.
    pub fn metrics(&self, to: &mut Metrics) {
        to.total(
            "sorted_chunks_total",
            "Chunks moved between fast and slow disks.",
            self.sorted_chunks.load(Relaxed),
        );
        let stats = self.stats();

        for metric in METRICS {
            let values = || stats.iter().map(|(dir, stats)| (*dir, (metric.of)(stats)));
            to.total(metric.name, metric.help, values().map(|(_, value)| value).sum());
            to.per_dir(metric.name, metric.help, values());
        }
        self.write_disk_metrics(to, &stats);
        self.write_call_metrics(to);
        self.write_latency_metrics(to);
    }

    fn write_disk_metrics(&self, to: &mut Metrics, stats: &[(DirId, Stats)]) {
        let writable =
            || stats.iter().map(|(dir, stats)| (*dir, u64::from(stats.read_only_reason.is_none())));
        let help = "1 while chunks can be stored.";
        to.total("writable", help, writable().map(|(_, one)| one).max().unwrap_or(0));
        to.per_dir("writable", "1 while the chunk directory is writable.", writable());

        let dirs = self.dirs();
        let slow = dirs.iter().map(|dir| (dir.id(), u64::from(dir.is_slow())));
        to.per_dir("slow", "1 while the disk is responding slowly.", slow);
        let queued = dirs.iter().map(|dir| (dir.id(), dir.queued() as u64));
        to.per_dir("queued", "Changes queued for the writer.", queued);
        to.total(
            "dirs_lost",
            "Chunk directories that are not in use.",
            dirs.unusable().len() as u64,
        );

        let spaces = || stats.iter().filter_map(|(dir, stats)| Some((*dir, stats.space?)));
        let (total, free) = self.space();
        to.total("disk_bytes", "Size of the file systems.", total);
        to.per_dir(
            "disk_bytes",
            "Size of the file system.",
            spaces().map(|(dir, space)| (dir, space.total)),
        );
        to.total("disk_free_bytes", "Free bytes of the file systems.", free);
        to.per_dir(
            "disk_free_bytes",
            "Free bytes of the file system.",
            spaces().map(|(dir, space)| (dir, space.free)),
        );
    }

    fn write_call_metrics(&self, to: &mut Metrics) {
        let dirs = self.dirs();
        let count =
            |dir: &Directory<D>, of: fn(&Counters) -> &AtomicU64| of(&dir.counters).load(Relaxed);
        for (name, help, outcomes) in [
            ("puts_total", "PUTs of chunks by outcome.", PUTS),
            ("gets_total", "Reads of chunks by outcome.", GETS),
        ] {
            for (outcome, of) in outcomes {
                to.by(
                    "outcome",
                    name,
                    help,
                    [(outcome, dirs.iter().map(|dir| count(dir, *of)).sum())],
                );
                for dir in dirs.iter() {
                    let labels =
                        vec![("dir", dir.id().0.to_string()), ("outcome", (*outcome).to_owned())];
                    to.push(&format!("dir_{name}"), help, labels, Value::Whole(count(dir, *of)));
                }
            }
        }
        to.by("outcome", "gets_total", "", [("absent", self.gets_absent.load(Relaxed))]);

        let read = || dirs.iter().map(|dir| (dir.id(), dir.counters.get_bytes.load(Relaxed)));
        let help = "Bytes of chunks read.";
        to.total("get_bytes_total", help, self.read_bytes());
        to.per_dir("get_bytes_total", help, read());

        for (name, help, of) in DIR_COUNTERS {
            to.per_dir(name, help, dirs.iter().map(|dir| (dir.id(), count(dir, *of))));
        }
    }

    fn write_latency_metrics(&self, to: &mut Metrics) {
        for dir in self.dirs().iter() {
            let histogram = &dir.counters.put_latency;
            let bounds = LATENCY_BOUNDS_MS
                .iter()
                .map(|ms| Duration::from_millis(*ms).as_secs_f64())
                .chain([f64::INFINITY]);
            let buckets =
                bounds.zip(histogram.buckets.iter().map(|bucket| bucket.load(Relaxed))).collect();
            let value = Value::Histogram(Histogram {
                sum: Duration::from_micros(histogram.total_us.load(Relaxed)).as_secs_f64(),
                buckets,
            });

            to.push(
                "dir_put_seconds",
                "Time from queuing a PUT to its response.",
                vec![("dir", dir.id().0.to_string())],
                value,
            );
        }
    }
}
