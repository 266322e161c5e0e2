//! The files of a backup's tables. Only their owner may read them, since they have the hashes of passwords.
//!
//! Each table is in `v-stack/tables/NAME.json`, so that damage to one costs no other. `v-stack/tables.json` is written last.
//! It says when they were saved, and has the hash of each, which reveals one that an interrupted run has replaced.

use std::{collections::BTreeMap, path::PathBuf};

use serde::{Deserialize, Serialize};
use vs_core::{
    error::{ErrorCode, Failure},
    hash::Hash,
};

use super::{
    contents::{Backup, read_checked, write_checked},
    last_run::AccessOutcome,
    old_tables,
    rows::{ACCOUNTS, Origin, StoredTable, Table},
};
use crate::medium::{files::damaged_or_missing, folder::FileMode};

const INDEX_FILE: &str = "tables.json";
const INDEX_KEY: &str = "tables";
const FOLDER: &str = "tables";
const TABLE_KEY: &str = "table";

#[derive(Debug, Default, Serialize, Deserialize)]
struct Index {
    origin: Origin,
    /// An empty table has no hash and no file.
    hashes: BTreeMap<String, Option<Hash>>,
}

/// All tables of a backup that can be read.
#[derive(Debug, Default)]
pub(crate) struct Tables {
    pub(crate) by_name: BTreeMap<String, StoredTable>,
    /// Why files cannot be read.
    pub(crate) failures: Vec<Failure>,
    /// The hashes of the intact files in `tables/`.
    on_disk: BTreeMap<String, Hash>,
}

impl Tables {
    pub(crate) fn read(backup: &Backup) -> Self {
        let mut tables = Self::default();
        let is_expected = backup.access_outcome() == Some(AccessOutcome::Saved)
            && !old_tables::has_accounts(backup);

        let mut index = Index::default();
        if is_expected || backup.has_own(INDEX_FILE) {
            match read_checked(backup, &backup.own_path(INDEX_FILE), INDEX_KEY) {
                Ok(read) => index = read,
                Err(failure) => tables.failures.push(failure),
            }
        }
        match backup.medium.entries(&backup.own_path(FOLDER)) {
            Ok(paths) => paths.into_iter().for_each(|path| tables.read_table(backup, &index, path)),
            Err(failure) => tables.failures.push(failure),
        }

        for (name, hash) in &index.hashes {
            if hash.is_none() {
                let empty = StoredTable {
                    origin: index.origin.clone(),
                    is_whole: true,
                    ..StoredTable::default()
                };
                tables.by_name.entry(name.clone()).or_insert(empty);
            } else if !backup.medium.exists(&path_of(backup, name)) {
                tables.failures.push(damaged_or_missing(&path_of(backup, name)));
            }
        }

        // A run deletes the files of earlier releases, so any that are there are the newer ones.
        let (converted, failures) = old_tables::read(backup);
        tables.by_name.extend(converted);
        tables.failures.extend(failures);
        tables
    }

    fn read_table(&mut self, backup: &Backup, index: &Index, path: PathBuf) {
        let name = path.file_name().and_then(|name| name.to_str()?.strip_suffix(".json"));
        // A Mac leaves files such as `._account.json` on a USB disk.
        let Some(name) = name.filter(|name| !name.starts_with('.')) else { return };
        let table: Table = match read_checked(backup, &path, TABLE_KEY) {
            Ok(table) => table,
            Err(failure) => return self.failures.push(failure),
        };

        let hash = hash_of(&table);
        let is_whole = index.hashes.get(name) == Some(&Some(hash));
        let origin = if is_whole {
            index.origin.clone()
        } else {
            Origin { cluster: backup.header.cluster.clone(), ..Origin::default() }
        };
        self.on_disk.insert(name.to_owned(), hash);
        self.by_name.insert(name.to_owned(), StoredTable { table, origin, is_whole });
    }

    /// Returns a table, or fails if it may be in a file that cannot be read.
    pub(crate) fn require(&self, name: &str) -> Result<Table, Failure> {
        match (self.by_name.get(name), self.failures.first()) {
            (Some(stored), _) => Ok(stored.table.clone()),
            (None, Some(failure)) => Err(failure.clone()),
            (None, None) => Ok(Table::default()),
        }
    }

    /// Returns the table of accounts, if the backup has any.
    pub(crate) fn accounts(&self) -> Option<&StoredTable> {
        self.by_name.get(ACCOUNTS).filter(|stored| !stored.table.rows.is_empty())
    }

    /// Lists the accounts that have left the library, and are still in the backup.
    pub(crate) fn removed_accounts(&self) -> Vec<String> {
        let rows = self.accounts().into_iter().flat_map(|stored| &stored.table.rows);
        rows.filter(|row| row.is_removed).map(|row| row.key.clone()).collect()
    }

    /// Lists the files that are damaged. One that only another user may read is not.
    pub(crate) fn damage(&self) -> impl Iterator<Item = &Failure> {
        self.failures.iter().filter(|failure| failure.code != ErrorCode::LocalFile)
    }

    /// Replaces all tables. It writes only those that have changed.
    pub(crate) async fn replace(
        &mut self,
        backup: &Backup,
        origin: Origin,
        tables: BTreeMap<String, Table>,
    ) -> Result<(), Failure> {
        let mut hashes = BTreeMap::new();
        for (name, table) in &tables {
            let path = path_of(backup, name);
            let hash = (*table != Table::default()).then(|| hash_of(table));
            if hash.is_none() && backup.medium.exists(&path) {
                backup.medium.remove(&path).await?;
            } else if hash.is_some() && hash.as_ref() != self.on_disk.get(name) {
                write_checked(backup, &path, TABLE_KEY, table, FileMode::OwnerOnly).await?;
            }
            hashes.insert(name.clone(), hash);
        }

        let index = Index { origin, hashes };
        write_checked(backup, &Self::index_path(backup), INDEX_KEY, &index, FileMode::OwnerOnly)
            .await?;
        old_tables::remove(backup).await?;

        let stored = |table| StoredTable { table, origin: index.origin.clone(), is_whole: true };
        *self = Self {
            by_name: tables.into_iter().map(|(name, table)| (name, stored(table))).collect(),
            failures: Vec::new(),
            on_disk: index
                .hashes
                .into_iter()
                .filter_map(|(name, hash)| Some((name, hash?)))
                .collect(),
        };
        Ok(())
    }

    /// Deletes the rows that have left the library. Call it only after this run has saved the tables.
    pub(crate) async fn prune(&mut self, backup: &Backup) -> Result<(), Failure> {
        let Some(origin) = self.accounts().map(|stored| stored.origin.clone()) else {
            return Ok(());
        };

        let mut tables = BTreeMap::new();
        for (name, stored) in &self.by_name {
            let rows = stored.table.present_rows().cloned().collect();
            tables
                .insert(name.clone(), Table { rows, tombstones: stored.table.tombstones.clone() });
        }
        self.replace(backup, origin, tables).await
    }

    pub(crate) fn index_path(backup: &Backup) -> PathBuf {
        backup.own_path(INDEX_FILE)
    }
}

fn path_of(backup: &Backup, name: &str) -> PathBuf {
    backup.own_path(FOLDER).join(format!("{name}.json"))
}

fn hash_of(table: &Table) -> Hash {
    Hash::of(serde_json::json!(table).to_string().as_bytes())
}
