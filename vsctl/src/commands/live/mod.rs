//! Live streams, their channels, and the messages beside videos.

pub(crate) mod channel;
pub(crate) mod chat;
mod sections;
pub(crate) mod stream;
mod times;
