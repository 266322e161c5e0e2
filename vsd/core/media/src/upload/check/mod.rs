//! Checks that a copied track plays as its file does. Nothing is decoded.
//!
//! | module | what it reads | what it finds |
//! |---|---|---|
//! | [`source`] | the index of the file, and its packets if that gives cause | what a copy would lose: configurations and edits |
//! | [`track`] | the fragments of the track, whoever has made them | times that do not fit the frames or the samples |
//!
//! Listing the packets of every file beside its pass was rejected: ffmpeg computes a checksum of each packet that it lists,
//! and it reports these two faults only for MP4 and FLV.

mod audio_length;
mod frame_times;
pub(crate) mod source;
pub(crate) mod track;
