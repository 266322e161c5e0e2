//! Encoded frames of live streams and renditions: the containers around them, and how they are read and written.
//!
//! Nothing here decodes a picture or a sample. It reads headers, all of which are untrusted.

pub mod flv;
mod frame;
pub(crate) mod init_edit;
pub mod mp4;
pub(crate) mod seekable;

pub use frame::{Frame, FrameKind, Input, unsupported};
