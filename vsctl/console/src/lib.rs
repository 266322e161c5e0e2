//! The console of `vsctl top`, and the chunk map of `vsctl where`.
//!
//! Invariants:
//! - Nothing here reads a clock, a socket or the terminal.
//! - No action runs before its dry run was shown and confirmed.
//! - What is unknown or out of date is never shown as ok.
//! - All text from the cluster is sanitized before it is drawn.

#![cfg_attr(test, allow(clippy::unwrap_used, reason = "a test that cannot go on should say where"))]

pub mod actions;
pub mod cluster;
pub mod console;
mod details;
mod draw;
pub mod input;
mod layout;
pub mod map;
mod pane;
mod tables;
#[cfg(test)]
mod tests;
mod view;

pub use tables::library::redundancy_of;
