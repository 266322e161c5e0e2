//! Group commit. openraft syncs its log for each entry, so commands that arrive during a commit share the next entry.
//!
//! Invariant: a command is answered only when its own entry is applied.

use std::time::Duration;

use openraft::error::{ClientWriteError, RaftError};
use tokio::{
    sync::{OwnedSemaphorePermit, mpsc, oneshot},
    time::timeout,
};
use vsd_core::meta::{Command, CommandEntry, table::Response};

use super::{
    gather::gather,
    state::StateStore,
    types::{MetaError, Raft},
};

/// Longest batch, unless it is one command: heartbeats wait behind it.
const BATCH_BYTES_MAX: usize = 64 << 10;
/// How long the next entry waits for a slow commit, or for one that never ends.
const COMMIT_WAIT: Duration = Duration::from_millis(20);

/// `None` if this node has lost the lead: the entry may be in the log, and another leader may commit it.
pub(super) type Outcome = Result<Option<Response>, MetaError>;

pub(super) struct Proposal {
    pub(super) entry: CommandEntry,
    pub(super) bytes: usize,
    pub(super) reply: oneshot::Sender<Outcome>,
    /// It counts as in flight until its entry ends, also when its caller has stopped waiting.
    pub(super) permit: OwnedSemaphorePermit,
}

impl Proposal {
    /// The state store acts on the entries of these.
    fn needs_own_entry(&self) -> bool {
        matches!(self.entry.command, Command::Mark | Command::Upgrade { .. })
    }
}

/// Runs until the last sender is dropped. The permits bound the queue.
pub(super) async fn write_batches(
    raft: Raft,
    state: StateStore,
    mut queue: mpsc::UnboundedReceiver<Proposal>,
) {
    let (mut waiting, mut has_batches) = (Vec::new(), false);
    while let callers @ 1.. = queue.recv_many(&mut waiting, usize::MAX).await {
        has_batches =
            has_batches || state.read().view().upgrade().is_ok_and(|upgrade| upgrade.has_batches());
        let (mut proposals, mut last_commit) = (waiting.drain(..).peekable(), None);
        while let Some(first) = proposals.next() {
            let mut room = if has_batches && !first.needs_own_entry() {
                BATCH_BYTES_MAX.saturating_sub(first.bytes)
            } else {
                0
            };
            let mut batch = vec![first];
            while let Some(next) =
                proposals.next_if(|next| next.bytes <= room && !next.needs_own_entry())
            {
                room -= next.bytes;
                batch.push(next);
            }
            last_commit = Some(tokio::spawn(commit(raft.clone(), batch)));
        }
        if let Some(commit) = last_commit.filter(|_| has_batches) {
            let _ = timeout(COMMIT_WAIT, commit).await;
            gather(callers, || queue.len()).await;
        }
    }
}

async fn commit(raft: Raft, batch: Vec<Proposal>) {
    let (mut entries, callers): (Vec<_>, Vec<_>) =
        batch.into_iter().map(|one| (one.entry, (one.reply, one.permit))).unzip();
    let entry = match entries[..] {
        [CommandEntry { wall_ms, .. }, _, ..] => {
            CommandEntry { wall_ms, client: None, command: Command::Batch { entries } }
        }
        _ => entries.remove(0),
    };
    let outcome = match raft.client_write(entry).await {
        Ok(written) => Ok(Some(written.data)),
        Err(RaftError::APIError(ClientWriteError::ForwardToLeader(_))) => Ok(None),
        Err(error) => Err(MetaError::stopped(error)),
    };
    let outcomes = match outcome {
        Ok(Some(Response::Batch(responses))) => responses.into_iter().map(Some).map(Ok).collect(),
        outcome => vec![outcome; callers.len()],
    };
    for ((reply, permit), outcome) in callers.into_iter().zip(outcomes) {
        drop(permit);
        // a caller that has gone needs no answer
        let _ = reply.send(outcome);
    }
}
