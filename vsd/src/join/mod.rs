//! A node's place in the cluster: its data directory, being admitted, its chunk directories coming into use.

pub(crate) mod chunk_dirs;
pub(crate) mod data_dir;
pub(crate) mod first_start;
mod forgotten_dirs;
pub(crate) mod marker;
pub(crate) mod request;
