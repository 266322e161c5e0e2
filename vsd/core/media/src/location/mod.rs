//! Finds the place of recording in an uploaded file, so that a guest can download a copy without it.
//!
//! The copy is the file with some bytes overwritten. It keeps its length and all its offsets, so it needs no space, any
//! range of it can be sent at once, and its picture and audio cannot change. A remux by ffmpeg would have to write a file.
//!
//! Invariant: a file that shows a location which cannot be overwritten is refused.

mod blanks;
mod camcorder;
mod mp4;
mod subtitles;
mod tags;
#[cfg(test)]
mod tests;

use std::ops::Range;

use bytes::Bytes;
use vs_core::error::Failure;

pub use self::{blanks::Blanks, camcorder::NotesEraser, subtitles::without_positions};

/// Returns what has to be overwritten in a file. `container` is ffprobe's name of its format, and `read` reads a range of it.
///
/// # Errors
/// When a read fails, or the file has a location that cannot be removed.
pub async fn find_location<Read: Future<Output = Result<Bytes, Failure>>>(
    container: &str,
    file_bytes: u64,
    read: impl Fn(Range<u64>) -> Read,
) -> Result<Blanks, Failure> {
    // A remux carries a camcorder's notes into any container.
    for range in tags::ends_of(file_bytes) {
        if camcorder::has_position(&read(range).await?) {
            return Err(blanks::unremovable("that cannot be removed from its frames"));
        }
    }

    let blanks = match container.split(',').next().unwrap_or_default() {
        "mov" => mp4::find(file_bytes, read).await?,
        family => tags::find(family, file_bytes, read).await?,
    };
    Ok(Blanks::new(blanks))
}
