//! The metadata journal of a node: the task that writes it, and what a stopped node finds of it.
//!
//! [`vsd_core_cluster::journal`] has the format and the rules.

pub mod absent_dirs;
pub mod given_up;
mod holder;
pub mod keeper;
pub mod key_files;
pub mod recovery_mark;
pub mod replayed;
mod stamp;
pub mod survey;
