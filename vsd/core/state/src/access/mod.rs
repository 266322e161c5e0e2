//! Who may do what, and how often.

pub mod audit;
pub mod caller;
pub mod events;
pub mod limits;
pub mod routes;
pub mod visibility;
pub mod widening;
