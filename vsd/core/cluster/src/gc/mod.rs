//! Garbage collection: which replicas a node still needs ([`needed`]), when it deletes the others
//! ([`planner`]), and what makes such a decision void ([`fence`]).

pub mod fence;
pub mod needed;
pub mod planner;
