//! Runs the leader's repair executor, and answers `vsctl repair` and `vsctl rebalance`.

pub(crate) mod executor;
pub(crate) mod holdups;
pub(crate) mod service;
