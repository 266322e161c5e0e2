//! Cache of decoded layouts, which are long and often needed. The layout of an epoch never changes,
//! so entries stay valid.

use std::{
    collections::{BTreeMap, BTreeSet},
    sync::{Arc, Mutex, MutexGuard},
};

use vs_core::{id::Epoch, layout::Layout, sync::lock};

use super::{kv::TableError, view::View};

/// The most layouts that are cached individually. Usually only a few are in use, and one of 4,096
/// slots takes 200 KiB.
const LAYOUTS_MAX: usize = 32;
/// How many of the newest epochs readers get, whether or not they place an asset. Epochs between an
/// asset's own one and these are not needed: a chunk that was moved by one is found by asking every
/// node.
const RECENT_EPOCHS_MAX: u64 = 16;

/// Decoded layouts by epoch. Clones share the cache.
#[derive(Clone, Debug, Default)]
pub struct LayoutCache(Arc<Mutex<Cached>>);

#[derive(Debug)]
struct Cached {
    by_epoch: BTreeMap<Epoch, Arc<Layout>>,
    /// The last result of [`LayoutCache::in_use`], and its epochs.
    in_use: (BTreeSet<Epoch>, Arc<[Layout]>),
}

impl Default for Cached {
    fn default() -> Self {
        Self { by_epoch: BTreeMap::new(), in_use: (BTreeSet::new(), Arc::new([])) }
    }
}

#[allow(
    clippy::missing_errors_doc,
    reason = "every read fails when the tables cannot be read, and only then"
)]
impl LayoutCache {
    /// The layout of an epoch, if the state has it.
    pub fn get(&self, view: &View<'_>, epoch: Epoch) -> Result<Option<Arc<Layout>>, TableError> {
        if let Some(known) = self.cached().by_epoch.get(&epoch) {
            return Ok(Some(known.clone()));
        }

        let Some(layout) = view.layout(epoch)?.map(Arc::new) else { return Ok(None) };
        let known = &mut self.cached().by_epoch;
        known.insert(epoch, layout.clone());
        if known.len() > LAYOUTS_MAX {
            known.pop_first();
        }
        Ok(Some(layout))
    }

    /// The current layout. `None` before the bootstrap.
    pub fn current(&self, view: &View<'_>) -> Result<Option<Arc<Layout>>, TableError> {
        view.current_epoch()?.map_or(Ok(None), |epoch| self.get(view, epoch))
    }

    /// The number of nodes on which a layout can place one key; 0 if it is missing.
    pub fn width(&self, view: &View<'_>, epoch: Epoch) -> Result<usize, TableError> {
        Ok(self.get(view, epoch)?.map_or(0, |layout| layout.width()))
    }

    /// The layouts that place assets or pending versions, and the newest ones, oldest first.
    pub fn in_use(&self, view: &View<'_>) -> Result<Arc<[Layout]>, TableError> {
        let mut epochs: BTreeSet<_> =
            view.epochs_in_use()?.into_iter().map(|(epoch, _)| epoch).collect();
        // Layouts older than this are left out. They will be pruned, and the cached list would
        // still have them.
        let oldest = epochs.first().copied().or(view.current_epoch()?);
        epochs.extend(newest(view)?.filter(|epoch| Some(*epoch) >= oldest));

        let (asked, known) = self.cached().in_use.clone();
        if asked == epochs {
            return Ok(known);
        }

        // Layouts that the last result has need not be decoded again.
        let mut layouts = Vec::new();
        for epoch in &epochs {
            match known.binary_search_by_key(epoch, |layout| layout.epoch) {
                Ok(at) => layouts.push(known[at].clone()),
                Err(_) => layouts.extend(view.layout(*epoch)?),
            }
        }

        let layouts: Arc<[Layout]> = layouts.into();
        self.cached().in_use = (epochs, layouts.clone());
        Ok(layouts)
    }

    /// The layouts that a reader of an asset needs: the one that places it and the newest ones
    /// after that, oldest first.
    pub fn for_reader(
        &self,
        view: &View<'_>,
        since: Epoch,
    ) -> Result<Vec<Arc<Layout>>, TableError> {
        let newer = newest(view)?.filter(|epoch| *epoch > since);
        let mut layouts = Vec::new();
        for epoch in std::iter::once(since).chain(newer) {
            layouts.extend(self.get(view, epoch)?);
        }
        Ok(layouts)
    }

    fn cached(&self) -> MutexGuard<'_, Cached> {
        lock(&self.0)
    }
}

/// The newest epochs up to the current one, oldest first. Some may have no layout any more.
fn newest(view: &View<'_>) -> Result<impl Iterator<Item = Epoch> + use<>, TableError> {
    let current = view.current_epoch()?.map_or(0, |epoch| epoch.0);
    let first = (current + 1).saturating_sub(RECENT_EPOCHS_MAX).max(1);
    Ok((first..=current).map(Epoch))
}
