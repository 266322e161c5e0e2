//! One step of the player for every event.
//!
//! A step lets time pass, applies its event, and then always does the same work in the same order:
//! find the position on each track, feed, release, cancel stalled fetches, begin new ones, start or
//! end the playback. That is cheap with a few tracks and fetches, and no event can leave work
//! behind.

use std::time::Duration;

use vs_core::manifest::TrackKind;

use crate::{
    buffer::{BufferSlot, TrackBuffer},
    clock::Phase,
    event::{BufferKey, ChunkIndex, Effect, EndReason, Event, Generation, LogMessage},
    placement::Placement,
    settings::{MEMORY_BYTES_MIN, SPEEDS, STEP_WAIT_MAX},
    state::PlacementReload,
    timeline::Cursor,
};

pub use crate::state::Player;

/// This much memory is freed for the chunks at the new position after a seek.
const SEEK_ROOM_BYTES: u64 = MEMORY_BYTES_MIN / 2;

impl Player {
    /// Handles one event at `now`, the time since the process began, and adds what the caller has
    /// to do to `effects`.
    pub fn step(&mut self, now: Duration, event: Event, effects: &mut Vec<Effect>) {
        if self.phase() == Phase::Ended {
            return;
        }

        self.discount_own_pause(now);
        self.throughput.advance(now, !self.fetches.is_empty());
        self.nodes.advance(now);
        if self.settings.real_time && self.clock.advance(now, self.bounds()) {
            self.last_progress = now;
            effects.push(Effect::Log(LogMessage::Rebuffering { at: self.position() }));
        }

        self.apply(now, event, effects);
        if self.generation == 0 {
            self.restart(effects);
        }
        if self.phase() != Phase::Ended {
            self.update(now, effects);
        }
    }

    /// While this process is suspended or gets no processor time, the responses of nodes wait unread
    /// in its sockets. That time must not count against the nodes, or a busy machine would cancel
    /// every fetch just before it reads it.
    fn discount_own_pause(&mut self, now: Duration) {
        let Some(last_step) = self.last_step.replace(now) else { return };
        let pause = now.saturating_sub(last_step).saturating_sub(STEP_WAIT_MAX);

        for fetch in self.fetches.values_mut() {
            fetch.last_progress += pause;
        }

        // A reload that found nothing is compared with the last progress, so the two move together.
        self.last_progress += pause;
        if let PlacementReload::NothingNewer(at) = &mut self.placement_reload {
            *at += pause;
        }
    }

    /// Records one event. What follows from it is left to [`Self::update`].
    fn apply(&mut self, now: Duration, event: Event, effects: &mut Vec<Effect>) {
        match event {
            Event::Tick => {}
            Event::PartLoaded { track, part } => self.part_loaded(now, track, *part),
            Event::PartFailed { track, no, is_permanent } => {
                self.part_failed(now, track, no, is_permanent, effects);
            }
            Event::ChunkProgress { fetch, bytes } => self.fetch_progressed(now, fetch, bytes),
            Event::ChunkDone { fetch } => self.fetch_completed(now, fetch, effects),
            Event::ChunkFailed { fetch, why } => self.fetch_failed(now, fetch, why, effects),
            Event::Rebuilt { fetch } => self.rebuilt(now, fetch, effects),
            Event::RebuildFailed { fetch } => self.rebuild_failed(fetch),
            Event::Consumed { at, generation } => self.chunk_consumed(at, generation),
            Event::Pong { node, latency } => self.nodes.pong(node, latency),
            Event::PingFailed { node } => {
                if self.nodes.ping_failed(node, now) {
                    effects.push(Effect::Log(LogMessage::Excluded { node }));
                }
            }
            Event::Grown { tracks, has_ended } => self.grow(tracks, has_ended),
            Event::Placement(placement) => self.set_placement(placement),
            Event::PlacementReloaded(placement) => {
                self.placement_reloaded(now, placement.map(|placement| *placement))
            }
            Event::Pause => self.clock.pause(true),
            Event::Resume => {
                self.clock.pause(false);
                self.is_prefetching = false;
                self.last_progress = now;
            }
            Event::Seek(to) => {
                self.seek(now, to, effects);
                effects.push(Effect::Log(LogMessage::Seek { to: self.position() }));
            }
            Event::Heard(position) => self.clock.follow(position, self.bounds()),
            Event::Speed(speed) => self.clock.speed = speed.clamp(*SPEEDS.start(), *SPEEDS.end()),
            Event::Select(TrackKind::Video, None) => self.settings.adapts_quality = true,
            Event::Select(kind, track) => {
                self.settings.adapts_quality &= kind != TrackKind::Video;
                self.select(kind, track);
                self.seek(now, self.position(), effects);
            }
            Event::ScreenLines(lines) => self.screen_lines = lines,
            Event::Exclude(node, is_excluded) => self.nodes.exclude_by_user(node, is_excluded),
            Event::LimitBytes(bytes) => self.settings.memory_bytes_max = bytes,
            Event::Prefetch => {
                self.is_prefetching = true;
                self.clock.pause(true);
            }
            Event::Quit => self.finish(EndReason::Quit, effects),
        }
    }

    /// Applies a new placement. Manifest parts of an older version are fetched again and stay in
    /// use until then.
    pub(crate) fn set_placement(&mut self, placement: Placement) {
        self.nodes.set_nodes(&placement.nodes, self.connect);
        if placement.version != self.placement.version {
            self.tracks.iter_mut().for_each(|buffer| buffer.timeline.mark_outdated());
        }
        self.placement = placement;
    }

    /// The work of every step, whatever its event was.
    fn update(&mut self, now: Duration, effects: &mut Vec<Effect>) {
        self.fetch_parts(now, effects);
        self.set_positions(effects);
        if !self.is_prefetching {
            self.feed(effects);
        }
        self.release(effects);

        // Give up what is too slow before scheduling, so that its replacement begins in this step.
        self.cancel_stalled_fetches(now, effects);
        self.abandon_late_segment(effects);
        self.hedge(now, effects);
        self.advance_stripe_reads(now, effects);

        self.schedule(now, effects);

        // With full memory, `release` also drops single chunks, which may make room.
        if self.is_memory_full {
            self.release(effects);
            self.schedule(now, effects);
        }

        for node in self.nodes.due_pings(now, self.settings.ping_interval) {
            effects.push(Effect::Ping { node });
        }

        // A prefetched video neither counts as viewed nor starts.
        if self.is_prefetching {
            return;
        }
        if self.counters.first_chunk.is_some() && !self.is_view_counted {
            self.is_view_counted = true;
            effects.push(Effect::CountView);
        }
        self.start_or_end(now, effects);
    }

    /// Begins a new generation of the outputs, at the start and after each seek.
    fn restart(&mut self, effects: &mut Vec<Effect>) {
        self.choose_first_quality();
        self.generation += 1;
        for track in 0..self.tracks.len() {
            if self.tracks[track].is_selected {
                self.tracks[track].clear_position();
            } else {
                self.close_track(track, 0, effects);
            }
        }

        effects.push(Effect::Restart {
            generation: self.generation,
            position: self.position(),
            tracks: self.selected().collect(),
        });
    }

    pub(crate) fn seek(&mut self, now: Duration, to: Duration, effects: &mut Vec<Effect>) {
        self.clock.seek(to.min(self.last_start()));
        self.last_progress = now;
        self.restart(effects);
        self.set_positions(effects);
        self.make_room(effects);
    }

    /// If memory is full, drops the chunks that are played last: after a seek, earlier ones may be
    /// missing and need the room.
    fn make_room(&mut self, effects: &mut Vec<Effect>) {
        let last = |(track, buffer): (usize, &TrackBuffer)| {
            buffer
                .slots
                .last_key_value()
                .map(|(at, _)| (buffer.timeline.start_time(*at), track, *at))
        };
        while !self.fits_in_memory(SEEK_ROOM_BYTES)
            && let Some((_, track, at)) = self.tracks.iter().enumerate().filter_map(last).max()
        {
            self.drop_chunk(track, at, effects);
        }
    }

    /// Finds the position on each track that has none, and drops chunks that are not needed from
    /// there.
    fn set_positions(&mut self, effects: &mut Vec<Effect>) {
        let position = self.position();
        let horizon = self.horizon();

        for track in 0..self.tracks.len() {
            let buffer = &mut self.tracks[track];
            if buffer.is_positioned() {
                continue;
            }
            buffer.set_position(position);
            if !buffer.is_positioned() {
                continue;
            }

            let start = buffer.feed_cursor();
            let is_outside = |at: &Cursor| {
                *at < start || buffer.timeline.start_time(*at).is_none_or(|time| time >= horizon)
            };
            let dropped: Vec<_> = buffer.slots.keys().copied().filter(is_outside).collect();
            dropped.into_iter().for_each(|at| self.drop_chunk(track, at, effects));
        }
    }

    /// Plays nothing of a track from this segment on.
    pub(crate) fn close_track(&mut self, track: usize, segment: u32, effects: &mut Vec<Effect>) {
        let buffer = &mut self.tracks[track];
        buffer.close_at(segment);
        let dropped: Vec<_> =
            buffer.slots.keys().copied().filter(|at| at.segment >= segment).collect();
        dropped.into_iter().for_each(|at| self.drop_chunk(track, at, effects));
    }

    /// Forgets a chunk in any state, and frees the memory that was reserved for it.
    fn drop_chunk(&mut self, track: usize, at: Cursor, effects: &mut Vec<Effect>) {
        let buffer = &mut self.tracks[track];
        let bytes = buffer.chunk_bytes(at);
        let key = BufferKey::Media(ChunkIndex::new(track, at));
        match buffer.slots.remove(&at) {
            Some(BufferSlot::Buffered(_)) => effects.push(Effect::Release { key }),
            Some(BufferSlot::Fetching(..) | BufferSlot::Rebuilding(_)) => {
                self.cancel_all(|fetch| fetch.key == key, effects)
            }
            Some(BufferSlot::Pending(_)) => {}
            None => return,
        }
        self.reserved_bytes -= bytes;
    }

    fn feed(&mut self, effects: &mut Vec<Effect>) {
        for (track, buffer) in self.tracks.iter_mut().enumerate() {
            while let Some(at) = buffer.next_feed() {
                effects.push(Effect::Feed {
                    at: ChunkIndex::new(track, at),
                    generation: self.generation,
                });
            }
        }
    }

    fn chunk_consumed(&mut self, at: ChunkIndex, generation: Generation) {
        if generation != self.generation {
            return;
        }
        if let Some(buffer) = self.tracks.get_mut(at.track) {
            buffer.mark_consumed(at.cursor());
        }

        // Without real time, the position is how far the slowest output has come.
        if !self.settings.real_time {
            let taken_to =
                self.tracks.iter().map(TrackBuffer::consumed_to).min().unwrap_or_default();
            self.clock.advance_to(taken_to.min(self.end()));
        }
    }

    fn release(&mut self, effects: &mut Vec<Effect>) {
        let position = self.position();
        for (track, buffer) in self.tracks.iter_mut().enumerate() {
            for at in buffer.release(position, self.is_memory_full) {
                self.reserved_bytes -= buffer.chunk_bytes(at);
                effects.push(Effect::Release { key: BufferKey::Media(ChunkIndex::new(track, at)) });
            }
        }
    }

    /// Cancels all fetches and ends the playback.
    pub(crate) fn finish(&mut self, ending: EndReason, effects: &mut Vec<Effect>) {
        for (id, fetch) in std::mem::take(&mut self.fetches) {
            self.counters.bytes_wasted += fetch.received_bytes;
            effects.push(Effect::CancelFetch { fetch: id });
        }
        self.clock.end();
        effects.push(Effect::Finish(ending));
    }
}
