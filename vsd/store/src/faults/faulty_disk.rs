//! A disk that a lab can make slow, full or unreadable. Only nodes of `vsd dev` have it.
//!
//! On a full disk no block is free: writes must fit into blocks that their file has, or that were
//! freed since. So deletes still work in the space that was allocated for them, as on a real disk.

use std::{
    collections::HashMap,
    fs::File,
    io,
    os::unix::fs::MetadataExt,
    path::Path,
    sync::{Arc, Mutex},
    thread,
    time::Duration,
};

use nix::{errno::Errno, fcntl::Flock};
use vs_core::sync::lock;
use vsd_core_engine::storage::{Disk, DiskSpace};

use crate::storage::disk::{LocalDir, RealDisk};

/// The fault of a disk.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct DiskFault {
    /// Added to every call.
    pub delay: Duration,
    /// No block is free.
    pub is_full: bool,
    /// Nothing can be read.
    pub(crate) is_unreadable: bool,
}

/// Supplies the current fault before each call on the disk.
pub trait DiskFaults: std::fmt::Debug + Send + Sync {
    fn current_fault(&self) -> DiskFault;
}

/// Allocated blocks, in bytes.
#[derive(Debug, Default)]
struct Blocks {
    /// Up to where each file has blocks, by its inode.
    ends: HashMap<u64, u64>,
    /// Freed since the disk is full.
    free: u64,
}

/// A disk that applies the current fault to the calls on `real`.
#[derive(Debug)]
pub(crate) struct FaultDisk<D = LocalDir> {
    real: D,
    faults: Arc<dyn DiskFaults>,
    blocks: Mutex<Blocks>,
}

/// The disk of a chunk directory, with faults injected.
pub fn open_faulty(
    path: &Path,
    lock: Option<Flock<File>>,
    faults: Arc<dyn DiskFaults>,
) -> RealDisk {
    RealDisk::over(FaultDisk::new(LocalDir::new(path, lock), faults))
}

impl<D: Disk<File = File> + 'static> FaultDisk<D> {
    pub(crate) fn new(real: D, faults: Arc<dyn DiskFaults>) -> Self {
        Self { real, faults, blocks: Mutex::default() }
    }

    /// Delays the call, and returns the fault.
    fn apply_fault(&self) -> DiskFault {
        let fault = self.faults.current_fault();
        if !fault.delay.is_zero() {
            thread::sleep(fault.delay);
        }
        fault
    }

    /// Allocates blocks of a file up to `end`.
    fn charge_blocks(&self, fault: DiskFault, file: &File, end: u64) -> io::Result<()> {
        let metadata = file.metadata()?;
        let mut blocks = lock(&self.blocks);
        let has = blocks.ends.get(&metadata.ino()).copied().unwrap_or_default().max(metadata.len());
        let needed = end.saturating_sub(has);
        if fault.is_full {
            blocks.free =
                blocks.free.checked_sub(needed).ok_or_else(|| io::Error::from(Errno::ENOSPC))?;
        }
        blocks.ends.insert(metadata.ino(), has.max(end));
        Ok(())
    }

    /// Makes a call that may free blocks.
    fn reclaim_blocks(
        &self,
        fault: DiskFault,
        file: &File,
        call: impl FnOnce() -> io::Result<()>,
    ) -> io::Result<()> {
        let before = self.real.allocated_bytes(file)?;
        call()?;
        let freed = before.saturating_sub(self.real.allocated_bytes(file)?);
        let mut blocks = lock(&self.blocks);
        blocks.free = if fault.is_full { blocks.free + freed } else { 0 };
        Ok(())
    }
}

impl<D: Disk<File = File> + 'static> Disk for FaultDisk<D> {
    type File = File;

    fn list(&self) -> io::Result<Vec<String>> {
        self.apply_fault();
        self.real.list()
    }

    fn create(&self, name: &str) -> io::Result<File> {
        if self.apply_fault().is_full {
            return Err(Errno::ENOSPC.into());
        }
        self.real.create(name)
    }

    fn open(&self, name: &str) -> io::Result<File> {
        self.apply_fault();
        self.real.open(name)
    }

    fn remove(&self, name: &str) -> io::Result<()> {
        self.apply_fault();
        self.real.remove(name)
    }

    fn is_linked(&self, file: &File, name: &str) -> io::Result<bool> {
        self.real.is_linked(file, name)
    }

    fn sync_dir(&self) -> io::Result<()> {
        self.apply_fault();
        self.real.sync_dir()
    }

    fn size(&self, file: &File) -> io::Result<u64> {
        self.real.size(file)
    }

    fn read_at(&self, file: &File, into: &mut [u8], offset: u64) -> io::Result<()> {
        if self.apply_fault().is_unreadable {
            return Err(Errno::EIO.into());
        }
        self.real.read_at(file, into, offset)
    }

    fn read_uncached_at(&self, file: &File, into: &mut [u8], offset: u64) -> io::Result<()> {
        if self.apply_fault().is_unreadable {
            return Err(Errno::EIO.into());
        }
        self.real.read_uncached_at(file, into, offset)
    }

    fn write_at(&self, file: &File, parts: &[&[u8]], offset: u64) -> io::Result<()> {
        let fault = self.apply_fault();
        let bytes: u64 = parts.iter().map(|part| part.len() as u64).sum();
        self.charge_blocks(fault, file, offset + bytes)?;
        self.real.write_at(file, parts, offset)
    }

    fn read_cached_at(&self, file: &File, into: &mut [u8], offset: u64) -> bool {
        // A faulty disk gets every read, so that tests meet its fault.
        self.faults.current_fault() == DiskFault::default()
            && self.real.read_cached_at(file, into, offset)
    }

    fn write_uncached_at(&self, file: &File, parts: &[&[u8]], offset: u64) -> io::Result<()> {
        let bytes: u64 = parts.iter().map(|part| part.len() as u64).sum();
        self.charge_blocks(self.apply_fault(), file, offset + bytes)?;
        self.real.write_uncached_at(file, parts, offset)
    }

    fn punch(&self, file: &File, offset: u64, bytes: u64) -> io::Result<()> {
        let fault = self.apply_fault();
        self.reclaim_blocks(fault, file, || self.real.punch(file, offset, bytes))
    }

    fn allocate(&self, file: &File, offset: u64, bytes: u64) -> io::Result<()> {
        let fault = self.apply_fault();
        self.charge_blocks(fault, file, offset + bytes)?;
        self.real.allocate(file, offset, bytes)
    }

    fn truncate(&self, file: &File, length: u64) -> io::Result<()> {
        let fault = self.apply_fault();
        self.reclaim_blocks(fault, file, || self.real.truncate(file, length))?;
        let ino = file.metadata()?.ino();
        lock(&self.blocks).ends.insert(ino, length);
        Ok(())
    }

    fn keeps_punched_space(&self) -> bool {
        self.real.keeps_punched_space()
    }

    fn allocated_bytes(&self, file: &File) -> io::Result<u64> {
        self.real.allocated_bytes(file)
    }

    fn drop_cache(&self, file: &File, offset: u64, bytes: u64) -> io::Result<()> {
        self.real.drop_cache(file, offset, bytes)
    }

    fn sync(&self, file: &File) -> io::Result<()> {
        self.apply_fault();
        self.real.sync(file)
    }

    fn space(&self) -> io::Result<DiskSpace> {
        let space = self.real.space()?;
        Ok(if self.apply_fault().is_full { DiskSpace { free: 0, ..space } } else { space })
    }
}

#[cfg(test)]
mod tests {
    use vs_core::id::{AssetId, DirId};
    use vsd_core_engine::storage::{
        ChunkKey, Engine, EngineConfig, Put, VerifiedChunk, WriteError, WriteOp, WriteOutcome,
    };

    use super::*;

    #[derive(Debug, Default)]
    struct SetFault(Mutex<DiskFault>);

    impl DiskFaults for SetFault {
        fn current_fault(&self) -> DiskFault {
            *self.0.lock().expect("no panic before")
        }
    }

    fn chunk(nth: u8) -> (ChunkKey, WriteOp) {
        let bytes = bytes::Bytes::from(vec![nth; 100 << 10]);
        let hash = vs_core::hash::Hash::of(&bytes);
        let key = ChunkKey { hash, asset: AssetId(1) };
        let chunk = VerifiedChunk::verify(bytes, hash).expect("the hash matches");
        (key, WriteOp::Put(Put::new(AssetId(1), chunk)))
    }

    #[test]
    fn a_full_disk_still_deletes_and_an_unreadable_one_recovers() {
        let scratch = tempfile::tempdir().expect("a folder");
        let faults = Arc::new(SetFault::default());
        let disk = FaultDisk::new(LocalDir::new(scratch.path(), None), faults.clone());
        let (mut engine, _) =
            Engine::open(disk, EngineConfig::new(DirId(1), [1; 32])).expect("opens");
        let write = |engine: &mut Engine<_>, op| engine.write_batch(&[op]).remove(0);
        let (first, put) = chunk(1);
        assert_eq!(write(&mut engine, put).ok(), Some(WriteOutcome::Created));

        *faults.0.lock().expect("no panic before") =
            DiskFault { is_full: true, ..DiskFault::default() };
        let refused = write(&mut engine, chunk(2).1);
        assert!(matches!(refused, Err(WriteError::Full)), "{refused:?}");
        assert!(engine.reader().get(&first).is_ok(), "stored chunks can be read");
        assert_eq!(write(&mut engine, WriteOp::Delete(first)).ok(), Some(WriteOutcome::Deleted));
        assert!(
            engine.read_only_reason().is_none(),
            "a full disk does not make the engine read-only"
        );

        *faults.0.lock().expect("no panic before") = DiskFault::default();
        let (second, put) = chunk(2);
        assert_eq!(write(&mut engine, put).ok(), Some(WriteOutcome::Created));
        *faults.0.lock().expect("no panic before") =
            DiskFault { is_unreadable: true, ..DiskFault::default() };
        assert!(engine.reader().get(&second).is_err());
        *faults.0.lock().expect("no panic before") = DiskFault::default();
        assert!(engine.reader().get(&second).is_ok());
    }
}
