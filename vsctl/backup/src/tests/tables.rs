//! What earlier runs keep of playlists, and so of all tables with a history.

use futures::executor::block_on;
use serde_json::json;
use vs_export::tables::SavedPlaylist;
use vs_wire::v1;

use super::support::TempBackup;
use crate::{
    format::runs::Run,
    tables::table::{NewRun, RowHistory},
};

/// Returns a playlist with one video for each letter.
fn list(videos: &str) -> SavedPlaylist {
    v1::SavedPlaylist {
        id: "1".to_owned(),
        videos: videos.chars().map(String::from).collect(),
        ..Default::default()
    }
    .into()
}

fn change(temp: &TempBackup, old: &[SavedPlaylist], new: &[SavedPlaylist]) {
    let run = NewRun { at_ms: temp.run_ms, earlier: &temp.history.runs };
    block_on(RowHistory::save(&temp.backup, Some(old), new, run)).unwrap();
}

fn rows_at(temp: &TempBackup, current: &[SavedPlaylist], run: Run) -> Vec<SavedPlaylist> {
    RowHistory::read(&temp.backup).unwrap().rows_at(current, run)
}

#[test]
fn every_run_has_the_rows_of_its_night() {
    let mut temp = TempBackup::new();
    let first = temp.end_run();
    let states =
        [vec![], vec![list("a")], vec![list("ab")], vec![list("ab")], vec![], vec![list("c")]];
    let mut runs = vec![first];
    for pair in states.windows(2) {
        change(&temp, &pair[0], &pair[1]);
        runs.push(temp.end_run());
    }

    assert_eq!(Vec::from_iter(runs.into_iter().map(|run| rows_at(&temp, &states[5], run))), states);
}

#[test]
fn a_run_that_was_killed_changes_no_earlier_one() {
    let mut temp = TempBackup::new();
    let first = temp.end_run();
    change(&temp, &[list("a")], &[list("b")]);
    temp.run_ms += 1_000;
    change(&temp, &[list("b")], &[]);
    assert_eq!(rows_at(&temp, &[], first), [list("a")]);
}

#[test]
fn a_deleted_row_expires_with_its_runs() {
    let mut temp = TempBackup::new();
    let first = temp.end_run();
    change(&temp, &[list("a")], &[]);
    temp.expire_all_runs();
    change(&temp, &[], &[]);
    assert_eq!(rows_at(&temp, &[], first), []);
}

#[test]
fn a_damaged_history_begins_again() {
    let mut temp = TempBackup::new();
    let first = temp.end_run();
    change(&temp, &[list("a")], &[list("b")]);
    temp.damage("history/playlists.json");
    change(&temp, &[list("b")], &[]);
    assert_eq!(rows_at(&temp, &[], first), [list("b")]);
}

#[test]
fn a_restored_playlist_keeps_what_was_added_since() {
    assert_eq!(json!(list("cb").with_videos_of(&list("ab")))["videos"], json!(["a", "b", "c"]));
}

#[test]
fn a_playlist_that_has_lost_nothing_stays() {
    assert_eq!(list("cba").with_videos_of(&list("ab")), None);
}

#[test]
fn a_key_that_only_the_node_knows_comes_back() {
    let sent =
        v1::SavedPlaylist { more_json: r#"{"colour":"red"}"#.to_owned(), ..Default::default() };
    let stored = json!(SavedPlaylist::from(sent.clone()));

    assert_eq!(stored["colour"], "red");
    assert_eq!(
        v1::SavedPlaylist::from(serde_json::from_value::<SavedPlaylist>(stored).unwrap()),
        sent
    );
}
