//! Live streams from a real ffmpeg. `make encoders` adds the ignored tests, which need a newer one.

mod access;
mod chat;
mod encoders;
mod failures;
mod publishers;
mod recording;
pub(crate) mod stream;
mod viewers;
