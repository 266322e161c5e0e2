//! Traces in the format of OpenTelemetry (`operate/monitoring.md#opentelemetry-traces`).
//!
//! Invariants:
//! - Until [`Traces::start`] is called, a span is one atomic load and no header is sent.
//! - No request waits for the collector. Spans that do not fit into the queue are dropped.

mod command;
mod export;

pub use command::CommandTrace;
pub use export::{Traces, collector_url};
