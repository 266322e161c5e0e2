//! Keeps the redundancy of all videos, on the leader: survey, repair, moves, scheme changes, node
//! drain. It also shrinks videos whose original is still stored.
//!
//! Plans follow from the metadata and from what nodes report; the next survey makes a lost plan
//! again. [`Repairer`] carries them out through a [`NodeHost`](crate::cluster::io::NodeHost), so
//! that the daemon and the simulator run the same code.
//!
//! Invariants:
//! - The same answers lead to the same requests: time comes from the host, iteration is ordered,
//!   and nothing is random.
//! - A [`Repairer`] spawns nothing, blocks nothing, and may be dropped at any moment.
//! - State in memory lasts at most for one leader term. Every commit names the term, so that a
//!   deposed leader changes nothing.

mod adoption;
pub(crate) mod asset_placement;
pub(crate) mod cluster_state;
pub(crate) mod commit;
pub mod drain;
pub(crate) mod executor;
pub mod margin;
pub(crate) mod migrate;
mod migration_loop;
mod migration_queue;
pub mod open_uploads;
pub mod plan;
pub mod priority;
pub mod room;
pub mod scheme_policy;
mod shrink;
mod shrink_queue;
mod split_cache;
#[cfg(test)]
pub(crate) mod stage;
pub(crate) mod status;
pub(crate) mod survey;
mod survey_cache;
mod tallies;
pub(crate) mod task;
pub(crate) mod term_state;
mod tiering;
mod totals;
pub mod verify;
pub mod waiting;
mod work_list;

pub use cluster_state::{ChunkReport, DiskReport, MisplacedReplicas, disk_reports_in};
pub use executor::{RepairLoop, Repairer};
pub use status::{ActionTarget, JobProgress, OperatorAction, RepairStatus, WorkState};
