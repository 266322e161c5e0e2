//! Decides which disks of one node hold a chunk. The daemon, the simulator and the model all run this.
//!
//! The mirror lies beneath the cluster, which counts one replica for the node. Chunks are immutable, so
//! two copies cannot disagree, and a disk that returns brings only valid chunks or garbage. Nothing
//! records where a copy is: the indexes of the directories are compared in memory.
//!
//! Invariants (DSK-2):
//! - With a mirror, a PUT is answered after the syncs of two disks, unless only one disk works. A
//!   draining disk counts as working.
//! - A copy is deleted only after the copies that stay were read from their devices.
//! - A copy that is absent is never taken for a deleted one.

pub mod census;
pub mod dirs;
mod plan;
pub mod reconcile;
pub mod room;
#[cfg(test)]
mod tests;
pub mod write;
