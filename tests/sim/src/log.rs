//! Replaces Raft: one log that every node applies, and leaders with terms, which may be deposed
//! without noticing. Acknowledgements, reads and elections need a majority of connected voters.
//!
//! What was proposed to a failed leader is in doubt: the next leader commits the first part of it,
//! or nothing.
//!
//! The committed state is kept here too, and invariants are checked against it.

use std::{
    collections::{BTreeSet, VecDeque},
    sync::{Arc, Mutex, MutexGuard},
    time::Duration,
};

use futures::channel::oneshot;
use vs_core::{id::NodeId, sync::lock};
use vsd_core_cluster::cluster::MetaState as _;
use vsd_core_state::meta::{
    Command, CommandEntry, TierCommand,
    table::{LeaderTerm, Response},
};

use crate::{
    case::Moment,
    invariant::{self, evt1, time1},
    kernel::ProcessId,
    message::NotProposed,
    random::Stream,
    replica::{Change, Replica},
    world::World,
};

/// How often the leader is checked.
const POLL_INTERVAL: Duration = Duration::from_millis(250);
/// A leader may be disconnected from the majority for this long before another one is elected.
const ELECTION_TIMEOUT_MIN: Duration = Duration::from_millis(800);
const ELECTION_TIMEOUT_MAX: Duration = Duration::from_millis(2_500);
/// How long a majority takes to write an entry.
const WRITE_MIN: Duration = Duration::from_micros(500);
const WRITE_MAX: Duration = Duration::from_millis(8);

type ResultSender = oneshot::Sender<Result<Response, NotProposed>>;

/// Proposed, but not committed.
struct Pending {
    entry: CommandEntry,
    ready: Duration,
    sender: ResultSender,
}

struct State {
    entries: Vec<Arc<CommandEntry>>,
    /// The state change that each of `entries` made.
    changes: Vec<Arc<Change>>,
    truth: Replica,
    /// What a consumer of the events knows, once there are any.
    mirror: Option<evt1::Mirror>,
    voters: BTreeSet<NodeId>,
    term: u64,
    /// The leader and its process. After a restart it is not leader any more.
    leader: Option<(NodeId, ProcessId)>,
    pending: VecDeque<Pending>,
    /// Since when there is no leader with a majority, and how long that is tolerated.
    leaderless: Option<(Duration, Duration)>,
    /// Nothing is committed before.
    stalled_until: Duration,
    rng: Stream,
}

pub struct Log(Mutex<State>);

impl std::fmt::Debug for Log {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("Log").field("committed", &self.committed()).finish_non_exhaustive()
    }
}

impl Log {
    /// A log that starts with these entries.
    pub(crate) fn new(
        truth: Replica,
        entries: Vec<Arc<CommandEntry>>,
        changes: Vec<Arc<Change>>,
        rng: Stream,
    ) -> Self {
        Self(Mutex::new(State {
            entries,
            changes,
            truth,
            mirror: None,
            voters: BTreeSet::new(),
            term: 0,
            leader: None,
            pending: VecDeque::new(),
            leaderless: None,
            stalled_until: Duration::ZERO,
            rng,
        }))
    }

    fn state(&self) -> MutexGuard<'_, State> {
        lock(&self.0)
    }

    /// The state after the last entry.
    #[must_use]
    pub fn truth(&self) -> Replica {
        self.state().truth.clone()
    }

    #[must_use]
    pub fn committed(&self) -> u64 {
        self.state().entries.len() as u64
    }

    /// A committed entry.
    #[must_use]
    pub fn entry(&self, index: u64) -> Option<Arc<CommandEntry>> {
        let at = usize::try_from(index.checked_sub(1)?).ok()?;
        self.state().entries.get(at).cloned()
    }

    /// What this entry must change in every replica.
    #[must_use]
    pub fn change(&self, index: u64) -> Option<Arc<Change>> {
        let at = usize::try_from(index.checked_sub(1)?).ok()?;
        self.state().changes.get(at).cloned()
    }

    #[must_use]
    pub fn voters(&self) -> BTreeSet<NodeId> {
        self.state().voters.clone()
    }

    pub(crate) fn set_voters(&self, voters: BTreeSet<NodeId>) {
        self.state().voters = voters;
    }

    /// The elected leader.
    #[must_use]
    pub fn leader(&self) -> Option<(NodeId, u64)> {
        let state = self.state();
        state.leader.map(|(leader, _)| (leader, state.term))
    }

    pub(crate) fn stall_until(&self, until: Duration) {
        self.state().stalled_until = until;
    }

    pub(crate) fn expire_election_timeout(&self) {
        let mut state = self.state();
        state.leaderless = Some((Duration::ZERO, Duration::ZERO));
    }
}

impl World {
    /// Whether a node runs and is connected to a majority of the running voters.
    fn has_majority(&self, node: NodeId, voters: &BTreeSet<NodeId>) -> bool {
        let Some(machine) = self.machine_of(node).filter(|at| self.runs(*at, node)) else {
            return false;
        };
        let hears = |voter: &&NodeId| {
            self.machine_of(**voter)
                .is_some_and(|at| self.runs(at, **voter) && self.are_connected(machine, at))
        };
        voters.iter().filter(hears).count() > voters.len() / 2
    }

    /// Whether the node runs on this machine, and is not stopped.
    fn runs(&self, machine: usize, node: NodeId) -> bool {
        self.process_of(machine, node).is_some_and(|process| !self.kernel.is_frozen(process))
    }

    fn process_of(&self, machine: usize, node: NodeId) -> Option<ProcessId> {
        let running = self.machine(machine)?.node().filter(|running| running.id() == node)?;
        Some(running.process())
    }

    /// Whether it is still the elected process.
    fn is_as_elected(&self, leader: (NodeId, ProcessId)) -> bool {
        self.machine_of(leader.0).and_then(|at| self.process_of(at, leader.0)) == Some(leader.1)
    }

    /// Whether a majority confirms now that this node leads in this term.
    pub(crate) fn confirms(&self, node: NodeId, term: u64) -> bool {
        let state = self.log.state();
        let leader = state.leader.filter(|(leader, _)| *leader == node && state.term == term);
        let is_stalled = self.kernel.now() < state.stalled_until;
        let voters = state.voters.clone();
        drop(state);
        let known_leader = leader.is_some_and(|leader| self.is_as_elected(leader));
        known_leader && !is_stalled && self.has_majority(node, &voters)
    }

    /// Whether a majority of these nodes receives this one's messages now.
    pub(crate) fn would_agree(&self, node: NodeId, voters: &BTreeSet<NodeId>) -> bool {
        self.has_majority(node, voters)
    }

    /// A leader appends an entry. Without a response its outcome is unknown.
    pub(crate) fn submit(
        self: &Arc<Self>,
        node: NodeId,
        term: u64,
        entry: CommandEntry,
    ) -> oneshot::Receiver<Result<Response, NotProposed>> {
        let (sender, receiver) = oneshot::channel();
        let mut state = self.log.state();
        if state.leader.is_some_and(|(leader, _)| leader == node) && state.term == term {
            let took = state.rng.duration(WRITE_MIN, WRITE_MAX);
            let ready = self.kernel.now() + took;
            state.pending.push_back(Pending { entry, ready, sender });
            drop(state);
            let world = Arc::clone(self);
            self.kernel.after(took, move || world.commit_pending());
        } else {
            // no follower accepts it, and the proposer does not notice
            drop(state);
            drop(sender.send(Err(NotProposed::Unknown)));
        }
        receiver
    }

    /// Commits what a majority has written.
    fn commit_pending(self: &Arc<Self>) {
        loop {
            let (leader, term) = match self.log.leader() {
                Some(known_leader) => known_leader,
                None => return,
            };
            if !self.confirms(leader, term) {
                return;
            }

            let mut state = self.log.state();
            if state.pending.front().is_none_or(|pending| pending.ready > self.kernel.now()) {
                return;
            }
            let pending = state.pending.pop_front();
            drop(state);
            let Some(pending) = pending else { return };

            let response = self.commit(pending.entry);
            if let Some(node) =
                self.machine_of(leader).and_then(|at| self.machine(at)).and_then(|at| at.node())
            {
                node.catch_up(self.log.committed());
            }

            // the proposer may be gone
            let _ = pending.sender.send(Ok(response));
            self.announce_commit(leader);
        }
    }

    fn commit(self: &Arc<Self>, entry: CommandEntry) -> Response {
        let mut state = self.log.state();
        let (response, change) = state.truth.apply(&entry);
        let entry = Arc::new(entry);
        state.entries.push(Arc::clone(&entry));
        state.changes.push(Arc::new(change));
        let index = state.truth.applied();
        let unreported = {
            let truth = state.truth.snapshot();
            evt1::committed(&mut state.mirror, truth.view()).expect("memory can be read")
        };
        drop(state);

        if let Some(what) = unreported {
            self.violated("EVT-1", what);
        }
        self.trace.say(|| {
            format!("log {} {} -> {}", index, summary(&entry), response_summary(&response))
        });
        self.check_committed(&entry, &response);
        response
    }

    /// Tells the faults and the invariants of an entry, or of each command of a batch.
    fn check_committed(self: &Arc<Self>, entry: &CommandEntry, response: &Response) {
        if let (Command::Batch { entries }, Response::Batch(responses)) = (&entry.command, response)
        {
            for (entry, response) in entries.iter().zip(responses) {
                self.check_committed(entry, response);
            }
            return;
        }

        if response.clone().into_result().is_ok()
            && let Some(moment) = moment(&entry.command)
        {
            self.on_moment(moment, self.affected_machine(&entry.command));
        }
        if let Response::Ticked { now_ms } = response {
            time1::ticked(self, *now_ms);
        }
        if invariant::matters(&entry.command) {
            invariant::committed(self, &self.log.truth(), entry, response);
        }
    }

    /// The machine that a command is about.
    fn affected_machine(&self, command: &Command) -> Option<usize> {
        let node = match command {
            Command::UploadTakeOver { node, .. } => *node,
            Command::UploadReceived { upload, .. }
            | Command::OriginalStored { upload, .. }
            | Command::Commit { upload, .. } => {
                self.log.truth().snapshot().view().upload(*upload).ok().flatten()?.node
            }
            _ => self.log.leader()?.0,
        };
        self.machine_of(node)
    }

    /// The leader tells the others about new commits at once.
    fn announce_commit(self: &Arc<Self>, leader: NodeId) {
        if let Some(node) =
            self.machine_of(leader).and_then(|at| self.machine(at)).and_then(|at| at.node())
        {
            node.heartbeat_now();
        }
    }

    /// Elects leaders.
    pub(crate) fn keep_electing(self: &Arc<Self>) {
        let world = Arc::clone(self);
        self.kernel.after(POLL_INTERVAL, move || {
            world.check_leader();
            world.commit_pending();
            world.keep_electing();
        });
    }

    fn check_leader(self: &Arc<Self>) {
        let now = self.kernel.now();
        let voters = self.log.voters();
        let leader = self.log.state().leader;
        let known_leader = leader.filter(|leader| {
            voters.contains(&leader.0)
                && self.is_as_elected(*leader)
                && self.has_majority(leader.0, &voters)
        });

        let mut state = self.log.state();
        let is_forced = state.leaderless == Some((Duration::ZERO, Duration::ZERO));
        if known_leader.is_some() && !is_forced {
            state.leaderless = None;
            return;
        }

        let election_timeout = state.rng.duration(ELECTION_TIMEOUT_MIN, ELECTION_TIMEOUT_MAX);
        let (since, election_timeout) = *state.leaderless.get_or_insert((now, election_timeout));
        drop(state);
        if now.saturating_sub(since) < election_timeout {
            return;
        }

        // Elect a voter that reaches a majority, and prefer one that did not lead before.
        let able: Vec<_> =
            voters.iter().copied().filter(|voter| self.has_majority(*voter, &voters)).collect();
        let mut state = self.log.state();
        let others: Vec<_> = able
            .iter()
            .copied()
            .filter(|voter| leader.is_none_or(|(leader, _)| leader != *voter))
            .collect();
        let candidates = if others.is_empty() { able } else { others };
        let Some(elected) = state.rng.pick(&candidates).copied() else { return };
        drop(state);
        let Some(process) = self.machine_of(elected).and_then(|at| self.process_of(at, elected))
        else {
            return;
        };

        let mut state = self.log.state();
        state.leaderless = None;
        state.term += 1;
        state.leader = Some((elected, process));
        let term = state.term;
        let uncommitted = std::mem::take(&mut state.pending);
        let kept = if uncommitted.is_empty() { 0 } else { state.rng.below(uncommitted.len() + 1) };
        drop(state);
        self.trace.say(|| format!("log {elected} leads in term {term}"));

        // A random prefix of the uncommitted entries survives. No proposer learns the outcome.
        for (at, Pending { entry, sender, .. }) in uncommitted.into_iter().enumerate() {
            if at < kept {
                self.commit(entry);
            }
            let _ = sender.send(Err(NotProposed::Unknown));
        }

        if let Some(node) =
            self.machine_of(elected).and_then(|at| self.machine(at)).and_then(|at| at.node())
        {
            node.elected(LeaderTerm::new(term, elected));
        }
    }
}

fn moment(command: &Command) -> Option<Moment> {
    match command {
        Command::UploadReceived { .. } | Command::UploadTakeOver { .. } => {
            Some(Moment::UploadTaken)
        }
        Command::OriginalStored { .. } => Some(Moment::OriginalStored),
        Command::PartPut { .. } => Some(Moment::PartPut),
        Command::Commit { .. } => Some(Moment::Committed),
        Command::VersionBegin { .. } => Some(Moment::VersionBegun),
        Command::Tier(command) if matches!(**command, TierCommand::VersionBegin { .. }) => {
            Some(Moment::VersionBegun)
        }
        Command::AssetPlaced { .. } => Some(Moment::Placed),
        Command::LayoutSet { .. } => Some(Moment::LayoutSet),
        _ => None,
    }
}

/// A short description of a command.
fn summary(entry: &CommandEntry) -> String {
    let text = format!("{:?}", entry.command);
    text.chars().take(160).collect::<String>().replace('\n', " ")
}

fn response_summary(response: &Response) -> String {
    format!("{response:?}").chars().take(120).collect()
}
