//! Notifiers are sinks that tell a person of problems, by ntfy or by mail, or call a heartbeat address.
//!
//! A notifier compares the current problems with those that it has announced, which its progress
//! records. So a new one learns of problems that began earlier, and a restart repeats none. Following
//! events was rejected, because a late backup or a missing mirror has no moment at which it happens.

mod announcements;
pub(super) mod channel;
mod mail;
pub(super) mod task;

pub use announcements::{Notice, ProblemList};
