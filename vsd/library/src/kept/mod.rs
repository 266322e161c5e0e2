//! The [files of uploaded folders](vs_library::kept) as a service: keeping, listing and removing them, and proving them intact.
//!
//! Invariant: only those who may edit a video learn of its files, and only their uploader of the files of a folder.

mod add;
mod cards;
pub mod change;
pub(crate) mod check;
mod copies;
mod gaps;
mod lookup;
mod names;
pub mod tree;
pub mod upkeep;
