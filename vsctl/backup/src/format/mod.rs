//! The documents of a backup: its header, records and runs.

pub mod chat;
pub mod contents;
pub mod history;
pub mod last_run;
pub(crate) mod of_manifest;
pub mod reading;
pub mod runs;
