//! Notes from operators: nodes that are hidden from lists, the last backup, and snapshots.

use vs_core::id::NodeId;

use super::context::{ApplyContext, ApplyError, ApplyResult, check_count, check_text, reject};
use crate::meta::{
    replay_rules::Rule,
    table::{
        backup_presence::{BackupFinding, BackupLocation, Presence},
        notes::{
            COVERAGE_EXCEPTIONS_MAX, Coverage, KNOWN_BACKUPS_MAX, KnownBackup, Notes,
            OperatorNotes, PLACE_CHARS_MAX,
        },
        rejection::{Reason, Subject},
        response::Response,
    },
};

impl ApplyContext<'_, '_> {
    pub(crate) fn node_hide(&mut self, node: NodeId) -> ApplyResult {
        let Some(record) = self.view().node(node)? else { return reject(Reason::NoNode { node }) };
        if !record.removed {
            return reject(Reason::NodeNotRemoved { node });
        }

        let mut notes = self.view().notes()?;
        notes.hidden_nodes.insert(node);
        self.txn.put::<Notes>(&(), &notes);
        Ok(Response::Done)
    }

    pub(crate) fn backup_done(&mut self) -> ApplyResult {
        let notes = OperatorNotes { backup_ms: Some(self.wall_ms), ..self.view().notes()? };
        self.txn.put::<Notes>(&(), &notes);
        Ok(Response::Done)
    }

    pub(super) fn backup_listed(&mut self, listed_ms: u64) -> ApplyResult {
        let notes = OperatorNotes { backup_listed_ms: Some(listed_ms), ..self.view().notes()? };
        self.txn.put::<Notes>(&(), &notes);
        Ok(Response::Done)
    }

    pub(super) fn backup_note(&mut self, backup: &KnownBackup) -> ApplyResult {
        check_text(Subject::BackupPlace, &backup.place, PLACE_CHARS_MAX)?;
        if let Some(BackupLocation { host, mount_point, url, region, .. }) = &backup.location {
            for text in [host, mount_point, url, region] {
                check_text(Subject::BackupPlace, text, PLACE_CHARS_MAX)?;
            }
        }
        if let Some(Coverage { missing, trashed, .. }) = &backup.coverage {
            check_count(
                Subject::Videos,
                missing.len().max(trashed.len()),
                COVERAGE_EXCEPTIONS_MAX,
            )?;
        }

        let mut notes = self.view().notes()?;
        notes.backups.retain(|known| known.place != backup.place);
        if notes.backups.len() >= KNOWN_BACKUPS_MAX {
            notes.backups.remove(0);
        }
        notes.backups.push(backup.clone());
        self.txn.put::<Notes>(&(), &notes);
        Ok(Response::Done)
    }

    pub(super) fn backup_forget(&mut self, place: &str) -> ApplyResult {
        let mut notes = self.view().notes()?;
        notes.backups.retain(|known| known.place != place);
        self.txn.put::<Notes>(&(), &notes);
        Ok(Response::Done)
    }

    pub(super) fn backup_observe(&mut self, place: &str, finding: BackupFinding) -> ApplyResult {
        let mut notes = self.view().notes()?;
        let Some(backup) = notes.backups.iter_mut().find(|known| known.place == place) else {
            return Ok(Response::Done);
        };

        match finding {
            BackupFinding::Presence(Presence::Present) => {
                backup.presence = Presence::Present;
                backup.seen_ms = Some(self.wall_ms);
            }
            // Unmounting the disk does not bring a missing backup back.
            BackupFinding::Presence(Presence::Away) if backup.is_missing() => {}
            BackupFinding::Presence(presence) => backup.presence = presence,
            BackupFinding::Damage { videos } => {
                backup.presence = Presence::Present;
                backup.seen_ms = Some(self.wall_ms);
                backup.damaged_videos = backup.damaged_videos.max(videos);
                backup.is_repair_due = true;
            }
            BackupFinding::Independence(independence) => backup.set_independence(independence),
        }
        self.txn.put::<Notes>(&(), &notes);
        Ok(Response::Done)
    }

    pub(super) fn backup_discard(&mut self, place: &str) -> ApplyResult {
        let mut notes = self.view().notes()?;
        let Some(at) = notes.backups.iter().position(|known| known.place == place) else {
            return Ok(Response::Done);
        };

        // The last backup is then that of a library in which this one is missing.
        notes.backups[at].presence = Presence::Missing;
        let last = notes.last_backup();
        notes.backup_ms = last.map(|last| last.completed_ms);
        notes.backup_listed_ms = last.map(|last| last.listed_ms);

        notes.backups.remove(at);
        self.txn.put::<Notes>(&(), &notes);
        Ok(Response::Done)
    }

    /// Remembers how wide the current layout is, before another takes its place.
    pub(super) fn note_layout_width(&mut self) -> Result<(), ApplyError> {
        if !self.view().follows(Rule::Recovery)? {
            return Ok(());
        }

        let notes = self.view().notes()?;
        let width = self.view().current_layout()?.map_or(0, |layout| layout.width()) as u64;
        if width > notes.widest_layout {
            self.txn.put::<Notes>(&(), &OperatorNotes { widest_layout: width, ..notes });
        }
        Ok(())
    }

    /// Expects one node less after a deliberate removal. An earlier loss still counts.
    pub(super) fn note_planned_removal(&mut self) -> Result<(), ApplyError> {
        if self.view().follows(Rule::AcceptedSizes)? && self.view().has_unaccepted_loss()? {
            let mut notes = self.view().notes()?;
            notes.widest_layout -= 1;
            self.txn.put::<Notes>(&(), &notes);
        }
        Ok(())
    }

    pub(super) fn cluster_size_accept(&mut self) -> ApplyResult {
        let mut notes = self.view().notes()?;
        notes.widest_layout = notes.widest_layout.min(self.view().storage_node_count()?);
        self.txn.put::<Notes>(&(), &notes);
        Ok(Response::Done)
    }

    pub(crate) fn snapshot_saved(&mut self, shrunk_ms: u64) -> ApplyResult {
        let mut notes = self.view().notes()?;
        // If another original has shrunk meanwhile, the snapshot is out of date already.
        notes.shrunk_ms.take_if(|last| *last == shrunk_ms);
        if self.view().follows(Rule::RecoveryNotes)? {
            notes.snapshot_ms = Some(self.wall_ms);
        }
        self.txn.put::<Notes>(&(), &notes);
        Ok(Response::Done)
    }
}
