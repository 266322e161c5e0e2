//! Gathers a track's segments into manifest parts during the upload, and describes the finished
//! track.
//!
//! Chunks come in play order and leave as groups to write: one replicated chunk, or the data of a
//! stripe. Groups may be written in any order. Parts are complete in order.
//!
//! Invariants:
//! - A part is complete once all its groups are stored on a quorum and all their handoffs and
//!   missing members are known. So committed parts are readable.
//! - A part ends with a segment and with a stripe, which may be short. Stripes are numbered over
//!   the whole track.
//! - Every part is shorter than [`vs_core::limit::PART_BYTES_MAX`].
//! - At most two chunks wait for their stripe.

use std::collections::VecDeque;

use bytes::Bytes;
use vs_core::{
    crc::Crc,
    group::ChunkGroup,
    hash::{Hash, Hasher, hash_each},
    id::{AssetId, Ballot},
    layout::Scheme,
    limit::PART_CHUNKS_MAX,
    manifest::{
        ChunkRef, MisplacedReplica, Part, PartRef, Segment, StripeParity, Track, chunk_lengths,
    },
    stripe,
};

/// Splits a segment into its chunks.
pub fn split_into_chunks(mut segment: Bytes, chunk_bytes_max: usize) -> Vec<Bytes> {
    let lengths = chunk_lengths(segment.len(), chunk_bytes_max);
    lengths.into_iter().map(|length| segment.split_to(length)).collect()
}

/// A part to be committed.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct EncodedPart {
    /// The part in its stored encoding.
    pub bytes: Vec<u8>,
    pub hash: Hash,
}

/// The data chunks of a group that is ready to be written.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct GroupData {
    /// Counted over the track. For a stripe it is the stripe's number.
    pub no: u64,
    /// The part that will list it.
    pub part: u32,
    pub data: Vec<Bytes>,
}

impl GroupData {
    /// The group with its members' bytes. Computing parity and hashes takes long.
    ///
    /// # Panics
    /// When there is no data, or a chunk is too long.
    #[must_use]
    pub fn encode(self, asset: AssetId, track: &str, scheme: Scheme) -> (ChunkGroup, Vec<Bytes>) {
        let EncodedGroup { group, members, .. } =
            encode_groups(vec![self], asset, track, scheme).remove(0);
        (group, members)
    }

    /// Returns the group's data chunks, followed by parity chunks if the scheme is erasure-coded.
    fn members(&self, scheme: Scheme) -> Vec<Bytes> {
        let mut members = self.data.clone();
        if scheme.is_erasure_coded() {
            members.extend(
                stripe::encode(&self.data, scheme.parity_count()).into_iter().map(Bytes::from),
            );
        }
        members
    }
}

/// A group whose members are computed and named.
#[derive(Debug, Clone)]
pub struct EncodedGroup {
    /// The group's number, as in [`GroupData`].
    pub no: u64,
    pub part: u32,
    pub group: ChunkGroup,
    pub members: Vec<Bytes>,
    /// The CRC-32C of each member.
    pub crcs: Vec<Crc>,
}

/// As [`GroupData::encode`] for several groups, whose members are [hashed together](hash_each).
///
/// # Panics
/// When a group has no data, or a chunk is too long.
#[must_use]
pub fn encode_groups(
    groups: Vec<GroupData>,
    asset: AssetId,
    track: &str,
    scheme: Scheme,
) -> Vec<EncodedGroup> {
    let members: Vec<_> = groups.iter().map(|group| group.members(scheme)).collect();
    let all: Vec<&[u8]> = members.iter().flatten().map(Bytes::as_ref).collect();

    // The checksums come first. Bytes that change in memory at any later time then fail the check
    // of the node that is to store them, instead of getting a name that they no longer have.
    let crcs: Vec<_> = all.iter().copied().map(Crc::of).collect();
    let hashes = hash_each(&all);

    let mut crcs = crcs.into_iter();
    let mut hashes = hashes.into_iter();
    let encode = |(GroupData { no, part, data }, members): (GroupData, Vec<Bytes>)| {
        let name = |(bytes, hash): (&Bytes, Hash)| ChunkRef {
            hash,
            bytes: u32::try_from(bytes.len()).expect("a chunk is at most 2 MiB"),
        };
        let named: Vec<_> = members.iter().zip(hashes.by_ref()).map(name).collect();
        let group = match scheme {
            Scheme::Replicate(copies) => ChunkGroup::replicated(named[0], copies),
            Scheme::Erasure { .. } => ChunkGroup::stripe(asset, track, no, named, data.len()),
        };
        EncodedGroup { no, part, group, crcs: crcs.by_ref().take(members.len()).collect(), members }
    };
    groups.into_iter().zip(members).map(encode).collect()
}

/// A group whose members are stored on a quorum.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct StoredGroup {
    pub data: Vec<ChunkRef>,
    /// Empty for a replicated chunk.
    pub parity: Vec<ChunkRef>,
    pub misplaced: Vec<MisplacedReplica>,
}

/// A segment that is not completely stored on a quorum.
#[derive(Debug)]
struct PendingSegment {
    start_us: u64,
    duration_us: u64,
    chunks: usize,
    ends_part: bool,
}

/// Turns the segments of one track into groups to write, and stored groups into manifest parts.
#[derive(Debug)]
pub struct TrackBuilder {
    track: Track,
    hasher: Hasher,
    /// Data chunks of a full group.
    group_size: usize,
    /// Chunks that wait for their stripe.
    open_group: Vec<Bytes>,
    /// Chunks of the part that new segments belong to.
    part_chunks: usize,
    part_no: u32,
    segments: VecDeque<PendingSegment>,
    /// From the first group that is not stored.
    groups: VecDeque<Option<StoredGroup>>,
    first_group: u64,
    /// Stored chunks whose segment is not complete.
    stored: VecDeque<ChunkRef>,
    /// The next part to complete.
    part: Part,
}

impl TrackBuilder {
    /// `track` has the name and description. Counts, hash and parts are filled in here.
    #[must_use]
    pub fn new(track: Track, ballot: Ballot, scheme: Scheme) -> Self {
        let mut hasher = Hasher::default();
        hasher.update(&track.init);
        let bytes = track.init.len() as u64;
        let part = Part::empty(&track, 0, 0);
        let counts = Track {
            segments: 0,
            chunks: 0,
            duration_us: 0,
            parity_bytes: 0,
            parts: Vec::new(),
            tiered: None,
            ..track
        };

        Self {
            track: Track { bytes, ballot, ..counts },
            hasher,
            group_size: scheme.data_count(),
            open_group: Vec::new(),
            part_chunks: 0,
            part_no: 0,
            segments: VecDeque::new(),
            groups: VecDeque::new(),
            first_group: 0,
            stored: VecDeque::new(),
            part,
        }
    }

    /// Adds the next segment. Returns the groups that it completes.
    pub fn push_segment(
        &mut self,
        start_us: u64,
        duration_us: u64,
        chunks: Vec<Bytes>,
    ) -> Vec<GroupData> {
        chunks.iter().for_each(|chunk| self.hasher.update(chunk));
        self.push_unhashed_segment(start_us, duration_us, chunks)
    }

    /// Appends a segment without updating the track's hash, and returns the groups that it filled.
    /// The caller hashes the track on another thread, and ends it with [`Self::finish_with_hash`].
    pub fn push_unhashed_segment(
        &mut self,
        start_us: u64,
        duration_us: u64,
        chunks: Vec<Bytes>,
    ) -> Vec<GroupData> {
        let count = chunks.len();
        let mut filled = Vec::new();
        for chunk in chunks {
            self.open_group.push(chunk);
            if self.open_group.len() == self.group_size {
                filled.extend(self.close_group());
            }
        }

        self.part_chunks += count;
        let ends_part = self.part_chunks >= PART_CHUNKS_MAX;
        if ends_part {
            filled.extend(self.close_group());
            self.part_chunks = 0;
            self.part_no += 1;
        }

        if count > 1 {
            // Copy the chunks that wait: a slice would keep the memory of its whole segment.
            for chunk in &mut self.open_group {
                *chunk = Bytes::copy_from_slice(chunk);
            }
        }
        self.segments.push_back(PendingSegment { start_us, duration_us, chunks: count, ends_part });
        filled
    }

    /// The track has ended. Returns its last group if that is not full.
    pub fn flush(&mut self) -> Option<GroupData> {
        self.close_group()
    }

    /// A group is stored. Returns the parts that are complete now.
    pub fn group_stored(&mut self, no: u64, written: StoredGroup) -> Vec<EncodedPart> {
        let at = no.checked_sub(self.first_group).and_then(|at| usize::try_from(at).ok());
        if let Some(group) = at.and_then(|at| self.groups.get_mut(at)) {
            *group = Some(written);
        }

        // Groups enter the manifest in order, so one that is stored early waits for the others.
        let mut sealed = Vec::new();
        while let Some(Some(_)) = self.groups.front() {
            let StoredGroup { data, parity, misplaced } =
                self.groups.pop_front().flatten().unwrap_or_default();
            self.stored.extend(data);
            self.part.misplaced.extend(misplaced);
            if !parity.is_empty() {
                self.track.parity_bytes +=
                    parity.iter().map(|chunk| u64::from(chunk.bytes)).sum::<u64>();
                self.part.parity.push(StripeParity { stripe: self.first_group, chunks: parity });
            }
            self.first_group += 1;

            while let Some(whole) =
                self.segments.pop_front_if(|segment| segment.chunks <= self.stored.len())
            {
                sealed.extend(self.enter(&whole));
            }
        }
        sealed
    }

    /// The stored duration and bytes of the track, without its init segment.
    #[must_use]
    pub fn stored_so_far(&self) -> (u64, u64) {
        (self.track.duration_us, self.track.bytes - self.track.init.len() as u64)
    }

    /// The finished track and its last part, once every group is stored.
    #[must_use]
    pub fn finish(self) -> (Track, Option<EncodedPart>) {
        let sha256 = self.hasher.clone().finish();
        self.finish_with_hash(sha256)
    }

    /// Returns the finished track and its last manifest part, if any. `sha256` must cover the init
    /// segment and all chunks.
    #[must_use]
    pub fn finish_with_hash(mut self, sha256: Hash) -> (Track, Option<EncodedPart>) {
        debug_assert!(
            self.groups.is_empty() && self.open_group.is_empty() && self.segments.is_empty()
        );
        let last = self.seal();
        self.track.sha256 = sha256;
        (self.track, last)
    }

    fn close_group(&mut self) -> Option<GroupData> {
        if self.open_group.is_empty() {
            return None;
        }
        let no = self.first_group + self.groups.len() as u64;
        self.groups.push_back(None);
        Some(GroupData { no, part: self.part_no, data: std::mem::take(&mut self.open_group) })
    }

    /// Adds a stored segment. Returns the part that it ends, if any.
    fn enter(&mut self, pending: &PendingSegment) -> Option<EncodedPart> {
        let chunks: Vec<_> = self.stored.drain(..pending.chunks).collect();
        let segment =
            Segment { start_us: pending.start_us, duration_us: pending.duration_us, chunks };
        self.track.segments += 1;
        self.track.chunks += segment.chunks.len() as u64;
        self.track.bytes += segment.bytes();
        let end_us = segment.start_us.saturating_add(segment.duration_us);
        self.track.duration_us = self.track.duration_us.max(end_us);
        self.part.segments.push(segment);
        if pending.ends_part { self.seal() } else { None }
    }

    /// Ends the current part and lists it in the track; none if it has no segment.
    fn seal(&mut self) -> Option<EncodedPart> {
        if self.part.segments.is_empty() {
            return None;
        }

        let next = Part::empty(&self.track, self.part.index + 1, self.track.segments);
        let part = std::mem::replace(&mut self.part, next);
        let (bytes, hash) = part.encode();
        let length = u32::try_from(bytes.len()).expect("a part is short");
        let segments = self.track.segments - part.first_segment;
        self.track.parts.push(PartRef {
            hash,
            bytes: length,
            first_segment: part.first_segment,
            segments,
        });
        Some(EncodedPart { bytes, hash })
    }
}

#[cfg(test)]
mod tests {
    use proptest::{collection::vec, prelude::*};
    use vs_core::{
        id::NodeId,
        limit::{PART_BYTES_MAX, SLOT_NODES_MAX, STRIPE_PARITY_MAX},
        manifest::TrackKind,
    };

    use super::*;

    fn track() -> Track {
        Track { init: vec![1, 2, 3], ..Track::new("v0", TrackKind::Video, "h264") }
    }

    fn named(bytes: &[u8]) -> ChunkRef {
        ChunkRef { hash: Hash::of(bytes), bytes: u32::try_from(bytes.len()).expect("short") }
    }

    fn parity_of(group: &GroupData) -> Vec<ChunkRef> {
        (0..STRIPE_PARITY_MAX)
            .map(|nth| named(format!("parity {nth} of {}", group.no).as_bytes()))
            .collect()
    }

    /// The longest possible result: every member is misplaced.
    fn written(group: &GroupData, scheme: Scheme) -> StoredGroup {
        let data: Vec<_> = group.data.iter().map(|chunk| named(chunk)).collect();
        let parity = if scheme.is_erasure_coded() { parity_of(group) } else { Vec::new() };
        let copies = if scheme.is_erasure_coded() { 1 } else { SLOT_NODES_MAX };
        let misplaced = |chunk: &ChunkRef| MisplacedReplica {
            chunk: chunk.hash,
            location: NodeId(u64::MAX),
            handoff: Some(NodeId(u64::MAX)),
        };
        let misplaced =
            data.iter().chain(&parity).flat_map(|chunk| vec![misplaced(chunk); copies]).collect();
        StoredGroup { data, parity, misplaced }
    }

    proptest! {
        #![proptest_config(ProptestConfig { cases: 24, ..ProptestConfig::default() })]

        #[test]
        fn parts_are_emitted_once_all_their_groups_are_stored(
            coded in any::<bool>(),
            segments in vec(prop_oneof![4 => 1usize..4, 1 => 4usize..17], 1..900),
            picks in vec(any::<prop::sample::Index>(), 4..20),
        ) {
            let scheme = if coded { Scheme::Erasure { data: 3, parity: 2 } } else { Scheme::Replicate(5) };
            let mut builder = TrackBuilder::new(track(), Ballot(7), scheme);
            let (mut open, mut done, mut sealed) = (Vec::new(), Vec::new(), Vec::new());
            let (mut all, mut wanted) = (vec![1, 2, 3], Vec::new());
            let mut pick = picks.iter().cycle();
            let mut settle = |open: &mut Vec<GroupData>, builder: &mut TrackBuilder, keep: usize| {
                let mut sealed = Vec::new();
                while open.len() > keep {
                    let group = open.swap_remove(pick.next().expect("endless").index(open.len()));
                    sealed.extend(builder.group_stored(group.no, written(&group, scheme)));
                    done.push(group);
                }
                sealed
            };
            for (no, count) in (0u64..).zip(&segments) {
                let chunk = |nth| Bytes::from(format!("chunk {nth} of segment {no}"));
                let chunks: Vec<_> = (0..*count).map(chunk).collect();
                chunks.iter().for_each(|chunk| all.extend_from_slice(chunk));
                let chunks_named = chunks.iter().map(|chunk| named(chunk)).collect();
                wanted.push(Segment { start_us: no * 10, duration_us: 10, chunks: chunks_named });
                open.extend(builder.push_segment(no * 10, 10, chunks));
                sealed.extend(settle(&mut open, &mut builder, 7));
                prop_assert!(builder.open_group.len() < builder.group_size);
                let (until_us, bytes) = builder.stored_so_far();
                let whole = wanted.iter().take_while(|segment| segment.start_us < until_us);
                prop_assert_eq!(bytes, whole.map(Segment::bytes).sum::<u64>());
            }
            open.extend(builder.flush());
            sealed.extend(settle(&mut open, &mut builder, 0));
            let (track, last) = builder.finish();
            sealed.extend(last);

            prop_assert_eq!((track.sha256, track.bytes), (Hash::of(&all), all.len() as u64));
            prop_assert_eq!((track.ballot, track.duration_us), (Ballot(7), segments.len() as u64 * 10));
            prop_assert_eq!(track.parts.len(), sealed.len());
            let (mut got, mut stripes, mut parity_bytes) = (Vec::new(), 0, 0);
            done.sort_by_key(|group| group.no);
            for ((no, named), sealed) in (0..).zip(&track.parts).zip(&sealed) {
                prop_assert!(sealed.bytes.len() < PART_BYTES_MAX / 20 * 19, "{} bytes", sealed.bytes.len());
                prop_assert_eq!((named.hash, named.bytes as usize), (sealed.hash, sealed.bytes.len()));
                let part = Part::decode(&sealed.bytes).expect("sound");
                prop_assert_eq!((part.index, part.first_segment as usize), (no, got.len()));
                prop_assert_eq!(named.first_segment, part.first_segment);
                prop_assert_eq!(named.segments as usize, part.segments.len());
                let mut misplaced = Vec::new();
                for group in part.groups(AssetId(1), scheme) {
                    let from = &done[stripes];
                    prop_assert_eq!(from.part, part.index, "a group is named by the part it was given out for");
                    let as_written = written(from, scheme);
                    let (data, parity) = group.members.split_at(group.data_count);
                    prop_assert_eq!((data, parity), (&as_written.data[..], &as_written.parity[..]));
                    prop_assert_eq!(from.no, stripes as u64);
                    parity_bytes += parity.iter().map(|chunk| u64::from(chunk.bytes)).sum::<u64>();
                    misplaced.extend(as_written.misplaced);
                    stripes += 1;
                }
                let numbers = stripes - part.parity.len()..;
                prop_assert!(part.parity.iter().zip(numbers).all(|(parity, no)| parity.stripe == no as u64));
                prop_assert_eq!(&part.misplaced, &misplaced);
                got.extend(part.segments);
            }
            prop_assert_eq!((stripes, track.parity_bytes), (done.len(), parity_bytes));
            prop_assert_eq!(track.segments as usize, segments.len());
            prop_assert_eq!(track.chunks, segments.iter().sum::<usize>() as u64);
            prop_assert_eq!(got, wanted);
        }
    }
}
