//! A case: everything that a seed decides in advance ([`draw`](crate::draw)).
//!
//! Faults and user actions are lists. Shrinking a case removes some of them.

use std::time::Duration;

use vs_core::mutant::Mutant;
use vsd_core_state::meta::table::SettingName;

use crate::net::NetConditions;

/// The cluster of a case.
#[derive(Clone, Debug)]
pub struct Shape {
    pub machines: usize,
    pub zones: usize,
    pub drives: usize,
    /// Whether each node keeps two copies. Its disks then have unequal sizes.
    pub is_mirrored: bool,
    /// Whether the cluster has to recover without larger disks or more machines.
    pub is_crowded: bool,
    pub disk_bytes: u64,
    pub superblock_bytes: u64,
    pub reserve_bytes: u64,
    /// The rate of compaction. Slow, so that much can happen during it.
    pub compact_bytes_per_s: u64,
    pub net_conditions: NetConditions,
    /// The longest delay before a node applies a committed entry.
    pub apply_pace: Duration,
    /// Records per housekeeping step.
    pub step_records: u32,
    pub settings: Vec<(SettingName, u64)>,
    /// How long faults occur.
    pub length: Duration,
}

/// Faults. Numbers select a victim among those that exist at the time.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Fault {
    Crash {
        node: u64,
        down: Duration,
    },
    PowerCut {
        node: u64,
        down: Duration,
    },
    Freeze {
        node: u64,
        frozen: Duration,
    },
    /// Splits the machines in two groups by the bits of a number.
    Partition {
        sides: u64,
        lasts: Duration,
    },
    /// Messages from one machine to another are lost.
    Deaf {
        from: u64,
        to: u64,
        lasts: Duration,
    },
    SlowNode {
        node: u64,
        by_ms: u64,
        lasts: Duration,
    },
    SlowDisk {
        node: u64,
        by_ms: u64,
        lasts: Duration,
    },
    NetConditions {
        lost_permille: u64,
        doubled_permille: u64,
        late_permille: u64,
        lasts: Duration,
    },
    LogStall {
        lasts: Duration,
    },
    ApplyStall {
        node: u64,
        by_ms: u64,
        lasts: Duration,
    },
    LeaderFalls,
    SyncFails {
        node: u64,
        after: u64,
    },
    WriteFails {
        node: u64,
        after: u64,
    },
    ReadFails {
        node: u64,
        lasts: Duration,
    },
    DiskFull {
        node: u64,
        lasts: Duration,
    },
    ReadOnly {
        node: u64,
        lasts: Duration,
    },
    BitRot {
        node: u64,
        copy: u64,
    },
    LoseDisk {
        node: u64,
    },
    LoseMachine {
        node: u64,
    },
    /// A node of a mirror restarts without a disk, which returns later.
    DiskAway {
        node: u64,
        lasts: Duration,
    },
    /// A node of a mirror restarts to empty a disk.
    DrainDisk {
        node: u64,
    },
    /// Forward or back.
    ClockJump {
        node: u64,
        days: i64,
    },
}

impl Fault {
    fn victim(&mut self) -> Option<&mut u64> {
        match self {
            Self::Crash { node, .. }
            | Self::PowerCut { node, .. }
            | Self::Freeze { node, .. }
            | Self::Deaf { from: node, .. }
            | Self::SlowNode { node, .. }
            | Self::SlowDisk { node, .. }
            | Self::ApplyStall { node, .. }
            | Self::SyncFails { node, .. }
            | Self::WriteFails { node, .. }
            | Self::ReadFails { node, .. }
            | Self::DiskFull { node, .. }
            | Self::ReadOnly { node, .. }
            | Self::BitRot { node, .. }
            | Self::LoseDisk { node }
            | Self::LoseMachine { node }
            | Self::DiskAway { node, .. }
            | Self::DrainDisk { node }
            | Self::ClockJump { node, .. } => Some(node),
            Self::Partition { .. }
            | Self::NetConditions { .. }
            | Self::LogStall { .. }
            | Self::LeaderFalls => None,
        }
    }

    /// Sets the fault's victim, if this kind of fault has one.
    #[must_use]
    pub fn aimed_at(mut self, number: u64) -> Self {
        if let Some(victim) = self.victim() {
            *victim = number;
        }
        self
    }
}

/// Moments at which a fault is especially dangerous.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Moment {
    UploadTaken,
    OriginalStored,
    PartPut,
    Committed,
    VersionBegun,
    Placed,
    LayoutSet,
}

pub(crate) const MOMENTS: &[Moment] = &[
    Moment::UploadTaken,
    Moment::OriginalStored,
    Moment::PartPut,
    Moment::Committed,
    Moment::VersionBegun,
    Moment::Placed,
    Moment::LayoutSet,
];

/// When a fault occurs: at a time, or just after the next such moment after that time.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Trigger {
    pub at: Duration,
    pub on: Option<Moment>,
    pub fault: Fault,
}

/// What users and operators do.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Act {
    Upload { file: u64, node: u64, redundancy: u64 },
    Read { video: u64, node: u64 },
    Play { video: u64, node: u64 },
    Trash { video: u64 },
    Restore { video: u64 },
    Purge { video: u64 },
    SetRedundancy { video: u64, redundancy: u64 },
    Views { video: u64, count: u64 },
    AddMachine { zone: u64 },
    Drain { node: u64 },
    Undrain { node: u64 },
    Remove { node: u64 },
    SetWeight { node: u64, milli: u64 },
    Set { setting: u64, value: u64 },
    Job { job: u64, action: u64 },
    StopMoves,
    StartMoves,
    Scrub { node: u64 },
    Compact { node: u64 },
    SetDeriving { is_on: bool },
    RemoveAudio { video: u64 },
    MoveToTier { video: u64 },
    ScrubTier,
    Stream { takes: u64 },
    ShrinkDisks { chunks_percent: u64, used_percent: u64 },
    UseStripes,
    ExpectStripes,
    LoseForGood { node: u64 },
}

#[derive(Clone, Debug)]
pub struct Case {
    pub seed: u64,
    pub shape: Shape,
    pub faults: Vec<Trigger>,
    pub acts: Vec<(Duration, Act)>,
    /// The injected bug.
    pub mutant: Option<Mutant>,
}

impl Case {
    /// The command that reproduces the case.
    #[must_use]
    pub fn command(&self) -> String {
        match self.mutant {
            Some(mutant) => {
                format!(".dev/mutants.sh sim --seed {} --trace --mutant {mutant:?}", self.seed)
            }
            None => format!("cargo sim --seed {} --trace", self.seed),
        }
    }
}
