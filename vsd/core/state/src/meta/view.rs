//! [`View`], the typed reads of the state. Each of its getters is in the file of its table.
//!
//! A view is as current and as consistent as the tables it reads. Lists are paged: at most
//! [`PAGE_ITEMS_MAX`] items, starting after a given one.

use vs_core::limit::PAGE_ITEMS_MAX;

use super::{
    kv::{KvStore, TableError},
    table_def::{TableDef, page},
};

/// The result of a read.
pub(crate) type Read<T> = Result<T, TableError>;

/// Typed reads of tables. Each fails only when the tables cannot be read.
#[derive(Clone, Copy)]
pub struct View<'a> {
    pub tables: &'a dyn KvStore,
}

impl std::fmt::Debug for View<'_> {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("View").finish_non_exhaustive()
    }
}

impl<'a> View<'a> {
    #[must_use]
    pub fn new(tables: &'a dyn KvStore) -> Self {
        Self { tables }
    }

    pub fn all<F: TableDef>(&self, limit: usize) -> Read<Vec<F::Value>> {
        Ok(page::<F>(self.tables, &[F::TAG], None, limit)?
            .into_iter()
            .map(|(_, value)| value)
            .collect())
    }

    /// The records of a table behind `after`, with one page in memory. An error is the last item.
    pub fn records<F: TableDef>(
        self,
        mut after: Option<F::Id>,
    ) -> impl Iterator<Item = Read<F::Value>> + use<'a, F> {
        let mut rows = Vec::new().into_iter();
        let mut has_failed = false;
        std::iter::from_fn(move || {
            if rows.len() == 0 && !has_failed {
                match page::<F>(self.tables, &[F::TAG], after.as_ref(), clamped(PAGE_ITEMS_MAX)) {
                    Ok(next) => rows = next.into_iter(),
                    Err(error) => {
                        has_failed = true;
                        return Some(Err(error));
                    }
                }
            }
            let (id, record) = rows.next()?;
            after = Some(id);
            Some(Ok(record))
        })
    }

    /// Visits every record of a table.
    pub fn for_each<F: TableDef>(&self, mut visit: impl FnMut(&F::Value) -> Read<()>) -> Read<()> {
        self.records::<F>(None).try_for_each(|record| visit(&record?))
    }

    /// All records of a table that `is_wanted` takes.
    pub fn matching<F: TableDef>(
        &self,
        is_wanted: impl Fn(&F::Value) -> bool,
    ) -> Read<Vec<F::Value>> {
        self.records::<F>(None).filter(|record| record.as_ref().map_or(true, &is_wanted)).collect()
    }

    pub fn list<F: TableDef>(&self, after: Option<F::Id>, limit: u32) -> Read<Vec<F::Value>> {
        let found = page::<F>(self.tables, &[F::TAG], after.as_ref(), clamped(limit))?;
        Ok(found.into_iter().map(|(_, value)| value).collect())
    }
}

/// The number of items on a page.
pub(crate) fn clamped(limit: u32) -> usize {
    usize::try_from(limit.min(PAGE_ITEMS_MAX)).unwrap_or(usize::MAX)
}
