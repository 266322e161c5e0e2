//! How long a transfer retries without progress.

use std::time::Duration;

use tracing::info;
use vs_core::{
    backoff::Backoff,
    error::{ErrorCode, Failure},
    unit::duration_in_words,
};

const GIVE_UP_AFTER: Duration = Duration::from_secs(60);
const BACKOFF: Backoff = Backoff { first: Duration::from_millis(200), max: Duration::from_secs(3) };

/// Allows retries with growing pauses. Progress replaces it by a new one.
#[derive(Debug)]
pub(super) struct RetryBudget {
    last_progress: Duration,
    pause: Duration,
}

impl RetryBudget {
    pub(super) fn new(now: Duration) -> Self {
        Self { last_progress: now, pause: BACKOFF.first }
    }

    /// Returns how long to wait before another attempt.
    ///
    /// # Errors
    /// The failure itself if it is permanent, or one that says that there was no progress for too long.
    pub(super) fn next_pause(
        &mut self,
        failure: Failure,
        now: Duration,
    ) -> Result<Duration, Failure> {
        if !failure.code.is_retryable() {
            return Err(failure);
        }

        if now.saturating_sub(self.last_progress) >= GIVE_UP_AFTER {
            let code = match failure.code {
                ErrorCode::NoQuorum => ErrorCode::NoQuorum,
                _ => ErrorCode::Unreachable,
            };
            let what = format!("no progress for {}", duration_in_words(GIVE_UP_AFTER));
            let mut given_up = Failure::new(code, what).because(&failure.what);
            given_up.why.extend(failure.why);
            return Err(given_up);
        }

        info!(code = failure.code.name(), what = failure.what, "trying again");
        let pause = self.pause;
        self.pause = BACKOFF.after(pause);
        Ok(pause)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn gone() -> Failure {
        Failure::new(ErrorCode::Unreachable, "gone")
    }

    #[test]
    fn pauses_grow() {
        let mut budget = RetryBudget::new(Duration::ZERO);
        let first = budget.next_pause(gone(), Duration::ZERO).unwrap();
        let second = budget.next_pause(gone(), first).unwrap();
        assert!(first < second);
    }

    #[test]
    fn a_permanent_failure_is_not_retried() {
        let refused = Failure::new(ErrorCode::MediaRejected, "no video");
        let mut budget = RetryBudget::new(Duration::ZERO);
        assert_eq!(budget.next_pause(refused.clone(), Duration::ZERO), Err(refused));
    }

    #[test]
    fn retries_end_after_a_minute_without_progress() {
        let given_up =
            RetryBudget::new(Duration::ZERO).next_pause(gone(), GIVE_UP_AFTER).unwrap_err();
        assert_eq!(given_up.code, ErrorCode::Unreachable);
        assert_eq!(given_up.why, ["gone"]);
    }
}
