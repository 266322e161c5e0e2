//! The library as a tree of Jellyfin's items.

pub(crate) mod describe;
pub(crate) mod item;
pub(crate) mod lists;
pub(crate) mod query;
pub(crate) mod target;
