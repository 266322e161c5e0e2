//! The invariants of slot tables, over clusters that grow, shrink and change.

use std::collections::BTreeMap;

use proptest::{collection::vec, prelude::*};

use super::*;
use crate::{hash::Hasher, limit::DEFAULT_WEIGHT_MILLI};

/// How much more than the minimum may move when one of several equal nodes is added or removed: in
/// one zone, and in several, where places also move to separate the zones.
const MOVED_MAX: f64 = 1.1;
const MOVED_MAX_ZONES: f64 = 1.8;
/// Part of the slots that may be crowded without need if weights differ much.
const CROWDED_MAX: f64 = 0.02;

fn node(id: u64, zone: u64, weight_milli: u32) -> LayoutNode {
    LayoutNode {
        id: NodeId(id),
        zone: format!("z{zone}"),
        weight_milli,
        desired_state: DesiredState::In,
    }
}

/// `n` equal nodes, spread over zones in turn.
fn equal(n: u64, zones: u64) -> Vec<LayoutNode> {
    (1..=n).map(|id| node(id, id % zones, DEFAULT_WEIGHT_MILLI)).collect()
}

/// How many slots each node holds within a prefix.
fn held(layout: &Layout, length: usize) -> Vec<usize> {
    let mut held = vec![0; layout.nodes.len()];
    for &at in layout.slots().iter().flat_map(|list| &list[..length]) {
        held[usize::from(at)] += 1;
    }
    held
}

/// The share of the slots that each node should hold within a prefix, by bisection.
fn shares(layout: &Layout, length: usize) -> Vec<f64> {
    let slots = layout.slots().len() as f64;
    let weight = |node: &LayoutNode| {
        if node.desired_state == DesiredState::In { f64::from(node.weight_milli) } else { 0.0 }
    };
    let of = |factor: f64| layout.nodes.iter().map(move |node| (factor * weight(node)).min(slots));
    let mut low = 0.0;
    let mut high = 10.0 * slots;
    for _ in 0..100 {
        let middle = f64::midpoint(low, high);
        if of(middle).sum::<f64>() < slots * length as f64 { low = middle } else { high = middle }
    }
    of(high).collect()
}

/// How many nodes the prefixes of all slots have above the limits of their zones, and how many of
/// these are unavoidable.
fn crowded(layout: &Layout, length: usize) -> (usize, usize) {
    let mut zones: BTreeMap<&str, usize> = BTreeMap::new();
    let mut crowded = 0;
    let zone = |at: &u16| layout.nodes[usize::from(*at)].zone.as_str();
    let count = layout.slots().iter().flatten().map(zone).collect::<BTreeSet<_>>().len();
    let max = length.div_ceil(count);
    for list in layout.slots() {
        for (index, at) in list[..length].iter().enumerate() {
            *zones.entry(zone(at)).or_default() += 1;
            crowded += usize::from(
                list[..index].iter().filter(|other| zone(other) == zone(at)).count() >= max,
            );
        }
    }
    let room = max * layout.slots().len();
    (crowded, zones.values().map(|held| held.saturating_sub(room)).sum())
}

/// The nodes of a slot's prefix.
fn ids(layout: &Layout, slot: usize, length: usize) -> Vec<NodeId> {
    layout.slots()[slot].iter().take(length).map(|&at| layout.nodes[usize::from(at)].id).collect()
}

/// How many nodes are new in a prefix, over all slots.
fn moved(before: &Layout, after: &Layout, length: usize) -> usize {
    let added = |slot: usize| {
        let was = ids(before, slot, length);
        ids(after, slot, length).iter().filter(|id| !was.contains(id)).count()
    };
    (0..after.slots().len()).map(added).sum()
}

/// How many nodes stayed in a slot, but at another index.
fn reindexed(before: &Layout, after: &Layout) -> usize {
    let other_index = |slot: usize| {
        let was = ids(before, slot, SLOT_NODES_MAX);
        let is = ids(after, slot, SLOT_NODES_MAX);
        is.iter()
            .enumerate()
            .filter(|(index, id)| was.contains(id) && was.get(*index) != Some(id))
            .count()
    };
    (0..after.slots().len()).map(other_index).sum()
}

fn check(layout: &Layout) {
    assert_eq!(layout.check(), Ok(()));

    let eligible = layout
        .nodes
        .iter()
        .filter(|node| node.desired_state == DesiredState::In && node.weight_milli > 0);
    let eligible: Vec<_> = eligible.collect();
    let width = layout.slots()[0].len();
    assert_eq!(width, eligible.len().min(SLOT_NODES_MAX));

    let is_even = eligible.iter().all(|node| node.weight_milli == eligible[0].weight_milli);
    for length in 1..=width {
        let held = held(layout, length);
        for (held, share) in held.iter().zip(shares(layout, length)) {
            assert!(
                (*held as f64 - share).abs() < 1.01,
                "{held} slots of {share} in prefix {length}"
            );
        }

        let (crowded, forced) = crowded(layout, length);
        let most = if is_even {
            forced as f64
        } else {
            forced as f64 + CROWDED_MAX * layout.slots().len() as f64
        };
        assert!(
            crowded as f64 <= most,
            "{crowded} for {forced} in prefix {length} of {:?}",
            layout.nodes
        );
    }
}

#[test]
fn one_more_or_fewer_node_moves_little_more_than_its_share() {
    for (zones, most) in [(1, MOVED_MAX), (2, MOVED_MAX_ZONES), (3, MOVED_MAX_ZONES)] {
        let mut before = compute_layout(Epoch(1), None, equal(1, zones));
        for n in (2..=10).chain((1..=9).rev()) {
            let after = compute_layout(Epoch(2), Some(&before), equal(n, zones));
            check(&after);
            let larger = n.max(before.nodes.len() as u64) as f64;
            for length in 1..=after.slots()[0].len().min(before.slots()[0].len()) {
                let share = (after.slots().len() * length) as f64 / larger;
                let moved = moved(&before, &after, length) as f64;
                assert!(
                    moved <= most * share + 1.0,
                    "{n} nodes in {zones} zones: {moved} of {share} in prefix {length}"
                );
            }
            if zones == 1 && n > 5 && n > before.nodes.len() as u64 {
                assert_eq!(reindexed(&before, &after), 0, "a node that stays keeps its index");
            }
            before = after;
        }
    }
}

#[test]
fn draining_and_zero_weight_nodes_get_no_slots() {
    let mut nodes = equal(4, 1);
    nodes[1].desired_state = DesiredState::Draining;
    nodes[2].weight_milli = 0;
    let layout =
        compute_layout(Epoch(1), Some(&compute_layout(Epoch(1), None, equal(4, 1))), nodes.clone());
    check(&layout);
    assert_eq!(held(&layout, 2), [4096, 0, 0, 4096]);
    for node in &mut nodes {
        node.desired_state = DesiredState::Out;
    }
    assert_eq!(compute_layout(Epoch(2), Some(&layout), nodes).slots()[0].len(), 4);
    let nothing = compute_layout(Epoch(3), Some(&layout), vec![]);
    assert_eq!((nothing.check(), nothing.slots().len()), (Ok(()), SLOTS));
}

#[derive(Clone, Debug)]
enum Change {
    Join { zone: u64, weight: usize },
    Leave { at: usize },
    SetWeight { at: usize, weight: usize },
    SetZone { at: usize, zone: u64 },
    SetState { at: usize, state: DesiredState },
}

fn change() -> impl Strategy<Value = Change> {
    let state =
        prop_oneof![Just(DesiredState::In), Just(DesiredState::Draining), Just(DesiredState::Out)];
    prop_oneof![
        4 => (0u64..3, 0usize..3).prop_map(|(zone, weight)| Change::Join { zone, weight }),
        1 => (0usize..9).prop_map(|at| Change::Leave { at }),
        1 => (0usize..9, 0usize..3).prop_map(|(at, weight)| Change::SetWeight { at, weight }),
        1 => (0usize..9, 0u64..3).prop_map(|(at, zone)| Change::SetZone { at, zone }),
        1 => (0usize..9, state).prop_map(|(at, state)| Change::SetState { at, state }),
    ]
}

proptest! {
    #![proptest_config(ProptestConfig { cases: 24, max_shrink_iters: 100, ..ProptestConfig::default() })]

    #[test]
    fn tables_are_balanced_and_deterministic(
        weights in prop::sample::select(vec![[1_000, 1_000, 1_000], [1_000, 2_000, 500], [100, 1_000, 10_000]]),
        changes in vec(change(), 1..12),
    ) {
        let mut layout = compute_layout(Epoch(1), None, equal(1, 1));
        for (change, id) in changes.into_iter().zip(2..) {
            let mut nodes = layout.nodes.clone();
            let count = nodes.len();
            match change {
                Change::Join { zone, weight } => nodes.push(node(id, zone, weights[weight])),
                Change::Leave { at } => drop(nodes.remove(at % count)),
                Change::SetWeight { at, weight } => nodes[at % count].weight_milli = weights[weight],
                Change::SetZone { at, zone } => nodes[at % count].zone = format!("z{zone}"),
                Change::SetState { at, state } => nodes[at % count].desired_state = state,
            }
            if nodes.iter().all(|node| node.desired_state != DesiredState::In) {
                continue;
            }

            let next = compute_layout(layout.epoch.next(), Some(&layout), nodes.clone());
            check(&next);

            // Neither a second run nor the order of the nodes changes the table.
            let again = compute_layout(next.epoch, Some(&next), nodes.clone());
            prop_assert_eq!(&again, &next, "a second run changes nothing");
            nodes.reverse();
            prop_assert_eq!(&compute_layout(next.epoch, Some(&layout), nodes), &next);
            layout = next;
        }
    }
}

/// If this test fails, this release computes other tables than earlier ones. That is allowed,
/// because tables are data, but it moves data, so it must be intended.
#[test]
fn tables_match_earlier_releases() {
    let digest = |layouts: &[Layout]| {
        let mut hasher = Hasher::default();
        for at in layouts.iter().flat_map(|layout| layout.slots()).flatten() {
            hasher.update(&at.to_be_bytes());
        }
        hasher.finish().short()
    };

    let grown = |zones: u64| {
        let mut layouts = vec![compute_layout(Epoch(1), None, equal(1, zones))];
        for n in 2..=7 {
            layouts.push(compute_layout(Epoch(n), layouts.last(), equal(n, zones)));
        }
        layouts
    };

    let one = grown(1);
    let three = grown(3);
    let without_n4 = compute_layout(
        Epoch(8),
        one.last(),
        equal(7, 1).into_iter().filter(|node| node.id.0 != 4).collect(),
    );
    let weighted = [500, 1_000, 1_500, 2_000, 8_000, 16_000]
        .into_iter()
        .zip(1..)
        .map(|(weight, id)| node(id, id % 2, weight));
    let weighted = compute_layout(Epoch(1), None, weighted.collect());

    assert_eq!(
        [digest(&one), digest(&three), digest(&[without_n4]), digest(&[weighted])],
        ["cefa7178ab3d", "6970fae8a4ff", "9a1f0a705061", "7fab2639a7f7"]
    );
}

#[test]
fn full_node_releases_unwritten_slots_first() {
    // A node was removed, and the last one has no space for its part of the data.
    let older = compute_layout(Epoch(1), None, equal(6, 1));
    let previous = compute_layout(Epoch(2), Some(&older), equal(5, 1));
    let full = NodeId(5);
    let next = |weight_milli: u32, full_nodes: &FullNodes| {
        let mut nodes = equal(5, 1);
        nodes[4].weight_milli = weight_milli;
        compute_layout_with_full_nodes(Epoch(3), Some(&previous), nodes, full_nodes)
    };

    // With three replicas: slots that have the full node in their first three places and did not
    // before.
    let unwritten = |layout: &Layout| {
        let is_new = |slot: &usize| {
            ids(layout, *slot, 3).contains(&full) && !ids(&older, *slot, 3).contains(&full)
        };
        (0..layout.slots().len()).filter(is_new).count()
    };

    let full_nodes =
        FullNodes { nodes: BTreeSet::from([full]), layouts_in_use: vec![older.clone()] };
    assert!(unwritten(&previous) > 0);
    for weight_milli in [740, 700, 600] {
        let layout = next(weight_milli, &full_nodes);
        check(&layout);
        assert!(unwritten(&next(weight_milli, &FullNodes::default())) > 0);
        assert_eq!(unwritten(&layout), 0, "by {weight_milli}");
    }
}
