//! Command version 15: doubts about stored bytes, repairs by upload, known backups, and snapshots in
//! tiers.

use std::collections::BTreeMap;

use vs_core::{
    error::ErrorCode,
    id::{AssetId, Ballot, NodeId, Version},
    manifest::{ORIGINAL_TRACK, Track, TrackKind},
};
use vs_library::folder::FOLDER_TAG;

use super::{
    access::account,
    tiers::{OBJECT, TIER, access},
};
use crate::{
    meta::{
        AccessCommand, AccountChanges, Command, CommandEntry, TierCommand, UploadBegin,
        table::{
            AssetState, Response, VideoAccess,
            backup_targets::{BackupSchedule, NodeFolder},
            notes::{KNOWN_BACKUPS_MAX, KnownBackup},
            tiers::{BucketAccess, LossCause, TierSnapshot},
        },
    },
    testing::{
        ORIGINAL_BYTES, TestMeta, begin, code, content_hash, invariant, original_stored, part, put,
        track, upload_id, video_id,
    },
};

const BALLOT: Ballot = Ballot(1);

/// The contents of a video's file and of its poster.
const FILM: u8 = 1;

const POSTER: u8 = 2;

fn backup(place: &str) -> Box<KnownBackup> {
    Box::new(KnownBackup {
        place: place.to_owned(),
        run_ms: Some(1),
        all_read_ms: Some(2),
        damaged_videos: 3,
        keeps_versions: true,
        ..KnownBackup::default()
    })
}

/// What `golden/commands-v15.bin` holds.
pub(super) fn entries() -> Vec<CommandEntry> {
    let asset = AssetId(1);
    let version = Version(3);
    let failure = "away".to_owned();
    let lost = |cause| TierCommand::ObjectLost { asset, version, object: OBJECT, cause };
    let schedule = BackupSchedule {
        access: BucketAccess::default(),
        folder: Some(NodeFolder { node: NodeId(2), path: "/usb".to_owned() }),
        minute_of_day: 180,
        set_ms: 4,
        is_clear_by_choice: false,
        is_remote: false,
        last_run: None,
    };
    let snapshot = TierSnapshot { index: 5, last_event: 6, claim: 7, taken_ms: 8 };

    let of_tiers = [
        lost(LossCause::Unreadable(failure.clone())),
        lost(LossCause::GivenUp),
        TierCommand::ReadFailed { asset, version, object: OBJECT },
        TierCommand::ObjectsVerified { asset, version },
        TierCommand::KeepsVersions { tier: TIER, keeps_versions: true },
        TierCommand::ScrubFailed { tier: TIER, failure: failure.clone() },
        TierCommand::SnapshotRequest { tier: TIER, key: access().key },
        TierCommand::SnapshotWritten { tier: TIER, snapshot },
        TierCommand::SnapshotFailed { tier: TIER, failure },
        TierCommand::BackupSchedule { schedule: Some(schedule) },
    ];
    let others = [
        Command::UploadBegin(Box::new(UploadBegin { repairs: Some(asset), ..begin(1) })),
        give_up_poster(1),
        Command::AssetsUnreadable { assets: vec![asset], is_unreadable: true },
        Command::BackupNote(backup("/usb")),
        Command::BackupForget { place: "/usb".to_owned() },
    ];

    let all = of_tiers.map(Command::from).into_iter().chain(others);
    all.map(|command| CommandEntry { wall_ms: 1, client: None, command }).collect()
}

fn give_up_poster(n: u8) -> Command {
    let tracks = vec![content_hash(POSTER)];
    Command::UploadGiveUpTracks { upload: upload_id(n), ballot: BALLOT, tracks }
}

/// Stores the original of the film in an open upload, with or without the poster.
fn store(meta: &mut TestMeta, n: u8, asset: AssetId, has_poster: bool) -> Response {
    let sha256 = content_hash(FILM);
    let upload = upload_id(n);
    meta.run(Command::UploadReceived { upload, ballot: BALLOT, sha256, bytes: ORIGINAL_BYTES });
    (0..2).for_each(|no| drop(meta.run(put(asset, BALLOT, &part(ORIGINAL_TRACK, no, FILM)))));

    let mut stored = original_stored(n, BALLOT, FILM);
    if let (Command::OriginalStored { sidecars, .. }, true) = (&mut stored, has_poster) {
        meta.run(put(asset, BALLOT, &part("poster", 0, POSTER)));
        sidecars.push(Track { kind: TrackKind::Poster, ..track("poster", BALLOT, 1, POSTER) });
    }
    meta.run(stored)
}

/// A library whose only video has a poster, and cannot be read now.
fn with_unreadable_video() -> (TestMeta, AssetId) {
    let mut meta = TestMeta::new();
    let tags = BTreeMap::from([(FOLDER_TAG.to_owned(), "Private".to_owned())]);
    let old = meta.open(UploadBegin { tags, ..begin(1) });
    store(&mut meta, 1, old, true);
    meta.commit(1, old, BALLOT, FILM);

    let mark = Command::AssetsUnreadable { assets: vec![old], is_unreadable: true };
    assert_eq!(meta.run(mark), Response::Done);
    (meta, old)
}

#[test]
fn an_upload_that_brings_the_added_tracks_replaces_an_unreadable_asset() {
    let (mut meta, old) = with_unreadable_video();
    let new = meta.open(UploadBegin { offered_sha256: Some(content_hash(FILM)), ..begin(2) });

    assert_eq!(store(&mut meta, 2, new, true), Response::Listed { video: video_id(1), asset: new });
    assert_ne!(meta.asset(old).state, AssetState::Live);
    assert_eq!(meta.asset(new).lost_tracks, []);
    invariant::check(&meta.tables);
}

#[test]
fn an_added_track_is_dropped_only_if_it_was_given_up_and_is_then_remembered() {
    let (mut meta, old) = with_unreadable_video();
    let beside = meta.open(begin(2));
    assert_eq!(
        store(&mut meta, 2, beside, false),
        Response::Listed { video: video_id(2), asset: beside }
    );
    assert_eq!(meta.asset(old).state, AssetState::Live);
    let second = meta.view().video(video_id(2)).expect("readable").expect("listed");
    assert_eq!(second.tags[FOLDER_TAG], "Private", "the viewers of that folder still count");
    invariant::check(&meta.tables);

    let (mut meta, old) = with_unreadable_video();
    let new = meta.open(UploadBegin { repairs: Some(old), ..begin(2) });
    assert_eq!(code(&store(&mut meta, 2, new, false)), Some(ErrorCode::Integrity));

    assert_eq!(meta.run(give_up_poster(2)), Response::Done);
    let replaced = meta.run(original_stored(2, BALLOT, FILM));
    assert_eq!(replaced, Response::Listed { video: video_id(1), asset: new });
    assert_eq!(meta.asset(new).lost_tracks, [content_hash(POSTER)]);
}

#[test]
fn an_upload_that_is_listed_beside_keeps_no_copy_of_the_other_video_s_tracks() {
    let (mut meta, old) = with_unreadable_video();
    let changes = AccountChanges::default();
    meta.run(
        AccessCommand::AccountAdd { account: account(2), name: "ana".to_owned(), changes }.into(),
    );
    let access = VideoAccess { owner: Some(account(2)), viewers: None, is_confined: true };
    let beside = meta.open(UploadBegin { access, ..begin(2) });

    assert_eq!(
        store(&mut meta, 2, beside, true),
        Response::Listed { video: video_id(2), asset: beside }
    );
    meta.commit(2, beside, BALLOT, FILM);
    assert!(meta.asset(old).track("poster").is_some());
    assert_eq!(meta.asset(beside).track("poster"), None);
    invariant::check(&meta.tables);
}

#[test]
fn a_repair_of_a_video_that_was_replaced_meanwhile_lists_nothing() {
    let (mut meta, old) = with_unreadable_video();
    let late = meta.open(UploadBegin { repairs: Some(old), ..begin(2) });
    let first = meta.open(begin(3));
    store(&mut meta, 3, first, true);

    assert_eq!(code(&store(&mut meta, 2, late, true)), Some(ErrorCode::Integrity));
    assert_eq!(meta.view().video(video_id(2)), Ok(None));
}

#[test]
fn the_backup_that_was_noted_longest_ago_makes_room() {
    let mut meta = TestMeta::new();
    for number in (0..KNOWN_BACKUPS_MAX).chain([0, KNOWN_BACKUPS_MAX]) {
        assert_eq!(meta.run(Command::BackupNote(backup(&format!("/{number}")))), Response::Done);
    }

    let backups = meta.view().notes().expect("readable").backups;
    let has = |place: &str| backups.iter().any(|backup| backup.place == place);
    assert!(backups.len() == KNOWN_BACKUPS_MAX && has("/0") && !has("/1"), "{backups:?}");
}
