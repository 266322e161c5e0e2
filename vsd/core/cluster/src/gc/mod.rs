//! Garbage collection: which replicas a node still needs ([`needed`]), which ones it looks at
//! ([`candidates`]), when it deletes them ([`planner`]), and what makes such a decision void
//! ([`fence`]).

pub mod candidates;
pub mod fence;
pub mod journal_gate;
pub mod needed;
pub mod planner;
