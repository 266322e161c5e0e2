//! The metadata of one node: tables, the applied index, and a digest of everything that was ever
//! written, which is used to compare replicas (CON-2).

use std::{
    collections::{BTreeMap, BTreeSet},
    hash::{DefaultHasher, Hash, Hasher},
    sync::Arc,
};

use vs_core::id::AssetId;
use vsd_core_cluster::cluster::MetaState;
use vsd_core_state::meta::{
    AssetChanges, CommandEntry, MemKvStore, TableError, Txn, View, apply::apply, table::Response,
};

/// What one entry has changed.
#[derive(Debug, Default)]
pub struct Change {
    writes: BTreeMap<Vec<u8>, Option<Vec<u8>>>,
    /// The digest of the state after this change.
    pub digest: u64,
}

#[derive(Clone, Debug, Default)]
pub struct Replica {
    tables: Arc<MemKvStore>,
    asset_changes: Arc<AssetChanges>,
    applied: u64,
    digest: u64,
}

impl Replica {
    /// The initial state.
    #[must_use]
    pub fn new(tables: MemKvStore) -> Self {
        Self { tables: Arc::new(tables), ..Self::default() }
    }

    #[must_use]
    pub fn applied(&self) -> u64 {
        self.applied
    }

    #[must_use]
    pub fn digest(&self) -> u64 {
        self.digest
    }

    #[must_use]
    pub fn tables(&self) -> &Arc<MemKvStore> {
        &self.tables
    }

    /// Applies the next entry.
    ///
    /// # Panics
    /// When the tables cannot be read, which is impossible in memory.
    pub fn apply(&mut self, entry: &CommandEntry) -> (Response, Change) {
        let index = self.applied + 1;
        let mut txn = Txn::new(&*self.tables);
        let response = apply(&mut txn, index, entry).expect("tables in memory can be read");
        let writes = txn.into_writes();
        let mut digest = DefaultHasher::new();
        (self.digest, index, &writes).hash(&mut digest);
        let change = Change { writes, digest: digest.finish() };
        self.copy(&change);
        (response, change)
    }

    /// Takes what the next entry has changed in another replica.
    pub fn copy(&mut self, change: &Change) {
        Arc::make_mut(&mut self.tables).write(change.writes.clone());
        (self.applied, self.digest) = (self.applied + 1, change.digest);
        Arc::make_mut(&mut self.asset_changes).record(self.applied, change.writes.keys());
    }

    #[must_use]
    pub fn snapshot(&self) -> Snapshot {
        Snapshot {
            tables: Arc::clone(&self.tables),
            asset_changes: Arc::clone(&self.asset_changes),
            applied: self.applied,
        }
    }
}

/// The state at one moment.
#[derive(Clone, Debug)]
pub struct Snapshot {
    tables: Arc<MemKvStore>,
    asset_changes: Arc<AssetChanges>,
    applied: u64,
}

impl MetaState for Snapshot {
    fn view(&self) -> View<'_> {
        View::new(&*self.tables)
    }

    fn applied_index(&self) -> Result<u64, TableError> {
        Ok(self.applied)
    }

    fn changed_assets(&self, after: u64) -> Result<Option<BTreeSet<AssetId>>, TableError> {
        self.asset_changes.after(after).map(|changes| changes.assets(self.view())).transpose()
    }
}
