//! The chunk directories of a node: their writers, their HTTP routes and their maintenance.

#[doc(hidden)]
pub mod bench;
pub mod faults;
pub mod maintenance;
pub mod storage;
