//! The event stream: reading it, raising alarms, and delivering it to sinks.
//!
//! Events are written by the state machine (`vsd_core::meta::apply`), with the changes that they
//! report.

pub(crate) mod alarms;
mod cloud_event;
pub(crate) mod follow;
pub(crate) mod service;
pub(crate) mod sinks;
