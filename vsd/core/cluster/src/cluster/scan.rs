//! Goes through assets without holding up other work: all of them, or those that have changed.

use std::{collections::BTreeSet, time::Duration};

use vs_core::{id::AssetId, limit::PAGE_ITEMS_MAX};
use vsd_core_state::meta::{TableError, table::AssetRecord};

use super::io::{MetaState, NodeHost};

/// How long a scan pauses after a full page of assets.
const PAGE_PAUSE: Duration = Duration::from_millis(1);

/// The next assets of a scan. It pauses after each full page, because scans, copies and the actions
/// of operators share one async task: until it yields, nothing else runs and it cannot be stopped.
pub(crate) async fn asset_page<S: NodeHost>(
    host: &S,
    state: &S::State,
    after: Option<AssetId>,
) -> Result<Vec<AssetRecord>, TableError> {
    let page = state.view().assets(after, PAGE_ITEMS_MAX)?;
    if page.len() == PAGE_ITEMS_MAX as usize {
        host.sleep(PAGE_PAUSE).await;
    }
    Ok(page)
}

/// Makes the same pauses in a scan that looks assets up one by one.
#[derive(Debug, Default)]
pub(crate) struct ScanPacer {
    assets: u32,
}

impl ScanPacer {
    pub(crate) async fn count_asset(&mut self, host: &impl NodeHost) {
        self.assets = (self.assets + 1) % PAGE_ITEMS_MAX;
        if self.assets == 0 {
            host.sleep(PAGE_PAUSE).await;
        }
    }
}

/// How far some work has followed the changes of assets.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct ChangeCursor {
    index: Option<u64>,
}

impl ChangeCursor {
    /// The assets that have changed since the last call. `None` at the first call, and whenever that
    /// is not known: then any asset may have.
    pub(crate) fn advance(
        &mut self,
        state: &impl MetaState,
    ) -> Result<Option<BTreeSet<AssetId>>, TableError> {
        let changed = self.index.map(|index| state.changed_assets(index)).transpose()?;
        self.index = Some(state.applied_index()?);
        Ok(changed.flatten())
    }

    /// Advances the cursor, and returns the assets that changed since the last call, or all assets
    /// if the changes are unknown.
    pub(crate) async fn advance_or_list<S: NodeHost>(
        &mut self,
        host: &S,
        state: &S::State,
    ) -> Result<BTreeSet<AssetId>, TableError> {
        let mut advanced = *self;
        let assets = match advanced.advance(state)? {
            Some(changed) => changed,
            None => all_assets(host, state).await?,
        };
        *self = advanced;
        Ok(assets)
    }
}

async fn all_assets<S: NodeHost>(
    host: &S,
    state: &S::State,
) -> Result<BTreeSet<AssetId>, TableError> {
    let mut assets = BTreeSet::new();
    loop {
        let page = state.view().asset_ids(assets.last().copied(), PAGE_ITEMS_MAX)?;
        if page.is_empty() {
            return Ok(assets);
        }
        if page.len() == PAGE_ITEMS_MAX as usize {
            host.sleep(PAGE_PAUSE).await;
        }
        assets.extend(page);
    }
}

/// The few assets whose records meet a condition, kept up to date without reading the others again.
#[derive(Debug, Default)]
pub(crate) struct AssetSelection {
    cursor: ChangeCursor,
    /// The assets that met the condition, or have not been checked since they changed.
    assets: BTreeSet<AssetId>,
}

impl AssetSelection {
    /// What `select` makes of the assets for which it returns something, in the order of their ids.
    /// It must be the same function at every call.
    pub(crate) async fn select<S: NodeHost, T: Send>(
        &mut self,
        host: &S,
        state: &S::State,
        select: fn(AssetRecord) -> Option<T>,
    ) -> Result<Vec<T>, TableError> {
        self.assets.append(&mut self.cursor.advance_or_list(host, state).await?);

        let mut selected = Vec::new();
        let mut pacer = ScanPacer::default();
        for id in self.assets.clone() {
            match state.view().asset(id)?.and_then(select) {
                Some(found) => selected.push(found),
                None => drop(self.assets.remove(&id)),
            }
            pacer.count_asset(host).await;
        }
        Ok(selected)
    }
}
