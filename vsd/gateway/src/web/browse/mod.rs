//! The pages that list videos.

mod files;
pub(super) mod film;
mod hero;
pub(super) mod library;
pub(super) mod lists;
pub(super) mod playlist;
mod read;
mod search;
mod sections;
mod series;
pub(super) mod shared;
pub(super) mod suggestions;
mod timeline;
mod wall;
