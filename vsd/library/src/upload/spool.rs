//! The received bytes of uploads: a file for each, and another one with the length that is synced.
//!
//! | file | content |
//! |---|---|
//! | `<upload>` | the bytes |
//! | `<upload>.synced` | length u64 LE up to which the bytes are synced, its CRC-32C u32 LE |
//! | `<upload>.sidecars` | subtitles and a poster, as an encoded value |
//! | `<upload>.tags` | only if the bytes and the sidecars are [encrypted](super::spool_cipher) |
//!
//! Invariant: the bytes below the offset that a client gets survive a power cut.

use std::{
    fs::{self, DirBuilder, File, OpenOptions},
    io::{self, ErrorKind, Read},
    os::unix::fs::{DirBuilderExt, FileExt},
    path::{Path, PathBuf},
    sync::{Arc, Mutex},
    time::{Duration, Instant},
};

use bytes::Bytes;
use nix::sys::statvfs::statvfs;
use vs_core::{
    codec,
    crc::Crc,
    error::{ErrorCode, Failure},
    id::UploadId,
    limit::CHUNK_BYTES_MAX,
    pool::transfer_buffer,
    sync::lock,
};
use vsd_base::files::is_out_of_inodes;
use vsd_core_cluster::derive::received::{ArrivalHasher, ReceivedFile};
use vsd_core_engine::storage::cipher::KeyRing;
use vsd_core_media::upload::sidecar::Sidecar;

use super::spool_cipher::SpoolCipher;

/// The most bytes that are written and not synced.
pub(crate) const SYNC_BYTES: u64 = 32 << 20;
const READ_BYTES: usize = 1 << 20;
/// How often the log warns of an offset that cannot be read.
const WARNING_INTERVAL: Duration = Duration::from_secs(60);

/// The spool of a node.
#[derive(Clone, Debug)]
pub struct Spool {
    dir: PathBuf,
    keys: KeyRing,
    /// When the log last warned of an offset that cannot be read.
    warned_at: Arc<Mutex<Option<Instant>>>,
}

/// The file of one upload, open for appending.
#[derive(Debug)]
pub struct SpoolFile {
    file: File,
    marker: File,
    cipher: Option<SpoolCipher>,
    /// Everything below this offset is written and hashed.
    pub(crate) written: u64,
    /// Everything below this offset survives a power cut.
    pub(crate) synced: u64,
    hasher: ArrivalHasher,
}

impl Spool {
    pub fn new(dir: PathBuf, keys: KeyRing) -> Self {
        Self { dir, keys, warned_at: Arc::default() }
    }

    pub fn path(&self, upload: UploadId) -> PathBuf {
        self.dir.join(upload.to_string())
    }

    fn marker(&self, upload: UploadId) -> PathBuf {
        self.dir.join(format!("{upload}.synced"))
    }

    fn sidecars(&self, upload: UploadId) -> PathBuf {
        self.dir.join(format!("{upload}.sidecars"))
    }

    fn tags(&self, upload: UploadId) -> PathBuf {
        self.dir.join(format!("{upload}.tags"))
    }

    fn cipher(&self, upload: UploadId) -> io::Result<Option<SpoolCipher>> {
        SpoolCipher::open(&self.tags(upload), &self.keys, upload)
    }

    /// Whether a failure of the spool has come from a lack of inodes.
    pub(crate) fn is_out_of_inodes(&self, failure: &Failure) -> bool {
        failure.code == ErrorCode::NoSpace && is_out_of_inodes(&self.dir)
    }

    /// Whether it is certain that no byte of an upload is here.
    pub(crate) fn has_no_bytes(&self, upload: UploadId) -> bool {
        match fs::metadata(self.path(upload)) {
            Ok(file) => file.len() == 0,
            Err(error) => error.kind() == ErrorKind::NotFound,
        }
    }

    /// How many bytes of an upload are written, whether or not they are synced.
    pub(crate) fn length(&self, upload: UploadId) -> io::Result<u64> {
        Ok(fs::metadata(self.path(upload))?.len())
    }

    pub(crate) fn is_encrypted(&self, upload: UploadId) -> bool {
        self.tags(upload).exists()
    }

    /// Whether an upload here is plain, or has another key than the current one.
    pub fn needs_old_key(&self, upload: UploadId) -> bool {
        let Ok(cipher) = self.cipher(upload) else { return true };
        !self.keys.is_current(cipher.as_ref().map(|cipher| &cipher.key))
    }

    /// Moves the files of uploads whose key is missing into a folder. Their uploads then fail, and
    /// say so.
    pub fn set_aside_unreadable(&self, aside: &Path) -> io::Result<()> {
        for upload in self.uploads()?.into_iter().filter(|upload| self.cipher(*upload).is_err()) {
            DirBuilder::new().recursive(true).mode(0o700).create(aside)?;
            for file in
                [self.marker(upload), self.path(upload), self.sidecars(upload), self.tags(upload)]
            {
                if file.exists()
                    && let Some(name) = file.file_name()
                {
                    fs::rename(&file, aside.join(name))?;
                }
            }
        }
        Ok(())
    }

    /// Reads exactly `bytes` of an upload from the offset `at`, and decrypts them if needed.
    pub fn read(&self, upload: UploadId, at: u64, bytes: usize) -> io::Result<Bytes> {
        let mut read = transfer_buffer(bytes);
        read_at(&File::open(self.path(upload))?, self.cipher(upload)?.as_ref(), read.as_mut(), at)?;
        Ok(read.freeze())
    }

    /// Durable when this returns. The upload is received only after that, so a torn file is written
    /// again or not needed.
    pub(crate) fn write_sidecars(&self, upload: UploadId, sidecars: &[Sidecar]) -> io::Result<()> {
        if sidecars.is_empty() && !self.sidecars(upload).exists() {
            return Ok(());
        }

        let file = File::create(self.sidecars(upload))?;
        let bytes = codec::encode(&sidecars);
        let stored = match self.cipher(upload)? {
            Some(cipher) => cipher.encrypt_file(bytes),
            None => bytes,
        };
        file.write_all_at(&stored, 0)?;

        file.sync_data()?;
        File::open(&self.dir)?.sync_all()
    }

    /// A damaged file counts as empty, so that it does not cost the video. The client reports the
    /// sidecars that are missing.
    pub(crate) fn read_sidecars(&self, upload: UploadId) -> io::Result<Vec<Sidecar>> {
        match fs::read(self.sidecars(upload)) {
            Err(error) if error.kind() == ErrorKind::NotFound => Ok(Vec::new()),
            read => {
                let bytes = match self.cipher(upload)? {
                    Some(cipher) => cipher.decrypt_file(&read?).unwrap_or_default(),
                    None => read?,
                };
                // A file that cannot be decrypted leaves no bytes, so it is reported here too.
                Ok(codec::decode(&bytes).unwrap_or_else(|_| {
                    tracing::warn!(%upload, "the spooled sidecars are damaged and are left out");
                    Vec::new()
                }))
            }
        }
    }

    /// How many bytes of an upload are synced; 0 if its files are unreadable or damaged.
    pub fn offset(&self, upload: UploadId) -> u64 {
        self.read_offset(upload).unwrap_or_else(|error| {
            // Every listing of the uploads comes here, so the warnings are limited.
            let mut warned_at = lock(&self.warned_at);
            if warned_at.is_none_or(|at| at.elapsed() >= WARNING_INTERVAL) {
                *warned_at = Some(Instant::now());
                tracing::warn!(%upload, %error, "cannot read the offset of an upload; assuming 0");
            }
            0
        })
    }

    fn read_offset(&self, upload: UploadId) -> io::Result<u64> {
        let length = match fs::metadata(self.path(upload)) {
            Err(error) if error.kind() == ErrorKind::NotFound => return Ok(0),
            file => file?.len(),
        };
        let synced = read_marker(&self.marker(upload))?
            .ok_or_else(|| io::Error::other("its `.synced` file has a wrong checksum"))?;
        Ok(synced.min(length))
    }

    /// Opens an upload's file at its synced offset, and reads it for the hash.
    pub fn open(&self, upload: UploadId) -> io::Result<SpoolFile> {
        let mut synced = self.offset(upload);
        // An upload that has bytes keeps its key. An empty one gets the current key, if any.
        let mut cipher = match self.keys.current() {
            _ if synced > 0 => self.cipher(upload)?,
            Some(key) => Some(SpoolCipher::create(&self.tags(upload), key, upload)?),
            None => remove_if_exists(&self.tags(upload)).map(|()| None)?,
        };
        if let Some(cipher) = &mut cipher {
            synced = cipher.truncate(synced)?;
        }

        let open = |path: &Path| {
            OpenOptions::new().read(true).write(true).create(true).truncate(false).open(path)
        };
        let file = open(&self.path(upload))?;
        let marker = open(&self.marker(upload))?;
        file.set_len(synced)?;

        let mut hasher = ArrivalHasher::new(CHUNK_BYTES_MAX);
        for_each_block(&file, cipher.as_ref(), synced, |bytes| hasher.update(bytes))?;
        File::open(&self.dir)?.sync_all()?;
        Ok(SpoolFile { file, marker, cipher, written: synced, synced, hasher })
    }

    /// Whether all `bytes` of a received upload are synced. Bytes behind them came after its end,
    /// and are removed.
    pub(crate) fn has_durable(&self, upload: UploadId, bytes: u64) -> io::Result<bool> {
        let length = match fs::metadata(self.path(upload)) {
            Err(error) if error.kind() == ErrorKind::NotFound => return Ok(false),
            file => file?.len(),
        };

        if length > bytes {
            OpenOptions::new().write(true).open(self.path(upload))?.set_len(bytes)?;
        }
        if bytes > 0
            && let Some(mut cipher) = self.cipher(upload)?
            && cipher.truncate(bytes)? < bytes
        {
            return Ok(false);
        }

        // A damaged marker does not lose the upload.
        let synced = read_marker(&self.marker(upload))?.unwrap_or(u64::MAX);
        Ok(length.min(synced) >= bytes)
    }

    /// Removes the files of an upload, if there are any.
    pub fn remove(&self, upload: UploadId) {
        for path in
            [self.sidecars(upload), self.path(upload), self.marker(upload), self.tags(upload)]
        {
            if let Err(error) = remove_if_exists(&path) {
                tracing::warn!(%error, path = %path.display(), "cannot remove a spool file");
            }
        }
    }

    /// The uploads that have files here.
    pub fn uploads(&self) -> io::Result<Vec<UploadId>> {
        let name = |entry: io::Result<fs::DirEntry>| entry.ok()?.file_name().into_string().ok();
        let mut uploads: Vec<UploadId> = fs::read_dir(&self.dir)?
            .filter_map(name)
            .filter_map(|name| name.split('.').next()?.parse().ok())
            .collect();
        uploads.sort_unstable();
        uploads.dedup();
        Ok(uploads)
    }

    /// Whether the disk would be above `percent` full with `more` bytes on it.
    pub fn is_full(&self, percent: u8, more: u64) -> io::Result<bool> {
        let disk = statvfs(&self.dir)?;
        // This counts as `df` does, without the blocks reserved for root.
        let used = disk.blocks().saturating_sub(disk.blocks_free()) * disk.fragment_size();
        let total = used + disk.blocks_available() * disk.fragment_size();
        Ok((u128::from(used) + u128::from(more)) * 100 > u128::from(total) * u128::from(percent))
    }
}

impl SpoolFile {
    /// Appends bytes; they are durable after the next [`Self::sync`].
    pub fn append(&mut self, bytes: &[u8]) -> io::Result<()> {
        match &mut self.cipher {
            Some(cipher) => cipher.append(&self.file, self.written, bytes)?,
            None => self.file.write_all_at(bytes, self.written)?,
        }
        self.hasher.update(bytes);
        self.written += bytes.len() as u64;
        Ok(())
    }

    /// Makes everything appended durable.
    pub fn sync(&mut self) -> io::Result<()> {
        if self.synced < self.written {
            self.synced = self.begin_sync()?.run()?;
        }
        Ok(())
    }

    /// Returns the sync of everything appended so far. It may run beside further appends, but not
    /// beside another sync.
    pub(crate) fn begin_sync(&self) -> io::Result<SpoolSync> {
        Ok(SpoolSync {
            file: self.file.try_clone()?,
            tags: self.cipher.as_ref().map(SpoolCipher::clone_tags_file).transpose()?,
            marker: self.marker.try_clone()?,
            length: self.written,
        })
    }

    /// The SHA-256 and the checksums of everything appended so far.
    pub fn received(&self) -> ReceivedFile {
        self.hasher.received()
    }
}

/// Makes the first bytes of a spool file durable.
#[derive(Debug)]
pub(crate) struct SpoolSync {
    file: File,
    tags: Option<File>,
    marker: File,
    length: u64,
}

impl SpoolSync {
    /// Returns the length that is synced now.
    pub(crate) fn run(self) -> io::Result<u64> {
        self.file.sync_data()?;
        if let Some(tags) = &self.tags {
            tags.sync_data()?;
        }

        // The marker comes last: it must never name bytes that a power cut could take back.
        let length = self.length.to_le_bytes();
        let marker = [&length[..], &Crc::of(&length).to_le_bytes()].concat();
        self.marker.write_all_at(&marker, 0)?;
        self.marker.sync_data()?;
        Ok(self.length)
    }
}

fn read_at(file: &File, cipher: Option<&SpoolCipher>, into: &mut [u8], at: u64) -> io::Result<()> {
    match cipher {
        Some(cipher) => cipher.read_at(file, into, at),
        None => file.read_exact_at(into, at),
    }
}

fn remove_if_exists(path: &Path) -> io::Result<()> {
    match fs::remove_file(path) {
        Err(error) if error.kind() == ErrorKind::NotFound => Ok(()),
        removed => removed,
    }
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
    let code = if error.kind() == ErrorKind::StorageFull {
        ErrorCode::NoSpace
    } else {
        ErrorCode::Internal
    };
    Failure::new(code, "cannot use the spool").because(error)
}

/// The synced length that a marker has: 0 when it is missing or empty, none when it is damaged.
fn read_marker(path: &Path) -> io::Result<Option<u64>> {
    let mut bytes = [0; 12];
    match File::open(path).and_then(|mut file| file.read_exact(&mut bytes)) {
        Err(error) if matches!(error.kind(), ErrorKind::NotFound | ErrorKind::UnexpectedEof) => {
            return Ok(Some(0));
        }
        read => read?,
    }

    let (length, crc) = bytes.split_at(8);
    let mut value = [0; 8];
    value.copy_from_slice(length);
    Ok((Crc::of(length).to_le_bytes() == crc).then(|| u64::from_le_bytes(value)))
}

fn for_each_block(
    file: &File,
    cipher: Option<&SpoolCipher>,
    length: u64,
    mut each: impl FnMut(&[u8]),
) -> io::Result<()> {
    let mut buffer = vec![0; READ_BYTES];
    let mut at = 0;
    while at < length {
        let want = usize::try_from(length - at).map_or(READ_BYTES, |left| left.min(READ_BYTES));
        read_at(file, cipher, &mut buffer[..want], at)?;
        each(&buffer[..want]);
        at += want as u64;
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use vs_core::hash::Hash;

    use super::*;

    fn keys() -> KeyRing {
        KeyRing::new(vec![vsd_core_engine::storage::cipher::StorageKey::new(&[7; 32])])
    }

    #[test]
    fn an_encrypted_upload_reads_back_at_any_offset_and_not_once_it_is_changed() {
        let scratch = tempfile::tempdir().expect("a scratch folder");
        let (spool, upload) =
            (Spool::new(scratch.path().to_owned(), keys()), UploadId::from_random([3; 16]));
        let plain: Vec<u8> = (0..200_000_u32).flat_map(u32::to_le_bytes).collect();
        for piece in [&plain[..1], &plain[1..70_000], &plain[70_000..]] {
            let mut file = spool.open(upload).expect("opened");
            file.append(piece)
                .and_then(|()| file.sync())
                .and_then(|()| file.append(b"lost in a crash"))
                .expect("written");
        }
        assert_eq!(spool.open(upload).expect("opened").received().sha256(), Hash::of(&plain));
        for (at, bytes) in
            [(0, plain.len()), (1, 1), (69_999, 2), (332_143, 300_000), (plain.len(), 0)]
        {
            assert!(
                spool.read(upload, at as u64, bytes).expect("read") == plain[at..at + bytes],
                "{at}"
            );
        }
        let mut stored = fs::read(spool.path(upload)).expect("read");
        assert!(stored.chunks(16).zip(plain.chunks(16)).all(|(stored, plain)| stored != plain));
        stored[100_000] ^= 1;
        fs::write(spool.path(upload), stored).expect("written");
        assert!(spool.read(upload, 70_000, 1).is_err() && spool.read(upload, 0, 70_000).is_ok());
        assert!(Spool::new(scratch.path().to_owned(), KeyRing::default()).open(upload).is_err());
    }

    #[test]
    fn uploads_resume_at_the_last_synced_offset() {
        resume_with(KeyRing::default());
        resume_with(keys());
    }

    fn resume_with(keys: KeyRing) {
        let scratch = tempfile::tempdir().expect("a scratch folder");
        let spool = Spool::new(scratch.path().to_owned(), keys);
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
        assert_eq!(file.received().sha256(), Hash::of(b"synced!"));
        assert_eq!(spool.uploads().expect("listed"), [upload]);
        file.append(b" and more").expect("written");
        assert!(!spool.has_durable(upload, 16).expect("looked at"), "it is not synced");
        file.sync().expect("synced");
        assert!(
            spool.has_durable(upload, 16).expect("looked at")
                && !spool.has_durable(upload, 17).expect("looked at")
        );
        fs::write(scratch.path().join(format!("{upload}.synced")), [9; 12]).expect("damaged");
        assert!(
            spool.has_durable(upload, 7).expect("looked at"),
            "what lies behind it goes, and it is there"
        );
        assert_eq!(spool.offset(upload), 0, "a damaged marker promises nothing");
        spool.remove(upload);
        assert_eq!(spool.uploads().expect("listed"), []);
    }
}
