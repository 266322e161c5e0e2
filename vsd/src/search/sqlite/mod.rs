//! The embedded engine: SQLite FTS5 in the node's data directory.

pub(super) mod files;
mod statements;
