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
use vs_core::{id::NodeId, token::redact};
use vsd_core::{
    access::audit::RefusalQueue,
    meta::{
        AccessCommand,
        table::{AuditEntry, AuditFacts, audit::AUDIT_BATCH_MAX},
    },
};

use crate::{
    raft::{
        peers::lock,
        propose::{CommandOrigin, Proposals},
        state::StateStore,
    },
    system::wall_ms,
};

const INTERVAL: Duration = Duration::from_secs(1);
const CHANGES_WAITING_MAX: usize = 10_000;
const SUBJECT_BYTES_MAX: usize = 300;

#[derive(Debug, Default)]
pub(crate) struct AuditLog {
    changes: Mutex<Vec<(AuditEntry, oneshot::Sender<()>)>>,
    refusals: Mutex<RefusalQueue>,
    has_changes: Notify,
}

impl AuditLog {
    /// What is returned resolves once a change is in the log, and at once for a refusal.
    pub(crate) fn record(&self, mut facts: AuditFacts) -> oneshot::Receiver<()> {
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
            tracing::warn!(facts = ?entry.facts, "the audit log takes no more entries now");
        }
        written
    }

    pub(super) async fn run(
        self: Arc<Self>,
        node: NodeId,
        proposals: Proposals,
        state: StateStore,
    ) {
        let began = Instant::now();
        loop {
            let _ = timeout(INTERVAL, self.has_changes.notified()).await;
            let (mut entries, _waiters): (Vec<_>, Vec<_>) = lock(&self.changes).drain(..).unzip();
            entries.extend(std::iter::from_fn(|| lock(&self.refusals).pop(began.elapsed())));
            entries.iter_mut().for_each(|entry| entry.node = node);
            if matches!(state.read().view().security(), Ok(None)) {
                continue;
            }
            let is_due = entries.is_empty()
                && state.read().view().expired_audit(wall_ms()).is_ok_and(|old| !old.is_empty());
            for batch in entries.chunks(AUDIT_BATCH_MAX).chain(is_due.then_some(&[][..])) {
                while proposals
                    .propose(
                        CommandOrigin::Node,
                        AccessCommand::Audit { entries: batch.to_vec() }.into(),
                    )
                    .await
                    .is_err()
                {
                    sleep(INTERVAL).await;
                }
            }
        }
    }
}
