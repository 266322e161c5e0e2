//! Keeps the catalog as current as the state, and shares it among readers.
//!
//! Invariant: a reader gets a catalog together with the state that it was made of. The changed keys are taken only under
//! the write lock, so whoever holds the read lock and finds none has a current catalog.

use std::sync::Arc;

use tokio::sync::{OwnedRwLockReadGuard, OwnedRwLockWriteGuard};
use vsd_base::boxed;
use vsd_core_catalog::videos::Catalog;

use super::handle::Meta;
use crate::raft::{generation::StateRead, types::MetaError};

/// A read lock on the catalog. Its next update, and all readers after that, wait until this is dropped.
pub(crate) type LockedCatalog = OwnedRwLockReadGuard<Option<Catalog>, Catalog>;

impl Meta {
    /// Returns this node's state with its catalog. The first call builds the catalog. A second call while the caller
    /// still holds the first catalog may wait for ever.
    ///
    /// # Errors
    /// When the state cannot be read.
    #[boxed]
    pub async fn catalog(&self) -> Result<(StateRead, LockedCatalog), MetaError> {
        match self.catalog_if_current().await {
            Some(current) => Ok(current),
            None => self.update_catalog().await,
        }
    }

    async fn catalog_if_current(&self) -> Option<(StateRead, LockedCatalog)> {
        let kept = Arc::clone(&self.catalog).read_owned().await;
        let catalog = OwnedRwLockReadGuard::try_map(kept, Option::as_ref).ok()?;
        Some((self.inner.state.generation().read_if_unchanged()?, catalog))
    }

    async fn update_catalog(&self) -> Result<(StateRead, LockedCatalog), MetaError> {
        let node = self.inner.clone();
        let mut kept = Arc::clone(&self.catalog).write_owned().await;

        let updated = tokio::task::spawn_blocking(move || {
            let (state, changed) = node.state.generation().read_changes();
            // The catalog is taken out, so after a failed update the next call builds it anew.
            let catalog = match kept.take().zip(changed) {
                Some((mut catalog, keys)) => {
                    keys.iter()
                        .try_for_each(|key| catalog.update(key, &state.view(), &node.layouts))?;
                    catalog
                }
                None => Catalog::build(&state.view(), &node.layouts)?,
            };

            *kept = Some(catalog);
            let catalog = OwnedRwLockWriteGuard::downgrade_map(kept, |kept| {
                kept.as_ref().expect("the catalog was put in just now")
            });
            Ok((state, catalog))
        });
        updated.await.map_err(MetaError::stopped)?
    }
}
