//! Writes a group of chunks: which node gets which member, when a handoff node is used, and when
//! the quorum is reached (DUR-1). [`GroupWrite`] decides, [`store_group`] sends.
//!
//! Invariants:
//! - No node is recorded for two members of a group. A node gets another member only when
//!   everything it was sent before is durable there and recorded for another node.
//! - Without failures each location gets one PUT, and no other node gets any.
//! - A write fails only when too few locations and handoff nodes answer for a quorum.
//! - No PUT is in flight after the write ends.
//! - A node that a [chain](super::chain) does not answer for gets a PUT of its own.
//!
//! A handoff node is in the layout of the asset or in the current one, is up, not full and no
//! location of the group: a location that is down may get its member from repair at any time.

#[cfg(test)]
mod tests;

use std::{cmp::Reverse, collections::BTreeSet, pin::pin, time::Duration};

use bytes::Bytes;
use futures::{
    FutureExt, StreamExt,
    future::{Either, ready, select},
    stream::{self, BoxStream, SelectAll},
};
use vs_core::{
    backoff::Backoff,
    crc::Crc,
    error::{ErrorCode, Failure},
    group::ChunkGroup,
    hash::Hash,
    id::{AssetId, NodeId},
    layout::{DesiredState, Layout, Scheme},
    manifest::MisplacedReplica,
    state::NodeState,
};
use vsd_core_state::meta::{TableError, View, global_log_index};

use super::io::{MetaState, NodeHost, PutError, PutOptions, RepairEvent};

/// How often the cluster view is read.
const POLL_INTERVAL: Duration = Duration::from_millis(200);
/// How long a step is retried, and the shortest and longest pause.
const RETRY_BUDGET: Duration = Duration::from_secs(60);
const BACKOFF: Backoff = Backoff { first: Duration::from_millis(200), max: Duration::from_secs(5) };

/// Retries a step after transient errors, so that one connection reset does not restart a whole
/// upload.
///
/// # Errors
/// When the error is permanent or the retry budget is spent.
pub async fn with_retries<T, F: Future<Output = Result<T, Failure>>>(
    host: &impl NodeHost,
    step: impl Fn() -> F,
) -> Result<T, Failure> {
    retry_while(host, || true, step).await
}

/// Like [`with_retries`] for the write of a group, but gives up as soon as its scheme is no longer
/// [writable](writable_scheme). The caller can then start again with replicas.
///
/// # Errors
/// When the error is permanent, the retry budget is spent, or the scheme cannot be written.
pub async fn with_retries_while_writable<T, F: Future<Output = Result<T, Failure>>>(
    host: &impl NodeHost,
    scheme: Scheme,
    layout: &Layout,
    step: impl Fn() -> F,
) -> Result<T, Failure> {
    let is_writable =
        || writable_scheme(host, &host.local_state().view(), scheme, layout) == Ok(scheme);
    retry_while(host, is_writable, step).await
}

async fn retry_while<T, F: Future<Output = Result<T, Failure>>>(
    host: &impl NodeHost,
    may_succeed: impl Fn() -> bool,
    step: impl Fn() -> F,
) -> Result<T, Failure> {
    let started = host.now();
    let mut wait = BACKOFF.first;
    loop {
        match step().await {
            Err(failure)
                if failure.code.is_retryable()
                    && host.now().saturating_sub(started) < RETRY_BUDGET
                    && may_succeed() =>
            {
                host.on_event(RepairEvent::UploadStepRetried(&failure));
                host.sleep(wait).await;
                wait = BACKOFF.after(wait);
            }
            ended => return ended,
        }
    }
}

/// The scheme by which a new track of an asset is written now. That is the asset's `scheme`, or
/// replicas while too few nodes can take chunks for the write quorum of a stripe, which never drops (DUR-1).
///
/// # Errors
/// When the tables cannot be read.
pub fn writable_scheme(
    host: &impl NodeHost,
    view: &View<'_>,
    scheme: Scheme,
    layout: &Layout,
) -> Result<Scheme, TableError> {
    if !scheme.is_erasure_coded() {
        return Ok(scheme);
    }

    // Nodes of the current layout can take handoffs.
    let current = host.layouts().current(view)?;
    let newer_nodes = current.iter().flat_map(|current| &current.nodes);
    let cluster = host.cluster_view();
    let writable: BTreeSet<_> = layout
        .nodes
        .iter()
        .chain(newer_nodes)
        .filter(|node| node.desired_state == DesiredState::In)
        .map(|node| node.id)
        .filter(|node| cluster.target_state(*node) == NodeState::Up)
        .collect();

    let has_quorum = |scheme: Scheme| writable.len() >= scheme.write_quorum(layout.width());
    Ok(if !has_quorum(scheme) && has_quorum(Scheme::REPLICATED) {
        Scheme::REPLICATED
    } else {
        scheme
    })
}

/// What the first write of an upload's group has that other writes do not.
#[derive(Clone, Copy, Debug)]
pub struct FirstWrite<'a> {
    /// The [checksum](PutOptions::crc) of each member, which the nodes check instead of its hash.
    pub crcs: &'a [Crc],
    /// See [`PutOptions::is_more_coming`].
    pub is_more_coming: bool,
}

/// Stores a group according to `layout`, the layout of its asset. Returns the misplaced members
/// once a quorum is durable. Only a first write uses a chain, which saves bandwidth and costs latency.
///
/// # Errors
/// When there is no quorum. Some members may still be stored.
pub async fn store_group<S: NodeHost>(
    host: &S,
    asset: AssetId,
    group: &ChunkGroup,
    members: &[Bytes],
    first_write: Option<FirstWrite<'_>>,
    layout: &Layout,
) -> Result<Vec<MisplacedReplica>, Failure> {
    let started = host.now();
    let elapsed = || host.now().saturating_sub(started);

    // If the current layout cannot be read, the write goes on with fewer handoff nodes.
    let current = host.layouts().current(&host.local_state().view()).ok().flatten();
    let mut write = GroupWrite::new(group.clone(), layout, current.as_deref().unwrap_or(layout));
    let first_location = write.locations.first().copied();
    let sender = GroupSender { host, asset, group, members, first_write, first_location };

    let mut in_flight = SelectAll::new();
    if first_write.is_some() {
        let cluster = host.cluster_view();
        let chain = write.begin_chain(host.node_id(), |node| cluster.target_state(node));
        in_flight.extend(chain.map(|chain| sender.put_chain(chain)));
    }

    loop {
        let cluster = host.cluster_view();
        let until = match write.next(elapsed(), |node| cluster.target_state(node)) {
            WriteStep::Wait { puts, until } => {
                in_flight.extend(puts.into_iter().map(|put| sender.put(put)));
                until
            }
            WriteStep::Stored { misplaced } => return Ok(misplaced),
            WriteStep::Failed(error) => return Err(error.into()),
        };

        // Wait for a response or the deadline, but look at the cluster view again in any case.
        let sleep = pin!(host.sleep(until.saturating_sub(elapsed()).min(POLL_INTERVAL)));
        if in_flight.is_empty() {
            sleep.await;
        } else if let Either::Left((Some(event), _)) = select(in_flight.next(), sleep).await {
            match event {
                PutEvent::Answered(node, answer) => write.on_answer(node, answer, elapsed()),
                PutEvent::ChainAnswered(node, answer) => {
                    write.on_chain_answer(node, answer, elapsed())
                }
                PutEvent::ChainEnded => write.on_chain_end(),
            }
        }
    }
}

/// What the PUTs of a group report.
enum PutEvent {
    Answered(NodeId, PutOutcome),
    ChainAnswered(NodeId, PutOutcome),
    ChainEnded,
}

/// Sends the members of one group.
struct GroupSender<'a, S> {
    host: &'a S,
    asset: AssetId,
    group: &'a ChunkGroup,
    members: &'a [Bytes],
    first_write: Option<FirstWrite<'a>>,
    /// The node that readers ask first for a replicated chunk.
    first_location: Option<NodeId>,
}

impl<S: NodeHost> GroupSender<'_, S> {
    fn put(&self, MemberPut { node, member }: MemberPut) -> BoxStream<'_, PutEvent> {
        let putting = async move {
            let terms =
                self.options(member).map_err(|error| PutError::Failed(error.to_string()))?;
            let hash = self.group.members[member].hash;
            let bytes = self.members[member].clone();
            self.host.put_chunk(node, self.asset, hash, bytes, terms, PUT_TIMEOUT).await
        };
        putting.map(move |result| PutEvent::Answered(node, result.into())).into_stream().boxed()
    }

    fn put_chain(&self, chain: Vec<NodeId>) -> BoxStream<'_, PutEvent> {
        let ended = stream::once(ready(PutEvent::ChainEnded));
        // The PUTs that follow a chain without responses report the error.
        let Ok(terms) = self.options(0) else { return ended.boxed() };

        let hash = self.group.members[0].hash;
        let bytes = self.members[0].clone();
        let answers = self.host.put_chain(chain, self.asset, hash, bytes, terms, PUT_TIMEOUT);
        answers
            .map(|(node, result)| PutEvent::ChainAnswered(node, result.into()))
            .chain(ended)
            .boxed()
    }

    fn options(&self, member: usize) -> Result<PutOptions, TableError> {
        let mut options = PutOptions::at_index(index_now(self.host)?);
        let Some(first_write) = self.first_write else { return Ok(options) };

        options.crc = Some(first_write.crcs[member]);
        options.is_more_coming = first_write.is_more_coming;

        // The data of a stripe has one copy, and its parity is not read.
        let is_only_copy = self.group.is_stripe() && member < self.group.data_count;
        if !is_only_copy {
            options.cached_on = self.first_location;
        }
        Ok(options)
    }
}

/// The log index that this node has applied: garbage collection on the receiver checks it.
fn index_now(host: &impl NodeHost) -> Result<u64, TableError> {
    Ok(global_log_index(host.incarnation(), host.local_state().applied_index()?))
}

/// The failure when the members of a group could not be computed.
#[must_use]
pub fn encoding_failed() -> Failure {
    Failure::new(ErrorCode::Internal, "encoding a group of chunks failed")
}

/// Timeout of one PUT: longer than a disk stalls.
pub const PUT_TIMEOUT: Duration = Duration::from_secs(30);
/// How long after the quorum a handoff node replaces a node that is up and has not answered.
pub const HANDOFF_DELAY: Duration = Duration::from_secs(1);
/// How long after the start of a PUT a handoff node replaces a silent node. Also how long that PUT
/// may last after the quorum.
pub const HANDOFF_DELAY_SILENT: Duration = Duration::from_millis(300);
/// The timeout of a PUT to a silent node while the write has no quorum.
pub const PUT_TIMEOUT_SILENT: Duration = Duration::from_secs(5);
/// How long a write without a quorum waits for a chain whose nodes are up. That is enough for six
/// chunks at a time over 20 Mbit/s.
pub const CHAIN_TIMEOUT: Duration = Duration::from_secs(6);
/// How long a write may take after its quorum.
pub const STRAGGLER_MAX: Duration = Duration::from_secs(10);

/// Most nodes that an error lists.
const LINES_MAX: usize = 16;

/// A PUT to send: which member of the group, and to which node.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct MemberPut {
    pub node: NodeId,
    pub member: usize,
}

/// The result of a PUT.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum PutOutcome {
    Durable,
    Full,
    /// The node refused or did not answer, and may have the member.
    Failed(String),
}

impl From<Result<(), PutError>> for PutOutcome {
    fn from(result: Result<(), PutError>) -> Self {
        match result {
            Ok(()) => Self::Durable,
            Err(PutError::Full(_)) => Self::Full,
            Err(PutError::Failed(why)) => Self::Failed(why),
        }
    }
}

/// The next step.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum WriteStep {
    /// Send these PUTs. Ask again when one is answered, when the state of a node changes, and at
    /// `until`.
    Wait {
        puts: Vec<MemberPut>,
        until: Duration,
    },
    /// A quorum is durable. These members are on handoff nodes or missing.
    Stored {
        misplaced: Vec<MisplacedReplica>,
    },
    Failed(QuorumError),
}

/// A write without a quorum.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct QuorumError {
    stripe: bool,
    pub stored: usize,
    pub quorum: usize,
    pub locations: usize,
    /// Nodes without a member of the group, its locations first.
    pub missing: Vec<(NodeId, MissingReason)>,
}

/// Why a node has no member.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum MissingReason {
    #[error("suspect")]
    Suspect,
    #[error("down")]
    Down,
    #[error("full")]
    Full,
    #[error("timed out after {} s", PUT_TIMEOUT.as_secs())]
    NoAnswer,
    #[error("{0}")]
    Failed(String),
}

impl QuorumError {
    /// Whether the full nodes alone prevent a quorum.
    #[must_use]
    pub fn is_out_of_space(&self) -> bool {
        let not_full =
            self.missing.iter().filter(|(_, reason)| *reason != MissingReason::Full).count();
        self.stored + not_full < self.quorum
    }
}

impl From<QuorumError> for Failure {
    fn from(error: QuorumError) -> Self {
        let code = if error.is_out_of_space() { ErrorCode::NoSpace } else { ErrorCode::NoQuorum };
        let QuorumError { stripe, stored, quorum, locations, missing } = error;
        let what = if stripe { "stripe" } else { "chunk" };
        let mut failure = Self::new(
            code,
            format!("a {what} was stored on only {stored} of {locations} nodes (need {quorum})"),
        );
        failure.why = shortened(&missing, |(node, reason)| format!("{node}: {reason}"));
        failure
    }
}

/// One line per item, truncated after [`LINES_MAX`].
pub fn shortened<T>(items: &[T], line: impl Fn(&T) -> String) -> Vec<String> {
    let mut lines: Vec<String> = items.iter().take(LINES_MAX).map(line).collect();
    if items.len() > LINES_MAX {
        lines.push(format!("and {} more", items.len() - LINES_MAX));
    }
    lines
}

/// A PUT of a member to a node, for one location of the group.
#[derive(Clone, Debug)]
struct PutAttempt {
    node: NodeId,
    /// The index of the location.
    place: usize,
    started: Duration,
    answer: Option<PutOutcome>,
    /// Whether only the chain has sent it so far.
    is_chained: bool,
}

impl PutAttempt {
    fn is_durable(&self) -> bool {
        self.answer == Some(PutOutcome::Durable)
    }
}

/// The write of one group, as a state machine without I/O. Times count from its start.
#[derive(Clone, Debug)]
pub struct GroupWrite {
    group: ChunkGroup,
    locations: Vec<NodeId>,
    handoff_candidates: Vec<NodeId>,
    quorum: usize,
    attempts: Vec<PutAttempt>,
    quorum_at: Option<Duration>,
    /// The nodes of the chain in their order, until it has ended.
    chain: Vec<NodeId>,
}

impl GroupWrite {
    /// `layout` is the one that the asset is placed by. `current` may have nodes that joined since
    /// the upload began.
    #[must_use]
    pub fn new(group: ChunkGroup, layout: &Layout, current: &Layout) -> Self {
        let locations = layout.nodes_for(&group.key, group.width);

        let listed = layout.nodes.iter().chain(&current.nodes);
        let eligible =
            listed.filter(|node| node.desired_state == DesiredState::In).map(|node| node.id);
        let mut handoff_candidates: Vec<_> =
            eligible.filter(|node| !locations.contains(node)).collect();
        handoff_candidates.sort_unstable();
        handoff_candidates.dedup();

        // A write needs no more nodes than a new upload would. Otherwise it would wait for a node
        // that has left the layout.
        let quorum = group.write_quorum(layout.width().min(current.width()));
        Self {
            group,
            locations,
            handoff_candidates,
            quorum,
            attempts: Vec::new(),
            quorum_at: None,
            chain: Vec::new(),
        }
    }

    #[must_use]
    pub fn group(&self) -> &ChunkGroup {
        &self.group
    }

    /// Starts a chain through the locations that are up, except the `writer` itself, and returns its
    /// nodes. `None` if it would save nothing. It must be called before the first step.
    pub fn begin_chain(
        &mut self,
        writer: NodeId,
        state_of: impl Fn(NodeId) -> NodeState,
    ) -> Option<Vec<NodeId>> {
        let mut places = Vec::from_iter(self.locations.iter().copied().enumerate());
        places.retain(|(_, node)| *node != writer && state_of(*node) == NodeState::Up);
        if self.group.is_stripe() || places.len() < 2 {
            return None;
        }

        // The nodes take turns as the first, so that they share the work of passing chunks on.
        let first = usize::from(self.group.key.0[31]) % places.len();
        places.rotate_left(first);
        for (place, node) in places {
            let started = Duration::ZERO;
            self.attempts.push(PutAttempt { node, place, started, answer: None, is_chained: true });
            self.chain.push(node);
        }
        Some(self.chain.clone())
    }

    /// Records what a node has answered through the chain. A failure may be that of the chain, so
    /// the node then gets a PUT of its own.
    pub fn on_chain_answer(&mut self, node: NodeId, answer: PutOutcome, now: Duration) {
        if !self.chain.contains(&node) {
            return;
        }
        match answer {
            PutOutcome::Durable | PutOutcome::Full => self.on_answer(node, answer, now),
            PutOutcome::Failed(_) => self.forget_chained(|other| other == node),
        }
    }

    /// The chain sends no further answers.
    pub fn on_chain_end(&mut self) {
        self.chain.clear();
        self.forget_chained(|_| true);
    }

    /// Treats these nodes of the chain as if nothing had been sent to them, unless they have answered.
    fn forget_chained(&mut self, is_selected: impl Fn(NodeId) -> bool) {
        self.attempts.retain(|it| !(it.is_chained && it.answer.is_none() && is_selected(it.node)));
    }

    /// Returns a PUT for each node that the chain is late for, or reaches only through a silent node.
    /// Until then, a first node that hangs keeps the chunk from all others.
    fn bypass_chain(
        &mut self,
        now: Duration,
        state_of: &impl Fn(NodeId) -> NodeState,
    ) -> Vec<MemberPut> {
        let is_late = now >= self.chain_deadline();
        let first_silent = self.chain.iter().position(|node| state_of(*node).is_silent());
        let cut_off = first_silent.map_or(&[][..], |at| &self.chain[at + 1..]);

        let mut puts = Vec::new();
        for attempt in self.attempts.iter_mut().filter(|it| it.is_chained && it.answer.is_none()) {
            // The first node has got the chunk from the writer itself.
            let is_first = self.chain.first() == Some(&attempt.node);
            if !is_first && (is_late || cut_off.contains(&attempt.node)) {
                attempt.is_chained = false;
                attempt.started = now;
                puts.push(MemberPut { node: attempt.node, member: 0 });
            }
        }
        puts
    }

    fn chain_deadline(&self) -> Duration {
        self.quorum_at.map_or(CHAIN_TIMEOUT, |at| CHAIN_TIMEOUT.min(at + HANDOFF_DELAY))
    }

    /// Records the response of a node to its last PUT.
    pub fn on_answer(&mut self, node: NodeId, answer: PutOutcome, now: Duration) {
        let Some(attempt) = self
            .attempts
            .iter_mut()
            .find(|attempt| attempt.node == node && attempt.answer.is_none())
        else {
            return;
        };
        attempt.answer = Some(answer);

        if self.quorum_at.is_none() && self.stored_count() >= self.quorum {
            self.quorum_at = Some(now);
        }
    }

    /// The next step, with the state of the nodes now.
    pub fn next(&mut self, now: Duration, state_of: impl Fn(NodeId) -> NodeState) -> WriteStep {
        let puts = if self.quorum_at.is_some_and(|at| now >= at + STRAGGLER_MAX) {
            Vec::new()
        } else {
            [self.bypass_chain(now, &state_of), self.begin(now, &state_of)].concat()
        };

        // The write ends when no PUT that still matters has a deadline ahead.
        let waits = self.attempts.iter().filter(|attempt| self.is_awaited(attempt));
        let limits = waits.flat_map(|attempt| {
            [self.handoff_deadline(attempt, &state_of), self.answer_deadline(attempt, &state_of)]
        });
        match limits.filter(|until| *until > now).min() {
            Some(until) => WriteStep::Wait { puts, until },
            None if self.quorum_at.is_some() => WriteStep::Stored { misplaced: self.misplaced() },
            None => WriteStep::Failed(self.quorum_error(&state_of)),
        }
    }

    /// Starts a PUT for every location that no open PUT may still cover.
    fn begin(&mut self, now: Duration, state_of: &impl Fn(NodeId) -> NodeState) -> Vec<MemberPut> {
        let mut puts = Vec::new();
        for place in 0..self.locations.len() {
            if !self.is_covered(place, now, state_of)
                && let Some(node) = self.next_node(place, state_of)
            {
                puts.push(self.send(place, node, now));
            }
        }

        let covered = (0..self.locations.len())
            .filter(|place| self.is_covered(*place, now, state_of))
            .count();
        if covered < self.quorum {
            // The last resort: the state of the nodes may be wrong, and a location that answers
            // frees its handoff node.
            for place in 0..self.locations.len() {
                if !self.was_sent(self.locations[place]) {
                    puts.push(self.send(place, self.locations[place], now));
                }
            }
        }
        puts
    }

    fn send(&mut self, place: usize, node: NodeId, now: Duration) -> MemberPut {
        self.attempts.push(PutAttempt {
            node,
            place,
            started: now,
            answer: None,
            is_chained: false,
        });
        MemberPut { node, member: self.group.member_at(place) }
    }

    /// The location itself while it is up, else a handoff node; a suspect location rather than
    /// none.
    fn next_node(&self, place: usize, state_of: &impl Fn(NodeId) -> NodeState) -> Option<NodeId> {
        let own = self.locations[place];
        let own_if = |state| (!self.was_sent(own) && state_of(own) == state).then_some(own);
        own_if(NodeState::Up)
            .or_else(|| self.next_handoff(state_of))
            .or_else(|| own_if(NodeState::Suspect))
    }

    /// The next handoff node, chosen by hashing the group key to spread the load.
    fn next_handoff(&self, state_of: &impl Fn(NodeId) -> NodeState) -> Option<NodeId> {
        let free =
            |node: &&NodeId| state_of(**node) == NodeState::Up && self.can_take_member(**node);
        let score = |node: NodeId| {
            let mut seed = [0; 40];
            seed[..32].copy_from_slice(&self.group.key.0);
            seed[32..].copy_from_slice(&node.0.to_be_bytes());
            (Hash::of(&seed), Reverse(node))
        };
        self.handoff_candidates.iter().filter(free).copied().max_by_key(|node| score(*node))
    }

    /// Whether a member can be sent to this handoff node.
    fn can_take_member(&self, node: NodeId) -> bool {
        let mut sent = self.attempts.iter().filter(|sent| sent.node == node);
        sent.all(|sent| sent.is_durable() && self.holder(sent.place) != Some(node))
    }

    fn was_sent(&self, node: NodeId) -> bool {
        self.attempts.iter().any(|sent| sent.node == node)
    }

    /// The node that is recorded for a location: the location itself, or the first handoff node.
    fn holder(&self, place: usize) -> Option<NodeId> {
        let mut durable =
            self.attempts.iter().filter(|sent| sent.place == place && sent.is_durable());
        let own = durable.clone().find(|sent| sent.node == self.locations[place]);
        own.or_else(|| durable.next()).map(|sent| sent.node)
    }

    fn stored_count(&self) -> usize {
        (0..self.locations.len()).filter(|place| self.holder(*place).is_some()).count()
    }

    /// Whether a location has its member, or a PUT for it that is not due for a handoff yet.
    fn is_covered(
        &self,
        place: usize,
        now: Duration,
        state_of: &impl Fn(NodeId) -> NodeState,
    ) -> bool {
        let is_pending = |attempt: &PutAttempt| {
            attempt.answer.is_none() && now < self.handoff_deadline(attempt, state_of)
        };
        self.holder(place).is_some()
            || self.attempts.iter().any(|attempt| attempt.place == place && is_pending(attempt))
    }

    /// When a handoff node may replace this PUT.
    fn handoff_deadline(
        &self,
        attempt: &PutAttempt,
        state_of: &impl Fn(NodeId) -> NodeState,
    ) -> Duration {
        if state_of(attempt.node).is_silent() {
            return attempt.started + HANDOFF_DELAY_SILENT;
        }
        self.until(attempt, PUT_TIMEOUT, HANDOFF_DELAY)
    }

    /// When this PUT times out.
    fn answer_deadline(
        &self,
        attempt: &PutAttempt,
        state_of: &impl Fn(NodeId) -> NodeState,
    ) -> Duration {
        if state_of(attempt.node).is_silent() {
            return self.until(attempt, PUT_TIMEOUT_SILENT, HANDOFF_DELAY_SILENT);
        }
        self.until(attempt, PUT_TIMEOUT, STRAGGLER_MAX)
    }

    /// The deadline of a PUT: `timeout` after its start, or `grace` after the quorum if that is
    /// earlier.
    fn until(&self, attempt: &PutAttempt, timeout: Duration, grace: Duration) -> Duration {
        let timeout = attempt.started + timeout;
        self.quorum_at.map_or(timeout, |at| {
            timeout.min(attempt.started.max(at) + grace).min(at + STRAGGLER_MAX)
        })
    }

    /// Whether the response still matters.
    fn is_awaited(&self, attempt: &PutAttempt) -> bool {
        attempt.answer.is_none()
            && (self.quorum_at.is_none() || self.holder(attempt.place).is_none())
    }

    /// The members that are not at their location: on a handoff node, or missing.
    fn misplaced(&self) -> Vec<MisplacedReplica> {
        let locations = self.locations.iter().enumerate();
        let elsewhere = locations.filter_map(|(at, place)| {
            let chunk = self.group.members[self.group.member_at(at)].hash;
            let handoff = self.holder(at);
            (handoff != Some(*place)).then_some(MisplacedReplica {
                chunk,
                location: *place,
                handoff,
            })
        });
        elsewhere.collect()
    }

    fn quorum_error(&self, state_of: &impl Fn(NodeId) -> NodeState) -> QuorumError {
        let holders: Vec<_> =
            (0..self.locations.len()).filter_map(|place| self.holder(place)).collect();
        let nodes = self
            .locations
            .iter()
            .chain(&self.handoff_candidates)
            .filter(|node| !holders.contains(node));
        let missing =
            nodes.map(|node| (*node, self.missing_reason(*node, state_of(*node)))).collect();

        let stripe = self.group.is_stripe();
        let locations = self.locations.len();
        QuorumError { stripe, stored: holders.len(), quorum: self.quorum, locations, missing }
    }

    fn missing_reason(&self, node: NodeId, state: NodeState) -> MissingReason {
        let last = self.attempts.iter().rfind(|sent| sent.node == node);
        match (last.and_then(|sent| sent.answer.as_ref()), state) {
            (Some(PutOutcome::Full), _) => MissingReason::Full,
            (Some(PutOutcome::Failed(why)), _) => MissingReason::Failed(why.clone()),
            (_, NodeState::Suspect) => MissingReason::Suspect,
            (_, NodeState::Down) => MissingReason::Down,
            (None, NodeState::Full) if last.is_none() => MissingReason::Full,
            _ => MissingReason::NoAnswer,
        }
    }
}
