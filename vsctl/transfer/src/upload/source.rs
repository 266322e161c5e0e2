//! Reads the bytes of an upload: from a file or the parts of a DVD, at any offset, or from standard
//! input, which is read once.
//!
//! Both hand out blocks in order, hash them the first time, and can start again from the server's
//! offset. The bytes of standard input are kept until they are durable on the server.
//!
//! Files below [`HASH_FIRST_BYTES_MAX`] are hashed before they are sent, because that takes
//! milliseconds and may make sending unnecessary. Longer ones are hashed while they are sent,
//! unless the cluster has no space for them.

use std::{
    collections::VecDeque,
    fs::{self, File, Metadata},
    io::{self, Read},
    os::unix::fs::MetadataExt,
    path::{Path, PathBuf},
    sync::{Arc, Mutex},
    time::{Duration, UNIX_EPOCH},
};

use bytes::Bytes;
use tokio::sync::{Notify, mpsc};
use vs_client::cli::uncached::evict;
use vs_core::{
    error::{ErrorCode, Failure},
    hash::{Hash, Hasher},
    limit::{APPEND_BYTES_MAX, HEAD_START_BYTES_MIN, TAIL_BYTES_MAX},
    media::moov::find_moov,
    pool::transfer_buffer,
    sync::lock,
    text::shell_quote_path,
};

use vs_library::naming::stem_of;

use crate::scan::{
    discs::{
        bluray,
        dvd::{self, Dvd},
        piece::Piece,
    },
    naming::title_from_path,
    unreadable::unreadable,
};

/// Files below this are hashed before they are sent.
pub(crate) const HASH_FIRST_BYTES_MAX: u64 = 64 << 20;
/// A file must not have grown for this long before it is sent, and for longer if a program has it
/// open for writing.
const QUIET_TIME: Duration = Duration::from_secs(1);
const QUIET_TIME_WHILE_OPEN: Duration = Duration::from_secs(15);
const GROWTH_CHECK_INTERVAL: Duration = Duration::from_millis(50);
/// How many blocks to read ahead of the network.
const READ_AHEAD: usize = 4;
/// Most bytes of standard input to keep for a retry. The server must acknowledge them at least this
/// often.
const REPLAY_BYTES_MAX: usize = 64 << 20;

/// Consecutive bytes of the input, which one `Append` request carries.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Block {
    pub(crate) offset: u64,
    pub data: Bytes,
}

impl Block {
    fn end(&self) -> u64 {
        self.offset + self.data.len() as u64
    }
}

/// The blocks of an input in order. An error is the last item.
pub(crate) type Blocks = mpsc::Receiver<Result<Block, Failure>>;

/// Tells whether a file has changed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct FileVersion {
    pub size: u64,
    pub modified_ns: u64,
}

impl FileVersion {
    /// Returns the version of any file or folder, even an empty one.
    pub fn of_file(path: &Path) -> Result<Self, Failure> {
        Self::of(&[Piece::whole(path)])
    }

    fn of(parts: &[Piece]) -> Result<Self, Failure> {
        let mut version = Self { size: 0, modified_ns: 0 };
        for part in parts {
            let metadata = metadata(&part.path)?;
            let nanos =
                i128::from(metadata.mtime()) * 1_000_000_000 + i128::from(metadata.mtime_nsec());
            version.size += part.range.as_ref().map_or(metadata.len(), |it| it.end - it.start);
            version.modified_ns = version.modified_ns.max(u64::try_from(nanos).unwrap_or(0));
        }
        Ok(version)
    }
}

/// A file or a DVD to upload. Its clones share one running hash.
#[derive(Clone, Debug)]
pub struct FileSource {
    pub path: PathBuf,
    /// What is sent as one: `path` itself, or the files of the DVD that it is.
    parts: Vec<Piece>,
    pub version: FileVersion,
    running_hash: Arc<Mutex<RunningHash>>,
}

/// The hash of the bytes read so far, however often the reading has started again.
#[derive(Debug, Default)]
struct RunningHash {
    hasher: Hasher,
    bytes: u64,
    /// Whether the end was read.
    complete: bool,
}

impl RunningHash {
    /// Hashes the new part of these bytes. Bytes after a gap are ignored, and then there is no hash
    /// of the whole.
    fn update(&mut self, offset: u64, data: &[u8]) {
        let known = self.bytes.checked_sub(offset).and_then(|known| usize::try_from(known).ok());
        if let Some(new) = known.and_then(|known| data.get(known..)) {
            self.hasher.update(new);
            self.bytes += new.len() as u64;
        }
    }
}

impl FileSource {
    /// Checks that the path is a readable file with contents, or a DVD.
    pub fn open(path: &Path) -> Result<Self, Failure> {
        match Dvd::open(path)? {
            Some(dvd) => Self::of_parts(path, dvd.title),
            None => Self::open_whole(path),
        }
    }

    /// Opens a file that is uploaded as it is, even if it is a DVD image.
    pub(crate) fn open_whole(path: &Path) -> Result<Self, Failure> {
        Self::of_parts(path, vec![Piece::whole(path)])
    }

    fn of_parts(path: &Path, parts: Vec<Piece>) -> Result<Self, Failure> {
        let shown = path.display();
        if parts[0].path.try_exists().is_ok_and(|exists| !exists) {
            let mut failure = Failure::new(ErrorCode::NotFound, format!("no such file: {shown}"));

            // Users of `cp` name the destination last.
            if path.as_os_str().as_encoded_bytes().ends_with(b"/") {
                failure = failure.hint(format!(
                    "to upload into a folder of the library, use `--folder {}`",
                    shell_quote_path(path)
                ));
            }
            return Err(failure);
        }
        let metadata = metadata(&parts[0].path)?;
        if metadata.is_dir() {
            return Err(Failure::new(ErrorCode::Invalid, format!("{shown} is a directory")).hint(
                format!("upload the files in it: `vsctl upload -r {}`", shell_quote_path(path)),
            ));
        }
        if !metadata.is_file() {
            return Err(Failure::new(ErrorCode::Invalid, format!("{shown} is not a regular file"))
                .hint(format!(
                    "read it from standard input: `vsctl upload - < {}`",
                    shell_quote_path(path)
                )));
        }
        if metadata.len() == 0 {
            return Err(Failure::new(ErrorCode::MediaRejected, format!("{shown} is empty")));
        }
        File::open(&parts[0].path).map_err(|error| unreadable(path, &error))?;

        Ok(Self {
            path: path.to_owned(),
            version: FileVersion::of(&parts)?,
            parts,
            running_hash: Arc::default(),
        })
    }

    /// The name that it is stored with.
    pub fn file_name(&self) -> String {
        if let Some((disc, set)) = dvd::split_title_path(&self.path) {
            let main = Self { path: disc.to_owned(), ..self.clone() }.file_name();
            return format!("{} (title {set}).vob", stem_of(&main));
        }
        if self.parts[0].range.is_some() {
            return format!("{}.vob", self.path.file_stem().unwrap_or_default().to_string_lossy());
        }
        let place = bluray::place_of(&self.path);
        if place != self.path {
            return format!("{}.m2ts", title_from_path(place).as_deref().unwrap_or("Blu-ray"));
        }
        if self.parts[0].path != self.path {
            return format!("{}.vob", title_from_path(&self.path).as_deref().unwrap_or("DVD"));
        }
        self.path.file_name().unwrap_or(self.path.as_os_str()).to_string_lossy().into_owned()
    }

    /// Returns its path, unless it is taken out of a disc.
    pub(crate) fn whole_file(&self) -> Option<&Path> {
        match &self.parts[..] {
            [only] if only.range.is_none() && only.path == self.path => Some(&self.path),
            _ => None,
        }
    }

    /// Returns its path without links. That of a DVD's title leads to no file.
    pub(crate) fn canonical_path(&self) -> io::Result<PathBuf> {
        match dvd::split_title_path(&self.path) {
            Some((disc, _)) => {
                Ok(disc.canonicalize()?.join(self.path.file_name().unwrap_or_default()))
            }
            None => self.path.canonicalize(),
        }
    }

    /// Watches a file that was written just now, and fails if it grows.
    pub(crate) async fn wait_until_quiet(&self) -> Result<(), Failure> {
        // The clock of a network share may be ahead. Such a file counts as just written.
        let age = (UNIX_EPOCH + Duration::from_nanos(self.version.modified_ns))
            .elapsed()
            .unwrap_or_default();
        let is_open = age < QUIET_TIME_WHILE_OPEN
            && self.parts.iter().any(|part| is_open_for_writing(&part.path));
        let quiet_time = if is_open { QUIET_TIME_WHILE_OPEN } else { QUIET_TIME };
        let left = quiet_time.saturating_sub(age);

        for _ in 0..left.as_millis() / GROWTH_CHECK_INTERVAL.as_millis() {
            tokio::time::sleep(GROWTH_CHECK_INTERVAL).await;
            self.check_size()?;
        }
        Ok(())
    }

    /// Drops the file from the page cache, so that the next read comes from its card or disk.
    pub(crate) async fn evict(&self) -> Result<(), Failure> {
        for part in &self.parts {
            evict_file(&part.path).await?;
        }
        Ok(())
    }

    /// Hashes the whole file if it is short.
    pub(crate) async fn hash_if_short(&self) -> Result<Option<Hash>, Failure> {
        if self.version.size >= HASH_FIRST_BYTES_MAX {
            return Ok(None);
        }
        self.hash_up_to(self.version.size).await?;
        Ok(self.hash())
    }

    /// Hashes the whole file. `on_progress` gets the number of bytes done.
    pub async fn hash_whole(&self, on_progress: impl Fn(u64)) -> Result<Option<Hash>, Failure> {
        let mut done = 0;
        while done < self.version.size {
            done = self.version.size.min(done + HASH_FIRST_BYTES_MAX);
            self.hash_up_to(done).await?;
            on_progress(done);
        }
        self.check_unchanged().await?;
        Ok(self.hash())
    }

    /// The hash of the whole file, once all of it was read.
    pub fn hash(&self) -> Option<Hash> {
        let running_hash = lock(&self.running_hash);
        (running_hash.bytes == self.version.size).then(|| running_hash.hasher.clone().finish())
    }

    /// Hashes the bytes before an offset, which an earlier command has sent.
    pub(crate) async fn hash_up_to(&self, offset: u64) -> Result<(), Failure> {
        let source = self.clone();
        let read = move || {
            let from = lock(&source.running_hash).bytes;
            source.read(from, offset, APPEND_BYTES_MAX, |block| {
                lock(&source.running_hash).update(block.offset, &block.data);
                true
            })
        };
        tokio::task::spawn_blocking(read).await.map_err(reader_panicked)?
    }

    /// The bytes from an offset to the end, in blocks of at most `block_bytes`.
    pub fn blocks(&self, from: u64, block_bytes: usize) -> Blocks {
        let (queue, blocks) = mpsc::channel(READ_AHEAD);
        let source = self.clone();
        tokio::task::spawn_blocking(move || {
            let hand_out = |block: Block| {
                lock(&source.running_hash).update(block.offset, &block.data);
                queue.blocking_send(Ok(block)).is_ok()
            };
            let read = source.read(from, source.version.size, block_bytes, hand_out);
            if let Err(failure) = read {
                let _ = queue.blocking_send(Err(failure));
            }
        });
        blocks
    }

    /// The end of the file, if the node needs it first to make the tracks while the rest arrives.
    /// Otherwise it is empty, also after an error, which sending the file reports.
    pub(crate) async fn tail(&self) -> Bytes {
        let source = self.clone();
        let read = move || {
            let size = source.version.size;
            let read_at = |into: &mut [u8], offset| source.reader_at(offset)?.read_exact(into);
            let start = find_moov(size, read_at).ok()??.frames_end?;
            let length = usize::try_from(size - start).ok().filter(|it| *it <= TAIL_BYTES_MAX)?;

            let mut tail = vec![0; length];
            read_at(&mut tail, start).ok()?;
            Some(Bytes::from(tail))
        };

        if self.version.size < HEAD_START_BYTES_MIN {
            return Bytes::new();
        }
        tokio::task::spawn_blocking(read).await.ok().flatten().unwrap_or_default()
    }

    /// Passes the bytes `from..to` to `take`, until that returns false.
    fn read(
        &self,
        from: u64,
        to: u64,
        block_bytes: usize,
        mut take: impl FnMut(Block) -> bool,
    ) -> Result<(), Failure> {
        let fail = |error: io::Error| unreadable(&self.path, &error);
        let mut file = self.reader_at(from).map_err(fail)?;
        let mut offset = from;
        while offset < to {
            self.check_size()?;
            let length = usize::try_from(to - offset).unwrap_or(usize::MAX).min(block_bytes);
            let mut buffer = transfer_buffer(length);
            let read = read_some(&mut file, buffer.as_mut()).map_err(fail)?;
            if read == 0 {
                return Err(self.changed());
            }

            if !take(Block { offset, data: buffer.freeze().slice(..read) }) {
                return Ok(());
            }
            offset += read as u64;
        }
        Ok(())
    }

    /// Reads all parts as one stream, without the first `skip` bytes.
    fn reader_at(&self, mut skip: u64) -> io::Result<Box<dyn Read>> {
        let mut reader: Box<dyn Read> = Box::new(io::empty());
        for part in &self.parts {
            let skipped = skip.min(part.bytes()?);
            skip -= skipped;
            reader = Box::new(reader.chain(part.reader_at(skipped)?));
        }
        Ok(reader)
    }

    /// Returns the version that the file has now, unless its size has changed.
    fn check_size(&self) -> Result<FileVersion, Failure> {
        match FileVersion::of(&self.parts)? {
            now if now.size > self.version.size => Err(self.refusal("is still being written")),
            now if now.size < self.version.size => Err(self.changed()),
            now => Ok(now),
        }
    }

    /// Fails unless the file still has the bytes that were read. It is read again if its time stamp
    /// has changed.
    pub(crate) async fn check_unchanged(&self) -> Result<(), Failure> {
        if self.check_size()? == self.version {
            return Ok(());
        }
        let again = Self { running_hash: Arc::default(), ..self.clone() };
        again.hash_up_to(self.version.size).await?;
        if again.hash() == self.hash() { Ok(()) } else { Err(self.changed()) }
    }

    fn changed(&self) -> Failure {
        self.refusal("changed while it was being read")
    }

    fn refusal(&self, what: &str) -> Failure {
        Failure::new(ErrorCode::LocalFile, format!("{} {what}", self.path.display()))
            .because("the upload was cancelled")
            .hint(format!(
                "upload it once it is complete: `vsctl upload {}`",
                shell_quote_path(&self.path)
            ))
    }
}

/// Drops a file from the page cache, so that the next read comes from its card or disk.
pub(super) async fn evict_file(path: &Path) -> Result<(), Failure> {
    let owned = path.to_owned();
    let evicted = tokio::task::spawn_blocking(move || evict(&File::open(owned)?)).await;
    evicted.map_err(reader_panicked)?.map_err(|error| unreadable(path, &error))
}

fn metadata(path: &Path) -> Result<Metadata, Failure> {
    fs::metadata(path).map_err(|error| unreadable(path, &error))
}

/// Whether a process has the file open for writing, as far as `/proc` shows it to this user. The
/// mode of a descriptor's link tells how it was opened.
pub fn is_open_for_writing(path: &Path) -> bool {
    let Ok(path) = path.canonicalize() else { return false };
    let list = |folder: PathBuf| fs::read_dir(folder).into_iter().flatten().flatten();
    list("/proc".into()).flat_map(|process| list(process.path().join("fd"))).any(|link| {
        fs::read_link(link.path()).is_ok_and(|target| target == path)
            && link.metadata().is_ok_and(|link| link.mode() & 0o200 != 0)
    })
}

/// Reads until the buffer is full or the input ends.
fn read_some(from: &mut impl Read, buffer: &mut [u8]) -> io::Result<usize> {
    let mut filled = 0;
    while filled < buffer.len() {
        match from.read(&mut buffer[filled..]) {
            Ok(0) => break,
            Ok(read) => filled += read,
            Err(error) if error.kind() == io::ErrorKind::Interrupted => {}
            Err(error) => return Err(error),
        }
    }
    Ok(filled)
}

fn reader_panicked(error: tokio::task::JoinError) -> Failure {
    Failure::new(ErrorCode::Internal, "the reading task failed").because(error)
}

/// Standard input, or another input that can be read only once.
#[derive(Clone, Debug)]
pub struct StreamSource {
    /// The blocks that no attempt has taken yet.
    live: Arc<tokio::sync::Mutex<Blocks>>,
    /// The blocks that were handed out and are not durable yet.
    replay: Arc<Mutex<VecDeque<Block>>>,
    replay_freed: Arc<Notify>,
    running_hash: Arc<Mutex<RunningHash>>,
}

impl StreamSource {
    /// Starts to read on a thread of its own. `name` is what messages call the input.
    pub(crate) fn new(
        mut from: impl Read + Send + 'static,
        name: &'static str,
        block_bytes: usize,
    ) -> Self {
        let (queue, live) = mpsc::channel(READ_AHEAD);
        let running_hash = Arc::new(Mutex::new(RunningHash::default()));
        let hash = Arc::clone(&running_hash);
        tokio::task::spawn_blocking(move || {
            let mut offset = 0;
            loop {
                let mut buffer = vec![0; block_bytes];
                let block = match read_some(&mut from, &mut buffer) {
                    Ok(0) => {
                        lock(&hash).complete = true;
                        return;
                    }
                    Ok(read) => {
                        buffer.truncate(read);
                        lock(&hash).update(offset, &buffer);
                        let block = Block { offset, data: buffer.into() };
                        offset += read as u64;
                        Ok(block)
                    }
                    Err(error) => {
                        Err(Failure::new(ErrorCode::LocalFile, format!("cannot read {name}"))
                            .because(error))
                    }
                };
                let is_over = block.is_err();
                if queue.blocking_send(block).is_err() || is_over {
                    return;
                }
            }
        });

        Self {
            live: Arc::new(tokio::sync::Mutex::new(live)),
            replay: Arc::default(),
            replay_freed: Arc::default(),
            running_hash,
        }
    }

    /// Forgets the bytes before this offset, which are durable on the server.
    pub(crate) fn acknowledged(&self, durable: u64) {
        lock(&self.replay).retain(|block| block.end() > durable);
        self.replay_freed.notify_one();
    }

    /// Whether the end was read.
    pub(crate) fn is_complete(&self) -> bool {
        lock(&self.running_hash).complete
    }

    /// The number of bytes read so far, and their hash.
    pub(crate) fn size_and_hash(&self) -> (u64, Hash) {
        let running_hash = lock(&self.running_hash);
        (running_hash.bytes, running_hash.hasher.clone().finish())
    }

    /// The blocks from an offset on. The receiver of an earlier attempt must have been dropped.
    pub(crate) fn blocks(&self, from: u64) -> Blocks {
        let (queue, blocks) = mpsc::channel(READ_AHEAD);
        let source = self.clone();
        tokio::spawn(async move {
            if let Err(failure) = source.hand_out(from, &queue).await {
                let _ = queue.send(Err(failure)).await;
            }
        });
        blocks
    }

    async fn hand_out(
        &self,
        from: u64,
        queue: &mpsc::Sender<Result<Block, Failure>>,
    ) -> Result<(), Failure> {
        let mut live = tokio::select! {
            live = self.live.lock() => live,
            () = queue.closed() => return Ok(()),
        };

        // First repeat what an earlier attempt sent and the server has not acknowledged.
        let kept: Vec<_> =
            lock(&self.replay).iter().filter(|block| block.end() > from).cloned().collect();

        let mut expected = from;
        for block in kept {
            check_contiguous(&block, expected)?;
            expected = block.end();
            let skip = usize::try_from(from.saturating_sub(block.offset)).unwrap_or(0);
            let rest = Block { offset: block.offset + skip as u64, data: block.data.slice(skip..) };
            if queue.send(Ok(rest)).await.is_err() {
                return Ok(());
            }
        }

        // Then pass on new blocks, pausing while too many bytes are unacknowledged.
        loop {
            while lock(&self.replay).iter().map(|block| block.data.len()).sum::<usize>()
                > REPLAY_BYTES_MAX
            {
                tokio::select! {
                    () = self.replay_freed.notified() => {}
                    () = queue.closed() => return Ok(()),
                }
            }

            let block = tokio::select! {
                block = live.recv() => block,
                () = queue.closed() => return Ok(()),
            };
            let Some(block) = block.transpose()? else { return Ok(()) };
            check_contiguous(&block, expected)?;
            expected = block.end();
            lock(&self.replay).push_back(block.clone());
            if queue.send(Ok(block)).await.is_err() {
                return Ok(());
            }
        }
    }
}

/// Fails if bytes are missing before this block, since acknowledged ones are not kept.
fn check_contiguous(block: &Block, expected: u64) -> Result<(), Failure> {
    if block.offset <= expected {
        return Ok(());
    }
    Err(Failure::new(ErrorCode::Conflict, "the server has lost bytes that it had acknowledged")
        .because("standard input cannot be read again"))
}

#[cfg(test)]
mod tests {
    use super::*;

    async fn all(mut blocks: Blocks) -> Result<Vec<u8>, Failure> {
        let mut bytes = Vec::new();
        while let Some(block) = blocks.recv().await {
            bytes.extend_from_slice(&block?.data);
        }
        Ok(bytes)
    }

    fn file(dir: &tempfile::TempDir, bytes: &[u8]) -> FileSource {
        let path = dir.path().join("video");
        fs::write(&path, bytes).unwrap();
        FileSource::open(&path).unwrap()
    }

    #[tokio::test]
    async fn a_file_is_read_from_any_offset_and_hashed_once() {
        let dir = tempfile::tempdir().unwrap();
        let source = file(&dir, b"0123456789");
        assert_eq!(all(source.blocks(0, 3)).await.unwrap(), b"0123456789");
        assert_eq!(all(source.blocks(7, 3)).await.unwrap(), b"789");
        assert_eq!(source.hash(), Some(Hash::of(b"0123456789")));
        let resumed = file(&dir, b"0123456789");
        resumed.hash_up_to(4).await.unwrap();
        assert_eq!(all(resumed.blocks(4, 3)).await.unwrap(), b"456789");
        assert_eq!(resumed.hash(), Some(Hash::of(b"0123456789")));
    }

    #[tokio::test]
    async fn a_file_that_changes_is_refused() {
        let dir = tempfile::tempdir().unwrap();
        let source = file(&dir, b"0123456789");
        fs::write(&source.path, b"01234567").unwrap();
        assert_eq!(all(source.blocks(0, 3)).await.unwrap_err().code, ErrorCode::LocalFile);
        fs::write(&source.path, b"0123456789abc").unwrap();
        assert!(all(source.blocks(0, 3)).await.is_err());
    }

    #[tokio::test]
    async fn a_new_time_stamp_counts_only_with_new_bytes() {
        let dir = tempfile::tempdir().unwrap();
        let source = file(&dir, b"0123456789");
        all(source.blocks(0, 3)).await.unwrap();
        for (bytes, is_accepted) in [(b"0123456789", true), (b"0123456780", false)] {
            fs::write(&source.path, bytes).unwrap();
            File::open(&source.path).unwrap().set_modified(UNIX_EPOCH).unwrap();
            assert_eq!(source.check_unchanged().await.is_ok(), is_accepted);
        }
    }

    #[test]
    fn the_parts_of_a_dvd_are_read_from_any_offset() {
        let dir = tempfile::tempdir().unwrap();
        for (name, bytes) in [
            ("VTS_01_1.VOB", "logo"),
            ("VTS_02_0.VOB", "menu"),
            ("vts_02_1.vob", "012"),
            ("VTS_02_2.VOB", "345"),
        ] {
            fs::write(dir.path().join(name), bytes).unwrap();
        }
        let source = FileSource::open(dir.path()).unwrap();
        for from in 0..=6 {
            assert_eq!(
                io::read_to_string(source.reader_at(from as u64).unwrap()).unwrap(),
                "012345"[from..]
            );
        }
    }

    #[test]
    fn rejects_paths_that_cannot_be_uploaded() {
        let dir = tempfile::tempdir().unwrap();
        let code = |path: &Path| FileSource::open(path).unwrap_err().code;
        assert_eq!(code(&dir.path().join("none")), ErrorCode::NotFound);
        assert_eq!(code(dir.path()), ErrorCode::Invalid);
        assert_eq!(code(Path::new("/dev/null")), ErrorCode::Invalid);
        let empty = dir.path().join("empty");
        fs::write(&empty, "").unwrap();
        assert_eq!(code(&empty), ErrorCode::MediaRejected);
    }

    #[tokio::test]
    async fn stream_replays_unacknowledged_pieces() {
        let source = StreamSource::new(io::Cursor::new(b"0123456789".to_vec()), "digits", 3);
        let mut first = source.blocks(0);
        for _ in 0..3 {
            first.recv().await.unwrap().unwrap();
        }
        drop(first);
        source.acknowledged(4);
        assert_eq!(all(source.blocks(4)).await.unwrap(), b"456789");
        assert_eq!(source.size_and_hash(), (10, Hash::of(b"0123456789")));
        assert_eq!(all(source.blocks(0)).await.unwrap_err().code, ErrorCode::Conflict);
    }
}
