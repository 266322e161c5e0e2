//! The event stream, and its delivery to sinks.

mod brokers;
mod load;
mod proxy;
pub(crate) mod receiver;
mod stream;
mod webhooks;
