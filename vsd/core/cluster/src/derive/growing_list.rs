//! The stored chunks of a track that may still be written, so that the original can be derived
//! behind the writer.
//!
//! The writer never waits for its readers. They read the chunks back from the nodes.

use std::{
    collections::BTreeMap,
    future::poll_fn,
    sync::Mutex,
    task::{Poll, Waker},
};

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
    /// How many groups the list has.
    groups: u64,
    /// Groups that were stored before an earlier one, by their numbers.
    early: BTreeMap<u64, Part>,
    is_complete: bool,
    sha256: Option<Hash>,
    waiting: Vec<Waker>,
}

impl From<ChunkList> for GrowingList {
    /// The list of a track that is complete.
    fn from(list: ChunkList) -> Self {
        Self(Mutex::new(Growth { list, is_complete: true, ..Growth::default() }))
    }
}

impl GrowingList {
    /// The group of this number is stored. `part` describes it alone, and tells readers its nodes.
    pub fn add_group(&self, no: u64, part: Part) {
        self.change(|growth| {
            growth.early.insert(no, part);
            while let Some(part) = growth.early.remove(&growth.groups) {
                growth.list.push(part);
                growth.groups += 1;
            }
        });
    }

    /// All groups of the track are stored, and it has this hash.
    pub fn complete(&self, sha256: Hash) {
        self.change(|growth| {
            growth.is_complete = true;
            growth.sha256 = Some(sha256);
        });
    }

    /// Whether the write that has filled this list has made this very track.
    pub fn is_all_of(&self, track: &Track) -> bool {
        lock(&self.0).sha256 == Some(track.sha256)
    }

    /// The chunk at this position; `None` behind the end of the track.
    pub async fn chunk(&self, position: usize) -> Option<ListedChunk> {
        self.wait_until(|list| list.chunks().len() > position).await;
        lock(&self.0).list.chunks().get(position).cloned()
    }

    /// Waits until this many bytes of the track are stored, or all of it.
    pub async fn wait_for_bytes(&self, bytes: u64) {
        self.wait_until(|list| list.bytes() >= bytes).await;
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
            if growth.is_complete || is_enough(&growth.list) {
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
    use vsd_core_state::testing::part;

    use super::*;

    #[test]
    fn a_chunk_is_listed_once_all_before_it_are_stored() {
        let list = GrowingList::default();
        let first_byte_of = |position| {
            list.chunk(position).now_or_never().map(|listed| listed.map(|it| it.bytes.start))
        };

        list.add_group(1, part("v0", 0, 2));
        assert_eq!([0, 1].map(first_byte_of), [None, None]);

        list.add_group(0, part("v0", 0, 1));
        assert_eq!([0, 1, 2].map(first_byte_of), [Some(Some(0)), Some(Some(10)), None]);

        list.complete(Hash::of(b"the track"));
        assert_eq!(first_byte_of(2), Some(None));
    }
}
