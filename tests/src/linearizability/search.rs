//! The search: which configurations are possible after each return.

use std::collections::{HashMap, VecDeque};

use super::model::{Model, OperationOf};

/// Concurrent operations of known outcome: one bit each.
const PENDING_MAX: u32 = u64::BITS;
/// Most configurations of a search, so that it does not take all memory.
pub(super) const CONFIGURATIONS_MAX: usize = 2_000_000;
/// The maximum number of configurations in a search that only shrinks a violation.
const CONFIGURATIONS_QUICK: usize = 1_000;

/// Whether a short search shows that the history has no order.
pub(super) fn has_no_order<M: Model>(initial: &M::State, operations: &[OperationOf<M>]) -> bool {
    matches!(Search::<M>::new(initial, operations, CONFIGURATIONS_QUICK).run(), Verdict::Stuck(_))
}

pub(super) enum Verdict<M: Model> {
    Ordered,
    Stuck(Stuck<M>),
    Undecided,
}

/// Where a search found no possible configuration.
pub(super) struct Stuck<M: Model> {
    /// The operation whose output no configuration explains.
    pub(super) operation: usize,
    pub(super) certain: Option<Certain<M>>,
}

/// The last moment at which only one state was possible.
pub(super) struct Certain<M: Model> {
    pub(super) at: u64,
    pub(super) state: M::State,
    /// Inputs of the operations of unknown outcome that had taken effect, with their numbers.
    pub(super) used: Vec<(M::Input, u16)>,
}

/// How many operations of unknown outcome took effect, by input.
type Used = Box<[u16]>;

#[derive(Clone, Debug)]
struct Configuration<S> {
    state: S,
    /// Pending operations that have taken effect, by bit.
    done: u64,
    used: Used,
}

/// Configurations, without those that another one includes.
#[derive(Clone, Debug)]
struct Frontier<S> {
    by_state: HashMap<(S, u64), Vec<Used>>,
    len: usize,
}

impl<S: Clone + Eq + std::hash::Hash> Frontier<S> {
    fn new() -> Self {
        Self { by_state: HashMap::new(), len: 0 }
    }

    /// Whether the configuration is new.
    fn insert(&mut self, new: &Configuration<S>) -> bool {
        let known = self.by_state.entry((new.state.clone(), new.done)).or_default();
        let is_within = |a: &Used, b: &Used| a.iter().zip(b.iter()).all(|(a, b)| a <= b);
        if known.iter().any(|used| is_within(used, &new.used)) {
            return false;
        }
        let before = known.len();
        known.retain(|used| !is_within(&new.used, used));
        self.len -= before - known.len();
        known.push(new.used.clone());
        self.len += 1;
        true
    }

    fn configurations(&self) -> impl Iterator<Item = Configuration<S>> {
        self.by_state.iter().flat_map(|((state, done), used)| {
            used.iter().map(|used| Configuration {
                state: state.clone(),
                done: *done,
                used: used.clone(),
            })
        })
    }

    /// The configuration, if it is the only one and no pending operation has taken effect.
    fn certain(&self) -> Option<Configuration<S>> {
        self.configurations().next().filter(|only| self.len == 1 && only.done == 0)
    }
}

/// The call or return of an operation.
#[derive(Clone, Copy, Debug)]
struct Event {
    at: u64,
    is_return: bool,
    operation: usize,
}

pub(super) struct Search<'a, M: Model> {
    operations: &'a [OperationOf<M>],
    events: Vec<Event>,
    /// For each event the highest rank that allows the outputs of all later operations.
    rank_max: Vec<u64>,
    /// Pending operations of known outcome, by bit.
    pending: Vec<Option<usize>>,
    /// The different inputs of operations of unknown outcome, and how many of each were called so
    /// far.
    inputs: Vec<&'a M::Input>,
    called: Box<[u16]>,
    frontier: Frontier<M::State>,
    frontier_max: usize,
    certain: Option<Certain<M>>,
}

impl<'a, M: Model> Search<'a, M> {
    pub(super) fn new(
        initial: &M::State,
        operations: &'a [OperationOf<M>],
        frontier_max: usize,
    ) -> Self {
        let mut inputs: Vec<&M::Input> = Vec::new();
        let mut events = Vec::new();
        for (at, operation) in operations.iter().enumerate() {
            if operation.output.is_some() {
                events.push(Event { at: operation.returned, is_return: true, operation: at });
            } else if M::is_read(&operation.input) {
                continue;
            } else if !inputs.contains(&&operation.input) {
                inputs.push(&operation.input);
            }
            events.push(Event { at: operation.called, is_return: false, operation: at });
        }
        // at the same time, a call may have come before a return
        events.sort_by_key(|event| (event.at, event.is_return, event.operation));

        let mut rank_max = vec![u64::MAX; events.len()];
        let mut lowest = u64::MAX;
        for (at, event) in events.iter().enumerate().rev() {
            rank_max[at] = lowest;
            if !event.is_return {
                lowest = lowest.min(rank_max_of::<M>(&operations[event.operation]));
            }
        }

        let used = vec![0; inputs.len()].into_boxed_slice();
        let mut frontier = Frontier::new();
        frontier.insert(&Configuration { state: initial.clone(), done: 0, used: used.clone() });
        let pending = Vec::new();
        let called = used;
        Self {
            operations,
            events,
            rank_max,
            pending,
            inputs,
            called,
            frontier,
            frontier_max,
            certain: None,
        }
    }

    pub(super) fn run(mut self) -> Verdict<M> {
        for at in 0..self.events.len() {
            let event = self.events[at];
            if !event.is_return {
                self.call(event.operation);
                continue;
            }
            if !self.complete(at, event.operation) {
                return Verdict::Undecided;
            }
            if self.frontier.len == 0 {
                return Verdict::Stuck(Stuck { operation: event.operation, certain: self.certain });
            }
            if let Some(only) = self.frontier.certain() {
                let used = self.inputs.iter().zip(&only.used).filter(|(_, used)| **used > 0);
                let used = used.map(|(input, used)| ((*input).clone(), *used)).collect();
                self.certain = Some(Certain { at: event.at, state: only.state, used });
            }
        }
        Verdict::Ordered
    }

    fn call(&mut self, operation: usize) {
        let called = &self.operations[operation];
        if called.output.is_none() {
            let class = self
                .inputs
                .iter()
                .position(|input| **input == called.input)
                .expect("every input is listed");
            self.called[class] += 1;
        } else if let Some(free) = self.pending.iter().position(Option::is_none) {
            self.pending[free] = Some(operation);
        } else {
            self.pending.push(Some(operation));
            assert!(
                self.pending.len() <= PENDING_MAX as usize,
                "more than {PENDING_MAX} operations at once"
            );
        }
    }

    /// Keeps the configurations in which a returning operation has taken effect. `false` when there
    /// are too many.
    fn complete(&mut self, at: usize, operation: usize) -> bool {
        let bit = self
            .pending
            .iter()
            .position(|known| *known == Some(operation))
            .expect("the operation was called");

        let mut visited = Frontier::new();
        let mut after = Frontier::new();
        let mut queue: VecDeque<_> = self.frontier.configurations().collect();
        while let Some(current) = queue.pop_front() {
            if visited.len > self.frontier_max {
                return false;
            }
            if current.done & (1 << bit) != 0 {
                after.insert(&Configuration { done: current.done & !(1 << bit), ..current });
                continue;
            }
            for next in self.successors(&current) {
                if M::rank(&next.state) <= self.rank_max_at(at, next.done) && visited.insert(&next)
                {
                    queue.push_back(next);
                }
            }
        }

        self.pending[bit] = None;
        self.frontier = after;
        true
    }

    /// The configurations after one more operation takes effect.
    fn successors(&self, current: &Configuration<M::State>) -> Vec<Configuration<M::State>> {
        let known = (0..).zip(&self.pending).filter(|(bit, _)| current.done & (1u64 << bit) == 0);
        let known = known.filter_map(|(bit, operation)| {
            let operation = &self.operations[(*operation)?];
            let state = M::step(&current.state, &operation.input, operation.output.as_ref())?;
            Some(Configuration { state, done: current.done | 1 << bit, used: current.used.clone() })
        });
        let unknown = self
            .inputs
            .iter()
            .enumerate()
            .filter(|(class, _)| current.used[*class] < self.called[*class]);
        let unknown = unknown.filter_map(|(class, input)| {
            // one that changes nothing need not take effect
            let state =
                M::step(&current.state, input, None).filter(|state| *state != current.state)?;
            let mut used = current.used.clone();
            used[class] += 1;
            Some(Configuration { state, done: current.done, used })
        });
        known.chain(unknown).collect()
    }

    /// The highest rank that allows the outputs of all pending and later operations.
    fn rank_max_at(&self, at: usize, done: u64) -> u64 {
        let left = (0..).zip(&self.pending).filter(|(bit, _)| done & (1u64 << bit) == 0);
        let left = left
            .filter_map(|(_, operation)| Some(rank_max_of::<M>(&self.operations[(*operation)?])));
        left.min().unwrap_or(u64::MAX).min(self.rank_max[at])
    }
}

fn rank_max_of<M: Model>(operation: &OperationOf<M>) -> u64 {
    operation.output.as_ref().map_or(u64::MAX, |output| M::rank_max(&operation.input, output))
}
