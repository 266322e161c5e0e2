//! Writes a track during its conversion: chunk groups to the nodes, and complete manifest parts to
//! the Raft log.
//!
//! Invariants:
//! - Conversion, hashing and writing run in parallel. A write never waits long for the next segment,
//!   or for memory that these writes hold.
//! - Few chunks of a track are in flight, and the next segment is taken only while the next batch
//!   to hash has room.
//! - Parts are committed in order.

use std::{
    collections::{BTreeMap, BTreeSet, VecDeque},
    sync::{Arc, Mutex},
    task::Poll,
};

use bytes::Bytes;
use futures::{Stream, StreamExt, future::poll_fn, stream::FuturesUnordered};
use vs_core::{
    error::Failure,
    id::{AssetId, Ballot, Version},
    layout::{Layout, Scheme},
    limit::STRIPE_DATA_MAX,
    manifest::{MisplacedReplica, Part, Segment, StripeParity, Track},
    sync::lock,
};
use vsd_core_cluster::{
    cluster::{
        NodeHost,
        track_builder::{EncodedGroup, EncodedPart, StoredGroup, TrackBuilder, split_into_chunks},
        write::{store_group, with_retries, with_retries_while_writable},
    },
    derive::growing_list::GrowingList,
};
use vsd_core_state::meta::Command;

use super::{
    host::{ProcessingStage, TrackHost, UploadEvent},
    naming::{Batch, Namer},
    write_dedup::WriteDedup,
};

/// Chunks of one track in flight, without parity. Two stripes, so that one is encoded while the
/// other is written.
const IN_FLIGHT_MAX: usize = 2 * STRIPE_DATA_MAX;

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

/// How a node checks a chunk before it stores it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum ReplicaCheck {
    Sha256,
    /// Check only the CRC. For uploads only, whose chunks replace nothing.
    Crc,
}

/// The version of an asset that tracks are written for, and how its chunks are placed.
#[derive(Clone, Debug)]
pub(crate) struct WriteTarget {
    pub(crate) asset: AssetId,
    pub(crate) version: Version,
    pub(crate) ballot: Ballot,
    /// The asset's scheme, or [replicas](vsd_core_cluster::cluster::write::writable_scheme) during an outage.
    pub(crate) scheme: Scheme,
    /// The asset's placement epoch.
    pub(crate) layout: Layout,
}

/// An encoded manifest part that is not in the log yet. Its chunks are stored.
#[derive(Debug)]
pub(crate) struct HeldPart {
    track: String,
    bytes: Vec<u8>,
}

/// Writes the tracks of one version.
#[derive(Debug)]
pub(crate) struct TrackWriter<'a, W> {
    pub(crate) host: &'a W,
    pub(crate) target: WriteTarget,
    check: ReplicaCheck,
    /// Tracks with committed parts under this ballot. Those parts cannot change.
    committed: Mutex<BTreeSet<String>>,
    /// Set if parts are held back instead of committed.
    held: Option<Mutex<Vec<HeldPart>>>,
    /// The lists that the next write of a track fills, by its name.
    followers: Mutex<BTreeMap<String, Arc<GrowingList>>>,
}

/// The share of the memory budget that a segment holds, until its last group is stored.
type SegmentMemory<W> = Option<Arc<<W as TrackHost>::MemoryPermit>>;

/// What the loop in [`TrackWriter::write`] waits for.
enum WriterEvent<W: TrackHost> {
    /// `None` at the end.
    Segment(Option<ChunkedSegment<W::MemoryPermit>>),
    Named(Result<Batch<EncodedGroup, SegmentMemory<W>>, Failure>),
    /// A group, by its number.
    Written(Result<(u64, StoredGroup), Failure>),
    Committed(Result<(), Failure>),
}

impl<'a, W: TrackHost> TrackWriter<'a, W> {
    pub(crate) fn new(host: &'a W, target: WriteTarget, check: ReplicaCheck) -> Self {
        let (committed, followers) = Default::default();
        Self { host, target, check, committed, held: None, followers }
    }

    /// A writer like this one that [holds its parts back](Self::into_held_parts). That is for work
    /// which may come to nothing, since a committed part cannot be taken back.
    pub(crate) fn holding(&self) -> Self {
        Self {
            held: Some(Mutex::default()),
            ..Self::new(self.host, self.target.clone(), self.check)
        }
    }

    /// The parts that it has held back, in order.
    pub(crate) fn into_held_parts(self) -> Vec<HeldPart> {
        self.held.map(|held| std::mem::take(&mut *lock(&held))).unwrap_or_default()
    }

    /// The chunks that the next write of this track stores, as it stores them.
    pub(crate) fn follow(&self, track: &str) -> Arc<GrowingList> {
        let list = Arc::<GrowingList>::default();
        lock(&self.followers).insert(track.to_owned(), Arc::clone(&list));
        list
    }

    /// Reports a stage, with the members of a group that have a node and how many are a quorum.
    pub(crate) fn report_stage(&self, stage: ProcessingStage) {
        let WriteTarget { scheme, layout, .. } = &self.target;
        let copies = scheme.width().min(layout.width());
        let quorum = scheme.write_quorum(layout.width());
        self.host.on_event(UploadEvent::StageStarted { stage, copies, quorum });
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
        let WriteTarget { asset, ballot, scheme, .. } = self.target;
        let name = track.name.clone();
        let follower = lock(&self.followers).remove(&name);
        let empty_part = Part::empty(&track, 0, 0);
        let once = WriteDedup::default();

        // Groups go from `namer` through `waiting` to `writing`, and complete parts from `sealed`
        // to `committing`.
        let mut namer = Namer::new(self.host.node(), asset, &track, scheme);
        let mut builder = TrackBuilder::new(track, ballot, scheme);
        let mut waiting: VecDeque<(EncodedGroup, SegmentMemory<W>)> = VecDeque::new();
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
                in_flight += group.group.data_count;
                writing.push(self.write_group(group, memory, &once));
            }
            // Parts are committed one at a time, which keeps them in order.
            if committing.is_empty() {
                committing.extend(sealed.pop_front().map(|part| self.commit(&name, part.bytes)));
            }
            let is_idle = namer.is_empty() && writing.is_empty() && committing.is_empty();
            if is_made && is_idle {
                break;
            }

            // If several are ready, the one that is furthest along comes first.
            let next = poll_fn(|context| {
                if let Poll::Ready(Some(ended)) = committing.poll_next_unpin(context) {
                    return Poll::Ready(WriterEvent::<W>::Committed(ended));
                }
                if let Poll::Ready(Some(written)) = writing.poll_next_unpin(context) {
                    return Poll::Ready(WriterEvent::Written(written));
                }
                if waiting.len() < IN_FLIGHT_MAX
                    && let Poll::Ready(named) = namer.poll_named(context, is_made)
                {
                    return Poll::Ready(WriterEvent::Named(named));
                }
                if is_made || namer.is_full() {
                    return Poll::Pending;
                }
                segments.poll_next_unpin(context).map(WriterEvent::Segment)
            });

            match next.await {
                WriterEvent::Segment(Some(segment)) => {
                    let ChunkedSegment { start_us, duration_us, chunks, memory } = segment;
                    let memory = memory.map(Arc::new);
                    for group in builder.push_unhashed_segment(start_us, duration_us, chunks) {
                        namer.push(group, memory.clone());
                    }
                }
                WriterEvent::Segment(None) => {
                    is_made = true;
                    if let Some(group) = builder.flush() {
                        namer.push(group, None);
                    }
                }
                WriterEvent::Named(named) => waiting.extend(named?),
                WriterEvent::Written(written) => {
                    let (no, group) = written?;
                    in_flight -= group.data.len();
                    if let Some(follower) = &follower {
                        follower.add_group(no, part_of_one_group(&empty_part, no, &group));
                    }

                    sealed.extend(builder.group_stored(no, group));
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
        let (track, last) = builder.finish_with_hash(namer.finish());
        if let Some(follower) = follower {
            follower.complete(track.sha256);
        }
        if let Some(part) = last {
            self.commit(&name, part.bytes).await?;
        }
        Ok(track)
    }

    /// Stores a group. Returns once a quorum is durable and all other members are known to be
    /// stored or missing.
    async fn write_group(
        &self,
        encoded: EncodedGroup,
        memory: SegmentMemory<W>,
        once: &WriteDedup,
    ) -> Result<(u64, StoredGroup), Failure> {
        let store = async || self.store(&encoded).await;
        let misplaced = once.write_once(encoded.part, encoded.group.key, store).await?;
        drop(memory);

        let (data, parity) = encoded.group.members.split_at(encoded.group.data_count);
        Ok((encoded.no, StoredGroup { data: data.to_vec(), parity: parity.to_vec(), misplaced }))
    }

    async fn store(&self, encoded: &EncodedGroup) -> Result<Vec<MisplacedReplica>, Failure> {
        let EncodedGroup { group, members, crcs, .. } = encoded;
        let WriteTarget { asset, scheme, layout, .. } = &self.target;
        let crcs = (self.check == ReplicaCheck::Crc).then_some(crcs.as_slice());

        let node = self.host.node();
        with_retries_while_writable(node, *scheme, layout, || async {
            let ended = store_group(node, *asset, group, members, crcs, layout).await;
            self.host.on_event(UploadEvent::GroupAttempted(ended.as_ref().err()));
            ended
        })
        .await
    }

    /// Whether parts of a track may be committed under this ballot.
    pub(crate) fn has_committed(&self, track: &str) -> bool {
        lock(&self.committed).contains(track)
    }

    /// Commits the parts that another writer has held back.
    pub(crate) async fn commit_held(&self, parts: Vec<HeldPart>) -> Result<(), Failure> {
        for HeldPart { track, bytes } in parts {
            self.commit(&track, bytes).await?;
        }
        Ok(())
    }

    /// Writes an encoded manifest part to the log, unless parts are held back.
    pub(crate) async fn commit(&self, track: &str, part: Vec<u8>) -> Result<(), Failure> {
        lock(&self.committed).insert(track.to_owned());
        if let Some(held) = &self.held {
            lock(held).push(HeldPart { track: track.to_owned(), bytes: part });
            return Ok(());
        }

        let WriteTarget { asset, version, ballot, .. } = self.target;
        let put = Command::PartPut { asset, version, ballot, part };
        let node = self.host.node();
        with_retries(node, || async {
            node.propose(put.clone()).await?.into_result()?;
            Ok(())
        })
        .await
    }
}

/// A part from which a reader finds the chunks of this group, before their real part is complete.
fn part_of_one_group(empty: &Part, no: u64, group: &StoredGroup) -> Part {
    let parity = StripeParity { stripe: no, chunks: group.parity.clone() };
    Part {
        segments: vec![Segment { start_us: 0, duration_us: 0, chunks: group.data.clone() }],
        parity: if group.parity.is_empty() { Vec::new() } else { vec![parity] },
        misplaced: group.misplaced.clone(),
        ..empty.clone()
    }
}
