//! Tests the checker with histories whose result is known: short ones, of which every order is
//! tried, long ones of an atomic video, and the same with an injected violation.

use std::collections::HashSet;

use super::{
    model::{Model, Operation, OperationOf},
    videos::{
        Input, Output, Title, VideoModel, VideoOperation, VideoState, forget_unseen_titles,
        revision_seen,
    },
    violation::check,
};
use crate::random::Rng;

const CLIENTS: usize = 5;

/// A register without ranks, so nothing limits what operations of unknown outcome may have done.
#[derive(Clone, Copy, Debug)]
struct Register;

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
enum RegisterInput {
    Read,
    Write(u8),
    /// Writes the second value if the register has the first.
    Swap(u8, u8),
}

/// The value read; for a swap, whether it succeeded.
type RegisterOutput = Option<u8>;

impl Model for Register {
    type State = u8;
    type Input = RegisterInput;
    type Output = RegisterOutput;

    fn step(state: &u8, input: &RegisterInput, output: Option<&RegisterOutput>) -> Option<u8> {
        let (after, result) = match *input {
            RegisterInput::Read => (*state, Some(*state)),
            RegisterInput::Write(value) => (value, None),
            RegisterInput::Swap(old, new) if old == *state => (new, Some(1)),
            RegisterInput::Swap(..) => (*state, Some(0)),
        };
        output.is_none_or(|output| *output == result).then_some(after)
    }

    fn is_read(input: &RegisterInput) -> bool {
        *input == RegisterInput::Read
    }
}

/// Whether some order of the operations, with some of those of unknown outcome, explains every
/// output. Tries all of them.
fn has_an_order<M: Model>(state: &M::State, operations: &[OperationOf<M>], done: u32) -> bool {
    let remaining = || (0..operations.len()).filter(|at| done & (1 << at) == 0);
    if remaining().all(|at| operations[at].output.is_none()) {
        return true;
    }
    let first_deadline =
        remaining().map(|at| operations[at].deadline()).min().expect("an operation remains");
    remaining().filter(|at| operations[*at].called <= first_deadline).any(|at| {
        let next = M::step(state, &operations[at].input, operations[at].output.as_ref());
        next.is_some_and(|next| has_an_order::<M>(&next, operations, done | 1 << at))
    })
}

/// A few operations with random times and outputs: some of these histories have an order, most have
/// none.
fn random_history<I, O>(
    rng: &mut Rng,
    mut draw: impl FnMut(&mut Rng) -> (I, O),
) -> Vec<Operation<I, O>> {
    let count = 2 + rng.below(5);
    let span = 3 + rng.below(12);
    let mut operation = |client: u64| {
        let (input, output) = draw(rng);
        let called = rng.below(span);
        let returned = called + rng.below(5);
        let output = (rng.below(4) > 0).then_some(output);
        Operation {
            client: usize::try_from(client).expect("there are few clients"),
            input,
            output,
            called,
            returned,
        }
    };
    (0..count).map(&mut operation).collect()
}

#[test]
fn the_result_is_the_same_as_by_trying_every_order() {
    let mut rng = Rng::new();
    let mut with_an_order = [0, 0];
    let small = |rng: &mut Rng| u8::try_from(rng.below(3)).expect("it is small");
    for _ in 0..40_000 {
        let history = random_history(&mut rng, |rng| match rng.below(5) {
            0..=1 => (RegisterInput::Read, Some(small(rng))),
            2..=3 => (RegisterInput::Write(small(rng)), None),
            _ => (RegisterInput::Swap(small(rng), small(rng)), Some(u8::from(rng.below(2) == 0))),
        });
        let expected = has_an_order::<Register>(&0, &history, 0);
        with_an_order[0] += u32::from(expected);
        assert_eq!(check::<Register>(&0, &history).is_ok(), expected, "{history:#?}");

        let history = random_history(&mut rng, random_video_operation);
        let begin = state(false, 0, 1);
        let expected = has_an_order::<VideoModel>(&begin, &history, 0);
        with_an_order[1] += u32::from(expected);
        assert_eq!(check::<VideoModel>(&begin, &history).is_ok(), expected, "{history:#?}");
        let mut forgotten = history.clone();
        forget_unseen_titles(&mut forgotten);
        if titles_are_unique(&history) {
            assert_eq!(check::<VideoModel>(&begin, &forgotten).is_ok(), expected, "{history:#?}");
        }
    }
    assert!(
        with_an_order.iter().all(|n| (2_000..38_000).contains(n)),
        "both results are tested: {with_an_order:?}"
    );
}

fn title(number: u64) -> Title {
    Some(format!("t{number}").into())
}

fn state(trashed: bool, number: u64, revision: u64) -> VideoState {
    VideoState { trashed, title: title(number), revision }
}

fn random_video_operation(rng: &mut Rng) -> (Input, Output) {
    let title = title(1 + rng.below(20));
    let done = |rng: &mut Rng| match rng.below(4) {
        0 => Output::Done(Some(1 + rng.below(3))),
        _ => Output::Done(None),
    };
    let refused = |rng: &mut Rng| if rng.below(4) == 0 { Output::Conflict } else { done(rng) };
    match rng.below(7) {
        0 => (Input::Create, done(rng)),
        1 => (Input::Rename(title), refused(rng)),
        2 => (Input::CompareAndSet { revision: 1 + rng.below(3), title }, refused(rng)),
        3 => (Input::Delete, done(rng)),
        4 => (Input::Read, without_revision(&state(rng.below(3) == 0, rng.below(3), 0))),
        _ => (Input::Read, Output::Seen(state(rng.below(3) == 0, rng.below(3), 1 + rng.below(3)))),
    }
}

fn without_revision(state: &VideoState) -> Output {
    Output::SeenWithoutRevision { trashed: state.trashed, title: state.title.clone() }
}

fn titles_are_unique(history: &[VideoOperation]) -> bool {
    let mut set = HashSet::from([title(0)]);
    history.iter().all(|operation| match &operation.input {
        Input::Rename(title) | Input::CompareAndSet { title, .. } => set.insert(title.clone()),
        _ => true,
    })
}

/// A history of an atomic video: each operation takes effect at a moment between call and return.
/// One in `lost_one_in` has no response; it took effect before the client gave up, or takes effect
/// long after, or never. One response to a change in `revision_one_in` has the new revision.
fn atomic_history(
    rng: &mut Rng,
    operations: usize,
    lost_one_in: u64,
    revision_one_in: u64,
) -> Vec<VideoOperation> {
    let mut now = state(false, 0, 1);
    let mut clocks = [0; CLIENTS];
    let mut history = Vec::new();
    let mut effects: Vec<(u64, usize)> = Vec::new();
    let mut titles = 0;

    for _ in 0..operations {
        let client = (0..CLIENTS).min_by_key(|client| clocks[*client]).expect("there are clients");
        let called = clocks[client] + rng.below(20);
        let returned = called + 1 + rng.below(100);
        titles += 1;
        let input = match rng.below(8) {
            0 => Input::Create,
            1..=2 => Input::Rename(title(titles)),
            // the revision is set when it takes effect, usually to the current one
            3..=4 => Input::CompareAndSet { revision: rng.below(4), title: title(titles) },
            5 => Input::Delete,
            _ => Input::Read,
        };

        let is_lost = lost_one_in > 0 && rng.below(lost_one_in) == 0;
        let takes_effect = match rng.below(3) {
            _ if !is_lost => Some(called + rng.below(returned - called)),
            0 => Some(called + rng.below(returned - called)),
            1 => Some(called + rng.below(2_000)),
            _ => None,
        };
        effects.extend(takes_effect.map(|at| (at, history.len())));
        history.push((Operation { client, input, output: None, called, returned }, is_lost));
        clocks[client] = returned;
    }

    // The responses come from applying the operations in the order in which they take effect.
    effects.sort_unstable();
    for (_, at) in effects {
        let (operation, is_lost) = &mut history[at];
        if let Input::CompareAndSet { revision, .. } = &mut operation.input {
            *revision = now.revision.saturating_sub(*revision / 2);
        }
        let after = VideoModel::step(&now, &operation.input, None)
            .expect("an unknown outcome is always possible");

        let answers = [
            Output::Done((rng.below(revision_one_in) == 0).then_some(after.revision)),
            Output::Conflict,
        ];
        let reads = [Output::Seen(now.clone()), without_revision(&now)];
        let is_right =
            |output: &Output| VideoModel::step(&now, &operation.input, Some(output)).is_some();
        let answer = match operation.input {
            Input::Read => reads.into_iter().nth(usize::from(rng.below(4) == 0)),
            _ => answers.into_iter().find(is_right),
        };
        operation.output = if *is_lost { None } else { answer };
        now = after;
    }

    history.into_iter().map(|(operation, _)| operation).collect()
}

fn check_video(history: &[VideoOperation]) -> Result<(), String> {
    let mut history = history.to_vec();
    forget_unseen_titles(&mut history);
    check::<VideoModel>(&state(false, 0, 1), &history).map_err(|violation| violation.to_string())
}

#[test]
fn atomic_histories_pass_however_many_answers_are_lost() {
    let mut rng = Rng::new();
    for (operations, lost_one_in) in [(20_000, 0), (4_000, 100), (1_000, 20), (200, 6)] {
        let history = atomic_history(&mut rng, operations, lost_one_in, 2);
        let unknown = history.iter().filter(|operation| operation.output.is_none()).count();
        eprintln!("{operations} operations of one video, {unknown} of unknown outcome");
        check_video(&history).unwrap_or_else(|why| panic!("{why}"));
    }
}

/// A read, and a state that is older than what another client had read before it.
fn stale_read(history: &[VideoOperation], rng: &mut Rng) -> (usize, VideoState) {
    let reads: Vec<_> =
        (0..history.len()).filter(|at| revision_seen(&history[*at]).is_some()).collect();
    loop {
        let older = reads[rng.index(reads.len())];
        let victim = reads[rng.index(reads.len())];
        let known = reads.iter().filter(|at| history[**at].returned < history[victim].called);
        let known = known.filter_map(|at| revision_seen(&history[*at])).max();
        if let Some(Output::Seen(state)) = &history[older].output
            && known.is_some_and(|known| state.revision < known)
        {
            return (victim, state.clone());
        }
    }
}

#[test]
fn violations_are_found_and_shown_in_a_few_lines() {
    let mut rng = Rng::new();
    for _ in 0..30 {
        let history = atomic_history(&mut rng, 300, 40, 2);
        let (victim, older) = stale_read(&history, &mut rng);
        let mut stale = history.clone();
        stale[victim].output = Some(Output::Seen(older));
        assert_caught(&stale, "a stale read");
    }
    for _ in 0..30 {
        // Every change reports its revision, or another order of the changes could explain the shift.
        let history = atomic_history(&mut rng, 300, 0, 1);
        assert_caught(&with_double_apply(&history, &mut rng), "a change applied twice");
        assert_caught(&with_lost_change(&history, &mut rng), "a lost change");
    }
}

fn assert_caught(history: &[VideoOperation], what: &str) {
    let why = check_video(history).expect_err(what);
    assert!(why.contains("no order explains"), "{what}: {why}");
    assert!(why.lines().count() <= 100, "{what}: {why}");
}

/// A revision that was read, neither one of the first nor the last.
fn random_revision(history: &[VideoOperation], rng: &mut Rng) -> u64 {
    let last = history.iter().filter_map(revision_seen).max().expect("there are reads");
    let seen: Vec<_> =
        history.iter().filter_map(revision_seen).filter(|seen| (3..last).contains(seen)).collect();
    seen[rng.index(seen.len())]
}

/// From some revision on, every output has a revision that is one too high.
fn with_double_apply(history: &[VideoOperation], rng: &mut Rng) -> Vec<VideoOperation> {
    shift_revisions(history, random_revision(history, rng), 1)
}

/// From some revision on, every output has a revision that is one too low.
fn with_lost_change(history: &[VideoOperation], rng: &mut Rng) -> Vec<VideoOperation> {
    shift_revisions(history, random_revision(history, rng), -1)
}

fn shift_revisions(history: &[VideoOperation], from: u64, by: i64) -> Vec<VideoOperation> {
    let mut history = history.to_vec();
    for operation in &mut history {
        if let Some(Output::Seen(VideoState { revision, .. }) | Output::Done(Some(revision))) =
            &mut operation.output
            && *revision >= from
        {
            *revision = revision.checked_add_signed(by).expect("revisions stay positive");
        }
    }
    history
}

#[test]
fn a_violation_names_the_operations_without_an_order() {
    let operation = |client, input, output, called, returned| Operation {
        client,
        input,
        output,
        called,
        returned,
    };
    let seen = |number, revision| Some(Output::Seen(state(false, number, revision)));
    let mut history = vec![
        operation(0, Input::Rename(title(1)), Some(Output::Done(Some(2))), 0, 10),
        operation(1, Input::Read, seen(1, 2), 12, 15),
        operation(2, Input::Rename(title(2)), Some(Output::Done(None)), 20, 30),
        operation(1, Input::Read, seen(2, 3), 21, 28),
        operation(0, Input::Read, seen(1, 2), 31, 40),
        operation(3, Input::Read, seen(2, 3), 50, 60),
    ];

    let violation = check::<VideoModel>(&state(false, 0, 1), &history).expect_err("a stale read");
    assert_eq!(violation.operations, [history[3].clone(), history[4].clone()], "{violation}");

    // a rename whose answer was lost explains both reads
    history[4].output = seen(9, 4);
    history[5].output = seen(9, 4);
    assert!(check::<VideoModel>(&state(false, 0, 1), &history).is_err());
    history.push(operation(4, Input::Rename(title(9)), None, 5, 6));
    assert!(check::<VideoModel>(&state(false, 0, 1), &history).is_ok());
}
