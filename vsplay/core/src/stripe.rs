//! Rebuilds chunks that their nodes do not return, from other members of their stripe.
//!
//! [`GroupRead`](vs_core::read::GroupRead) decides which members to request from which nodes; here
//! it meets the buffer. Buffered neighbours are used, and those in flight are awaited. Neighbours
//! that are played soon go into their own buffer slots; only parity and chunks before the position
//! are fetched for the rebuild alone. Chunks of one stripe that are lost together are rebuilt
//! together.
//!
//! Invariants:
//! - Memory for a whole stripe read is reserved before it begins, so that no two wait for each
//!   other.
//! - A read ends when none of its wanted chunks is missing any more, or when no node is left.
//!   Nothing of it is in flight or held afterwards.

use std::{
    collections::{BTreeMap, VecDeque},
    time::Duration,
};

use vs_core::{
    group::ChunkGroup,
    id::NodeId,
    read::{MemberRequest, MemberResponse, ReadStep},
};

use crate::{
    buffer::{BufferSlot, FetchAttempts, TrackBuffer},
    event::{BufferKey, ChunkIndex, Effect, FetchId, LogMessage, StripeIndex, StripeMember},
    player::Player,
    scheduler::FetchRequest,
    settings::RETRY_BACKOFF,
    state::{Fetch, StripeRead},
    timeline::Cursor,
};

impl Player {
    /// Reads the stripe of a chunk that no node which should hold it returns.
    pub(crate) fn start_stripe_read(
        &mut self,
        now: Duration,
        at: ChunkIndex,
        (stripe, group, member): (StripeIndex, ChunkGroup, usize),
        mut attempts: FetchAttempts,
        is_new: bool,
        effects: &mut Vec<Effect>,
    ) {
        let slow: &[_] = if attempts.is_bound_late { &attempts.tried_nodes } else { &[] };
        if is_new {
            self.reserved_bytes += u64::from(group.members[member].bytes);
        }

        // If the stripe does not fit into memory now, the chunk is tried again later.
        if !self.stripes.contains_key(&stripe) && !self.open_stripe(now, stripe, group, slow) {
            attempts.not_before = now + RETRY_BACKOFF;
            self.tracks[at.track].slots.insert(at.cursor(), BufferSlot::Pending(attempts));
            return;
        }

        self.counters.failovers += u64::from(!attempts.is_bound_late);
        if let Some(read) = self.stripes.get_mut(&stripe) {
            read.wanted.push(member);
            read.group_read.add_wanted(member);
            for node in &attempts.tried_nodes {
                read.group_read.exclude(MemberRequest { member, node: *node });
                read.has_unanswered |= !attempts.refused_by.contains(node);
            }
        }

        self.tracks[at.track].slots.insert(at.cursor(), BufferSlot::Rebuilding(attempts));
        self.advance_stripe_read(now, stripe, effects);
    }

    /// The positions of a stripe's data chunks on their track.
    pub(crate) fn stripe_cursors(&self, at: StripeIndex, group: &ChunkGroup) -> Vec<Cursor> {
        self.tracks[at.track].timeline.cursors_in_part(
            at.part,
            at.stripe * self.placement.scheme.data_count(),
            group.data_count,
        )
    }

    /// Begins the read of a stripe and reserves its memory. False when there is not enough memory
    /// now. The `slow` nodes are asked last.
    fn open_stripe(
        &mut self,
        now: Duration,
        at: StripeIndex,
        group: ChunkGroup,
        slow: &[NodeId],
    ) -> bool {
        let longest = group.members.iter().map(|member| u64::from(member.bytes)).max().unwrap_or(0);
        let reserved_bytes = longest * u64::try_from(group.data_count).unwrap_or(u64::MAX);
        if self.reserved_bytes + reserved_bytes > self.settings.memory_bytes_max {
            return false;
        }

        let timeline = &self.tracks[at.track].timeline;
        let cursors = self.stripe_cursors(at, &group);
        let Some((_, part)) = cursors.first().and_then(|cursor| timeline.segment(cursor.segment))
        else {
            return false;
        };

        let excluded: Vec<_> = self.nodes.excluded(now).chain(slow.iter().copied()).collect();
        let read = StripeRead {
            group_read: self.placement.start_group_read(&group, part, &excluded),
            group,
            cursors,
            wanted: vec![],
            queue: VecDeque::new(),
            awaited: vec![],
            recovery_members: BTreeMap::new(),
            rebuilding: BTreeMap::new(),
            reserved_bytes,
            has_unanswered: false,
        };

        self.reserved_bytes += reserved_bytes;
        self.stripes.insert(at, read);
        true
    }

    pub(crate) fn advance_stripe_reads(&mut self, now: Duration, effects: &mut Vec<Effect>) {
        let stripes: Vec<_> = self.stripes.keys().copied().collect();
        stripes.into_iter().for_each(|stripe| self.advance_stripe_read(now, stripe, effects));
    }

    /// Takes the next steps of one read: queues requests, begins the rebuild, or ends the read.
    fn advance_stripe_read(&mut self, now: Duration, at: StripeIndex, effects: &mut Vec<Effect>) {
        // The read is taken out of the map, and is put back at the end only if it goes on.
        let Some(mut read) = self.stripes.remove(&at) else { return };
        let buffer = &self.tracks[at.track];

        // A wanted chunk may have been rebuilt or dropped since the last step.
        let StripeRead { wanted, cursors, .. } = &mut read;
        wanted.retain(|member| {
            matches!(slot(buffer, cursors, *member), Some(BufferSlot::Rebuilding(_)))
        });
        if read.wanted.is_empty() {
            return self.end_stripe_read(at, read, effects);
        }

        collect_awaited(&mut read, buffer);
        while read.rebuilding.is_empty() {
            match read.group_read.next_step() {
                ReadStep::Request(requests) if requests.is_empty() => break,
                ReadStep::Request(requests) => {
                    for request in requests {
                        queue_request(&mut read, buffer, request);
                    }
                }
                // Complete: an identical chunk elsewhere in the stripe is buffered and is copied.
                ReadStep::Rebuild | ReadStep::Complete
                    if !read.group_read.is_inconsistent()
                        && self.begin_rebuild(at, &mut read, effects) =>
                {
                    break;
                }
                // Members were released meanwhile, or cannot be copied: the read starts again.
                ReadStep::Rebuild | ReadStep::Complete => {
                    return self.abort_stripe_read(now, at, read, None, effects);
                }
                ReadStep::Lost => {
                    let is_lost = !read.has_unanswered;
                    return self.abort_stripe_read(now, at, read, Some(is_lost), effects);
                }
            }
        }
        self.stripes.insert(at, read);
    }

    /// Rebuilds or copies the wanted members from those that are held. False when these are not
    /// enough any more.
    fn begin_rebuild(
        &mut self,
        at: StripeIndex,
        read: &mut StripeRead,
        effects: &mut Vec<Effect>,
    ) -> bool {
        let inputs = self.held_members(at, read);

        // A member is copied if an identical chunk is held, and is otherwise decoded from others.
        // Nothing begins unless that is possible for every wanted member.
        let mut rebuilds = Vec::new();
        for &member in &read.wanted {
            let copy =
                inputs.iter().position(|(held, _, _)| *held == member).map(|i| &inputs[i..=i]);
            let Some(from) = copy.or(inputs.get(..read.group.data_count)) else { return false };
            let Some(chunk) = read.chunk_index(at, member) else { return false };
            rebuilds.push((member, chunk, from.to_vec()));
        }

        for (member, chunk, from) in rebuilds {
            let fetch = self.next_fetch_id();
            read.rebuilding.insert(fetch, (member, from[0].2));
            let group = Box::new(read.group.clone());
            let from = from.into_iter().map(|(member, key, _)| (member, key)).collect();
            effects.push(Effect::Rebuild { fetch, at: chunk, group, member, from });
        }
        true
    }

    /// The members whose bytes the caller holds, each with the key of those bytes and the node that
    /// they came from. An identical chunk elsewhere in the stripe counts too.
    fn held_members(&self, at: StripeIndex, read: &StripeRead) -> Vec<(usize, BufferKey, NodeId)> {
        let buffer = &self.tracks[at.track];
        let held_as = |member: usize| match slot(buffer, &read.cursors, member) {
            Some(BufferSlot::Buffered(node)) => {
                Some((BufferKey::Media(read.chunk_index(at, member)?), *node))
            }
            _ => {
                let node = read.recovery_members.get(&member)?;
                Some((BufferKey::Recovery(StripeMember { stripe: at, member }), *node))
            }
        };

        let mut held = Vec::new();
        for member in 0..read.group.members.len() {
            if let Some((key, node)) = read.group_read.identical_members(member).find_map(held_as) {
                held.push((member, key, node));
            }
        }
        held
    }

    /// The chunk that is being rebuilt, if it is still missing.
    pub(crate) fn rebuilding(&self, fetch: FetchId) -> Option<ChunkIndex> {
        let chunk = |(at, read): (&StripeIndex, &StripeRead)| {
            read.chunk_index(*at, read.rebuilding.get(&fetch)?.0)
        };
        let chunk = self.stripes.iter().find_map(chunk)?;
        let slot = self.tracks[chunk.track].slots.get(&chunk.cursor());
        matches!(slot, Some(BufferSlot::Rebuilding(_))).then_some(chunk)
    }

    /// Handles a successful rebuild. The chunk becomes buffered if it is still needed.
    pub(crate) fn rebuilt(&mut self, now: Duration, fetch: FetchId, effects: &mut Vec<Effect>) {
        let chunk = self.rebuilding(fetch);
        let node = self
            .stripes
            .values_mut()
            .find_map(|read| read.rebuilding.remove(&fetch))
            .map(|(_, node)| node);
        if let Some((chunk, node)) = chunk.zip(node) {
            self.last_progress = now;
            self.mark_buffered(now, chunk, node);

            let time = self.time_of(chunk).unwrap_or_default();
            effects.push(Effect::Log(LogMessage::Rebuilt { from: time.start, to: time.end }));
        }
    }

    /// Handles a rebuild that did not give the right chunk: the read is marked as inconsistent.
    pub(crate) fn rebuild_failed(&mut self, fetch: FetchId) {
        if let Some(read) =
            self.stripes.values_mut().find(|read| read.rebuilding.contains_key(&fetch))
        {
            read.rebuilding.remove(&fetch);
            read.group_read.mark_inconsistent();
        }
    }

    /// Passes the result of a request to its stripe read, if that is still going on.
    pub(crate) fn handle_stripe_response(
        &mut self,
        at: StripeIndex,
        request: MemberRequest,
        response: MemberResponse,
    ) {
        let Some(read) = self.stripes.get_mut(&at) else { return };
        read.has_unanswered |= response == MemberResponse::Failed;
        read.group_read.handle_response(request, response);
    }

    /// Records that a member which was fetched only for a rebuild has arrived.
    pub(crate) fn add_recovery_member(
        &mut self,
        StripeMember { stripe, member }: StripeMember,
        node: NodeId,
    ) {
        if let Some(read) = self.stripes.get_mut(&stripe) {
            read.recovery_members.insert(member, node);
        }
    }

    /// Returns the deadline and index of the stripe whose chunk is due first, among the stripes with queued requests.
    pub(crate) fn most_urgent_stripe(&self) -> Option<(Duration, StripeIndex)> {
        let due = |(at, read): (&StripeIndex, &StripeRead)| {
            let cursors = read.wanted.iter().filter_map(|member| read.cursors.get(*member));
            let due = cursors
                .filter_map(|cursor| self.tracks[at.track].timeline.start_time(*cursor))
                .min();
            (!read.queue.is_empty()).then_some((due.unwrap_or_default(), *at))
        };
        self.stripes.iter().filter_map(due).min()
    }

    /// Sends the next queued request of a stripe, unless the buffer answers it by now.
    pub(crate) fn send_next_request(
        &mut self,
        now: Duration,
        at: StripeIndex,
        effects: &mut Vec<Effect>,
    ) {
        let Some(read) = self.stripes.get_mut(&at) else { return };
        let Some(request) = read.queue.pop_front() else { return };
        let chunk = read.group.members[request.member];
        let neighbour = read.chunk_index(at, request.member);
        let Some(missing) = read.wanted.first().and_then(|member| read.chunk_index(at, *member))
        else {
            return;
        };

        // A neighbour that is played anyway is fetched into its own slot, and the read waits for
        // it.
        let slot = slot(&self.tracks[at.track], &read.cursors, request.member);
        let is_new = slot.is_none();
        let played = match slot {
            Some(BufferSlot::Buffered(_)) => {
                return read.group_read.handle_response(request, MemberResponse::Got);
            }
            Some(BufferSlot::Fetching(..)) => return read.awaited.push(request),
            Some(BufferSlot::Pending(_)) => neighbour,
            Some(BufferSlot::Rebuilding(_)) => None,
            None => neighbour.filter(|chunk_at| {
                self.is_upcoming(*chunk_at) && self.fits_in_memory(chunk.bytes.into())
            }),
        };
        if let Some(played) = played {
            self.stripes.entry(at).and_modify(|read| read.awaited.push(request));
            return self.fetch_from_node(now, played, request.node, is_new, effects);
        }

        // Any other member is fetched on behalf of the read.
        let (chunk_at, key) = match neighbour {
            Some(neighbour) if !is_new => (neighbour, BufferKey::Media(neighbour)),
            _ => {
                (missing, BufferKey::Recovery(StripeMember { stripe: at, member: request.member }))
            }
        };
        let for_stripe = Some((at, request));
        self.start_fetch(
            now,
            FetchRequest { at: chunk_at, key, chunk, node: request.node, for_stripe },
            effects,
        );
    }

    /// Whether a chunk is still to be fed to the outputs.
    pub(crate) fn is_upcoming(&self, at: ChunkIndex) -> bool {
        let buffer = &self.tracks[at.track];
        buffer.is_positioned()
            && at.cursor() >= buffer.feed_cursor()
            && !buffer.timeline.is_past_end(at.cursor())
    }

    /// Bytes received for a stripe read.
    pub(crate) fn stripe_bytes(&self, at: StripeIndex) -> u64 {
        let Some(read) = self.stripes.get(&at) else { return 0 };
        let held: u64 = read
            .recovery_members
            .keys()
            .map(|member| u64::from(read.group.members[*member].bytes))
            .sum();
        let in_flight = self.fetches.values().filter(|fetch| fetch.is_for(at));
        held + in_flight.map(|fetch| fetch.received_bytes).sum::<u64>()
    }

    /// Ends a read without success: its chunks are tried again after a wait. `is_lost` is none
    /// unless every node was tried.
    fn abort_stripe_read(
        &mut self,
        now: Duration,
        at: StripeIndex,
        read: StripeRead,
        is_lost: Option<bool>,
        effects: &mut Vec<Effect>,
    ) {
        for cursor in read.wanted.iter().filter_map(|member| read.cursors.get(*member)) {
            let Some(slot) = self.tracks[at.track].slots.get_mut(cursor) else { continue };
            let BufferSlot::Rebuilding(attempts) = slot else { continue };
            match is_lost {
                Some(is_lost) => attempts.end_round(now, is_lost),
                None => {
                    attempts.tried_nodes.clear();
                    // Without a wait the scheduler would return to it in an endless loop.
                    attempts.not_before = now + RETRY_BACKOFF;
                }
            }
            *slot = BufferSlot::Pending(std::mem::take(attempts));
        }
        self.end_stripe_read(at, read, effects);
    }

    /// Cancels the fetches of a read, and releases the members and the memory that it held.
    fn end_stripe_read(&mut self, at: StripeIndex, read: StripeRead, effects: &mut Vec<Effect>) {
        self.cancel_all(|fetch| fetch.is_for(at), effects);
        for member in read.recovery_members.into_keys() {
            effects.push(Effect::Release {
                key: BufferKey::Recovery(StripeMember { stripe: at, member }),
            });
        }
        self.reserved_bytes -= read.reserved_bytes;
    }
}

impl Fetch {
    fn is_for(&self, stripe: StripeIndex) -> bool {
        self.for_stripe.is_some_and(|(other, _)| other == stripe)
    }
}

/// The buffer slot of a member; none for parity.
fn slot<'a>(buffer: &'a TrackBuffer, cursors: &[Cursor], member: usize) -> Option<&'a BufferSlot> {
    buffer.slots.get(cursors.get(member)?)
}

/// Answers a request from the buffer, or queues it.
fn queue_request(read: &mut StripeRead, buffer: &TrackBuffer, request: MemberRequest) {
    match slot(buffer, &read.cursors, request.member) {
        Some(BufferSlot::Buffered(_)) => {
            read.group_read.handle_response(request, MemberResponse::Got)
        }
        Some(BufferSlot::Fetching(..)) => read.awaited.push(request),
        _ => read.queue.push_back(request),
    }
}

/// Answers requests for neighbours whose own fetches have ended.
fn collect_awaited(read: &mut StripeRead, buffer: &TrackBuffer) {
    for request in std::mem::take(&mut read.awaited) {
        let response = match slot(buffer, &read.cursors, request.member) {
            Some(BufferSlot::Fetching(..)) => {
                read.awaited.push(request);
                continue;
            }
            Some(BufferSlot::Buffered(_)) => MemberResponse::Got,
            Some(BufferSlot::Pending(attempts) | BufferSlot::Rebuilding(attempts))
                if attempts.refused_by.contains(&request.node) =>
            {
                MemberResponse::Absent
            }
            _ => MemberResponse::Failed,
        };
        read.has_unanswered |= response == MemberResponse::Failed;
        read.group_read.handle_response(request, response);
    }
}
