//! Lets the next file of a batch be sent while the cluster processes the one before it.
//!
//! The library still gets the files in their order. A file is sent only once the one before it has
//! been accepted as a video, and it is handed in only once that one has ended.

use tokio::sync::watch;

/// What an upload tells the one after it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Progress {
    Begun,
    Accepted,
    /// The upload has failed, and the batch stops there.
    Stopped,
}

/// The place of one upload among those of its command. It ends when it is dropped.
#[derive(Debug)]
pub struct Turn {
    /// Whether it is the only file of its command.
    pub is_alone: bool,
    progress: watch::Sender<Progress>,
    previous: Option<watch::Receiver<Progress>>,
}

impl Turn {
    /// The turn of an upload that waits for no other.
    pub fn first(is_alone: bool) -> Self {
        Self { is_alone, progress: watch::Sender::new(Progress::Begun), previous: None }
    }

    /// The turn that follows this one.
    pub fn next(&self) -> Self {
        Self { previous: Some(self.progress.subscribe()), ..Self::first(false) }
    }

    /// The cluster has probed the file, and makes its tracks.
    pub(crate) fn mark_accepted(&self) {
        self.progress.send_replace(Progress::Accepted);
    }

    /// The next file must not be handed in, even if it has been sent.
    pub fn cancel_next(&self) {
        self.progress.send_replace(Progress::Stopped);
    }

    pub fn is_cancelled(&self) -> bool {
        self.previous.as_ref().is_some_and(|previous| *previous.borrow() == Progress::Stopped)
    }

    pub(crate) fn is_previous_running(&self) -> bool {
        self.previous.as_ref().is_some_and(|previous| previous.has_changed().is_ok())
    }

    pub async fn until_previous_is_accepted(&self) {
        self.wait_for_previous(|progress| *progress == Progress::Accepted).await;
    }

    pub(crate) async fn until_previous_has_ended(&self) {
        self.wait_for_previous(|_| false).await;
    }

    async fn wait_for_previous(&self, is_reached: impl FnMut(&Progress) -> bool) {
        if let Some(mut previous) = self.previous.clone() {
            // An error means that it has ended.
            let _ = previous.wait_for(is_reached).await;
        }
    }
}

#[cfg(test)]
mod tests {
    use futures::FutureExt;

    use super::*;

    /// Whether an upload may be sent, and whether it may be handed in.
    fn may(turn: &Turn) -> [bool; 2] {
        [
            turn.until_previous_is_accepted().now_or_never().is_some(),
            turn.until_previous_has_ended().now_or_never().is_some(),
        ]
    }

    #[test]
    fn a_file_is_sent_while_the_one_before_is_processed_and_handed_in_after_it() {
        let first = Turn::first(false);
        let second = first.next();
        let third = second.next();
        assert_eq!([may(&first), may(&second)], [[true, true], [false, false]]);

        first.mark_accepted();
        assert_eq!([may(&second), may(&third)], [[true, false], [false, false]]);

        drop(first);
        assert_eq!(may(&second), [true, true]);

        drop(second);
        assert_eq!(may(&third), [true, true], "a file that is rejected holds nobody up");
    }
}
