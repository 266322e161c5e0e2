//! Live streams, channels and messages over HTTP, as adapters over [`vsd_live`].

pub(crate) mod channels;
pub(crate) mod media;
mod messages;
pub(crate) mod routes;
pub(crate) mod streams;
