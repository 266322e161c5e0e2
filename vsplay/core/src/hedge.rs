//! A second way to a chunk that would miss its deadline: another replica races the first, or the chunk is rebuilt from the
//! fastest members of its stripe (late binding).
//!
//! Invariant: a hedge begins only if its worst case keeps the extra bytes within [`EXTRA_PERCENT_MAX`] of the playback.

use std::time::Duration;

use vs_core::id::NodeId;

use crate::{
    buffer::{BufferSlot, FetchAttempts},
    event::{ChunkIndex, Effect, FetchId, LogMessage},
    picker::{Candidate, fastest},
    player::Player,
    scheduler::{FetchRequest, GroupMember},
    state::Fetch,
};

const EXTRA_PERCENT_MAX: u64 = 5;
/// So much of what is still to be played counts already, or nothing could be hedged at the start.
const CREDIT_BYTES_MAX: f64 = 80e6;
/// A chunk is late if it needs more than this part of the time until it is due: the hedge needs time too.
const LATE_PART: f64 = 0.5;
/// The other way must be expected to be this many times faster.
const GAIN_MIN: f64 = 2.0;

impl Player {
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
                let other = &self.fetches[&rival];
                // of two slow ones the better goes on, and can be hedged again
                let is_decided = rival > id
                    || (self.is_slow(fetch.node) && self.remaining_s(now, &fetch).is_some());
                if is_decided && other.received_bytes > fetch.received_bytes {
                    self.cancel(id, effects);
                }
                continue;
            }
            let Some(remaining_s) =
                self.remaining_s(now, &fetch).filter(|takes_s| self.is_late(fetch.at, *takes_s))
            else {
                continue;
            };
            if !self.ask_other_replica(now, id, &fetch, remaining_s, effects)
                && let Some(attempts) =
                    self.bind_late(now, fetch.at, remaining_s, fetch.received_bytes)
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

    fn ask_other_replica(
        &mut self,
        now: Duration,
        id: FetchId,
        slow: &Fetch,
        remaining_s: f64,
        effects: &mut Vec<Effect>,
    ) -> bool {
        let Fetch { at, piece, total_bytes, .. } = *slow;
        let can_race = self.fetches.len() < self.settings.concurrency
            && self.can_afford(total_bytes)
            && self.fits_in_memory(total_bytes);
        // a hedge that takes the place of the slow fetch costs only what that has received
        let can_replace = self.is_slow(slow.node) && self.can_afford(slow.received_bytes);
        if !can_race && !can_replace {
            return false;
        }
        let (Some(plan), Some((&chunk, _))) =
            (self.read_plan(at), self.tracks[at.track].timeline.chunk(at.cursor()))
        else {
            return false;
        };
        let tried = [self.attempts(at).tried_nodes, vec![slow.node]].concat();
        let best = fastest(self.candidates(now, &plan, total_bytes, &tried));
        let Some(Candidate { id: node, .. }) =
            best.filter(|best| best.completion_s * GAIN_MIN < remaining_s)
        else {
            return false;
        };
        let request = FetchRequest { at, piece, chunk, node, for_stripe: None };
        if can_race {
            let hedge = self.start_fetch(now, request, effects);
            for (one, other) in [(id, hedge), (hedge, id)] {
                self.fetches.entry(one).and_modify(|fetch| fetch.rival = Some(other));
            }
        } else {
            self.cancel(id, effects);
            self.counters.hedge_bytes += slow.received_bytes;
            let slot =
                BufferSlot::Fetching(self.start_fetch(now, request, effects), self.attempts(at));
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

    /// Decides to rebuild a chunk that its own node needs `takes_s` for. In the attempts that are returned, the nodes to do
    /// without count as tried.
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
        let (buffer, cursors) = (&self.tracks[at.track], self.stripe_cursors(stripe?, &group));
        let (_, part) = buffer.timeline.chunk(at.cursor())?;
        let plan = |member| self.placement.read_plan(&group, member, part);
        let own = plan(member);
        if !own.nodes[..own.likely_count].iter().any(|node| self.is_slow(*node)) {
            return None;
        }
        // of each other member: when it would be here, the bytes fetched only for the rebuild, and from where
        let way = |other: usize| -> Option<(f64, u64, Option<NodeId>)> {
            let bytes = group.members[other].bytes.into();
            match cursors.get(other).and_then(|cursor| buffer.slots.get(cursor)) {
                Some(BufferSlot::Buffered(_)) => Some((0.0, 0, None)),
                Some(BufferSlot::Fetching(id, _)) => {
                    Some((self.remaining_s(now, self.fetches.get(id)?)?, 0, None))
                }
                Some(_) => None,
                None => {
                    let node = fastest(self.candidates(now, &plan(other), bytes, &[]))?;
                    let is_played = cursors
                        .get(other)
                        .is_some_and(|cursor| self.is_upcoming(ChunkIndex::new(at.track, *cursor)));
                    Some((node.completion_s, if is_played { 0 } else { bytes }, Some(node.id)))
                }
            }
        };
        let mut ways: Vec<_> =
            (0..group.members.len()).filter(|other| *other != member).filter_map(way).collect();
        ways.sort_by(|a, b| a.0.total_cmp(&b.0));
        // members that are played anyway cost nothing, so they go first if they are fast enough
        ways.sort_by_key(|&(way_s, bytes, _)| {
            bytes > 0 || way_s * GAIN_MIN >= takes_s || self.is_late(at, way_s)
        });
        let (used, unused) = ways.split_at_checked(group.data_count)?;
        let fetched = received_bytes + used.iter().map(|(_, bytes, _)| bytes).sum::<u64>();
        let extra = fetched.saturating_sub(group.members[member].bytes.into());
        if used.last()?.0 * GAIN_MIN >= takes_s || !self.can_afford(extra) {
            return None;
        }
        attempts.tried_nodes.extend(&own.nodes[..own.likely_count]);
        attempts.tried_nodes.extend(unused.iter().filter_map(|(_, _, node)| *node));
        attempts.is_bound_late = true;
        self.counters.hedges += 1;
        self.counters.hedge_bytes += extra;
        Some(attempts)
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

    fn can_afford(&self, bytes: u64) -> bool {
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
