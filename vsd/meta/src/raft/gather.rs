//! Waits briefly between two rounds of Raft under load, so that more callers share the next round.
//! A round costs as much as ten calls.

use std::time::Duration;

/// After a round for fewer callers the next one begins at once.
const BUSY_ROUND_CALLERS: usize = 8;
const STEP: Duration = Duration::from_millis(1);
const STEPS_MAX: u32 = 4;

/// Waits until as many new callers are `waiting` as the last round has `answered`, or until no more
/// arrive.
pub(super) async fn gather(answered: usize, waiting: impl Fn() -> usize) {
    if answered < BUSY_ROUND_CALLERS {
        return;
    }

    let mut seen = waiting();
    let expected = seen + answered;
    for step in 0..STEPS_MAX {
        tokio::time::sleep(STEP).await;
        let before = seen;
        seen = waiting();
        // the first step may end before any response has reached its caller
        if seen >= expected || (seen == before && step > 0) {
            return;
        }
    }
}

#[cfg(test)]
mod tests {
    use std::cell::Cell;

    use super::*;

    #[tokio::test]
    async fn only_a_busy_node_waits_and_only_while_callers_come() {
        for (answered, coming, steps) in
            [(7, 1, 0), (64, 64, 1), (64, 32, 2), (64, 0, 2), (64, 1, STEPS_MAX as usize)]
        {
            let looks = Cell::new(0);
            gather(answered, || coming * looks.replace(looks.get() + 1)).await;
            assert_eq!(
                looks.get().saturating_sub(1),
                steps,
                "{answered} answered, {coming} a step"
            );
        }
    }
}
