//! How a node becomes part of a cluster: its data directory, its admission, and opening its chunk
//! directories.

pub(crate) mod chunk_dirs;
pub(crate) mod data_dir;
pub(crate) mod ephemeral;
pub(crate) mod first_start;
mod forgotten_dirs;
pub(crate) mod marker;
pub(crate) mod request;
