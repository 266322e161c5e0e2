//! Running the cluster as a service: its status and problems, nodes, layouts, jobs and settings.
//!
//! The operations are methods of [`services::Services`], each in the file of its subject.

pub(crate) mod chunks;
pub(crate) mod jobs;
pub(crate) mod layout;
mod loss;
pub(crate) mod nodes;
mod orders;
pub(crate) mod problems;
mod redundancy_issues;
pub(crate) mod services;
mod settings;
pub(crate) mod status;
mod survival;
