//! Runs the leader's repair executor, and answers `vsctl repair` and `vsctl rebalance`.

pub mod blockers;
pub mod executor;
pub mod service;
