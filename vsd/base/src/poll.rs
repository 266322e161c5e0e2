//! The pause of a background task that looks for work again and again.
//!
//! A node has dozens of such tasks, and most of their cost is that of waking a thread with cold
//! caches. So those that use this module count their intervals from the same moment, and wake
//! together.

use std::{sync::LazyLock, time::Duration};

use tokio::time::{Instant, sleep};

/// The usual interval. Tasks wake together only if theirs is a multiple of it.
pub const BEAT: Duration = Duration::from_millis(250);

static ORIGIN: LazyLock<Instant> = LazyLock::new(Instant::now);

/// Sleeps for at most `interval`, until its next multiple.
pub async fn next_poll(interval: Duration) {
    sleep(until_next_multiple(ORIGIN.elapsed(), interval)).await;
}

fn until_next_multiple(elapsed: Duration, interval: Duration) -> Duration {
    interval - Duration::from_nanos_u128(elapsed.as_nanos() % interval.as_nanos())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn tasks_wake_at_the_same_moment_however_long_their_work_took() {
        let wakes_at_ms = |now_ms, interval| {
            let now = Duration::from_millis(now_ms);
            (now + until_next_multiple(now, interval)).as_millis()
        };

        assert_eq!([251, 400, 499].map(|now_ms| wakes_at_ms(now_ms, BEAT)), [500; 3]);
        assert_eq!(wakes_at_ms(3, 2 * BEAT), 500);
        assert_eq!(wakes_at_ms(500, BEAT), 750, "a task that is quick does not spin");
    }
}
