//! Media files: generated clips, a collection of real ones, and ffmpeg to check them.

mod clip;
pub mod collection;
pub mod ffmpeg;
pub mod generated;
pub mod held;

pub use self::clip::{Clip, numbered, repeated, repeated_numbered};
