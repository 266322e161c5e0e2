//! The chunks of a track that may still be written, so that the original can be derived beside the
//! writer.
//!
//! The writer lists a chunk as soon as it has named it, and never waits for the readers.
//!
//! Invariants:
//! - A listed chunk is in memory here, or is stored on a quorum.
//! - The chunks in memory that are stored already take at most the list's limit.

use std::{
    collections::{BTreeMap, VecDeque},
    future::poll_fn,
    sync::Mutex,
    task::{Poll, Waker},
};

use bytes::Bytes;
use vs_core::{
    hash::Hash,
    manifest::{Part, Track},
    read::chunk_list::{ChunkList, ListedChunk},
    sync::lock,
};

/// A [`ChunkList`] whose readers wait for the chunks that it does not have yet. If its writer gives
/// up, they wait until they are dropped.
#[derive(Debug, Default)]
pub struct GrowingList(Mutex<Growth>);

#[derive(Debug, Default)]
struct Growth {
    list: ChunkList,
    /// The bytes of the last chunks of the list.
    recent: VecDeque<Bytes>,
    recent_bytes: usize,
    recent_bytes_max: usize,
    /// The offset in the track below which no reader is expected any more.
    released_until: u64,
    /// The position of the first chunk of each group that is not stored yet, by the group's number.
    unstored: BTreeMap<u64, usize>,
    has_ended: bool,
    sha256: Option<Hash>,
    waiting: Vec<Waker>,
}

impl Growth {
    /// The position in the list of the first chunk that is in memory.
    fn first_recent(&self) -> usize {
        self.list.chunks().len() - self.recent.len()
    }

    /// Drops the oldest chunks while they are stored, and are released or take too much memory.
    fn evict(&mut self) {
        let stored_chunks =
            self.unstored.values().next().copied().unwrap_or(self.list.chunks().len());

        while self.first_recent() < stored_chunks {
            let is_released =
                self.list.chunks()[self.first_recent()].bytes.end <= self.released_until;
            if !is_released && self.recent_bytes <= self.recent_bytes_max {
                break;
            }
            self.recent_bytes -= self.recent.pop_front().map_or(0, |bytes| bytes.len());
        }
    }
}

impl From<ChunkList> for GrowingList {
    /// The list of a track that is complete.
    fn from(list: ChunkList) -> Self {
        Self(Mutex::new(Growth { list, has_ended: true, ..Growth::default() }))
    }
}

impl GrowingList {
    /// An empty list that keeps up to this many bytes in memory for its readers.
    #[must_use]
    pub fn keeping(recent_bytes_max: usize) -> Self {
        Self(Mutex::new(Growth { recent_bytes_max, ..Growth::default() }))
    }

    /// Appends the track's next group, which is about to be stored. `part` describes it alone, and
    /// `data` has the bytes of its data chunks.
    pub fn add_group(&self, no: u64, part: Part, data: &[Bytes]) {
        self.change(|growth| {
            growth.unstored.insert(no, growth.list.chunks().len());
            growth.list.push(part);
            growth.recent.extend(data.iter().cloned());
            growth.recent_bytes += data.iter().map(Bytes::len).sum::<usize>();
        });
    }

    /// The group of this number is stored on a quorum.
    pub fn group_stored(&self, no: u64) {
        let mut growth = lock(&self.0);
        growth.unstored.remove(&no);
        growth.evict();
    }

    /// The track has no further groups.
    pub fn end(&self) {
        self.change(|growth| growth.has_ended = true);
    }

    /// All groups of the track are stored, and it has this hash.
    pub fn complete(&self, sha256: Hash) {
        lock(&self.0).sha256 = Some(sha256);
    }

    /// Whether the write that has filled this list has stored this very track.
    pub fn is_all_of(&self, track: &Track) -> bool {
        lock(&self.0).sha256 == Some(track.sha256)
    }

    /// The chunk at this position; `None` behind the end of the track.
    pub async fn chunk(&self, position: usize) -> Option<ListedChunk> {
        self.wait_until(|list| list.chunks().len() > position).await;
        lock(&self.0).list.chunks().get(position).cloned()
    }

    /// The bytes of a chunk, if it is one of this list and is still in memory.
    pub fn in_memory(&self, wanted: &ListedChunk) -> Option<Bytes> {
        let growth = lock(&self.0);
        let position = growth.list.covering(&wanted.bytes).start;
        if growth.list.chunks().get(position)?.chunk != wanted.chunk {
            return None;
        }
        growth.recent.get(position.checked_sub(growth.first_recent())?).cloned()
    }

    /// Frees the memory of the chunks that end at or before this offset, once they are stored.
    pub fn release_until(&self, offset: u64) {
        let mut growth = lock(&self.0);
        growth.released_until = offset;
        growth.evict();
    }

    /// Waits until all chunks of the track are listed.
    pub async fn wait_for_end(&self) {
        self.wait_until(|_| false).await;
    }

    /// Adds the chunks that an earlier copy of the list does not have.
    pub fn update_copy(&self, copy: &mut ChunkList) {
        copy.catch_up_with(&lock(&self.0).list);
    }

    fn change(&self, change: impl FnOnce(&mut Growth)) {
        let mut growth = lock(&self.0);
        change(&mut growth);
        let waiting = std::mem::take(&mut growth.waiting);

        drop(growth);
        waiting.into_iter().for_each(Waker::wake);
    }

    async fn wait_until(&self, is_enough: impl Fn(&ChunkList) -> bool) {
        poll_fn(|context| {
            let mut growth = lock(&self.0);
            if growth.has_ended || is_enough(&growth.list) {
                return Poll::Ready(());
            }
            if !growth.waiting.iter().any(|waker| waker.will_wake(context.waker())) {
                growth.waiting.push(context.waker().clone());
            }
            Poll::Pending
        })
        .await;
    }
}

#[cfg(test)]
mod tests {
    use futures::FutureExt;
    use vs_core::manifest::{ChunkRef, Segment, TrackKind};

    use super::*;

    const CHUNK_BYTES: u8 = 10;

    /// A list of three groups of one chunk each, none of which is stored.
    fn three_chunks(recent_bytes_max: usize) -> GrowingList {
        let list = GrowingList::keeping(recent_bytes_max);
        for no in 0..3 {
            let bytes = Bytes::from(vec![no; CHUNK_BYTES.into()]);
            let chunk = ChunkRef { hash: Hash::of(&bytes), bytes: CHUNK_BYTES.into() };
            let segments = vec![Segment { start_us: 0, duration_us: 0, chunks: vec![chunk] }];
            let empty = Part::empty(&Track::new("v0", TrackKind::Video, "h264"), 0, 0);
            list.add_group(no.into(), Part { segments, ..empty }, &[bytes]);
        }
        list
    }

    /// The first byte of each chunk that is in memory.
    fn in_memory(list: &GrowingList) -> [Option<u8>; 3] {
        [0, 1, 2].map(|position| {
            let listed = list.chunk(position).now_or_never().flatten().expect("it is listed");
            list.in_memory(&listed).map(|bytes| bytes[0])
        })
    }

    #[test]
    fn readers_wait_for_the_next_chunk_until_the_track_ends() {
        let list = three_chunks(0);
        assert!(list.chunk(3).now_or_never().is_none());

        list.end();
        assert!(matches!(list.chunk(3).now_or_never(), Some(None)));
    }

    #[test]
    fn a_chunk_stays_in_memory_until_it_is_stored() {
        let list = three_chunks(0);
        list.release_until(u64::MAX);
        list.group_stored(1);
        assert_eq!(in_memory(&list), [Some(0), Some(1), Some(2)]);

        list.group_stored(0);
        assert_eq!(in_memory(&list), [None, None, Some(2)]);
    }

    #[test]
    fn stored_chunks_stay_within_the_limit_until_they_are_released() {
        let list = three_chunks(2 * usize::from(CHUNK_BYTES));
        (0..3).for_each(|no| list.group_stored(no));
        assert_eq!(in_memory(&list), [None, Some(1), Some(2)]);

        list.release_until(2 * u64::from(CHUNK_BYTES));
        assert_eq!(in_memory(&list), [None, None, Some(2)]);
    }
}
