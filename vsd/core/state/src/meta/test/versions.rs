//! Replacement of the current version, by example.

use vs_core::{
    error::ErrorCode,
    id::{AssetId, Ballot, Epoch, NodeId, Version},
    layout::Scheme,
    manifest::{ORIGINAL_TRACK, Part, Track},
};

use crate::{
    meta::{
        Command,
        table::{AssetRecord, EventKind, LeaderTerm, Response, parts::Parts},
        table_def::page,
    },
    testing::{
        TestMeta, begin, code, coded, content_hash, part, removal, rewritten, track_of, video_id,
    },
};

fn begin_version(asset: AssetId, scheme: Scheme, epoch: u64) -> Command {
    Command::VersionBegin {
        asset,
        scheme,
        epoch: Epoch(epoch),
        term: LeaderTerm::new(0, NodeId(0)),
    }
}

fn commit_version(asset: AssetId, version: u64, tracks: Vec<Track>) -> Command {
    Command::VersionCommit {
        asset,
        version: Version(version),
        tracks,
        term: LeaderTerm::new(0, NodeId(0)),
    }
}

fn abort_version(asset: AssetId, version: u64) -> Command {
    Command::VersionAbort { asset, version: Version(version), term: LeaderTerm::new(0, NodeId(0)) }
}

/// Begins a version and stores its parts; answers the tracks to commit it with.
fn write_version(
    meta: &mut TestMeta,
    asset: AssetId,
    scheme: Scheme,
    epoch: u64,
) -> (Version, Vec<Track>) {
    let begun = meta.run(begin_version(asset, scheme, epoch));
    let Response::Pending { version, ballot, .. } = begun else { panic!("{begun:?}") };
    let (parts, tracks) = rewritten(meta.view(), &meta.asset(asset), scheme);
    for part in parts {
        let part = part.encode().0;
        let answer = meta.run(Command::PartPut { asset, version, ballot, part });
        assert!(matches!(answer, Response::Part { .. }), "{answer:?}");
    }
    (version, tracks)
}

fn parts(meta: &TestMeta, asset: AssetId) -> Vec<Version> {
    let all = page::<Parts>(&meta.tables, &[0x21], None, 1_000).expect("readable");
    all.into_iter().filter(|(id, _)| id.0 == asset).map(|(id, _)| id.1).collect()
}

#[test]
fn version_commit_is_atomic() {
    let mut meta = TestMeta::of(5);
    let asset = meta.upload(1, 1);
    meta.set_layout(&[5, 4, 3, 2, 1]);
    let old = meta.asset(asset);
    assert!(old.has_misplaced_replicas());
    let (version, tracks) = write_version(&mut meta, asset, Scheme::ERASURE_CODED, 3);
    assert_eq!(version, Version(2));
    assert_eq!(meta.asset(asset).tracks, old.tracks, "the current one is read until then");
    assert_eq!(meta.view().epochs_in_use(), Ok(vec![(Epoch(2), 1), (Epoch(3), 1)]));
    meta.housekeep(1);
    assert_eq!(parts(&meta, asset).len(), 6, "housekeeping leaves both");

    assert_eq!(meta.run(commit_version(asset, 2, tracks.clone())), Response::Done);
    let new = meta.asset(asset);
    assert_eq!(
        (new.version, new.scheme, new.placement_epoch, new.pending),
        (Version(2), Scheme::ERASURE_CODED, Epoch(3), None)
    );
    assert!(!new.has_misplaced_replicas() && new.tracks == tracks);
    assert!(new.tracks.iter().all(|track| track.parity_bytes > 0));
    assert_eq!(meta.view().epochs_in_use(), Ok(vec![(Epoch(3), 1)]));
    assert_eq!(meta.view().layout(Epoch(2)), Ok(None));
    let before = meta.tables.clone();
    assert_eq!(meta.run(commit_version(asset, 2, tracks)), Response::Done, "a retry");
    assert_eq!(meta.tables, before);
    meta.housekeep(1);
    assert_eq!(parts(&meta, asset), [Version(2); 3]);
    let events = meta.view().events(0, 100).expect("readable");
    assert!(events.iter().any(
        |event| event.kind == EventKind::SchemeChanged { asset, scheme: Scheme::ERASURE_CODED }
    ));
}

#[test]
fn version_begin_needs_a_finished_asset() {
    let mut meta = TestMeta::of(5);
    meta.set_layout(&[1, 2, 3, 4]);
    meta.set_layout(&[1, 2]);
    meta.set_layout(&[1, 2, 3, 4, 5]);

    let asset = meta.open(begin(1));
    assert_eq!(
        code(&meta.run(begin_version(asset, Scheme::ERASURE_CODED, 5))),
        Some(ErrorCode::Conflict),
        "open"
    );

    meta.store_original(1, asset, Ballot(1), 1);
    assert_eq!(
        code(&meta.run(begin_version(asset, Scheme::ERASURE_CODED, 5))),
        Some(ErrorCode::Conflict),
        "processing"
    );

    meta.commit(1, asset, Ballot(1), 1);
    meta.set_layout(&[1, 2, 3, 4]);
    meta.set_layout(&[1, 2]);
    for (scheme, epoch, expected) in [
        (Scheme::ERASURE_CODED, 4, ErrorCode::Conflict),
        (Scheme::ERASURE_CODED, 6, ErrorCode::Conflict),
        (Scheme::ERASURE_CODED, 9, ErrorCode::Conflict),
        (Scheme::Replicate(3), 7, ErrorCode::Conflict),
        (Scheme::Replicate(0), 5, ErrorCode::Invalid),
        (Scheme::Replicate(6), 5, ErrorCode::Invalid),
        (Scheme::Erasure { data: 4, parity: 1 }, 5, ErrorCode::Invalid),
    ] {
        let answer = meta.run(begin_version(asset, scheme, epoch));
        assert_eq!(code(&answer), Some(expected), "{scheme} {epoch}");
    }

    let begun = Response::Pending {
        asset,
        version: Version(2),
        ballot: Ballot(1),
        scheme: Scheme::Replicate(2),
        epoch: Epoch(7),
    };
    assert_eq!(meta.run(begin_version(asset, Scheme::Replicate(2), 7)), begun);

    assert_eq!(
        code(&meta.run(begin_version(asset, Scheme::Replicate(2), 7))),
        Some(ErrorCode::Conflict),
        "pending"
    );
    let placed = Command::AssetPlaced {
        asset,
        version: Version(1),
        epoch: Epoch(5),
        term: LeaderTerm::new(0, NodeId(0)),
        pieces_added: 0,
    };
    assert_eq!(code(&meta.run(placed)), Some(ErrorCode::Conflict), "pending");
    let remove = removal(1);
    assert_eq!(code(&meta.run(remove)), Some(ErrorCode::Conflict));
}

#[test]
fn version_with_other_or_incomplete_content_is_rejected() {
    let mut meta = TestMeta::of(5);
    let asset = meta.upload(1, 1);
    let (_, tracks) = write_version(&mut meta, asset, Scheme::ERASURE_CODED, 2);
    let changed = |change: &dyn Fn(&mut Vec<Track>)| {
        let mut tracks = tracks.clone();
        change(&mut tracks);
        tracks
    };
    let before = meta.tables.clone();
    for (why, tracks) in [
        ("a track less", changed(&|tracks| drop(tracks.pop()))),
        ("another order", changed(&|tracks| tracks.reverse())),
        ("other bytes", changed(&|tracks| tracks[0].sha256 = content_hash(9))),
        ("another init", changed(&|tracks| tracks[1].init = vec![1])),
        ("another codec", changed(&|tracks| tracks[1].codec = "vp9".to_owned())),
        ("parity not counted", changed(&|tracks| tracks[1].parity_bytes = 0)),
        ("never granted", changed(&|tracks| tracks[1].ballot = Ballot(2))),
        ("a part less", changed(&|tracks| tracks[0].parts.truncate(1))),
        ("the parts of the other version", meta.asset(asset).tracks),
    ] {
        assert!(code(&meta.run(commit_version(asset, 2, tracks))).is_some(), "{why}");
    }
    assert_eq!(
        code(&meta.run(commit_version(asset, 3, tracks.clone()))),
        Some(ErrorCode::Conflict),
        "not pending"
    );
    assert_eq!(meta.tables, before);

    // other chunks that add up alike, under the number that a new part would have
    let other = coded(Part { misplaced: vec![], ..part("v0", 0, 2) }, Scheme::ERASURE_CODED, 0);
    meta.run(abort_version(asset, 2));
    meta.run(begin_version(asset, Scheme::ERASURE_CODED, 2));
    let write = |part: &Part| Command::PartPut {
        asset,
        version: Version(3),
        ballot: Ballot(1),
        part: part.encode().0,
    };
    let misplaced = Part { misplaced: part("v0", 0, 2).misplaced, ..other.clone() };
    assert_eq!(
        code(&meta.run(write(&misplaced))),
        Some(ErrorCode::Invalid),
        "every member is where it belongs"
    );
    let old =
        Command::PartPut { asset, version: Version(2), ballot: Ballot(1), part: other.encode().0 };
    assert_eq!(code(&meta.run(old)), Some(ErrorCode::Conflict), "aborted");
    let (parts, _) = rewritten(meta.view(), &meta.asset(asset), Scheme::ERASURE_CODED);
    for part in parts.iter().filter(|part| part.track == ORIGINAL_TRACK).chain([&other]) {
        assert!(matches!(meta.run(write(part)), Response::Part { .. }));
    }
    let forged = changed(&|tracks| {
        tracks[1].parts = track_of("v0", Ballot(1), std::slice::from_ref(&other), 1).parts
    });
    assert_eq!(
        code(&meta.run(commit_version(asset, 3, forged))),
        Some(ErrorCode::Conflict),
        "it plays something else"
    );
}

#[test]
fn aborted_version_is_cleaned_up_and_its_number_not_reused() {
    let mut meta = TestMeta::of(5);
    let asset = meta.upload(1, 1);
    meta.set_layout(&[5, 4, 3, 2, 1]);
    let old = meta.asset(asset);
    write_version(&mut meta, asset, Scheme::ERASURE_CODED, 3);
    for wrong in [1, 3] {
        assert_eq!(code(&meta.run(abort_version(asset, wrong))), Some(ErrorCode::Conflict));
    }
    assert_eq!(meta.run(abort_version(asset, 2)), Response::Done);
    assert_eq!(meta.run(abort_version(asset, 2)), Response::Done, "a retry");
    meta.housekeep(1);
    assert_eq!(parts(&meta, asset), [Version(1); 3]);
    assert_eq!(meta.asset(asset), AssetRecord { highest_version: Version(2), ..old });
    assert_eq!(meta.view().epochs_in_use(), Ok(vec![(Epoch(2), 1)]));
    let (version, _) = write_version(&mut meta, asset, Scheme::ERASURE_CODED, 3);
    assert_eq!(version, Version(3));

    meta.run(Command::VideoPurge { video: video_id(1) });
    assert_eq!(
        meta.view().epochs_in_use(),
        Ok(vec![]),
        "neither a dead asset nor its pending version needs an epoch"
    );
    assert_eq!(code(&meta.run(abort_version(asset, 3))), Some(ErrorCode::Conflict));
    meta.housekeep(1);
    assert_eq!(parts(&meta, asset), []);
}
