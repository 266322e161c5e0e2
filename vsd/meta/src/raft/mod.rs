//! openraft and RocksDB: log, state, snapshots, transport, elections, leadership, proposals and
//! linearizable reads.

mod batch;
pub(crate) mod clock;
pub(crate) mod database;
pub mod elections;
mod gather;
pub(crate) mod generation;
pub(crate) mod history;
pub(crate) mod landmarks;
pub(crate) mod leadership;
pub(crate) mod log;
pub(crate) mod network;
pub mod offline;
pub mod peers;
pub(crate) mod propose;
pub mod quorum;
mod read_cache;
pub(crate) mod read_index;
pub mod rebuild;
pub mod rollback;
mod snapshot_check;
pub mod snapshot_file;
pub(crate) mod snapshot_transfer;
pub(crate) mod snapshots;
pub mod staged;
pub(crate) mod standing;
pub(crate) mod state;
pub(crate) mod syncer;
mod torn_wal;
pub mod twins;
pub(crate) mod types;
mod unsynced;
