//! The [files of uploaded folders](vs_library::kept) as a service: keeping them, listing them, and proving them intact.
//!
//! Invariant: only those who may edit a video learn of its files, and only their uploader of the files of a folder.

mod add;
pub(crate) mod check;
mod copies;
mod lookup;
pub mod tree;
