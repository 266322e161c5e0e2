//! Ranked search. `vsd_core_catalog::search` says what matches; here are the engines, their feeding, and
//! the service.
//!
//! Invariants:
//! - An index is derived data, and knows nothing of permissions. Each video that it names is checked
//!   against the metadata before it is listed, counted or quoted.
//! - Titles are found without an index.

mod additions;
mod duplicates;
mod engine;
mod find;
mod frames;
pub mod grpc;
mod indexer;
mod inventory;
mod opensearch;
pub mod service;
mod sightings;
mod sqlite;
#[cfg(test)]
mod tests;
