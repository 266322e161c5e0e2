//! Client library for `vsd`: connections, retries, reading videos, and what the command lines
//! share.
//!
//! Invariants:
//! - A chunk is returned only if its bytes match the hash that was asked for (INT-1).
//! - Every call has a deadline, and every error is a [`Failure`](vs_core::error::Failure).
//! - A change is applied once, however often it is retried (CON-3).

pub mod cli;
pub mod connect;
pub mod faulty_link;
pub mod outbound;
pub mod read;
pub mod s3;
pub mod sidecar;
pub mod span;
pub mod trace;
