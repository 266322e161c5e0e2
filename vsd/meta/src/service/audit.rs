//! Writes this node's entries of the audit log. They wait in memory while there is no quorum.

use std::{
    sync::{Arc, Mutex},
    time::{Duration, Instant},
};

use tokio::{
    sync::{Notify, oneshot},
    time::{sleep, timeout},
};
use uuid::Uuid;
use vs_core::{id::NodeId, sync::lock, token::redact};
use vsd_base::{call::CommandOrigin, system::wall_ms};
use vsd_core_state::{
    access::audit::RefusalQueue,
    meta::{
        AccessCommand,
        table::{AuditEntry, AuditFacts, audit::AUDIT_BATCH_MAX},
    },
};

use crate::raft::{propose::Proposals, state::StateStore};

const INTERVAL: Duration = Duration::from_secs(1);
/// The log warns once a batch has failed this often. A single failure is normal when leaders
/// change.
const FAILURES_BEFORE_WARNING: u64 = 5;
const CHANGES_WAITING_MAX: usize = 10_000;
const SUBJECT_BYTES_MAX: usize = 300;

/// The audit entries that wait to be proposed.
#[derive(Debug, Default)]
pub struct AuditLog {
    changes: Mutex<Vec<(AuditEntry, oneshot::Sender<()>)>>,
    refusals: Mutex<RefusalQueue>,
    has_changes: Notify,
}

impl AuditLog {
    /// Queues an entry. The receiver resolves once a change is in the log, and at once for a
    /// refusal.
    pub fn record(&self, mut facts: AuditFacts) -> oneshot::Receiver<()> {
        facts.subject = redact(&facts.subject);
        facts.subject.truncate(facts.subject.floor_char_boundary(SUBJECT_BYTES_MAX));
        let entry = AuditEntry {
            id: Uuid::new_v4(),
            wall_ms: wall_ms(),
            node: NodeId::default(),
            facts,
            count: 1,
        };

        let (waiter, written) = oneshot::channel();
        if entry.facts.is_refusal {
            lock(&self.refusals).push(entry);
        } else if lock(&self.changes).len() < CHANGES_WAITING_MAX {
            lock(&self.changes).push((entry, waiter));
            self.has_changes.notify_one();
        } else {
            tracing::warn!(facts = ?entry.facts, "the audit log cannot accept more entries right now");
        }
        written
    }

    /// Proposes the queued entries, for ever.
    pub(super) async fn run(
        self: Arc<Self>,
        node: NodeId,
        proposals: Proposals,
        state: StateStore,
    ) {
        let began = Instant::now();
        loop {
            // Refusals and expired entries wake nobody, so a timeout is normal here.
            let _ = timeout(INTERVAL, self.has_changes.notified()).await;

            // The waiters are woken by being dropped, at the end of this round.
            let (mut entries, _waiters): (Vec<_>, Vec<_>) = lock(&self.changes).drain(..).unzip();
            entries.extend(std::iter::from_fn(|| lock(&self.refusals).pop(began.elapsed())));
            for entry in &mut entries {
                entry.node = node;
            }

            if matches!(state.read().view().security(), Ok(None)) {
                continue;
            }

            // If there is nothing to write but old entries have expired, an empty batch removes
            // them.
            let is_due = entries.is_empty()
                && state.read().view().expired_audit(wall_ms()).is_ok_and(|old| !old.is_empty());
            for batch in entries.chunks(AUDIT_BATCH_MAX).chain(is_due.then_some(&[][..])) {
                write_batch(&proposals, batch).await;
            }
        }
    }
}

/// Proposes a batch until the metadata log answers. A rejected batch is not proposed again.
async fn write_batch(proposals: &Proposals, batch: &[AuditEntry]) {
    let entries = batch.len();
    let mut failures = 0;
    let response = loop {
        let command = AccessCommand::Audit { entries: batch.to_vec() };
        match proposals.propose(CommandOrigin::Node, command.into()).await {
            Ok(response) => break response,
            Err(error) => {
                failures += 1;
                if failures == FAILURES_BEFORE_WARNING {
                    tracing::warn!(%error, entries, "cannot write to the audit log; will retry");
                }
            }
        }
        sleep(INTERVAL).await;
    };

    match response.into_result() {
        Ok(_) => {}
        // Nothing is lost, and the next round tries again.
        Err(rejection) if batch.is_empty() => {
            tracing::debug!(%rejection, "expired audit entries not removed");
        }
        Err(rejection) => {
            tracing::error!(%rejection, entries, "audit entries were rejected and are lost");
        }
    }
}
