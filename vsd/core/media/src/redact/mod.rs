//! Redacts a video for a guest, who gets only the parts that we recognise.
//!
//! Cameras write their position in more than a hundred formats, so a list of what to remove would always miss one. Each
//! container's module lists what is known to be harmless instead, and blanks everything else.
//!
//! A guest's copy is the file with some bytes overwritten. It keeps its length and all its offsets, so it needs no space, and
//! any range of it can be sent. A remux by ffmpeg would have to write a file. If a file cannot be redacted in place, the guest
//! gets a [`Substitute`], which is made of the stored tracks.
//!
//! Invariant: no picture or audio is blanked. A file whose picture or audio is not recognised is not redacted at all.

mod blanks;
mod error;
mod matroska;
mod mp4;
mod mpegts;
mod mxf;
mod stored;
mod substitute;
mod subtitles;
mod tags;
#[cfg(test)]
mod tests;
mod units;
mod window;

pub use self::{
    blanks::Blanks,
    error::RedactError,
    stored::{FragmentRedactor, redacted_init},
    substitute::{Substitute, SubstitutePart},
    subtitles::without_telemetry,
    window::ReadRange,
};
use self::{blanks::BlanksBuilder, window::Window};

/// Returns what must be overwritten in a file. `container` is ffprobe's name of its format. This may read the whole file.
///
/// # Errors
/// When a read fails, or the file cannot be redacted in place.
pub async fn find_blanks(
    container: &str,
    file_bytes: u64,
    read: ReadRange<'_>,
) -> Result<Blanks, RedactError> {
    let file = &mut Window::new(file_bytes, read);
    let mut blanks = BlanksBuilder::default();

    match container.split(',').next().unwrap_or_default() {
        "mov" => mp4::redact(file, &mut blanks).await?,
        "matroska" => matroska::redact(file, &mut blanks).await?,
        "mpegts" => mpegts::redact(file, &mut blanks).await?,
        "mxf" => mxf::redact(file, &mut blanks).await?,
        _ => return Err(RedactError::Unrecognised("its format cannot be checked")),
    }
    blanks.build()
}
