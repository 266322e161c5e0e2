//! The event stream: reading it, raising alarms, and delivering it to sinks.
//!
//! Events are written by the state machine (`vsd_core_state::meta::apply`), with the changes that they
//! report.

pub mod alarms;
mod cloud_event;
pub mod follow;
pub mod grpc;
pub mod service;
pub mod sinks;
