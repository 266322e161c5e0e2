//! Changes the disks of a running node.
//!
//! The [record](vsd_base::config::DiskRecord) says which disks the node should have. A change is written there
//! first, and the running node then follows it as a start would. So an interrupted change goes on by itself.
//!
//! Invariants:
//! - A directory comes into use only after the checks of a start.
//! - A leaving directory is removed only once its chunks and the metadata journal are elsewhere.

pub mod manager;
pub mod new_dir;
mod sighting;
