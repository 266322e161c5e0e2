//! What earlier runs keep of videos, and what pruning deletes.

use super::support::{TempBackup, id, names, record};
use crate::format::{contents::Record, runs::Run};

/// Returns a backup after its first run, which has saved video 1.
fn with_one_run() -> (TempBackup, Run) {
    let mut temp = TempBackup::new();
    temp.save(record(1), "uncut");
    let run = temp.end_run();
    (temp, run)
}

fn titled(title: &str) -> Record {
    Record { title: title.to_owned(), ..record(1) }
}

fn trimmed(at_ms: u64) -> Record {
    let mut record = record(1);
    record.own.facts.replaced_ms = Some(at_ms);
    record
}

fn titles_at(temp: &TempBackup, run: Run) -> Vec<String> {
    temp.history.records_of(&temp.backup, run).into_iter().map(|record| record.title).collect()
}

fn former_titles(temp: &TempBackup) -> Vec<&str> {
    temp.history
        .former_contents(&temp.backup.records[&id(1)])
        .iter()
        .map(|record| record.title.as_str())
        .collect()
}

#[test]
fn a_run_keeps_its_titles() {
    let (mut temp, first) = with_one_run();
    temp.save(titled("Mistake"), "uncut");
    let second = temp.end_run();
    assert_eq!([titles_at(&temp, first), titles_at(&temp, second)], [["Party"], ["Mistake"]]);
}

#[test]
fn a_later_video_is_in_no_earlier_run() {
    let (mut temp, first) = with_one_run();
    temp.save(record(2), "later");
    temp.end_run();
    assert_eq!(titles_at(&temp, first).len(), 1);
}

#[test]
fn an_edit_expires_with_its_runs() {
    let (mut temp, _) = with_one_run();
    temp.save(titled("Feast"), "uncut");
    temp.expire_all_runs();
    assert!(!temp.backup.has_own(&format!("history/{}.json", id(1))));
}

#[test]
fn the_last_record_before_a_trim_outlasts_its_runs() {
    let (mut temp, _) = with_one_run();
    temp.save(titled("Feast"), "uncut");
    temp.end_run();
    temp.save(trimmed(5), "cut");
    temp.expire_all_runs();
    assert_eq!(former_titles(&temp), ["Feast"]);
    assert!(temp.history.unused_files(&temp.backup).unwrap().is_empty());
}

#[test]
fn each_trim_leaves_a_former_content() {
    let (mut temp, _) = with_one_run();
    temp.save(trimmed(5), "cut");
    temp.end_run();
    temp.save(trimmed(6), "shorter");
    temp.expire_all_runs();
    assert_eq!(former_titles(&temp).len(), 2);
}

#[test]
fn a_former_file_is_a_private_video_of_its_own() {
    let former = record(1).as_former_file();
    assert_eq!(former.viewers, names(&[]));
    assert_ne!(former.id, id(1));
    assert_ne!(former.id, trimmed(5).as_former_file().id);
}

#[test]
fn pruning_spares_a_former_file_of_a_kept_run() {
    let (mut temp, _) = with_one_run();
    temp.save(trimmed(5), "cut");
    temp.end_run();
    temp.prune(&[1]);
    assert!(temp.has_file("uncut"));
}

#[test]
fn pruning_deletes_a_former_file_after_its_runs() {
    let (mut temp, _) = with_one_run();
    temp.save(trimmed(5), "cut");
    temp.expire_all_runs();
    temp.prune(&[1]);
    assert_eq!(
        (temp.has_file("uncut"), temp.has_file("cut"), former_titles(&temp).len()),
        (false, true, 0)
    );
}

#[test]
fn pruning_a_video_deletes_the_files_of_all_its_runs() {
    let (mut temp, _) = with_one_run();
    temp.save(trimmed(5), "cut");
    temp.end_run();
    temp.prune(&[]);
    assert_eq!(
        (temp.has_file("uncut"), temp.has_file("cut"), temp.backup.ids().count()),
        (false, false, 0)
    );
}

#[test]
fn pruning_spares_the_file_of_a_duplicate() {
    let (mut temp, _) = with_one_run();
    temp.save(record(2), "uncut");
    temp.end_run();
    temp.prune(&[2]);
    assert!(temp.has_file("uncut"));
}

#[test]
fn pruning_spares_what_a_damaged_record_may_name() {
    let (mut temp, _) = with_one_run();
    temp.damage(&format!("videos/{}.json", id(1)));
    temp.prune(&[1]);
    assert!(temp.has_file("uncut"));
}

#[test]
fn pruning_spares_what_a_damaged_history_may_name() {
    let (mut temp, _) = with_one_run();
    temp.save(trimmed(5), "cut");
    temp.end_run();
    temp.damage(&format!("history/{}.json", id(1)));
    temp.prune(&[1]);
    assert!(temp.has_file("uncut"));
}

#[test]
fn a_lost_list_of_runs_is_rebuilt_from_the_records() {
    let (mut temp, _) = with_one_run();
    temp.save(titled("Mistake"), "uncut");
    temp.end_run();
    temp.damage("runs.json");
    assert_eq!(titles_at(&temp, temp.history.runs.items[0]), ["Party"]);
}

#[test]
fn a_lost_record_is_noticed() {
    let (mut temp, _) = with_one_run();
    std::fs::remove_file(temp.backup.own_path(&format!("videos/{}.json", id(1)))).unwrap();
    temp.reopen();
    assert!(temp.backup.unreadable.contains_key(&id(1)));
}

#[test]
fn a_record_may_not_name_a_file_outside_the_backup() {
    let (mut temp, _) = with_one_run();
    let mut hostile = temp.backup.records[&id(1)].clone();
    hostile.files[0].path = "../secret".into();
    temp.save(hostile, "uncut");
    temp.reopen();
    assert!(temp.backup.records.is_empty());
}
