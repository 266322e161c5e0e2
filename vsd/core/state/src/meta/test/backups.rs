//! Stamps, tombstones, the targets of backups, and which videos a backup has.

use vs_core::{
    error::ErrorCode,
    hash::Hash,
    id::{AccountId, NodeId},
    version::COMMAND_VERSION,
};

use crate::meta::table::tokens::ShownAgain;
use crate::{
    meta::{
        AccessCommand, Command, CommandEntry, RestoreCommand, TierCommand,
        table::{
            Grant, Principals, TlsStage, TokenRecord,
            backup_targets::{BACKUP_TARGETS_MAX, BackupSchedule, NodeFolder},
            notes::{BackupEncryption, Coverage, KnownBackup},
            stamps::{Lineages, Position, RowId, RowKind, Stamp, end_of},
            tiers::BucketAccess,
            tokens::Suspension,
        },
    },
    testing::{TestMeta, code, content_hash, invariant, video_id},
};

const LINK: Hash = Hash([5; 32]);

/// What `golden/commands-v26-backups.bin` holds.
pub(super) fn entries() -> Vec<CommandEntry> {
    let coverage = Coverage {
        position: Position(7),
        missing: [video_id(1)].into(),
        trashed: [video_id(2)].into(),
    };
    let chosen = BackupSchedule { is_clear_by_choice: true, ..schedule("/mnt/usb") };
    let commands: [Command; 7] = [
        Command::BackupNote(Box::new(KnownBackup {
            encryption: Some(BackupEncryption::Declined),
            ..known_backup(coverage)
        })),
        TierCommand::BackupTargetSet { name: "usb".to_owned(), schedule: chosen }.into(),
        TierCommand::BackupTargetEnded { name: "usb".to_owned(), failure: Some("full".to_owned()) }
            .into(),
        TierCommand::BackupTargetRemove { name: "usb".to_owned() }.into(),
        RestoreCommand::Link(TokenRecord { suspension: Some(Suspension::Restored), ..link() })
            .into(),
        RestoreCommand::CloseVideo { video: video_id(1) }.into(),
        AccessCommand::LinksResume { hashes: vec![LINK], shown: ShownAgain::All }.into(),
    ];
    commands.map(|command| CommandEntry { wall_ms: 1, client: None, command }).into()
}

pub(super) fn schedule(path: &str) -> BackupSchedule {
    BackupSchedule {
        access: BucketAccess::default(),
        folder: Some(NodeFolder { node: NodeId(1), path: path.to_owned() }),
        minute_of_day: 180,
        set_ms: 1,
        last_run: None,
        is_clear_by_choice: false,
        is_remote: false,
    }
}

fn known_backup(coverage: Coverage) -> KnownBackup {
    KnownBackup { place: "/mnt/usb".to_owned(), coverage: Some(coverage), ..KnownBackup::default() }
}

fn link() -> TokenRecord {
    let grant = Grant::Link { video: video_id(1), may_download: false };
    TokenRecord::new(LINK, grant, Some(AccountId::from_random([1; 16])), "")
}

#[track_caller]
fn run(meta: &mut TestMeta, command: impl Into<Command>) -> Position {
    assert_eq!(code(&meta.run(command.into())), None);
    Position(meta.index)
}

fn stamp_of(meta: &TestMeta, n: u8) -> Stamp {
    meta.view().stamp(RowId::video(video_id(n))).expect("readable")
}

#[test]
fn stamps_begin_with_the_upgrade() {
    let mut meta = TestMeta::at_version(25);
    meta.upload(1, 1);
    meta.upload(2, 2);
    run(&mut meta, Command::VideoPurge { video: video_id(2) });
    assert_eq!(meta.view().lineage().expect("readable"), None);
    assert_eq!(meta.view().tombstone_ids(RowKind::Video).expect("readable").len(), 0);

    let raised =
        run(&mut meta, Command::VersionRaise { version: COMMAND_VERSION, skipped: [].into() });
    let lineage = meta.view().lineage().expect("readable").expect("it has begun");
    assert!(lineage.has_tombstones_after(RowKind::Video, raised));
    assert!(!lineage.has_tombstones_after(RowKind::Video, Position(raised.0 - 1)));
    assert_eq!(stamp_of(&meta, 1), Stamp::default());
}

#[test]
fn a_purge_leaves_the_hash_of_the_file_and_is_listed_as_a_change() {
    let mut meta = TestMeta::new();
    meta.upload(1, 1);
    meta.upload(2, 2);
    let backed_up = Position(meta.index);

    let purged = run(&mut meta, Command::VideoPurge { video: video_id(1) });

    let tombstone =
        meta.view().tombstone(RowId::video(video_id(1))).expect("readable").expect("it has one");
    assert_eq!((tombstone.deleted, tombstone.sha256), (purged, Some(content_hash(1))));
    assert_eq!(
        meta.view().changed_videos(end_of(backed_up), 10).expect("readable"),
        [(purged, video_id(1))]
    );
    invariant::check(&meta.tables);
}

#[test]
fn the_oldest_tombstone_makes_room_and_the_lineage_says_so() {
    let mut meta = TestMeta::new();
    let purges = [1, 2].map(|n| {
        meta.upload(n, n);
        run(&mut meta, Command::VideoPurge { video: video_id(n) })
    });
    let mut lineage = meta.view().lineage().expect("readable").expect("it has begun");
    lineage.tombstones.entry(RowKind::Video).or_default().count = RowKind::Video.tombstones_max();
    meta.change(|txn| txn.put::<Lineages>(&(), &lineage));

    meta.upload(3, 3);
    run(&mut meta, Command::VideoPurge { video: video_id(3) });

    assert_eq!(
        meta.view().tombstone_ids(RowKind::Video).expect("readable"),
        [video_id(2).0, video_id(3).0]
    );
    let lineage = meta.view().lineage().expect("readable").expect("it has begun");
    assert!(lineage.has_tombstones_after(RowKind::Video, purges[0]));
    assert!(!lineage.has_tombstones_after(RowKind::Video, Position(purges[0].0 - 1)));
}

#[test]
fn a_video_leaves_the_trash_private_and_with_its_link_suspended() {
    let mut meta = TestMeta::new();
    meta.upload(1, 1);
    run(
        &mut meta,
        AccessCommand::AdminToken { account: AccountId::from_random([1; 16]), hash: Hash([1; 32]) },
    );
    run(
        &mut meta,
        AccessCommand::Secure {
            authority: Hash([9; 32]),
            replaces: None,
            goal: TlsStage::Accepting,
        },
    );
    run(&mut meta, AccessCommand::TokenAdd(link()));
    run(&mut meta, Command::VideoTrash { video: video_id(1) });

    run(&mut meta, RestoreCommand::CloseVideo { video: video_id(1) });

    let video = meta.view().video(video_id(1)).expect("readable").expect("it exists");
    assert_eq!((video.trashed, video.access.viewers), (None, Some(Principals::new())));
    let link = meta.view().token(LINK).expect("readable").expect("it exists");
    assert_eq!(link.suspension, Some(Suspension::VideoRemoved));
}

#[test]
fn a_backup_has_what_was_added_before_its_run_unless_a_check_has_failed() {
    let mut meta = TestMeta::new();
    meta.upload(1, 1);
    meta.upload(2, 2);
    let coverage = Coverage {
        position: Position(meta.index),
        missing: [video_id(2)].into(),
        ..Coverage::default()
    };
    meta.upload(3, 3);

    run(&mut meta, Command::VideoTrash { video: video_id(1) });
    run(&mut meta, Command::VideoRestore { video: video_id(1) });

    let includes = |n| {
        let video = meta.view().video(video_id(n)).expect("readable").expect("it exists");
        coverage.includes(&video, &stamp_of(&meta, n))
    };
    assert_eq!([1, 2, 3].map(includes), [true, false, false]);
    assert_eq!(meta.view().uncovered(&coverage).expect("readable").len(), 2);

    for (damaged_videos, trusted) in [(0, 1), (1, 0)] {
        run(
            &mut meta,
            Command::BackupNote(Box::new(KnownBackup {
                damaged_videos,
                ..known_backup(coverage.clone())
            })),
        );
        assert_eq!(meta.view().trusted_backups().expect("readable").len(), trusted);
    }
}

fn set_target(meta: &mut TestMeta, name: &str, path: &str) -> Option<ErrorCode> {
    code(&meta.run(
        TierCommand::BackupTargetSet { name: name.to_owned(), schedule: schedule(path) }.into(),
    ))
}

fn target_names(meta: &TestMeta) -> Vec<String> {
    meta.view().backup_targets().expect("readable").into_iter().map(|target| target.name).collect()
}

#[test]
fn another_place_adds_a_target_and_the_same_place_updates_it() {
    let mut meta = TestMeta::at_version(25);
    run(&mut meta, TierCommand::BackupSchedule { schedule: Some(schedule("/mnt/USB")) });
    run(&mut meta, Command::VersionRaise { version: COMMAND_VERSION, skipped: [].into() });

    assert_eq!(set_target(&mut meta, "nas", "/mnt/nas"), None);
    assert_eq!(target_names(&meta), ["usb", "nas"]);
    assert!(set_target(&mut meta, "usb", "/mnt/other").is_some());

    assert_eq!(set_target(&mut meta, "pocket", "/mnt/USB"), None);
    assert_eq!(target_names(&meta), ["nas", "pocket"]);
}

#[test]
fn two_nodes_cannot_back_up_to_the_same_path() {
    let mut meta = TestMeta::of(2);
    assert_eq!(set_target(&mut meta, "usb", "/mnt/usb"), None);

    let folder = Some(NodeFolder { node: NodeId(2), path: "/mnt/usb".to_owned() });
    let schedule = BackupSchedule { folder, ..schedule("") };
    let refused =
        meta.run(TierCommand::BackupTargetSet { name: "other".to_owned(), schedule }.into());
    assert_eq!(code(&refused), Some(ErrorCode::Conflict));
}

#[test]
fn targets_have_a_limit_and_names_that_are_no_paths() {
    let mut meta = TestMeta::new();
    for name in ["", "a/b", "..", "-x"] {
        assert_eq!(set_target(&mut meta, name, "/mnt/usb"), Some(ErrorCode::Invalid));
    }

    for n in 0..=BACKUP_TARGETS_MAX {
        let refusal = set_target(&mut meta, &format!("disk{n}"), &format!("/mnt/{n}"));
        assert_eq!(refusal.is_some(), n == BACKUP_TARGETS_MAX);
    }
}
