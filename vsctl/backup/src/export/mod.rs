//! Writes an [export](vs_export) of a library or of a backup, and reads one back.

mod cache;
pub(crate) mod describe;
pub mod from_library;
pub mod read_back;
