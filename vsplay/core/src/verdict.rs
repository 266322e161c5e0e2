//! When playback starts, resumes and ends.
//!
//! A lost chunk ends the playback only when it is needed: until then it may be repaired.

use std::time::Duration;

use crate::{
    buffer::{BufferSlot, TrackBuffer},
    clock::Phase,
    event::{ChunkIndex, Effect, EndReason, LogMessage},
    live::LIVE_DELAY,
    placement::Placement,
    player::Player,
    state::PlacementReload,
    throughput::{UpcomingChunk, can_play_through},
    timeline::{Cursor, SegmentLookup},
};

impl Player {
    /// Starts the clock when enough is buffered, and ends the playback when it is over or cannot go
    /// on.
    pub(crate) fn start_or_end(&mut self, now: Duration, effects: &mut Vec<Effect>) {
        if self.is_over() {
            return self.finish(EndReason::Completed, effects);
        }

        let is_waiting = matches!(self.phase(), Phase::Starting | Phase::Rebuffering);
        if !is_waiting && self.settings.real_time {
            return;
        }

        // Without real time nothing rebuffers, so failures and timeouts are also checked while
        // playing.
        if is_waiting && self.can_start() {
            let is_first = !self.clock.has_started();
            let stalled = self.clock.start();
            let message = if is_first {
                LogMessage::Started { after: now }
            } else {
                LogMessage::Resumed { stalled }
            };
            effects.push(Effect::Log(message));
        } else if let Some(ending) = self.permanent_failure()
            && self.is_reached(&ending)
        {
            self.end_after_reload(now, ending, effects);
        } else {
            self.check_progress_timeout(now, effects);
        }
    }

    /// Ends the playback when nothing useful has happened for too long.
    fn check_progress_timeout(&mut self, now: Duration, effects: &mut Vec<Effect>) {
        if self.waits_for_outputs() || self.waits_for_publisher() {
            self.last_progress = now;
        }
        if self.is_paused()
            || now.saturating_sub(self.last_progress) < self.settings.progress_timeout
        {
            return;
        }

        match self.blocked_on() {
            Some(ending) if self.clock.has_started() => self.end_after_reload(now, ending, effects),
            _ => self.finish(EndReason::StartTimedOut, effects),
        }
    }

    /// Ends the playback once a reload found no newer placement: chunks may have moved.
    fn end_after_reload(&mut self, now: Duration, ending: EndReason, effects: &mut Vec<Effect>) {
        match self.placement_reload {
            PlacementReload::Requested => {}
            PlacementReload::NothingNewer(at) if self.last_progress <= at => {
                match self.end_of_gap() {
                    Some(to) => {
                        effects.push(Effect::Log(LogMessage::GapSkipped {
                            from: self.position(),
                            to,
                        }));
                        self.placement_reload = PlacementReload::Due;
                        self.seek(now, to, effects);
                    }
                    None => self.finish(ending, effects),
                }
            }
            PlacementReload::Due | PlacementReload::NothingNewer(_) => {
                self.placement_reload = PlacementReload::Requested;
                effects.push(Effect::ReloadPlacement);
            }
        }
    }

    /// With a newer placement, everything that was lost is tried again.
    pub(crate) fn placement_reloaded(&mut self, now: Duration, newer: Option<Placement>) {
        let Some(placement) = newer else {
            self.placement_reload = PlacementReload::NothingNewer(now);
            return;
        };

        self.set_placement(placement);
        self.placement_reload = PlacementReload::Due;
        self.last_progress = now;
        self.parts.reset_failures();

        for slot in self.tracks.iter_mut().flat_map(|buffer| buffer.slots.values_mut()) {
            if let BufferSlot::Pending(attempts) | BufferSlot::Rebuilding(attempts) = slot {
                attempts.reset();
            }
        }
    }

    /// Whether slow outputs are why nothing is fetched. That is no timeout.
    fn waits_for_outputs(&self) -> bool {
        let is_throttled = self.is_memory_full || !self.settings.real_time;
        is_throttled && !self.tracks.iter().all(TrackBuffer::is_drained)
    }

    fn is_over(&self) -> bool {
        let is_positioned = self.tracks.iter().all(TrackBuffer::is_positioned);
        if self.settings.real_time {
            is_positioned && self.buffered_to() == Duration::MAX && self.position() >= self.end()
        } else {
            self.tracks.iter().all(TrackBuffer::is_done)
        }
    }

    /// Whether to start or resume: enough is buffered, or waiting longer would not help.
    fn can_start(&self) -> bool {
        if !self.tracks.iter().all(TrackBuffer::is_positioned) {
            return false;
        }

        let ahead = self.ahead();
        let is_complete = self.buffered_to() == Duration::MAX;
        let is_full = self.is_memory_full && self.fetches.is_empty();
        // Nothing more can be fetched before the buffer is played.
        let is_blocked = ahead > Duration::ZERO && (is_full || self.permanent_failure().is_some());
        let is_too_near_live = self.is_live() && self.position() + LIVE_DELAY > self.end();
        let has_any = !self.settings.real_time && self.counters.first_chunk.is_some();
        has_any
            || is_complete
            || is_blocked
            || ahead >= self.settings.start_buffer
            || (!is_too_near_live && self.can_play_through())
    }

    /// Whether everything up to the horizon would arrive in time at the recent rate.
    fn can_play_through(&self) -> bool {
        let Some(rate_bps) = self.throughput.recent_bps() else { return false };
        let position = self.position();
        let horizon = self.horizon();
        if self
            .selected()
            .any(|track| self.tracks[track].timeline.segment_at(horizon) == SegmentLookup::Unknown)
        {
            return false;
        }

        let mut upcoming = Vec::new();
        for buffer in &self.tracks {
            upcoming.extend(buffer.missing_before(horizon).map(|(time, at)| UpcomingChunk {
                due: time.max(buffer.from).saturating_sub(position).div_f64(self.speed()),
                // At least one byte counts, because a chunk that has arrived is still to be
                // verified.
                bytes: buffer.chunk_bytes(at).saturating_sub(self.received(buffer, at)).max(1),
            }));
        }
        upcoming.sort_by_key(|chunk| chunk.due);
        can_play_through(&upcoming, rate_bps, self.settings.concurrency)
    }

    /// The bytes that the fetch of a chunk has received so far; 0 if it is not being fetched.
    pub(crate) fn received(&self, buffer: &TrackBuffer, at: Cursor) -> u64 {
        match buffer.slots.get(&at) {
            Some(BufferSlot::Fetching(fetch, _)) => {
                self.fetches.get(fetch).map_or(0, |fetch| fetch.received_bytes)
            }
            _ => 0,
        }
    }

    /// The next chunk or part of a track, if it is lost.
    fn permanent_failure(&self) -> Option<EndReason> {
        let lost_chunk = |(track, buffer): (usize, &TrackBuffer)| {
            let at = buffer.feed_cursor();
            buffer.slots.get(&at)?.attempts().filter(|attempts| attempts.is_lost)?;
            self.chunk_lost(track, at)
        };
        let lost_part = || {
            let (track, no) =
                self.parts.permanent_failure.filter(|part| self.is_blocked_by_part(*part))?;
            Some(EndReason::PartLost { track, no })
        };
        let mut tracks: Vec<_> = self.tracks.iter().enumerate().collect();
        tracks.sort_by_key(|(_, buffer)| buffer.buffered_to());
        tracks.into_iter().find_map(lost_chunk).or_else(lost_part)
    }

    /// A gap is skipped only once no other track is still loading what comes before it.
    fn is_reached(&self, ending: &EndReason) -> bool {
        !self.settings.skips_gaps || self.blocked_on().is_none_or(|next| next == *ending)
    }

    /// Returns where the playback goes on, if it stands before a lost segment that may be skipped.
    fn end_of_gap(&self) -> Option<Duration> {
        let Some(EndReason::ChunkLost { at, .. }) = self.permanent_failure() else { return None };
        let timeline = &self.tracks[at.track].timeline;
        let end = timeline.finite_segment_end(at.segment).min(self.last_start());

        // A video whose whole rest is lost must not end as if it had been played.
        let has_more = end < timeline.end_time();
        (self.settings.skips_gaps && has_more && end > self.position()).then_some(end)
    }

    /// Whether a track needs this part next.
    fn is_blocked_by_part(&self, (track, no): (usize, u32)) -> bool {
        let Some(buffer) = self.tracks.get(track) else { return false };
        let is_missing = !buffer.is_positioned()
            || buffer.timeline.segment(buffer.feed_cursor().segment).is_none();
        is_missing
            && !buffer.timeline.is_past_end(buffer.feed_cursor())
            && buffer.timeline.missing_parts().next() == Some(no)
    }

    /// The chunk or part that the track with the shortest buffer needs next.
    fn blocked_on(&self) -> Option<EndReason> {
        let (track, buffer) =
            self.tracks.iter().enumerate().min_by_key(|(_, buffer)| buffer.buffered_to())?;
        let part =
            || buffer.timeline.missing_parts().next().map(|no| EndReason::PartLost { track, no });
        self.chunk_lost(track, buffer.feed_cursor()).or_else(part)
    }

    fn chunk_lost(&self, track: usize, at: Cursor) -> Option<EndReason> {
        let hash = self.tracks[track].timeline.chunk(at)?.0.hash;
        Some(EndReason::ChunkLost { at: ChunkIndex::new(track, at), hash })
    }
}
