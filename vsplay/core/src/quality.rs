//! Which rendition is fetched: BOLA (Spiteri, Urgaonkar and Sitaraman, 2016), guarded by the
//! throughput.
//!
//! The quality changes only as far as buffer and throughput agree. A switch ends one track and
//! begins another at the same time, with the segment that contains that time: segments of
//! renditions need not be aligned.

use std::time::Duration;

use vs_core::{manifest::TrackKind, media::rendition::Rendition};

use crate::{
    buffer::BufferSlot,
    clock::Phase,
    event::{ChunkIndex, Effect, LogMessage},
    player::Player,
    timeline::{Cursor, SegmentLookup},
};

/// The part of the throughput that a rendition may need.
const THROUGHPUT_PART: f64 = 0.8;
/// With this part of the target buffer BOLA asks for the lowest rendition.
const BOLA_FLOOR_PART: f64 = 1.0 / 3.0;
/// The buffer must fall this part of its target below the level at which a rendition is chosen
/// before that rendition is left.
const HYSTERESIS_PART: f64 = 0.15;
/// Segments of two renditions that begin this close begin with the same frame.
const ALIGNMENT: Duration = Duration::from_millis(20);

/// The rung that BOLA chooses when the buffer is at `fill` of its target. `bitrates` are in
/// ascending order.
fn bola(bitrates: &[f64], fill: f64) -> usize {
    let utility = |rung: usize| (bitrates[rung] / bitrates[0]).ln() + 1.0;
    let gamma = (utility(bitrates.len() - 1) - 1.0) / (1.0 / BOLA_FLOOR_PART - 1.0);
    let objective =
        |rung: usize| (BOLA_FLOOR_PART / gamma * (utility(rung) + gamma) - fill) / bitrates[rung];
    (0..bitrates.len()).max_by(|a, b| objective(*a).total_cmp(&objective(*b))).unwrap_or(0)
}

impl Player {
    fn bitrate_bps(&self, track: usize) -> f64 {
        self.tracks[track].timeline.bitrate_bps()
    }

    /// The tracks to choose from, by rising bitrate: the renditions below the source, up to the
    /// first that fills the screen.
    pub(crate) fn ladder(&self) -> Vec<usize> {
        if !self.settings.adapts_quality {
            return Vec::new();
        }

        let (mut ladder, sources): (Vec<_>, Vec<_>) = self
            .tracks_of(TrackKind::Video)
            .partition(|track| Rendition::from_name(&self.track(*track).name).is_some());
        // A file may have further video streams, which show something else.
        if let Some(&source) = sources.first() {
            ladder.retain(|track| self.bitrate_bps(*track) < self.bitrate_bps(source));
            ladder.push(source);
        }
        ladder.sort_by(|a, b| self.bitrate_bps(*a).total_cmp(&self.bitrate_bps(*b)));

        if let Some(enough) =
            ladder.iter().position(|track| self.track(*track).height >= self.screen_lines)
        {
            ladder.truncate(enough + 1);
        }
        ladder
    }

    /// The highest rung that the throughput can sustain, or the top one while the throughput is
    /// unknown.
    fn safe_rung(&self, ladder: &[usize]) -> usize {
        let audio_bps =
            self.selected_of(TrackKind::Audio).map_or(0.0, |track| self.bitrate_bps(track));
        let rate_bps = self.throughput.settled_bps().unwrap_or(f64::INFINITY) * THROUGHPUT_PART
            / self.speed()
            - audio_bps;
        ladder.iter().rposition(|track| self.bitrate_bps(*track) <= rate_bps).unwrap_or(0)
    }

    /// Whether a track can be played to its end without the metadata.
    fn is_loaded(&self, track: usize) -> bool {
        self.tracks[track].timeline.missing_parts().next().is_none()
    }

    /// Chooses the rendition at the start and after a seek: the one that is buffered at the
    /// position, or else by the throughput alone.
    pub(crate) fn choose_first_quality(&mut self) {
        let ladder = self.ladder();
        let is_buffered = |track: &&usize| {
            let buffer = &self.tracks[**track];
            let SegmentLookup::Segment(segment) = buffer.timeline.segment_at(self.position())
            else {
                return false;
            };
            matches!(buffer.slots.get(&Cursor { segment, chunk: 0 }), Some(BufferSlot::Buffered(_)))
        };

        let first =
            ladder.iter().find(is_buffered).or(ladder.get(self.safe_rung(&ladder))).copied();
        if let Some(track) = first.filter(|track| self.generation == 0 || self.is_loaded(*track)) {
            self.select(TrackKind::Video, Some(track));
        }
    }

    /// Called before a chunk is requested for the first time. True if another rendition takes its
    /// place.
    pub(crate) fn adapt_quality(&mut self, at: ChunkIndex, effects: &mut Vec<Effect>) -> bool {
        let starts_later_segment =
            at.chunk == 0 && at.segment > self.tracks[at.track].first_segment;
        if !starts_later_segment || self.selected_of(TrackKind::Video) != Some(at.track) {
            return false;
        }

        let ladder = self.ladder();
        let Some(top) = ladder.len().checked_sub(1) else { return false };
        let bitrates: Vec<_> = ladder.iter().map(|track| self.bitrate_bps(*track)).collect();
        let fill = self.ahead().as_secs_f64() / self.settings.target_buffer.as_secs_f64();
        let current = ladder.iter().position(|track| *track == at.track).unwrap_or(top);
        let by_buffer =
            current.max(bola(&bitrates, fill)).min(bola(&bitrates, fill + HYSTERESIS_PART));

        // With the median, the quality changes only as far as buffer and throughput agree.
        let mut votes = [by_buffer, current, self.safe_rung(&ladder)];
        votes.sort_unstable();
        let chosen = ladder[votes[1]];
        chosen != at.track && self.switch(at, chosen, self.segment_start(at), effects)
    }

    /// Gives up a segment that would arrive too late, if the same time in a lower rendition takes
    /// fewer bits than are still missing of it.
    pub(crate) fn abandon_late_segment(&mut self, effects: &mut Vec<Effect>) {
        if self.fetches.is_empty() {
            return;
        }
        let Some(rate_bps) = self.throughput.settled_bps() else { return };
        let ladder = self.ladder();
        let Some(&safe) = ladder.get(self.safe_rung(&ladder)) else { return };

        // The video track with the shortest buffer is the one that playback needs next.
        let Some(track) =
            self.tracks_of(TrackKind::Video).min_by_key(|track| self.tracks[*track].buffered_to())
        else {
            return;
        };
        let buffer = &self.tracks[track];
        let at = ChunkIndex::new(track, buffer.feed_cursor());
        if !buffer.is_positioned()
            || self.is_fed(track)
            || self.bitrate_bps(safe) >= self.bitrate_bps(track)
        {
            return;
        }

        let end = buffer.timeline.finite_segment_end(at.segment);
        let missing_bits = |cursor| {
            buffer.chunk_bytes(cursor).saturating_sub(self.received(buffer, cursor)) as f64 * 8.0
        };
        let segment_bits: f64 =
            buffer.missing_before(end).map(|(_, cursor)| missing_bits(cursor)).sum();
        let duration_s = end.saturating_sub(self.segment_start(at)).as_secs_f64();
        let replacement_bits = self.bitrate_bps(safe) * duration_s;

        // All fetches in flight share the rate.
        let takes_s = missing_bits(at.cursor()) * self.fetches.len() as f64 / rate_bps;
        let is_late = self.phase() != Phase::Playing || takes_s > self.slack_s(at);
        if is_late && segment_bits > replacement_bits {
            self.switch(at, safe, buffer.buffered_to().max(self.position()), effects);
        }
    }

    /// Plays `to` from the time `from` on, in place of the segment of `old` and all after it. False
    /// if that has to wait.
    fn switch(
        &mut self,
        old: ChunkIndex,
        to: usize,
        from: Duration,
        effects: &mut Vec<Effect>,
    ) -> bool {
        let next = &self.tracks[to];
        let SegmentLookup::Segment(segment) = next.timeline.segment_at(from + ALIGNMENT) else {
            return false;
        };
        let is_still_needed_earlier = !next.is_done() && next.from < from;
        if !self.is_loaded(to) || is_still_needed_earlier {
            return false;
        }

        // End the old track, and any other that was to take over at that time or later.
        for track in
            self.tracks_of(TrackKind::Video).filter(|track| *track != to).collect::<Vec<_>>()
        {
            if track == old.track {
                self.close_track(track, old.segment, effects);
            } else if self.tracks[track].from >= from {
                self.close_track(track, self.tracks[track].first_segment, effects);
            }
        }

        self.select(TrackKind::Video, Some(to));
        self.tracks[to].open_at(segment, from);
        effects.push(Effect::Switch { track: to, from });
        effects.push(Effect::Log(LogMessage::Switch { track: self.track(to).name.clone(), from }));
        true
    }

    /// Makes `track` the only selected one of its kind. With none, no track of that kind is
    /// selected.
    pub(crate) fn select(&mut self, kind: TrackKind, track: Option<usize>) {
        let is_switch =
            kind == TrackKind::Video && self.generation > 0 && self.selected_of(kind) != track;
        self.counters.switches += u64::from(is_switch);

        for (no, buffer) in self.tracks.iter_mut().enumerate() {
            if buffer.timeline.track().kind == kind {
                buffer.is_selected = Some(no) == track;
            }
        }
    }
}
