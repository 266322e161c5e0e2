//! The rows of each kind of thing: JSON keys and table columns. Keys are a contract with scripts
//! and never change.

pub(crate) mod access;
pub(crate) mod chunk;
pub(crate) mod chunk_map;
pub(crate) mod clip;
pub(crate) mod cluster;
pub(crate) mod disk;
pub(crate) mod duplicates;
pub(crate) mod events;
pub(crate) mod job;
pub(crate) mod layout;
pub(crate) mod library;
pub(crate) mod live;
pub(crate) mod maintenance;
pub(crate) mod node;
pub(crate) mod plan;
pub(crate) mod redundancy;
pub(crate) mod scheme;
pub(crate) mod search;
pub(crate) mod setting;

pub(crate) mod tier;
pub(crate) mod video;
