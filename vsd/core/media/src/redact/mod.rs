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

use vs_core::error::{ErrorCode, Failure};

pub use self::{
    blanks::Blanks,
    stored::{FragmentRedactor, redacted_init},
    substitute::{Substitute, SubstitutePart},
    subtitles::without_telemetry,
    window::ReadRange,
};
use self::{blanks::BlanksBuilder, window::Window};

/// Why a file cannot be redacted.
#[derive(Debug)]
pub enum RedactError {
    /// A read failed, and may succeed later.
    Unreadable(Failure),
    /// The reason, as a clause about the file, such as "its index is damaged".
    Unrecognised(&'static str),
}

impl RedactError {
    /// Returns the error for a guest who gets nothing because of this.
    #[must_use]
    pub fn into_failure(self) -> Failure {
        match self {
            Self::Unreadable(failure) => failure,
            Self::Unrecognised(why) => {
                Failure::new(ErrorCode::Denied, "this link cannot download the file")
                    .because(format!("the file may tell where it was recorded, and {why}"))
                    .hint("ask for a link that includes the location")
            }
        }
    }
}

impl From<Failure> for RedactError {
    fn from(failure: Failure) -> Self {
        Self::Unreadable(failure)
    }
}

const DAMAGED: RedactError = RedactError::Unrecognised("it is damaged or cut off");
const UNKNOWN_CODEC: RedactError =
    RedactError::Unrecognised("its picture or audio has a codec that cannot be checked");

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
