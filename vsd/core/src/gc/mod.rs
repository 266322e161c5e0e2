//! Garbage collection: which copies a node still needs, which it deletes, and what makes such a decision void.

pub mod fence;
pub mod needed;
pub mod planner;
