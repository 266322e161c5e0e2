//! Which files of a folder are videos, and which belong to them.

pub mod companions;
pub mod kinds;
pub mod plan;
pub mod sent;
pub mod takeout;
