//! A directory of the machine's file system as the storage engine sees it, and one that is only
//! read.

use std::{
    fs::{self, File, OpenOptions},
    io::{self, IoSlice, IoSliceMut},
    os::{
        fd::AsRawFd,
        unix::fs::{FileExt, MetadataExt, OpenOptionsExt, PermissionsExt},
    },
    path::{Path, PathBuf},
    sync::{
        OnceLock,
        atomic::{AtomicBool, Ordering::Relaxed},
    },
};

use nix::{
    errno::Errno,
    fcntl::{FallocateFlags, Flock, PosixFadviseAdvice, fallocate, posix_fadvise},
    libc,
    sys::{statvfs::fstatvfs, uio::pwritev},
};
use rustix::io::{ReadWriteFlags, preadv2};
use vs_client::cli::direct_io::{DIRECT_ALIGNMENT, open_for_direct_writes, suits_direct_writes};
use vs_core::pool::transfer_buffer;
use vsd_core_engine::storage::{Disk, DiskSpace};

use super::file_system::Quirks;

/// What `st_blocks` counts in, whatever the file system's own blocks are.
pub(crate) const STAT_BLOCK_BYTES: u64 = 512;

/// The mode of superblocks and of the metadata journal, which hold private videos and keys.
const PRIVATE_MODE: u32 = 0o600;

/// Shorter writes go through the page cache, where they merge with their neighbours.
const DIRECT_BYTES_MIN: usize = 256 << 10;

/// Identifies a file or a directory. No other gets the same id while it is open.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct FileId {
    pub(super) device: u64,
    inode: u64,
}

impl FileId {
    pub(super) fn of(metadata: &fs::Metadata) -> Self {
        Self { device: metadata.dev(), inode: metadata.ino() }
    }
}

/// The disk that a chunk directory is served from: the directory itself, or a disk that wraps it.
#[derive(Debug)]
pub struct RealDisk(Box<dyn Disk<File = File>>);

impl RealDisk {
    /// The disk of an existing directory. Either `lock` or the caller holds its lock.
    pub fn new(path: &Path, lock: Option<Flock<File>>) -> Self {
        Self(Box::new(LocalDir::new(path, lock)))
    }

    /// Uses `disk` in place of a directory.
    pub(crate) fn over(disk: impl Disk<File = File> + 'static) -> Self {
        Self(Box::new(disk))
    }
}

impl Disk for RealDisk {
    type File = File;

    fn keeps_punched_space(&self) -> bool {
        self.0.keeps_punched_space()
    }

    fn list(&self) -> io::Result<Vec<String>> {
        self.0.list()
    }

    fn create(&self, name: &str) -> io::Result<File> {
        self.0.create(name)
    }

    fn open(&self, name: &str) -> io::Result<File> {
        self.0.open(name)
    }

    fn remove(&self, name: &str) -> io::Result<()> {
        self.0.remove(name)
    }

    fn is_linked(&self, file: &File, name: &str) -> io::Result<bool> {
        self.0.is_linked(file, name)
    }

    fn sync_dir(&self) -> io::Result<()> {
        self.0.sync_dir()
    }

    fn size(&self, file: &File) -> io::Result<u64> {
        self.0.size(file)
    }

    fn read_at(&self, file: &File, into: &mut [u8], offset: u64) -> io::Result<()> {
        self.0.read_at(file, into, offset)
    }

    fn write_at(&self, file: &File, parts: &[&[u8]], offset: u64) -> io::Result<()> {
        self.0.write_at(file, parts, offset)
    }

    fn read_cached_at(&self, file: &File, into: &mut [u8], offset: u64) -> bool {
        self.0.read_cached_at(file, into, offset)
    }

    fn read_uncached_at(&self, file: &File, into: &mut [u8], offset: u64) -> io::Result<()> {
        self.0.read_uncached_at(file, into, offset)
    }

    fn write_uncached_at(&self, file: &File, parts: &[&[u8]], offset: u64) -> io::Result<()> {
        self.0.write_uncached_at(file, parts, offset)
    }

    fn punch(&self, file: &File, offset: u64, bytes: u64) -> io::Result<()> {
        self.0.punch(file, offset, bytes)
    }

    fn allocate(&self, file: &File, offset: u64, bytes: u64) -> io::Result<()> {
        self.0.allocate(file, offset, bytes)
    }

    fn truncate(&self, file: &File, length: u64) -> io::Result<()> {
        self.0.truncate(file, length)
    }

    fn allocated_bytes(&self, file: &File) -> io::Result<u64> {
        self.0.allocated_bytes(file)
    }

    fn drop_cache(&self, file: &File, offset: u64, bytes: u64) -> io::Result<()> {
        self.0.drop_cache(file, offset, bytes)
    }

    fn sync(&self, file: &File) -> io::Result<()> {
        self.0.sync(file)
    }

    fn space(&self) -> io::Result<DiskSpace> {
        self.0.space()
    }
}

/// A directory of the local file system, as a [`Disk`].
#[derive(Debug)]
pub(crate) struct LocalDir {
    path: PathBuf,
    /// Held for as long as anybody reads or writes here.
    lock: Option<Flock<File>>,
    /// The directory itself, where it is not locked.
    directory: OnceLock<File>,
    quirks: Quirks,
    /// Cleared when the file system refuses a direct write.
    writes_directly: AtomicBool,
}

impl LocalDir {
    /// Uses an existing directory. Either `lock` or the caller holds its lock.
    pub(crate) fn new(path: &Path, lock: Option<Flock<File>>) -> Self {
        Self {
            path: path.to_owned(),
            lock,
            directory: OnceLock::new(),
            quirks: Quirks::of(path),
            writes_directly: AtomicBool::new(suits_direct_writes(path)),
        }
    }

    /// Where a full disk would show only at fsync, every write is synced: the engine takes a failed
    /// write for a full disk, and a failed fsync for a bad one.
    fn writable(&self) -> OpenOptions {
        let flags = if self.quirks.reports_full_late { libc::O_DSYNC } else { 0 };
        let mut options = OpenOptions::new();
        options.read(true).write(true).custom_flags(flags);
        options
    }

    /// The directory, which stays open from its first use on. So its files stay those of this disk
    /// whatever is mounted over its path later, and a sync cannot fail because no file descriptor
    /// is free.
    fn directory(&self) -> io::Result<&File> {
        if let Some(lock) = &self.lock {
            return Ok(lock);
        }
        if self.directory.get().is_none() {
            // Another thread may set it first, which is as good.
            let _ = self.directory.set(File::open(&self.path)?);
        }
        Ok(self.directory.get().expect("set just now"))
    }

    /// Where a file of the directory is found, whatever its path means by now.
    fn at(&self, name: &str) -> io::Result<PathBuf> {
        Ok(PathBuf::from(format!("/proc/self/fd/{}", self.directory()?.as_raw_fd())).join(name))
    }
}

/// Writes whole blocks with `O_DIRECT`.
fn write_directly(file: &File, parts: &[&[u8]], offset: u64) -> io::Result<()> {
    let direct = open_for_direct_writes(file)?;

    // The kernel needs aligned memory, which the buffers of the pool are.
    let mut aligned = transfer_buffer(parts.iter().map(|part| part.len()).sum());
    let mut filled = 0;
    for part in parts {
        aligned.as_mut()[filled..][..part.len()].copy_from_slice(part);
        filled += part.len();
    }
    direct.write_all_at(aligned.as_ref(), offset)
}

/// Reads with `O_DIRECT` from the start of a block. Returns false if the file system refuses that,
/// or if the file ends before the last block does.
fn read_directly(file: &File, into: &mut [u8], offset: u64) -> io::Result<bool> {
    // On the same descriptor, the flag would also apply to the file's other readers.
    let path = format!("/proc/self/fd/{}", file.as_raw_fd());
    let Ok(direct) = OpenOptions::new().read(true).custom_flags(libc::O_DIRECT).open(path) else {
        return Ok(false);
    };

    // The kernel needs whole blocks and aligned memory, which the buffers of the pool are.
    let mut aligned = transfer_buffer(into.len().next_multiple_of(DIRECT_ALIGNMENT));
    match direct.read_exact_at(aligned.as_mut(), offset) {
        Ok(()) => {
            into.copy_from_slice(&aligned.as_ref()[..into.len()]);
            Ok(true)
        }
        Err(error) => match error.kind() {
            io::ErrorKind::InvalidInput | io::ErrorKind::UnexpectedEof => Ok(false),
            // A disk that fails must be reported, and a read from the page cache would hide that.
            _ => Err(error),
        },
    }
}

/// Restricts a file that an earlier release has created.
fn make_private(file: &File) {
    if file.metadata().is_ok_and(|metadata| is_exposed(&metadata)) {
        // Some file systems have no modes. `vsctl doctor` warns of them.
        let _ = file.set_permissions(fs::Permissions::from_mode(PRIVATE_MODE));
    }
}

/// Whether other users than its owner have access to a file.
pub fn is_exposed(metadata: &fs::Metadata) -> bool {
    metadata.mode() & 0o077 != 0
}

/// Offsets and lengths as the kernel takes them.
fn signed(value: u64) -> io::Result<i64> {
    i64::try_from(value).map_err(io::Error::other)
}

impl Disk for LocalDir {
    type File = File;

    fn list(&self) -> io::Result<Vec<String>> {
        let names = fs::read_dir(self.at("")?)?
            .map(|entry| Ok(entry?.file_name().to_string_lossy().into_owned()));
        names.collect()
    }

    fn create(&self, name: &str) -> io::Result<File> {
        self.writable().create_new(true).mode(PRIVATE_MODE).open(self.at(name)?)
    }

    /// For reading only where the file system is read-only: what is there can still be served.
    fn open(&self, name: &str) -> io::Result<File> {
        let path = self.at(name)?;
        match self.writable().open(&path) {
            Err(error) if error.kind() == io::ErrorKind::ReadOnlyFilesystem => File::open(&path),
            opened => opened.inspect(make_private),
        }
    }

    fn remove(&self, name: &str) -> io::Result<()> {
        fs::remove_file(self.at(name)?)
    }

    fn is_linked(&self, file: &File, name: &str) -> io::Result<bool> {
        match fs::metadata(self.at(name)?) {
            Ok(named) => Ok(FileId::of(&named) == FileId::of(&file.metadata()?)),
            Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(false),
            Err(error) => Err(error),
        }
    }

    fn sync_dir(&self) -> io::Result<()> {
        self.directory()?.sync_all()
    }

    fn size(&self, file: &File) -> io::Result<u64> {
        Ok(file.metadata()?.len())
    }

    fn read_at(&self, file: &File, into: &mut [u8], offset: u64) -> io::Result<()> {
        file.read_exact_at(into, offset)
    }

    fn read_cached_at(&self, file: &File, into: &mut [u8], offset: u64) -> bool {
        let length = into.len();
        preadv2(file, &mut [IoSliceMut::new(into)], offset, ReadWriteFlags::NOWAIT) == Ok(length)
    }

    fn read_uncached_at(&self, file: &File, into: &mut [u8], offset: u64) -> io::Result<()> {
        if read_directly(file, into, offset)? {
            return Ok(());
        }
        self.read_at(file, into, offset)
    }

    fn write_uncached_at(&self, file: &File, parts: &[&[u8]], offset: u64) -> io::Result<()> {
        let bytes: usize = parts.iter().map(|part| part.len()).sum();
        if bytes < DIRECT_BYTES_MIN || !self.writes_directly.load(Relaxed) {
            return self.write_at(file, parts, offset);
        }

        let Err(error) = write_directly(file, parts, offset) else { return Ok(()) };
        match error.raw_os_error() {
            // A disk that fails must be reported, and a buffered write would hide that until the sync.
            Some(libc::EIO) => return Err(error),
            Some(libc::EINVAL | libc::ENOENT | libc::EACCES) => {
                self.writes_directly.store(false, Relaxed)
            }
            _ => {}
        }
        self.write_at(file, parts, offset)
    }

    fn write_at(&self, file: &File, parts: &[&[u8]], offset: u64) -> io::Result<()> {
        let slices: Vec<_> = parts.iter().map(|part| IoSlice::new(part)).collect();
        let mut written = loop {
            match pwritev(file, &slices, signed(offset)?) {
                Err(Errno::EINTR) => {}
                written => break written?,
            }
        };

        // a write may be cut short, by a signal or a disk that is about to be full: the rest is
        // written part by part
        let mut at = offset;
        for part in parts {
            let done = written.min(part.len());
            file.write_all_at(&part[done..], at + done as u64)?;
            written -= done;
            at += part.len() as u64;
        }
        Ok(())
    }

    fn punch(&self, file: &File, offset: u64, bytes: u64) -> io::Result<()> {
        let flags = FallocateFlags::FALLOC_FL_PUNCH_HOLE | FallocateFlags::FALLOC_FL_KEEP_SIZE;
        Ok(fallocate(file, flags, signed(offset)?, signed(bytes)?)?)
    }

    fn allocate(&self, file: &File, offset: u64, bytes: u64) -> io::Result<()> {
        if self.quirks.fakes_allocation {
            return Err(io::ErrorKind::Unsupported.into());
        }
        Ok(fallocate(file, FallocateFlags::FALLOC_FL_KEEP_SIZE, signed(offset)?, signed(bytes)?)?)
    }

    /// Drops allocated blocks behind the end too, which punching there does not do on ext4.
    fn truncate(&self, file: &File, length: u64) -> io::Result<()> {
        file.set_len(length)
    }

    fn allocated_bytes(&self, file: &File) -> io::Result<u64> {
        let metadata = file.metadata()?;
        // Where a hole frees no space it counts as garbage, so that compaction frees it.
        let kept = if self.quirks.keeps_punched_space { metadata.len() } else { 0 };
        Ok(kept.max(metadata.blocks() * STAT_BLOCK_BYTES))
    }

    fn drop_cache(&self, file: &File, offset: u64, bytes: u64) -> io::Result<()> {
        Ok(posix_fadvise(
            file,
            signed(offset)?,
            signed(bytes)?,
            PosixFadviseAdvice::POSIX_FADV_DONTNEED,
        )?)
    }

    fn keeps_punched_space(&self) -> bool {
        self.quirks.keeps_punched_space
    }

    /// fdatasync: the data, and what is needed to find it again, like the length.
    fn sync(&self, file: &File) -> io::Result<()> {
        file.sync_data()
    }

    /// As `df` counts: what is kept back for root belongs to nobody.
    fn space(&self) -> io::Result<DiskSpace> {
        let stat = fstatvfs(self.directory()?)?;
        let used = stat.blocks().saturating_sub(stat.blocks_free());
        let bytes = |blocks: u64| blocks * stat.fragment_size();
        Ok(DiskSpace {
            total: bytes(used + stat.blocks_available()),
            free: bytes(stat.blocks_available()),
        })
    }
}

/// A directory of superblocks that is read while a daemon may write to it. Refuses every change.
#[derive(Debug)]
pub struct ReadOnlyDisk {
    path: PathBuf,
    real: RealDisk,
}

impl ReadOnlyDisk {
    pub fn new(path: &Path) -> Self {
        Self { path: path.to_owned(), real: RealDisk::new(path, None) }
    }
}

fn refused<T>() -> io::Result<T> {
    Err(io::ErrorKind::ReadOnlyFilesystem.into())
}

impl Disk for ReadOnlyDisk {
    type File = File;

    fn list(&self) -> io::Result<Vec<String>> {
        self.real.list()
    }

    fn create(&self, _: &str) -> io::Result<File> {
        refused()
    }

    /// Anything may have a superblock's name: a pipe must not be waited for.
    fn open(&self, name: &str) -> io::Result<File> {
        let file = OpenOptions::new()
            .read(true)
            .custom_flags(libc::O_NONBLOCK)
            .open(self.path.join(name))?;
        if file.metadata()?.is_file() {
            Ok(file)
        } else {
            Err(io::Error::other("it is not a file"))
        }
    }

    fn remove(&self, _: &str) -> io::Result<()> {
        refused()
    }

    fn sync_dir(&self) -> io::Result<()> {
        refused()
    }

    fn size(&self, file: &File) -> io::Result<u64> {
        self.real.size(file)
    }

    fn read_at(&self, file: &File, into: &mut [u8], offset: u64) -> io::Result<()> {
        self.real.read_at(file, into, offset)
    }

    fn write_at(&self, _: &File, _: &[&[u8]], _: u64) -> io::Result<()> {
        refused()
    }

    fn punch(&self, _: &File, _: u64, _: u64) -> io::Result<()> {
        refused()
    }

    fn allocate(&self, _: &File, _: u64, _: u64) -> io::Result<()> {
        refused()
    }

    fn truncate(&self, _: &File, _: u64) -> io::Result<()> {
        refused()
    }

    fn allocated_bytes(&self, file: &File) -> io::Result<u64> {
        self.real.allocated_bytes(file)
    }

    fn drop_cache(&self, file: &File, offset: u64, bytes: u64) -> io::Result<()> {
        self.real.drop_cache(file, offset, bytes)
    }

    fn sync(&self, _: &File) -> io::Result<()> {
        refused()
    }

    fn space(&self) -> io::Result<DiskSpace> {
        self.real.space()
    }
}

#[cfg(test)]
mod tests {
    use nix::fcntl::{FcntlArg, fcntl};

    use super::*;

    #[test]
    fn files_are_private_even_if_an_earlier_release_made_them() {
        let folder = tempfile::tempdir().expect("a folder");
        let disk = LocalDir::new(folder.path(), None);
        let mode_of = |file: &File| file.metadata().expect("open").mode() & 0o777;

        let created = disk.create("1.vsb").expect("created");
        assert_eq!(mode_of(&created), 0o600);

        created.set_permissions(fs::Permissions::from_mode(0o644)).expect("changed");
        assert_eq!(mode_of(&disk.open("1.vsb").expect("opened")), 0o600);
    }

    #[test]
    fn an_uncached_write_reads_back_even_if_it_cannot_be_direct() {
        let folder = tempfile::tempdir().expect("a folder");
        let payload = Vec::from_iter((0..251).cycle().take(DIRECT_BYTES_MIN - 3));

        // No file system takes a direct write at the second offset.
        for offset in [4096, 4097] {
            let disk =
                LocalDir { writes_directly: true.into(), ..LocalDir::new(folder.path(), None) };
            let file = disk.create(&offset.to_string()).expect("created");
            disk.write_uncached_at(&file, &[b"abc", &payload], offset).expect("written");

            let mut read = vec![0; DIRECT_BYTES_MIN];
            disk.read_at(&file, &mut read, offset).expect("read");
            assert!(read == [b"abc", &payload[..]].concat(), "at {offset}");
        }
    }

    /// ZFS and NFS cannot be mounted everywhere, so their quirks are set by hand.
    #[test]
    fn quirks_change_how_files_are_written_and_counted() {
        let folder = tempfile::tempdir().expect("a folder");
        for has in [false, true] {
            let quirks =
                Quirks { keeps_punched_space: has, fakes_allocation: has, reports_full_late: has };
            let disk = LocalDir { quirks, ..LocalDir::new(folder.path(), None) };
            let file = disk.create(&has.to_string()).expect("created");
            assert_eq!(fcntl(&file, FcntlArg::F_GETFL).expect("open") & libc::O_DSYNC != 0, has);
            assert_eq!(disk.allocate(&file, 0, 4096).is_err(), has);
            disk.truncate(&file, 1 << 20).expect("a hole");
            assert_eq!(disk.allocated_bytes(&file).expect("open") >= 1 << 20, has);
        }
    }
}
