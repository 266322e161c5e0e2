//! What earlier runs had of the rows that can be restored alone, such as playlists.
//!
//! Before a run changes, adds or removes such a row, its former state goes to `v-stack/history/rows.json`. A copy of the
//! table for each run would be simpler, but it would repeat every playlist whenever one changes.

use std::collections::{BTreeMap, BTreeSet};

use serde::{Deserialize, Serialize};
use vs_core::error::{ErrorCode, Failure};

use super::{
    contents::{Backup, read_checked, write_checked},
    old_tables,
    rows::Row,
    runs::{Run, Runs},
};
use crate::medium::folder::FileMode;

const FILE: &str = "history/rows.json";
const KEY: &str = "history";

/// What a key had in the runs before this time, and after that of its entry before.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
struct EarlierRow {
    table: String,
    until_ms: u64,
    key: String,
    /// `None` if there was no such row.
    row: Option<Row>,
}

/// The earlier rows of all tables, the oldest of each table first.
#[derive(Clone, Debug, Default, PartialEq)]
pub(crate) struct RowHistory(Vec<EarlierRow>);

/// The run that is being made, and those that are kept so far.
#[derive(Clone, Copy, Debug)]
pub(crate) struct NewRun<'a> {
    pub(crate) at_ms: u64,
    pub(crate) earlier: &'a Runs,
}

/// The rows of one table before and after a run.
#[derive(Clone, Copy, Debug)]
pub(crate) struct TableChange<'a> {
    pub(crate) table: &'a str,
    pub(crate) old: &'a [Row],
    pub(crate) new: &'a [Row],
}

impl RowHistory {
    pub(crate) fn read(backup: &Backup) -> Result<Self, Failure> {
        let mut history = Self::read_own(backup)?;
        for (table, until_ms, key, row) in old_tables::read_history(backup)? {
            let entry = EarlierRow { table: table.to_owned(), until_ms, key, row };
            // A run that was interrupted may have converted it already.
            if !history.0.contains(&entry) {
                history.0.push(entry);
            }
        }
        history.0.sort_by_key(|entry| entry.until_ms);
        Ok(history)
    }

    fn read_own(backup: &Backup) -> Result<Self, Failure> {
        if !backup.has_own(FILE) {
            return Ok(Self::default());
        }
        read_checked(backup, &backup.own_path(FILE), KEY).map(Self)
    }

    /// Saves what a run is about to replace, so call it before the tables are written. A damaged history begins again, of
    /// which the run has warned.
    pub(crate) async fn save(
        backup: &Backup,
        changes: &[TableChange<'_>],
        run: NewRun<'_>,
    ) -> Result<(), Failure> {
        let mut history = match Self::read(backup) {
            Err(failure) if failure.code == ErrorCode::Integrity => {
                Self::read_own(backup).unwrap_or_default()
            }
            read => read?,
        };
        changes.iter().for_each(|change| history.add(*change, run.at_ms));
        history.drop_expired(run.earlier);

        if Self::read_own(backup).is_ok_and(|stored| stored == history) {
            return Ok(());
        }
        write_checked(backup, &backup.own_path(FILE), KEY, &history.0, FileMode::OwnerOnly).await
    }

    fn add(&mut self, change: TableChange<'_>, until_ms: u64) {
        let [old, new] = [change.old, change.new].map(named_by_key);
        for key in old.keys().chain(new.keys()).collect::<BTreeSet<_>>() {
            if old.get(key).map(|row| &row.value) != new.get(key).map(|row| &row.value) {
                self.0.push(EarlierRow {
                    table: change.table.to_owned(),
                    until_ms,
                    key: (*key).to_owned(),
                    row: old.get(key).copied().cloned(),
                });
            }
        }
    }

    fn drop_expired(&mut self, runs: &Runs) {
        let mut since_ms = BTreeMap::new();
        self.0.retain(|entry| {
            let since = since_ms.insert((entry.table.clone(), entry.key.clone()), entry.until_ms);
            runs.has_one_in(since.unwrap_or(0)..entry.until_ms)
        });
    }

    /// Returns the rows that a run had of a table.
    pub(crate) fn rows_at(&self, table: &str, current: &[Row], run: Run) -> Vec<Row> {
        let mut rows = named_by_key(current);
        let later =
            self.0.iter().rev().filter(|entry| entry.table == table && entry.until_ms > run.at_ms);
        for entry in later {
            match &entry.row {
                Some(row) => rows.insert(&entry.key, row),
                None => rows.remove(entry.key.as_str()),
            };
        }
        rows.into_values().cloned().collect()
    }
}

fn named_by_key(rows: &[Row]) -> BTreeMap<&str, &Row> {
    rows.iter().filter(|row| !row.name.is_empty()).map(|row| (row.key.as_str(), row)).collect()
}
