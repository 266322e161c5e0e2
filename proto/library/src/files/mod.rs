//! Which files of a folder are videos, and which belong to them.

pub mod cards;
pub mod companions;
pub mod groups;
pub mod kinds;
pub mod litter;
pub mod plan;
pub mod sent;
pub mod takeout;
