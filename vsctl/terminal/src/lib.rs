//! What the commands of `vsctl` know of the terminal.

#![cfg_attr(test, allow(clippy::unwrap_used, reason = "a test that cannot go on should say where"))]

pub mod app;
pub mod chunk_map;
pub mod output;
#[cfg(any(test, feature = "testing"))]
pub mod testing;
pub mod ui;
pub mod vsplay;
