//! The chunk directories of a node: their writers, their HTTP routes and their maintenance.

pub mod bench;
pub mod faults;
pub mod maintenance;
pub mod storage;
