//! Live streams as a service: managing them and their channels, taking them in, sending them out,
//! and the messages beside them.
//!
//! [`rtmp`] and [`webrtc`] turn a connection into a [`publication`], whose [`take`] records its frames
//! and writes them to a [`feed`]. Other nodes [`relay`] that feed, and [`variants`] convert it. An
//! [`edge`] makes HLS of it.
//!
//! Invariants:
//! - No viewer slows a publisher down. One that falls too far behind loses its place.
//! - A stream key is in no log, error or record. Only its hash is stored.

mod admission;
mod breaks;
mod channels;
pub mod chat;
mod convert;
mod describe;
pub(crate) mod edge;
mod feed;
mod feeds;
pub mod grpc;
pub mod hub;
mod intake;
pub(crate) mod manage;
mod peaks;
mod ports;
mod preamble;
pub mod presence;
mod publication;
mod relay;
mod rtmp;
pub mod service;
mod take;
#[cfg(test)]
mod tests;
mod variants;
mod webrtc;
