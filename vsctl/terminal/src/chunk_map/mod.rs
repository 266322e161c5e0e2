//! The chunk map of a video: fetched from the nodes, and drawn as text.

pub mod source;
pub mod text;
