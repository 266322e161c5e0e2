//! When a video was recorded, how exactly that is known, and from where.

pub mod calendar;
pub mod clues;
pub mod date;
mod in_names;
pub mod period;
#[cfg(test)]
mod tests;
