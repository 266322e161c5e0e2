//! Group commit. Commands that arrive during a commit share the next entry, and so its sync.
//!
//! Invariants:
//! - A command is answered only when its own entry is applied.
//! - The time for which the leader was idle enters the log before the next command.

use std::time::Duration;

use futures::{StreamExt, stream::BoxStream};
use openraft::{
    errors::{ClientWriteError, Fatal},
    raft::{WriteOption, WriteResult},
};
use tokio::{
    sync::{OwnedSemaphorePermit, mpsc, oneshot},
    time::timeout,
};
use vs_core::id::NodeId;
use vsd_base::supervisor::{TaskEnd, idle};
use vsd_base::system::wall_ms;
use vsd_core_state::{
    meta::{Command, CommandEntry, table::Response},
    raft::timekeeper::is_upkeep,
};

use super::{
    clock::LeaderClock,
    gather::gather,
    state::Raft,
    types::{MetaError, TypeConfig},
};

/// Longest batch, unless it is one command: heartbeats wait behind it.
const BATCH_BYTES_MAX: usize = 64 << 10;
/// How long the next entry waits for a slow commit, or for one that never ends.
const COMMIT_WAIT: Duration = Duration::from_millis(20);

type RaftResult = Result<WriteResult<TypeConfig>, Fatal<TypeConfig>>;

/// What became of a proposal.
#[derive(Clone)]
pub(super) enum Outcome {
    Applied(Response),
    /// This node was deposed with the entry in its log. Another leader may still commit it.
    Unknown,
    Failed(MetaError),
}

/// Somebody who waits for the outcome of a command.
pub(super) struct Caller {
    pub(super) reply: oneshot::Sender<Outcome>,
    /// Counts the proposal as in flight until its entry has an outcome, even if the caller has stopped waiting.
    pub(super) permit: OwnedSemaphorePermit,
}

/// An entry of the log, and the caller of each command in it.
struct Batch {
    entry: CommandEntry,
    callers: Vec<Caller>,
}

/// A command that waits to be written to the log.
pub(super) struct Proposal {
    pub(super) entry: CommandEntry,
    pub(super) bytes: usize,
    pub(super) caller: Caller,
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
) -> TaskEnd {
    let mut waiting = Vec::new();
    while let callers @ 1.. = idle(queue.recv_many(&mut waiting, usize::MAX)).await {
        let is_all_upkeep = waiting.iter().all(|proposal| is_upkeep(&proposal.entry.command));
        let tick = if is_all_upkeep { None } else { idle_time_batch(&clock) };
        let batches = tick.into_iter().chain(into_batches(waiting.drain(..)));
        let (entries, groups): (Vec<_>, Vec<_>) =
            batches.map(|batch| (batch.entry, batch.callers)).unzip();

        // Raft accepts all entries of one call or none, so no command overtakes the tick.
        let results = match raft.client_write_many(entries, WriteOption::default()).await {
            Ok(results) => results,
            Err(fatal) => futures::stream::repeat_with(move || Err(fatal.clone())).boxed(),
        };
        let commit = tokio::spawn(answer_in_order(results, groups));

        // Let the next batch fill while these commit. The callers get the outcome from
        // `answer_in_order`, so it is not needed here.
        let _ = timeout(COMMIT_WAIT, commit).await;
        gather(callers, || queue.len()).await;
    }
    TaskEnd::Finished
}

/// Returns the tick that has to precede a command. Nobody waits for its outcome.
fn idle_time_batch(clock: &LeaderClock) -> Option<Batch> {
    // If the state cannot be read, the command fails for the same reason.
    let command = clock.tick_before_command().ok()??;
    let entry = CommandEntry { wall_ms: wall_ms(), client: None, command };
    Some(Batch { entry, callers: Vec::new() })
}

/// Puts proposals into as few entries as their order allows.
fn into_batches(proposals: impl Iterator<Item = Proposal>) -> Vec<Batch> {
    let mut proposals = proposals.peekable();
    let mut batches = Vec::new();
    while let Some(first) = proposals.next() {
        let mut room =
            if first.needs_own_entry() { 0 } else { BATCH_BYTES_MAX.saturating_sub(first.bytes) };
        let mut sharing = vec![first];
        while let Some(next) =
            proposals.next_if(|next| next.bytes <= room && !next.needs_own_entry())
        {
            room -= next.bytes;
            sharing.push(next);
        }
        batches.push(join(sharing));
    }
    batches
}

/// Makes one entry of proposals, of which there must be at least one.
fn join(proposals: Vec<Proposal>) -> Batch {
    let (mut entries, callers): (Vec<CommandEntry>, Vec<_>) =
        proposals.into_iter().map(|one| (one.entry, one.caller)).unzip();
    if entries.len() == 1 {
        return Batch { entry: entries.remove(0), callers };
    }

    let wall_ms = entries[0].wall_ms;
    let entry = CommandEntry { wall_ms, client: None, command: Command::Batch { entries } };
    Batch { entry, callers }
}

/// Answers the callers of each entry as its result arrives.
async fn answer_in_order(mut results: BoxStream<'static, RaftResult>, groups: Vec<Vec<Caller>>) {
    for callers in groups {
        let result = results.next().await.unwrap_or(Err(Fatal::Stopped));
        let outcomes = match outcome_of(result) {
            Outcome::Applied(Response::Batch(responses)) if callers.len() > 1 => {
                responses.into_iter().map(Outcome::Applied).collect()
            }
            outcome => vec![outcome; callers.len()],
        };

        for (Caller { reply, permit }, outcome) in callers.into_iter().zip(outcomes) {
            drop(permit);
            // a caller that has gone needs no response
            let _ = reply.send(outcome);
        }
    }
}

fn outcome_of(result: RaftResult) -> Outcome {
    match result {
        Ok(Ok(written)) => Outcome::Applied(written.response),
        // The entry was refused before it entered the log, so it may be proposed again.
        Ok(Err(ClientWriteError::ForwardToLeader(to))) => {
            Outcome::Failed(MetaError::NotLeader { leader: to.leader_id.map(NodeId) })
        }
        Ok(Err(ClientWriteError::LogEntryDiscarded(_))) => Outcome::Unknown,
        Ok(Err(error)) => Outcome::Failed(MetaError::stopped(error)),
        Err(fatal) => Outcome::Failed(MetaError::stopped(fatal)),
    }
}
