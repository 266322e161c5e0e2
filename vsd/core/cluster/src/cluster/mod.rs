//! The other nodes: who is up, the cluster view, the trait that does I/O, and writing a group with
//! quorum and handoff.

pub mod chain;
pub mod health;
pub mod io;
pub mod read;
pub(crate) mod scan;
pub mod track_builder;
pub mod view;
pub mod write;

pub use io::{
    BackgroundWork, ChunkQuery, MetaState, NodeHost, Purpose, PutError, PutOptions, RepairEvent,
    Unavailable,
};
pub use view::{ClusterNode, ClusterView, FullNodeReport};
