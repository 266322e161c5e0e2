//! The JSON that `vsctl` and the HTTP API both give. Its keys are a contract with scripts and never
//! change.

pub mod access;
pub mod cell;
pub mod clips;
pub mod cluster;
pub mod dates;
pub mod disks;
pub mod efficiency;
pub mod filter;
pub mod library;
pub mod live;
pub mod query;
pub mod search;
pub mod settings;
pub mod values;
pub mod video;
pub mod views;
