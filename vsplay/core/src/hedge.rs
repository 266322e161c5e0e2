//! Hedging gets a chunk that would miss its deadline in another way: a second replica races the
//! first, or the chunk is rebuilt from the fastest members of its stripe (late binding).
//!
//! Invariant: a hedge begins only if its worst case keeps the extra bytes within
//! [`EXTRA_PERCENT_MAX`] of the playback.

use std::time::Duration;

use vs_core::{group::ChunkGroup, id::NodeId};

use crate::{
    buffer::{BufferSlot, FetchAttempts},
    event::{ChunkIndex, Effect, FetchId, LogMessage},
    picker::{Candidate, fastest},
    player::Player,
    scheduler::{FetchRequest, GroupMember},
    state::Fetch,
    timeline::Cursor,
};

const EXTRA_PERCENT_MAX: u64 = 5;
/// Up to this many bytes that are still to be played count towards the budget in advance. Otherwise
/// nothing could be hedged at the start.
const CREDIT_BYTES_MAX: f64 = 80e6;
/// A chunk is late if it needs more than this part of the time until it is due: the hedge needs
/// time too.
const LATE_PART: f64 = 0.5;
/// The minimum expected speedup for which a hedged request is sent.
const GAIN_MIN: f64 = 2.0;

/// How one member of a stripe could be obtained for a rebuild.
struct MemberSource {
    /// How long it would take to arrive.
    takes_s: f64,
    /// The bytes that would be fetched only for the rebuild.
    extra_bytes: u64,
    /// The node to ask. None if the member is already buffered or in flight.
    node: Option<NodeId>,
}

impl Player {
    /// Hedges each fetch that is late, and ends the races that are decided.
    pub(crate) fn hedge(&mut self, now: Duration, effects: &mut Vec<Effect>) {
        if !self.settings.hedges() {
            return;
        }

        for id in self.fetches.keys().copied().collect::<Vec<_>>() {
            let Some(fetch) =
                self.fetches.get(&id).filter(|fetch| fetch.for_stripe.is_none()).cloned()
            else {
                continue;
            };

            if let Some(rival) = fetch.rival {
                // The original fetch loses as soon as its hedge is ahead. The hedge loses only if
                // it proves slow too; the better of the two then goes on, and can be hedged again.
                let other = &self.fetches[&rival];
                let is_original = rival > id;
                let has_proved_slow =
                    self.is_slow(fetch.node) && self.remaining_s(now, &fetch).is_some();
                let may_lose = is_original || has_proved_slow;
                if may_lose && other.received_bytes > fetch.received_bytes {
                    self.cancel(id, effects);
                }
                continue;
            }

            let Some(remaining_s) = self.remaining_s(now, &fetch) else { continue };
            if !self.is_late(fetch.at, remaining_s) {
                continue;
            }

            if self.ask_other_replica(now, id, &fetch, remaining_s, effects) {
                continue;
            }
            if let Some(attempts) = self.bind_late(now, fetch.at, remaining_s, fetch.received_bytes)
            {
                self.cancel(id, effects);
                self.tracks[fetch.at.track]
                    .slots
                    .insert(fetch.at.cursor(), BufferSlot::Pending(attempts));
                effects.push(Effect::Log(LogMessage::Hedge { slow: fetch.node, other: None }));
            }
        }
    }

    fn is_late(&self, at: ChunkIndex, takes_s: f64) -> bool {
        takes_s > self.slack_s(at) * LATE_PART
    }

    /// Fetches the chunk from a much faster replica, beside the slow fetch or in its place. False
    /// if there is no such replica, or the limits allow neither.
    fn ask_other_replica(
        &mut self,
        now: Duration,
        id: FetchId,
        slow: &Fetch,
        remaining_s: f64,
        effects: &mut Vec<Effect>,
    ) -> bool {
        let Fetch { at, key, total_bytes, .. } = *slow;
        let can_race = self.fetches.len() < self.settings.concurrency
            && self.can_afford(total_bytes)
            && self.fits_in_memory(total_bytes);
        // A hedge that replaces the slow fetch costs only the bytes which that fetch has received.
        let can_replace = self.is_slow(slow.node) && self.can_afford(slow.received_bytes);
        if !can_race && !can_replace {
            return false;
        }

        let Some(plan) = self.read_plan(at) else { return false };
        let Some((&chunk, _)) = self.tracks[at.track].timeline.chunk(at.cursor()) else {
            return false;
        };
        let tried = [self.attempts(at).tried_nodes, vec![slow.node]].concat();
        let best = fastest(self.candidates(now, &plan, total_bytes, &tried));
        let Some(Candidate { id: node, .. }) =
            best.filter(|best| best.completion_s * GAIN_MIN < remaining_s)
        else {
            return false;
        };

        let request = FetchRequest { at, key, chunk, node, for_stripe: None };
        if can_race {
            let hedge = self.start_fetch(now, request, effects);
            for (one, other) in [(id, hedge), (hedge, id)] {
                self.fetches.entry(one).and_modify(|fetch| fetch.rival = Some(other));
            }
        } else {
            self.cancel(id, effects);
            self.counters.hedge_bytes += slow.received_bytes;
            let hedge = self.start_fetch(now, request, effects);
            let slot = BufferSlot::Fetching(hedge, self.attempts(at));
            self.tracks[at.track].slots.insert(at.cursor(), slot);
        }

        self.counters.hedges += 1;
        effects.push(Effect::Log(LogMessage::Hedge { slow: slow.node, other: Some(node) }));
        true
    }

    /// Leaves the chunk to the rival of a fetch that was removed. False if it had none.
    pub(crate) fn leave_race(&mut self, loser: &Fetch) -> bool {
        let Some(winner) = loser.rival else { return false };
        self.fetches.entry(winner).and_modify(|fetch| fetch.rival = None);
        self.counters.hedge_bytes += loser.received_bytes;
        if let Some(BufferSlot::Fetching(id, _)) = self.slot_mut(loser.at) {
            *id = winner;
        }
        true
    }

    /// Decides whether to rebuild a chunk for which its own node needs `takes_s`. If so, it returns
    /// the chunk's attempts, in which the nodes to avoid are marked as tried.
    pub(crate) fn bind_late(
        &mut self,
        now: Duration,
        at: ChunkIndex,
        takes_s: f64,
        received_bytes: u64,
    ) -> Option<FetchAttempts> {
        let mut attempts = self.attempts(at);
        if !self.settings.hedges() || attempts.is_bound_late || !self.is_late(at, takes_s) {
            return None;
        }

        let GroupMember { group, member, stripe } = self.group(at)?;
        let cursors = self.stripe_cursors(stripe?, &group);
        let (_, part) = self.tracks[at.track].timeline.chunk(at.cursor())?;
        let own = self.placement.read_plan(&group, member, part);
        if !own.nodes[..own.likely_count].iter().any(|node| self.is_slow(*node)) {
            return None;
        }

        // The fastest members are used, but those that are played anyway cost nothing, so they go
        // first if they are fast enough. The second sort is stable.
        let mut sources: Vec<_> = (0..group.members.len())
            .filter(|other| *other != member)
            .filter_map(|other| self.member_source(now, at, &group, &cursors, other))
            .collect();
        sources.sort_by(|a, b| a.takes_s.total_cmp(&b.takes_s));
        sources.sort_by_key(|source| {
            source.extra_bytes > 0
                || source.takes_s * GAIN_MIN >= takes_s
                || self.is_late(at, source.takes_s)
        });
        let (used, unused) = sources.split_at_checked(group.data_count)?;

        // The chunk itself would have been fetched anyway, so its size is not an extra cost.
        let fetched = received_bytes + used.iter().map(|source| source.extra_bytes).sum::<u64>();
        let extra = fetched.saturating_sub(group.members[member].bytes.into());
        if used.last()?.takes_s * GAIN_MIN >= takes_s || !self.can_afford(extra) {
            return None;
        }

        attempts.tried_nodes.extend(&own.nodes[..own.likely_count]);
        attempts.tried_nodes.extend(unused.iter().filter_map(|source| source.node));
        attempts.is_bound_late = true;
        self.counters.hedges += 1;
        self.counters.hedge_bytes += extra;
        Some(attempts)
    }

    /// How `member` of the stripe of the chunk `at` could be obtained, if that can be estimated.
    /// `cursors` are the positions of the stripe's data chunks.
    fn member_source(
        &self,
        now: Duration,
        at: ChunkIndex,
        group: &ChunkGroup,
        cursors: &[Cursor],
        member: usize,
    ) -> Option<MemberSource> {
        let buffer = &self.tracks[at.track];
        let cursor = cursors.get(member);

        match cursor.and_then(|cursor| buffer.slots.get(cursor)) {
            Some(BufferSlot::Buffered(_)) => {
                Some(MemberSource { takes_s: 0.0, extra_bytes: 0, node: None })
            }
            Some(BufferSlot::Fetching(id, _)) => {
                let takes_s = self.remaining_s(now, self.fetches.get(id)?)?;
                Some(MemberSource { takes_s, extra_bytes: 0, node: None })
            }
            Some(BufferSlot::Pending(_) | BufferSlot::Rebuilding(_)) => None,
            None => {
                let bytes = u64::from(group.members[member].bytes);
                let (_, part) = buffer.timeline.chunk(at.cursor())?;
                let plan = self.placement.read_plan(group, member, part);
                let node = fastest(self.candidates(now, &plan, bytes, &[]))?;

                let is_played = cursor
                    .is_some_and(|cursor| self.is_upcoming(ChunkIndex::new(at.track, *cursor)));
                Some(MemberSource {
                    takes_s: node.completion_s,
                    extra_bytes: if is_played { 0 } else { bytes },
                    node: Some(node.id),
                })
            }
        }
    }

    /// Whether a node was measured to be much slower than another, and is not only busy.
    fn is_slow(&self, id: NodeId) -> bool {
        let best_bps = self
            .nodes
            .iter()
            .filter_map(|(_, node)| node.throughput.recent_bps())
            .fold(0.0, f64::max);
        self.nodes
            .get(id)
            .and_then(|node| node.throughput.estimate_bps())
            .is_some_and(|bps| bps * GAIN_MIN < best_bps)
    }

    /// Whether a hedge that costs `bytes` stays within [`EXTRA_PERCENT_MAX`].
    fn can_afford(&self, bytes: u64) -> bool {
        // A race has two fetches, of which at worst one is wasted completely.
        let racing = self.fetches.values().filter(|fetch| fetch.rival.is_some());
        let extra = self.counters.hedge_bytes
            + racing.map(|fetch| fetch.total_bytes).sum::<u64>() / 2
            + bytes;

        let bitrate_bps: f64 =
            self.selected().map(|track| self.tracks[track].timeline.bitrate_bps()).sum();
        let credit = (self.end().saturating_sub(self.horizon()).as_secs_f64() * bitrate_bps / 8.0)
            .min(CREDIT_BYTES_MAX);

        let useful = self
            .counters
            .bytes_fetched
            .saturating_sub(self.counters.bytes_wasted + self.counters.hedge_bytes);
        (extra * 100 / EXTRA_PERCENT_MAX) as f64 <= useful as f64 + credit
    }
}
