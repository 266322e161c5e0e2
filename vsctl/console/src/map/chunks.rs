//! The stored chunks of a video: their time in the video, and the nodes that should have them.

use std::{collections::HashMap, ops::Range};

use vs_core::{
    group::ChunkGroup,
    hash::ChunkHash,
    id::{AssetId, NodeId},
    layout::{Layout, Scheme},
    manifest::{Part, TrackKind},
};

/// A replicated chunk, or one member of a stripe.
#[derive(Clone, Debug)]
pub(super) struct Member {
    /// The position of its hash in [`VideoChunks::hashes`].
    pub(super) index: usize,
    pub(super) bytes: u64,
    /// The nodes that the video's own layout assigns.
    pub(super) assigned: Vec<NodeId>,
    /// The nodes that the newest layout assigns, to which repair and moves write.
    pub(super) target: Vec<NodeId>,
}

/// A replicated chunk or a stripe, with the time that it covers.
#[derive(Clone, Debug)]
pub(super) struct TimedGroup {
    pub(super) time_ms: Range<u64>,
    /// Data first, then parity.
    pub(super) members: Vec<Member>,
    /// How many members are data. Any so many members can rebuild the others.
    pub(super) data_count: usize,
}

/// What decides where the chunks of a video belong.
#[derive(Clone, Copy, Debug)]
pub struct Placement<'a> {
    pub asset: AssetId,
    pub scheme: Scheme,
    /// From the layout that has placed the video to the newest.
    pub layouts: &'a [Layout],
}

/// All chunks of a video that nodes or a tier store.
#[derive(Clone, Debug, Default)]
pub struct VideoChunks {
    pub(super) duration_ms: u64,
    pub(super) groups: Vec<TimedGroup>,
    /// The time and the bytes of each chunk that is in a tier.
    pub(super) tiered: Vec<(Range<u64>, u64)>,
    hashes: Vec<ChunkHash>,
    indexes: HashMap<ChunkHash, usize>,
}

impl VideoChunks {
    #[must_use]
    pub fn new(duration_ms: u64) -> Self {
        Self { duration_ms, ..Self::default() }
    }

    /// The chunks to ask the nodes for, each once.
    #[must_use]
    pub fn hashes(&self) -> &[ChunkHash] {
        &self.hashes
    }

    /// The length of the map. A file without a duration is drawn by its bytes, in thousandths.
    pub(super) fn length(&self) -> u64 {
        if self.duration_ms == 0 { 1_000 } else { self.duration_ms }
    }

    /// Adds all parts of one track, in order.
    pub fn add_track(&mut self, kind: TrackKind, parts: &[Part], placement: Placement<'_>) {
        let mut times = self.chunk_times(kind, parts).into_iter();

        for part in parts {
            let of_part: Vec<_> = times.by_ref().take(part.chunks().count()).collect();
            if part.tiered.is_some() {
                self.tiered
                    .extend(of_part.into_iter().zip(part.chunks().map(|chunk| chunk.bytes.into())));
                continue;
            }

            let mut first = 0;
            for group in part.groups(placement.asset, placement.scheme) {
                let last = first + group.data_count - 1;
                let time_ms = of_part[first].start..of_part[last].end;
                first = last + 1;
                self.add_group(time_ms, &group, placement.layouts);
            }
        }
    }

    /// Returns the time of each chunk of a track. Only audio and video have times of their own, so the chunks of other
    /// tracks are spread over the video by their bytes.
    fn chunk_times(&self, kind: TrackKind, parts: &[Part]) -> Vec<Range<u64>> {
        let length = self.length();
        let mut times = Vec::new();

        if kind.is_audio_or_video() && self.duration_ms > 0 {
            for segment in parts.iter().flat_map(|part| &part.segments) {
                let start_ms = (segment.start_us / 1_000).min(length);
                let end_ms = ((segment.start_us + segment.duration_us) / 1_000).min(length);
                times.extend(spread(
                    start_ms..end_ms,
                    segment.chunks.iter().map(|chunk| chunk.bytes),
                ));
            }
            return times;
        }

        times = spread(0..length, parts.iter().flat_map(Part::chunks).map(|chunk| chunk.bytes));
        // A poster or a subtitle file is one small chunk, which must not fill a whole row.
        if kind != TrackKind::Original {
            times.iter_mut().for_each(|time| time.end = time.start);
        }
        times
    }

    fn add_group(&mut self, time_ms: Range<u64>, group: &ChunkGroup, layouts: &[Layout]) {
        let [assigned, target] = [layouts.first(), layouts.last()].map(|layout| {
            layout.map(|layout| layout.nodes_for(&group.key, group.width)).unwrap_or_default()
        });

        let mut members = Vec::new();
        for (member, chunk) in group.members.iter().enumerate() {
            let index = *self.indexes.entry(chunk.hash).or_insert(self.hashes.len());
            if index == self.hashes.len() {
                self.hashes.push(chunk.hash);
            }

            let locations = || group.location_indexes(member);
            members.push(Member {
                index,
                bytes: chunk.bytes.into(),
                assigned: locations().filter_map(|at| assigned.get(at).copied()).collect(),
                target: locations().filter_map(|at| target.get(at).copied()).collect(),
            });
        }
        self.groups.push(TimedGroup { time_ms, members, data_count: group.data_count });
    }
}

/// Divides a time among chunks in proportion to their sizes.
fn spread(time_ms: Range<u64>, sizes: impl Iterator<Item = u32>) -> Vec<Range<u64>> {
    let sizes: Vec<u128> = sizes.map(u128::from).collect();
    let total: u128 = sizes.iter().sum();
    let length = u128::from(time_ms.end - time_ms.start);

    let mut times = Vec::new();
    let mut start = time_ms.start;
    let mut bytes_so_far = 0;
    for size in sizes {
        bytes_so_far += size;
        let end = time_ms.start + u64::try_from(length * bytes_so_far / total.max(1)).unwrap_or(0);
        times.push(start..end);
        start = end;
    }
    times
}
