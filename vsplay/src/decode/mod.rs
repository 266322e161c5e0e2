//! Decodes verified chunks with ffmpeg. A decoding error is shown, and playback continues.

pub(crate) mod decoder;
pub(crate) mod ffmpeg;
pub(crate) mod target;
#[cfg(test)]
mod tests;
pub(crate) mod video;
