//! Fetches tracks into files, and verifies them.

pub mod file;
pub mod recording;
pub mod salvage;
pub mod sink;
pub mod source;
