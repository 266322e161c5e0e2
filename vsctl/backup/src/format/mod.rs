//! The documents of a backup: its header, records and runs.

pub mod chat;
pub mod contents;
pub mod history;
pub(crate) mod inventory;
pub mod last_run;
pub(crate) mod of_manifest;
mod old_tables;
pub mod reading;
pub(crate) mod row_history;
pub(crate) mod rows;
pub mod runs;
pub(crate) mod tables;
