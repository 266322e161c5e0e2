//! The storage role: the node's chunks, in one or more directories, served over HTTP/1.1.
//!
//! Invariants:
//! - One thread writes in each directory, and a PUT is answered only after the fsync that covers it
//!   (DUR-1).
//! - A directory that fails, is slow or is missing does not affect the others (DSK-1).
//! - Memory for chunks is bounded: a request waits for its share before it buffers a byte.
//! - No request deletes anything (SEC-1). Only the node's own garbage collection does, and never a
//!   replica that a sender with newer metadata may count on.

pub mod conditional;
mod copies;
pub mod copy_policy;
pub mod dir_set;
pub mod directory;
pub mod disk;
pub(crate) mod disk_health;
mod file_system;
pub mod gc_fence;
pub mod http;
pub mod identity;
pub mod key_file;
pub(crate) mod metrics;
mod monitor;
mod presence;
pub(crate) mod queue;
mod read_backoff;
pub mod relay;
pub mod reserve;
pub mod sorting;
pub mod store;
#[cfg(test)]
mod tests;
pub mod topology;
