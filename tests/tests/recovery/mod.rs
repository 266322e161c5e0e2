//! The ways back: repairs, restores and the nightly backup, where they meet other features.

mod earlier_runs;
mod encrypted;
mod export;
mod extract;
mod incremental;
mod nightly;
mod removed;
mod repair;
mod restore;
mod rot;
pub(crate) mod support;
mod targets;
