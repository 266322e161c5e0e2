//! Fetches tracks into files, and verifies them.

pub mod file;
pub mod join;
pub mod names;
pub mod nfo;
pub mod recording;
pub mod salvage;
pub mod sink;
pub mod source;
