//! Group commit. openraft syncs its log for each entry, so commands that arrive during a commit
//! share the next entry.
//!
//! Invariants:
//! - A command is answered only when its own entry is applied.
//! - The time for which the leader was idle enters the log before the next command.

use std::time::Duration;

use openraft::error::{ClientWriteError, RaftError};
use tokio::{
    sync::{OwnedSemaphorePermit, mpsc, oneshot},
    time::timeout,
};
use vsd_base::system::wall_ms;
use vsd_core_state::{
    meta::{Command, CommandEntry, table::Response},
    raft::timekeeper::is_upkeep,
};

use super::{
    clock::LeaderClock,
    gather::gather,
    types::{MetaError, Raft},
};

/// Longest batch, unless it is one command: heartbeats wait behind it.
const BATCH_BYTES_MAX: usize = 64 << 10;
/// How long the next entry waits for a slow commit, or for one that never ends.
const COMMIT_WAIT: Duration = Duration::from_millis(20);

/// The response to a proposal. It is `None` if this node is no longer the leader: the entry may be
/// in the log, and another leader may commit it.
pub(super) type Outcome = Result<Option<Response>, MetaError>;

/// A command that waits to be written to the log.
pub(super) struct Proposal {
    pub(super) entry: CommandEntry,
    pub(super) bytes: usize,
    pub(super) reply: oneshot::Sender<Outcome>,
    /// Counts the proposal as in flight until its entry has an outcome, even if the caller has stopped waiting.
    pub(super) permit: OwnedSemaphorePermit,
}

impl Proposal {
    /// The state store acts on the entries of marks and upgrades, and batches do not nest.
    fn needs_own_entry(&self) -> bool {
        let command = &self.entry.command;
        command.is_upgrade() || matches!(command, Command::Mark | Command::Batch { .. })
    }
}

/// Writes the queued proposals to the log, until the last sender is dropped. The permits bound the
/// queue.
pub(super) async fn write_batches(
    raft: Raft,
    clock: LeaderClock,
    mut queue: mpsc::UnboundedReceiver<Proposal>,
) {
    let mut waiting = Vec::new();
    while let callers @ 1.. = queue.recv_many(&mut waiting, usize::MAX).await {
        if !waiting.iter().all(|proposal| is_upkeep(&proposal.entry.command)) {
            write_idle_time(&raft, &clock).await;
        }

        let mut proposals = waiting.drain(..).peekable();
        let mut last_commit = None;
        while let Some(first) = proposals.next() {
            let mut room = if first.needs_own_entry() {
                0
            } else {
                BATCH_BYTES_MAX.saturating_sub(first.bytes)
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

        // Let the next batch fill while this one commits. The callers get the outcome from
        // `commit`, so it is not needed here.
        if let Some(commit) = last_commit {
            let _ = timeout(COMMIT_WAIT, commit).await;
            gather(callers, || queue.len()).await;
        }
    }
}

/// Hands Raft the tick that has to precede a command, without waiting for its commit.
async fn write_idle_time(raft: &Raft, clock: &LeaderClock) {
    // If the state cannot be read or Raft has stopped, the command fails for the same reason.
    if let Ok(Some(command)) = clock.tick_before_command() {
        let entry = CommandEntry { wall_ms: wall_ms(), client: None, command };
        drop(raft.client_write_ff(entry).await);
    }
}

/// Writes a batch, which must not be empty, as one log entry and answers its callers.
async fn commit(raft: Raft, batch: Vec<Proposal>) {
    let (mut entries, callers): (Vec<CommandEntry>, Vec<_>) =
        batch.into_iter().map(|one| (one.entry, (one.reply, one.permit))).unzip();
    let is_shared = entries.len() > 1;
    let entry = if is_shared {
        let wall_ms = entries[0].wall_ms;
        CommandEntry { wall_ms, client: None, command: Command::Batch { entries } }
    } else {
        entries.remove(0)
    };

    let outcome = match raft.client_write(entry).await {
        Ok(written) => Ok(Some(written.data)),
        Err(RaftError::APIError(ClientWriteError::ForwardToLeader(_))) => Ok(None),
        Err(error) => Err(MetaError::stopped(error)),
    };

    let outcomes = match outcome {
        Ok(Some(Response::Batch(responses))) if is_shared => {
            responses.into_iter().map(Some).map(Ok).collect()
        }
        outcome => vec![outcome; callers.len()],
    };
    for ((reply, permit), outcome) in callers.into_iter().zip(outcomes) {
        drop(permit);
        // a caller that has gone needs no response
        let _ = reply.send(outcome);
    }
}
