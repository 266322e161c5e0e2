//! Fetches tracks into files, and verifies them.

mod coverage;
pub mod fetch;
pub mod file;
mod parallel;
mod part_lock;
mod ranges;
pub mod recording;
pub mod salvage;
pub mod sink;
pub mod source;
pub mod tree;
