//! When a backup counts as incomplete, and when a run may not write to it.

use vs_wire::v1;

use super::support::{TempBackup, id, names, record};
use crate::{
    create::guards::{check_keeps_list_of_missing, check_same_naming},
    format::{
        contents::{LogPosition, Record},
        last_run::{AccessOutcome, LastRun, MissingVideo},
    },
};

fn run_without_video_1(has_ended: bool) -> LastRun {
    LastRun {
        began_at_ms: 1,
        has_ended,
        missing: vec![MissingVideo { id: id(1), title: "Party".to_owned() }],
        access: AccessOutcome::NotNeeded,
        inventory_ms: None,
    }
}

#[test]
fn a_failed_video_is_named_despite_an_older_record() {
    assert!(
        run_without_video_1(true)
            .incompleteness(|_| true, "today")
            .unwrap()
            .why
            .concat()
            .contains("Party")
    );
}

#[test]
fn a_killed_run_does_not_name_what_it_has_copied() {
    assert!(
        !run_without_video_1(false)
            .incompleteness(|_| true, "today")
            .unwrap()
            .why
            .concat()
            .contains("Party")
    );
}

#[test]
fn another_library_may_not_erase_the_list_of_missing_videos() {
    let mut temp = TempBackup::new();
    temp.backup.header.last_run = Some(run_without_video_1(true));
    assert!(check_keeps_list_of_missing(&temp.backup, &[].into()).is_err());
    assert!(check_keeps_list_of_missing(&temp.backup, &[id(1)].into()).is_ok());
}

#[test]
fn only_an_empty_backup_changes_to_names_by_title() {
    let mut temp = TempBackup::new();
    assert!(check_same_naming(&temp.backup, true).is_ok());
    temp.save(record(1), "film");
    assert!(check_same_naming(&temp.backup, true).is_err());
}

#[test]
fn a_damaged_position_stops_no_library() {
    let mut stored = serde_json::json!(LogPosition::new(v1::LogPosition::default()));
    stored["index"] = 99.into();
    assert_eq!(serde_json::from_value::<LogPosition>(stored).unwrap().verified(), None);
}

#[test]
fn a_record_without_its_subtitles_can_still_repair() {
    let without = |track: &str| Record { unsaved_tracks: vec![track.to_owned()], ..record(1) };
    assert_eq!([without("s0").has_all_media(), without("a0").has_all_media()], [true, false]);
}

#[test]
fn a_record_names_a_removed_account_while_that_can_be_restored() {
    let earlier = Record { owner: "ana".to_owned(), viewers: names(&["ana", "ben"]), ..record(1) };
    let mut now = Record { viewers: names(&[]), ..record(1) };
    now.keep_removed_accounts(&earlier, &["ana".to_owned()]);
    assert_eq!((now.owner, now.viewers), (earlier.owner, names(&["ana"])));
}
