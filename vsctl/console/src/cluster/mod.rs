//! What the console knows of the cluster.

pub mod data;
pub(crate) mod problems;
pub(crate) mod rates;
