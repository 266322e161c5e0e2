//! Test cases: a sequence of steps, generated from a seed, and the chunks that it uses.

use std::{collections::BTreeMap, sync::LazyLock};

use bytes::Bytes;
use proptest::prelude::*;

use crate::{
    storage::{
        chunk::ChunkKey,
        format::{BLOCK_BYTES, RECORD_HEADER_BYTES},
        op::{Put, WriteOp},
    },
    testing::disk,
};

/// Number of different chunks. Few enough that the same ones are used again.
pub(crate) const NAMES: u8 = 56;
/// Chunks from this number on have the same bytes as the first ones, but another asset.
pub(crate) const CONTENTS: u8 = 42;
/// A change of a chunk, by its number.
#[derive(Clone, Copy, Debug)]
pub(crate) enum ChunkChange {
    Put(u8),
    Delete(u8),
}

impl ChunkChange {
    pub(crate) fn name(self) -> u8 {
        match self {
            Self::Put(name) | Self::Delete(name) => name,
        }
    }

    pub(crate) fn op(self) -> WriteOp {
        match self {
            Self::Put(name) => put(name).clone().into(),
            Self::Delete(name) => WriteOp::Delete(key(name)),
        }
    }
}

/// A part of a compaction.
#[derive(Clone, Debug)]
pub(crate) struct CompactionStep {
    pub(crate) bytes: u64,
    /// Changes between reading and writing a batch.
    pub(crate) between: Vec<ChunkChange>,
    /// Tries to remove the superblock even if not everything was moved.
    pub(crate) retires_early: bool,
}

impl CompactionStep {
    /// The changes in between. Half of them are to chunks of the batch.
    pub(crate) fn aimed_at(&self, batch: &[WriteOp]) -> Vec<ChunkChange> {
        let aim = |name: u8| match batch.get(usize::from(name) / 2 % batch.len().max(1)) {
            Some(op) if name.is_multiple_of(2) => name_of(&op.key()),
            _ => name,
        };
        let aimed = self.between.iter().map(|change| match *change {
            ChunkChange::Put(name) => ChunkChange::Put(aim(name)),
            ChunkChange::Delete(name) => ChunkChange::Delete(aim(name)),
        });
        aimed.collect()
    }
}

#[derive(Clone, Debug)]
pub(crate) enum CaseStep {
    Write(Vec<ChunkChange>),
    /// Puts every chunk with a failed change again.
    PutAgain,
    /// Continues the current compaction by one batch, or plans one.
    Compact(CompactionStep),
    /// Compacts everything that is worth it. After that the power may be cut.
    CompactAll(Option<u64>),
    AbandonCompaction,
    Scrub,
    /// Restarts the process. Written data stays in the page cache.
    Restart {
        clean: bool,
    },
    /// Cuts the power.
    Reboot(u64),
    /// Kills the process. It is restarted, or the power is cut as well.
    Kill {
        during: KillPoint,
        after: usize,
        power: Option<u64>,
        /// The disk is full at the restart.
        full: bool,
    },
    /// Flips a bit.
    Flip {
        target: FlipTarget,
        platter_only: bool,
        seed: u64,
    },
    /// Makes some blocks unreadable.
    Unreadable(u64),
    Enospc(usize),
    FailSync(u32),
    FailRead(u32),
    FailWrite(u32),
    FailPunch(u32),
    /// Other files fill the disk up to this much free space.
    FillUp(u64),
    ReadOnly,
    /// Ends all faults.
    Heal,
}

#[derive(Clone, Copy, Debug)]
pub(crate) enum FlipTarget {
    /// The live record of a chunk.
    Chunk(u8),
    /// The footer of any superblock.
    Footer,
    Anywhere,
}

#[derive(Clone, Debug)]
pub(crate) enum KillPoint {
    Write(Vec<ChunkChange>),
    Compact(CompactionStep),
    /// A clean shutdown and restart.
    Restart,
}

/// Reproduced by its seed.
#[derive(Clone, Debug)]
pub(crate) struct Case {
    /// Size of the disk; `None` if it never gets full.
    pub(crate) total_bytes: Option<u64>,
    pub(crate) full_percent: u8,
    pub(crate) reserve_blocks: u64,
    pub(crate) can_allocate: bool,
    pub(crate) steps: Vec<CaseStep>,
}

pub(crate) fn change() -> impl Strategy<Value = ChunkChange> {
    prop_oneof![3 => (0..NAMES).prop_map(ChunkChange::Put), 2 => (0..NAMES).prop_map(ChunkChange::Delete)]
}

/// Puts, deletes, both, or many deletes.
pub(crate) fn changes() -> impl Strategy<Value = Vec<ChunkChange>> {
    let names = || prop::collection::vec(0..NAMES, 1..7);
    let many = |(first, count): (u8, u8)| {
        (first..NAMES.min(first + count)).map(ChunkChange::Delete).collect()
    };
    prop_oneof![
        1 => (0..NAMES, 8u8..40).prop_map(many),
        3 => names().prop_map(|names| names.into_iter().map(ChunkChange::Put).collect()),
        2 => names().prop_map(|names| names.into_iter().map(ChunkChange::Delete).collect()),
        2 => prop::collection::vec(change(), 1..7),
    ]
}

pub(crate) fn carry() -> impl Strategy<Value = CompactionStep> {
    let bytes = prop_oneof![1u64..30_000, Just(1 << 20)];
    let between = prop_oneof![2 => Just(vec![]), 1 => prop::collection::vec(change(), 1..4)];
    (bytes, between, prop::bool::weighted(0.2)).prop_map(|(bytes, between, hasty)| CompactionStep {
        bytes,
        between,
        retires_early: hasty,
    })
}

pub(crate) fn during() -> impl Strategy<Value = KillPoint> {
    prop_oneof![3 => changes().prop_map(KillPoint::Write), 2 => carry().prop_map(KillPoint::Compact), 1 => Just(KillPoint::Restart)]
}

pub(crate) fn step() -> impl Strategy<Value = CaseStep> {
    let seed = any::<u64>;
    let target = prop_oneof![
        2 => (0..NAMES).prop_map(FlipTarget::Chunk),
        1 => Just(FlipTarget::Footer),
        2 => Just(FlipTarget::Anywhere),
    ];
    let calls = prop_oneof![2 => 0usize..10, 1 => 0usize..60];
    let kill = (during(), calls, prop::option::of(seed()), prop::bool::weighted(0.4));
    let flip = (target, any::<bool>(), seed());

    prop_oneof![
        20 => changes().prop_map(CaseStep::Write),
        9 => carry().prop_map(CaseStep::Compact),
        4 => prop::option::of(seed()).prop_map(CaseStep::CompactAll),
        3 => Just(CaseStep::PutAgain),
        1 => Just(CaseStep::AbandonCompaction),
        1 => Just(CaseStep::Scrub),
        4 => any::<bool>().prop_map(|clean| CaseStep::Restart { clean }),
        4 => seed().prop_map(CaseStep::Reboot),
        5 => kill.prop_map(|(during, after, power, full)| CaseStep::Kill { during, after, power, full }),
        2 => flip.prop_map(|(target, platter_only, seed)| CaseStep::Flip { target, platter_only, seed }),
        1 => seed().prop_map(CaseStep::Unreadable),
        2 => (0usize..60_000).prop_map(CaseStep::Enospc),
        1 => (0u32..5).prop_map(CaseStep::FailSync),
        1 => (0u32..20).prop_map(CaseStep::FailRead),
        1 => (0u32..5).prop_map(CaseStep::FailWrite),
        1 => (0u32..3).prop_map(CaseStep::FailPunch),
        2 => prop_oneof![Just(0u64), 0u64..60_000].prop_map(CaseStep::FillUp),
        1 => Just(CaseStep::ReadOnly),
        3 => Just(CaseStep::Heal),
    ]
}

pub(crate) fn case() -> impl Strategy<Value = Case> {
    let total_bytes =
        prop_oneof![2 => Just(None), 1 => (250u64..800).prop_map(|kib| Some(kib << 10))];
    let full_percent = prop_oneof![Just(95), Just(100)];
    (
        total_bytes,
        full_percent,
        3u64..14,
        prop::bool::weighted(0.9),
        prop::collection::vec(step(), 1..50),
    )
        .prop_map(|(total_bytes, full_percent, reserve_blocks, can_allocate, steps)| Case {
            total_bytes,
            full_percent,
            reserve_blocks,
            can_allocate,
            steps,
        })
}

/// The chunk with this number: always the same, from one byte to several blocks long. Some contain
/// what looks like a record.
pub(crate) fn chunk(content: u8) -> Bytes {
    let length = [1, 100, 3_967, 3_968, 3_969, 9_000, 20_000][usize::from(content) % 7];
    let byte = |i: usize| if i % 512 < 4 && length > 1 { b"VSRC"[i % 512] } else { content };
    (0..length).map(byte).collect()
}

pub(crate) fn puts() -> &'static [Put] {
    static PUTS: LazyLock<Vec<Put>> = LazyLock::new(|| {
        let put = |name: u8| disk::put(u64::from(name / CONTENTS) + 1, chunk(name % CONTENTS));
        (0..NAMES).map(put).collect()
    });
    &PUTS
}

pub(crate) fn put(name: u8) -> &'static Put {
    &puts()[usize::from(name)]
}

pub(crate) fn key(name: u8) -> ChunkKey {
    put(name).key()
}

pub(crate) fn name_of(of: &ChunkKey) -> u8 {
    static NAMES_OF: LazyLock<BTreeMap<ChunkKey, u8>> =
        LazyLock::new(|| (0..NAMES).map(|name| (key(name), name)).collect());
    NAMES_OF[of]
}

pub(crate) fn blocks(name: u8) -> u64 {
    (RECORD_HEADER_BYTES as u64 + put(name).chunk.bytes().len() as u64).div_ceil(BLOCK_BYTES)
}
