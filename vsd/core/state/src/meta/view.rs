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

    /// Visits every record of a table, with one page in memory.
    pub fn for_each<F: TableDef>(&self, mut visit: impl FnMut(&F::Value) -> Read<()>) -> Read<()> {
        let mut after = None;
        loop {
            let mut rows =
                page::<F>(self.tables, &[F::TAG], after.as_ref(), clamped(PAGE_ITEMS_MAX))?;
            rows.iter().try_for_each(|(_, record)| visit(record))?;
            let Some((last, _)) = rows.pop() else { return Ok(()) };
            after = Some(last);
        }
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
