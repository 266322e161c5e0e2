//! Videos: how they come in, what is made of them, and how they are listed, read and changed.

pub mod ages;
pub mod asset_files;
pub mod clip;
mod copies;
pub mod encode;
pub mod ffmpeg;
pub mod frames;
pub mod grpc;
pub mod inbox;
pub mod kept;
pub mod open_copies;
mod saved_facts;
pub mod seen_by;
#[cfg(any(test, feature = "testing"))]
pub mod testing;
pub mod thumbnails;
pub mod upload;
pub mod videos;

pub use videos::service::Library;
