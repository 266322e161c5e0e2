//! Runs a node's long-lived tasks, so that none can end or hang unnoticed.
//!
//! A task that panics or ends unexpectedly is logged and restarted with a backoff. A *vital* task changes the metadata or
//! the chunk store in several steps, so its failure stops the node instead: only a start checks those files.
//!
//! A task makes progress whenever it wakes up, and is *stuck* once it has not woken for a long time. So a wait that may
//! last longer than that has to be marked with [`idle`]. The alternative, a call of `progress()` in every loop, would
//! raise a false alarm for each long operation that forgets the call.

mod activity;
mod tasks;
#[cfg(test)]
mod tests;
mod threads;

pub use activity::{idle, with_progress};
pub use tasks::{Limits, Supervisor, TaskEnd};
pub use threads::vital_thread;
