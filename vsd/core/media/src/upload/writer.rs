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
    manifest::{MisplacedReplica, Part, PartRef, Segment, StripeParity, Track},
    read::chunk_list::ChunkList,
    sync::lock,
};
use vsd_core_cluster::{
    cluster::{
        MetaState, NodeHost,
        read::require_part,
        track_builder::{EncodedGroup, EncodedPart, StoredGroup, TrackBuilder, split_into_chunks},
        write::{FirstWrite, store_group, with_retries_while_writable},
    },
    derive::growing_list::GrowingList,
};

use super::{
    host::{ProcessingStage, TrackHost, UploadEvent},
    naming::{Batch, Namer},
    parts::{CommitMode, HeldPart, PartLog},
    write_dedup::WriteDedup,
};

/// Chunks of one track in flight, without parity. Two stripes, so that one is encoded while the
/// other is written.
const IN_FLIGHT_MAX: usize = 2 * STRIPE_DATA_MAX;
/// The same for a track whose chunks [wait for a shared fsync](Follower::shares_fsync).
const WAITING_FOR_FSYNC_MAX: usize = 32;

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

/// Somebody who reads a track while it is written.
#[derive(Debug)]
pub(crate) struct Follower {
    pub(crate) list: Arc<GrowingList>,
    /// Whether the follower writes a chunk of its own right after the track's last one. The track's
    /// chunks then wait to share their fsync with it.
    pub(crate) shares_fsync: bool,
}

/// Writes the tracks of one version.
pub(crate) struct TrackWriter<'a, W: TrackHost> {
    pub(crate) host: &'a W,
    pub(crate) target: WriteTarget,
    check: ReplicaCheck,
    /// Tracks with committed parts under this ballot. Those parts cannot change.
    committed: Mutex<BTreeSet<String>>,
    pub(crate) parts: PartLog<'a, W::Node>,
    /// Who follows the next write of a track, by its name.
    followers: Mutex<BTreeMap<String, Follower>>,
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
        Self::with_mode(host, target, check, CommitMode::Immediate)
    }

    pub(crate) fn with_mode(
        host: &'a W,
        target: WriteTarget,
        check: ReplicaCheck,
        mode: CommitMode,
    ) -> Self {
        let parts = PartLog::new(host.node(), target.asset, target.version, target.ballot, mode);
        Self {
            host,
            target,
            check,
            committed: Mutex::default(),
            parts,
            followers: Mutex::default(),
        }
    }

    /// A writer like this one that [holds its parts back](CommitMode::Held).
    pub(crate) fn holding(&self) -> Self {
        Self::with_mode(self.host, self.target.clone(), self.check, CommitMode::Held)
    }

    /// The parts that it has held back, in order.
    pub(crate) fn into_held_parts(self) -> Vec<HeldPart> {
        self.parts.into_waiting()
    }

    /// Has the next write of this track fill the follower's list.
    pub(crate) fn follow(&self, track: &str, follower: Follower) {
        lock(&self.followers).insert(track.to_owned(), follower);
    }

    /// The list of a track's follower, if it has one, and whether that [shares its fsync](Follower::shares_fsync).
    fn take_follower(&self, track: &str) -> (Option<Arc<GrowingList>>, bool) {
        let follower = lock(&self.followers).remove(track);
        follower.map_or((None, false), |follower| (Some(follower.list), follower.shares_fsync))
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
        let (list, shares_fsync) = self.take_follower(&name);
        let in_flight_max = if shares_fsync { WAITING_FOR_FSYNC_MAX } else { IN_FLIGHT_MAX };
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
            while in_flight < in_flight_max
                && let Some((group, memory)) = waiting.pop_front()
            {
                in_flight += group.group.data_count;
                let is_more_coming = shares_fsync && in_flight < in_flight_max;
                writing.push(self.write_group(group, memory, is_more_coming, &once));
            }
            // Parts are committed one at a time, which keeps them in order.
            if committing.is_empty() {
                committing.extend(sealed.pop_front().map(|part| self.commit(&name, part.bytes)));
            }
            let is_all_named = is_made && namer.is_empty();
            if is_all_named && let Some(list) = &list {
                list.end();
            }
            if is_all_named && writing.is_empty() && committing.is_empty() {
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
                WriterEvent::Named(named) => {
                    let named = named?;
                    if let Some(list) = &list {
                        named.iter().for_each(|(group, _)| add_to_list(list, &empty_part, group));
                    }
                    waiting.extend(named);
                }
                WriterEvent::Written(written) => {
                    let (no, group) = written?;
                    in_flight -= group.data.len();
                    if let Some(list) = &list {
                        list.group_stored(no);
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
        if let Some(list) = list {
            list.complete(track.sha256);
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
        is_more_coming: bool,
        once: &WriteDedup,
    ) -> Result<(u64, StoredGroup), Failure> {
        let store = async || self.store(&encoded, is_more_coming).await;
        let misplaced = once.write_once(encoded.part, encoded.group.key, store).await?;
        drop(memory);

        let (data, parity) = encoded.group.members.split_at(encoded.group.data_count);
        Ok((encoded.no, StoredGroup { data: data.to_vec(), parity: parity.to_vec(), misplaced }))
    }

    async fn store(
        &self,
        encoded: &EncodedGroup,
        is_more_coming: bool,
    ) -> Result<Vec<MisplacedReplica>, Failure> {
        let EncodedGroup { group, members, crcs, .. } = encoded;
        let WriteTarget { asset, scheme, layout, .. } = &self.target;
        let first_write = match self.check {
            ReplicaCheck::Crc => Some(FirstWrite { crcs, is_more_coming }),
            ReplicaCheck::Sha256 => None,
        };

        let node = self.host.node();
        with_retries_while_writable(node, *scheme, layout, || async {
            let ended = store_group(node, *asset, group, members, first_write, layout).await;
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

    /// Hands an encoded manifest part to the log, as the writer's [`CommitMode`] says.
    pub(crate) async fn commit(&self, track: &str, bytes: Vec<u8>) -> Result<(), Failure> {
        lock(&self.committed).insert(track.to_owned());
        self.parts.add(HeldPart { track: track.to_owned(), bytes }).await
    }

    /// The chunks of these tracks as their parts list them, whether those are in the log or wait for it.
    pub(crate) async fn list_each(&self, tracks: &[&Track]) -> Result<Vec<ChunkList>, Failure> {
        let WriteTarget { asset, version, .. } = self.target;

        // The waiting parts are taken first, since one may enter the log meanwhile.
        let find_waiting = |part: &PartRef| Part::decode(&self.parts.find_waiting(part.hash)?).ok();
        let waiting: Vec<Vec<_>> =
            tracks.iter().map(|track| track.parts.iter().map(find_waiting).collect()).collect();
        let state = self.host.node().linearizable_state().await?;

        let mut lists = Vec::new();
        for (track, waiting) in tracks.iter().zip(waiting) {
            let mut list = ChunkList::default();
            for (no, part) in waiting.into_iter().enumerate() {
                match part {
                    Some(part) => list.push(part),
                    None => list.push(require_part(&state.view(), asset, version, track, no)?),
                }
            }
            lists.push(list);
        }
        Ok(lists)
    }
}

/// Lists a group with a part of its own, from which a reader finds its chunks before their real part
/// is complete. That names no handoff nodes, which a reader asks last.
fn add_to_list(list: &GrowingList, empty: &Part, encoded: &EncodedGroup) {
    let EncodedGroup { no, group, members, .. } = encoded;
    let (data, parity) = group.members.split_at(group.data_count);

    let mut part = empty.clone();
    part.segments.push(Segment { start_us: 0, duration_us: 0, chunks: data.to_vec() });
    if !parity.is_empty() {
        part.parity.push(StripeParity { stripe: *no, chunks: parity.to_vec() });
    }
    list.add_group(*no, part, &members[..group.data_count]);
}
