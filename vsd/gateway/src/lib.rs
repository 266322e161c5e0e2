//! The gateway: web pages, HLS and DASH, uploads and the JSON API, over HTTP on the node's port.
//!
//! The gate (`vsd/src/port/gate.rs`) has found the caller of a request, and has checked the
//! permission (`Need`) that its route requires in [`routes`]. Here `guard` checks its `Host` and
//! `Origin`, and it then reaches its handler. A handler that has an argument `call: Call` gets the
//! caller in it. It gives that to a service, such as [`vsd_library::videos`], and turns the result
//! into JSON, a page or a playlist.
//!
//! Invariants:
//! - It stores nothing. Chunks are fetched from the nodes that have them and are verified, so it
//!   needs no storage of its own.
//! - Playing needs no quorum.
//! - Every route is behind `guard`.

mod admin;
mod albums;
pub mod aliases;
mod auth;
mod caching;
mod clips;
mod cluster;
mod dates;
pub mod dav;
mod event_stream;
mod events;
mod failed_puts;
mod folders;
mod form;
mod guard;
mod json;
mod kept_files;
mod lists;
mod live;
mod marks;
mod nearest_route;
mod oembed;
pub mod original;
mod pieces;
mod playlists;
pub mod routes;
mod search;
mod served_bytes;
mod sharing;
mod sidecars;
pub mod state;
pub mod streams;
#[cfg(test)]
mod tests;
pub mod thumbnails;
pub mod tus;
mod upload_plan;
mod uploads;
mod videos;
mod watching;
mod web;
