//! The `Disk` trait: one flat directory of files. The daemon uses a real disk, and tests a
//! simulated one with faults. Also the options of the engine.

use std::{fmt::Debug, io};

use vs_core::{hash::Hash, id::DirId, limit::DISK_FULL_PERCENT};

use super::{
    cipher::KeyRing,
    format::{BLOCK_BYTES, SUPERBLOCK_BYTES_MAX, Salt},
};

/// The size and free space of a file system.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct DiskSpace {
    /// Bytes that unprivileged processes may use.
    pub total: u64,
    pub free: u64,
}

impl DiskSpace {
    /// Bytes available for chunks until the file system is `full_percent` full.
    #[must_use]
    pub fn available_bytes(self, full_percent: u8) -> u64 {
        let limit = (u128::from(self.total) * u128::from(full_percent)).div_ceil(100);
        let used = u128::from(self.total.saturating_sub(self.free));
        u64::try_from(limit.saturating_sub(used)).unwrap_or(u64::MAX)
    }
}

/// One directory on one disk.
///
/// Only [`sync`](Self::sync) and [`sync_dir`](Self::sync_dir) make anything durable. After a power
/// cut, any part of later changes may exist, in any order.
pub trait Disk: Debug + Send + Sync {
    /// An open file. It stays usable after [`remove`](Self::remove).
    type File: Debug + Send + Sync;

    /// Names of all files, in any order.
    fn list(&self) -> io::Result<Vec<String>>;
    /// Creates an empty file. Fails with [`io::ErrorKind::AlreadyExists`] if it exists.
    fn create(&self, name: &str) -> io::Result<Self::File>;
    fn open(&self, name: &str) -> io::Result<Self::File>;
    fn remove(&self, name: &str) -> io::Result<()>;
    /// Whether `name` still leads to this open file. Another process may have removed or replaced it.
    fn is_linked(&self, _file: &Self::File, _name: &str) -> io::Result<bool> {
        Ok(true)
    }
    /// Makes created and removed files durable.
    fn sync_dir(&self) -> io::Result<()>;
    fn size(&self, file: &Self::File) -> io::Result<u64>;
    /// Fills `into` completely. Fails with [`io::ErrorKind::UnexpectedEof`] at the end of the file.
    fn read_at(&self, file: &Self::File, into: &mut [u8], offset: u64) -> io::Result<()>;
    /// Like [`read_at`](Self::read_at), but never waits for the device. Returns whether the page
    /// cache had all of the bytes.
    fn read_cached_at(&self, _file: &Self::File, _into: &mut [u8], _offset: u64) -> bool {
        false
    }
    /// Like [`read_at`](Self::read_at) from the start of a block, but bypasses the page cache if it can.
    fn read_uncached_at(&self, file: &Self::File, into: &mut [u8], offset: u64) -> io::Result<()> {
        self.read_at(file, into, offset)
    }
    /// Writes all `parts` one after the other. After an error, any of it may have been written.
    fn write_at(&self, file: &Self::File, parts: &[&[u8]], offset: u64) -> io::Result<()>;
    /// Like [`write_at`](Self::write_at) for whole blocks, but bypasses the page cache if it can.
    fn write_uncached_at(&self, file: &Self::File, parts: &[&[u8]], offset: u64) -> io::Result<()> {
        self.write_at(file, parts, offset)
    }
    /// Replaces a range by a hole, which frees its blocks. The file keeps its length.
    fn punch(&self, file: &Self::File, offset: u64, bytes: u64) -> io::Result<()>;
    /// Allocates blocks, so that writing to the range cannot find the disk full. The file keeps its
    /// length. Fails with [`io::ErrorKind::Unsupported`] if the file system cannot do that.
    fn allocate(&self, file: &Self::File, offset: u64, bytes: u64) -> io::Result<()>;
    /// Sets the file's length and frees all blocks past it, including allocated ones.
    fn truncate(&self, file: &Self::File, length: u64) -> io::Result<()>;
    /// Disk space of the file, without holes, with allocated blocks.
    fn allocated_bytes(&self, file: &Self::File) -> io::Result<u64>;
    /// Drops the range from the page cache, so that the next read comes from the device. The kernel
    /// keeps a folio that reaches beyond the range, and folios may be megabytes long.
    fn drop_cache(&self, file: &Self::File, offset: u64, bytes: u64) -> io::Result<()>;
    /// Makes the file's contents and length durable.
    fn sync(&self, file: &Self::File) -> io::Result<()>;
    fn space(&self) -> io::Result<DiskSpace>;
    /// Whether the space of a hole may stay in use until its file is removed, as on btrfs.
    fn keeps_punched_space(&self) -> bool {
        false
    }
}

/// Space for deletes on a full disk: a thousand tombstones, which free up to 2 GiB.
pub(crate) const RESERVE_BYTES: u64 = 4 << 20;

/// The options of the engine for one chunk directory.
#[derive(Clone, Debug)]
pub struct EngineConfig {
    /// Files of another directory are rejected.
    pub dir: DirId,
    /// Random bytes, from which the salts of new superblocks are derived.
    pub seed: [u8; 32],
    /// An earlier fsync failed and the directory is still unchecked. It rejects writes and serves
    /// only data known to be durable.
    pub failed_fsync: bool,
    /// Chunks are rejected while the disk is at least this full. Deletes and compaction continue.
    pub full_percent: u8,
    pub superblock_bytes_max: u64,
    /// Blocks for deletes on a full disk. Chunks are accepted only while all of them are allocated.
    pub reserve_bytes: u64,
    /// Compaction rewrites superblocks that do not have the current key.
    pub keys: KeyRing,
}

impl EngineConfig {
    #[must_use]
    pub fn new(dir: DirId, seed: [u8; 32]) -> Self {
        Self {
            dir,
            seed,
            failed_fsync: false,
            full_percent: DISK_FULL_PERCENT,
            superblock_bytes_max: SUPERBLOCK_BYTES_MAX,
            reserve_bytes: RESERVE_BYTES,
            keys: KeyRing::default(),
        }
    }

    /// Smaller superblocks and a smaller reserve for a small disk. Compaction takes only sealed
    /// superblocks, and has to fit into the 5 % that chunks leave free.
    #[must_use]
    pub fn scaled_to(self, disk_bytes: u64) -> Self {
        let share =
            |parts: u64, least: u64| (disk_bytes / parts).next_multiple_of(BLOCK_BYTES).max(least);
        Self {
            superblock_bytes_max: self.superblock_bytes_max.min(share(32, 4 << 20)),
            reserve_bytes: self.reserve_bytes.min(share(128, 128 << 10)),
            ..self
        }
    }

    /// The salt of a superblock. It cannot be guessed without the seed or the file.
    pub fn salt(&self, number: u32) -> Salt {
        let mut input = self.seed.to_vec();
        input.extend(number.to_le_bytes());
        let mut salt = [0; 16];
        salt.copy_from_slice(&Hash::of(&input).0[..16]);
        Salt(salt)
    }
}
