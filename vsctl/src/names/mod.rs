//! Turns the names of videos on a command line into exact ones, before the command runs.
//!
//! Invariants:
//! - An exact name is never reinterpreted, and without a person no other name is.
//! - A command that changes something gets a loose match only after the user has seen and accepted it.

mod arguments;
mod resolve;

pub(crate) use resolve::{explain_missing, resolve};
