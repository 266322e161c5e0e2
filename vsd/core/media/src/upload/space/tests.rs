use std::cmp::Reverse;

use proptest::{collection::vec, option, prelude::*};
use vs_core::{
    group::ChunkGroup,
    hash::Hash,
    id::{AssetId, Epoch},
    layout::LayoutNode,
    manifest::ChunkRef,
};
use vsd_core_cluster::cluster::view::FULL_PERCENT;

use super::*;

const MIB: u64 = 1 << 20;

/// A layout with these nodes, and one more without weight.
fn layout(nodes: usize) -> Layout {
    let node = |id| LayoutNode {
        id: NodeId(id),
        zone: String::new(),
        weight_milli: 1_000,
        desired_state: DesiredState::In,
    };
    let mut all: Vec<_> = (1..=nodes as u64).map(node).collect();
    all.push(LayoutNode { desired_state: DesiredState::Draining, ..node(99) });
    let slot = (0..u16::try_from(nodes.min(5)).expect("few")).collect();
    Layout::new(Epoch(1), all, vec![slot]).expect("sound")
}

/// Disks with this much room.
fn left(mib: u64) -> DiskUsage {
    let total_bytes = 1_000 * MIB;
    DiskUsage {
        used_bytes: total_bytes / 100 * FULL_PERCENT - mib * MIB,
        total_bytes,
        reported_available_bytes: None,
    }
}

/// Returns the usage of disks whose node reports `mib` MiB as available.
fn reported(mib: u64) -> DiskUsage {
    DiskUsage {
        used_bytes: 400 * MIB,
        total_bytes: 1_000 * MIB,
        reported_available_bytes: Some(mib * MIB),
    }
}

fn group(scheme: Scheme) -> ChunkGroup {
    let chunk = ChunkRef { hash: Hash([0; 32]), bytes: 1 << 20 };
    match scheme {
        Scheme::Replicate(copies) => ChunkGroup::replicated(chunk, copies),
        Scheme::Erasure { data, .. } => {
            ChunkGroup::stripe(AssetId(1), "v0", 0, vec![chunk; scheme.width()], data.into())
        }
    }
}

/// Whether this many groups can be written, each to a quorum of distinct nodes with room for this
/// many chunks. Always uses the nodes with the most room, which is optimal.
fn can_be_written(mut rooms: Vec<u64>, groups: u64, quorum: usize) -> bool {
    (0..groups).all(|_| {
        rooms.sort_unstable_by_key(|room| Reverse(*room));
        let taken = rooms.iter_mut().take(quorum).filter(|room| **room > 0);
        taken.map(|room| *room -= 1).count() == quorum
    })
}

proptest! {
    /// An upload is rejected exactly when it cannot be written.
    #[test]
    fn upload_fits_if_a_quorum_can_be_written(
        nodes in vec(option::weighted(0.9, 0..60_u64), 1..8),
        reports_room in any::<bool>(),
        groups in 1..120_u64,
        copies in option::of(1..=5_u8),
    ) {
        let layout = layout(nodes.len());
        let scheme = copies.map_or(Scheme::ERASURE_CODED, Scheme::Replicate);
        prop_assume!(!scheme.is_erasure_coded() || layout.width() >= scheme.width());
        let group = group(scheme);
        let usage_of = if reports_room { reported } else { left };
        let mut usage: BTreeMap<_, _> =
            (1..).map(NodeId).zip(&nodes).filter_map(|(id, mib)| Some((id, usage_of((*mib)?)))).collect();
        usage.insert(NodeId(99), left(900));
        let slack = SLACK_BYTES / MIB;
        let rooms = nodes.iter().map(|mib| mib.map_or(u64::MAX, |mib| mib + slack)).collect();
        let written = can_be_written(rooms, groups, group.write_quorum(layout.width()));
        let checked = check_capacity(groups * group.data_count as u64 * MIB, scheme, &layout, &usage);
        prop_assert!(checked.is_ok() || !written, "{checked:?}");
        prop_assert!(scheme.is_erasure_coded() || checked.is_err() != written);
    }
}

#[test]
fn a_stripe_needs_a_third_more_than_its_data() {
    let usage: BTreeMap<_, _> = (1..=5).map(|id| (NodeId(id), left(8))).collect();
    let check =
        |mib: u64| check_capacity(mib * MIB, Scheme::ERASURE_CODED, &layout(5), &usage).is_ok();
    assert!(check(150) && !check(151), "five nodes take 40 MiB each");
}

#[test]
fn error_lists_free_space_per_node() {
    let full =
        DiskUsage { used_bytes: 48 * MIB, total_bytes: 48 * MIB, reported_available_bytes: None };
    let usage = BTreeMap::from([(NodeId(1), left(3)), (NodeId(2), full), (NodeId(3), reported(0))]);
    let shortage =
        check_capacity(70 * MIB, Scheme::REPLICATED, &layout(3), &usage).expect_err("no room");
    let failure = Failure::from(shortage);
    assert_eq!(
        (failure.code, failure.what.as_str()),
        (ErrorCode::NoSpace, "not enough space in the cluster for 70.0 MiB")
    );
    let why = [
        "n1: 3.0 MiB free below its limit of 95 % of 1000.0 MiB",
        "n2: 0 B free below its limit of 95 % of 48.0 MiB",
        "n3: 0 B free below its limit of 40 % of 1000.0 MiB",
    ];
    assert_eq!(failure.why, why);
    assert_eq!(
        check_capacity(0, Scheme::REPLICATED, &layout(3), &usage),
        Ok(()),
        "nobody said how large it is"
    );
    assert_eq!(
        check_capacity(u64::MAX, Scheme::REPLICATED, &layout(3), &BTreeMap::new()),
        Ok(()),
        "nothing is known"
    );
}
