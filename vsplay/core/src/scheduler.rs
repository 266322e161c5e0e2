//! Which chunk to fetch next, and from which node.
//!
//! The chunk that is due first on any track is fetched first, so that tracks stay in step. It comes
//! from the node that `picker` prefers of those that should hold it and were not tried in this
//! round. After a round in which every node failed, all are tried again after a wait: a node may be
//! back, or a corrupt copy repaired.

use std::time::Duration;

use vs_core::{
    backoff::Backoff,
    group::ChunkGroup,
    id::NodeId,
    limit::CHUNK_BYTES_MAX,
    manifest::ChunkRef,
    read::{MemberRequest, ReadPlan},
};

use crate::{
    buffer::{BufferSlot, FetchAttempts},
    event::{BufferKey, ChunkIndex, Effect, FetchFailure, FetchId, LogMessage, StripeIndex},
    picker::fastest,
    player::Player,
    settings::{
        RETRY_BACKOFF, RETRY_BACKOFF_MAX, STALL_TIMEOUT, STALL_TIMEOUT_LAST_NODE,
        STALL_TIMEOUT_LOW_BUFFER, STRIPE_BYTES_MAX,
    },
    state::Fetch,
    timeline::Cursor,
};

/// A chunk to fetch.
struct DueChunk {
    due: Duration,
    at: ChunkIndex,
    bytes: u64,
    /// Whether the chunk has never been requested.
    is_new: bool,
}

/// What to fetch, and from which node.
pub(crate) struct FetchRequest {
    pub(crate) at: ChunkIndex,
    pub(crate) key: BufferKey,
    pub(crate) chunk: ChunkRef,
    pub(crate) node: NodeId,
    pub(crate) for_stripe: Option<(StripeIndex, MemberRequest)>,
}

/// A chunk as a member of its group.
pub(crate) struct GroupMember {
    pub(crate) group: ChunkGroup,
    pub(crate) member: usize,
    pub(crate) stripe: Option<StripeIndex>,
}

impl FetchAttempts {
    /// Records a failed node. When no node is left, the round ends. The chunk is lost if its copy
    /// is missing or corrupt on every node.
    pub(crate) fn record_failure(
        &mut self,
        now: Duration,
        node: NodeId,
        why: FetchFailure,
        plan: &[NodeId],
    ) {
        self.tried_nodes.push(node);
        self.last_node = Some(node);
        self.refused_by.retain(|refused| *refused != node);
        if matches!(why, FetchFailure::Absent | FetchFailure::Corrupt) {
            self.refused_by.push(node);
        }

        if plan.iter().all(|node| self.tried_nodes.contains(node)) {
            let is_lost = plan.iter().all(|node| self.refused_by.contains(node));
            self.end_round(now, is_lost);
        }
    }

    /// Forgets failed nodes: after a reload of the placement all may be tried again.
    pub(crate) fn reset(&mut self) {
        let best_bytes = self.best_bytes;
        *self = Self { best_bytes, ..Self::default() };
    }

    /// Every node failed: all are tried again after a wait.
    pub(crate) fn end_round(&mut self, now: Duration, is_lost: bool) {
        self.is_lost = is_lost;
        self.tried_nodes.clear();
        self.not_before =
            now + Backoff { first: RETRY_BACKOFF, max: RETRY_BACKOFF_MAX }.nth(self.rounds);
        self.rounds += 1;
    }
}

impl Player {
    /// Begins fetches until enough are in flight, nothing is due, or the next chunk does not fit
    /// into memory.
    pub(crate) fn schedule(&mut self, now: Duration, effects: &mut Vec<Effect>) {
        self.is_memory_full = false;
        // One fetch is kept free for each track without a position: its first chunk is due as soon
        // as that of the others.
        let without_position = self.tracks.iter().filter(|buffer| !buffer.is_positioned()).count();
        let slots = self.settings.concurrency.saturating_sub(without_position).max(1);

        while self.fetches.len() < slots {
            let stripe = self.most_urgent_stripe();
            let chunk = self.most_urgent_chunk(now);

            // A request for a rebuild goes first unless a chunk is due earlier.
            if let Some((due, stripe)) = stripe
                && chunk.as_ref().is_none_or(|chunk| due <= chunk.due)
            {
                self.send_next_request(now, stripe, effects);
                continue;
            }

            let Some(DueChunk { due, at, bytes, is_new }) = chunk else { return };
            if is_new && self.adapt_quality(at, effects) {
                continue;
            }
            // Memory is reserved with the first request, so a retry needs no more.
            if is_new && !self.fits_in_memory(bytes + self.kept_free_from(due)) {
                self.is_memory_full = true;
                return;
            }
            if !self.fetch_from_best_node(now, at, is_new, effects) {
                return;
            }
        }
    }

    /// Whether so many more bytes fit into memory. With erasure coding the size of one stripe is
    /// kept free: otherwise chunks that wait behind a missing one could fill the memory that its
    /// rebuild needs.
    pub(crate) fn fits_in_memory(&self, bytes: u64) -> bool {
        let kept_free = if self.placement.scheme.is_erasure_coded() { STRIPE_BYTES_MAX } else { 0 };
        self.reserved_bytes + bytes + kept_free <= self.settings.memory_bytes_max
    }

    /// The memory that a chunk must leave free. One that is due later leaves room for one that is
    /// due now; otherwise a track could fill the memory while another waits for its manifest.
    fn kept_free_from(&self, due: Duration) -> u64 {
        if due > self.position() { CHUNK_BYTES_MAX as u64 } else { 0 }
    }

    /// The chunk that is due first on any track.
    fn most_urgent_chunk(&mut self, now: Duration) -> Option<DueChunk> {
        let horizon = self.horizon();
        let mut best: Option<(Duration, usize, Cursor, bool)> = None;
        for (track, buffer) in self.tracks.iter_mut().enumerate() {
            let retry = buffer.next_retry(now).map(|(due, at)| (due, track, at, false));
            let new = buffer.next_unrequested(horizon).map(|(due, at)| (due, track, at, true));
            best = [best, retry, new]
                .into_iter()
                .flatten()
                .min_by_key(|(due, track, _, _)| (*due, *track));
        }

        let (due, track, at, is_new) = best?;
        Some(DueChunk {
            due,
            at: ChunkIndex::new(track, at),
            bytes: self.tracks[track].chunk_bytes(at),
            is_new,
        })
    }

    /// Fetches a chunk from the best node, or rebuilds it from its stripe. False when no node is
    /// left.
    fn fetch_from_best_node(
        &mut self,
        now: Duration,
        at: ChunkIndex,
        is_new: bool,
        effects: &mut Vec<Effect>,
    ) -> bool {
        let Some(GroupMember { group, member, stripe }) = self.group(at) else { return false };
        let Some(plan) = self.read_plan(at) else { return false };
        let mut attempts = self.attempts(at);

        let candidates =
            self.candidates(now, &plan, group.members[member].bytes.into(), &attempts.tried_nodes);
        let slack_s = self.slack_s(at);
        let mut node = self.picker.pick(&candidates, slack_s);

        // A replicated chunk falls back to any other node. One in a stripe can be rebuilt instead,
        // which is also done if its own node is too slow.
        if stripe.is_none() {
            node = node.or_else(|| self.nodes.last_resort(now, &plan, &attempts.tried_nodes));
        } else if let Some(bound) =
            fastest(candidates).and_then(|own| self.bind_late(now, at, own.completion_s, 0))
        {
            node = None;
            attempts = bound;
        }

        match (node, stripe) {
            (Some(node), _) => self.fetch_from_node(now, at, node, is_new, effects),
            (None, Some(stripe)) => {
                self.start_stripe_read(now, at, (stripe, group, member), attempts, is_new, effects)
            }
            (None, None) => return false,
        }
        true
    }

    /// Fetches a chunk to play from a node.
    pub(crate) fn fetch_from_node(
        &mut self,
        now: Duration,
        at: ChunkIndex,
        node: NodeId,
        is_new: bool,
        effects: &mut Vec<Effect>,
    ) {
        let cursor = at.cursor();
        let attempts = self.attempts(at);
        let Some(chunk) = self.tracks[at.track].timeline.chunk(cursor).map(|(chunk, _)| *chunk)
        else {
            return;
        };

        if let Some(failed) = attempts.last_node.filter(|last| *last != node) {
            self.counters.failovers += 1;
            // Later rounds would repeat the same line.
            if attempts.rounds == 0 {
                effects.push(Effect::Log(LogMessage::Failover { from: failed, to: node }));
            }
        }
        let fetch = self.start_fetch(
            now,
            FetchRequest { at, key: BufferKey::Media(at), chunk, node, for_stripe: None },
            effects,
        );
        self.tracks[at.track].slots.insert(cursor, BufferSlot::Fetching(fetch, attempts));
        if is_new {
            self.reserved_bytes += u64::from(chunk.bytes);
        }
    }

    /// Registers a fetch and emits its effect. The caller updates the buffer slot and reserves
    /// memory.
    pub(crate) fn start_fetch(
        &mut self,
        now: Duration,
        request: FetchRequest,
        effects: &mut Vec<Effect>,
    ) -> FetchId {
        let FetchRequest { at, key, chunk, node, for_stripe } = request;
        let fetch = self.next_fetch_id();
        let started = Fetch {
            at,
            key,
            for_stripe,
            node,
            total_bytes: chunk.bytes.into(),
            received_bytes: 0,
            rival: None,
            began: now,
            last_progress: now,
            node_bytes_before: self.nodes.get(node).map_or(0, |node| node.received_bytes),
        };

        self.fetches.insert(fetch, started);
        self.nodes.fetch_started(node, now);
        effects.push(Effect::FetchChunk { fetch, at, key, hash: chunk.hash, node });
        fetch
    }

    /// The attempts for a chunk so far. They are empty if it is buffered or was never requested.
    pub(crate) fn attempts(&self, at: ChunkIndex) -> FetchAttempts {
        self.tracks[at.track]
            .slots
            .get(&at.cursor())
            .and_then(BufferSlot::attempts)
            .cloned()
            .unwrap_or_default()
    }

    /// Whether a fetch has received nothing for too long: sooner when another node is left, and
    /// sooner still when the buffer is low.
    pub(crate) fn is_stalled(&self, now: Duration, fetch: &Fetch, is_low: bool) -> bool {
        if now.saturating_sub(fetch.last_progress) < STALL_TIMEOUT_LOW_BUFFER {
            return false;
        }

        let tried_nodes = match self.tracks[fetch.at.track].slots.get(&fetch.at.cursor()) {
            Some(BufferSlot::Fetching(_, attempts)) => attempts.tried_nodes.as_slice(),
            _ => &[],
        };
        let is_left = |id: &NodeId| {
            *id != fetch.node
                && !tried_nodes.contains(id)
                && self.nodes.get(*id).is_some_and(|node| !node.is_excluded(now))
        };
        let is_last = fetch.for_stripe.is_none()
            && !self.read_plan(fetch.at).is_some_and(|plan| plan.nodes.iter().any(is_left));
        let timeout = match (is_last, is_low) {
            (true, _) => STALL_TIMEOUT_LAST_NODE,
            (false, true) => STALL_TIMEOUT_LOW_BUFFER,
            (false, false) => STALL_TIMEOUT,
        };

        // When every node has failed, all of them or the network may be slow, and the same timeout
        // would fail again.
        let rounds = self.attempts(fetch.at).rounds;
        let timeout = timeout.saturating_mul(1 << rounds.min(8)).min(STALL_TIMEOUT_LAST_NODE);
        now.saturating_sub(fetch.last_progress) >= timeout
    }

    /// The nodes to ask for a chunk. None while its part of the manifest is not loaded.
    pub(crate) fn read_plan(&self, at: ChunkIndex) -> Option<ReadPlan> {
        let GroupMember { group, member, .. } = self.group(at)?;
        let (_, part) = self.tracks.get(at.track)?.timeline.chunk(at.cursor())?;
        Some(self.placement.read_plan(&group, member, part))
    }

    /// The group of a chunk. None while its part of the manifest is not loaded.
    pub(crate) fn group(&self, at: ChunkIndex) -> Option<GroupMember> {
        let timeline = &self.tracks.get(at.track)?.timeline;
        let (chunk, part) = timeline.chunk(at.cursor())?;
        let nth = timeline.chunk_index_in_part(at.cursor())?;
        let (group, member) = self.placement.group(part, nth, chunk);
        let stripe = StripeIndex {
            track: at.track,
            part: part.index,
            stripe: nth / self.placement.scheme.data_count(),
        };
        Some(GroupMember { stripe: group.is_stripe().then_some(stripe), group, member })
    }
}
