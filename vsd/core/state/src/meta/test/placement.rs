//! Placement of assets: missing replicas, handoff nodes and epochs, by example.

use uuid::Uuid;
use vs_core::{
    error::ErrorCode,
    hash::Hash,
    id::{AssetId, Ballot, Epoch, NodeId, Version, VideoId},
    layout::{DesiredState, LayoutNode, Scheme},
    limit::SLOTS,
    manifest::{ChunkRef, MisplacedReplica, ORIGINAL_TRACK, Part, Track},
};

use crate::{
    meta::{
        Command, UploadBegin,
        table::{
            EventKind, LeaderTerm, Redundancy, Response, SourceInfo, VideoRecord, assets::Assets,
            parts::MisplacedRows,
        },
        table_def::page,
    },
    testing::{
        TestMeta, begin, code, coded, commit, content_hash, join, layout, part, part_of, put,
        removal, track_of, upload_id, video_id,
    },
};

const FIRST: Version = Version(1);

fn placed(asset: AssetId, version: u64, epoch: u64) -> Command {
    Command::AssetPlaced {
        asset,
        version: Version(version),
        epoch: Epoch(epoch),
        term: LeaderTerm::new(0, NodeId(0)),
        pieces_added: 0,
    }
}

fn missing_on(place: u64) -> (u64, Option<u64>) {
    (place, None)
}

fn handed_off(place: u64, handoff: u64) -> (u64, Option<u64>) {
    (place, Some(handoff))
}

/// The first part of a track, whose one chunk is misplaced on these nodes.
fn part_missing(content: u8, places: &[(u64, Option<u64>)]) -> Part {
    let mut part = part("v0", 0, content);
    let chunk = part.misplaced.remove(0).chunk;
    let replica = |&(place, handoff): &(u64, Option<u64>)| MisplacedReplica {
        chunk,
        location: NodeId(place),
        handoff: handoff.map(NodeId),
    };
    part.misplaced = places.iter().map(replica).collect();
    part
}

fn counted(meta: &TestMeta, asset: AssetId) -> (u64, u64, u64) {
    let record = meta.asset(asset);
    (record.handoffs, record.missing_replicas, record.missing_bytes)
}

fn rows(meta: &TestMeta) -> usize {
    page::<MisplacedRows>(&meta.tables, &[0x22], None, 1_000).expect("readable").len()
}

#[test]
fn misplaced_replicas_are_checked_merged_and_counted() {
    let mut meta = TestMeta::of(6);
    let asset = meta.open(begin(1));
    // by this layout the copies are on n1, n2 and n3
    for bad in [
        part_missing(1, &[missing_on(4)]),
        part_missing(1, &[missing_on(9)]),
        part_missing(1, &[handed_off(1, 2)]),
        part_missing(1, &[handed_off(1, 1)]),
        part_missing(1, &[handed_off(1, 9)]),
        part_missing(1, &[handed_off(1, 4), handed_off(2, 4)]),
        Part { misplaced: part_missing(2, &[missing_on(1)]).misplaced, ..part_missing(1, &[]) },
    ] {
        assert_eq!(
            code(&meta.run(put(asset, Ballot(1), &bad))),
            Some(ErrorCode::Invalid),
            "{:?}",
            bad.misplaced
        );
    }
    assert_eq!((rows(&meta), counted(&meta, asset)), (0, (0, 0, 0)));

    // a node that joined after the upload began, and left the layout again
    let mut later = TestMeta::of(3);
    let early = later.open(begin(1));
    let id = |response| {
        if let Response::Node { node, .. } = response { node.0 } else { panic!("{response:?}") }
    };
    let fourth = id(later.run(join(4)));
    let fifth = id(later.run(join(5)));
    let handed_off_part = put(early, Ballot(1), &part_missing(1, &[handed_off(1, fourth)]));
    assert_eq!(
        code(&later.run(handed_off_part.clone())),
        Some(ErrorCode::Invalid),
        "in no layout yet"
    );
    later.set_layout(&[fourth, fifth]);
    later.set_layout(&[fifth]);
    assert!(matches!(later.run(handed_off_part), Response::Part { .. }));
    assert_eq!(
        code(&later.run(removal(fourth))),
        Some(ErrorCode::Conflict),
        "it holds chunks that an upload needs"
    );

    let good = part_missing(1, &[handed_off(1, 4), handed_off(2, 5), missing_on(3)]);
    for _ in 0..2 {
        assert!(matches!(meta.run(put(asset, Ballot(1), &good)), Response::Part { .. }));
        assert_eq!(counted(&meta, asset), (2, 1, 10));
    }
    meta.store_original(1, asset, Ballot(1), 7);
    meta.run(Command::UploadTakeOver { upload: upload_id(1), node: NodeId(1) });
    let before = counted(&meta, asset);
    meta.run(put(asset, Ballot(2), &part_missing(1, &[handed_off(1, 4), handed_off(2, 6)])));
    assert_eq!(counted(&meta, asset), (before.0 + 1, before.1, before.2), "a replica counts once");
    let view = meta.view();
    let all = view.misplaced_replicas(asset, None, 9).expect("readable");
    assert_eq!(all.len() as u64, before.0 + before.1 + 1);
    assert_eq!(view.misplaced_replicas(asset, all.get(1), 2).as_deref(), Ok(&all[2..4]), "paged");
}

#[test]
fn handoff_node_holds_one_member_of_a_stripe() {
    let mut meta = TestMeta::of(7);
    let asset = meta.open(UploadBegin { redundancy: Redundancy::Erasure, ..begin(1) });
    let chunk = |n: u8| ChunkRef { hash: Hash::of(&[n]), bytes: n.into() };
    let coded_part = |no, chunks: &[u8]| {
        coded(
            part_of("v0", no, chunks.iter().map(|n| chunk(*n)).collect()),
            Scheme::ERASURE_CODED,
            0,
        )
    };

    let with = |mut part: Part, misplaced: &[(u8, u64, Option<u64>)]| {
        let row = |&(n, place, handoff): &(u8, u64, Option<u64>)| MisplacedReplica {
            chunk: chunk(n).hash,
            location: NodeId(place),
            handoff: handoff.map(NodeId),
        };
        part.misplaced = misplaced.iter().map(row).collect();
        part
    };

    // stripe 0 has chunks 1, 2, 3 on n1, n2, n3 and stripe 1 chunks 1, 4, 5 on the same; parity is
    // on n4 and n5
    let part = coded_part(0, &[1, 2, 3, 1, 4, 5]);
    for bad in [
        [(2, 1, None), (1, 1, None)],
        [(1, 1, Some(5)), (1, 1, None)],
        [(2, 2, Some(6)), (3, 3, Some(6))],
    ] {
        let answer = meta.run(put(asset, Ballot(1), &with(part.clone(), &bad)));
        assert_eq!(code(&answer), Some(ErrorCode::Invalid), "{bad:?}");
    }

    let two = [(1, 1, Some(6)), (1, 1, Some(7)), (2, 2, Some(7)), (4, 2, Some(6)), (5, 3, None)];
    assert_eq!(
        code(&meta.run(put(asset, Ballot(1), &with(part, &two)))),
        None,
        "each stripe has its own"
    );
    assert_eq!(counted(&meta, asset), (4, 1, 5));

    let shared = [(1, 1, Some(6)), (2, 2, Some(6))];
    let part = coded_part(1, &[1, 2, 3, 4, 2, 5]);
    assert_eq!(
        code(&meta.run(put(asset, Ballot(1), &with(part, &shared)))),
        None,
        "n6 stands in once in each stripe"
    );
}

#[test]
fn upload_is_erasure_coded_when_enough_nodes_exist() {
    for (nodes, scheme) in [(4, Scheme::Replicate(3)), (5, Scheme::Erasure { data: 3, parity: 2 })]
    {
        let mut meta = TestMeta::of(nodes);
        let asset = meta.open(UploadBegin { redundancy: Redundancy::Erasure, ..begin(1) });
        assert_eq!(meta.asset(asset).scheme, scheme);
        let auto = meta.open(begin(2));
        assert_eq!(meta.asset(auto).scheme, Scheme::Replicate(3), "new content is hot");
    }
}

#[test]
fn track_with_wrong_parity_is_rejected() {
    let chunk = |n: u8| ChunkRef { hash: Hash::of(&[n]), bytes: n.into() };
    let plain = |no| part_of(ORIGINAL_TRACK, no, vec![chunk(1), chunk(2), chunk(4), chunk(3)]);
    let good =
        [coded(plain(0), Scheme::ERASURE_CODED, 0), coded(plain(1), Scheme::ERASURE_CODED, 2)];

    let accepted = |redundancy, parts: &[Part], parity_bytes: Option<u64>| {
        let mut meta = TestMeta::of(5);
        let asset = meta.open(UploadBegin { redundancy, ..begin(1) });
        let sha256 = content_hash(1);
        meta.run(Command::UploadReceived {
            upload: upload_id(1),
            ballot: Ballot(1),
            sha256,
            bytes: 20,
        });
        for part in parts {
            assert_eq!(code(&meta.run(put(asset, Ballot(1), part))), None);
        }

        let track = track_of(ORIGINAL_TRACK, Ballot(1), parts, 1);
        let track = Track { parity_bytes: parity_bytes.unwrap_or(track.parity_bytes), ..track };
        let source = SourceInfo::default();
        let stored = Command::OriginalStored {
            upload: upload_id(1),
            ballot: Ballot(1),
            source,
            track: Box::new(track),
            sidecars: Vec::new(),
        };
        code(&meta.run(stored)).is_none()
    };

    assert!(accepted(Redundancy::Erasure, &good, None));
    assert!(
        !accepted(Redundancy::Erasure, &good, Some(0)),
        "parity is counted: 2 of 4 bytes and 2 of 3, twice"
    );
    assert!(accepted(Redundancy::Erasure, &good, Some(28)));
    assert!(!accepted(Redundancy::Replicate(3), &good, None), "copies have no parity");
    assert!(accepted(Redundancy::Replicate(3), &[plain(0), plain(1)], None));

    let broken = |break_it: &dyn Fn(&mut Part)| {
        let mut parts = good.clone();
        break_it(&mut parts[1]);
        accepted(Redundancy::Erasure, &parts, None)
    };
    assert!(broken(&|_| ()));
    assert!(!broken(&|part| part.parity.clear()));
    assert!(!broken(&|part| drop(part.parity.pop())));
    assert!(!broken(&|part| part.parity.push(part.parity[1].clone())));
    assert!(!broken(&|part| part.parity.swap(0, 1)));
    assert!(!broken(&|part| part.parity.iter_mut().for_each(|stripe| stripe.stripe += 1)), "a gap");
    assert!(
        !broken(&|part| part.parity.iter_mut().for_each(|stripe| stripe.stripe -= 2)),
        "counted anew"
    );
    assert!(!broken(&|part| part.parity[0].chunks.truncate(1)));
    assert!(!broken(&|part| part.parity[0].chunks[1].bytes = 3), "shorter than the longest");
}

#[test]
fn asset_placed_raises_epoch_and_clears_misplaced() {
    let mut meta = TestMeta::of(5);
    let asset = meta.open(begin(1));
    assert_eq!(code(&meta.run(placed(asset, 1, 2))), Some(ErrorCode::Conflict), "it is open");
    meta.store_original(1, asset, Ballot(1), 1);
    meta.run(put(asset, Ballot(1), &part_missing(1, &[handed_off(2, 5)])));
    assert_eq!(
        code(&meta.run(placed(asset, 1, 2))),
        Some(ErrorCode::Conflict),
        "it is still written"
    );
    let tracks = vec![track_of("v0", Ballot(1), &[part_missing(1, &[handed_off(2, 5)])], 1)];
    assert_eq!(code(&meta.run(commit(1, tracks, Ballot(1)))), None);
    meta.housekeep(10);
    assert_eq!((rows(&meta), counted(&meta, asset)), (2, (1, 1, 10)), "housekeeping leaves them");

    meta.set_layout(&[2, 3, 4]);
    meta.set_layout(&[4, 5]);
    meta.set_layout(&[3, 4, 5]);
    let before = meta.tables.clone();
    for (version, epoch, why) in
        [(2, 3, "of no current version"), (1, 1, "older"), (1, 6, "no layout"), (1, 4, "less room")]
    {
        assert_eq!(
            code(&meta.run(placed(asset, version, epoch))),
            Some(ErrorCode::Conflict),
            "{why}"
        );
    }
    assert_eq!(meta.tables, before);
    assert_eq!(meta.view().epochs_in_use(), Ok(vec![(Epoch(2), 1)]));

    assert_eq!(meta.run(placed(asset, 1, 3)), Response::Done);
    assert_eq!((meta.asset(asset).placement_epoch, counted(&meta, asset)), (Epoch(3), (0, 0, 0)));
    assert_eq!(meta.view().misplaced_replicas(asset, None, 9), Ok(vec![]), "none counts any more");
    assert_eq!(meta.view().epochs_in_use(), Ok(vec![(Epoch(3), 1)]));
    assert_eq!(meta.view().layout(Epoch(2)), Ok(None), "nobody needs it");
    meta.housekeep(1);
    assert_eq!(rows(&meta), 0);
    let before = meta.tables.clone();
    assert_eq!(meta.run(placed(asset, 1, 3)), Response::Done, "a repeat");
    assert_eq!(meta.tables, before);
    let kinds: Vec<_> =
        meta.view().events(0, 100).expect("readable").into_iter().map(|event| event.kind).collect();
    assert_eq!(
        kinds.iter().filter(|kind| **kind == EventKind::AssetFullyPlaced { asset }).count(),
        1
    );

    let other = meta.open(begin(2));
    assert_eq!(meta.run(placed(asset, 1, 5)), Response::Done);
    meta.set_layout(&[2, 3, 5]);
    assert_eq!(meta.run(placed(asset, 1, 6)), Response::Done);
    assert_eq!(
        code(&meta.run(placed(asset, 1, 5))),
        Some(ErrorCode::Conflict),
        "older, though {other} needs it"
    );
    meta.run(Command::VideoPurge { video: video_id(1) });
    assert_eq!(code(&meta.run(placed(asset, 1, 6))), Some(ErrorCode::Conflict), "it is dead");
}

#[test]
fn asset_shrinks_only_after_operator_removed_nodes() {
    let mut meta = TestMeta::of(3);
    let asset = meta.upload(1, 1);
    meta.set_layout(&[1, 2]);
    assert_eq!(code(&meta.run(placed(asset, 1, 3))), Some(ErrorCode::Conflict), "n3 may come back");

    let leaving = |ids: &[u64], desired_state| {
        let mut next = layout(Epoch(4), &[NodeId(1), NodeId(2)], SLOTS);
        let node =
            |&id: &u64| LayoutNode { id: NodeId(id), desired_state, ..next.nodes[0].clone() };
        let more: Vec<_> = ids.iter().map(node).collect();
        next.nodes.extend(more);
        next
    };

    let mut unnamed = meta.clone();
    unnamed.run(Command::LayoutSet { layout: leaving(&[3], DesiredState::In) });
    assert_eq!(
        code(&unnamed.run(placed(asset, 1, 4))),
        Some(ErrorCode::Conflict),
        "it has no slot, but no operator drained it"
    );

    meta.run(Command::LayoutSet { layout: leaving(&[3], DesiredState::Out) });
    assert_eq!(meta.run(placed(asset, 1, 4)), Response::Done);

    meta.set_layout(&[1, 2]);
    assert_eq!(meta.run(placed(asset, 1, 5)), Response::Done, "as many as before");
    assert_eq!(meta.run(removal(3)), Response::Done);
}

#[test]
fn erasure_coded_asset_keeps_enough_members_to_read() {
    let mut meta = TestMeta::of(5);
    let asset = meta.upload(1, 1);
    let term = LeaderTerm::new(0, NodeId(0));
    let epoch = meta.view().current_epoch().expect("readable").expect("there is one");

    // The asset is marked as erasure-coded directly in the table.
    let mut coded = meta.asset(asset);
    coded.scheme = Scheme::ERASURE_CODED;
    meta.change(|txn| txn.put::<Assets>(&asset, &coded));

    let mut next = layout(epoch.next(), &[NodeId(1), NodeId(2)], SLOTS);
    let node = |id| LayoutNode {
        id: NodeId(id),
        desired_state: DesiredState::Out,
        ..next.nodes[0].clone()
    };
    let leaving: Vec<_> = [3, 4, 5].map(node).into();
    next.nodes.extend(leaving);
    assert_eq!(meta.run(Command::LayoutSet { layout: next }), Response::Done);

    let placed =
        Command::AssetPlaced { asset, version: FIRST, epoch: epoch.next(), term, pieces_added: 0 };
    assert_eq!(
        code(&meta.run(placed)),
        Some(ErrorCode::Conflict),
        "even if an operator drained the others"
    );
}

#[test]
fn epoch_with_a_removed_node_cannot_place_assets() {
    let mut meta = TestMeta::of(4);
    meta.set_layout(&[1, 2, 3]);
    let asset = meta.upload(1, 1);
    meta.set_layout(&[1, 2, 4]);
    meta.set_layout(&[1, 2, 3]);
    // a node of a newer epoch may be a handoff node of the asset
    assert_eq!(code(&meta.run(removal(4))), Some(ErrorCode::Conflict));
    let lost = Command::NodeRemove { node: NodeId(4), layout: None, lost: true, job: None };
    assert_eq!(meta.run(lost), Response::Done);
    assert_eq!(code(&meta.run(placed(asset, 1, 4))), Some(ErrorCode::Conflict));
    let version = Command::VersionBegin {
        asset,
        scheme: Scheme::Replicate(2),
        epoch: Epoch(4),
        term: LeaderTerm::new(0, NodeId(0)),
    };
    assert_eq!(code(&meta.run(version)), Some(ErrorCode::Conflict));
    assert_eq!(meta.run(placed(asset, 1, 5)), Response::Done);
}

#[test]
fn damage_is_recorded_once_and_cleared() {
    let mut meta = TestMeta::new();
    let asset = meta.upload(1, 1);
    let damaged = |version, damaged| Command::AssetDamaged {
        asset,
        version,
        damaged,
        term: LeaderTerm::new(0, NodeId(0)),
    };
    assert_eq!(code(&meta.run(damaged(Version(2), true))), Some(ErrorCode::Conflict));
    for damaged_now in [true, true, false] {
        assert_eq!(meta.run(damaged(FIRST, damaged_now)), Response::Done);
        assert_eq!(meta.asset(asset).damaged, damaged_now);
    }
    let events = meta.view().events(0, 100).expect("readable");
    let recorded =
        events.iter().filter(|event| matches!(event.kind, EventKind::AssetDamaged { .. })).count();
    assert_eq!(recorded, 2);
}

#[test]
fn redundancy_is_set_through_any_video_of_the_asset() {
    let mut meta = TestMeta::new();
    let asset = meta.upload(1, 1);
    let set = |redundancy| Command::RedundancySet { video: video_id(1), redundancy };
    assert_eq!(meta.run(set(Redundancy::Replicate(2))), Response::Done);
    assert_eq!(meta.asset(asset).redundancy, Redundancy::Replicate(2));
    assert_eq!(meta.asset(asset).scheme, Scheme::Replicate(3), "a new version changes the scheme");
    assert_eq!(code(&meta.run(set(Redundancy::Replicate(6)))), Some(ErrorCode::Invalid));
    let unknown = Command::RedundancySet { video: video_id(2), redundancy: Redundancy::Auto };
    assert_eq!(code(&meta.run(unknown)), Some(ErrorCode::NotFound));

    let before = meta.view().video(video_id(1)).expect("readable").expect("known");
    let command = Command::ViewsAdd { counts: [(video_id(1), 2), (video_id(2), 9)].into() };
    meta.apply_entry(crate::meta::CommandEntry { wall_ms: 77_000, client: None, command });
    let after = meta.view().video(video_id(1)).expect("readable").expect("known");
    assert_eq!(after, VideoRecord { views: 2, viewed_ms: Some(77_000), ..before });
    let many = (0..=1_000u32).map(|n| (VideoId(Uuid::from_u128(n.into())), 1)).collect();
    assert_eq!(code(&meta.run(Command::ViewsAdd { counts: many })), Some(ErrorCode::Invalid));
    meta.run(Command::VideoTrash { video: video_id(1) });
    assert_eq!(code(&meta.run(set(Redundancy::Auto))), Some(ErrorCode::Conflict), "in the trash");
}
