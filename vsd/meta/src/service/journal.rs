//! What the metadata offers to its journal, and to the witnesses of a rollback.

use std::time::{Duration, Instant};

use openraft::EntryPayload;
use vs_core::{
    codec,
    error::{ErrorCode, Failure},
    id::NodeId,
};
use vs_wire::v1;
use vsd_base::{boxed, config::JournalMode, opaque_debug};
use vsd_core_cluster::journal::{
    format::{FRAME_BYTES_TARGET, JournalEntry},
    position::{Divergence, LogPosition},
    urgency::is_urgent_in,
    writer::JournalSource,
};
use vsd_core_state::meta::{KvStore, TableError};

use super::{
    handle::Meta,
    journal_barrier::{JournalBarrier, JournalMark, WAIT_MAX},
    meta_node::MetaNode,
};
use crate::raft::{
    generation::StateRead,
    history::{position_from_wire, position_of, position_to_wire},
    log::RaftLog,
    peers::PeerError,
    rollback::{DiskEvidence, Witness},
    types::{LogEntry, Standing, wall_ms},
};

/// How long a delete waits for the journal.
const FLUSH_TIMEOUT: Duration = Duration::from_secs(40);

/// The applied state at one moment, and the log that has led to it.
pub struct CommittedMetadata {
    state: StateRead,
    position: LogPosition,
    log: RaftLog,
}

opaque_debug!(CommittedMetadata);

impl CommittedMetadata {
    /// Whether an entry after this index is urgent. One that the log no longer has may be.
    pub fn has_urgent_entry_after(&self, index: u64) -> bool {
        let lazy = self.applied_after(index).take_while(|entry| match &entry.payload {
            EntryPayload::Normal(normal) => !is_urgent_in(&self.state.view(), &normal.command),
            EntryPayload::Membership(_) => false,
            EntryPayload::Blank => true,
        });
        index + (lazy.count() as u64) < self.position.index
    }

    /// Returns the applied entries after this index. They end early at one that cannot be read.
    fn applied_after(&self, index: u64) -> impl Iterator<Item = LogEntry> {
        let entries = self.log.reader().forwards_from(index + 1);
        (index + 1..=self.position.index).zip(entries).map_while(|(expected, entry)| {
            entry.ok().filter(|entry| entry.log_id.index == expected)
        })
    }
}

impl JournalSource for CommittedMetadata {
    fn position(&self) -> LogPosition {
        self.position
    }

    fn tables(&self) -> &dyn KvStore {
        self.state.tables()
    }

    fn entries_after(&self, after: LogPosition) -> Vec<JournalEntry> {
        let mut entries = Vec::new();
        let mut total_bytes = 0;
        let mut last_ms = after.wall_ms;
        for entry in self.applied_after(after.index) {
            let bytes = codec::encode(&entry);
            total_bytes += bytes.len();
            last_ms = wall_ms(&entry).unwrap_or(last_ms);
            entries.push(JournalEntry { wall_ms: last_ms, bytes: bytes.into() });
            if total_bytes >= FRAME_BYTES_TARGET {
                break;
            }
        }
        entries
    }
}

impl Meta {
    /// Whether this node has to keep a journal now.
    pub fn keeps_journal(&self) -> bool {
        self.inner.keeps_journal()
    }

    /// Whether uploads and deletes wait for this node's journal.
    pub fn waits_for_journal(&self) -> bool {
        self.inner.waits_for_journal()
    }

    pub fn journal_barrier(&self) -> &JournalBarrier {
        &self.inner.journal
    }

    /// Returns the state of this node's journal, if it keeps one.
    pub fn journal_report(&self) -> Option<v1::JournalReport> {
        self.inner.journal.progress.borrow().report.clone()
    }

    pub fn committed(&self) -> Result<CommittedMetadata, TableError> {
        let state = self.local();
        let position = position_of(state.tables())?;
        Ok(CommittedMetadata { state, position, log: self.inner.log.clone() })
    }

    /// Waits until this node's journal and that of a sole voter have reached the mark. It returns at
    /// once where there is no journal.
    #[boxed]
    async fn wait_for_journal(&self, mark: JournalMark) -> Result<(), Failure> {
        self.inner.wait_for_own_journal(mark).await?;
        let Some(voter) = self.inner.sole_voter().filter(|voter| *voter != self.node()) else {
            return Ok(());
        };

        let request =
            v1::ReadIndexRequest { journaled_urgent: mark.urgent, journaled_all: mark.all };
        let asked =
            self.inner.peers.call(voter, 2 * WAIT_MAX, request, |mut to, request| async move {
                to.read_index(request).await
            });
        asked.await.map(drop).map_err(|error| match error {
            PeerError::Refused(failure) => failure,
            error => {
                let what = format!("{voter} has not confirmed its metadata journal");
                Failure::new(ErrorCode::Unreachable, what).because(error)
            }
        })
    }

    /// Has every entry up to this index written to the journal, and waits for a disk that spins up.
    ///
    /// # Errors
    /// When a journal cannot be written.
    #[boxed]
    pub async fn flush_journal(&self, index: u64) -> Result<(), Failure> {
        let began = Instant::now();
        loop {
            match self.wait_for_journal(JournalMark::all_until(index)).await {
                Err(failure)
                    if failure.code == ErrorCode::Busy && began.elapsed() < FLUSH_TIMEOUT => {}
                outcome => return outcome,
            }
        }
    }

    /// Waits until the journal has all of this state that a client may be told is stored (JRN-1).
    ///
    /// # Errors
    /// When a journal cannot be written, or takes more than a few seconds.
    pub async fn confirm_journaled(&self, state: &StateRead) -> Result<(), Failure> {
        self.wait_for_journal(JournalMark::urgent_until(state.applied()?)).await
    }

    /// Fails once this node is known to have been rolled back. It then has to stop.
    pub fn check_not_rolled_back(&self) -> Result<(), Failure> {
        self.inner.guard.check()
    }

    /// Fails while the journal on the disks is newer than this node's metadata, and so must not be overwritten.
    pub fn check_journal_may_change(&self) -> Result<(), Failure> {
        self.check_not_rolled_back()?;
        if self.inner.standing.standing() == Standing::Restored {
            let what = "this node was rolled back, and has not caught up with the cluster yet";
            return Err(Failure::new(ErrorCode::Busy, what));
        }
        Ok(())
    }

    /// Fails if chunk directories that the node has not started with show that it was rolled back.
    pub fn check_disks(&self, disks: &DiskEvidence) -> Result<(), Failure> {
        let guard = &self.inner.guard;
        guard.compare_disks(&guard.history()?, disks)
    }

    /// Stops this node, because the witness has something that its metadata has not made yet.
    pub fn halt_for_rollback(&self, witness: Witness) -> Failure {
        let guard = &self.inner.guard;
        guard.halt(guard.describe(witness, None, Divergence::Ahead))
    }

    /// Compares the position that a backup has recorded with the log, and returns the current one.
    ///
    /// # Errors
    /// When the library was rolled back. A sole voter then stops, unless this is a dry run.
    #[boxed]
    pub async fn check_backup_position(
        &self,
        request: v1::CheckBackupPositionRequest,
    ) -> Result<v1::LogPosition, Failure> {
        // A node without a quorum may just be behind, and a backup is most needed then.
        let is_current = self.read().await.is_ok();
        let recorded = request.recorded.map(position_from_wire);
        let recorded = recorded.filter(|recorded| recorded.incarnation == self.incarnation());

        let guard = &self.inner.guard;
        if let Some(seen) = recorded
            && is_current
            && let Some(voter) = self.inner.sole_voter()
            && let Some(divergence) = guard.history()?.divergence_of(seen)
        {
            let witness = Witness::Backup { place: request.place };
            let mut rollback = guard.describe(witness, Some(seen), divergence);
            rollback.own_addr = self.addr_of(voter).unwrap_or_default();
            return Err(match (voter == self.node(), request.dry_run) {
                (true, false) => guard.halt(rollback),
                (true, true) => Failure::from(rollback).hint("run it again without `--dry-run`"),
                (false, _) => {
                    let hint = format!("run it again with `--endpoint {}`", rollback.own_addr);
                    Failure::from(rollback).hint(hint)
                }
            });
        }

        let own = position_of(self.local().tables())?;
        Ok(position_to_wire(match recorded {
            // A stale backup must not make the backup forget how far the library was.
            Some(recorded) if !is_current => own.max(recorded),
            _ => own,
        }))
    }
}

impl MetaNode {
    pub(super) fn sole_voter(&self) -> Option<NodeId> {
        let members = self.leadership.metrics().membership_config;
        let [voter] = Vec::from_iter(members.voter_ids())[..] else { return None };
        Some(NodeId(voter))
    }

    fn keeps_journal(&self) -> bool {
        match self.journal.mode {
            JournalMode::Auto => {
                let members = self.leadership.metrics().membership_config;
                members.voter_ids().any(|voter| voter == self.node.0)
            }
            JournalMode::On => true,
            JournalMode::Off => false,
        }
    }

    /// One of several voters keeps the journal without waiting for it, so that its disks can neither
    /// slow down nor stop a cluster which has the metadata on other machines.
    fn waits_for_journal(&self) -> bool {
        match self.journal.mode {
            JournalMode::Auto => self.sole_voter() == Some(self.node),
            JournalMode::On => true,
            JournalMode::Off => false,
        }
    }

    pub(super) async fn wait_for_own_journal(&self, mark: JournalMark) -> Result<(), Failure> {
        self.guard.check()?;
        if !self.waits_for_journal() {
            return Ok(());
        }

        // The cluster may get more voters during the wait.
        let waited = self.journal.wait_for(mark).await;
        if self.waits_for_journal() { waited } else { Ok(()) }
    }
}
