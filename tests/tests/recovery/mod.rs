//! The ways back: repairs, restores and the nightly backup, where they meet other features.

mod earlier_runs;
mod export;
mod extract;
mod nightly;
mod repair;
mod restore;
mod rot;
pub(crate) mod support;
