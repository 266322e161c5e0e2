//! Reads videos, also while their data moves. `vs_core::read` decides which nodes to ask.

mod derived;
pub mod gather;
pub mod reader;
pub mod video;
