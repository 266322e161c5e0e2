//! A list that a backup keeps in one document, and what earlier runs had of it.
//!
//! The document has the current rows, where every release looks for them. Before a run changes, adds or removes a row,
//! its former state goes to `v-stack/history/NAME.json`. A copy of the document for each run would be simpler, but it
//! would repeat every playlist whenever one changes.

use std::collections::{BTreeMap, BTreeSet};

use serde::{Deserialize, Serialize, de::DeserializeOwned};
use vs_core::error::{ErrorCode, Failure};

use crate::{
    format::{
        contents::{Backup, read_checked, write_checked},
        runs::{Run, Runs},
    },
    medium::folder::FileMode,
};

const HISTORY_KEY: &str = "history";

/// Reads the document `NAME.json`, which is empty if it was never written.
pub(crate) fn read_table<T: DeserializeOwned + Default>(
    backup: &Backup,
    name: &str,
) -> Result<T, Failure> {
    read_if_present(backup, &format!("{name}.json"), name)
}

fn read_if_present<T: DeserializeOwned + Default>(
    backup: &Backup,
    file: &str,
    key: &str,
) -> Result<T, Failure> {
    if backup.has_own(file) {
        read_checked(backup, &backup.own_path(file), key)
    } else {
        Ok(T::default())
    }
}

/// A row that earlier runs keep.
pub(crate) trait Row: Clone + PartialEq + Serialize + DeserializeOwned {
    const TABLE: &str;

    /// Returns what tells the row from the others, whatever is changed in it.
    fn key(&self) -> String;
}

/// What a key had in the runs before this time, and after that of its entry before.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
struct EarlierRow<T> {
    until_ms: u64,
    key: String,
    /// `None` if there was no such row.
    row: Option<T>,
}

/// The earlier rows of a table, the oldest first.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct RowHistory<T>(Vec<EarlierRow<T>>);

/// The run that is being made, and those that are kept so far.
#[derive(Clone, Copy, Debug)]
pub struct NewRun<'a> {
    pub(crate) at_ms: u64,
    pub(crate) earlier: &'a Runs,
}

impl<T: Row> RowHistory<T> {
    fn file() -> String {
        format!("history/{}.json", T::TABLE)
    }

    pub(crate) fn read(backup: &Backup) -> Result<Self, Failure> {
        read_if_present(backup, &Self::file(), HISTORY_KEY).map(Self)
    }

    /// Saves what a run is about to replace, so call it before the document is written. `old` is `None` if that cannot be
    /// read. A damaged history begins again, of which the run has warned.
    pub(crate) async fn save(
        backup: &Backup,
        old: Option<&[T]>,
        new: &[T],
        run: NewRun<'_>,
    ) -> Result<(), Failure> {
        let before = match Self::read(backup) {
            Err(failure) if failure.code == ErrorCode::Integrity => None,
            read => Some(read?),
        };
        let mut history = before.clone().unwrap_or(Self(Vec::new()));
        history.add(old.unwrap_or(new), new, run.at_ms);
        history.drop_expired(run.earlier);

        if before.as_ref() == Some(&history) {
            return Ok(());
        }
        write_checked(
            backup,
            &backup.own_path(&Self::file()),
            HISTORY_KEY,
            &history.0,
            FileMode::OwnerOnly,
        )
        .await
    }

    fn add(&mut self, old: &[T], new: &[T], until_ms: u64) {
        let [old, new] = [old, new].map(by_key);
        for key in old.keys().chain(new.keys()).collect::<BTreeSet<_>>() {
            if old.get(key) != new.get(key) {
                self.0.push(EarlierRow {
                    until_ms,
                    key: key.clone(),
                    row: old.get(key).copied().cloned(),
                });
            }
        }
    }

    fn drop_expired(&mut self, runs: &Runs) {
        let mut since_ms = BTreeMap::new();
        self.0.retain(|entry| {
            runs.has_one_in(
                since_ms.insert(entry.key.clone(), entry.until_ms).unwrap_or(0)..entry.until_ms,
            )
        });
    }

    /// Returns the rows that a run had.
    pub(crate) fn rows_at(&self, current: &[T], run: Run) -> Vec<T> {
        let mut rows = by_key(current);
        for entry in self.0.iter().rev().filter(|entry| entry.until_ms > run.at_ms) {
            match &entry.row {
                Some(row) => rows.insert(entry.key.clone(), row),
                None => rows.remove(&entry.key),
            };
        }
        rows.into_values().cloned().collect()
    }
}

fn by_key<T: Row>(rows: &[T]) -> BTreeMap<String, &T> {
    rows.iter().map(|row| (row.key(), row)).collect()
}
