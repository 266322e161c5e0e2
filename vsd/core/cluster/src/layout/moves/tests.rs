use proptest::prelude::*;
use vs_core::{
    hash::Hash,
    id::{AssetId, Epoch},
    layout::{DesiredState, LayoutNode},
    manifest::ChunkRef,
    placement,
};

use super::*;

const SLOTS: usize = 8;

fn nodes(count: u64) -> Vec<LayoutNode> {
    let node = |id| LayoutNode {
        id: NodeId(id),
        zone: String::new(),
        weight_milli: 1_000,
        desired_state: DesiredState::In,
    };
    (1..=count).map(node).collect()
}

fn chunk(n: u8) -> ChunkRef {
    ChunkRef { hash: Hash::of(&[n]), bytes: u32::from(n) + 1 }
}

/// A layout of some of six nodes.
fn layout(epoch: u64) -> impl Strategy<Value = Layout> {
    let lists = |width| {
        prop::collection::vec(
            prop::sample::subsequence((0..6u16).collect::<Vec<_>>(), width).prop_shuffle(),
            SLOTS,
        )
    };
    (1usize..=5)
        .prop_flat_map(lists)
        .prop_map(move |slots| Layout::new(Epoch(epoch), nodes(6), slots).expect("valid"))
}

/// Replicas of a chunk, or a stripe. Groups may share chunks.
fn group() -> impl Strategy<Value = ChunkGroup> {
    prop_oneof![
        (0u8..6, 1u8..=5).prop_map(|(n, copies)| ChunkGroup::replicated(chunk(n), copies)),
        (0u64..9, prop::collection::vec(0u8..12, 3..=5)).prop_map(|(stripe, members)| {
            ChunkGroup::stripe(
                AssetId(1),
                "v0",
                stripe,
                members.into_iter().map(chunk).collect(),
                3,
            )
        }),
    ]
}

/// Whether a layout places a chunk on a node, by definition.
fn holds(layout: &Layout, groups: &[ChunkGroup], node: NodeId, hash: ChunkHash) -> bool {
    let at = |group: &ChunkGroup, place: usize| {
        layout.slots()[layout.slot(&group.key)].get(place).copied()
    };
    let holds = |group: &ChunkGroup, place: usize| {
        let here = at(group, place).is_some_and(|at| layout.nodes[usize::from(at)].id == node);
        here && group.members[if group.members.len() > 1 { place } else { 0 }].hash == hash
    };
    groups.iter().any(|group| (0..group.width).any(|place| holds(group, place)))
}

proptest! {
    #![proptest_config(ProptestConfig { cases: 500, ..ProptestConfig::default() })]

    #[test]
    fn diff_counts_chunks_placed_by_only_one_layout(
        (old, new) in (layout(1), layout(2)),
        assets in prop::collection::vec(prop::collection::vec(group(), 0..12), 1..3),
    ) {
        let mut shift = LayoutDiff::default();
        assets.iter().for_each(|groups| shift.add(&old, &new, groups));
        let mut expected = LayoutDiff::default();
        for (groups, n) in assets.iter().flat_map(|groups| (0..12).map(move |n| (groups, n))) {
            let chunk = chunk(n);
            for node in (1..=6).map(NodeId) {
                let before = holds(&old, groups, node, chunk.hash);
                let after = holds(&new, groups, node, chunk.hash);
                if before != after {
                    let of_node: &mut NodeTransfer = expected.nodes.entry(node).or_default();
                    let amount = if after { &mut of_node.incoming } else { &mut of_node.outgoing };
                    amount.add(chunk.bytes.into());
                }
            }
        }
        let total: u64 = expected.nodes.values().map(|node| node.incoming.bytes).sum();
        prop_assert_eq!(shift.total().bytes, total);
        prop_assert_eq!(shift, expected);
    }
}

#[test]
fn space_check_and_its_message() {
    let reported = |used: u64, room: Option<u64>, incoming: u64, outgoing: u64| {
        let amount = |bytes: u64| ChunkTotals { chunks: 1, bytes: bytes << 30 };
        let shift = NodeTransfer { incoming: amount(incoming), outgoing: amount(outgoing) };
        let room_bytes = room.map(|room| room << 30);
        NodeForecast {
            node: NodeId(3),
            shift,
            usage: Some(DiskUsage {
                used_bytes: used << 30,
                total_bytes: 100 << 30,
                reported_available_bytes: room_bytes,
            }),
        }
    };
    let outlook = |used, incoming, outgoing| reported(used, None, incoming, outgoing);

    for (used, incoming, outgoing, room) in [
        (90, 5, 0, SpaceCheck::Fits),
        (90, 6, 0, SpaceCheck::TooFull),
        (90, 6, 1, SpaceCheck::FitsAfterDeletes),
        (99, 0, 0, SpaceCheck::Fits),
        (99, 1, 4, SpaceCheck::TooFull),
        (99, 1, 5, SpaceCheck::FitsAfterDeletes),
    ] {
        assert_eq!(
            outlook(used, incoming, outgoing).check_space(),
            room,
            "{used} + {incoming} - {outgoing}"
        );
    }

    // These nodes report how much space they have left.
    for (used, left, incoming, outgoing, room) in [
        (85, 5, 5, 0, SpaceCheck::Fits),
        (85, 5, 6, 0, SpaceCheck::TooFull),
        (85, 5, 6, 1, SpaceCheck::FitsAfterDeletes),
        (67, 0, 1, 0, SpaceCheck::TooFull),
        (67, 0, 0, 9, SpaceCheck::Fits),
        (96, 3, 3, 0, SpaceCheck::Fits),
    ] {
        let outlook = reported(used, Some(left), incoming, outgoing);
        assert_eq!(
            outlook.check_space(),
            room,
            "{used} and at most {left} more + {incoming} - {outgoing}"
        );
    }

    let says = |used, incoming, outgoing| outlook(used, incoming, outgoing).to_string();
    assert_eq!(says(90, 6, 0), "n3 would be 96 % full: 96.0 GiB of 100.0 GiB (limit 95 %)");
    assert_eq!(
        reported(85, Some(5), 6, 0).to_string(),
        "n3 would be 91 % full: 91.0 GiB of 100.0 GiB (limit 90 %)"
    );
    assert_eq!(
        says(90, 6, 1),
        "n3 has room for 6.0 GiB only after 1.0 GiB of outgoing data is deleted"
    );

    assert_eq!(NodeForecast { usage: None, ..outlook(0, 1, 0) }.check_space(), SpaceCheck::Unknown);
    let shift = LayoutDiff { nodes: [(NodeId(3), outlook(0, 1, 0).shift)].into() };
    assert_eq!(
        shift.forecast(&BTreeMap::new()),
        [NodeForecast { usage: None, ..outlook(0, 1, 0) }]
    );
}

/// Computed layouts move at most a tenth more than necessary, and a new node gets its share.
#[test]
fn minimal_move_is_proportional_to_changed_nodes() {
    for (before, after) in [(3, 4), (5, 6), (10, 11), (10, 9)] {
        let old = placement::compute_layout(Epoch(1), None, nodes(before));
        let new = placement::compute_layout(Epoch(2), Some(&old), nodes(after));
        let groups: Vec<_> = (0..4_000u16)
            .map(|n| {
                ChunkGroup::replicated(ChunkRef { hash: Hash::of(&n.to_le_bytes()), bytes: 10 }, 3)
            })
            .collect();
        let mut shift = LayoutDiff::default();
        shift.add(&old, &new, &groups);

        let ideal = minimal_moved_bytes(4_000 * 3 * 10, before, after);
        let moved = shift.total().bytes;
        assert!(
            moved * 100 <= ideal * 115 && moved * 100 >= ideal * 85,
            "{before} -> {after}: {moved} of {ideal}"
        );

        let changed = shift.nodes[&NodeId(before.max(after))];
        let share = if after > before { changed.incoming } else { changed.outgoing }.bytes;
        assert!(
            share * 100 <= ideal * 115 && share * 100 >= ideal * 85,
            "{before} -> {after}: {share} of {ideal}"
        );
    }

    assert_eq!(
        [
            minimal_moved_bytes(100, 3, 4),
            minimal_moved_bytes(100, 10, 9),
            minimal_moved_bytes(7, 0, 0)
        ],
        [25, 10, 0]
    );
}
