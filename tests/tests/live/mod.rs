//! Live streams from a real ffmpeg. `make encoders` adds the ignored tests, which need a newer one.
//!
//! The rules of keys, owners and messages are tested without processes in `vsd/live/src/tests`.

mod access;
mod channels;
mod chat;
mod encoders;
mod failures;
mod publishers;
mod recording;
pub(crate) mod stream;
mod viewers;
