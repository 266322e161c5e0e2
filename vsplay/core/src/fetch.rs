//! Progress, success and failure of fetches.
//!
//! A fetch is for a chunk to play, or for a stripe read that rebuilds one. Its result goes to the
//! buffer slot or to the stripe read.

use std::time::Duration;

use vs_core::{id::NodeId, read::MemberResponse};

use crate::{
    buffer::BufferSlot,
    event::{BufferKey, ChunkIndex, Effect, FetchFailure, FetchId, LogMessage},
    player::Player,
    state::Fetch,
};

/// Finished fetches that are kept for display.
const RECENT_MAX: usize = 8;

impl Player {
    /// Records that a fetch has received `bytes` in total.
    pub(crate) fn fetch_progressed(&mut self, now: Duration, id: FetchId, bytes: u64) {
        let Some(fetch) = self.fetches.get_mut(&id) else { return };
        let more = bytes.saturating_sub(fetch.received_bytes);
        if fetch.received_bytes == 0 && more > 0 {
            self.nodes.first_byte(fetch.node, now.saturating_sub(fetch.began));
        }

        fetch.received_bytes += more;
        fetch.last_progress = now;
        self.nodes.received(fetch.node, more);
        self.throughput.received(more);
        self.counters.bytes_fetched += more;

        // Only getting further than every earlier attempt counts as progress of the playback.
        // Otherwise a node that always breaks off would put off the timeout forever.
        let at = fetch.at;
        let received = match fetch.for_stripe {
            Some((stripe, _)) => self.stripe_bytes(stripe),
            None => fetch.received_bytes,
        };
        if let Some(BufferSlot::Fetching(_, attempts) | BufferSlot::Rebuilding(attempts)) =
            self.slot_mut(at)
            && received > attempts.best_bytes
        {
            attempts.best_bytes = received;
            self.last_progress = now;
        }
    }

    /// Handles a fetch whose chunk has arrived and is verified. A rival fetch is cancelled.
    pub(crate) fn fetch_completed(
        &mut self,
        now: Duration,
        id: FetchId,
        effects: &mut Vec<Effect>,
    ) {
        let Some(total) = self.fetches.get(&id).map(|fetch| fetch.total_bytes) else { return };
        self.fetch_progressed(now, id, total);
        self.cancel_all(|fetch| fetch.rival == Some(id), effects);
        let Some(fetch) = self.fetches.remove(&id) else { return };

        let took = now.saturating_sub(fetch.began);
        let sent = self
            .nodes
            .get(fetch.node)
            .map_or(0, |node| node.received_bytes - fetch.node_bytes_before);
        self.nodes.fetch_completed(fetch.node, sent, took);
        self.counters.chunks_verified += 1;

        if self.recent.len() == RECENT_MAX {
            self.recent.pop_front();
        }
        self.recent.push_back(fetch.clone());

        match fetch.key {
            BufferKey::Media(at) => {
                self.last_progress = now;
                self.mark_buffered(now, at, fetch.node);
            }
            BufferKey::Recovery(member) => self.add_recovery_member(member, fetch.node),
        }
        if let Some((stripe, request)) = fetch.for_stripe {
            self.handle_stripe_response(stripe, request, MemberResponse::Got);
        }
    }

    pub(crate) fn mark_buffered(&mut self, now: Duration, at: ChunkIndex, node: NodeId) {
        self.counters.first_chunk.get_or_insert(now);
        if let Some(slot) = self.slot_mut(at) {
            *slot = BufferSlot::Buffered(node);
        }
    }

    /// Counts the failure against the node, and makes the chunk due for another attempt.
    pub(crate) fn fetch_failed(
        &mut self,
        now: Duration,
        id: FetchId,
        why: FetchFailure,
        effects: &mut Vec<Effect>,
    ) {
        let Some(fetch) = self.fetches.remove(&id) else { return };
        self.counters.bytes_wasted += fetch.received_bytes;
        if why == FetchFailure::Absent && self.is_guess(&fetch) {
            self.nodes.fetch_cancelled(fetch.node);
        } else if self.nodes.fetch_failed(fetch.node, now, why) {
            effects.push(Effect::Log(LogMessage::Excluded { node: fetch.node }));
        }

        if let Some((stripe, request)) = fetch.for_stripe {
            let response = match why {
                FetchFailure::Absent => MemberResponse::Absent,
                FetchFailure::Corrupt => MemberResponse::Corrupt,
                FetchFailure::Unavailable | FetchFailure::TimedOut => MemberResponse::Failed,
            };
            return self.handle_stripe_response(stripe, request, response);
        }

        // If a rival is still fetching the chunk, no new attempt is needed.
        if self.leave_race(&fetch) {
            if let Some(BufferSlot::Fetching(_, attempts)) = self.slot_mut(fetch.at) {
                attempts.tried_nodes.push(fetch.node);
            }
            return;
        }

        let plan = self.read_plan(fetch.at).map(|plan| plan.nodes).unwrap_or_default();
        if let Some(slot) = self.slot_mut(fetch.at)
            && let BufferSlot::Fetching(_, attempts) = slot
        {
            let is_first_round = attempts.rounds == 0;
            attempts.record_failure(now, fetch.node, why, &plan);
            *slot = BufferSlot::Pending(std::mem::take(attempts));
            if is_first_round {
                self.log_failure(&fetch, why, effects);
            }
        }
    }

    /// Whether the node was asked as a last resort. Such a node is not to blame if the chunk is
    /// missing there.
    fn is_guess(&self, fetch: &Fetch) -> bool {
        let plan = || {
            let Some((stripe, request)) = fetch.for_stripe else { return self.read_plan(fetch.at) };
            let (_, part) = self.tracks[fetch.at.track].timeline.chunk(fetch.at.cursor())?;
            Some(self.placement.read_plan(&self.stripes.get(&stripe)?.group, request.member, part))
        };
        plan().is_some_and(|plan| plan.nodes[plan.likely_count..].contains(&fetch.node))
    }

    /// Only for the first round: later ones would repeat the same line.
    fn log_failure(&self, fetch: &Fetch, why: FetchFailure, effects: &mut Vec<Effect>) {
        let at = self.time_of(fetch.at).unwrap_or_default().start;
        effects.push(Effect::Log(LogMessage::FetchFailed { node: fetch.node, why, at }));
    }

    /// Treats fetches that have received nothing for too long as failed.
    pub(crate) fn cancel_stalled_fetches(&mut self, now: Duration, effects: &mut Vec<Effect>) {
        let is_low = self.ahead() < self.settings.low_water;
        let is_stalled = |fetch: &Fetch| self.is_stalled(now, fetch, is_low);
        let stalled: Vec<_> =
            self.fetches.iter().filter(|(_, fetch)| is_stalled(fetch)).map(|(id, _)| *id).collect();
        for fetch in stalled {
            effects.push(Effect::CancelFetch { fetch });
            self.fetch_failed(now, fetch, FetchFailure::TimedOut, effects);
        }
    }

    /// Stops a fetch without counting it against its node.
    pub(crate) fn cancel(&mut self, id: FetchId, effects: &mut Vec<Effect>) {
        effects.push(Effect::CancelFetch { fetch: id });
        if let Some(fetch) = self.fetches.remove(&id) {
            self.nodes.fetch_cancelled(fetch.node);
            self.leave_race(&fetch);
            self.counters.bytes_wasted += fetch.received_bytes;
            if let Some((stripe, request)) = fetch.for_stripe {
                self.handle_stripe_response(stripe, request, MemberResponse::Failed);
            }
        }
    }

    pub(crate) fn cancel_all(&mut self, which: impl Fn(&Fetch) -> bool, effects: &mut Vec<Effect>) {
        let ids: Vec<_> =
            self.fetches.iter().filter(|(_, fetch)| which(fetch)).map(|(id, _)| *id).collect();
        ids.into_iter().for_each(|id| self.cancel(id, effects));
    }
}
