//! Lets the next files of a batch be sent, and their tracks be made, while the cluster processes an earlier one.
//!
//! The library still gets the files in their order, since a file is handed in only once all before it have ended. A short
//! file is sent right after the one before it. A long one waits until that one has been accepted as a video, so that a
//! spool holds at most two long files.

use tokio::sync::watch;

/// How many files of a batch are under way at a time.
pub const FILES_IN_FLIGHT: usize = 4;
const SHORT_FILE_BYTES_MAX: u64 = 256 << 20;

/// The state of the file before this one in its batch.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum PreviousFile {
    Running,
    /// It has ended, or there is none.
    Ended,
    /// It has failed, and the batch stops there.
    Stopped,
}

/// What an upload tells the one after it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Progress {
    Begun,
    Sent,
    Accepted,
    /// The upload has failed, and the batch stops there.
    Stopped,
}

/// The place of one upload among those of its command. It ends when it is dropped.
#[derive(Debug)]
pub struct BatchSlot {
    /// Whether it is the only file of its command.
    pub is_alone: bool,
    progress: watch::Sender<Progress>,
    previous: Option<watch::Receiver<Progress>>,
}

impl BatchSlot {
    /// The slot of an upload that waits for no other.
    pub fn first(is_alone: bool) -> Self {
        Self { is_alone, progress: watch::Sender::new(Progress::Begun), previous: None }
    }

    /// The slot that follows this one.
    pub fn next(&self) -> Self {
        Self { previous: Some(self.progress.subscribe()), ..Self::first(false) }
    }

    /// The node has all bytes of the file.
    pub(crate) fn mark_sent(&self) {
        self.progress.send_replace(Progress::Sent);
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

    pub(crate) fn previous_file(&self) -> PreviousFile {
        // This is read first, since an upload that has ended cannot stop the batch any more.
        let is_running =
            self.previous.as_ref().is_some_and(|previous| previous.has_changed().is_ok());
        if self.is_cancelled() {
            PreviousFile::Stopped
        } else if is_running {
            PreviousFile::Running
        } else {
            PreviousFile::Ended
        }
    }

    /// Waits until a file of this length may be sent.
    pub async fn until_may_send(&self, bytes: Option<u64>) {
        let needed = if is_short(bytes) { Progress::Sent } else { Progress::Accepted };
        self.wait_for_previous(|progress| *progress >= needed).await;
    }

    pub async fn until_previous_has_ended(&self) {
        self.wait_for_previous(|_| false).await;
    }

    async fn wait_for_previous(&self, is_reached: impl FnMut(&Progress) -> bool) {
        if let Some(mut previous) = self.previous.clone() {
            // An error means that it has ended.
            let _ = previous.wait_for(is_reached).await;
        }
    }
}

/// A file of unknown length counts as long.
pub fn is_short(bytes: Option<u64>) -> bool {
    bytes.is_some_and(|bytes| bytes <= SHORT_FILE_BYTES_MAX)
}

#[cfg(test)]
mod tests {
    use futures::FutureExt;

    use super::*;

    /// Whether an upload may be sent, and whether it may be handed in.
    fn may(slot: &BatchSlot) -> [bool; 2] {
        [
            slot.until_may_send(None).now_or_never().is_some(),
            slot.until_previous_has_ended().now_or_never().is_some(),
        ]
    }

    #[test]
    fn only_a_short_file_is_sent_before_the_one_before_it_is_accepted() {
        let first = BatchSlot::first(false);
        let second = first.next();
        assert!(second.until_may_send(Some(1)).now_or_never().is_none());

        first.mark_sent();
        assert!(second.until_may_send(Some(SHORT_FILE_BYTES_MAX)).now_or_never().is_some());
        assert!(second.until_may_send(Some(SHORT_FILE_BYTES_MAX + 1)).now_or_never().is_none());
    }

    #[test]
    fn a_file_is_sent_while_the_one_before_is_processed_and_handed_in_after_it() {
        let first = BatchSlot::first(false);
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
