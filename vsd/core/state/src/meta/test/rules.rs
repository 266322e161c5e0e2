//! Uploads, videos, client sessions, directories and settings, by example.

use std::collections::{BTreeMap, BTreeSet};

use uuid::Uuid;
use vs_core::{
    error::ErrorCode,
    hash::Hash,
    id::{AssetId, Ballot, ClusterId, DirId, Epoch, NodeId, Version},
    layout::Scheme,
    manifest::{ORIGINAL_TRACK, Track},
};

use crate::{
    meta::{
        Command, CommandEntry, MemKvStore, SettingValue, UploadBegin, VideoMatch,
        table::{
            AssetIdState, ClientId, DirSpec, DirState, EVENTS_MAX, EventKind, IngestStatus,
            LeaderTerm, NodeRecord, OnDuplicate, Reason, Redundancy, Rejection, Response,
            SettingName, SourceInfo, TrackOptions, UploadEnd, UploadPhase, VideoRecord,
            assets::Assets, nodes,
        },
    },
    testing::{
        TestMeta, begin, bootstrap, code, commit, content_hash, original_stored, part, put, track,
        upload_id, video_id,
    },
};

fn status(meta: &TestMeta, asset: AssetId) -> IngestStatus {
    meta.view().asset(asset).expect("readable").expect("known").status
}

fn fate(meta: &TestMeta, asset: AssetId) -> AssetIdState {
    meta.view().asset_id_state(asset).expect("readable")
}

fn video(meta: &TestMeta, n: u8) -> Option<VideoRecord> {
    meta.view().video(video_id(n)).expect("readable")
}

fn phase(meta: &TestMeta, n: u8) -> UploadPhase {
    meta.view().upload(upload_id(n)).expect("readable").expect("known").phase
}

#[test]
fn commands_need_bootstrap_and_bootstrap_is_idempotent() {
    let mut meta = TestMeta::default();
    assert_eq!(
        code(&meta.run(Command::Tick { term: LeaderTerm::new(1, NodeId(0)), elapsed_ms: 1 })),
        Some(ErrorCode::Conflict)
    );
    assert_eq!(meta.tables, MemKvStore::default());
    let first = meta.run(bootstrap());
    assert_eq!(meta.run(bootstrap()), first);
    let Command::Bootstrap { node, dirs, .. } = bootstrap() else { unreachable!() };
    let other = Command::Bootstrap { cluster: ClusterId::from_random([8; 16]), node, dirs };
    assert_eq!(code(&meta.run(other)), Some(ErrorCode::Conflict));
    let view = meta.view();
    assert_eq!(view.current_epoch(), Ok(Some(Epoch(1))));
    let layouts = view.layouts_since(Epoch(1), 9).expect("readable");
    assert_eq!(
        layouts.first().map(|layout| layout.nodes_for(&Hash::of(b"x"), 3)),
        Some(vec![NodeId(1)])
    );
    assert_eq!(layouts.len(), 1);
}

#[test]
fn video_is_listed_with_original_and_ready_with_tracks() {
    let mut meta = TestMeta::new();
    let asset = meta.open(begin(1));
    assert_eq!(meta.open(begin(1)), asset, "the same upload begun again is the same upload");
    assert_eq!(fate(&meta, asset), AssetIdState::Open);
    assert_eq!(video(&meta, 1), None);

    meta.store_original(1, asset, Ballot(1), 1);
    assert_eq!(
        (fate(&meta, asset), status(&meta, asset)),
        (AssetIdState::Live, IngestStatus::Processing)
    );

    let listed = meta.commit(1, asset, Ballot(1), 1);
    assert_eq!(listed, Response::Listed { video: video_id(1), asset });
    assert_eq!(status(&meta, asset), IngestStatus::Ready);
    assert_eq!(
        meta.run(commit(1, vec![track("v0", Ballot(1), 1, 1)], Ballot(1))),
        listed,
        "a retry is answered alike"
    );

    let head = meta.view().head(asset).expect("readable").expect("live");
    assert_eq!((head.scheme, head.placement_epoch), (Scheme::Replicate(3), Epoch(1)));
    assert_eq!(
        head.tracks.iter().map(|track| track.name.as_str()).collect::<Vec<_>>(),
        [ORIGINAL_TRACK, "v0"]
    );
    assert_eq!(phase(&meta, 1), UploadPhase::Ended(UploadEnd::Ready));
}

#[test]
fn tracks_not_matching_their_parts_are_rejected() {
    let mut meta = TestMeta::new();
    let asset = meta.open(begin(1));
    meta.store_original(1, asset, Ballot(1), 1);
    meta.run(put(asset, Ballot(1), &part("v0", 0, 1)));

    let good = track("v0", Ballot(1), 1, 1);
    let missing_part = track("v0", Ballot(1), 2, 1);
    let other_part = track("v0", Ballot(1), 1, 2);
    let wrong_bytes = Track { bytes: 11, ..good.clone() };
    let wrong_chunks = Track { chunks: 2, ..good.clone() };
    let own_ballot = Track { ballot: Ballot(2), ..good.clone() };
    let bad_name = Track { name: "v 0".to_owned(), ..good.clone() };

    for bad in [missing_part, other_part, wrong_bytes, wrong_chunks, own_ballot, bad_name] {
        assert!(code(&meta.run(commit(1, vec![bad.clone()], Ballot(1)))).is_some(), "{bad:?}");
    }
    assert!(
        code(&meta.run(commit(1, vec![], Ballot(1)))).is_some(),
        "neither tracks nor a failure"
    );
    assert!(
        code(&meta.run(commit(1, vec![good.clone(), good.clone()], Ballot(1)))).is_some(),
        "one name twice"
    );
    assert_eq!(status(&meta, asset), IngestStatus::Processing);

    assert_eq!(code(&meta.run(commit(1, vec![good], Ballot(1)))), None);
}

#[test]
fn a_part_is_written_once() {
    let mut meta = TestMeta::new();
    let asset = meta.open(begin(1));
    let first = meta.run(put(asset, Ballot(1), &part("v0", 0, 1)));
    assert!(matches!(first, Response::Part { .. }));
    assert_eq!(meta.run(put(asset, Ballot(1), &part("v0", 0, 1))), first);
    assert_eq!(
        code(&meta.run(put(asset, Ballot(1), &part("v0", 0, 2)))),
        Some(ErrorCode::Conflict)
    );
    let garbage =
        Command::PartPut { asset, version: Version(1), ballot: Ballot(1), part: vec![1, 2, 3] };
    assert_eq!(code(&meta.run(garbage)), Some(ErrorCode::Invalid));
    assert_eq!(
        meta.view().misplaced_replicas(asset, None, 9).map(|misplaced| misplaced.len()),
        Ok(1)
    );
    meta.run(Command::UploadAbort { upload: upload_id(1) });
    assert_eq!(
        code(&meta.run(put(asset, Ballot(1), &part("v0", 1, 1)))),
        Some(ErrorCode::Conflict)
    );
}

#[test]
fn replaced_writer_is_fenced() {
    let mut meta = TestMeta::new();
    let asset = meta.open(begin(1));
    meta.store_original(1, asset, Ballot(1), 1);
    meta.run(put(asset, Ballot(1), &part("v0", 0, 1)));

    let taken = meta.run(Command::UploadTakeOver { upload: upload_id(1), node: NodeId(1) });
    assert!(matches!(taken, Response::Opened { ballot: Ballot(2), .. }), "{taken:?}");

    let before = meta.tables.clone();
    let old = Ballot(1);
    for command in [
        put(asset, old, &part("v0", 1, 1)),
        commit(1, vec![track("v0", old, 1, 1)], old),
        Command::LeaseRenew { upload: upload_id(1), ballot: old },
        Command::UploadFail {
            upload: upload_id(1),
            ballot: old,
            code: "VS-E0102".to_owned(),
            reason: String::new(),
        },
    ] {
        assert_eq!(code(&meta.run(command.clone())), Some(ErrorCode::Fenced), "{command:?}");
    }
    assert_eq!(
        code(&meta.run(put(asset, Ballot(3), &part("v0", 1, 1)))),
        Some(ErrorCode::Invalid),
        "never granted"
    );
    assert_eq!(meta.tables, before);

    let earlier_parts = commit(1, vec![track("v0", old, 1, 1)], Ballot(2));
    assert_eq!(
        code(&meta.run(earlier_parts)),
        None,
        "the new writer may name parts of an earlier one"
    );
}

#[test]
fn upload_takeover_needs_stored_original_and_expired_lease() {
    let mut meta = TestMeta::new();
    let mut two = NodeRecord { id: NodeId(2), ..node(&meta) };
    two.spec.addr = "127.0.0.1:7401".to_owned();
    meta.change(|txn| txn.put::<nodes::Nodes>(&NodeId(2), &two));
    let asset = meta.open(begin(1));
    let take = Command::UploadTakeOver { upload: upload_id(1), node: NodeId(2) };
    assert_eq!(code(&meta.run(take.clone())), Some(ErrorCode::Conflict));
    meta.store_original(1, asset, Ballot(1), 1);
    assert_eq!(code(&meta.run(take.clone())), Some(ErrorCode::Busy));
    meta.advance_ms(SettingName::UploadLease.default_value());
    assert!(matches!(meta.run(take), Response::Opened { node: NodeId(2), ballot: Ballot(2), .. }));
}

fn node(meta: &TestMeta) -> NodeRecord {
    meta.view().node(NodeId(1)).expect("readable").expect("known")
}

#[test]
fn a_stored_original_survives_abort_and_expiry_and_can_be_committed_without_tracks() {
    let mut meta = TestMeta::new();
    let asset = meta.open(begin(1));
    meta.store_original(1, asset, Ballot(1), 1);
    assert_eq!(
        code(&meta.run(Command::UploadAbort { upload: upload_id(1) })),
        Some(ErrorCode::Conflict)
    );
    meta.advance_ms(2 * SettingName::UploadExpiry.default_value());
    meta.housekeep(3);
    assert_eq!(fate(&meta, asset), AssetIdState::Live);
    let failure = Command::Commit {
        upload: upload_id(1),
        ballot: Ballot(1),
        tracks: vec![],
        source: None,
        failure: Some("no keyframe".to_owned()),
        cause: None,
        sidecars: Vec::new(),
    };
    assert_eq!(meta.run(failure), Response::Listed { video: video_id(1), asset });
    assert_eq!(
        status(&meta, asset),
        IngestStatus::Failed { reason: "no keyframe".to_owned(), cause: None }
    );
    assert_eq!(meta.view().head(asset).expect("readable").expect("live").tracks.len(), 1);
}

#[test]
fn failed_upload_leaves_only_its_reason() {
    let mut meta = TestMeta::new();
    let failed = meta.open(begin(1));
    meta.run(put(failed, Ballot(1), &part(ORIGINAL_TRACK, 0, 1)));
    let fail = Command::UploadFail {
        upload: upload_id(1),
        ballot: Ballot(1),
        code: ErrorCode::MediaRejected.name().to_owned(),
        reason: "not a video".to_owned(),
    };
    assert_eq!([meta.run(fail.clone()), meta.run(fail)], [Response::Done, Response::Done]);
    assert_eq!(fate(&meta, failed), AssetIdState::Dead);
    let again = meta.run(Command::UploadBegin(Box::new(begin(1))));
    assert_eq!(
        again,
        Response::UploadFailed(Rejection::new(
            ErrorCode::MediaRejected,
            Reason::Text("not a video".to_owned())
        ))
    );

    let silent = meta.open(begin(2));
    meta.housekeep(100);
    assert_eq!(meta.view().part(failed, Version(1), Ballot(1), ORIGINAL_TRACK, 0), Ok(None));
    assert_eq!((meta.view().asset(failed), fate(&meta, failed)), (Ok(None), AssetIdState::Dead));
    meta.advance_ms(SettingName::UploadExpiry.default_value() / 2);
    meta.run(Command::LeaseRenew { upload: upload_id(2), ballot: Ballot(1) });
    meta.advance_ms(SettingName::UploadExpiry.default_value() - 1);
    meta.housekeep(100);
    assert_eq!(fate(&meta, silent), AssetIdState::Open, "a renewed lease keeps it open");
    assert_eq!(meta.view().upload(upload_id(1)), Ok(None), "removed");
    meta.advance_ms(1);
    meta.housekeep(100);
    assert_eq!(phase(&meta, 2), UploadPhase::Ended(UploadEnd::Expired));
    assert_eq!(fate(&meta, silent), AssetIdState::Dead);
    assert_eq!(fate(&meta, AssetId(99)), AssetIdState::Unallocated);
}

#[test]
fn duplicate_upload_returns_the_existing_video() {
    let mut meta = TestMeta::new();
    let first = meta.upload(1, 1);
    let same = Response::Duplicate { video: video_id(1), asset: first, restored: false };
    let second = meta.open(begin(2));
    assert_eq!(meta.store_original(2, second, Ballot(1), 1), same);
    assert_eq!(
        (fate(&meta, second), phase(&meta, 2)),
        (AssetIdState::Dead, UploadPhase::Ended(UploadEnd::Duplicate { restored: false }))
    );
    let offered = UploadBegin { offered_sha256: Some(content_hash(1)), ..begin(3) };
    assert_eq!(meta.run(Command::UploadBegin(Box::new(offered.clone()))), same, "answered at once");
    assert_eq!(meta.run(Command::UploadBegin(Box::new(offered))), same, "and again");
    let mut shaped = begin(4);
    shaped.options.renditions = vec!["720p".to_owned()];
    let other = meta.open(shaped);
    assert_eq!(
        meta.store_original(4, other, Ballot(1), 1),
        Response::Listed { video: video_id(4), asset: other },
        "other options, other asset"
    );
    let wrong = UploadBegin { offered_sha256: Some(content_hash(9)), ..begin(5) };
    assert!(matches!(meta.run(Command::UploadBegin(Box::new(wrong))), Response::Opened { .. }));
}

#[test]
fn concurrent_duplicate_uploads_become_one_video() {
    let mut meta = TestMeta::new();
    let a = meta.open(begin(1));
    let b = meta.open(begin(2));

    for n in 1..=2 {
        let received = Command::UploadReceived {
            upload: upload_id(n),
            ballot: Ballot(1),
            sha256: content_hash(1),
            bytes: 20,
        };
        assert_eq!(meta.run(received), Response::Done);
    }
    for asset in [a, b] {
        for no in 0..2 {
            meta.run(put(asset, Ballot(1), &part(ORIGINAL_TRACK, no, 1)));
        }
    }

    assert_eq!(
        meta.run(original_stored(1, Ballot(1), 1)),
        Response::Listed { video: video_id(1), asset: a }
    );

    let lost = Response::Duplicate { video: video_id(1), asset: a, restored: false };
    assert_eq!(
        [meta.run(original_stored(2, Ballot(1), 1)), meta.run(original_stored(2, Ballot(1), 1))],
        [lost.clone(), lost]
    );
    assert_eq!((fate(&meta, b), video(&meta, 2)), (AssetIdState::Dead, None));
}

#[test]
fn duplicate_upload_restores_a_trashed_video() {
    let mut meta = TestMeta::new();
    let first = meta.upload(1, 1);
    meta.run(Command::VideoTrash { video: video_id(1) });
    let second = meta.open(begin(2));
    let restored = Response::Duplicate { video: video_id(1), asset: first, restored: true };
    assert_eq!(meta.store_original(2, second, Ballot(1), 1), restored);
    assert!(video(&meta, 1).is_some_and(|video| video.trashed.is_none()));
    meta.run(Command::VideoPurge { video: video_id(1) });
    assert_eq!(fate(&meta, first), AssetIdState::Dead);
    assert!(meta.upload(3, 1) > second);
}

#[test]
fn on_duplicate_new_and_error() {
    let mut meta = TestMeta::new();
    let first = meta.upload(1, 1);
    let second = meta.open(UploadBegin { on_duplicate: OnDuplicate::New, ..begin(2) });
    let answer = meta.store_original(2, second, Ballot(1), 1);
    assert_eq!(answer, Response::Duplicate { video: video_id(2), asset: first, restored: false });
    assert_eq!(
        (fate(&meta, second), video(&meta, 2).map(|video| video.asset)),
        (AssetIdState::Dead, Some(first))
    );

    let third = meta.open(UploadBegin { on_duplicate: OnDuplicate::Error, ..begin(3) });
    let answer = meta.store_original(3, third, Ballot(1), 1);
    assert_eq!(
        (code(&answer), fate(&meta, third)),
        (Some(ErrorCode::Conflict), AssetIdState::Dead)
    );
    assert!(matches!(phase(&meta, 3), UploadPhase::Ended(UploadEnd::Failed { .. })));

    meta.run(Command::VideoPurge { video: video_id(1) });
    assert_eq!(fate(&meta, first), AssetIdState::Live, "another video shows it");
    meta.run(Command::VideoPurge { video: video_id(2) });
    assert_eq!(fate(&meta, first), AssetIdState::Dead);
}

#[test]
fn duplicate_upload_replaces_a_damaged_asset() {
    let mut meta = TestMeta::new();
    let first = meta.upload(1, 1);
    let mut record = meta.view().asset(first).expect("readable").expect("known");
    record.damaged = true;
    meta.change(|txn| txn.put::<Assets>(&first, &record));
    meta.run(Command::VideoTrash { video: video_id(1) });

    let second = meta.open(begin(2));
    let answer = meta.store_original(2, second, Ballot(1), 1);
    assert_eq!(answer, Response::Listed { video: video_id(1), asset: second });
    assert_eq!((fate(&meta, first), fate(&meta, second)), (AssetIdState::Dead, AssetIdState::Live));
    let video = video(&meta, 1).expect("listed");
    assert_eq!((video.asset, video.trashed), (second, None));
    assert_eq!(meta.commit(2, second, Ballot(1), 1), answer);
    meta.housekeep(2);
    assert_eq!(status(&meta, second), IngestStatus::Ready);
}

#[test]
fn upload_without_original_is_listed_with_its_tracks() {
    let mut meta = TestMeta::new();
    let options = TrackOptions { renditions: vec![], keep_original: false, is_pack: false };
    let asset = meta.open(UploadBegin { options, ..begin(1) });

    let received = Command::UploadReceived {
        upload: upload_id(1),
        ballot: Ballot(1),
        sha256: content_hash(1),
        bytes: 20,
    };
    assert_eq!([meta.run(received.clone()), meta.run(received)], [Response::Done, Response::Done]);

    assert_eq!(code(&meta.run(original_stored(1, Ballot(1), 1))), Some(ErrorCode::Conflict));
    meta.run(put(asset, Ballot(1), &part("v0", 0, 1)));
    assert_eq!(
        code(&meta.run(commit(1, vec![track("v0", Ballot(1), 1, 1)], Ballot(1)))),
        Some(ErrorCode::Conflict)
    );

    let nothing = Command::Commit {
        upload: upload_id(1),
        ballot: Ballot(1),
        tracks: vec![],
        source: Some(SourceInfo::default()),
        failure: Some("no".to_owned()),
        cause: None,
        sidecars: Vec::new(),
    };
    assert_eq!(code(&meta.run(nothing)), Some(ErrorCode::Conflict), "nothing would be stored");

    let whole = Command::Commit {
        upload: upload_id(1),
        ballot: Ballot(1),
        tracks: vec![track("v0", Ballot(1), 1, 1)],
        source: Some(SourceInfo::default()),
        failure: None,
        cause: None,
        sidecars: Vec::new(),
    };
    assert_eq!(meta.run(whole), Response::Listed { video: video_id(1), asset });
    assert_eq!(
        (fate(&meta, asset), status(&meta, asset)),
        (AssetIdState::Live, IngestStatus::Ready)
    );
}

#[test]
fn parts_of_losing_ballots_are_cleaned_up() {
    let mut meta = TestMeta::new();
    let asset = meta.open(begin(1));
    meta.store_original(1, asset, Ballot(1), 1);
    meta.run(put(asset, Ballot(1), &part("v0", 0, 9)));
    meta.run(Command::UploadTakeOver { upload: upload_id(1), node: NodeId(1) });
    meta.commit(1, asset, Ballot(2), 1);
    meta.housekeep(1);
    let has = |ballot, name, no| {
        meta.view().part(asset, Version(1), Ballot(ballot), name, no).expect("readable").is_some()
    };
    assert!(has(1, ORIGINAL_TRACK, 0) && has(1, ORIGINAL_TRACK, 1) && has(2, "v0", 0));
    assert!(!has(1, "v0", 0));
}

#[test]
fn trashed_video_expires_after_trash_keep() {
    let mut meta = TestMeta::new();
    let asset = meta.upload(1, 1);
    meta.upload(2, 2);

    let trash = Command::VideoTrash { video: video_id(1) };
    assert_eq!(
        meta.run(trash.clone()),
        Response::Video { video: video_id(1), revision: 2, changed: true }
    );
    assert_eq!(
        meta.run(trash.clone()),
        Response::Video { video: video_id(1), revision: 2, changed: false }
    );

    meta.run(Command::VideoRestore { video: video_id(1) });
    meta.run(Command::SettingSet { name: SettingName::TrashKeep, value: 60_000 });
    meta.advance_ms(70_000);
    meta.housekeep(10);
    assert!(video(&meta, 1).is_some(), "restored in time");

    meta.run(trash);
    meta.advance_ms(59_999);
    meta.housekeep(10);
    assert!(video(&meta, 1).is_some());

    meta.advance_ms(1);
    meta.housekeep(10);
    assert_eq!((video(&meta, 1), fate(&meta, asset)), (None, AssetIdState::Dead));
    assert!(video(&meta, 2).is_some());
    assert_eq!(
        code(&meta.run(Command::VideoRestore { video: video_id(1) })),
        Some(ErrorCode::NotFound)
    );
}

#[test]
fn a_purge_while_processing_ends_the_upload() {
    let mut meta = TestMeta::new();
    let asset = meta.open(begin(1));
    meta.store_original(1, asset, Ballot(1), 1);
    meta.run(Command::VideoPurge { video: video_id(1) });
    assert!(matches!(phase(&meta, 1), UploadPhase::Ended(UploadEnd::Failed { .. })));
    assert_eq!(
        code(&meta.run(put(asset, Ballot(1), &part("v0", 0, 1)))),
        Some(ErrorCode::Conflict)
    );
    assert_eq!(code(&meta.commit(1, asset, Ballot(1), 1)), Some(ErrorCode::Conflict));
    assert_eq!(fate(&meta, asset), AssetIdState::Dead);
}

fn edit(n: u8, expected: Option<u64>, title: &str, unset: &[&str]) -> Command {
    Command::VideoEdit {
        video: video_id(n),
        expected_revision: expected,
        title: Some(title.to_owned()),
        description: None,
        tags_set: BTreeMap::from([("year".to_owned(), "2008".to_owned())]),
        tags_unset: unset.iter().map(|&key| key.to_owned()).collect::<BTreeSet<_>>(),
    }
}

#[test]
fn edit_checks_revision_and_updates_the_title_index() {
    let mut meta = TestMeta::new();
    meta.upload(1, 1);
    let changed = |revision, changed| Response::Video { video: video_id(1), revision, changed };
    assert_eq!(meta.run(edit(1, Some(1), "Bunny", &[])), changed(2, true));
    assert_eq!(meta.run(edit(1, None, "Bunny", &[])), changed(2, false));
    assert_eq!(code(&meta.run(edit(1, Some(1), "Hare", &[]))), Some(ErrorCode::Conflict));
    assert_eq!(code(&meta.run(edit(1, None, " ", &[]))), Some(ErrorCode::Invalid));
    assert_eq!(code(&meta.run(edit(1, None, &"x".repeat(501), &[]))), Some(ErrorCode::Invalid));
    assert_eq!(code(&meta.run(edit(2, None, "x", &[]))), Some(ErrorCode::NotFound));
    let resolved = |text: &str| meta.view().resolve(text).expect("readable");
    assert_eq!(resolved("Film 1"), VideoMatch::None);
    assert!(matches!(resolved("Bunny"), VideoMatch::One(video) if video.id == video_id(1)));
}

#[test]
fn videos_resolve_by_unique_id_prefix() {
    let mut meta = TestMeta::new();
    for n in [0x11, 0x12] {
        meta.upload(n, n);
    }
    let resolved = |text: &str| meta.view().resolve(text).expect("readable");
    let whole = video_id(0x11).to_string();
    for text in [whole.as_str(), &whole.to_uppercase(), "111", "1111", "11111", "11111111-1"] {
        assert!(
            matches!(resolved(text), VideoMatch::One(video) if video.id == video_id(0x11)),
            "{text}"
        );
    }
    for text in ["11", "1113", "", "Film", &format!("{whole}0")] {
        assert_eq!(resolved(text), VideoMatch::None, "{text}");
    }
    meta.run(edit(0x12, None, "1111", &[]));
    let resolved = meta.view().resolve("1111").expect("readable");
    assert!(
        matches!(&resolved, VideoMatch::Ambiguous(both) if both.len() == 2),
        "a title and a prefix: {resolved:?}"
    );
}

#[test]
fn a_retried_command_of_a_session_is_applied_once() {
    let mut meta = TestMeta::new();
    meta.upload(1, 1);
    let client = ClientId(Uuid::from_u128(5));
    let entry = |seq, command| CommandEntry { wall_ms: 0, client: Some((client, seq)), command };
    let rename = |title: &str| edit(1, None, title, &[]);
    assert_eq!(meta.apply_entry(entry(1, rename("A"))), Response::SessionExpired);
    assert_eq!(meta.run(Command::ClientOpen { client }), Response::Client { seq: 0 });
    let first = meta.apply_entry(entry(1, rename("A")));
    assert_eq!(first, Response::Video { video: video_id(1), revision: 2, changed: true });
    meta.run(rename("B"));
    assert_eq!(meta.apply_entry(entry(1, rename("A"))), first, "the retry changes nothing");
    assert_eq!(video(&meta, 1).map(|video| video.title), Some("B".to_owned()));
    assert_eq!(meta.run(Command::ClientOpen { client }), Response::Client { seq: 1 });
    meta.apply_entry(entry(3, rename("C")));
    assert_eq!(
        code(&meta.apply_entry(entry(2, rename("D")))),
        Some(ErrorCode::Conflict),
        "too old to be known"
    );

    meta.advance_ms(SettingName::ClientExpiry.default_value() - 1);
    meta.apply_entry(entry(4, rename("E")));
    meta.advance_ms(SettingName::ClientExpiry.default_value() - 1);
    meta.housekeep(10);
    assert_eq!(meta.run(Command::ClientOpen { client }), Response::Client { seq: 4 }, "still open");
    meta.advance_ms(1);
    meta.housekeep(10);
    assert_eq!(meta.apply_entry(entry(4, rename("E"))), Response::SessionExpired);
    meta.run(Command::ClientOpen { client });
    assert_eq!(meta.apply_entry(entry(1, Command::ClientClose { client })), Response::Done);
    assert_eq!(
        meta.apply_entry(entry(1, Command::ClientClose { client })),
        Response::SessionExpired
    );

    let greatest = meta.apply_entry(entry(u64::MAX, rename("F")));
    assert_eq!(code(&greatest), Some(ErrorCode::Invalid), "it would look closed");
    // its commands may arrive again, and are not applied
    assert_eq!(code(&meta.run(Command::ClientOpen { client })), Some(ErrorCode::Conflict));
    assert_eq!(meta.apply_entry(entry(1, rename("F"))), Response::SessionExpired);
    meta.advance_ms(SettingName::ClientExpiry.default_value());
    meta.housekeep(10);
    assert_eq!(
        meta.run(Command::ClientOpen { client }),
        Response::Client { seq: 0 },
        "removed after it expired"
    );
}

#[test]
fn directory_with_failed_fsync_stays_read_only() {
    let mut meta = TestMeta::new();
    let spec = node(&meta).spec;
    let dir = |key, fault: Option<&str>| DirSpec {
        key: Uuid::from_u128(key),
        path: format!("/data{key}"),
        fault: fault.map(ToOwned::to_owned),
        fault_cleared: false,
    };

    let mut update =
        |dirs| match meta.run(Command::NodeUpdate { node: NodeId(1), spec: spec.clone(), dirs }) {
            Response::Node { dirs, .. } => {
                let known = meta.view().dirs_of(NodeId(1)).expect("readable");
                (dirs, known.into_iter().map(|dir| dir.state).collect::<Vec<_>>())
            }
            other => panic!("{other:?}"),
        };

    let broken = DirState::ReadOnly { reason: "fsync: I/O error".to_owned() };
    let one = update(vec![dir(2, None), dir(1, Some("fsync: I/O error"))]);
    assert_eq!(one, (vec![DirId(2), DirId(1)], vec![broken.clone(), DirState::Ok]));
    assert_eq!(
        update(vec![dir(1, None)]),
        (vec![DirId(1)], vec![broken.clone(), DirState::Missing])
    );
    assert_eq!(update(vec![dir(1, None), dir(2, None)]).1, [broken.clone(), DirState::Ok]);

    assert_eq!(
        update(vec![dir(3, None)]),
        (vec![DirId(3)], vec![DirState::Missing, DirState::Missing, DirState::Ok])
    );
    assert_eq!(
        update(vec![dir(1, None), dir(2, None)]).1[..2],
        [broken, DirState::Ok],
        "absence clears no fault"
    );

    let cleared = DirSpec { fault_cleared: true, ..dir(1, None) };
    assert_eq!(update(vec![cleared.clone(), dir(2, None)]).1[..2], [DirState::Ok, DirState::Ok]);
    assert_eq!(update(vec![dir(1, None), dir(2, None)]).1[..2], [DirState::Ok, DirState::Ok]);

    let again = DirState::ReadOnly { reason: "again".to_owned() };
    assert_eq!(
        update(vec![DirSpec { fault: Some("again".to_owned()), ..cleared }]).1[0],
        again,
        "a new fault"
    );

    let unknown = Command::NodeUpdate { node: NodeId(9), spec: spec.clone(), dirs: vec![] };
    assert_eq!(code(&meta.run(unknown)), Some(ErrorCode::NotFound));
    let twice =
        Command::NodeUpdate { node: NodeId(1), spec, dirs: vec![dir(1, None), dir(1, None)] };
    assert_eq!(code(&meta.run(twice)), Some(ErrorCode::Invalid));
}

#[test]
fn settings_have_ranges_and_return_to_their_default() {
    let mut meta = TestMeta::new();
    let name = SettingName::TrashKeep;
    assert_eq!(
        meta.run(Command::SettingSet { name, value: 5_000 }),
        Response::Setting { value: 5_000 }
    );
    assert_eq!(code(&meta.run(Command::SettingSet { name, value: 0 })), Some(ErrorCode::Invalid));
    assert_eq!(meta.view().setting(name), Ok(5_000));
    assert!(meta.view().settings().expect("readable").contains(&SettingValue {
        name,
        value: 5_000,
        default: name.default_value(),
        is_set: true
    }));
    meta.run(Command::SettingReset { name });
    assert_eq!(meta.view().setting(name), Ok(name.default_value()));
}

#[test]
fn bad_uploads_are_refused() {
    let mut meta = TestMeta::new();
    let long = |n: usize| "x".repeat(n);
    let renditions =
        TrackOptions { renditions: vec![String::new(); 17], keep_original: true, is_pack: false };

    let before = meta.tables.clone();
    for bad in [
        UploadBegin { title: String::new(), ..begin(1) },
        UploadBegin { title: long(501), ..begin(1) },
        UploadBegin { file_name: long(1_001), ..begin(1) },
        UploadBegin { description: long(10_001), ..begin(1) },
        UploadBegin { tags: BTreeMap::from([(String::new(), String::new())]), ..begin(1) },
        UploadBegin { redundancy: Redundancy::Replicate(6), ..begin(1) },
        UploadBegin { redundancy: Redundancy::Replicate(0), ..begin(1) },
        UploadBegin { node: NodeId(9), ..begin(1) },
        UploadBegin { options: renditions, ..begin(1) },
    ] {
        assert!(code(&meta.run(Command::UploadBegin(Box::new(bad.clone())))).is_some(), "{bad:?}");
    }
    assert_eq!(meta.tables, before);

    let asset =
        meta.open(UploadBegin { redundancy: Redundancy::Erasure, size: Some(5), ..begin(1) });
    let record = meta.view().asset(asset).expect("readable").expect("known");
    assert_eq!(
        (record.scheme, record.redundancy),
        (Scheme::Replicate(3), Redundancy::Erasure),
        "deferred"
    );
    assert_eq!(
        code(&meta.store_original(1, asset, Ballot(1), 1)),
        Some(ErrorCode::Invalid),
        "not the announced size"
    );
}

#[test]
fn events_are_recorded_and_trimmed() {
    let mut meta = TestMeta::new();
    meta.upload(1, 1);
    let kinds: Vec<_> =
        meta.view().events(0, 100).expect("readable").into_iter().map(|event| event.kind).collect();
    assert_eq!(kinds.first(), Some(&EventKind::ClusterCreated));
    assert!(kinds.contains(&EventKind::VideoReady { video: video_id(1) }));
    for title in (0..EVENTS_MAX).map(|n| n.to_string()) {
        meta.run(edit(1, None, &title, &[]));
    }
    let oldest = meta.view().events(0, 1).expect("readable").remove(0);
    let newest = meta.view().events(oldest.seq + EVENTS_MAX - 2, 10).expect("readable");
    assert_eq!(newest.len(), 1);
    assert!(matches!(oldest.kind, EventKind::VideoEdited { .. }));
}

#[test]
fn rejected_command_changes_nothing() {
    let mut meta = TestMeta::new();
    let first = meta.open(begin(1));
    let second = meta.open(UploadBegin { video: video_id(1), ..begin(2) });
    meta.store_original(1, first, Ballot(1), 1);
    let received = Command::UploadReceived {
        upload: upload_id(2),
        ballot: Ballot(1),
        sha256: content_hash(2),
        bytes: 20,
    };
    meta.run(received);
    for no in 0..2 {
        meta.run(put(second, Ballot(1), &part(ORIGINAL_TRACK, no, 2)));
    }
    let before = meta.tables.clone();
    // two proposers drew one video id, which is noticed only when the video is listed
    assert_eq!(code(&meta.run(original_stored(2, Ballot(1), 2))), Some(ErrorCode::Conflict));
    assert_eq!(meta.tables, before);
}
