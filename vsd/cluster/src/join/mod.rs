//! How a node becomes part of a cluster: its data directory, its admission, and opening its chunk
//! directories.

pub mod chunk_dirs;
pub mod data_dir;
pub mod ephemeral;
pub mod first_start;
mod forgotten_dirs;
pub mod marker;
pub mod recovery_method;
pub mod registration;
pub mod replacement;
pub mod request;
pub mod setup;
