//! The network: messages are delayed, lost, duplicated and reordered, and may arrive very late.
//!
//! A call is a request and its response. It is served by a task of the node's process, so a stopped
//! node serves it when it continues.

use std::{
    collections::BTreeSet,
    fmt,
    sync::{Arc, Mutex},
    time::Duration,
};

use futures::channel::oneshot;
use vs_core::sync::lock;

use crate::{
    kernel::ProcessId,
    message::{Reply, Request},
    random::Stream,
    world::World,
};

/// One end of a link: a machine or a client.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Endpoint {
    Machine(usize),
    Client(usize),
}

impl fmt::Display for Endpoint {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Machine(at) => write!(f, "m{at}"),
            Self::Client(at) => write!(f, "c{at}"),
        }
    }
}

/// The network without faults.
#[derive(Clone, Copy, Debug)]
pub struct NetConditions {
    pub delay_min: Duration,
    pub delay_max: Duration,
    pub lost_permille: u64,
    pub doubled_permille: u64,
    /// Share of very late messages, and their longest delay.
    pub late_permille: u64,
    pub late_max: Duration,
}

impl NetConditions {
    pub const CALM: Self = Self {
        delay_min: Duration::from_micros(200),
        delay_max: Duration::from_millis(2),
        lost_permille: 0,
        doubled_permille: 0,
        late_permille: 0,
        late_max: Duration::ZERO,
    };
}

/// Share of duplicates that arrive together.
const TOGETHER_PERMILLE: u64 = 500;

/// Why a call has no response.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum NoAnswer {
    /// Connection refused, so it was not served.
    Refused,
    /// No response arrived, but the request may have been served.
    Silence,
}

#[derive(Debug)]
pub struct Net(Mutex<State>);

/// Bits of a number that splits all machines in two groups.
pub(crate) const SIDES: usize = 64;

/// The group of a machine or client.
pub(crate) fn side(sides: u64, of: Endpoint) -> u64 {
    match of {
        Endpoint::Machine(at) => sides >> (at % SIDES) & 1,
        Endpoint::Client(at) => sides.swap_bytes() >> (at % SIDES) & 1,
    }
}

#[derive(Debug)]
struct State {
    net_conditions: NetConditions,
    rng: Stream,
    /// Messages from the first to the second are lost.
    cut: BTreeSet<(Endpoint, Endpoint)>,
    /// The current partitions.
    parted: Vec<u64>,
    /// Machines with additional latency, in milliseconds.
    slow: Vec<(usize, u64)>,
    /// No further faults occur.
    is_calm: bool,
}

impl State {
    fn is_cut(&self, from: Endpoint, to: Endpoint) -> bool {
        self.cut.contains(&(from, to))
            || self.parted.iter().any(|sides| side(*sides, from) != side(*sides, to))
    }

    fn is_fair(&self) -> bool {
        self.net_conditions.lost_permille == 0 && self.net_conditions.late_permille == 0
    }
}

impl Net {
    pub(crate) fn new(net_conditions: NetConditions, rng: Stream) -> Self {
        Self(Mutex::new(State {
            net_conditions,
            rng,
            cut: BTreeSet::new(),
            parted: Vec::new(),
            slow: Vec::new(),
            is_calm: false,
        }))
    }

    pub(crate) fn set_conditions(&self, net_conditions: NetConditions) {
        let mut state = lock(&self.0);
        if !state.is_calm {
            state.net_conditions = net_conditions;
        }
    }

    pub(crate) fn cut(&self, from: Endpoint, to: Endpoint) {
        lock(&self.0).cut.insert((from, to));
    }

    pub(crate) fn repair(&self, from: Endpoint, to: Endpoint) {
        lock(&self.0).cut.remove(&(from, to));
    }

    /// Separates machines and clients in different groups.
    pub(crate) fn part(&self, sides: u64) {
        lock(&self.0).parted.push(sides);
    }

    pub(crate) fn unite(&self, sides: u64) {
        let parted = &mut lock(&self.0).parted;
        if let Some(at) = parted.iter().position(|of| *of == sides) {
            parted.remove(at);
        }
    }

    /// Adds latency to all messages of the machine.
    pub(crate) fn slow_down(&self, machine: usize, by_ms: u64) {
        lock(&self.0).slow.push((machine, by_ms));
    }

    pub(crate) fn speed_up(&self, machine: usize) {
        lock(&self.0).slow.retain(|(slow, _)| *slow != machine);
    }

    /// Ends all network faults for good.
    pub(crate) fn heal(&self) {
        let mut state = lock(&self.0);
        state.cut.clear();
        state.parted.clear();
        state.slow.clear();
        (state.net_conditions, state.is_calm) = (NetConditions::CALM, true);
    }

    pub(crate) fn is_cut(&self, from: Endpoint, to: Endpoint) -> bool {
        lock(&self.0).is_cut(from, to)
    }

    /// Whether no message is lost or late.
    pub(crate) fn is_calm(&self) -> bool {
        let state = lock(&self.0);
        state.is_fair() && state.slow.is_empty() && state.cut.is_empty() && state.parted.is_empty()
    }

    /// Whether there are no faults but partitions for this machine and its group.
    pub(crate) fn is_parted_only(&self, machine: usize) -> bool {
        let state = lock(&self.0);
        let machine = Endpoint::Machine(machine);
        let is_slow = state.slow.iter().any(|(slow, _)| Endpoint::Machine(*slow) == machine);
        state.is_fair() && !is_slow && state.parted.len() == 1
    }

    /// The delay of each copy of a message that is sent now.
    pub(crate) fn copies(&self, from: Endpoint, to: Endpoint) -> Vec<Duration> {
        let mut state = lock(&self.0);
        let is_cut = state.is_cut(from, to);
        let State { net_conditions, rng, slow, .. } = &mut *state;
        if is_cut || rng.permille(net_conditions.lost_permille) {
            return Vec::new();
        }

        let ends = [from, to];
        let more_ms: u64 = slow
            .iter()
            .filter(|(slow, _)| ends.contains(&Endpoint::Machine(*slow)))
            .map(|(_, by_ms)| by_ms)
            .sum();
        let is_doubled = rng.permille(net_conditions.doubled_permille);
        let delay = |rng: &mut Stream| {
            let late = rng.permille(net_conditions.late_permille);
            let late = if late {
                rng.duration(Duration::ZERO, net_conditions.late_max)
            } else {
                Duration::ZERO
            };
            let own = Duration::from_millis(if more_ms == 0 {
                0
            } else {
                rng.between(more_ms / 2, more_ms)
            });
            rng.duration(net_conditions.delay_min, net_conditions.delay_max) + late + own
        };

        let first = delay(rng);
        match is_doubled {
            false => vec![first],
            // one right after the other, so the second arrives while the first is served
            true if rng.permille(TOGETHER_PERMILLE) => vec![first, first],
            true => vec![first, delay(rng)],
        }
    }
}

type ReplySender = Arc<Mutex<Option<oneshot::Sender<Result<Reply, NoAnswer>>>>>;

impl World {
    /// Sends a request to the node on a machine, and waits for the response.
    pub async fn call(
        self: &Arc<Self>,
        from: Endpoint,
        to: usize,
        request: Request,
        within: Duration,
    ) -> Result<Reply, NoAnswer> {
        let (sender, receiver) = oneshot::channel();
        let sender = Arc::new(Mutex::new(Some(sender)));
        for delay in self.net.copies(from, Endpoint::Machine(to)) {
            let world = Arc::clone(self);
            let request = request.clone();
            let sender = Arc::clone(&sender);
            self.kernel.after(delay, move || world.arrive(from, to, request, sender));
        }
        drop(sender);

        let lost = async {
            match receiver.await {
                Ok(answer) => answer,
                // lost silently
                Err(oneshot::Canceled) => futures::future::pending().await,
            }
        };
        self.kernel.timeout(within, lost).await.unwrap_or(Err(NoAnswer::Silence))
    }

    fn arrive(self: &Arc<Self>, from: Endpoint, to: usize, request: Request, sender: ReplySender) {
        if self.net.is_cut(from, Endpoint::Machine(to)) {
            return;
        }
        let Some(machine) = self.machine(to) else { return };
        let Some(node) = machine.node().filter(|node| node.listens()) else {
            if machine.is_powered() {
                self.answer(to, from, Err(NoAnswer::Refused), sender);
            }
            return;
        };
        let world = Arc::clone(self);
        self.kernel.spawn(node.process(), async move {
            let reply = node.serve(request).await;
            world.answer(to, from, Ok(reply), sender);
        });
    }

    fn answer(
        self: &Arc<Self>,
        machine: usize,
        to: Endpoint,
        answer: Result<Reply, NoAnswer>,
        sender: ReplySender,
    ) {
        let from = Endpoint::Machine(machine);
        let Some(delay) = self.net.copies(from, to).into_iter().min() else { return };
        let world = Arc::clone(self);
        self.kernel.after(delay, move || {
            if !world.net.is_cut(from, to)
                && let Some(sender) = lock(&sender).take()
            {
                // the caller may have given up
                let _ = sender.send(answer);
            }
        });
    }

    /// Whether machines can exchange messages now.
    pub(crate) fn are_connected(&self, a: usize, b: usize) -> bool {
        let a = Endpoint::Machine(a);
        let b = Endpoint::Machine(b);
        a == b || !(self.net.is_cut(a, b) || self.net.is_cut(b, a))
    }

    /// Starts a task of a process, which may have ended.
    pub(crate) fn begin(&self, process: ProcessId, job: impl Future<Output = ()> + Send + 'static) {
        self.kernel.spawn(process, job);
    }
}
