//! DVDs as folders and as images, and Blu-rays as folders. Each gives one video.

pub(super) mod bluray;
pub(super) mod dvd;
mod image;
pub(super) mod piece;
