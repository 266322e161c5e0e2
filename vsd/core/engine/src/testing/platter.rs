//! The contents of the simulated disk: files with their cached and durable bytes, names, and
//! faults.

use std::{
    collections::{BTreeMap, BTreeSet},
    io,
    ops::Range,
};

use vs_core::random::SplitMix64;

const SECTOR_BYTES: usize = 512;
pub(super) const BLOCK_BYTES: usize = 4096;

/// Random numbers from a seed, so that a test can be repeated.
#[derive(Debug)]
pub struct SimRng(SplitMix64);

impl SimRng {
    #[must_use]
    pub fn new(seed: u64) -> Self {
        Self(SplitMix64::new(seed))
    }

    pub fn next_u64(&mut self) -> u64 {
        self.0.next_u64()
    }

    /// A number below `limit`, which must not be 0.
    pub fn below(&mut self, limit: usize) -> usize {
        usize::try_from(self.next_u64() % limit as u64).expect("below a usize")
    }

    /// Which unsynced changes survive: none, all, or each by chance.
    pub(super) fn survival(&mut self) -> impl FnMut() -> bool {
        let mode = self.below(4);
        move || match mode {
            0 => false,
            1 => true,
            _ => self.below(2) == 0,
        }
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum DiskCall {
    List,
    Create,
    Open,
    Remove,
    SyncDir,
    Size,
    Allocated,
    Read,
    Write,
    Punch,
    Allocate,
    Truncate,
    Forget,
    Sync,
    Space,
}

/// Most faults occur once. A power cut ends all.
#[derive(Clone, Debug, Default)]
pub struct Faults {
    /// After this many bytes of new blocks, one write or allocation fails with ENOSPC, partly done.
    pub enospc_after: Option<usize>,
    /// After this many bytes of new blocks, nothing more fits, until the fault ends.
    pub enospc_for_good_after: Option<usize>,
    /// This many syncs succeed before one fails.
    pub sync_fails_after: Option<u32>,
    /// This many reads succeed before one fails.
    pub read_fails_after: Option<u32>,
    /// Every read fails with this error, until the fault ends.
    pub read_errno: Option<i32>,
    /// This many writes succeed before one fails with EIO, partly done.
    pub write_fails_after: Option<u32>,
    /// This many punches succeed before one fails.
    pub punch_fails_after: Option<u32>,
    /// After this many calls the process is killed: the last one may be partly done, and later ones
    /// do nothing.
    pub killed_after: Option<usize>,
}

#[derive(Debug, Default)]
pub(super) struct Inode {
    pub(super) cached: Vec<u8>,
    pub(super) durable: Vec<u8>,
    /// Writes and punches since the last sync: offset and bytes.
    pub(super) pending: Vec<(usize, Vec<u8>)>,
    /// The blocks of the file now, and after the last sync.
    pub(super) blocks: BTreeSet<usize>,
    pub(super) durable_blocks: BTreeSet<usize>,
    /// The synced length.
    pub(super) synced_to: usize,
    /// Where bits were flipped.
    pub(super) flipped: BTreeSet<usize>,
    /// Ranges whose punch failed.
    pub(super) failed_punches: Vec<Range<usize>>,
    pub(super) unreadable: Vec<Range<usize>>,
}

#[derive(Debug)]
pub(super) struct SimDiskState {
    pub(super) inodes: BTreeMap<u64, Inode>,
    pub(super) names: BTreeMap<String, u64>,
    pub(super) durable_names: BTreeMap<String, u64>,
    /// Names created or removed since the last sync of the directory.
    pub(super) dirty_names: BTreeSet<String>,
    pub(super) next_inode: u64,
    pub(super) faults: Faults,
    /// Decides what a failed call has done.
    pub(super) rng: SimRng,
    pub(super) total_bytes: u64,
    /// Bytes of other files on the disk.
    pub(super) foreign_bytes: u64,
    pub(super) read_only: bool,
    pub(super) cannot_allocate: bool,
    pub(super) stalled: BTreeSet<DiskCall>,
    /// Calls that hang.
    pub(super) waiting: usize,
    pub(super) calls: usize,
}

impl SimDiskState {
    pub(super) fn add(&mut self, inode: Inode) -> u64 {
        let number = self.next_inode;
        self.next_inode += 1;
        self.inodes.insert(number, inode);
        number
    }

    pub(super) fn inode(&mut self, file: u64) -> &mut Inode {
        self.inodes.get_mut(&file).expect("files are not kept open over a power cut")
    }

    pub(super) fn named(&mut self, name: &str) -> &mut Inode {
        self.inode(*self.names.get(name).expect("a file has this name"))
    }

    pub(super) fn used_bytes(&self) -> u64 {
        let blocks: usize = self.names.values().map(|inode| self.inodes[inode].blocks.len()).sum();
        (blocks * BLOCK_BYTES) as u64
    }

    pub(super) fn free_bytes(&self) -> u64 {
        self.total_bytes.saturating_sub(self.used_bytes()).saturating_sub(self.foreign_bytes)
    }

    /// Decides which unsynced names survive a power cut.
    pub(super) fn reboot_names(&mut self, survives: &mut impl FnMut() -> bool) {
        let Self { names, durable_names, .. } = self;
        let known: BTreeSet<String> = names.keys().chain(durable_names.keys()).cloned().collect();
        for name in known {
            if names.get(&name) != durable_names.get(&name) && survives() {
                match names.get(&name) {
                    Some(inode) => durable_names.insert(name, *inode),
                    None => durable_names.remove(&name),
                };
            }
        }
        names.clone_from(durable_names);
    }

    /// Allocates the blocks for a range of a file. Returns how many of its bytes have blocks now.
    pub(super) fn take_blocks(&mut self, file: u64, offset: usize, bytes: usize) -> usize {
        let mut free_blocks = self.free_bytes() / BLOCK_BYTES as u64;
        let Faults { enospc_after, enospc_for_good_after, .. } = &mut self.faults;
        let inode = self.inodes.get_mut(&file).expect("files are not kept open over a power cut");

        let end = offset + bytes;
        let mut taken = offset;
        for block in blocks_of(offset, end) {
            let piece = end.min((block + 1) * BLOCK_BYTES) - taken;
            if !inode.blocks.contains(&block) {
                let allowed =
                    enospc_after.unwrap_or(piece).min(enospc_for_good_after.unwrap_or(piece));
                let fits = if free_blocks == 0 { 0 } else { piece.min(allowed) };
                if let Some(left) = enospc_for_good_after {
                    *left -= fits;
                }
                *enospc_after =
                    if allowed >= piece { enospc_after.map(|left| left - fits) } else { None };

                if fits > 0 {
                    inode.blocks.insert(block);
                    free_blocks -= 1;
                }
                if fits < piece {
                    return taken + fits - offset;
                }
            }
            taken += piece;
        }
        bytes
    }

    /// How much of a write is done, if it fails.
    pub(super) fn torn(&mut self, bytes: usize) -> Option<usize> {
        let killed = self.faults.killed_after == Some(0) && self.rng.below(2) == 0;
        (fault_fires(&mut self.faults.write_fails_after) || killed)
            .then(|| self.rng.below(bytes.max(1)))
    }
}

/// Counts down to a fault that occurs once.
pub(super) fn fault_fires(after: &mut Option<u32>) -> bool {
    let now = *after == Some(0);
    *after = after.and_then(|more| more.checked_sub(1));
    now
}

pub(super) fn injected() -> io::Error {
    io::Error::other("injected")
}

impl Inode {
    pub(super) fn write(&mut self, offset: usize, bytes: Vec<u8>) {
        patch(&mut self.cached, offset, &bytes);
        self.pending.push((offset, bytes));
    }

    /// Makes the surviving sectors of a write durable.
    pub(super) fn keep(
        &mut self,
        offset: usize,
        bytes: &[u8],
        survives: &mut impl FnMut() -> bool,
    ) {
        let mut at = 0;
        while at < bytes.len() {
            let end = bytes
                .len()
                .min((offset + at) / SECTOR_BYTES * SECTOR_BYTES + SECTOR_BYTES - offset);
            if survives() {
                patch(&mut self.durable, offset + at, &bytes[at..end]);
            }
            at = end;
        }
    }

    /// Decides which unsynced data survives a power cut.
    pub(super) fn reboot(&mut self, survives: &mut impl FnMut() -> bool) {
        for (offset, bytes) in std::mem::take(&mut self.pending) {
            self.keep(offset, &bytes, survives);
        }
        for block in &self.blocks ^ &self.durable_blocks {
            if self.has_data(block) || survives() {
                self.durable_blocks.insert(block);
            } else {
                self.durable_blocks.remove(&block);
            }
        }
        self.blocks.clone_from(&self.durable_blocks);
        self.cached.clone_from(&self.durable);
    }

    pub(super) fn free(&mut self, block: usize) {
        for bytes in [&mut self.cached, &mut self.durable] {
            let end = bytes.len().min((block + 1) * BLOCK_BYTES);
            if let Some(bytes) = bytes.get_mut(block * BLOCK_BYTES..end) {
                bytes.fill(0);
            }
        }
        self.blocks.remove(&block);
        self.durable_blocks.remove(&block);
    }

    pub(super) fn has_data(&self, block: usize) -> bool {
        let end = self.durable.len().min((block + 1) * BLOCK_BYTES);
        self.durable
            .get(block * BLOCK_BYTES..end)
            .is_some_and(|bytes| bytes.iter().any(|byte| *byte != 0))
    }

    /// Synced bytes must not change, except zeros of a hole and bytes that were given up.
    pub(super) fn assert_no_overwrite(&self, offset: usize, bytes: &[u8]) {
        let end = (offset + bytes.len()).min(self.synced_to);
        for at in offset..end {
            let old = self.cached[at];
            let free = old == 0
                || self.flipped.contains(&at)
                || self.failed_punches.iter().any(|range| range.contains(&at));
            assert!(free || old == bytes[at - offset], "synced byte {at} was overwritten");
        }
    }
}

pub(super) fn patch(file: &mut Vec<u8>, offset: usize, bytes: &[u8]) {
    if file.len() < offset + bytes.len() {
        file.resize(offset + bytes.len(), 0);
    }
    file[offset..offset + bytes.len()].copy_from_slice(bytes);
}

/// The blocks with bytes from `start` to `end`.
pub(super) fn blocks_of(start: usize, end: usize) -> Range<usize> {
    if start < end { start / BLOCK_BYTES..end.div_ceil(BLOCK_BYTES) } else { 0..0 }
}

/// The blocks that are completely between `start` and `end`.
pub(super) fn blocks_within(start: usize, end: usize) -> Range<usize> {
    start.div_ceil(BLOCK_BYTES)..end / BLOCK_BYTES
}
