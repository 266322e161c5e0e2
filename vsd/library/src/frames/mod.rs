//! Runs the programs that look at the frames of videos. [`vsd_core_frames`] decides what becomes of their output.

pub mod sampler;
pub mod tesseract;
pub mod vision;
