//! The terminal: what it can draw, what comes from it, and how fast it takes output.

pub(crate) mod detect;
pub(crate) mod input;
pub(crate) mod line;
