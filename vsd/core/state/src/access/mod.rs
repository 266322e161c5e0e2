//! Who may do what, and how often.

pub mod audience;
pub mod audit;
mod barriers;
pub mod caller;
pub mod events;
pub mod limits;
pub mod routes;
pub mod visibility;
pub mod widening;
