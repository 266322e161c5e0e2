//! Live streams, their channels, and the messages beside videos.

mod channel;
pub(crate) mod chat;
mod sections;
pub(crate) mod stream;
mod times;
