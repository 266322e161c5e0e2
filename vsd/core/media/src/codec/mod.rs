//! Reads the headers of codecs, all of which are untrusted. Nothing here decodes a picture or a sample.

pub mod audio;
pub mod bits;
pub mod camera;
pub mod captions;
pub mod colour_matrix;
pub mod dated_frames;
pub mod nal;
pub(crate) mod picture_order;
pub mod picture_size;
pub(crate) mod sei;
pub(crate) mod sequence_header;
pub mod video;
