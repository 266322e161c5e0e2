//! The library as a service: finding, listing, reading and changing videos.
//!
//! gRPC, the HTTP API and the pages all call [`service::Library`]. Its operations are in the file
//! of their subject.
//!
//! Invariants:
//! - An operation that finds a video takes its caller, and treats a video that the caller may not
//!   see as missing. Those that take a record trust whoever has found it.
//! - Whether the caller may use an operation at all was checked before, by its route.

pub(crate) mod browse;
pub(crate) mod change;
pub(crate) mod describe;
pub(crate) mod files;
pub(crate) mod find;
mod folders;
pub(crate) mod list;
pub(crate) mod lookup;
pub(crate) mod manifest;
pub(crate) mod media;
mod piece_waits;
pub(crate) mod positions;
pub(crate) mod reader;
pub(crate) mod redundancy;
pub(crate) mod replicas;
pub(crate) mod segments;
pub(crate) mod service;
pub(crate) mod tracks;
pub(crate) mod transcripts;
pub(crate) mod unfinished;
pub(crate) mod unstored_chunks;
mod views;
mod watching;
