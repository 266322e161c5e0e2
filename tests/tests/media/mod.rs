//! What becomes of media files, whether ordinary, real or malformed, and the renditions that are
//! made of them.

mod collection;
mod everyday;
mod renditions;
