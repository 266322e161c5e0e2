//! HLS and DASH from the stored tracks, without a second copy: a piece is a range of a track's
//! bytes.

pub mod codec;
pub mod dash;
pub mod hls;
pub mod pieces;
pub mod presentation;
pub mod retime;
#[cfg(test)]
mod tests;
pub mod thumbnails;
