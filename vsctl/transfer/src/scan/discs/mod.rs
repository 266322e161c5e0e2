//! DVDs as folders and as images, and Blu-rays as folders. Each gives one video.

pub(crate) mod bluray;
pub mod dvd;
mod image;
pub(crate) mod piece;
