//! The pages that list videos.

pub(super) mod library;
pub(super) mod lists;
pub(super) mod shared;
