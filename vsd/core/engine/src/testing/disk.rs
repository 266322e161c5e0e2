//! `SimDisk`, a simulated disk in memory that loses unsynced data in every permitted way.
//!
//! - A power cut keeps any subset of the 512-byte sectors written or freed since the last sync, of
//!   the names created or removed since the last sync of the directory, and of the allocated
//!   blocks.
//! - After a failed sync of a file, any part of its data is durable, and the next sync does not
//!   write the rest, as on Linux. All of it is readable until the cache is dropped. A failed sync
//!   of a directory loses nothing.
//! - A failed write has written a part.
//! - Space is counted in blocks of 4 KiB, without holes. A removed file frees its blocks at once.
//!   Writing to allocated blocks never fails for lack of space.
//!
//! Overwriting synced bytes with other bytes is a panic, unless they are zeros or were given up by
//! a failed punch.

use std::{
    collections::{BTreeMap, BTreeSet},
    io,
    ops::Range,
    sync::{Arc, Condvar, Mutex, MutexGuard, PoisonError},
};

use bytes::Bytes;
use vs_core::{hash::Hash, id::AssetId, sync::lock};

use super::platter::{
    BLOCK_BYTES, Inode, SimDiskState, blocks_of, blocks_within, fault_fires, injected, patch,
};
use crate::storage::{
    chunk::VerifiedChunk,
    disk::{Disk, DiskSpace},
    engine::Engine,
    op::{Put, WriteError, WriteOp, WriteOutcome},
};

pub use super::platter::{DiskCall, Faults, SimRng};

/// The error of Linux for an unreadable sector.
const EIO: i32 = 5;

/// A put of `bytes` for the asset with this number.
///
/// # Panics
/// When the length is not that of a chunk.
#[must_use]
pub fn put(asset: u64, bytes: Bytes) -> Put {
    let hash = Hash::of(&bytes);
    Put::new(AssetId(asset), VerifiedChunk::verify(bytes, hash).expect("named by its hash"))
}

/// Writes all puts in one batch.
pub fn write<D: Disk>(
    engine: &mut Engine<D>,
    puts: &[Put],
) -> Vec<Result<WriteOutcome, WriteError>> {
    engine.write_batch(&puts.iter().cloned().map(WriteOp::from).collect::<Vec<_>>())
}

/// Clones share the disk, so that it outlives its engine.
#[derive(Clone, Debug)]
pub struct SimDisk(Arc<(Mutex<SimDiskState>, Condvar)>);

impl Default for SimDisk {
    fn default() -> Self {
        Self::new()
    }
}

impl SimDisk {
    /// An empty directory on a disk of 1 TiB without faults.
    #[must_use]
    pub fn new() -> Self {
        let state = SimDiskState {
            inodes: BTreeMap::new(),
            names: BTreeMap::new(),
            durable_names: BTreeMap::new(),
            dirty_names: BTreeSet::new(),
            next_inode: 0,
            faults: Faults::default(),
            rng: SimRng::new(0),
            total_bytes: 1 << 40,
            foreign_bytes: 0,
            read_only: false,
            cannot_allocate: false,
            stalled: BTreeSet::new(),
            waiting: 0,
            calls: 0,
        };
        Self(Arc::new((Mutex::new(state), Condvar::new())))
    }

    fn state(&self) -> MutexGuard<'_, SimDiskState> {
        lock(&self.0.0)
    }

    fn wait<'a>(&self, state: MutexGuard<'a, SimDiskState>) -> MutexGuard<'a, SimDiskState> {
        self.0.1.wait(state).unwrap_or_else(PoisonError::into_inner)
    }

    /// Every call of the engine starts with this.
    fn call(&self, call: DiskCall) -> io::Result<MutexGuard<'_, SimDiskState>> {
        let mut state = self.state();
        while state.stalled.contains(&call) {
            state.waiting += 1;
            self.0.1.notify_all();
            state = self.wait(state);
            state.waiting -= 1;
        }

        state.calls += 1;
        match &mut state.faults.killed_after {
            Some(0) => return Err(io::Error::other("killed")),
            Some(more) => *more -= 1,
            None => {}
        }

        let changes = matches!(
            call,
            DiskCall::Create
                | DiskCall::Remove
                | DiskCall::Write
                | DiskCall::Punch
                | DiskCall::Allocate
                | DiskCall::Truncate
        );
        if changes && state.read_only {
            return Err(io::ErrorKind::ReadOnlyFilesystem.into());
        }
        Ok(state)
    }

    pub fn set_total_bytes(&self, bytes: u64) {
        self.state().total_bytes = bytes;
    }

    /// Other files fill the disk up to this much free space.
    pub fn fill_up_to(&self, free_bytes: u64) {
        let mut state = self.state();
        state.foreign_bytes = 0;
        state.foreign_bytes = state.free_bytes().saturating_sub(free_bytes);
    }

    /// Disk space of the directory's files.
    #[must_use]
    pub fn used_bytes(&self) -> u64 {
        self.state().used_bytes()
    }

    pub fn set_read_only(&self, read_only: bool) {
        self.state().read_only = read_only;
    }

    /// The file system does not support preallocation.
    pub fn disable_preallocation(&self) {
        self.state().cannot_allocate = true;
    }

    /// Makes this range of the file unreadable.
    pub fn set_unreadable(&self, name: &str, range: Range<usize>) {
        self.state().named(name).unreadable.push(range);
    }

    pub fn with_faults(&self, change: impl FnOnce(&mut Faults)) {
        change(&mut self.state().faults);
    }

    /// Ends all faults, and removes files of others.
    pub fn clear_faults(&self) {
        let mut state = self.state();
        state.faults = Faults::default();
        (state.read_only, state.foreign_bytes) = (false, 0);
        state.inodes.values_mut().for_each(|inode| inode.unreadable.clear());
        drop(state);
        self.resume_calls();
    }

    /// Calls of this kind hang until [`resume_calls`](Self::resume_calls).
    pub fn stall(&self, call: DiskCall) {
        self.state().stalled.insert(call);
    }

    pub fn resume_calls(&self) {
        self.state().stalled.clear();
        self.0.1.notify_all();
    }

    /// Waits until a call hangs.
    pub fn wait_for_stalled(&self) {
        let mut state = self.state();
        while state.waiting == 0 {
            state = self.wait(state);
        }
    }

    /// The number of calls so far, including failed ones.
    #[must_use]
    pub fn calls(&self) -> usize {
        self.state().calls
    }

    /// Cuts the power and restarts.
    pub fn power_cycle(&self, rng: &mut SimRng) {
        let mut state = self.state();
        let freed: Vec<(u64, BTreeSet<usize>)> = state
            .inodes
            .iter()
            .map(|(number, inode)| (*number, &inode.durable_blocks - &inode.blocks))
            .collect();
        let removed: Vec<String> = state
            .durable_names
            .keys()
            .filter(|name| !state.names.contains_key(*name))
            .cloned()
            .collect();

        let mut survives = rng.survival();
        state.inodes.values_mut().for_each(|inode| inode.reboot(&mut survives));
        state.reboot_names(&mut survives);

        if state.used_bytes() > state.total_bytes {
            // others have overwritten the freed blocks, so the removal is durable
            state.durable_names.retain(|name, _| !removed.contains(name));
            for (number, blocks) in freed {
                blocks.into_iter().for_each(|block| state.inode(number).free(block));
            }
        }

        let SimDiskState { inodes, names, durable_names, dirty_names, faults, .. } = &mut *state;
        names.clone_from(durable_names);
        let named: BTreeSet<u64> = names.values().copied().collect();
        inodes.retain(|number, _| named.contains(number));
        dirty_names.clear();
        *faults = Faults::default();
    }

    /// Flips a bit of the file on the device and in the cache.
    pub fn flip_bit(&self, name: &str, offset: usize, bit: u8) {
        let mut state = self.state();
        let inode = state.named(name);
        inode.flipped.insert(offset);
        for bytes in [&mut inode.cached, &mut inode.durable] {
            if let Some(byte) = bytes.get_mut(offset) {
                *byte ^= 1 << (bit % 8);
            }
        }
    }

    /// Flips a bit of the file on the device, if it was written there. Visible once the cache is
    /// dropped.
    pub fn flip_on_platter(&self, name: &str, offset: usize, bit: u8) {
        let mut state = self.state();
        let inode = state.named(name);
        if let Some(byte) = inode.durable.get_mut(offset) {
            *byte ^= 1 << (bit % 8);
            inode.flipped.insert(offset);
        }
    }

    /// The contents of all files as read through the cache.
    #[must_use]
    pub fn files(&self) -> BTreeMap<String, Vec<u8>> {
        let state = self.state();
        state
            .names
            .iter()
            .map(|(name, inode)| (name.clone(), state.inodes[inode].cached.clone()))
            .collect()
    }

    /// Adds a durable file.
    pub fn insert_file(&self, name: &str, bytes: &[u8]) {
        let blocks: BTreeSet<usize> = blocks_of(0, bytes.len()).collect();
        let inode = Inode {
            cached: bytes.to_vec(),
            durable: bytes.to_vec(),
            blocks: blocks.clone(),
            durable_blocks: blocks,
            synced_to: bytes.len(),
            ..Inode::default()
        };
        let mut state = self.state();
        let number = state.add(inode);
        state.names.insert(name.to_owned(), number);
        state.durable_names.insert(name.to_owned(), number);
    }
}

fn at(offset: u64) -> usize {
    usize::try_from(offset).expect("simulated files are small")
}

impl Disk for SimDisk {
    type File = u64;

    fn list(&self) -> io::Result<Vec<String>> {
        Ok(self.call(DiskCall::List)?.names.keys().cloned().collect())
    }

    fn create(&self, name: &str) -> io::Result<u64> {
        let mut state = self.call(DiskCall::Create)?;
        if state.names.contains_key(name) {
            return Err(io::ErrorKind::AlreadyExists.into());
        }
        let inode = state.add(Inode::default());
        state.names.insert(name.to_owned(), inode);
        state.dirty_names.insert(name.to_owned());
        Ok(inode)
    }

    fn open(&self, name: &str) -> io::Result<u64> {
        self.call(DiskCall::Open)?
            .names
            .get(name)
            .copied()
            .ok_or_else(|| io::ErrorKind::NotFound.into())
    }

    fn remove(&self, name: &str) -> io::Result<()> {
        let mut state = self.call(DiskCall::Remove)?;
        state.names.remove(name).ok_or(io::ErrorKind::NotFound)?;
        state.dirty_names.insert(name.to_owned());
        Ok(())
    }

    fn sync_dir(&self) -> io::Result<()> {
        let mut state = self.call(DiskCall::SyncDir)?;
        let failed = fault_fires(&mut state.faults.sync_fails_after);
        let SimDiskState { names, durable_names, dirty_names, read_only, .. } = &mut *state;
        if failed || (*read_only && !dirty_names.is_empty()) {
            return Err(injected());
        }
        let changed = std::mem::take(dirty_names);
        for name in changed {
            match names.get(&name) {
                Some(inode) => durable_names.insert(name, *inode),
                None => durable_names.remove(&name),
            };
        }
        Ok(())
    }

    fn size(&self, file: &u64) -> io::Result<u64> {
        Ok(self.call(DiskCall::Size)?.inode(*file).cached.len() as u64)
    }

    fn allocated_bytes(&self, file: &u64) -> io::Result<u64> {
        Ok((self.call(DiskCall::Allocated)?.inode(*file).blocks.len() * BLOCK_BYTES) as u64)
    }

    fn read_at(&self, file: &u64, into: &mut [u8], offset: u64) -> io::Result<()> {
        let mut state = self.call(DiskCall::Read)?;
        if let Some(errno) = state.faults.read_errno {
            return Err(io::Error::from_raw_os_error(errno));
        }
        let failed = fault_fires(&mut state.faults.read_fails_after);
        let inode = state.inode(*file);
        let range = at(offset)..at(offset) + into.len();
        if inode.unreadable.iter().any(|bad| bad.start < range.end && range.start < bad.end) {
            return Err(io::Error::from_raw_os_error(EIO));
        }
        if failed {
            return Err(injected());
        }
        into.copy_from_slice(inode.cached.get(range).ok_or(io::ErrorKind::UnexpectedEof)?);
        Ok(())
    }

    fn write_at(&self, file: &u64, parts: &[&[u8]], offset: u64) -> io::Result<()> {
        let mut state = self.call(DiskCall::Write)?;
        let mut bytes = parts.concat();
        let offset = at(offset);
        state.inode(*file).assert_no_overwrite(offset, &bytes);
        let torn = state.torn(bytes.len());
        bytes.truncate(torn.unwrap_or(bytes.len()));
        let fits = state.take_blocks(*file, offset, bytes.len());
        let full = fits < bytes.len();
        bytes.truncate(fits);
        if !bytes.is_empty() {
            state.inode(*file).write(offset, bytes);
        }
        match torn {
            _ if full => Err(io::ErrorKind::StorageFull.into()),
            Some(_) => Err(injected()),
            None => Ok(()),
        }
    }

    fn punch(&self, file: &u64, offset: u64, bytes: u64) -> io::Result<()> {
        let mut state = self.call(DiskCall::Punch)?;
        let failed = fault_fires(&mut state.faults.punch_fails_after);
        let inode = state.inode(*file);
        let start = at(offset);
        let end = at(offset + bytes);
        if failed {
            inode.failed_punches.push(start..end);
            return Err(injected());
        }
        let end_of_data = end.min(inode.cached.len());
        if start < end_of_data {
            inode.write(start, vec![0; end_of_data - start]);
        }
        for block in blocks_within(start, end) {
            inode.blocks.remove(&block);
        }
        Ok(())
    }

    fn allocate(&self, file: &u64, offset: u64, bytes: u64) -> io::Result<()> {
        let mut state = self.call(DiskCall::Allocate)?;
        if state.cannot_allocate {
            return Err(io::ErrorKind::Unsupported.into());
        }
        let bytes = at(bytes);
        if state.take_blocks(*file, at(offset), bytes) < bytes {
            return Err(io::ErrorKind::StorageFull.into());
        }
        Ok(())
    }

    /// Data behind the new end may reappear after a power cut, until the next sync.
    fn truncate(&self, file: &u64, length: u64) -> io::Result<()> {
        let mut state = self.call(DiskCall::Truncate)?;
        let Inode { cached, blocks, synced_to, .. } = state.inode(*file);
        assert!(at(length) >= *synced_to, "synced bytes are cut off");
        cached.resize(at(length), 0);
        let end = cached.len().div_ceil(BLOCK_BYTES);
        blocks.retain(|block| *block < end);
        Ok(())
    }

    /// Drops clean pages that are completely in the range.
    fn drop_cache(&self, file: &u64, offset: u64, bytes: u64) -> io::Result<()> {
        let mut state = self.call(DiskCall::Forget)?;
        let Inode { cached, durable, pending, .. } = state.inode(*file);
        for block in blocks_within(
            at(offset),
            at(offset + bytes).min(cached.len()).next_multiple_of(BLOCK_BYTES),
        ) {
            let page = block * BLOCK_BYTES..cached.len().min((block + 1) * BLOCK_BYTES);
            let waits = |(offset, bytes): &(usize, Vec<u8>)| {
                *offset < page.end && page.start < offset + bytes.len()
            };
            if page.is_empty() || pending.iter().any(waits) {
                continue;
            }
            cached[page.clone()].fill(0);
            if let Some(known) = durable.get(page.start..durable.len().min(page.end)) {
                cached[page.start..page.start + known.len()].copy_from_slice(known);
            }
        }
        Ok(())
    }

    fn sync(&self, file: &u64) -> io::Result<()> {
        let mut state = self.call(DiskCall::Sync)?;
        let failed = fault_fires(&mut state.faults.sync_fails_after);
        let SimDiskState { inodes, rng, read_only, .. } = &mut *state;
        let inode = inodes.get_mut(file).expect("files are not kept open over a power cut");
        let pending = std::mem::take(&mut inode.pending);
        if failed || (*read_only && !pending.is_empty()) {
            let mut survives = rng.survival();
            for (offset, bytes) in pending {
                inode.keep(offset, &bytes, &mut survives);
            }
            return Err(injected());
        }
        for (offset, bytes) in pending {
            patch(&mut inode.durable, offset, &bytes);
        }
        inode.durable.resize(inode.cached.len(), 0);
        inode.durable_blocks.clone_from(&inode.blocks);
        inode.synced_to = inode.cached.len();
        Ok(())
    }

    fn space(&self) -> io::Result<DiskSpace> {
        let state = self.call(DiskCall::Space)?;
        Ok(DiskSpace { total: state.total_bytes, free: state.free_bytes() })
    }
}
