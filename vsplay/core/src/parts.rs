//! Loading the parts of the manifest: all of them early, in play order and a few at a time, so that playback survives
//! an outage of the metadata.

use std::time::Duration;

use vs_core::manifest::{Part, TrackKind};

use crate::{
    buffer::TrackBuffer,
    event::{Effect, LogMessage},
    player::Player,
    settings::{PART_RETRY_WAIT, PARTS_IN_FLIGHT_MAX},
};

impl Player {
    pub(crate) fn fetch_parts(&mut self, now: Duration, effects: &mut Vec<Effect>) {
        let queue = &self.parts;
        let is_due = |key: &(usize, u32)| {
            !queue.in_flight.contains(key)
                && queue.not_before.get(key).is_none_or(|time| *time <= now)
        };
        let missing = |(track, buffer): (usize, &TrackBuffer)| {
            buffer.timeline.parts_to_fetch().map(move |no| (track, no)).collect::<Vec<_>>()
        };
        // other renditions wait, so that they do not delay the start
        let has_data = self.counters.bytes_fetched > 0 && self.settings.adapts_quality;
        let is_needed = |(_, buffer): &(usize, &TrackBuffer)| {
            buffer.is_selected || (has_data && buffer.timeline.track().kind == TrackKind::Video)
        };
        let mut due: Vec<_> = self
            .tracks
            .iter()
            .enumerate()
            .filter(is_needed)
            .flat_map(missing)
            .filter(is_due)
            .collect();
        due.sort_by_key(|(track, no)| (!self.tracks[*track].is_selected, *no, *track));
        for (track, no) in
            due.into_iter().take(PARTS_IN_FLIGHT_MAX.saturating_sub(queue.in_flight.len()))
        {
            self.parts.in_flight.insert((track, no));
            effects.push(Effect::FetchPart { track, no });
        }
    }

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
        if let Some(buffer) = self.tracks.get(track).filter(|_| is_first) {
            effects.push(Effect::Log(LogMessage::PartRetry {
                track: buffer.timeline.track().name.clone(),
                no,
            }));
        }
    }
}
