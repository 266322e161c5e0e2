//! What becomes of media files, whether ordinary, real or malformed, and the renditions that are
//! made of them.

mod collection;
mod cut_clips;
pub(crate) mod encoding;
mod everyday;
mod hardware;
mod pictures;
mod pieces;
mod remux;
mod renditions;
