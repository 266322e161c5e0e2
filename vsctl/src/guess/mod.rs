//! Makes a reasonable guess at a command work, or lead on.
//!
//! Invariants:
//! - Only a command line that does not parse is rewritten, so no rule here changes one that works.
//! - A guess is run only if its meaning is plain. Any other gets a hint.

mod advice;
mod line;
mod rewrite;
#[cfg(test)]
mod tests;

pub(crate) use advice::{advise_on_missing_video, advise_on_usage};
pub(crate) use line::CommandLine;
pub(crate) use rewrite::parse;
