//! `vsd start`, `stop` and `status`: a node in the background, on a machine where no service manager
//! runs it.
//!
//! Invariants:
//! - `start` never creates a library, and starts no node that a systemd unit is responsible for.
//! - `stop` signals only a daemon that holds the lock of this data directory.
//! - A join token is never an argument of a process.

mod holder;
mod launch;
pub(crate) mod log_file;
mod logout;
pub(crate) mod start;
pub(crate) mod status;
pub(crate) mod stop;
mod summary;
mod unit;
