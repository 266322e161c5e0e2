//! Live streams, and the messages beside videos.

pub(crate) mod chat;
pub(crate) mod stream;
