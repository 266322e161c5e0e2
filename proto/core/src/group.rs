//! Chunk groups, the unit of placement: a replicated chunk, or a stripe.
//!
//! Writes, reads, repair and garbage collection all ask a group where its chunks belong.
//!
//! Invariants:
//! - Location `i` of a group is the `i`-th node of its key's slot. It holds member
//!   [`member_at`](ChunkGroup::member_at)`(i)`.
//! - A chunk that is derived or in a tier is in no group, so repair, moves and garbage collection
//!   never see it.
//! - With `d` data chunks in the scheme, stripe `k` of a manifest part has the chunks `dk..dk+d` in
//!   play order (the last stripe may have fewer) and the parity `part.parity[k]`. No stripe crosses
//!   a part.
//! - A part without parity is [replicated](Part::scheme_within), also in an erasure-coded asset.

use crate::{
    hash::Hash,
    id::{AssetId, NodeId},
    layout::{Layout, Scheme, stripe_key},
    manifest::{ChunkRef, Part, StripeParity},
};

/// A replicated chunk, or a stripe.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ChunkGroup {
    /// The placement key.
    pub key: Hash,
    /// Data chunks in play order, then parity. A replicated chunk is the only member.
    pub members: Vec<ChunkRef>,
    /// How many of the members are data. Any `data_count` members are enough to rebuild the others.
    pub data_count: usize,
    /// How many locations it has.
    pub width: usize,
}

impl ChunkGroup {
    /// A chunk with this number of replicas.
    #[must_use]
    pub fn replicated(chunk: ChunkRef, copies: u8) -> Self {
        Self { key: chunk.hash, members: vec![chunk], data_count: 1, width: copies.into() }
    }

    /// Stripe number `stripe` of a track: its data chunks and then its parity.
    #[must_use]
    pub fn stripe(
        asset: AssetId,
        track: &str,
        stripe: u64,
        members: Vec<ChunkRef>,
        data: usize,
    ) -> Self {
        Self {
            key: stripe_key(asset, track, stripe),
            width: members.len(),
            members,
            data_count: data,
        }
    }

    /// Whether every location holds another member.
    #[must_use]
    pub fn is_stripe(&self) -> bool {
        self.members.len() > 1
    }

    /// The member at a location.
    #[must_use]
    pub fn member_at(&self, location: usize) -> usize {
        if self.is_stripe() { location } else { 0 }
    }

    /// The locations of a member.
    pub fn location_indexes(&self, member: usize) -> impl Iterator<Item = usize> + use<> {
        if self.is_stripe() { member..member + 1 } else { 0..self.width }
    }

    /// The node and the member of each location, as far as the layout has nodes.
    pub fn replica_locations<'a>(
        &'a self,
        layout: &Layout,
    ) -> impl Iterator<Item = (NodeId, &'a ChunkRef)> + use<'a> {
        let nodes = layout.nodes_for(&self.key, self.width);
        nodes
            .into_iter()
            .enumerate()
            .map(|(location, node)| (node, &self.members[self.member_at(location)]))
    }

    /// On how many distinct nodes members must be durable before the group counts as stored
    /// (DUR-1), in a layout with this number of nodes.
    #[must_use]
    pub fn write_quorum(&self, layout_nodes: usize) -> usize {
        if self.is_stripe() { self.data_count + 1 } else { self.width.min(layout_nodes) / 2 + 1 }
    }
}

impl Part {
    /// The scheme of this part in an asset with the given scheme.
    ///
    /// While too few nodes are up for a stripe's write quorum, parts are written as replicas. They
    /// have no parity until a migration codes them.
    #[must_use]
    pub fn scheme_within(&self, asset_scheme: Scheme) -> Scheme {
        if asset_scheme.is_erasure_coded() && self.parity.is_empty() {
            Scheme::REPLICATED
        } else {
            asset_scheme
        }
    }

    /// The groups of this part in play order. `scheme` is that of its asset.
    pub fn groups(&self, asset: AssetId, scheme: Scheme) -> impl Iterator<Item = ChunkGroup> + '_ {
        let stored = if self.is_on_nodes() { &self.segments } else { &[][..] };
        let chunks = move || stored.iter().flat_map(|segment| &segment.chunks).copied();

        // The two schemes give iterators of different types. Exactly one of the pair is present.
        let (replicated, coded) = match self.scheme_within(scheme) {
            Scheme::Replicate(copies) => {
                (Some(chunks().map(move |chunk| ChunkGroup::replicated(chunk, copies))), None)
            }
            Scheme::Erasure { .. } => {
                let data: Vec<_> = chunks().collect();
                let stripe = move |(k, parity): (usize, &StripeParity)| {
                    let data = data.iter().skip(k * scheme.data_count()).take(scheme.data_count());
                    self.stripe(asset, data.copied().collect(), parity)
                };
                (None, Some(self.parity.iter().enumerate().filter_map(stripe)))
            }
        };
        replicated.into_iter().flatten().chain(coded.into_iter().flatten())
    }

    /// The group of a chunk of this part, and its member number there. A chunk without a stripe is
    /// a group of its own, because a node may have it all the same.
    #[must_use]
    pub fn group_of(
        &self,
        asset: AssetId,
        scheme: Scheme,
        chunk: &ChunkRef,
    ) -> (ChunkGroup, usize) {
        match self.scheme_within(scheme) {
            Scheme::Replicate(copies) => (ChunkGroup::replicated(*chunk, copies), 0),
            Scheme::Erasure { .. } => self
                .stripe_of(asset, scheme, chunk)
                .unwrap_or_else(|| (ChunkGroup::replicated(*chunk, 1), 0)),
        }
    }

    fn stripe_of(
        &self,
        asset: AssetId,
        scheme: Scheme,
        chunk: &ChunkRef,
    ) -> Option<(ChunkGroup, usize)> {
        let is_parity =
            |stripe: &StripeParity| stripe.chunks.iter().any(|parity| parity.hash == chunk.hash);
        let mut data = self.chunks();
        let data_position = data.position(|data| data.hash == chunk.hash);
        let at = match data_position {
            Some(position) => position / scheme.data_count(),
            None => self.parity.iter().position(is_parity)?,
        };

        let group = self.stripe_at(asset, scheme, at)?;
        let member = group.members.iter().position(|member| member.hash == chunk.hash)?;
        Some((group, member))
    }

    /// Stripe `at` of this part, counted from 0.
    #[must_use]
    pub fn stripe_at(&self, asset: AssetId, scheme: Scheme, at: usize) -> Option<ChunkGroup> {
        let first = at.checked_mul(scheme.data_count())?;
        let data = self.chunks().skip(first).take(scheme.data_count()).copied().collect();
        self.stripe(asset, data, self.parity.get(at)?)
    }

    fn stripe(
        &self,
        asset: AssetId,
        mut members: Vec<ChunkRef>,
        parity: &StripeParity,
    ) -> Option<ChunkGroup> {
        let data = members.len();
        members.extend(&parity.chunks);
        (data > 0).then(|| ChunkGroup::stripe(asset, &self.track, parity.stripe, members, data))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::manifest::Segment;

    fn chunk(n: u8) -> ChunkRef {
        ChunkRef { hash: Hash::of(&[n]), bytes: n.into() }
    }

    fn part(segments: &[&[u8]], parity: &[(u64, [u8; 2])]) -> Part {
        let segment = |chunks: &&[u8]| Segment {
            start_us: 0,
            duration_us: 1,
            chunks: chunks.iter().map(|n| chunk(*n)).collect(),
        };
        let parity = parity.iter().map(|(stripe, chunks)| StripeParity {
            stripe: *stripe,
            chunks: chunks.map(chunk).to_vec(),
        });
        Part {
            track: "v0".to_owned(),
            index: 0,
            first_segment: 0,
            segments: segments.iter().map(segment).collect(),
            parity: parity.collect(),
            misplaced: vec![],
            recipes: None,
            tiered: None,
        }
    }

    #[test]
    fn stripes_take_three_chunks_at_a_time_across_segments() {
        let part = part(&[&[1, 2], &[3, 4]], &[(7, [11, 12]), (8, [13, 14])]);
        let coded: Vec<_> =
            part.groups(AssetId(5), Scheme::Erasure { data: 3, parity: 2 }).collect();
        let members =
            |group: &ChunkGroup| group.members.iter().map(|chunk| chunk.bytes).collect::<Vec<_>>();
        assert_eq!(
            coded.iter().map(members).collect::<Vec<_>>(),
            [vec![1, 2, 3, 11, 12], vec![4, 13, 14]]
        );
        assert_eq!((coded[0].data_count, coded[0].width, coded[0].write_quorum(9)), (3, 5, 4));
        assert_eq!((coded[1].data_count, coded[1].width, coded[1].write_quorum(9)), (1, 3, 2));
        assert_eq!(coded[1].key, stripe_key(AssetId(5), "v0", 8));
        for (group, member) in
            coded.iter().flat_map(|group| (0..group.width).map(move |member| (group, member)))
        {
            let found = part.group_of(
                AssetId(5),
                Scheme::Erasure { data: 3, parity: 2 },
                &group.members[member],
            );
            assert_eq!(found, (group.clone(), member));
        }
    }

    #[test]
    fn stripes_take_their_width_from_the_scheme() {
        let mut part = part(&[&[1], &[2, 3]], &[(0, [11, 0]), (1, [13, 0])]);
        part.parity.iter_mut().for_each(|stripe| stripe.chunks.truncate(1));
        let scheme = Scheme::Erasure { data: 2, parity: 1 };

        let groups: Vec<_> = part.groups(AssetId(5), scheme).collect();
        assert_eq!(groups[0].members, [1, 2, 11].map(chunk));
        assert_eq!(groups[1].members, [3, 13].map(chunk));
        assert_eq!(part.group_of(AssetId(5), scheme, &chunk(3)), (groups[1].clone(), 0));
        assert_eq!(groups[0].write_quorum(3), 3);
    }

    #[test]
    fn a_full_stripe_has_the_write_quorum_of_its_scheme() {
        for scheme in Scheme::ERASURE_SCHEMES {
            let members = vec![chunk(1); scheme.width()];
            let stripe = ChunkGroup::stripe(AssetId(5), "v0", 0, members, scheme.data_count());
            assert_eq!(stripe.write_quorum(5), scheme.write_quorum(5));
        }
    }

    #[test]
    fn part_without_parity_is_replicated_in_a_coded_asset() {
        let part = part(&[&[1]], &[]);
        let replicated = ChunkGroup::replicated(chunk(1), 3);
        for scheme in Scheme::ERASURE_SCHEMES {
            assert_eq!(part.groups(AssetId(5), scheme).next(), Some(replicated.clone()));
            assert_eq!(part.group_of(AssetId(5), scheme, &chunk(1)).0, replicated);
        }
    }

    #[test]
    fn replicated_chunk_is_a_group_with_one_member() {
        let part = part(&[&[1, 2], &[3]], &[]);
        let copied: Vec<_> = part.groups(AssetId(5), Scheme::Replicate(3)).collect();
        assert_eq!(
            copied.iter().map(|group| group.key).collect::<Vec<_>>(),
            [1, 2, 3].map(|n| chunk(n).hash)
        );
        let group = &copied[0];
        assert_eq!(
            (group.member_at(2), group.location_indexes(0).count(), group.is_stripe()),
            (0, 3, false)
        );
        assert_eq!([1, 2, 3, 5].map(|nodes| group.write_quorum(nodes)), [1, 2, 2, 2]);
    }
}
