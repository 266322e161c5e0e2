//! The event stream, and its delivery to sinks.

mod brokers;
mod load;
pub(crate) mod receiver;
mod stream;
mod webhooks;
