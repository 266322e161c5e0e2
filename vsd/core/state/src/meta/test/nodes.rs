//! Joining and removing nodes, layouts and incarnations, by example.

use std::collections::BTreeSet;

use uuid::Uuid;
use vs_core::{
    error::ErrorCode,
    id::{AssetId, DirId, Epoch, NodeId},
    layout::Layout,
    limit::SLOTS,
};

use crate::{
    meta::{
        Command, MemKvStore, Txn, UploadBegin, VideoMatch, begin_incarnation,
        table::{AssetIdState, DirSpec, NodeRecord, NodeSpec, Response, Role, nodes::NODES_MAX},
    },
    testing::{TestMeta, begin, bootstrap, code, invariant, join, layout, removal, spec, video_id},
};

const ONE: NodeId = NodeId(1);

const TWO: NodeId = NodeId(2);

const THREE: NodeId = NodeId(3);

fn joined(meta: &mut TestMeta, key: u8) -> NodeId {
    match meta.run(join(key)) {
        Response::Node { node, .. } => node,
        other => panic!("not joined: {other:?}"),
    }
}

/// The layout of these nodes that would come next.
fn next(meta: &TestMeta, ids: &[NodeId]) -> Layout {
    layout(meta.view().current_epoch().expect("readable").expect("bootstrapped").next(), ids, SLOTS)
}

fn set(meta: &mut TestMeta, ids: &[NodeId]) -> Response {
    let layout = next(meta, ids);
    meta.run(Command::LayoutSet { layout })
}

fn remove(meta: &mut TestMeta, node: NodeId, ids: &[NodeId]) -> Response {
    let layout = (!ids.is_empty()).then(|| next(meta, ids));
    meta.run(Command::NodeRemove { node, layout, lost: false, job: None })
}

fn stored_epochs(meta: &TestMeta) -> Vec<Epoch> {
    meta.view()
        .layouts_since(Epoch(1), 99)
        .expect("readable")
        .iter()
        .map(|layout| layout.epoch)
        .collect()
}

fn record(meta: &TestMeta, id: NodeId) -> NodeRecord {
    meta.view().node(id).expect("readable").expect("known")
}

#[test]
fn join_is_idempotent_and_operator_overrides_persist() {
    let mut meta = TestMeta::new();
    assert_eq!(
        [joined(&mut meta, 7), joined(&mut meta, 8), joined(&mut meta, 7)],
        [TWO, THREE, TWO]
    );
    let set_node = |zone: Option<&str>, weight_milli| Command::NodeSet {
        node: TWO,
        zone: zone.map(str::to_owned),
        weight_milli,
    };
    assert_eq!((record(&meta, TWO).zone(), record(&meta, TWO).weight_milli()), ("default", 1_000));
    assert_eq!(meta.run(set_node(Some("attic"), None)), Response::Done);
    assert_eq!(meta.run(set_node(None, Some(2_500))), Response::Done);
    let spec = NodeSpec { zone: "cellar".to_owned(), ..spec() };
    meta.run(Command::NodeUpdate { node: TWO, spec, dirs: vec![] });
    assert_eq!((record(&meta, TWO).zone(), record(&meta, TWO).weight_milli()), ("attic", 2_500));
    for (zone, weight_milli) in [(Some(""), None), (None, Some(0)), (None, Some(100_001))] {
        assert_eq!(code(&meta.run(set_node(zone, weight_milli))), Some(ErrorCode::Invalid));
    }
}

#[test]
fn layout_must_be_the_next_epoch_with_storage_nodes_only() {
    let mut meta = TestMeta::new();
    joined(&mut meta, 2);
    joined(&mut meta, 3);
    let before = meta.tables.clone();
    let good = next(&meta, &[ONE, TWO]);
    let mut invalid = good.clone();
    invalid.nodes.truncate(1);
    for bad in [
        layout(Epoch(1), &[ONE, TWO], SLOTS),
        layout(Epoch(3), &[ONE, TWO], SLOTS),
        invalid,
        layout(Epoch(2), &[ONE, TWO], SLOTS / 2),
        layout(Epoch(2), &[], SLOTS),
        layout(Epoch(2), &[ONE, ONE], SLOTS),
        layout(Epoch(2), &[ONE, NodeId(9)], SLOTS),
    ] {
        assert!(code(&meta.run(Command::LayoutSet { layout: bad })).is_some());
    }
    assert_eq!(meta.tables, before);
    let spec = NodeSpec { roles: BTreeSet::from([Role::Metadata]), ..spec() };
    meta.run(Command::NodeUpdate { node: THREE, spec, dirs: vec![] });
    assert_eq!(
        code(&set(&mut meta, &[ONE, THREE])),
        Some(ErrorCode::Conflict),
        "it has no storage role"
    );

    assert_eq!(meta.run(Command::LayoutSet { layout: good.clone() }), Response::Done);
    assert_eq!(meta.view().current_layout(), Ok(Some(good.clone())));
    let set = meta.tables.clone();
    assert_eq!(meta.run(Command::LayoutSet { layout: good }), Response::Done, "a repeat");
    assert_eq!(meta.tables, set);
}

#[test]
fn epochs_are_kept_from_the_oldest_one_in_use() {
    let mut meta = TestMeta::new();
    joined(&mut meta, 2);
    meta.upload(1, 1);
    set(&mut meta, &[ONE, TWO]);
    meta.upload(2, 2);
    set(&mut meta, &[TWO, ONE]);
    assert_eq!(stored_epochs(&meta), [1, 2, 3].map(Epoch));
    meta.run(Command::VideoPurge { video: video_id(2) });
    set(&mut meta, &[ONE, TWO]);
    assert_eq!(
        stored_epochs(&meta),
        [1, 2, 3, 4].map(Epoch),
        "the first asset may be read by any of them"
    );
    meta.run(Command::VideoPurge { video: video_id(1) });
    set(&mut meta, &[TWO, ONE]);
    assert_eq!(stored_epochs(&meta), [5].map(Epoch));
    for _ in 0..100 {
        set(&mut meta, &[ONE, TWO]);
    }
    assert_eq!(stored_epochs(&meta), [105].map(Epoch));
}

#[test]
fn node_that_may_hold_chunks_cannot_be_removed() {
    let mut meta = TestMeta::new();
    let two = joined(&mut meta, 2);
    let three = joined(&mut meta, 3);
    set(&mut meta, &[ONE, two]);
    let asset = meta.upload(1, 1);
    set(&mut meta, &[ONE, three]);
    set(&mut meta, &[ONE]);
    for node in [ONE, two] {
        assert_eq!(
            code(&remove(&mut meta, node, &[])),
            Some(ErrorCode::Conflict),
            "{node} may hold chunks of {asset}"
        );
    }
    let short_lived = joined(&mut meta, 9);
    set(&mut meta, &[ONE, short_lived]);
    set(&mut meta, &[ONE]);
    assert_eq!(
        code(&remove(&mut meta, short_lived, &[])),
        Some(ErrorCode::Conflict),
        "it may be a handoff node of an older epoch"
    );
    let fourth = joined(&mut meta, 4);
    assert_eq!(remove(&mut meta, fourth, &[]), Response::Done, "it was in no layout");
    meta.run(Command::VideoPurge { video: video_id(1) });
    for node in [two, short_lived] {
        assert_eq!(remove(&mut meta, node, &[]), Response::Done, "the chunks on it are not needed");
    }

    assert_eq!(
        code(&remove(&mut meta, ONE, &[])),
        Some(ErrorCode::Conflict),
        "the current layout lists it"
    );
    assert_eq!(
        code(&remove(&mut meta, ONE, &[ONE, three])),
        Some(ErrorCode::Conflict),
        "the next one lists it too"
    );
    assert_eq!(
        code(&remove(&mut meta, ONE, &[two])),
        Some(ErrorCode::Conflict),
        "the next one lists a removed node"
    );
    assert_eq!(remove(&mut meta, ONE, &[three]), Response::Done);
    assert_eq!(remove(&mut meta, ONE, &[]), Response::Done, "a repeat");
    assert_eq!(
        code(&remove(&mut meta, three, &[])),
        Some(ErrorCode::Conflict),
        "the last metadata node"
    );
    assert_eq!(code(&remove(&mut meta, NodeId(99), &[])), Some(ErrorCode::NotFound));

    let removed: Vec<_> =
        meta.view().nodes(None, 9).expect("readable").iter().map(|node| node.removed).collect();
    assert_eq!(removed, [true, true, false, true, true], "all stay listed");
    for command in [
        join(2),
        Command::NodeUpdate { node: two, spec: spec(), dirs: vec![] },
        Command::NodeSet { node: two, zone: None, weight_milli: None },
        Command::UploadBegin(Box::new(UploadBegin { node: two, ..begin(2) })),
        bootstrap(),
    ] {
        assert_eq!(code(&meta.run(command.clone())), Some(ErrorCode::Conflict), "{command:?}");
    }
    assert_eq!(joined(&mut meta, 5), NodeId(6), "ids are not used again");
}

#[test]
fn the_limit_counts_members_and_all_of_them_are_read() {
    let mut meta = TestMeta::new();
    let removed = joined(&mut meta, 2);
    assert_eq!(meta.run(removal(removed.0)), Response::Done);
    let mut admits = |key: usize| {
        let join = Command::NodeJoin { key: Uuid::from_u128(key as u128), spec: spec() };
        meta.run(join).into_result().is_ok()
    };
    assert_eq!((NODES_MAX..2 * NODES_MAX).filter(|key| admits(*key)).count(), NODES_MAX - 1);
    assert_eq!(
        meta.view().all_nodes().expect("readable").iter().filter(|node| !node.removed).count(),
        NODES_MAX
    );
}

#[test]
fn a_mark_changes_nothing() {
    let mut meta = TestMeta::new();
    let before = meta.tables.clone();
    assert!(matches!(meta.run(Command::Mark), Response::Marked { .. }));
    assert_eq!(meta.tables, before);
}

fn next_incarnation(meta: &mut TestMeta) -> u64 {
    let incarnation = meta.change(|txn| begin_incarnation(txn, 1)).expect("bootstrapped");
    invariant::check(&meta.tables);
    incarnation
}

#[test]
fn new_incarnation_uses_new_ids_and_keeps_unknown_assets() {
    let mut meta = TestMeta::new();
    let live = meta.upload(1, 1);
    let dead = meta.upload(2, 2);
    meta.run(Command::VideoPurge { video: video_id(2) });
    meta.housekeep(9);
    let fate =
        |meta: &TestMeta, id: u64| meta.view().asset_id_state(AssetId(id)).expect("readable");

    for incarnation in 1..=2 {
        let base = incarnation << 48;
        assert_eq!(next_incarnation(&mut meta), incarnation);
        assert_eq!(
            meta.view().current_epoch(),
            Ok(Some(Epoch(base))),
            "the layout has an epoch of its own"
        );

        assert_eq!(set(&mut meta, &[ONE]), Response::Done);
        assert_eq!(joined(&mut meta, u8::try_from(incarnation).expect("small")), NodeId(base));
        let dirs =
            (1..=2).map(|key| DirSpec { key: Uuid::from_u128(key), ..dir(incarnation) }).collect();
        let update = meta.run(Command::NodeUpdate { node: NodeId(base), spec: spec(), dirs });
        assert_eq!(
            update,
            Response::Node { node: NodeId(base), dirs: vec![DirId(base), DirId(base + 1)] }
        );

        let n = 10 + u8::try_from(incarnation).expect("small");
        let asset = meta.upload(n, n);
        assert_eq!(asset.0 >> 48, incarnation);
        assert_eq!(
            [fate(&meta, base), fate(&meta, base + 1)],
            [AssetIdState::Live, AssetIdState::Unallocated]
        );
    }

    assert_eq!(
        [fate(&meta, live.0), fate(&meta, dead.0)],
        [AssetIdState::Live, AssetIdState::Dead],
        "their state is known"
    );
    let lost = [dead.0 + 1, (1 << 48) - 1, (1 << 48) + 1, (2 << 48) - 1];
    assert_eq!(
        lost.map(|id| fate(&meta, id)),
        [AssetIdState::Unknown; 4],
        "others may have been allocated"
    );
    assert_eq!(fate(&meta, 3 << 48), AssetIdState::Unallocated);

    let video = meta.view().resolve("Film 1").expect("readable");
    assert!(matches!(video, VideoMatch::One(_)), "known videos stay");

    assert!(
        begin_incarnation(&mut Txn::new(&MemKvStore::default()), 1).is_err(),
        "there is no cluster"
    );
}

fn dir(n: u64) -> DirSpec {
    DirSpec { key: Uuid::nil(), path: format!("/data{n}"), fault: None, fault_cleared: false }
}
