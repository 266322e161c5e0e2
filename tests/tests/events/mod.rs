//! The event stream, and its delivery to sinks.

mod brokers;
mod load;
mod receiver;
mod stream;
mod webhooks;
