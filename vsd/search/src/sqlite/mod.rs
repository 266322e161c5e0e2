//! The embedded engine: SQLite FTS5 in the node's data directory.

pub(crate) mod files;
mod statements;
