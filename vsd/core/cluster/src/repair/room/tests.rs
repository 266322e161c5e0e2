use super::*;
use crate::layout::moves::ChunkTotals;

const NODE: NodeId = NodeId(1);

/// A change that writes and frees so many bytes on [`NODE`], and frees `freed_elsewhere` on another.
fn footprint(written: u64, freed: u64, freed_elsewhere: u64) -> Footprint {
    let transfer = |incoming, outgoing| NodeTransfer {
        incoming: ChunkTotals { chunks: 1, bytes: incoming },
        outgoing: ChunkTotals { chunks: 1, bytes: outgoing },
    };
    let nodes = [(NODE, transfer(written, freed)), (NodeId(2), transfer(0, freed_elsewhere))];
    Footprint { diff: LayoutDiff { nodes: nodes.into() }, replaces_move: false }
}

/// [`NODE`] has a disk of 1,000 bytes.
fn using(used_bytes: u64) -> BTreeMap<NodeId, DiskUsage> {
    [(NODE, DiskUsage { used_bytes, total_bytes: 1_000, reported_available_bytes: None })].into()
}

#[test]
fn a_change_that_takes_space_leaves_headroom_for_repair() {
    assert_eq!(footprint(50, 10, 0).check(&using(800)), Ok(()));
    assert_eq!(
        footprint(51, 10, 0).check(&using(800)),
        Err(NoRoom { node: NODE, used_percent: 80, is_kept_for_repair: true })
    );
}

#[test]
fn a_change_that_frees_space_may_pass_the_limit_but_not_fill_the_disk() {
    assert_eq!(footprint(30, 100, 0).check(&using(960)), Ok(()));
    assert_eq!(
        footprint(31, 100, 0).check(&using(960)),
        Err(NoRoom { node: NODE, used_percent: 96, is_kept_for_repair: false })
    );
}

#[test]
fn space_that_is_freed_on_other_nodes_counts_only_in_place_of_a_move() {
    let change = footprint(50, 0, 200);
    assert!(change.check(&using(900)).is_err());
    assert_eq!(Footprint { replaces_move: true, ..change }.check(&using(900)), Ok(()));
}

#[test]
fn a_recent_migration_counts_until_the_nodes_have_reported_it() {
    let mut unreported = UnreportedWrites::default();
    unreported.record(Duration::ZERO, footprint(40, 0, 0));

    let next = footprint(40, 0, 0);
    assert!(next.check(&unreported.add_to(using(800), Duration::ZERO)).is_err());
    assert_eq!(next.check(&unreported.add_to(using(800), REPORT_DELAY)), Ok(()));
}
