//! Playing a live stream, whose tracks grow by a slice every two seconds.

use std::time::Duration;

use crate::{event::GrownTrack, state::Player};

/// How far playing stays behind the end of the recording. That is more than a slice, so that the
/// next one comes in time.
pub const LIVE_DELAY: Duration = Duration::from_millis(3_500);

impl Player {
    /// To be called before the first step: the tracks go on beyond their present end.
    pub fn expect_growth(&mut self) {
        for buffer in &mut self.tracks {
            buffer.timeline.is_growing = true;
        }
    }

    pub fn is_live(&self) -> bool {
        self.tracks.iter().any(|buffer| buffer.timeline.is_growing)
    }

    /// The latest position that a seek leads to.
    pub(crate) fn last_start(&self) -> Duration {
        if self.is_live() { self.end().saturating_sub(LIVE_DELAY) } else { self.end() }
    }

    /// Whether there is nothing more to fetch until its publisher sends more. That is no timeout.
    pub(crate) fn waits_for_publisher(&self) -> bool {
        let has_all =
            |track: usize| self.tracks[track].feed_cursor().segment >= self.track(track).segments;
        self.is_live() && self.selected().all(has_all)
    }

    pub(crate) fn grow(&mut self, grown: Vec<GrownTrack>, has_ended: bool) {
        for GrownTrack { track, parts } in grown {
            if let Some(buffer) =
                self.tracks.iter_mut().find(|it| it.timeline.track().name == track.name)
            {
                buffer.grow(track, parts, has_ended);
            }
        }
    }
}
