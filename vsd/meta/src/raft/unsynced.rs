//! The entries that are in the log, but not durable yet.
//!
//! openraft applies whatever a quorum has synced, even if this node has not. After a power cut the state would then be
//! ahead of the log, which looks exactly like a log that has lost acknowledged entries. So the state waits here first.

use std::{collections::VecDeque, io};

use tokio::sync::watch;

/// The appends that wait for a sync. Clones share their state.
#[derive(Clone, Default)]
pub(crate) struct UnsyncedAppends(watch::Sender<Appends>);

#[derive(Default)]
struct Appends {
    /// The index of the first entry of each append, the oldest append first.
    first_indexes: VecDeque<u64>,
    has_failed: bool,
}

impl UnsyncedAppends {
    /// Records an append, before its sync is requested.
    pub(super) fn begin(&self, first_index: u64) {
        self.0.send_modify(|appends| appends.first_indexes.push_back(first_index));
    }

    /// Records the sync of the oldest append.
    pub(super) fn finish(&self, result: &io::Result<()>) {
        self.0.send_modify(|appends| {
            appends.first_indexes.pop_front();
            appends.has_failed |= result.is_err();
        });
    }

    /// Returns once all entries up to this index are durable in the log.
    pub(super) async fn wait_until_synced(&self, index: u64) -> io::Result<()> {
        let is_synced =
            |appends: &Appends| appends.first_indexes.iter().all(|first| *first > index);

        let mut changes = self.0.subscribe();
        let appends = changes.wait_for(|appends| appends.has_failed || is_synced(appends)).await;
        if appends.map_err(io::Error::other)?.has_failed {
            return Err(io::Error::other("the log could not be synced"));
        }
        Ok(())
    }
}
