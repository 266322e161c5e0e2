//! The I/O behind `vsd_core_cluster::cluster`: metadata, PUTs to nodes, asking them what they hold.

pub mod buckets;
pub mod chunks;
pub(crate) mod io;
pub mod writer_steps;
