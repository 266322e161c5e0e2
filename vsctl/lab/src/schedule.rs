//! Plans which faults happen, where and for how long. The same seed gives the same plan.

use std::{fmt, time::Duration};

use clap::ValueEnum;
use vs_core::random::SplitMix64;

/// Most nodes with a fault at a time: three replicas and stripes of 3+2 survive the loss of two.
const FAULTY_NODES_MAX: usize = 2;
/// Memory that a fault takes, over all its nodes.
const MEMORY_BYTES: u64 = 512 << 20;

#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub(crate) enum FaultKind {
    /// Kill nodes, then restart them
    Crash,
    /// Freeze nodes, then resume them
    Freeze,
    /// Cut nodes off from the others
    Partition,
    /// Delay messages between nodes
    Latency,
    /// Drop packets between nodes
    Loss,
    /// Slow disks down
    SlowDisk,
    /// Make disks report that they are full
    FullDisk,
    /// Make disk reads fail
    ReadError,
    /// Simulate memory pressure
    Memory,
    /// Flip bits of stored chunks
    Corrupt,
}

impl fmt::Display for FaultKind {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(
            self.to_possible_value().as_ref().map_or("", clap::builder::PossibleValue::get_name),
        )
    }
}

/// How strong a fault is.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Severity {
    Plain,
    /// Only what the faulty nodes send is lost.
    OneWay,
    DelayMs(u32),
    LossPermille(u32),
    MemoryBytes(u64),
    /// Flips a bit in each of `count` chunks.
    Chunks {
        count: u32,
        seed: u64,
    },
}

/// One fault of a [`Schedule`].
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct PlannedFault {
    pub(crate) kind: FaultKind,
    /// Indexes in the list of nodes.
    pub(crate) targets: Vec<usize>,
    /// Replaces the first target by the current leader.
    pub(crate) targets_leader: bool,
    pub(crate) duration: Duration,
    pub(crate) severity: Severity,
}

impl PlannedFault {
    /// The severity, for people.
    pub(crate) fn describe(&self) -> String {
        match self.severity {
            Severity::Plain => String::new(),
            Severity::OneWay => "one way".to_owned(),
            Severity::DelayMs(ms) => format!("{ms} ms"),
            Severity::LossPermille(permille) => format!("{}.{} %", permille / 10, permille % 10),
            Severity::MemoryBytes(bytes) => format!("{} MiB", bytes >> 20),
            Severity::Chunks { count: 1, .. } => "1 bit".to_owned(),
            Severity::Chunks { count, .. } => format!("{count} bits"),
        }
    }
}

/// How many nodes may have a fault at a time: fewer than half, so that a quorum is left.
pub(crate) fn max_faulty_nodes(nodes: usize) -> usize {
    (nodes.saturating_sub(1) / 2).min(FAULTY_NODES_MAX)
}

/// An endless sequence of faults. Each kind comes once before any comes again.
#[derive(Clone, Debug)]
pub(crate) struct Schedule {
    random: Random,
    kinds: Vec<FaultKind>,
    /// Kinds that are left in this turn, the next one last.
    left: Vec<FaultKind>,
    nodes: usize,
}

impl Schedule {
    /// For a cluster of three nodes or more.
    pub(crate) fn new(seed: u64, kinds: &[FaultKind], nodes: usize) -> Self {
        Self {
            random: Random(SplitMix64::new(seed)),
            kinds: kinds.to_vec(),
            left: Vec::new(),
            nodes,
        }
    }
}

impl Iterator for Schedule {
    type Item = PlannedFault;

    fn next(&mut self) -> Option<PlannedFault> {
        if self.left.is_empty() {
            self.left = self.kinds.clone();
            self.random.shuffle(&mut self.left);
        }
        let kind = self.left.pop()?;

        // The order of these draws decides the plan of a seed, so it must not change.
        let random = &mut self.random;
        let mut targets: Vec<_> = (0..self.nodes).collect();
        random.shuffle(&mut targets);
        let targets_max = if kind == FaultKind::Corrupt { 1 } else { max_faulty_nodes(self.nodes) };
        let count = random.between(1, targets_max as u64);
        targets.truncate(usize::try_from(count).unwrap_or(1));
        let targets_leader = random.between(0, 1) == 1;
        let duration_ms = random.between(4_000, 7_000);

        let mut small = |from, to| u32::try_from(random.between(from, to)).unwrap_or(u32::MAX);
        let severity = match kind {
            FaultKind::Partition if small(0, 2) == 0 => Severity::OneWay,
            FaultKind::Latency => Severity::DelayMs(small(10, 150)),
            FaultKind::Loss => Severity::LossPermille(small(20, 200)),
            FaultKind::SlowDisk => Severity::DelayMs(small(20, 300)),
            FaultKind::Memory => Severity::MemoryBytes(MEMORY_BYTES / count.max(1)),
            FaultKind::Corrupt => Severity::Chunks { count: small(1, 5), seed: random.next() },
            _ => Severity::Plain,
        };

        Some(PlannedFault {
            kind,
            targets,
            targets_leader,
            duration: Duration::from_millis(duration_ms),
            severity,
        })
    }
}

/// The draws of a schedule: the same numbers for the same seed in every release.
#[derive(Clone, Debug)]
struct Random(SplitMix64);

impl Random {
    fn next(&mut self) -> u64 {
        self.0.next_u64()
    }

    fn between(&mut self, from: u64, to: u64) -> u64 {
        from + self.next() % (to.saturating_sub(from) + 1)
    }

    fn shuffle<T>(&mut self, items: &mut [T]) {
        for at in (1..items.len()).rev() {
            let other = usize::try_from(self.between(0, at as u64)).unwrap_or(at);
            items.swap(at, other);
        }
    }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use super::*;

    #[test]
    fn faults_never_exceed_tolerance_and_cover_every_kind() {
        let kinds = FaultKind::value_variants();
        for nodes in 3..=9 {
            let faults: Vec<_> = Schedule::new(7, kinds, nodes).take(500).collect();
            for fault in &faults {
                let targets: BTreeSet<_> = fault.targets.iter().collect();
                assert_eq!(targets.len(), fault.targets.len(), "{fault:?}");
                assert!(
                    !targets.is_empty() && targets.len() <= 2 && 2 * targets.len() < nodes,
                    "{fault:?}"
                );
                assert!(targets.iter().all(|target| **target < nodes), "{fault:?}");
                assert!(
                    fault.kind != FaultKind::Corrupt || targets.len() == 1,
                    "the other replicas stay intact"
                );
            }
            for turn in faults.chunks(kinds.len()) {
                let kinds_of_turn: BTreeSet<_> =
                    turn.iter().map(|fault| fault.kind.to_string()).collect();
                assert_eq!(kinds_of_turn.len(), kinds.len());
            }
            assert!(
                nodes < 5 || faults.iter().any(|fault| fault.targets.len() == 2),
                "as many as may be"
            );
            assert!(
                faults.iter().any(|fault| fault.targets_leader)
                    && faults.iter().any(|fault| !fault.targets_leader)
            );
        }
        assert_eq!([1, 2, 3, 4, 5, 16].map(max_faulty_nodes), [0, 0, 1, 1, 2, 2]);
    }

    #[test]
    fn same_seed_gives_same_schedule() {
        let faults =
            |seed| Schedule::new(seed, FaultKind::value_variants(), 5).take(50).collect::<Vec<_>>();
        assert_eq!(faults(1), faults(1));
        assert_ne!(faults(1), faults(2));
    }
}
