//! Where the bytes of a download go, and the hash that is taken of them on the way.

use std::{
    fs::File,
    io::{self, Read, Seek, Write},
    os::unix::fs::FileExt,
    path::PathBuf,
    sync::Arc,
    thread::{self, JoinHandle},
};

use bytes::Bytes;
use tokio::{sync::mpsc, task};
use vs_client::cli::direct_io::{DIRECT_ALIGNMENT, open_for_direct_writes, suits_direct_writes};
use vs_core::{
    error::{ErrorCode, Failure},
    hash::{Hash, Hasher},
    pool::transfer_buffer,
};
use vs_export::{
    checksum::{ReadFrom, length_and_hash},
    written_files::{file_error, sync_file},
};

/// After this many bytes the disk is told to write them, so that little is left for the last sync.
const WRITE_BACK_BYTES: usize = 16 << 20;
/// Chunks that wait to be hashed.
const HASH_QUEUE_LENGTH: usize = 4;

pub(crate) enum Sink<'a> {
    File(&'a mut PartFile),
    Stdout,
}

impl Sink<'_> {
    pub(crate) fn write(&mut self, bytes: &[u8]) -> anyhow::Result<()> {
        match self {
            Self::File(file) => Ok(file.write(bytes)?),
            Self::Stdout => write_to_stdout(bytes),
        }
    }

    /// Reads the next bytes if the file has them and they match `hash`. Otherwise cuts off the file
    /// there.
    pub(crate) fn skip_if_present(
        &mut self,
        bytes: usize,
        hash: &Hash,
    ) -> Result<Option<Bytes>, Failure> {
        let Self::File(PartFile { file, path, .. }) = self else { return Ok(None) };
        let mut present = vec![0; bytes];
        let fail = |error: io::Error| file_error(path, "read", &error);
        let at = file.stream_position().map_err(fail)?;
        match file.read_exact(&mut present) {
            Ok(()) if Hash::of(&present) == *hash => return Ok(Some(present.into())),
            Ok(()) => {}
            Err(error) if error.kind() == io::ErrorKind::UnexpectedEof => {}
            Err(error) => return Err(fail(error)),
        }
        file.set_len(at).and_then(|()| file.seek(io::SeekFrom::Start(at))).map_err(fail)?;
        Ok(None)
    }
}

/// The incomplete file of a download.
pub(crate) struct PartFile {
    pub file: File,
    path: PathBuf,
    unsynced_bytes: usize,
    write_back: Option<JoinHandle<io::Result<()>>>,
}

impl PartFile {
    pub(crate) fn new(file: File, path: PathBuf) -> Self {
        Self { file, path, unsynced_bytes: 0, write_back: None }
    }

    /// Goes to its beginning, and returns its length.
    pub(crate) fn rewind(&mut self) -> Result<u64, Failure> {
        let length = self.file.rewind().and_then(|()| Ok(self.file.metadata()?.len()));
        length.map_err(|error| self.write_error(&error))
    }

    fn write(&mut self, bytes: &[u8]) -> Result<(), Failure> {
        self.file.write_all(bytes).map_err(|error| self.write_error(&error))?;
        self.note_written(bytes.len())
    }

    /// A handle with which several threads read and write the file.
    pub(crate) fn at_offsets(&self) -> Result<Arc<OffsetFile>, Failure> {
        let file = self.file.try_clone().map_err(|error| self.write_error(&error))?;
        let direct =
            if suits_direct_writes(&self.path) { open_for_direct_writes(&file).ok() } else { None };
        Ok(Arc::new(OffsetFile { file, direct, path: self.path.clone() }))
    }

    /// Cuts off what lies behind `bytes`, and returns the length of the file.
    pub(crate) fn truncate_to(&mut self, bytes: u64) -> Result<u64, Failure> {
        if self.rewind()? > bytes {
            self.file.set_len(bytes).map_err(|error| self.write_error(&error))?;
        }
        self.rewind()
    }

    /// Counts bytes that were written, and has the disk write them in the background.
    pub(crate) fn note_written(&mut self, bytes: usize) -> Result<(), Failure> {
        self.unsynced_bytes += bytes;

        let is_disk_idle = self.write_back.as_ref().is_none_or(JoinHandle::is_finished);
        if self.unsynced_bytes >= WRITE_BACK_BYTES && is_disk_idle {
            self.end_write_back()?;
            let file = self.file.try_clone().map_err(|error| self.write_error(&error))?;
            self.write_back = Some(thread::spawn(move || file.sync_data()));
            self.unsynced_bytes = 0;
        }
        Ok(())
    }

    /// Makes all of it durable.
    pub(crate) async fn sync(&mut self) -> Result<(), Failure> {
        self.end_write_back()?;
        sync_file(&self.file, &self.path).await
    }

    /// Fails if another program has cut the file short, or added to it.
    pub(crate) fn check_length(&mut self, bytes: u64) -> Result<(), Failure> {
        match self.rewind()? {
            length if length == bytes => Ok(()),
            length => Err(self.changed(format!("it has {length} bytes instead of {bytes}"))),
        }
    }

    /// Reads the synced file from the disk, and compares its hash.
    pub(crate) async fn read_back(&self, sha256: Hash) -> Result<(), Failure> {
        let read = length_and_hash(&self.path, ReadFrom::Medium).await;
        let (_, found) = read.map_err(|error| file_error(&self.path, "read", &error))?;
        if found == sha256 {
            return Ok(());
        }
        Err(self.changed("reading it back gives another SHA-256".to_owned()))
    }

    fn changed(&self, why: String) -> Failure {
        let what = format!("{} does not hold what was downloaded", self.path.display());
        Failure::new(ErrorCode::LocalFile, what)
            .because(why)
            .because("another program has changed it, or its disk is faulty")
            .hint("run the same command again")
    }

    /// The kernel reports a failed write to one sync only, so no result of one may be dropped.
    fn end_write_back(&mut self) -> Result<(), Failure> {
        let Some(write_back) = self.write_back.take() else { return Ok(()) };
        let synced = write_back.join().unwrap_or_else(|_| Err(io::Error::other("syncing failed")));
        synced.map_err(|error| self.write_error(&error))
    }

    fn write_error(&self, error: &io::Error) -> Failure {
        file_error(&self.path, "write", error)
    }
}

/// The incomplete file of a download, for reads and writes at any offset.
pub(crate) struct OffsetFile {
    file: File,
    /// The same file, for writes that bypass the page cache.
    direct: Option<File>,
    path: PathBuf,
}

impl OffsetFile {
    pub(crate) fn read_at(&self, offset: u64, length: usize) -> Result<Bytes, Failure> {
        let mut buffer = transfer_buffer(length);
        let read = self.file.read_exact_at(buffer.as_mut(), offset);
        read.map_err(|error| file_error(&self.path, "read", &error))?;
        Ok(buffer.freeze())
    }

    pub(crate) fn write_at(&self, offset: u64, bytes: &[u8]) -> Result<(), Failure> {
        let written = match self.write_directly(offset, bytes) {
            Err(error) if error.kind() == io::ErrorKind::InvalidInput => {
                self.file.write_all_at(bytes, offset)
            }
            written => written,
        };
        written.map_err(|error| file_error(&self.path, "write", &error))
    }

    /// Fails with `InvalidInput`, as the kernel does, if these bytes cannot be written directly.
    fn write_directly(&self, offset: u64, bytes: &[u8]) -> io::Result<()> {
        let is_aligned = offset.is_multiple_of(DIRECT_ALIGNMENT as u64)
            && bytes.len().is_multiple_of(DIRECT_ALIGNMENT);
        let Some(direct) = &self.direct else { return Err(io::ErrorKind::InvalidInput.into()) };
        if !is_aligned {
            return Err(io::ErrorKind::InvalidInput.into());
        }
        if bytes.as_ptr().addr().is_multiple_of(DIRECT_ALIGNMENT) {
            return direct.write_all_at(bytes, offset);
        }

        let mut aligned = transfer_buffer(bytes.len());
        aligned.as_mut().copy_from_slice(bytes);
        direct.write_all_at(aligned.as_ref(), offset)
    }
}

/// Hashes a track on a thread of its own, since that is the slowest step of a download.
pub(crate) struct TrackHasher {
    queue: mpsc::Sender<Bytes>,
    hash: task::JoinHandle<Hash>,
    pub bytes: u64,
}

impl TrackHasher {
    pub(crate) fn start() -> Self {
        let (queue, mut queued) = mpsc::channel::<Bytes>(HASH_QUEUE_LENGTH);
        let hash = task::spawn_blocking(move || {
            let mut hasher = Hasher::default();
            while let Some(bytes) = queued.blocking_recv() {
                hasher.update(&bytes);
            }
            hasher.finish()
        });
        Self { queue, hash, bytes: 0 }
    }

    pub(crate) async fn update(&mut self, bytes: Bytes) {
        self.bytes += bytes.len() as u64;
        // If the thread has ended, `finish` says so.
        let _ = self.queue.send(bytes).await;
    }

    pub(crate) async fn finish(self) -> Result<Hash, Failure> {
        drop(self.queue);
        self.hash.await.map_err(|panic| Failure::new(ErrorCode::Internal, panic.to_string()))
    }
}

/// Writes bytes of a video. A closed pipe is an error here, because the download cannot be finished.
pub(crate) fn write_to_stdout(bytes: &[u8]) -> anyhow::Result<()> {
    let mut stdout = io::stdout().lock();
    match stdout.write_all(bytes).and_then(|()| stdout.flush()) {
        Err(error) if error.kind() == io::ErrorKind::BrokenPipe => {
            let failure = Failure::new(ErrorCode::LocalFile, "the download is incomplete");
            Err(failure.because("standard output was closed (broken pipe)").into())
        }
        written => Ok(written?),
    }
}

#[cfg(test)]
mod tests {
    use std::fs;

    use super::*;

    fn part_file(dir: &tempfile::TempDir, content: &[u8]) -> PartFile {
        let path = dir.path().join("a.part");
        fs::write(&path, content).unwrap();
        PartFile::new(File::options().read(true).write(true).open(&path).unwrap(), path)
    }

    #[test]
    fn a_file_of_another_length_is_refused() {
        let dir = tempfile::tempdir().unwrap();
        let mut file = part_file(&dir, b"aaa");
        assert_eq!([2, 3, 4].map(|bytes| file.check_length(bytes).is_ok()), [false, true, false]);
    }

    #[tokio::test]
    async fn reading_back_finds_a_changed_byte() {
        let dir = tempfile::tempdir().unwrap();
        let file = part_file(&dir, b"aaa");
        file.read_back(Hash::of(b"aaa")).await.unwrap();

        fs::write(&file.path, b"aba").unwrap();
        assert_eq!(file.read_back(Hash::of(b"aaa")).await.unwrap_err().code, ErrorCode::LocalFile);
    }

    #[test]
    fn resume_verifies_and_truncates_the_partial_file() {
        let dir = tempfile::tempdir().unwrap();
        let mut file = part_file(&dir, b"aaabbbXX");
        let mut sink = Sink::File(&mut file);
        assert!(sink.skip_if_present(3, &Hash::of(b"aaa")).unwrap().is_some());
        assert!(sink.skip_if_present(3, &Hash::of(b"ccc")).unwrap().is_none());
        sink.write(b"ccc").unwrap();
        assert_eq!(fs::read(&file.path).unwrap(), b"aaaccc");
    }
}
