//! The words on the screen of a video. They are a subtitle track, so that search finds them at their moments.

use crate::manifest::{Track, TrackKind};

/// The name of the track, and of the job that makes it.
pub const SCREEN_TEXT: &str = "screen-text";

impl Track {
    /// Whether it has the words on the screen. Those can be read again, so nothing copies them.
    #[must_use]
    pub fn is_screen_text(&self) -> bool {
        self.name == SCREEN_TEXT
    }

    /// Whether it is a file of its own beside that of its video.
    #[must_use]
    pub fn is_sidecar(&self) -> bool {
        matches!(self.kind, TrackKind::Subtitle | TrackKind::Poster) && !self.is_screen_text()
    }
}
