//! A seeded model of edits, backups, recoveries and restores.
//!
//! The library is the real state machine, and the node's side of backups is the real one. What really happened is kept
//! beside them, without stamps: every edit has a serial number, and every history is the set of its edits.

mod client;
mod examples;
mod library;

use std::{
    collections::BTreeSet,
    panic::{AssertUnwindSafe, catch_unwind},
};

use rand::{RngExt, SeedableRng, rngs::StdRng, seq::IndexedRandom};
use vsd_core_state::access::caller::Caller;

use self::{
    client::Backup,
    library::{Edit, Library, Sight},
};

const SEEDS: u64 = 150;
const STEPS: u64 = 60;

#[test]
fn restores_open_nothing_and_lose_nothing() {
    let failures = (0..SEEDS).filter_map(|seed| {
        let mut log = vec![format!("seed {seed}")];
        let panic = catch_unwind(AssertUnwindSafe(|| play(seed, &mut log))).err()?;
        log.extend(panic.downcast_ref::<String>().cloned());
        Some(log)
    });
    if let Some(shortest) = failures.min_by_key(Vec::len) {
        panic!("{}", shortest.join("\n"));
    }
}

fn play(seed: u64, log: &mut Vec<String>) {
    let mut rng = StdRng::seed_from_u64(seed);
    let mut library = Library::new(1);
    let mut snapshots = vec![(0, library.clone())];
    let mut backups: Vec<Backup> = Vec::new();

    for serial in 1..=STEPS {
        let mut note = |step: String| log.push(format!("{serial}: {step}"));
        let (snapshot_serial, snapshot) = snapshots.choose(&mut rng).expect("there is one");
        match rng.random_range(0..100) {
            0..8 => {
                note("snapshot".to_owned());
                snapshots.push((serial, library.clone()));
            }
            8..22 => {
                note("backup".to_owned());
                backups.push(back_up(&library, backups.last(), serial));
            }
            22..26 => {
                note(format!("recovery from {snapshot_serial}"));
                library = snapshot.recovered(serial);
            }
            26..30 => {
                note(format!("backup, recovery from {snapshot_serial}, and restore"));
                let backup = back_up(&library, backups.last(), serial);
                library = snapshot.recovered(serial);
                restore(&mut library, &backup, false, serial);
                if snapshot.is_ancestor_of(&backup.library) {
                    assert_caught_up(&library, &backup);
                }
                backups.push(backup);
            }
            30..40 if let Some(backup) = backups.choose(&mut rng) => {
                let wants_removed = rng.random_bool(0.3);
                note(format!(
                    "restore of {}, with removed videos: {wants_removed}",
                    backup.source.saved_at_ms
                ));
                restore(&mut library, backup, wants_removed, serial);
            }
            40 => {
                note("new library".to_owned());
                library = Library::new(serial + 1);
            }
            _ => {
                let edit = Edit::random(&mut rng, &library);
                note(format!("{edit:?}"));
                library.edit(serial, &edit);
            }
        }
    }
}

fn back_up(library: &Library, earlier: Option<&Backup>, serial: u64) -> Backup {
    let incremental = Backup::make(library, earlier, serial);
    let full = Backup::make(library, None, serial);
    assert_eq!(incremental.present_records(), full.present_records());
    incremental
}

fn restore(library: &mut Library, backup: &Backup, wants_removed: bool, serial: u64) {
    let before = library.clone();
    backup.restore(library, &Caller::AuthDisabled, wants_removed);
    assert_nobody_gains(&before, library, backup);
    assert_nothing_is_lost(&before, library, backup);

    library.history.insert(serial);
    let earlier_titles = before.titles();
    for (video, title) in library.titles() {
        if earlier_titles.get(&video) != Some(&title) {
            library.restored_titles.insert((video, title), serial);
        }
    }

    let once = library.clone();
    backup.restore(library, &Caller::AuthDisabled, wants_removed);
    assert_eq!((once.sights(), once.titles()), (library.sights(), library.titles()));
}

fn assert_nobody_gains(before: &Library, after: &Library, backup: &Backup) {
    for sight in after.sights().difference(&before.sights()) {
        let Sight::Account(name, video) = sight else { panic!("a link has gained: {sight:?}") };
        let account = after.account(name).expect("it sees a video");
        let is_new_video = !before.titles().contains_key(video);
        let is_new_account = before.account(name).is_none_or(|old| old.id != account.id);
        assert!(is_new_video || is_new_account, "existing access has widened: {sight:?}");

        // Operators see everything.
        if is_new_video && !after.is_operator(name) {
            assert!(!before.removed_videos.contains(video), "a removed video is open: {sight:?}");
            let saved = &backup.records[video].viewers;
            let is_named = |viewers: &BTreeSet<_>| !viewers.is_disjoint(&after.names_of(name));
            assert!(
                saved.as_ref().is_none_or(is_named),
                "the backup has no such viewer: {sight:?}"
            );
        }
    }
}

fn assert_nothing_is_lost(before: &Library, after: &Library, backup: &Backup) {
    let is_unknown_to_backup = |serial: &u64| !backup.library.history.contains(serial);
    let titles = after.titles();
    for (video, title) in before.titles() {
        let now = titles.get(&video).expect("a restore deletes no video");
        if is_unknown_to_backup(before.restored_titles.get(&(video, title)).unwrap_or(&title)) {
            assert_eq!(*now, title, "a later title was overwritten");
        }
    }

    for (row, serial) in &before.additions {
        if is_unknown_to_backup(serial) && before.has(row) {
            assert!(after.has(row), "{row:?} is younger than the backup, and is gone");
        }
    }

    for old in before.view().accounts().expect("readable") {
        if let Some(new) = after.view().account(old.id).expect("readable") {
            assert_eq!(new.password_hash, old.password_hash);
        }
    }
}

/// A library that was recovered from an earlier state of the backup's, and not edited since, takes all of its changes.
fn assert_caught_up(library: &Library, backup: &Backup) {
    let titles = library.titles();
    let saved_titles = backup.library.titles();
    for (video, title) in &saved_titles {
        if !library.removed_videos.contains(video) {
            assert_eq!(titles.get(video), Some(title), "{video} was not restored");
        }
    }

    // A video that the backup's library has removed is only named.
    for sight in library.sights().difference(&backup.library.sights()) {
        assert!(!saved_titles.contains_key(&sight.video()), "it was not closed again: {sight:?}");
    }
}
