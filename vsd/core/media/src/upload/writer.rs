//! Writes a track during its conversion: chunk groups to the nodes, and complete manifest parts to
//! the Raft log.
//!
//! Identical chunks of a part are written once. Parallel writes could choose different handoff
//! nodes, and a part records only one set of replicas for a hash.
//!
//! Invariants:
//! - Conversion and writing run in parallel. A write never waits for the next segment, or for
//!   memory that these writes hold.
//! - Few chunks of a track are in flight, and the next segment is taken when the writes of all
//!   earlier ones have started.
//! - Parts are committed in order.

use std::{
    collections::{BTreeMap, BTreeSet, VecDeque},
    sync::{Arc, Mutex, MutexGuard},
    task::Poll,
};

use bytes::Bytes;
use futures::{Stream, StreamExt, future::poll_fn, stream::FuturesUnordered};
use vs_core::{
    error::Failure,
    group::ChunkGroup,
    hash::Hash,
    id::{AssetId, Ballot, Version},
    layout::{Layout, Scheme},
    limit::STRIPE_DATA,
    manifest::{MisplacedReplica, Track},
    read::gather::ChunkSource,
    sync::lock,
};
use vsd_core_cluster::cluster::{
    NodeHost,
    track_builder::{EncodedPart, GroupData, StoredGroup, TrackBuilder, split_into_chunks},
    write::{encoding_failed, store_group, with_retries},
};
use vsd_core_state::meta::Command;

use super::host::{TrackHost, UploadEvent};

/// The part's number in the track, and the hash of a group's data.
type DedupKey = (u32, Hash);

/// Whether it is written. Locked during the write.
type WrittenFlag = Arc<futures::lock::Mutex<bool>>;

/// What has been written for a track's open parts.
#[derive(Debug, Default)]
pub struct WriteDedup(Mutex<BTreeMap<DedupKey, WrittenFlag>>);

impl WriteDedup {
    /// The result of `write`, or the default if an identical group was written for the same part.
    /// If a concurrent write of the group fails, this one runs instead.
    ///
    /// # Errors
    /// Those of `write`.
    pub async fn write_once<T: Default, E>(
        &self,
        part: u32,
        key: Hash,
        write: impl AsyncFnOnce() -> Result<T, E>,
    ) -> Result<T, E> {
        let cell = self.open().entry((part, key)).or_default().clone();
        let mut is_written = cell.lock().await;
        if *is_written {
            return Ok(T::default());
        }
        let written = write().await?;
        *is_written = true;
        Ok(written)
    }

    /// Parts before this one are complete.
    pub fn forget_parts_before(&self, part: u32) {
        self.open().retain(|(open, _), _| *open >= part);
    }

    /// Locks the map. Every change is one insertion or removal, so a panic elsewhere cannot leave
    /// it inconsistent.
    fn open(&self) -> MutexGuard<'_, BTreeMap<DedupKey, WrittenFlag>> {
        lock(&self.0)
    }
}

/// Chunks of one track in flight, without parity. Two stripes, so that one is encoded while the
/// other is written.
const IN_FLIGHT_MAX: usize = 2 * STRIPE_DATA;

/// A converted segment.
#[derive(Debug)]
pub(crate) struct ChunkedSegment<M> {
    pub(crate) start_us: u64,
    pub(crate) duration_us: u64,
    pub(crate) chunks: Vec<Bytes>,
    /// Held until all of it is stored.
    pub(crate) memory: Option<M>,
}

impl<M> ChunkedSegment<M> {
    /// A segment of a track that is not played, or is read as a whole.
    pub(crate) fn untimed(chunks: Vec<Bytes>) -> Self {
        Self { start_us: 0, duration_us: 0, chunks, memory: None }
    }
}

/// The ballot and the layout that an upload is written with.
#[derive(Debug)]
pub(crate) struct TrackWriter<'a, W> {
    pub(crate) host: &'a W,
    pub(crate) asset: AssetId,
    pub(crate) version: Version,
    pub(crate) ballot: Ballot,
    pub(crate) scheme: Scheme,
    /// The asset's placement epoch.
    pub(crate) layout: Layout,
    /// Tracks with committed parts under this ballot. Those parts cannot change.
    pub(crate) committed: Mutex<BTreeSet<String>>,
}

/// What the loop in [`TrackWriter::write`] waits for.
enum WriterEvent<M> {
    /// `None` at the end.
    Segment(Option<ChunkedSegment<M>>),
    /// The group's number, its count of data chunks, and the result.
    Written(u64, usize, Result<StoredGroup, Failure>),
    Committed(Result<(), Failure>),
}

impl<W: TrackHost> TrackWriter<'_, W> {
    /// The members of a group that have a node in the layout, and how many of them are a quorum.
    pub(crate) fn copies_and_quorum(&self) -> (usize, usize) {
        let copies = self.scheme.width().min(self.layout.width());
        let quorum = if self.scheme.is_erasure_coded() { STRIPE_DATA + 1 } else { copies / 2 + 1 };
        (copies, quorum)
    }

    /// Splits a segment into its chunks.
    pub(crate) fn chunks(&self, segment: Bytes) -> Vec<Bytes> {
        split_into_chunks(segment, self.host.chunk_bytes_max())
    }

    /// Writes the segments of a track as they come. `stored` receives the stored duration and
    /// bytes.
    ///
    /// # Errors
    /// When a chunk or a part cannot be stored for too long.
    pub(crate) async fn write(
        &self,
        track: Track,
        mut segments: impl Stream<Item = ChunkedSegment<W::MemoryPermit>> + Send + Unpin,
        stored: impl Fn(u64, u64) + Send + Sync,
    ) -> Result<Track, Failure> {
        let name: Arc<str> = track.name.as_str().into();
        let mut builder = TrackBuilder::new(track, self.ballot, self.scheme);
        let once = WriteDedup::default();

        // Groups go from `waiting` to `writing`, and complete parts from `sealed` to `committing`.
        let mut waiting: VecDeque<(GroupData, Option<Arc<W::MemoryPermit>>)> = VecDeque::new();
        let mut sealed: VecDeque<EncodedPart> = VecDeque::new();
        let mut writing = FuturesUnordered::new();
        let mut committing = FuturesUnordered::new();
        let mut in_flight = 0;
        let mut committed = 0;
        let mut is_made = false;

        loop {
            while in_flight < IN_FLIGHT_MAX
                && let Some((group, memory)) = waiting.pop_front()
            {
                in_flight += group.data.len();
                writing.push(self.write_group(Arc::clone(&name), group, memory, &once));
            }
            // Parts are committed one at a time, which keeps them in order.
            if committing.is_empty() {
                committing.extend(sealed.pop_front().map(|part| self.commit(&name, part.bytes)));
            }
            if is_made && waiting.is_empty() && writing.is_empty() && committing.is_empty() {
                break;
            }

            let takes_more = !is_made && waiting.is_empty();
            // If several are ready, a commit comes first, then a write, then the next segment.
            let next = poll_fn(|context| {
                if let Poll::Ready(Some(ended)) = committing.poll_next_unpin(context) {
                    return Poll::Ready(WriterEvent::Committed(ended));
                }
                if let Poll::Ready(Some((no, chunks, written))) = writing.poll_next_unpin(context) {
                    return Poll::Ready(WriterEvent::Written(no, chunks, written));
                }
                if takes_more {
                    segments.poll_next_unpin(context).map(WriterEvent::Segment)
                } else {
                    Poll::Pending
                }
            });

            match next.await {
                WriterEvent::Segment(Some(ChunkedSegment {
                    start_us,
                    duration_us,
                    chunks,
                    memory,
                })) => {
                    let memory = memory.map(Arc::new);
                    let groups = builder.push_segment(start_us, duration_us, chunks);
                    waiting.extend(groups.into_iter().map(|group| (group, memory.clone())));
                }
                WriterEvent::Segment(None) => {
                    is_made = true;
                    waiting.extend(builder.flush().map(|group| (group, None)));
                }
                WriterEvent::Written(no, chunks, written) => {
                    in_flight -= chunks;
                    sealed.extend(builder.group_stored(no, written?));
                    let (until_us, bytes) = builder.stored_so_far();
                    stored(until_us, bytes);
                }
                WriterEvent::Committed(ended) => {
                    ended?;
                    committed += 1;
                    once.forget_parts_before(committed);
                }
            }
        }

        drop((writing, committing));
        let (track, last) = builder.finish();
        if let Some(part) = last {
            self.commit(&name, part.bytes).await?;
        }
        Ok(track)
    }

    /// Stores a group. Returns once a quorum is durable and all other members are known to be
    /// stored or missing.
    async fn write_group(
        &self,
        track: Arc<str>,
        gathered: GroupData,
        memory: Option<Arc<W::MemoryPermit>>,
        once: &WriteDedup,
    ) -> (u64, usize, Result<StoredGroup, Failure>) {
        let no = gathered.no;
        let part = gathered.part;
        let chunks = gathered.data.len();
        let node = self.host.node();
        let asset = self.asset;
        let scheme = self.scheme;

        let Some((mut group, members)) =
            node.run_blocking(move || gathered.encode(asset, &track, scheme)).await
        else {
            return (no, chunks, Err(encoding_failed()));
        };

        let stored =
            once.write_once(part, group.key, async || self.store(&group, &members).await).await;
        drop(memory);

        let written = stored.map(|misplaced| {
            let parity = group.members.split_off(group.data_count);
            StoredGroup { data: group.members, parity, misplaced }
        });
        (no, chunks, written)
    }

    async fn store(
        &self,
        group: &ChunkGroup,
        members: &[Bytes],
    ) -> Result<Vec<MisplacedReplica>, Failure> {
        let node = self.host.node();
        with_retries(node, || async {
            let ended = store_group(node, self.asset, group, members, &self.layout).await;
            self.host.on_event(UploadEvent::GroupAttempted(ended.as_ref().err()));
            ended
        })
        .await
    }

    /// Whether parts of a track may be committed under this ballot.
    pub(crate) fn has_committed(&self, track: &str) -> bool {
        lock(&self.committed).contains(track)
    }

    /// Writes an encoded manifest part to the log.
    pub(crate) async fn commit(&self, track: &str, part: Vec<u8>) -> Result<(), Failure> {
        lock(&self.committed).insert(track.to_owned());
        let put = Command::PartPut {
            asset: self.asset,
            version: self.version,
            ballot: self.ballot,
            part,
        };
        let node = self.host.node();
        with_retries(node, || async {
            node.propose(put.clone()).await?.into_result()?;
            Ok(())
        })
        .await
    }
}

#[cfg(test)]
mod tests {
    use std::{cell, future::poll_fn, task::Poll};

    use futures::{executor::block_on, future::join_all};

    use super::*;

    /// Lets other tasks run.
    async fn give_way() {
        let mut has = false;
        let later = poll_fn(|context| {
            context.waker().wake_by_ref();
            if std::mem::replace(&mut has, true) { Poll::Ready(()) } else { Poll::Pending }
        });
        later.await;
    }

    #[test]
    fn identical_chunks_are_written_once_per_part() {
        let (once, writes) = (WriteDedup::default(), cell::Cell::new(0_u32));
        let write = |part, name: &'static [u8]| {
            once.write_once(part, Hash::of(name), async || {
                writes.set(writes.get() + 1);
                let nth = writes.get();
                give_way().await;
                if nth == 1 { Err("no quorum") } else { Ok(vec![nth]) }
            })
        };
        let zeros = block_on(join_all((0..9).map(|_| write(0, b"zeros"))));
        assert_eq!(zeros.iter().filter(|written| written.is_err()).count(), 1, "{zeros:?}");
        let results: Vec<_> = zeros.into_iter().flatten().flatten().collect();
        assert_eq!((results, writes.get()), (vec![2], 2), "one failed, one did it");

        assert_eq!(block_on(write(0, b"zeros")), Ok(vec![]));
        assert_eq!(block_on(write(0, b"other")), Ok(vec![3]));
        assert_eq!(block_on(write(1, b"zeros")), Ok(vec![4]), "each part says all of its own");
        once.forget_parts_before(1);
        assert_eq!(
            (block_on(write(1, b"zeros")), once.open().len()),
            (Ok(vec![]), 1),
            "nothing is kept of what is complete"
        );
    }
}
