//! What V-Stack learns from the frames of videos: fingerprints that find copies, vectors that find moments by their picture,
//! and words on the screen.

pub mod copy_index;
mod dct_hash;
pub mod fingerprint;
pub mod groups;
pub mod sampling;
pub mod screen_text;
pub mod shots;
#[cfg(test)]
mod testing;
pub mod vectors;
