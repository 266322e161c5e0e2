//! What an operator does with a cluster: its status, the checks of `vsctl doctor`, its nodes, jobs
//! and settings, and its backups.
//!
//! Most operations are methods of [`service::AdminService`], each in the file of its subject. The
//! checks look at every part of a [`node::Node`], so that list of its parts is here too.

pub mod assembly;
pub mod backup;
mod disks;
pub mod doctor;
pub mod erasure;
pub mod grpc;
pub(crate) mod jobs;
pub mod node;
pub mod nodes;
pub mod operations;
mod orders;
pub mod service;
mod settings;
pub mod status;
pub mod upgrade;
