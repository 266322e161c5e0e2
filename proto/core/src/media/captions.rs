//! Closed captions (CEA-608), which travel inside the pictures of a video track. A worker copies them into
//! a subtitle track.

use crate::manifest::{Track, TrackKind};

/// What a job lists in place of a rendition. The track gets the next free name, such as `s0`.
pub const CAPTIONS_JOB: &str = "captions";
/// ffmpeg's name for the captions, which their track has as `transcoded_from`.
pub const CAPTIONS_CODEC: &str = "eia_608";
pub const CAPTIONS_TITLE: &str = "Closed captions";

/// Whether the track has a video's closed captions. A clip gets them as a file, and keeps only their title.
#[must_use]
pub fn is_captions(track: &Track) -> bool {
    track.kind == TrackKind::Subtitle
        && (is_extracted(track) || track.details.title.as_deref() == Some(CAPTIONS_TITLE))
}

/// Whether a worker has made the track from the pictures of its own video.
#[must_use]
pub fn is_extracted(track: &Track) -> bool {
    track.transcoded_from.as_deref() == Some(CAPTIONS_CODEC)
}
