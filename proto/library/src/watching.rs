//! When a video counts as begun or as watched, and the languages that a viewer prefers.

use serde::{Deserialize, Serialize};

/// What is left after this much of the end is taken for the credits.
const CREDITS_MS_MAX: u64 = 5 * 60_000;
/// Whoever stops before this has only had a look.
const GLANCE_MS_MAX: u64 = 5_000;
/// Whoever plays for less than this, away from where they had left a video, has looked something up.
const LOOKUP_MS_MAX: u64 = 30_000;

/// Whether at most a tenth of the video is left, and at most five minutes.
#[must_use]
pub fn is_finished(position_ms: u64, duration_ms: u64) -> bool {
    let left_ms = duration_ms.saturating_sub(position_ms);
    duration_ms > 0 && left_ms <= (duration_ms / 10).min(CREDITS_MS_MAX)
}

/// Whether the video was played for long enough to be offered under "continue watching".
#[must_use]
pub fn is_begun(position_ms: u64, duration_ms: u64) -> bool {
    position_ms > (duration_ms / 20).min(GLANCE_MS_MAX)
}

/// For how long a playback has to run before its position counts, if it has not begun where the
/// video was left.
#[must_use]
pub fn lookup_ms_max(duration_ms: u64) -> u64 {
    (duration_ms / 2).min(LOOKUP_MS_MAX)
}

/// The tracks that a viewer has chosen last, each as the text of a [`TrackChoice`](vs_core::media::choice::TrackChoice).
/// `None` leaves the choice to the file.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Languages {
    pub audio: Option<String>,
    /// This may also be [`SUBTITLES_OFF`](vs_core::media::choice::SUBTITLES_OFF).
    pub subtitles: Option<String>,
}
