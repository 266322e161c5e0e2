//! Short videos whose pictures the tests choose.

use std::path::PathBuf;

use vs_tests::{Tools, media::ffmpeg::ffmpeg};

use crate::browsing::household::write;

/// Encodes what these filters of ffmpeg draw, into a file below `videos` in the home folder.
pub(super) fn draw(tools: &Tools, name: &str, filters: &str, options: &[&str]) -> PathBuf {
    make(tools, name, &[&["-f", "lavfi", "-i", filters, "-pix_fmt", "yuv420p"], options].concat())
}

/// Has ffmpeg write a file below `videos` in the home folder.
pub(super) fn make(tools: &Tools, name: &str, args: &[&str]) -> PathBuf {
    let path = write(tools, name, "");
    ffmpeg(&[&["-y"], args, &[&path.display().to_string()]].concat());
    path
}

/// The filters for one colour after another, each for four seconds.
pub(super) fn colours(names: &[&str]) -> String {
    let shot = |(nth, name)| format!("color={name}:s=64x36:r=10:d=4[{nth}s];");
    let shots = String::from_iter(names.iter().enumerate().map(shot));
    let inputs = String::from_iter((0..names.len()).map(|nth| format!("[{nth}s]")));
    format!("{shots}{inputs}concat={}", names.len())
}
