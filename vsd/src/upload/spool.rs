//! The received bytes of uploads: a file for each, and another one with the length that is synced.
//!
//! | file | content |
//! |---|---|
//! | `<upload>` | the bytes |
//! | `<upload>.synced` | length u64 LE up to which the bytes are synced, its CRC-32C u32 LE |
//! | `<upload>.sidecars` | subtitles and a poster, as an encoded value |
//!
//! Invariant: the bytes below the offset that a client gets survive a power cut.

use std::{
    fs::{self, File, OpenOptions},
    io::{self, ErrorKind, Read},
    os::unix::fs::FileExt,
    path::{Path, PathBuf},
    sync::{Arc, LazyLock},
};

use bytes::Bytes;
use nix::sys::statvfs::statvfs;
use vs_core::{
    codec,
    error::{ErrorCode, Failure},
    hash::{Hash, Hasher},
    id::UploadId,
};
use vsd_core::{storage::pool::BufferPool, upload::sidecar::Sidecar};

/// Bytes written between two syncs.
pub(crate) const SYNC_BYTES: u64 = 32 << 20;
const READ_BYTES: usize = 1 << 20;

/// The spool of a node.
#[derive(Clone, Debug)]
pub(crate) struct Spool {
    dir: PathBuf,
}

/// The file of one upload, open for appending.
#[derive(Debug)]
pub(crate) struct SpoolFile {
    file: File,
    marker: File,
    /// Everything below this offset is written and hashed.
    pub(crate) written: u64,
    /// Everything below this offset survives a power cut.
    pub(crate) synced: u64,
    hasher: Hasher,
}

impl Spool {
    pub(crate) fn new(dir: PathBuf) -> Self {
        Self { dir }
    }

    pub(crate) fn path(&self, upload: UploadId) -> PathBuf {
        self.dir.join(upload.to_string())
    }

    fn marker(&self, upload: UploadId) -> PathBuf {
        self.dir.join(format!("{upload}.synced"))
    }

    fn sidecars(&self, upload: UploadId) -> PathBuf {
        self.dir.join(format!("{upload}.sidecars"))
    }

    /// Durable when this returns. The upload is received only after that, so a torn file is written again or not needed.
    pub(crate) fn write_sidecars(&self, upload: UploadId, sidecars: &[Sidecar]) -> io::Result<()> {
        if sidecars.is_empty() && !self.sidecars(upload).exists() {
            return Ok(());
        }
        let file = File::create(self.sidecars(upload))?;
        file.write_all_at(&codec::encode(&sidecars), 0)?;
        file.sync_data()?;
        File::open(&self.dir)?.sync_all()
    }

    /// A damaged file does not cost the video: the client reports the sidecars that it lacks.
    pub(crate) fn read_sidecars(&self, upload: UploadId) -> io::Result<Vec<Sidecar>> {
        match fs::read(self.sidecars(upload)) {
            Err(error) if error.kind() == ErrorKind::NotFound => Ok(Vec::new()),
            read => Ok(codec::decode(&read?).unwrap_or_default()),
        }
    }

    /// How many bytes of an upload are synced.
    pub(crate) fn offset(&self, upload: UploadId) -> u64 {
        let length = fs::metadata(self.path(upload)).map_or(0, |meta| meta.len());
        read_marker(&self.marker(upload)).ok().flatten().unwrap_or(0).min(length)
    }

    /// Opens an upload's file at its synced offset, and reads it for the hash.
    pub(crate) fn open(&self, upload: UploadId) -> io::Result<SpoolFile> {
        let synced = self.offset(upload);
        let open = |path: &Path| OpenOptions::new().read(true).write(true).create(true).truncate(false).open(path);
        let file = open(&self.path(upload))?;
        let marker = open(&self.marker(upload))?;
        file.set_len(synced)?;
        let mut hasher = Hasher::default();
        for_each_block(&file, synced, |bytes| hasher.update(bytes))?;
        File::open(&self.dir)?.sync_all()?;
        Ok(SpoolFile { file, marker, written: synced, synced, hasher })
    }

    /// Whether all `bytes` of a received upload are synced. Bytes behind them came after its end, and are removed.
    pub(crate) fn has_durable(&self, upload: UploadId, bytes: u64) -> io::Result<bool> {
        let length = match fs::metadata(self.path(upload)) {
            Err(error) if error.kind() == ErrorKind::NotFound => return Ok(false),
            file => file?.len(),
        };
        if length > bytes {
            OpenOptions::new().write(true).open(self.path(upload))?.set_len(bytes)?;
        }
        // a damaged marker does not lose the upload
        let synced = read_marker(&self.marker(upload))?.unwrap_or(u64::MAX);
        Ok(length.min(synced) >= bytes)
    }

    /// Removes the files of an upload, if there are any.
    pub(crate) fn remove(&self, upload: UploadId) {
        for path in [self.sidecars(upload), self.path(upload), self.marker(upload)] {
            match fs::remove_file(&path) {
                Err(error) if error.kind() != ErrorKind::NotFound => {
                    tracing::warn!(%error, path = %path.display(), "cannot remove a spool file");
                }
                _ => {}
            }
        }
    }

    /// The uploads that have files here.
    pub(crate) fn uploads(&self) -> io::Result<Vec<UploadId>> {
        let name = |entry: io::Result<fs::DirEntry>| entry.ok()?.file_name().into_string().ok();
        let mut uploads: Vec<UploadId> =
            fs::read_dir(&self.dir)?.filter_map(name).filter_map(|name| name.split('.').next()?.parse().ok()).collect();
        uploads.sort_unstable();
        uploads.dedup();
        Ok(uploads)
    }

    /// Whether the disk would be above `percent` full with `more` bytes on it.
    pub(crate) fn is_full(&self, percent: u8, more: u64) -> io::Result<bool> {
        let disk = statvfs(&self.dir)?;
        // as `df` counts, without the blocks reserved for root
        let used = disk.blocks().saturating_sub(disk.blocks_free()) * disk.fragment_size();
        let total = used + disk.blocks_available() * disk.fragment_size();
        Ok((u128::from(used) + u128::from(more)) * 100 > u128::from(total) * u128::from(percent))
    }
}

impl SpoolFile {
    /// Appends bytes; they are durable after the next [`Self::sync`].
    pub(crate) fn append(&mut self, bytes: &[u8]) -> io::Result<()> {
        self.file.write_all_at(bytes, self.written)?;
        self.hasher.update(bytes);
        self.written += bytes.len() as u64;
        Ok(())
    }

    /// Makes everything appended durable.
    pub(crate) fn sync(&mut self) -> io::Result<()> {
        if self.synced == self.written {
            return Ok(());
        }
        self.file.sync_data()?;
        let length = self.written.to_le_bytes();
        let marker = [&length[..], &crc32c::crc32c(&length).to_le_bytes()].concat();
        self.marker.write_all_at(&marker, 0)?;
        self.marker.sync_data()?;
        self.synced = self.written;
        Ok(())
    }

    /// SHA-256 of everything appended so far.
    pub(crate) fn sha256(&self) -> Hash {
        self.hasher.clone().finish()
    }
}

/// Reads bytes of a spooled upload.
pub(crate) fn read(path: &Path, at: u64, bytes: usize) -> io::Result<Bytes> {
    static BUFFERS: LazyLock<Arc<BufferPool>> = LazyLock::new(Arc::default);
    let mut read = BUFFERS.take(bytes);
    File::open(path)?.read_exact_at(read.as_mut(), at)?;
    Ok(read.freeze())
}

/// Runs file work off the threads that serve tasks.
pub(crate) async fn blocking<T: Send + 'static>(
    work: impl FnOnce() -> io::Result<T> + Send + 'static,
) -> Result<T, Failure> {
    match tokio::task::spawn_blocking(work).await {
        Ok(done) => done.map_err(|error| spool_error(&error)),
        Err(error) => Err(Failure::new(ErrorCode::Internal, error.to_string())),
    }
}

pub(crate) fn spool_error(error: &io::Error) -> Failure {
    let code = if error.kind() == ErrorKind::StorageFull { ErrorCode::NoSpace } else { ErrorCode::Internal };
    Failure::new(code, "cannot use the spool").because(error)
}

/// The synced length that a marker has: 0 when it is missing or empty, none when it is damaged.
fn read_marker(path: &Path) -> io::Result<Option<u64>> {
    let mut bytes = [0; 12];
    match File::open(path).and_then(|mut file| file.read_exact(&mut bytes)) {
        Err(error) if matches!(error.kind(), ErrorKind::NotFound | ErrorKind::UnexpectedEof) => return Ok(Some(0)),
        read => read?,
    }
    let (length, crc) = bytes.split_at(8);
    let mut value = [0; 8];
    value.copy_from_slice(length);
    Ok((crc32c::crc32c(length).to_le_bytes() == crc).then(|| u64::from_le_bytes(value)))
}

fn for_each_block(file: &File, length: u64, mut each: impl FnMut(&[u8])) -> io::Result<()> {
    let mut buffer = vec![0; READ_BYTES];
    let mut at = 0;
    while at < length {
        let want = usize::try_from(length - at).map_or(READ_BYTES, |left| left.min(READ_BYTES));
        file.read_exact_at(&mut buffer[..want], at)?;
        each(&buffer[..want]);
        at += want as u64;
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn uploads_resume_at_the_last_synced_offset() {
        let scratch = tempfile::tempdir().expect("a scratch folder");
        let spool = Spool::new(scratch.path().to_owned());
        let upload = UploadId::from_random([3; 16]);
        let mut file = spool.open(upload).expect("opened");
        file.append(b"synced").expect("written");
        file.sync().expect("synced");
        file.append(b" and not").expect("written");
        drop(file);
        assert_eq!(spool.offset(upload), 6);
        let mut file = spool.open(upload).expect("reopened");
        assert_eq!(file.written, 6);
        file.append(b"!").expect("written");
        assert_eq!(file.sha256(), Hash::of(b"synced!"));
        assert_eq!(spool.uploads().expect("listed"), [upload]);
        file.append(b" and more").expect("written");
        assert!(!spool.has_durable(upload, 16).expect("looked at"), "it is not synced");
        file.sync().expect("synced");
        assert!(
            spool.has_durable(upload, 16).expect("looked at") && !spool.has_durable(upload, 17).expect("looked at")
        );
        fs::write(scratch.path().join(format!("{upload}.synced")), [9; 12]).expect("damaged");
        assert!(spool.has_durable(upload, 7).expect("looked at"), "what lies behind it goes, and it is there");
        assert_eq!(spool.offset(upload), 0, "a damaged marker promises nothing");
        spool.remove(upload);
        assert_eq!(spool.uploads().expect("listed"), []);
    }
}
