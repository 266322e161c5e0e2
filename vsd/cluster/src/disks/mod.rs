//! The copies on this node's own disks: the tasks that count and restore them, and what they report.
//!
//! [`vsd_core_engine::copies`] has the rules.

mod damage_search;
pub(crate) mod dir_notes;
pub mod keeper;
pub(crate) mod policy;
pub mod report;
mod set_keeper;
