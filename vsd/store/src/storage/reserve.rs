//! Disk space kept for the metadata, and released when something else has filled the disk: without
//! it the node could not even take a command to delete.
//!
//! The reserve is a preallocated file, `reserve` in the metadata folder. It is released only when
//! the disk is full: if it were released earlier, whatever fills the disk would take that space
//! too. That may happen anyway, so a part stays until the next start, which has to write.

use std::{
    fs::{self, File},
    io::{self, Write},
    os::unix::fs::MetadataExt,
    path::{Path, PathBuf},
    sync::atomic::{AtomicU64, Ordering::Relaxed},
};

use nix::{
    errno::Errno,
    fcntl::{FallocateFlags, fallocate},
    sys::statvfs::statvfs,
};
use vsd_base::{
    boxed,
    metrics::Metrics,
    poll::{BEAT, next_poll},
};

use super::{disk::STAT_BLOCK_BYTES, file_system::Quirks};

const MIB: u64 = 1 << 20;
/// Enough for thousands of commands and a snapshot of a small library.
const RESERVE_BYTES_MAX: u64 = 64 * MIB;
/// The eighths of the reserve that only a start releases. RocksDB writes its memtables when it opens.
const START_EIGHTHS: u64 = 3;
/// A file system is at least this many times as large as its reserve. What a running node releases
/// is then less than the 5 % that chunks leave free by default, so chunks do not take it.
const DISK_TO_RESERVE_MIN: u64 = 16;
/// The disk counts as full below this.
const RELEASE_BELOW_BYTES: u64 = 8 * MIB;
/// The reserve is allocated again once so many times its size is free, and the disk is not full.
const FREE_TO_RESERVE_MIN: u64 = 4;
const POLLS_PER_MEASUREMENT: u32 = 20;

/// The reserve file of a metadata folder.
#[derive(Debug)]
pub struct MetaReserve {
    path: PathBuf,
    held_bytes: AtomicU64,
    metadata_bytes: AtomicU64,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum ReserveAction {
    Release,
    Allocate { bytes: u64 },
    Nothing,
}

/// Returns the size of the reserve on a file system of `total` bytes, in whole MiB.
fn reserve_bytes(total: u64) -> u64 {
    (total / DISK_TO_RESERVE_MIN / MIB * MIB).min(RESERVE_BYTES_MAX)
}

/// What to do on a file system of `total` bytes of which `free` are free.
fn next_action(total: u64, free: u64, is_held: bool) -> ReserveAction {
    let bytes = reserve_bytes(total);
    let has_room = free >= FREE_TO_RESERVE_MIN * bytes.max(RELEASE_BELOW_BYTES);
    if is_held && free < RELEASE_BELOW_BYTES {
        ReserveAction::Release
    } else if !is_held && has_room && bytes > 0 {
        ReserveAction::Allocate { bytes }
    } else {
        ReserveAction::Nothing
    }
}

impl MetaReserve {
    /// The reserve of a metadata folder. If the disk is full it is released at once, so that the
    /// metadata can be opened.
    pub fn open(meta: &Path) -> Self {
        let path = meta.join("reserve");
        let space = disk_space(meta);
        let whole_bytes = space.map_or(RESERVE_BYTES_MAX, |(total, _)| reserve_bytes(total));
        let is_whole = disk_bytes(&path) >= whole_bytes;
        if !is_whole && space.is_some_and(|(_, free)| free < RELEASE_BELOW_BYTES) {
            // If this fails, opening the metadata reports the full disk.
            let _ = fs::remove_file(&path);
        }

        let held_bytes = if is_whole { disk_bytes(&path) } else { 0 };
        let reserve = Self {
            path,
            held_bytes: AtomicU64::new(held_bytes),
            metadata_bytes: AtomicU64::new(0),
        };
        reserve.adjust();
        reserve
    }

    /// Checks the disk periodically, for ever.
    #[boxed]
    pub async fn run(&self) {
        for poll in (0..POLLS_PER_MEASUREMENT).cycle() {
            if poll == 0 {
                let all = self.path.parent().map_or(0, disk_bytes);
                self.metadata_bytes.store(all.saturating_sub(self.held_bytes()), Relaxed);
            }
            next_poll(BEAT).await;
            self.adjust();
        }
    }

    /// The disk space that the reserve holds; 0 while it is released.
    pub fn held_bytes(&self) -> u64 {
        self.held_bytes.load(Relaxed)
    }

    /// Disk space of the metadata without the reserve, as of a few seconds ago.
    pub fn metadata_bytes(&self) -> u64 {
        self.metadata_bytes.load(Relaxed)
    }

    pub fn metrics(&self, to: &mut Metrics) {
        to.total(
            "meta_reserve_bytes",
            "Disk space reserved for the metadata; 0 while it is in use or the disk is full.",
            self.held_bytes(),
        );
    }

    /// Releases or allocates the reserve, as the free disk space requires.
    fn adjust(&self) {
        let Some((total, free)) = self.path.parent().and_then(disk_space) else { return };

        match next_action(total, free, self.held_bytes() > 0) {
            ReserveAction::Nothing => {}
            ReserveAction::Release => match release(&self.path, self.held_bytes()) {
                Ok(()) => {
                    let bytes = self.held_bytes.swap(0, Relaxed);
                    tracing::error!(
                        bytes,
                        "disk full: the metadata now uses its reserve; free some space"
                    );
                }
                Err(error) => {
                    tracing::error!(%error, "the disk is full, and the reserve cannot be released")
                }
            },
            ReserveAction::Allocate { bytes } => match allocate(&self.path, bytes) {
                Ok(()) => {
                    self.held_bytes.store(bytes, Relaxed);
                    tracing::info!(bytes, "reserved disk space for the metadata");
                }
                // retried at the next check; the metric shows it
                Err(error) => tracing::debug!(%error, "cannot reserve disk space for the metadata"),
            },
        }
    }
}

/// Returns the total and the free bytes of the file system of a folder.
fn disk_space(folder: &Path) -> Option<(u64, u64)> {
    let stat = statvfs(folder).ok()?;
    Some((stat.blocks() * stat.fragment_size(), stat.blocks_available() * stat.fragment_size()))
}

/// Shrinks the reserve to the part for the next start. A copy-on-write file system may be too full
/// for that, and the whole file goes then.
fn release(path: &Path, held_bytes: u64) -> io::Result<()> {
    let start_bytes = held_bytes / 8 * START_EIGHTHS;
    let shrunk = File::options().write(true).open(path).and_then(|file| file.set_len(start_bytes));
    shrunk.or_else(|_| fs::remove_file(path))
}

fn allocate(path: &Path, bytes: u64) -> io::Result<()> {
    let length = i64::try_from(bytes).map_err(io::Error::other)?;
    let file = File::create(path)?;
    let allocated = match fallocate(&file, FallocateFlags::empty(), 0, length) {
        Ok(()) if Quirks::of(path).fakes_allocation => fill(&file, bytes),
        Err(Errno::EOPNOTSUPP) => fill(&file, bytes),
        allocated => allocated.map_err(io::Error::from),
    };
    allocated.and_then(|()| file.sync_all()).inspect_err(|_| {
        // A partial reserve is of no use. The first error is the one to report.
        let _ = fs::remove_file(path);
    })
}

/// Takes the space by writing to it, with random bytes because the file system may compress.
fn fill(mut file: &File, bytes: u64) -> io::Result<()> {
    let mut buffer = vec![0; 1 << 20];
    for _ in 0..bytes / MIB {
        rand::fill(&mut buffer[..]);
        file.write_all(&buffer)?;
    }
    Ok(())
}

/// Disk space of a file, or of everything in a folder.
fn disk_bytes(path: &Path) -> u64 {
    match fs::read_dir(path) {
        Ok(entries) => entries.flatten().map(|entry| disk_bytes(&entry.path())).sum(),
        Err(_) => fs::metadata(path).map_or(0, |file| file.blocks() * STAT_BLOCK_BYTES),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn reserve_is_released_when_the_disk_is_full_and_allocated_again_later() {
        let bytes = RESERVE_BYTES_MAX;
        let large = 100 * bytes;
        assert_eq!(next_action(large, RELEASE_BELOW_BYTES - 1, true), ReserveAction::Release);
        assert_eq!(next_action(large, RELEASE_BELOW_BYTES, true), ReserveAction::Nothing);
        assert_eq!(next_action(large, 0, false), ReserveAction::Nothing, "released already");
        assert_eq!(
            next_action(large, RELEASE_BELOW_BYTES + bytes, false),
            ReserveAction::Nothing,
            "what it gave is not taken at once"
        );
        assert_eq!(next_action(large, 4 * bytes, false), ReserveAction::Allocate { bytes });
    }

    #[test]
    fn a_small_disk_gets_a_reserve_in_proportion() {
        let on_half_full = |total: u64| next_action(total, total / 2, false);
        assert_eq!(on_half_full(1_024 * MIB), ReserveAction::Allocate { bytes: 64 * MIB });
        assert_eq!(on_half_full(300 * MIB), ReserveAction::Allocate { bytes: 18 * MIB });
    }

    #[test]
    fn allocating_a_small_reserve_does_not_fill_the_disk() {
        assert_eq!(next_action(32 * MIB, RELEASE_BELOW_BYTES + MIB, false), ReserveAction::Nothing);
    }
}
