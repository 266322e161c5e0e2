//! Runs the case of a seed, and shrinks it if it fails.

use std::{
    cell::{Cell, RefCell},
    fmt::Write as _,
    panic,
    sync::Once,
};

use proptest::{
    prelude::*,
    test_runner::{RngAlgorithm, TestError, TestRng, TestRunner},
};

use super::{
    case::{Case, case},
    state::{Coverage, Model},
};

/// The most attempts to find a smaller failing case.
const SHRINK_STEPS: u32 = 5_000;

/// A failed case after shrinking.
#[derive(Debug)]
pub struct ModelFailure {
    pub why: String,
    pub steps: String,
}

thread_local! {
    /// Panics of this thread are caught and reported elsewhere.
    static QUIET: Cell<bool> = const { Cell::new(false) };
}

/// Runs `f` without printing its panics.
fn without_panic_output<T>(f: impl FnOnce() -> T) -> T {
    static HOOK: Once = Once::new();
    HOOK.call_once(|| {
        let default_hook = panic::take_hook();
        panic::set_hook(Box::new(move |info| {
            if !QUIET.get() {
                default_hook(info);
            }
        }));
    });
    QUIET.set(true);
    let done = f();
    QUIET.set(false);
    done
}

/// Runs the case of a seed.
///
/// # Errors
/// When an invariant is violated.
pub fn run(seed: u64, shrink: bool) -> Result<Coverage, Box<ModelFailure>> {
    let mut bytes = [0; 32];
    bytes[..8].copy_from_slice(&seed.to_le_bytes());
    let config = ProptestConfig {
        failure_persistence: None,
        max_shrink_iters: if shrink { SHRINK_STEPS } else { 0 },
        ..ProptestConfig::default()
    };
    let mut runner =
        TestRunner::new_with_rng(config, TestRng::from_seed(RngAlgorithm::ChaCha, &bytes));
    let tree = case().new_tree(&mut runner).expect("every case can be made");

    let seen = RefCell::new(Coverage::default());
    let at = RefCell::new(String::new());
    let ran = without_panic_output(|| {
        runner.run_one(tree, |case| {
            let steps = case.steps.clone();
            let mut model = Model::new(case);
            for (nth, step) in steps.iter().enumerate() {
                at.replace(format!("in step {nth}"));
                model.apply(step);
            }
            model.finish(&at);
            *seen.borrow_mut() = model.seen;
            Ok(())
        })
    });

    match ran {
        Ok(_) => Ok(seen.into_inner()),
        Err(TestError::Fail(why, case)) => Err(Box::new(ModelFailure {
            why: format!("{why}, {}", at.borrow()),
            steps: describe(&case),
        })),
        Err(TestError::Abort(why)) => {
            Err(Box::new(ModelFailure { why: why.to_string(), steps: String::new() }))
        }
    }
}

fn describe(case: &Case) -> String {
    let Case { total_bytes, full_percent, reserve_blocks, can_allocate, steps } = case;
    let mut text = format!(
        "total_bytes: {total_bytes:?}, full_percent: {full_percent}, reserve_blocks: \
         {reserve_blocks}, can_allocate: {can_allocate}\n"
    );
    for step in steps {
        writeln!(text, "  {step:?}").expect("writing to a string");
    }
    text
}
