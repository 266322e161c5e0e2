//! Sends a track to a bucket as one object, and reads it back, with a few blocks in memory.
//!
//! The stored bytes follow from the track, its name and the key alone. So the parts that an
//! interrupted run has sent are those that this one would send.

use std::{
    collections::BTreeMap,
    fs::File,
    io::{self, Read, Seek, Write},
    path::Path,
};

use bytes::{Bytes, BytesMut};
use futures::{StreamExt, TryStreamExt, stream};
use vs_client::s3::{
    backup_marker::BACKUP_MARKER_KEY,
    bucket::retry,
    multipart::{PARTS_MAX, PORTABLE_PARTS_MAX, SentPart, Upload},
};
use vs_core::{
    bucket::{Store, StoreError},
    error::{ErrorCode, Failure},
    hash::Hasher,
    sync::lock,
};
use vs_export::written_files::{Content, file_error};
use vsctl_transfer::download::fetch::{TrackSource, fetch_in_order};

use super::{
    bucket::{BucketFiles, RETRY_TIMEOUT},
    scratch::scratch_error,
    sealed::{BLOCK_BYTES, blocks_of, open_block, seal_block, sealed_bytes},
};

const READS_AT_ONCE: usize = 3;
/// A part is in memory, so it grows to this only to stay within the parts that every store takes.
const PORTABLE_PART_BLOCKS_MAX: u64 = 32;
/// How often a track is sent that does not come back as it was.
const WRITES_MAX: u32 = 4;

#[derive(Clone, Copy)]
enum ReadMode {
    Once,
    /// Tells bytes that have changed on their way from a damaged object.
    UntilAgreed,
}

/// One object on its way. A track of one block needs no multipart upload.
struct Sender<'a> {
    files: &'a BucketFiles,
    name: &'a str,
    upload: Option<Upload>,
    sent_earlier: BTreeMap<usize, SentPart>,
    parts: Vec<SentPart>,
    blocks: u64,
}

impl BucketFiles {
    pub(crate) fn stored_bytes(&self, plain_bytes: u64) -> u64 {
        if self.key.is_some() { sealed_bytes(plain_bytes) } else { plain_bytes }
    }

    pub(crate) async fn store_track(
        &self,
        path: &Path,
        source: TrackSource<'_>,
    ) -> Result<(), Failure> {
        let content = Content { bytes: source.track.bytes, sha256: source.track.sha256 };
        for _ in 0..WRITES_MAX {
            self.send(&self.key_of(path), source).await?;
            lock(&self.sizes).insert(path.to_owned(), self.stored_bytes(content.bytes));

            source.task.start_stage("reading back", &source.track.name, 0, content.bytes, "bytes");
            if self.read_track(path, content, &mut io::empty()).await? {
                return Ok(());
            }
        }

        // The next run might take it for intact by its length.
        self.remove(path).await?;
        Err(StoreError::Changed.into())
    }

    /// Sends a local file, and reads it back.
    pub(crate) async fn store_file(
        &self,
        path: &Path,
        local: &Path,
        content: Content,
    ) -> Result<(), Failure> {
        let unreadable = |error| file_error(local, "read", &error);
        let mut file = File::open(local).map_err(unreadable)?;
        let part_bytes = BLOCK_BYTES as u64 * blocks_per_part(content.bytes);

        let name = self.key_of(path);
        let mut sender = Sender::begin(self, &name, content.bytes).await?;
        for _ in 0..content.bytes.div_ceil(part_bytes) {
            let mut part = Vec::new();
            (&mut file).take(part_bytes).read_to_end(&mut part).map_err(unreadable)?;
            sender.send(part.into()).await?;
        }
        sender.finish().await?;

        lock(&self.sizes).insert(path.to_owned(), self.stored_bytes(content.bytes));
        if self.read_track(path, content, &mut io::empty()).await? {
            Ok(())
        } else {
            Err(StoreError::Changed.into())
        }
    }

    async fn send(&self, name: &str, source: TrackSource<'_>) -> Result<(), Failure> {
        let bytes = source.track.bytes;
        let blocks = usize::try_from(blocks_per_part(bytes)).expect("a part fits into memory");

        let mut sender = Sender::begin(self, name, bytes).await?;
        for_each_part(source, BLOCK_BYTES * blocks, async |part| Ok(sender.send(part).await?))
            .await?;
        Ok(sender.finish().await?)
    }

    /// Returns whether the object holds this content. If so, `to` has it.
    pub(crate) async fn read_track(
        &self,
        path: &Path,
        content: Content,
        to: &mut (impl Write + Seek),
    ) -> Result<bool, Failure> {
        if self.listed_bytes(path) != Some(self.stored_bytes(content.bytes)) {
            return Ok(false);
        }
        let name = self.key_of(path);
        Ok(self.read_blocks(&name, content, ReadMode::Once, to).await?
            || self.read_blocks(&name, content, ReadMode::UntilAgreed, to).await?)
    }

    async fn read_blocks(
        &self,
        name: &str,
        content: Content,
        mode: ReadMode,
        to: &mut (impl Write + Seek),
    ) -> Result<bool, Failure> {
        to.rewind().map_err(|error| scratch_error(&error))?;
        let read = |nth| self.read_block(name, content.bytes, nth, mode);
        let mut blocks =
            stream::iter(0..blocks_of(content.bytes)).map(read).buffered(READS_AT_ONCE);

        let mut hasher = Hasher::default();
        while let Some(block) = blocks.next().await {
            let block = match block {
                Err(StoreError::Missing | StoreError::Changed) => return Ok(false),
                // A store that returns another object is up, so this one is at fault.
                Err(StoreError::Transient(_))
                    if self.bucket.find(BACKUP_MARKER_KEY).await.is_ok() =>
                {
                    return Ok(false);
                }
                block => block?,
            };
            hasher.update(&block);
            to.write_all(&block).map_err(|error| scratch_error(&error))?;
        }
        Ok(hasher.finish() == content.sha256)
    }

    async fn read_block(
        &self,
        name: &str,
        track_bytes: u64,
        nth: u64,
        mode: ReadMode,
    ) -> Result<Bytes, StoreError> {
        let start_of = |block: u64| self.stored_bytes(track_bytes.min(block * BLOCK_BYTES as u64));
        // Some stores answer a range that is the whole object as if none was asked for.
        let range = (blocks_of(track_bytes) > 1).then(|| start_of(nth)..start_of(nth + 1));
        let stored = match mode {
            ReadMode::Once => retry(RETRY_TIMEOUT, || self.bucket.get(name, range.clone())).await?,
            ReadMode::UntilAgreed => self.bucket.get_agreed(name, range, RETRY_TIMEOUT).await?,
        };
        match &self.key {
            Some(key) => {
                open_block(key, name, nth, &stored).map(Bytes::from).ok_or(StoreError::Changed)
            }
            None => Ok(stored),
        }
    }

    pub(crate) async fn abort_unfinished(&self) -> Result<(), Failure> {
        for upload in retry(RETRY_TIMEOUT, || self.bucket.unfinished_uploads("")).await? {
            retry(RETRY_TIMEOUT, || self.bucket.abort_upload(&upload)).await?;
        }
        Ok(())
    }
}

impl<'a> Sender<'a> {
    async fn begin(
        files: &'a BucketFiles,
        name: &'a str,
        track_bytes: u64,
    ) -> Result<Self, StoreError> {
        let mut sender = Self {
            files,
            name,
            upload: None,
            sent_earlier: BTreeMap::new(),
            parts: Vec::new(),
            blocks: 0,
        };
        if blocks_of(track_bytes) <= 1 {
            return Ok(sender);
        }

        let bucket = &files.bucket;
        let unfinished = match retry(RETRY_TIMEOUT, || bucket.unfinished_uploads(name)).await {
            // The keys may not allow this listing, which only saves time.
            Err(StoreError::Lasting(_)) => Vec::new(),
            listed => listed?,
        };
        sender.upload = unfinished.into_iter().rfind(|upload| upload.key == name);
        match &sender.upload {
            Some(upload) => {
                sender.sent_earlier =
                    retry(RETRY_TIMEOUT, || bucket.sent_parts(upload)).await.unwrap_or_default()
            }
            None => sender.upload = Some(retry(RETRY_TIMEOUT, || bucket.begin_upload(name)).await?),
        }
        Ok(sender)
    }

    async fn send(&mut self, plain: Bytes) -> Result<(), StoreError> {
        let stored = self.encrypt(plain);
        let bucket = &self.files.bucket;
        let Some(upload) = &self.upload else {
            return retry(RETRY_TIMEOUT, || bucket.put(self.name, vec![stored.clone()])).await;
        };

        let nth = self.parts.len();
        let sent = match self.sent_earlier.remove(&nth).filter(|part| part.bytes == stored.len()) {
            Some(earlier) => earlier,
            None => retry(RETRY_TIMEOUT, || bucket.put_part(upload, nth, stored.clone())).await?,
        };
        self.parts.push(sent);
        Ok(())
    }

    fn encrypt(&mut self, plain: Bytes) -> Bytes {
        let Some(key) = &self.files.key else { return plain };
        let mut stored = Vec::new();
        for block in plain.chunks(BLOCK_BYTES) {
            stored.extend_from_slice(&seal_block(key, self.name, self.blocks, block));
            self.blocks += 1;
        }
        stored.into()
    }

    async fn finish(self) -> Result<(), StoreError> {
        let Some(upload) = &self.upload else { return Ok(()) };
        match retry(RETRY_TIMEOUT, || self.files.bucket.finish_upload(upload, &self.parts)).await {
            // An attempt whose answer was lost has finished it. Reading it back will tell.
            Err(StoreError::Missing) => Ok(()),
            finished => finished,
        }
    }
}

/// Reads a track from the library, and hands it on in parts of one size. The last may be shorter.
pub(super) async fn for_each_part(
    TrackSource { client, reader, track, task }: TrackSource<'_>,
    part_bytes: usize,
    mut store: impl AsyncFnMut(Bytes) -> Result<(), Failure>,
) -> Result<(), Failure> {
    task.start_stage("sending", &track.name, 0, track.bytes, "bytes");
    let mut waiting = BytesMut::from(&track.init[..]);
    let mut stored_bytes = 0;

    for (no, _) in (0..).zip(&track.parts) {
        let part = reader.part(&track.name, no).await.map_err(of_library)?;
        let chunks = part.chunks().copied().collect();
        let mut fetched = fetch_in_order(reader, part, chunks, client);
        while let Some(chunk) = fetched.try_next().await.map_err(of_library)? {
            waiting.extend_from_slice(&chunk);
            while waiting.len() > part_bytes {
                store(waiting.split_to(part_bytes).freeze()).await?;
                stored_bytes += part_bytes as u64;
                task.set(stored_bytes, track.bytes);
            }
        }
    }
    store(waiting.freeze()).await
}

fn blocks_per_part(track_bytes: u64) -> u64 {
    let blocks = blocks_of(track_bytes);
    let portable = blocks.div_ceil(PORTABLE_PARTS_MAX).clamp(1, PORTABLE_PART_BLOCKS_MAX);
    portable.max(blocks.div_ceil(PARTS_MAX))
}

/// A tier that is away fails one video. It must not pass for an outage of the backup's own store.
fn of_library(failure: Failure) -> Failure {
    match failure.code {
        ErrorCode::OtherServer | ErrorCode::Config => Failure { code: ErrorCode::Busy, ..failure },
        _ => failure,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_file_of_up_to_250_gib_has_no_more_parts_than_every_store_takes() {
        let parts = |gib: u64| blocks_of(gib << 30).div_ceil(blocks_per_part(gib << 30));
        assert!([1, 8, 9, 100, 250].into_iter().all(|gib| parts(gib) <= PORTABLE_PARTS_MAX));
        assert!([251, 5_000].into_iter().all(|gib| parts(gib) <= PARTS_MAX));
        assert_eq!(blocks_per_part(1 << 30), 1, "as in the uploads that earlier releases began");
    }
}
