//! Loading the parts of the manifest: all of them early, in play order and a few at a time, so that
//! playback survives an outage of the metadata.

use std::time::Duration;

use vs_core::manifest::{Part, TrackKind};

use crate::{
    event::{Effect, LogMessage},
    player::Player,
    settings::{PART_RETRY_WAIT, PARTS_IN_FLIGHT_MAX},
};

impl Player {
    /// Requests the next missing or outdated parts, those of the selected tracks first.
    pub(crate) fn fetch_parts(&mut self, now: Duration, effects: &mut Vec<Effect>) {
        // Other renditions wait for the first chunk data, so that they do not delay the start.
        let loads_renditions = self.counters.bytes_fetched > 0 && self.settings.adapts_quality;
        let queue = &self.parts;
        let is_due = |key: &(usize, u32)| {
            !queue.in_flight.contains(key)
                && queue.not_before.get(key).is_none_or(|time| *time <= now)
        };

        let mut due: Vec<(usize, u32)> = Vec::new();
        for (track, buffer) in self.tracks.iter().enumerate() {
            let may_be_chosen =
                loads_renditions && buffer.timeline.track().kind == TrackKind::Video;
            if buffer.is_selected || may_be_chosen {
                due.extend(buffer.timeline.parts_to_fetch().map(|no| (track, no)).filter(is_due));
            }
        }
        due.sort_by_key(|(track, no)| (!self.tracks[*track].is_selected, *no, *track));

        let room = PARTS_IN_FLIGHT_MAX.saturating_sub(queue.in_flight.len());
        for (track, no) in due.into_iter().take(room) {
            self.parts.in_flight.insert((track, no));
            effects.push(Effect::FetchPart { track, no });
        }
    }

    /// Adds a part to its track. One that does not match the track is a permanent failure, unless
    /// an older version of it is loaded.
    pub(crate) fn part_loaded(&mut self, now: Duration, track: usize, part: Part) {
        let key = (track, part.index);
        self.parts.in_flight.remove(&key);

        let accepted =
            self.tracks.get_mut(track).is_some_and(|buffer| buffer.timeline.insert_part(part));
        if accepted {
            self.last_progress = now;
            self.parts.not_before.remove(&key);
        } else if self.is_missing(key) {
            self.parts.permanent_failure = Some(key);
        }
    }

    /// Whether no version of a part is loaded.
    fn is_missing(&self, (track, no): (usize, u32)) -> bool {
        self.tracks
            .get(track)
            .is_some_and(|buffer| buffer.timeline.missing_parts().any(|missing| missing == no))
    }

    /// Schedules a retry. Only the first failure of a part is logged.
    pub(crate) fn part_failed(
        &mut self,
        now: Duration,
        track: usize,
        no: u32,
        is_permanent: bool,
        effects: &mut Vec<Effect>,
    ) {
        self.parts.in_flight.remove(&(track, no));
        let is_first = self.parts.not_before.insert((track, no), now + PART_RETRY_WAIT).is_none();
        if is_permanent && self.is_missing((track, no)) {
            self.parts.permanent_failure = Some((track, no));
        }

        if is_first && let Some(buffer) = self.tracks.get(track) {
            effects.push(Effect::Log(LogMessage::PartRetry {
                track: buffer.timeline.track().name.clone(),
                no,
            }));
        }
    }
}
