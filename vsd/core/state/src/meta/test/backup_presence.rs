//! What the library learns of a backup between its runs: that it is away, missing or damaged, or is to be forgotten.

use vs_core::{site::Independence, version::PREVIOUS_VERSION};

use super::backups::schedule;
use crate::{
    meta::{
        Command, CommandEntry, TierCommand,
        table::{
            Response,
            backup_presence::{BackupFinding, BackupLocation, Presence},
            backup_targets::BackupSchedule,
            notes::{Coverage, KnownBackup},
            stamps::Position,
        },
    },
    testing::{TestMeta, video_id},
};

/// What `golden/commands-v27-backups.bin` holds.
pub(super) fn entries() -> Vec<CommandEntry> {
    let location = BackupLocation {
        host: "nas".to_owned(),
        mount_point: "/mnt".to_owned(),
        url: "http://127.0.0.1:8333".to_owned(),
        region: "us-east-1".to_owned(),
        is_remote: true,
    };
    let known = KnownBackup {
        place: "/usb".to_owned(),
        location: Some(location),
        is_in_memory: true,
        presence: Presence::Away,
        seen_ms: Some(2),
        is_repair_due: true,
        ..KnownBackup::default()
    };
    let remote = BackupSchedule { is_remote: true, ..schedule("/usb") };

    let mut commands = vec![
        Command::BackupNote(Box::new(known)),
        TierCommand::BackupTargetSet { name: "usb".to_owned(), schedule: remote }.into(),
        observe("/usb", BackupFinding::Damage { videos: 3 }),
        Command::BackupDiscard { place: "/usb".to_owned() },
    ];
    for presence in [Presence::Present, Presence::Away, Presence::Missing] {
        commands.push(observe("/usb", BackupFinding::Presence(presence)));
    }
    for independence in [
        Independence::Independent,
        Independence::Unknown,
        Independence::SharedDevice,
        Independence::Volatile,
    ] {
        commands.push(observe("/usb", BackupFinding::Independence(independence)));
    }
    commands.into_iter().map(|command| CommandEntry { wall_ms: 1, client: None, command }).collect()
}

fn observe(place: &str, finding: BackupFinding) -> Command {
    Command::BackupObserve { place: place.to_owned(), finding }
}

/// Records a complete run that has saved all videos.
fn back_up(meta: &mut TestMeta, place: &str, run_ms: u64) {
    let coverage = Coverage { position: Position(meta.index), ..Coverage::default() };
    let known = KnownBackup {
        place: place.to_owned(),
        run_ms: Some(run_ms),
        coverage: Some(coverage),
        ..KnownBackup::default()
    };
    meta.apply_entry(CommandEntry {
        wall_ms: run_ms + 1,
        client: None,
        command: Command::BackupDone,
    });
    assert_eq!(meta.run(Command::BackupNote(Box::new(known))), Response::Done);
}

fn trusted_count(meta: &TestMeta) -> usize {
    meta.view().trusted_backups().expect("readable").len()
}

fn last_completed_ms(meta: &TestMeta) -> Option<u64> {
    meta.view().notes().expect("readable").last_backup().map(|last| last.completed_ms)
}

#[test]
fn the_new_commands_wait_for_version_27() {
    for entry in entries() {
        assert!(entry.command.version() > PREVIOUS_VERSION, "{entry:?}");
    }
    assert_eq!(Command::BackupNote(Box::default()).version(), PREVIOUS_VERSION);
}

#[test]
fn a_backup_counts_while_it_is_away_but_not_while_it_is_missing() {
    let mut meta = TestMeta::new();
    back_up(&mut meta, "/usb", 100);

    for (presence, trusted) in
        [(Presence::Away, 1), (Presence::Missing, 0), (Presence::Away, 0), (Presence::Present, 1)]
    {
        meta.run(observe("/usb", BackupFinding::Presence(presence)));
        assert_eq!(trusted_count(&meta), trusted, "{presence:?}");
    }
}

#[test]
fn a_missing_backup_is_still_known_to_have_saved_its_videos() {
    let mut meta = TestMeta::new();
    meta.upload(1, 1);
    back_up(&mut meta, "/usb", 100);
    meta.run(observe("/usb", BackupFinding::Presence(Presence::Missing)));

    let view = meta.view();
    let video = view.video(video_id(1)).expect("readable").expect("it exists");
    let backups = view.notes().expect("readable").backups;
    assert_eq!(view.backups_that_saved(&video, &backups).expect("readable").len(), 1);
}

#[test]
fn damage_makes_a_repair_due_until_the_next_run() {
    let mut meta = TestMeta::new();
    let is_due = |meta: &TestMeta| meta.view().notes().expect("readable").backups[0].is_repair_due;
    back_up(&mut meta, "/usb", 100);

    meta.run(observe("/usb", BackupFinding::Damage { videos: 1 }));
    assert!(is_due(&meta));
    assert_eq!(trusted_count(&meta), 0);

    back_up(&mut meta, "/usb", 200);
    assert!(!is_due(&meta));
}

#[test]
fn the_last_backup_is_one_that_is_neither_missing_nor_discarded() {
    let mut meta = TestMeta::new();
    back_up(&mut meta, "/nas", 100);
    back_up(&mut meta, "/usb", 200);
    assert_eq!(last_completed_ms(&meta), Some(201));

    meta.run(observe("/usb", BackupFinding::Presence(Presence::Missing)));
    assert_eq!(last_completed_ms(&meta), Some(100));

    meta.run(Command::BackupDiscard { place: "/usb".to_owned() });
    assert_eq!(last_completed_ms(&meta), Some(100));

    meta.run(Command::BackupDiscard { place: "/nas".to_owned() });
    assert_eq!(last_completed_ms(&meta), None);
}
