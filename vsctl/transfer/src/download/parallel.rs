//! Downloads a derived original into a file, and verifies it chunk by chunk on all cores.
//!
//! The proof of a derived original has tied the hashes of its chunks to the SHA-256 of the file
//! (DUR-3). So chunks that match those hashes and [cover the file](super::coverage) are that file,
//! and the serial hash of the whole is not needed. Nothing ties the two for any other track.

use std::{num::NonZero, pin::pin, sync::Arc, thread, time::Duration};

use bytes::Bytes;
use futures::{Stream, StreamExt, TryStreamExt, stream};
use vs_client::connect::chunk::ChunkCheck;
use vs_core::{
    error::{ErrorCode, Failure},
    hash::{hash_each, lanes},
    read::chunk_list::{ChunkList, ListedChunk},
};
use vs_export::written_files::on_thread;

use super::{
    coverage::{Coverage, VerifiedExtent},
    fetch::{FETCHES, TrackSource, spawn_fetch},
    sink::{OffsetFile, PartFile},
};

/// The most chunks that are hashed together. Each batch is held in memory.
const BATCH_CHUNKS_MAX: usize = 8;
/// The longest that a fetched chunk waits for the rest of its batch.
const BATCH_WAIT_MAX: Duration = Duration::from_millis(500);
/// The bounds on how many batches are hashed and written at a time.
const BATCHES_MIN: usize = 3;
const BATCHES_MAX: usize = 8;

/// Completes the file. Chunks that it already has are verified and kept.
pub(super) async fn download(
    source: &TrackSource<'_>,
    file: &mut PartFile,
    check: ChunkCheck,
) -> Result<(), Failure> {
    let TrackSource { reader, track, task, .. } = source;
    task.start_stage("fetching", &track.name, 0, track.bytes, "bytes");

    let mut list = ChunkList::default();
    for no in 0..u32::try_from(track.parts.len()).unwrap_or(u32::MAX) {
        list.push(reader.part(&track.name, no).await?);
    }
    if list.bytes() != track.bytes {
        let why = format!("its manifest lists {} of {} bytes", list.bytes(), track.bytes);
        return Err(Failure::new(ErrorCode::Integrity, "track original is corrupt").because(why));
    }

    let mut coverage = Coverage::default();
    verify_existing(source, &list, file, &mut coverage).await?;
    fetch_missing(source, &list, file, &mut coverage, check).await?;

    let file_bytes = file.truncate_to(track.bytes)?;
    coverage.check(list.chunks().iter().map(|listed| listed.chunk), file_bytes)
}

/// Adds the chunks that an interrupted download has left. There may be holes between them.
async fn verify_existing(
    source: &TrackSource<'_>,
    list: &ChunkList,
    file: &mut PartFile,
    coverage: &mut Coverage,
) -> Result<(), Failure> {
    let file_bytes = file.rewind()?;
    let inside = list.chunks().partition_point(|listed| listed.bytes.end <= file_bytes);
    let shared = file.at_offsets()?;

    let batches = list.chunks()[..inside].chunks(batch_chunks()).map(<[_]>::to_vec);
    let mut verified = stream::iter(Vec::from_iter(batches))
        .map(|batch| with_file(&shared, move |file| read_and_verify(file, batch)))
        .buffer_unordered(concurrent_batches());

    while let Some(extents) = verified.try_next().await? {
        coverage.extend(&extents);
        source.task.set(coverage.bytes(), source.track.bytes);
    }
    Ok(())
}

async fn fetch_missing(
    source: &TrackSource<'_>,
    list: &ChunkList,
    file: &mut PartFile,
    coverage: &mut Coverage,
    check: ChunkCheck,
) -> Result<(), Failure> {
    let client = source.client.clone().with_check(check);
    let shared = file.at_offsets()?;
    let mut missing = list.chunks().to_vec();
    missing.retain(|listed| !coverage.has_chunk_at(listed.bytes.start));

    let fetch = |listed: ListedChunk| {
        let fetching = spawn_fetch(source.reader, &client, listed.part.clone(), listed.chunk);
        async move { Ok((listed, fetching.await?)) }
    };
    let fetched = stream::iter(missing).map(fetch).buffered(FETCHES);
    let written = in_batches(fetched, batch_chunks())
        .map(|batch| with_file(&shared, move |file| write_fetched(file, batch)))
        .buffered(concurrent_batches());
    let mut written = pin!(written);

    while let Some(extents) = written.try_next().await? {
        coverage.extend(&extents);
        source.task.set(coverage.bytes(), source.track.bytes);
        file.note_written(extents.iter().map(|extent| extent.chunk.bytes as usize).sum())?;
    }
    Ok(())
}

/// Ends a batch early if the download stalls, so that a resume finds its chunks in the file.
fn in_batches<T>(fetched: impl Stream<Item = T>, size: usize) -> impl Stream<Item = Vec<T>> {
    tokio_stream::StreamExt::chunks_timeout(fetched, size, BATCH_WAIT_MAX)
}

/// Returns those of the chunks that the file has.
fn read_and_verify(
    file: &OffsetFile,
    batch: Vec<ListedChunk>,
) -> Result<Vec<VerifiedExtent>, Failure> {
    let mut present = Vec::new();
    for listed in batch {
        let bytes = file.read_at(listed.bytes.start, listed.chunk.bytes as usize)?;
        present.push((listed, bytes));
    }
    Ok(verify(&present).into_iter().flatten().collect())
}

/// Writes the chunks up to the first that could not be fetched, so that a resume keeps them.
fn write_fetched(
    file: &OffsetFile,
    batch: Vec<Result<(ListedChunk, Bytes), Failure>>,
) -> Result<Vec<VerifiedExtent>, Failure> {
    let mut fetched = Vec::new();
    for result in batch {
        match result {
            Ok(chunk) => fetched.push(chunk),
            Err(failure) => return verify_and_write(file, &fetched).and(Err(failure)),
        }
    }
    verify_and_write(file, &fetched)
}

/// Writes the chunks, and fails at the first one that does not match its hash.
fn verify_and_write(
    file: &OffsetFile,
    batch: &[(ListedChunk, Bytes)],
) -> Result<Vec<VerifiedExtent>, Failure> {
    let mut written = Vec::new();
    for (extent, (listed, bytes)) in verify(batch).into_iter().zip(batch) {
        let Some(extent) = extent else {
            let why = format!("chunk {} does not match its hash", listed.chunk.hash.short());
            return Err(
                Failure::new(ErrorCode::Integrity, "track original is corrupt").because(why)
            );
        };
        file.write_at(extent.offset, bytes)?;
        written.push(extent);
    }
    Ok(written)
}

/// The extent of each chunk, or `None` if its bytes do not match its hash.
fn verify(batch: &[(ListedChunk, Bytes)]) -> Vec<Option<VerifiedExtent>> {
    let messages = Vec::from_iter(batch.iter().map(|(_, bytes)| bytes.as_ref()));

    let mut extents = Vec::new();
    for ((listed, _), hash) in batch.iter().zip(hash_each(&messages)) {
        let extent = VerifiedExtent { offset: listed.bytes.start, chunk: listed.chunk };
        extents.push(if hash == listed.chunk.hash { Some(extent) } else { None });
    }
    extents
}

async fn with_file<T: Send + 'static>(
    file: &Arc<OffsetFile>,
    work: impl FnOnce(&OffsetFile) -> Result<T, Failure> + Send + 'static,
) -> Result<T, Failure> {
    let file = Arc::clone(file);
    on_thread(move || work(&file)).await
}

fn batch_chunks() -> usize {
    lanes().min(BATCH_CHUNKS_MAX)
}

fn concurrent_batches() -> usize {
    thread::available_parallelism().map_or(1, NonZero::get).clamp(BATCHES_MIN, BATCHES_MAX)
}

#[cfg(test)]
mod tests {
    use std::fs::{self, File};

    use vs_core::{
        hash::Hash,
        manifest::{ChunkRef, Part, Segment, Track, TrackKind},
    };

    use super::*;

    const CHUNKS: [&str; 3] = ["aaa", "bbb", "cc"];

    fn listed_chunks() -> Vec<ListedChunk> {
        let name = |text: &str| ChunkRef {
            hash: Hash::of(text.as_bytes()),
            bytes: u32::try_from(text.len()).unwrap(),
        };
        let segment = Segment { start_us: 0, duration_us: 0, chunks: CHUNKS.map(name).into() };
        let track = Track::new("original", TrackKind::Original, "mp4");
        let part = Part { segments: vec![segment], ..Part::empty(&track, 0, 0) };
        ChunkList::from_iter([part]).chunks().to_vec()
    }

    fn file_with(content: &[u8]) -> (tempfile::NamedTempFile, Arc<OffsetFile>) {
        let named = tempfile::NamedTempFile::new().unwrap();
        fs::write(named.path(), content).unwrap();
        let file = File::options().read(true).write(true).open(named.path()).unwrap();
        let shared = PartFile::new(file, named.path().to_owned()).at_offsets().unwrap();
        (named, shared)
    }

    #[test]
    fn a_resume_keeps_the_chunks_behind_a_hole() {
        let (_named, file) = file_with(b"aaa\0\0\0cc");
        let kept = read_and_verify(&file, listed_chunks()).unwrap();
        assert_eq!(Vec::from_iter(kept.iter().map(|extent| extent.offset)), [0, 6]);
    }

    #[tokio::test]
    async fn a_stalled_download_passes_on_the_chunks_that_it_has() {
        let stalled = stream::iter(CHUNKS).chain(stream::pending());
        let mut batches = pin!(in_batches(stalled, BATCH_CHUNKS_MAX));

        let first = tokio::time::timeout(Duration::from_secs(60), batches.next()).await;
        assert_eq!(first, Ok(Some(CHUNKS.to_vec())));
    }

    #[test]
    fn a_wrong_chunk_is_not_written() {
        let (named, file) = file_with(b"");
        let fetched = ["aaa", "bXb", "cc"].map(Bytes::from);
        let batch = Vec::from_iter(listed_chunks().into_iter().zip(fetched));

        assert_eq!(verify_and_write(&file, &batch).unwrap_err().code, ErrorCode::Integrity);
        assert_eq!(fs::read(named.path()).unwrap(), b"aaa");
    }
}
