//! The I/O behind `vsd_core::cluster`: metadata, PUTs to nodes, asking them what they hold.

pub(crate) mod buckets;
pub(crate) mod chunks;
pub(crate) mod io;
