use proptest::prelude::*;
use vs_core::id::Epoch;

use super::*;

const GIB: u64 = 1 << 30;
/// Within so many layouts the weights come to rest.
const EPOCHS_MAX: usize = 8;
/// How far a node may stay above the limit: one step of the weights, and what is not worth a
/// layout.
const SLACK: u64 = FULL_PPM / 32 + RELIEF_MIN_PPM;

fn node(id: u64, weight_milli: u32) -> LayoutNode {
    LayoutNode {
        id: NodeId(id),
        zone: String::new(),
        weight_milli,
        desired_state: DesiredState::In,
    }
}

fn layout(nodes: &[LayoutNode]) -> Layout {
    let list = (0..nodes.len().min(5)).map(|at| u16::try_from(at).expect("few")).collect();
    Layout::new(Epoch(2), nodes.to_vec(), vec![list]).expect("valid")
}

/// Disks of this size and fill, in GiB.
fn usage(disks: &[(u64, u64)]) -> BTreeMap<NodeId, DiskUsage> {
    let usage = |(used, total): &(u64, u64)| DiskUsage {
        used_bytes: used * GIB,
        total_bytes: total * GIB,
        reported_available_bytes: None,
    };
    (1..).map(NodeId).zip(disks.iter().map(usage)).collect()
}

/// All data is stored by schemes of this width.
fn only(width: usize) -> BTreeMap<usize, u64> {
    BTreeMap::from([(width, GIB)])
}

fn weigh(
    now: &[LayoutNode],
    desired: &[LayoutNode],
    disks: &[(u64, u64)],
    settled: bool,
) -> Vec<u32> {
    let usage = usage(disks);
    let next = weights_by_fullness(
        &layout(now),
        desired,
        &ClusterDisks { usage: &usage, is_settled: settled, widths: &only(1) },
    );
    assert_eq!(
        next.iter().map(|node| node.id).collect::<Vec<_>>(),
        desired.iter().map(|node| node.id).collect::<Vec<_>>()
    );
    next.into_iter().map(|node| node.weight_milli).collect()
}

fn equal(count: u64) -> Vec<LayoutNode> {
    (1..=count).map(|id| node(id, 1_000)).collect()
}

#[test]
fn node_without_available_space_counts_as_full() {
    let refuses = DiskUsage { used_bytes: 67, total_bytes: 100, reported_available_bytes: Some(0) };
    assert_eq!(refuses.assume_full(0).fill_ppm(), Some(FULL_PERCENT * 10_000));
    assert_eq!(
        refuses.assume_full(120).fill_ppm(),
        Some(1_200_000),
        "more is placed on it than it has"
    );
}

#[test]
fn only_an_overfull_node_is_lowered_and_only_when_idle() {
    let five = equal(5);
    let of = |first| [(first, 100), (70, 100), (70, 100), (70, 100), (70, 100)];
    assert_eq!(weigh(&five, &five, &of(85), true), [1_000; 5], "not full enough");
    assert_eq!(weigh(&five, &five, &of(95), false), [1_000; 5], "what it holds may be on its way");
    let lowered = weigh(&five, &five, &of(95), true);
    assert!((750..850).contains(&lowered[0]) && lowered[1..] == [1_000; 4], "{lowered:?}");
    assert_eq!(weigh(&five, &five, &[(97, 100); 5], true), [1_000; 5], "all are equally full");
    let refusing = [(95, 100), (90, 100), (90, 100), (90, 100), (90, 100)];
    assert!(
        weigh(&five, &five, &refusing, true)[0] < 1_000,
        "it takes nothing, and the others could"
    );
    assert_eq!(
        weigh(&five, &five, &[(94, 100), (93, 100), (92, 100), (93, 100), (90, 100)], true),
        [1_000; 5]
    );
    let six = equal(6);
    assert_eq!(weigh(&five, &six, &of(95), true), [1_000; 6], "the newcomer makes room first");
    let mut draining = five.clone();
    draining[0].desired_state = DesiredState::Draining;
    assert_eq!(weigh(&draining, &draining, &of(99), true), [1_000; 5], "it is emptied anyway");
}

#[test]
fn weights_rise_with_free_space_and_follow_operators_down() {
    let now = [node(1, 500), node(2, 1_000), node(3, 1_000)];
    let desired = equal(3);
    let first =
        |fill, settled| weigh(&now, &desired, &[(fill, 100), (60, 100), (60, 100)], settled)[0];
    assert_eq!(first(39, false), 1_000, "twice as much would still fit");
    assert_eq!(first(41, false), 500, "it would not, and bytes are moving");
    assert_eq!(first(41, true), 1_000, "the others' parts shrink by it, so that it fits");
    assert_eq!(first(60, true), 720, "as far as it fits");
    assert_eq!(first(75, true), 500, "not worth an epoch");
    assert_eq!(
        weigh(&now, &[node(1, 200), node(2, 1_000), node(3, 1_000)], &[(10, 100); 3], false)[0],
        200
    );
    let usage = BTreeMap::new();
    let silent = weights_by_fullness(
        &layout(&now),
        &equal(3),
        &ClusterDisks { usage: &usage, is_settled: true, widths: &only(1) },
    );
    assert_eq!(silent, now, "nobody knows how full they are");
}

/// The layouts that follow one another while the stored data stays the same.
fn epochs(
    now: &[LayoutNode],
    chosen: &[LayoutNode],
    totals: &[u64],
    widths: &BTreeMap<usize, u64>,
) -> Vec<Vec<u32>> {
    let mut now = now.to_vec();
    let mut weights = Vec::new();
    loop {
        let usage = filled(&now, totals, widths);
        let next = weights_by_fullness(
            &layout(&now),
            chosen,
            &ClusterDisks { usage: &usage, is_settled: true, widths },
        );
        if next == now {
            return weights;
        }
        weights.push(next.iter().map(|node| node.weight_milli).collect());
        assert!(weights.len() <= EPOCHS_MAX, "no rest: {weights:?}");
        now = next;
    }
}

#[test]
fn weights_stay_when_every_node_holds_everything() {
    let nodes = equal(4);
    let usage = usage(&[(95, 100), (60, 100), (60, 100), (60, 100)]);
    let weigh = |width| {
        weights_by_fullness(
            &layout(&nodes),
            &nodes,
            &ClusterDisks { usage: &usage, is_settled: true, widths: &only(width) },
        )
    };
    assert_eq!(weigh(5), nodes);
    assert_eq!(weigh(4), nodes);
    assert_ne!(weigh(3), nodes);
    let nothing = weights_by_fullness(
        &layout(&nodes),
        &nodes,
        &ClusterDisks { usage: &usage, is_settled: true, widths: &BTreeMap::new() },
    );
    assert_eq!(nothing, nodes, "other things fill the disk");
}

#[test]
fn mixed_schemes_lower_and_restore_a_full_node() {
    let five = equal(5);
    let totals = [100, 150, 150, 150, 150].map(|total| total * GIB);
    let library =
        |copies: u64, stripes: u64| BTreeMap::from([(3, copies * GIB), (5, stripes * GIB)]);
    let first = |first| [vec![node(1, first)], equal(5)[1..].to_vec()].concat();
    let fill = |nodes: &[LayoutNode], widths: &_| {
        filled(nodes, &totals, widths)[&NodeId(1)].fill_ppm().expect("it has disks")
    };

    // each has 95 GiB, half of it replicas
    let full = library(240, 235);
    assert!((940_000..960_000).contains(&fill(&five, &full)));
    let lowered = epochs(&five, &five, &totals, &full);
    let [lowered] = &lowered[..] else { panic!("not once: {lowered:?}") };
    assert!((600..650).contains(&lowered[0]) && lowered[1..] == [1_000; 4], "{lowered:?}");
    assert!((780_000..=TARGET_PPM).contains(&fill(&first(lowered[0]), &full)));

    // 47 GiB of stripes stay, and with four times its replicas it would have 95 GiB again
    let raised = epochs(&first(150), &five, &totals, &full);
    let [raised] = &raised[..] else { panic!("not once: {raised:?}") };
    assert!(
        raised[0] <= lowered[0] && (770_000..=TARGET_PPM).contains(&fill(&first(raised[0]), &full)),
        "{raised:?}"
    );

    assert_eq!(
        epochs(&first(150), &five, &totals, &library(0, 350)),
        [[0; 5]; 0],
        "no byte would follow"
    );
    assert_eq!(
        epochs(&first(150), &five, &totals, &library(20, 350)),
        [[1_000; 5]],
        "few follow, and they fit"
    );
    let stripes = epochs(&five, &five, &totals, &library(100, 410));
    assert_eq!(
        stripes,
        [[1, 1_000, 1_000, 1_000, 1_000]],
        "stripes alone are too much: copies go elsewhere"
    );
}

/// Disk usage once all data is placed by the weights.
#[allow(
    clippy::cast_possible_truncation,
    clippy::cast_sign_loss,
    reason = "disks are smaller than that"
)]
fn filled(
    nodes: &[LayoutNode],
    total_bytes: &[u64],
    widths: &BTreeMap<usize, u64>,
) -> BTreeMap<NodeId, DiskUsage> {
    let weights: Vec<_> =
        nodes.iter().map(|node| if accepts_chunks(node) { node.weight_milli } else { 0 }).collect();
    let held = expected_bytes(&weights, widths);
    let of = |(held, total): (&f64, &u64)| DiskUsage {
        used_bytes: *held as u64,
        total_bytes: *total,
        reported_available_bytes: None,
    };
    let usage = held.iter().zip(total_bytes).map(of);
    nodes.iter().map(|node| node.id).zip(usage).collect()
}

#[test]
fn nodes_fill_evenly_where_the_target_cannot_be_reached() {
    let totals = [356, 304, 100, 224, 100, 197, 128].map(|total| total * GIB);
    let part = totals.iter().sum::<u64>() / 100 * 78 / 81;
    let widths = BTreeMap::from([(1, part * 41), (9, part * 40)]);
    let mut chosen = equal(7);
    chosen[3].weight_milli = 1;
    let rested = (0..EPOCHS_MAX).fold(chosen.clone(), |now, _| {
        let usage = filled(&now, &totals, &widths);
        weights_by_fullness(
            &layout(&now),
            &chosen,
            &ClusterDisks { usage: &usage, is_settled: true, widths: &widths },
        )
    });
    let usage = filled(&rested, &totals, &widths);
    assert!(
        usage.values().all(|usage| usage.fill_ppm() <= Some(FULL_PPM + SLACK)),
        "{rested:?} {usage:?}"
    );
}

/// Whether every lower weight for a node would overfill the others by more than it relieves this
/// one.
fn is_trapped(
    full: NodeId,
    nodes: &[LayoutNode],
    totals: &[u64],
    widths: &BTreeMap<usize, u64>,
    limit: u64,
) -> bool {
    let fills = |nodes: &[LayoutNode]| -> BTreeMap<NodeId, u64> {
        let usage = filled(nodes, totals, widths);
        usage.into_iter().map(|(id, usage)| (id, usage.fill_ppm().expect("it has disks"))).collect()
    };
    let before = fills(nodes);

    let at = nodes.iter().position(|node| node.id == full).expect("it is one of the nodes");
    let is_no_better = |weight_milli: u32| {
        let mut lowered = nodes.to_vec();
        lowered[at].weight_milli = weight_milli;
        let after = fills(&lowered);

        let relief = before[&full].saturating_sub(after[&full].max(limit));
        let harm: u64 =
            after.iter().map(|(id, fill)| fill.saturating_sub(before[id].max(limit))).sum();
        // As in the planner, what is far above the limit counts twice.
        relief <= 2 * harm + RELIEF_MIN_PPM
    };
    (1..nodes[at].weight_milli).all(is_no_better)
}

#[test]
fn a_full_node_keeps_its_weight_where_its_data_would_go_to_a_fuller_one() {
    // Stripes alone overfill n2, and n3 has space but is meant to get next to nothing.
    let chosen = [node(1, 1_000), node(2, 1_000), node(3, 1)];
    let totals = [273, 100, 170].map(|total| total * GIB);
    let widths = BTreeMap::from([(1, 157 * GIB), (3, 315 * GIB)]);

    let rested = epochs(&chosen, &chosen, &totals, &widths).pop().expect("n2 is lowered");
    assert!(rested[0] > 32 && rested[1..] == [1, 1], "{rested:?}");

    let nodes: Vec<_> = (1..).zip(rested).map(|(id, weight)| node(id, weight)).collect();
    assert!(is_trapped(NodeId(1), &nodes, &totals, &widths, 920_000));

    let with_room = [nodes[0].clone(), nodes[1].clone(), node(3, 100)];
    let more_copies = BTreeMap::from([(1, 180 * GIB), (3, 315 * GIB)]);
    assert!(!is_trapped(NodeId(1), &with_room, &totals, &more_copies, 920_000));
}

proptest! {
    #![proptest_config(ProptestConfig { cases: 2_000, ..ProptestConfig::default() })]

    #[test]
    fn weight_changes_converge(
        cluster in prop::collection::vec((100u64..400, prop_oneof![3 => Just(1_000u32), 1 => 1u32..5_000]), 2..9),
        percent in 10u64..90,
        kept in prop::collection::btree_map(prop_oneof![2 => Just(1), 1 => 2usize..6, 1 => Just(9)], 1u64..100, 1..4),
        draining in proptest::option::of(0usize..9),
        later in proptest::option::of((10u64..90, 1u32..5_000)),
    ) {
        let mut chosen: Vec<_> = (1..).zip(&cluster).map(|(id, (_, weight))| node(id, *weight)).collect();
        if let Some(node) = draining.and_then(|at| chosen.get_mut(at)) {
            node.desired_state = DesiredState::Draining;
        }
        let totals: Vec<_> = cluster.iter().map(|(total, _)| total * GIB).collect();
        let takers: u64 = chosen.iter().zip(&totals).filter(|(node, _)| accepts_chunks(node)).map(|(_, total)| total).sum();
        let mut now = chosen.clone();
        // again after the operator changed a weight and the amount of data changed
        let again = later.map(|(percent, weight)| (percent, weight, true));
        for (percent, weight, changes) in [Some((percent, 0, false)), again].into_iter().flatten() {
            if changes {
                chosen[0].weight_milli = weight;
            }
            let all: u64 = kept.values().sum();
            let widths: BTreeMap<_, _> =
                kept.iter().map(|(width, part)| (*width, takers / 100 * percent / all * part)).collect();
            let mut epochs = 0;
            loop {
                let usage = filled(&now, &totals, &widths);
                let disks = ClusterDisks { usage: &usage, is_settled: true, widths: &widths };
                let next = weights_by_fullness(&layout(&now), &chosen, &disks);
                prop_assert_eq!(&next, &weights_by_fullness(&layout(&now), &chosen, &disks), "the same again");
                for (node, chosen) in next.iter().zip(&chosen) {
                    prop_assert!(node.weight_milli <= chosen.weight_milli && node.weight_milli > 0);
                    prop_assert_eq!((node.id, node.desired_state), (chosen.id, chosen.desired_state));
                    prop_assert!(accepts_chunks(node) || node.weight_milli == 1_000 || changes || node == chosen);
                }
                if next == now {
                    break;
                }
                epochs += 1;
                prop_assert!(epochs <= EPOCHS_MAX, "no rest at {:?}", next);
                now = next;
            }
            // a node keeps its share of schemes that use all nodes, and only schemes of width 1
            // follow weights exactly
            let nodes = now.iter().filter(|node| accepts_chunks(node)).count();
            if kept.keys().all(|width| *width == 1 || *width >= nodes) {
                let everywhere = widths.range(nodes..).map(|(width, bytes)| (*width, *bytes)).collect();
                let usage = filled(&now, &totals, &widths);
                let least = filled(&now, &totals, &everywhere);
                let limit = FULL_PPM.max(percent * 10_000 + MARGIN_PPM);

                // The limit supposes that every disk can be filled. One whose operator gave it a
                // tiny weight cannot: no weight is below 1, so a node that is full already would
                // get about as much as that one does.
                let has_unusable_space = chosen.iter().any(|node| accepts_chunks(node) && node.weight_milli <= 32);

                for node in now.iter().filter(|node| accepts_chunks(node) && node.weight_milli > 32) {
                    let [fill, least] = [&usage, &least].map(|of| of[&node.id].fill_ppm().expect("it has disks"));
                    let is_low_enough = fill <= limit.max(least) + SLACK;
                    let is_excused = || has_unusable_space && is_trapped(node.id, &now, &totals, &widths, limit);
                    prop_assert!(is_low_enough || is_excused(), "{} is full: {fill}", node.id);
                }
            }
        }
    }
}
