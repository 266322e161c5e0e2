//! The rules for copies, on simulated disks.

use std::{collections::BTreeSet, sync::atomic::Ordering::Relaxed};

use vs_core::id::AssetId;

use super::dirs::{Copies, LocalDirs};
use crate::{
    storage::{ChunkKey, WriteError},
    testing::mirror::{self, node::ModelNode},
};

const MIB: u64 = 1 << 20;
/// The unit of the disks of 4, 4 and 8. Smaller ones would be filled noticeably by tombstones.
const UNIT: u64 = 4 * MIB;
/// With its header, such a chunk takes 256 KiB.
const LARGE_CHUNK_BYTES: usize = (256 << 10) - 128;

fn store(node: &ModelNode, asset: u64) -> Vec<ChunkKey> {
    node.upload(asset, 12, 1_000).expect("there is room")
}

/// Returns the different sets of directories that hold these chunks.
fn places(node: &ModelNode, keys: &[ChunkKey]) -> Vec<Vec<usize>> {
    Vec::from_iter(keys.iter().map(|key| node.holders(key)).collect::<BTreeSet<_>>())
}

/// Stores videos until one is refused, and returns their bytes.
fn fill(node: &mut ModelNode, first_asset: u64) -> u64 {
    let refused =
        (first_asset..1_000).find(|asset| node.upload(*asset, 2, LARGE_CHUNK_BYTES).is_err());
    let refused = refused.expect("the disks are small");
    node.purge(AssetId(refused));
    (refused - first_asset) * 2 * LARGE_CHUNK_BYTES as u64
}

/// Returns a node with one video that an earlier release has scattered over three disks.
fn scattered() -> (ModelNode, Vec<ChunkKey>) {
    let mut node = ModelNode::new(Copies::Unset, &[MIB; 3]);
    node.spreads = true;
    let keys = store(&node, 1);
    node.spreads = false;
    assert_eq!(places(&node, &keys).len(), 3);
    (node, keys)
}

/// DSK-2
#[test]
fn a_mirror_survives_one_fault_after_the_other() {
    assert_eq!((0..30).try_for_each(mirror::run), Ok(()));
}

#[test]
fn each_video_stays_on_the_disk_that_had_the_most_room() {
    let node = ModelNode::new(Copies::Unset, &[MIB, MIB + 8_192]);
    assert_eq!(places(&node, &store(&node, 1)), [[1]]);
    assert_eq!(places(&node, &store(&node, 2)), [[0]]);
}

#[test]
fn a_video_spills_over_when_its_disk_is_full() {
    let node = ModelNode::new(Copies::Unset, &[MIB, MIB]);
    let keys = node.upload(1, 5, LARGE_CHUNK_BYTES).expect("both disks together have room");
    assert_eq!(places(&node, &keys), [[0], [1]]);
}

#[test]
fn disks_of_4_4_and_8_hold_95_percent_of_8() {
    let mut node = ModelNode::new(Copies::Two, &[4 * UNIT, 4 * UNIT, 8 * UNIT]);
    assert!(fill(&mut node, 1) >= 8 * UNIT * 95 / 100);
}

#[test]
fn a_large_disk_that_is_added_late_is_filled_too() {
    let mut node = ModelNode::new(Copies::Two, &[4 * UNIT, 4 * UNIT]);
    let before = fill(&mut node, 1);

    node.add_dir(2, 8 * UNIT);
    node.reconcile();
    let held = before + fill(&mut node, 100);
    assert!(held >= 8 * UNIT * 95 / 100, "{held}");
}

#[test]
fn a_video_that_is_larger_than_the_imbalance_stays() {
    let mut node = ModelNode::new(Copies::Two, &[UNIT, UNIT]);
    let large = node.upload(1, 12, LARGE_CHUNK_BYTES).expect("there is room");
    node.upload(2, 150, 100).expect("there is room");

    node.add_dir(2, UNIT);
    node.reconcile_once();
    assert_eq!(places(&node, &large), [[0, 1]]);
}

#[test]
fn a_drain_without_a_destination_makes_no_work() {
    let mut node = ModelNode::new(Copies::Two, &[MIB, MIB]);
    store(&node, 1);
    node.dirs[0].is_draining = true;
    assert!(!node.reconcile_once());
}

#[test]
fn a_mirror_with_room_for_one_copy_is_full() {
    let node = ModelNode::new(Copies::Two, &[MIB, MIB]);
    node.dirs[0].device.fill_up_to(0);
    assert!(matches!(node.upload(1, 1, LARGE_CHUNK_BYTES), Err(WriteError::Full)));
}

#[test]
fn a_mirror_with_one_working_disk_stores_one_copy() {
    let mut node = ModelNode::new(Copies::Two, &[MIB, MIB]);
    node.dirs[0].is_lost = true;
    assert_eq!(places(&node, &store(&node, 1)), [[1]]);
    assert!(node.census().assets().all(|(_, copies)| copies.is_degraded));
}

#[test]
fn an_upgrade_moves_nothing() {
    let (node, _) = scattered();
    assert!(!node.reconcile_once());
    assert!(node.census().assets().all(|(_, copies)| copies.is_scattered));
}

#[test]
fn gathering_puts_a_video_on_one_disk() {
    let (mut node, keys) = scattered();
    node.permissions.may_gather = true;
    node.reconcile();
    assert_eq!(places(&node, &keys).concat().len(), 1);
}

#[test]
fn mirroring_completes_a_scattered_video_on_one_disk() {
    let (mut node, keys) = scattered();
    node.copies = Copies::Two;
    node.reconcile();
    assert!(keys.iter().all(|key| node.disks_that_read(key) == 2));
    assert!((0..3).any(|dir| node.reader(dir).asset_tally(AssetId(1)).chunks == 12));
}

#[test]
fn only_an_explicit_setting_removes_second_copies() {
    let mut node = ModelNode::new(Copies::Two, &[MIB, MIB]);
    let keys = store(&node, 1);
    for (copies, left) in [(Copies::Unset, 2), (Copies::One, 1)] {
        node.copies = copies;
        node.reconcile();
        assert_eq!(places(&node, &keys).concat().len(), left);
    }
}

#[test]
fn a_healed_copy_is_counted() {
    let node = ModelNode::new(Copies::Two, &[MIB, MIB]);
    let key = store(&node, 1)[0];
    node.flip_bit(1, &key);
    node.scrub();
    node.reconcile();
    assert_eq!((node.disks_that_read(&key), node.healed.load(Relaxed)), (2, 1));
}

#[test]
fn a_drain_keeps_the_copies_that_have_nowhere_to_go() {
    let mut node = ModelNode::new(Copies::Two, &[MIB, MIB]);
    let keys = store(&node, 1);
    node.dirs[0].is_draining = true;
    node.reconcile();
    assert_eq!(places(&node, &keys), [[0, 1]]);
}

/// Returns a mirror of three disks, whose second disk is being replaced by the third.
fn replacing() -> ModelNode {
    let mut node = ModelNode::new(Copies::Two, &[MIB; 3]);
    node.dirs[1].is_draining = true;
    node
}

/// DSK-2
#[test]
fn a_draining_disk_takes_second_copies_while_no_other_disk_can() {
    let mut node = replacing();
    assert_eq!(places(&node, &store(&node, 1)), [[0, 2]]);

    node.dirs[2].is_lost = true;
    let keys = store(&node, 2);
    assert_eq!(places(&node, &keys), [[0, 1]]);

    node.dirs[2].is_lost = false;
    node.reconcile();
    assert_eq!(places(&node, &keys), [[0, 2]], "the drain continues");
}

#[test]
fn a_draining_disk_takes_the_copy_whose_sync_has_failed() {
    let node = replacing();
    node.dirs[2].device.with_faults(|faults| faults.sync_fails_after = Some(0));
    let first = store(&node, 1)[0];
    assert!(node.holders(&first).starts_with(&[0, 1]));
}

#[test]
fn a_mirror_is_rebuilt_on_a_draining_disk_if_there_is_no_other() {
    let mut node = replacing();
    let keys = store(&node, 1);

    node.dirs[2].is_lost = true;
    node.reconcile();
    assert!(keys.iter().all(|key| node.disks_that_read(key) == 2));
    assert!(!node.reconcile_once(), "the copies stay there");
}

#[test]
fn a_draining_disk_does_not_make_up_for_a_full_one() {
    let node = replacing();
    node.dirs[2].device.fill_up_to(0);
    assert!(matches!(node.upload(1, 1, LARGE_CHUNK_BYTES), Err(WriteError::Full)));
}

#[test]
fn nothing_is_rebuilt_while_a_disk_may_return() {
    let mut node = ModelNode::new(Copies::Two, &[MIB; 3]);
    let holder = node.holders(&store(&node, 1)[0])[0];
    node.dirs[holder].is_lost = true;
    node.permissions.may_rebuild = false;
    assert!(!node.reconcile_once());
}
