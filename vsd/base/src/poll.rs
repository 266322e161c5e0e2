//! The pause of a background task that looks for work again and again.
//!
//! A node has dozens of such tasks, and most of their cost is that of waking a thread with cold
//! caches. So those that use this module count their intervals from the same moment, and wake
//! together. On a node that rests they wake even less often: see [`Poller`].

use std::{sync::LazyLock, time::Duration};

use tokio::{
    sync::watch,
    time::{Instant, sleep},
};

use crate::supervisor::idle;

/// The usual interval. Tasks wake together only if theirs is a multiple of it.
pub const BEAT: Duration = Duration::from_millis(250);

/// The interval of all polls while the node rests.
const REST_INTERVAL: Duration = Duration::from_secs(5);

static ORIGIN: LazyLock<Instant> = LazyLock::new(Instant::now);

/// The pauses of the tasks whose work follows from the metadata. Clones share their state.
///
/// A node rests while it is the only one and no command comes. These tasks then look for work only
/// every five seconds. The next command ends that before it is written, so none of them is late.
#[derive(Clone, Debug, Default)]
pub struct Poller {
    is_resting: watch::Sender<bool>,
}

impl Poller {
    pub fn set_resting(&self, is_resting: bool) {
        self.is_resting.send_if_modified(|was| std::mem::replace(was, is_resting) != is_resting);
    }

    pub fn is_resting(&self) -> bool {
        *self.is_resting.borrow()
    }

    /// Returns at once unless the node rests.
    pub async fn wait_while_resting(&self) {
        // This cannot fail, because `self` is a sender.
        drop(idle(self.is_resting.subscribe().wait_for(|is_resting| !is_resting)).await);
    }

    /// [`next_poll`], or longer while the node rests.
    pub async fn next_poll(&self, interval: Duration) {
        if !self.rest().await {
            next_poll(interval).await;
        }
    }

    /// Sleeps for this long. While the node rests, a short wait lasts until the next common poll.
    pub async fn sleep(&self, wait: Duration) {
        if wait > REST_INTERVAL || wait.is_zero() || !self.rest().await {
            idle(sleep(wait)).await;
        }
    }

    /// Waits for the next poll of a resting node. Returns false as soon as it does not rest.
    async fn rest(&self) -> bool {
        self.is_resting()
            && tokio::select! {
                () = next_poll(REST_INTERVAL) => true,
                () = self.wait_while_resting() => false,
            }
    }
}

/// Sleeps for at most `interval`, until its next multiple.
pub async fn next_poll(interval: Duration) {
    sleep(until_next_multiple(ORIGIN.elapsed(), interval)).await;
}

fn until_next_multiple(elapsed: Duration, interval: Duration) -> Duration {
    interval - Duration::from_nanos_u128(elapsed.as_nanos() % interval.as_nanos())
}

#[cfg(test)]
mod tests {
    use futures::FutureExt;

    use super::*;

    #[tokio::test]
    async fn the_end_of_a_rest_wakes_those_who_wait() {
        let poller = Poller::default();
        assert_eq!(poller.rest().now_or_never(), Some(false));

        poller.set_resting(true);
        let mut resting = Box::pin(poller.wait_while_resting());
        assert_eq!((&mut resting).now_or_never(), None);

        poller.set_resting(false);
        assert_eq!(resting.now_or_never(), Some(()));
    }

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
