//! The gateway: web pages, HLS and DASH, uploads and the JSON API, over HTTP on the node's port.
//!
//! Invariants:
//! - It stores nothing. Chunks come through `vs-client` and are verified, so it needs no storage of its own.
//! - Playing needs no quorum.
//! - Every route is behind [`guard`], and in `proto/openapi.json`.

mod cluster;
pub(crate) mod guard;
pub(crate) mod http;
mod media;
pub(crate) mod routes;
pub(crate) mod state;
mod streams;
mod thumbnails;
mod tus;
mod uploads;
mod videos;
pub(crate) mod web;
