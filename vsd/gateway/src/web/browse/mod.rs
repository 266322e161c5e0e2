//! The pages that list videos.

pub(super) mod library;
pub(super) mod lists;
mod search;
pub(super) mod shared;
