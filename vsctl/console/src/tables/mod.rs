//! The columns and rows of each pane.

pub(crate) mod library;
pub(crate) mod nodes;
pub(crate) mod problems;
pub(crate) mod table;
