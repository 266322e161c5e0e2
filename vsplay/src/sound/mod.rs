//! Sound, and the position that is heard.
//!
//! One stream runs for as long as the video does, with silence while nothing plays. So no output has to pause or flush.

mod pipe;
mod pulse;
pub(crate) mod speaker;
mod stream;
