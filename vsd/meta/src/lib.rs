//! The metadata of a node: Raft on RocksDB, and the certificates and keys that protect it.

#[doc(hidden)]
pub mod bench;
pub mod meta;
pub mod raft;
pub mod sealing;
#[cfg(any(test, feature = "testing"))]
pub mod testing;
pub mod tls;

pub use meta::handle::Meta;
