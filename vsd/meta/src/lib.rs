//! The metadata of a node: Raft on RocksDB, and the certificates and keys that protect it.

#[doc(hidden)]
pub mod bench;
pub mod raft;
pub mod sealing;
pub mod service;
#[cfg(any(test, feature = "testing"))]
pub mod testing;
pub mod tls;

pub use crate::service::handle::Meta;
