//! Models of a key and the operations on it.

use std::{fmt::Debug, hash::Hash};

/// A key's states and what operations do to them.
pub trait Model {
    type State: Clone + Debug + Eq + Hash;
    type Input: Clone + Debug + Eq + Hash;
    type Output: Clone + Debug;

    /// The state after the operation; `None` if it cannot return this output from `state`. It can
    /// if the output is unknown.
    fn step(
        state: &Self::State,
        input: &Self::Input,
        output: Option<&Self::Output>,
    ) -> Option<Self::State>;

    /// Whether the operation changes no state.
    fn is_read(input: &Self::Input) -> bool;

    /// A number that no operation lowers, such as a revision.
    #[must_use]
    fn rank(_: &Self::State) -> u64 {
        0
    }

    /// The lowest possible rank of the state after the operation returned this output.
    #[must_use]
    fn rank_min(_: &Self::Input, _: &Self::Output) -> u64 {
        0
    }

    /// The highest rank of a state from which the operation can return this output.
    #[must_use]
    fn rank_max(_: &Self::Input, _: &Self::Output) -> u64 {
        u64::MAX
    }
}

/// An operation as its client saw it. All times are of one clock.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Operation<I, O> {
    pub client: usize,
    pub input: I,
    /// `None` when the outcome is unknown.
    pub output: Option<O>,
    pub called: u64,
    /// When it was answered or given up.
    pub returned: u64,
}

impl<I, O> Operation<I, O> {
    /// The last moment at which it can have taken effect.
    #[must_use]
    pub fn deadline(&self) -> u64 {
        if self.output.is_some() { self.returned } else { u64::MAX }
    }

    /// Whether neither ended before the other began.
    #[must_use]
    pub fn overlaps(&self, other: &Self) -> bool {
        self.called <= other.deadline() && other.called <= self.deadline()
    }
}

/// An operation of a model.
pub type OperationOf<M> = Operation<<M as Model>::Input, <M as Model>::Output>;
