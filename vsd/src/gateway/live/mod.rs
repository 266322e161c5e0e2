//! Live streams and messages over HTTP, as adapters over [`crate::live`].

pub(super) mod media;
mod messages;
pub(super) mod routes;
pub(super) mod streams;
