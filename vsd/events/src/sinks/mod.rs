//! Sinks deliver the event stream to webhooks, RabbitMQ and Kafka.
//!
//! Invariants:
//! - EVT-2: a sink's position passes an event only once its receiver has confirmed that, or once
//!   retention has deleted it, which is counted.
//! - A sink only reads the journal, so it holds up neither changes nor other sinks.
//! - No secret is in a list, an error or the log.

mod add_notifier;
mod address;
mod amqp;
mod delivery;
mod kafka;
mod link;
mod manage;
pub mod notify;
mod refusal;
pub mod status;
pub mod supervisor;
mod webhook;
