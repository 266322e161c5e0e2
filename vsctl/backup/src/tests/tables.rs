//! What earlier runs keep of rows, and how the tables of earlier releases are read.

use std::{collections::BTreeMap, fs};

use serde_json::{Value, json};
use vs_wire::v1;

use super::support::{TempBackup, block_on, id};
use crate::{
    format::{
        contents::write_checked,
        row_history::{NewRun, RowHistory, TableChange},
        rows::{Origin, Row, Table},
        runs::Run,
        tables::Tables,
    },
    medium::folder::FileMode,
    tables::save::keep_deleted,
};

fn list(videos: &str) -> Row {
    Row { name: "Trip".to_owned(), ..Row::new("1".to_owned(), &videos) }
}

fn change(temp: &TempBackup, old: &[Row], new: &[Row]) {
    let run = NewRun { at_ms: temp.run_ms, earlier: &temp.history.runs };
    let change = TableChange { table: "playlist", old, new };
    block_on(RowHistory::save(&temp.backup, &[change], run)).unwrap();
}

fn rows_at(temp: &TempBackup, current: &[Row], run: Run) -> Vec<Row> {
    RowHistory::read(&temp.backup).unwrap().rows_at("playlist", current, run)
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
    temp.damage("history/rows.json");
    change(&temp, &[list("b")], &[]);
    assert_eq!(rows_at(&temp, &[], first), [list("b")]);
}

fn table_of(rows: &[Row]) -> Table {
    Table { rows: rows.to_vec(), tombstones: Vec::new() }
}

fn save(temp: &TempBackup, saved_at_ms: u64, tables: &[(&str, Row)]) {
    let tables =
        tables.iter().map(|(name, row)| ((*name).to_owned(), table_of(std::slice::from_ref(row))));
    let origin = Origin { saved_at_ms, ..Origin::default() };
    block_on(Tables::read(&temp.backup).replace(&temp.backup, origin, BTreeMap::from_iter(tables)))
        .unwrap();
}

#[test]
fn a_damaged_table_costs_no_other_and_is_written_again() {
    let mut temp = TempBackup::new();
    let both = [("playlist", list("a")), ("colour", list("red"))];
    save(&temp, 1, &both);
    temp.damage("tables/playlist.json");

    let tables = Tables::read(&temp.backup);
    assert!(tables.require("playlist").is_err());
    assert_eq!(tables.require("colour").unwrap().rows, [list("red")]);

    save(&temp, 2, &both);
    assert_eq!(Tables::read(&temp.backup).require("playlist").unwrap().rows, [list("a")]);
}

#[test]
fn a_table_of_an_interrupted_run_proves_no_deletion() {
    let temp = TempBackup::new();
    save(&temp, 1, &[("playlist", list("a"))]);
    let index = fs::read(Tables::index_path(&temp.backup)).unwrap();
    save(&temp, 2, &[("playlist", list("b"))]);
    fs::write(Tables::index_path(&temp.backup), index).unwrap();

    let stored = &Tables::read(&temp.backup).by_name["playlist"];
    assert_eq!((stored.is_whole, stored.origin.saved_at_ms), (false, 0));
}

#[test]
fn a_deleted_row_stays_only_if_its_table_or_its_video_asks_for_that() {
    let of_video =
        |number| Row { video: id(number).to_string(), ..Row::new(number.to_string(), &0) };
    let earlier = table_of(&[of_video(1), of_video(2)]);
    let kept = |keeps_deleted| {
        let mut table = Table::default();
        let kind = v1::BackupTable { keeps_deleted, ..Default::default() };
        keep_deleted(&mut table, &earlier, &kind, |video| video == id(1));
        Vec::from_iter(table.rows.into_iter().map(|row| (row.key, row.is_removed)))
    };

    assert_eq!(kept(false), [("1".to_owned(), false)]);
    assert_eq!(kept(true), [("1".to_owned(), true), ("2".to_owned(), true)]);
}

fn write_old_access(temp: &TempBackup, access: &Value) {
    let path = temp.backup.own_path("access.json");
    block_on(write_checked(&temp.backup, &path, "access", access, FileMode::OwnerOnly)).unwrap();
}

#[test]
fn the_limits_in_an_old_role_are_read() {
    let temp = TempBackup::new();
    let kid =
        json!({ "name": "kid", "role": "viewer, rated up to 12 (limited)", "only": ["Kids"] });
    let teen = json!({ "name": "teen", "role": "uploader, age 16" });
    // An earlier `vsctl` has dropped the folders, which it did not know.
    let stripped = json!({ "name": "tot", "role": "viewer (limited)" });
    let groups = json!([{ "name": "family", "members": ["kid"] }]);
    write_old_access(&temp, &json!({ "accounts": [kid, teen, stripped], "groups": groups }));

    let rows = Tables::read(&temp.backup).require("account").unwrap().rows;
    let limits = |row: &Row| {
        json!(["role", "only", "age_limit", "unrated_in", "groups"].map(|key| &row.value[key]))
    };
    assert_eq!(limits(&rows[0]), json!(["viewer", ["Kids"], 12, [], ["family"]]));
    assert_eq!(limits(&rows[1]), json!(["uploader", null, 16, null, []]));
    assert_eq!(limits(&rows[2]), json!(["viewer", [], null, null, []]));
}

#[test]
fn the_first_run_deletes_the_files_of_an_earlier_release() {
    let temp = TempBackup::new();
    write_old_access(&temp, &json!({ "accounts": [{ "name": "ana", "role": "admin" }] }));
    save(&temp, 1, &[("account", list("ben"))]);

    assert!(!temp.backup.has_own("access.json"));
    assert_eq!(Tables::read(&temp.backup).require("account").unwrap().rows, [list("ben")]);
}
