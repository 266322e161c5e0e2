//! DVDs as folders and as images, and Blu-rays as folders. The longest recording is the video, and the others are its extras.

pub(crate) mod bluray;
pub mod dvd;
pub mod extra;
mod image;
pub(crate) mod piece;
