//! The metadata of the cluster as this node has it, agreed on by Raft.
//!
//! What commands do is decided in [`vsd_core_state::meta`]; here they are proposed and their result is
//! read.
//!
//! Invariants:
//! - DUR-1: a proposal is answered once its entry is synced on a quorum and applied.
//! - CON-1: [`handle::Meta::read`] shows every write acknowledged before the call;
//!   [`handle::Meta::stale`] says how old it may be.
//! - Raft has threads of its own, so that bulk data never delays a heartbeat. Every method may be
//!   called from any runtime.
//! - The only time that reaches the state is what the proposer wrote into the entry.

pub mod admission;
pub(crate) mod audit;
mod catalog;
pub mod cluster_view;
pub(crate) mod digests;
mod erasure;
mod for_cores;
pub(crate) mod handle;
mod housekeeping;
mod incidents;
pub mod journal;
pub mod journal_barrier;
pub(crate) mod leader_tasks;
mod members;
pub mod memo;
pub mod meta_node;
pub(crate) mod peer_service;
mod reads;
mod secrets;
#[cfg(test)]
pub(crate) mod tests;

// What the folders above need of Raft.
pub use crate::raft::{
    generation::StateRead,
    peers::{PREFACE, PeerError, TLS_PREFACE},
    types::{MetaError, Standing, TWO_HISTORIES_REMEDY},
};
