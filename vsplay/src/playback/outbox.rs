//! Calls that playback does not wait for, but that must be sent before the process exits.

use std::{
    io::{self, Write},
    sync::{Arc, Mutex},
    time::Duration,
};

use tokio_util::task::TaskTracker;
use vs_core::{sync::lock, text::sanitize};

/// How long the exit waits for a node that does not answer.
const FLUSH_TIMEOUT: Duration = Duration::from_secs(5);

/// The calls of one run that are under way. Clones share them.
#[derive(Clone, Debug, Default)]
pub(crate) struct Outbox {
    calls: TaskTracker,
    /// Calls that end by a timeout of their own.
    slow_calls: TaskTracker,
    /// Failures that came when their playback had ended, so that no dashboard has shown them.
    unseen_failures: Arc<Mutex<Vec<String>>>,
}

impl Outbox {
    /// Starts a call, and returns at once.
    pub(super) fn send(&self, call: impl Future<Output = ()> + Send + 'static) {
        self.calls.spawn(call);
    }

    /// Starts a call that a healthy node may need long for. The exit waits for its end, so it must have a timeout.
    pub(super) fn send_slow(&self, call: impl Future<Output = ()> + Send + 'static) {
        self.slow_calls.spawn(call);
    }

    /// Keeps a failure for [`Self::flush`] to print.
    pub(super) fn report_at_exit(&self, failure: &str) {
        lock(&self.unseen_failures).push(sanitize(failure));
    }

    /// Waits for the slow calls, and at most [`FLUSH_TIMEOUT`] for the others. Then it prints the failures
    /// that the user has not seen.
    pub(crate) async fn flush(&self) {
        self.calls.close();
        self.slow_calls.close();
        let has_timed_out = tokio::time::timeout(FLUSH_TIMEOUT, self.calls.wait()).await.is_err();
        self.slow_calls.wait().await;

        let mut notes = std::mem::take(&mut *lock(&self.unseen_failures));
        if has_timed_out && notes.is_empty() {
            notes
                .push("the node is not responding, so the view or your message may be lost".into());
        }

        for note in notes {
            // The player may be exiting because its terminal is gone.
            let _ = writeln!(io::stderr(), "note: {note}");
        }
    }
}

#[cfg(test)]
mod tests {
    use tokio::{sync::oneshot, time::sleep};

    use super::*;

    #[tokio::test]
    async fn the_exit_waits_for_a_slow_call_but_not_for_a_frozen_node() {
        let outbox = Outbox::default();
        let (sender, mut saved) = oneshot::channel();
        outbox.send(std::future::pending());
        outbox.send_slow(async move {
            sleep(FLUSH_TIMEOUT + Duration::from_secs(1)).await;
            sender.send(()).expect("the test waits");
        });

        outbox.flush().await;
        assert_eq!(saved.try_recv(), Ok(()));
    }
}
