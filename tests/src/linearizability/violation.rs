//! Checks a history, and reduces one without an order to the few operations that show it.

use std::fmt;

use super::{
    model::{Model, OperationOf},
    search::{CONFIGURATIONS_MAX, Certain, Search, Stuck, Verdict, has_no_order},
};

/// Longest window in which every operation is checked by itself.
const WINDOW_MAX: usize = 1_000;

/// Checks the history of one key that began with this state.
///
/// # Errors
/// With the operations that no order explains.
///
/// # Panics
/// When the search would take too much memory.
pub fn check<M: Model>(
    initial: &M::State,
    operations: &[OperationOf<M>],
) -> Result<(), Box<Violation<M>>> {
    match Search::<M>::new(initial, operations, CONFIGURATIONS_MAX).run() {
        Verdict::Ordered => Ok(()),
        Verdict::Stuck(stuck) => Err(Box::new(Violation::reduce(initial, operations, stuck))),
        Verdict::Undecided => {
            panic!("undecided: more than {CONFIGURATIONS_MAX} configurations are possible")
        }
    }
}

/// Operations that no order explains.
#[derive(Clone, Debug)]
pub struct Violation<M: Model> {
    /// The state before these operations.
    pub from: M::State,
    /// By the time of their calls.
    pub operations: Vec<OperationOf<M>>,
    /// How many concurrent operations of unknown outcome there were; they do not explain it either.
    pub others: usize,
}

impl<M: Model> Violation<M> {
    /// The smallest window around the point where the search ended.
    pub(super) fn reduce(
        initial: &M::State,
        operations: &[OperationOf<M>],
        stuck: Stuck<M>,
    ) -> Self {
        if let Some(pair) = find_older_state::<M>(operations) {
            return Self { from: initial.clone(), operations: pair.to_vec(), others: 0 };
        }

        let failed = operations[stuck.operation].clone();
        let mut from = initial.clone();
        let mut window = operations.to_vec();
        if let Some(certain) = stuck.certain {
            let later = remaining_after(&certain, operations);
            if has_no_order::<M>(&certain.state, &later) {
                (from, window) = (certain.state, later);
            }
        }

        let earlier: Vec<_> = window
            .iter()
            .filter(|operation| operation.called <= failed.returned)
            .cloned()
            .collect();
        if has_no_order::<M>(&from, &earlier) {
            window = earlier;
        }
        if window.len() <= WINDOW_MAX {
            window = reduce_window::<M>(&from, window, &failed);
        }

        window.sort_by_key(|operation| operation.called);
        let all = window.len();
        window.retain(|operation| operation.output.is_some());
        Self { from, others: all - window.len(), operations: window }
    }
}

/// Two successive operations, of which the later one returned an older state.
fn find_older_state<M: Model>(operations: &[OperationOf<M>]) -> Option<[OperationOf<M>; 2]> {
    let ranks = |operation: &OperationOf<M>| {
        let output = operation.output.as_ref()?;
        Some((M::rank_min(&operation.input, output), M::rank_max(&operation.input, output)))
    };

    let mut by_return: Vec<_> =
        operations.iter().filter_map(|operation| Some((operation, ranks(operation)?))).collect();
    let mut by_call = by_return.clone();
    by_return.sort_by_key(|(operation, _)| operation.returned);
    by_call.sort_by_key(|(operation, _)| operation.called);

    let mut returned = by_return.into_iter().peekable();
    let mut furthest: Option<(&OperationOf<M>, u64)> = None;
    for (later, (_, rank_max)) in by_call {
        while let Some((operation, (rank_min, _))) =
            returned.next_if(|(operation, _)| operation.returned < later.called)
        {
            if furthest.is_none_or(|(_, rank)| rank < rank_min) {
                furthest = Some((operation, rank_min));
            }
        }
        if let Some((earlier, _)) = furthest.filter(|(_, rank)| *rank > rank_max) {
            return Some([earlier.clone(), later.clone()]);
        }
    }
    None
}

/// Removes reads, and forgets the outcome of changes, as long as there is still no order.
fn reduce_window<M: Model>(
    from: &M::State,
    mut window: Vec<OperationOf<M>>,
    failed: &OperationOf<M>,
) -> Vec<OperationOf<M>> {
    // the most distant first
    window.sort_by_key(|operation| std::cmp::Reverse(operation.called.abs_diff(failed.called)));
    let mut at = 0;
    while at < window.len() {
        let mut smaller = window.clone();
        let is_read = M::is_read(&smaller[at].input);
        if is_read {
            smaller.remove(at);
        } else {
            smaller[at].output = None;
        }
        let is_needless = window[at].output.is_some() && has_no_order::<M>(from, &smaller);
        if is_needless {
            window = smaller;
        }
        at += usize::from(!(is_needless && is_read));
    }
    window
}

/// The operations that were not complete when the state was certain, without those that had taken
/// effect.
fn remaining_after<M: Model>(
    certain: &Certain<M>,
    operations: &[OperationOf<M>],
) -> Vec<OperationOf<M>> {
    let mut left: Vec<_> =
        operations.iter().filter(|operation| operation.deadline() > certain.at).cloned().collect();
    left.sort_by_key(|operation| operation.called);
    for (input, times) in &certain.used {
        for _ in 0..*times {
            let used = left
                .iter()
                .position(|operation| operation.output.is_none() && operation.input == *input);
            used.map(|used| left.remove(used));
        }
    }
    left
}

impl<M: Model> fmt::Display for Violation<M> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        writeln!(f, "no order explains these operations, beginning with {:?}:", self.from)?;
        for operation in &self.operations {
            let returned = operation
                .output
                .as_ref()
                .map_or("?".to_owned(), |_| operation.returned.to_string());
            write!(f, "  [{:>10} {returned:>10}] client {}  ", operation.called, operation.client)?;
            match &operation.output {
                Some(output) => writeln!(f, "{:?} -> {output:?}", operation.input)?,
                None => writeln!(f, "{:?} -> unknown", operation.input)?,
            }
        }
        match self.others {
            0 => Ok(()),
            others => writeln!(
                f,
                "  and {others} concurrent changes of unknown outcome do not explain them either"
            ),
        }
    }
}
