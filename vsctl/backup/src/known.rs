//! What a library knows of one backup and of its own recoveries, and what it is told in return.

use std::time::Duration;

use vs_client::rpc;
use vs_core::error::Failure;
use vs_wire::v1;
use vsctl_base::context::Context;

use crate::{
    format::contents::{Header, Incarnation},
    medium::files::Medium,
};

/// How long a library that may not be there is waited for.
pub(crate) const LIBRARY_TIMEOUT: Duration = Duration::from_secs(5);

/// The library's side of the backup at one place.
#[derive(Debug)]
pub(crate) struct BackupRegistration {
    pub(crate) incarnation: Incarnation,
    /// None if it remembers no backup there.
    pub backup: Option<v1::KnownBackup>,
    /// When it last heard that a backup to any place was completed.
    completed_at_ms: u64,
    /// The tables that it saves and restores, in the order of a restore.
    pub(crate) tables: Vec<v1::BackupTable>,
}

impl BackupRegistration {
    pub(crate) async fn fetch(place: &str, context: &Context) -> Result<Self, Failure> {
        let list = context.query(v1::ListBackupsRequest::default(), rpc!(backup.list_backups));
        let list = list.await?;

        Ok(Self {
            incarnation: Incarnation {
                number: list.incarnation,
                began_at_ms: list.recovered_at_ms,
            },
            backup: list.items.into_iter().find(|backup| backup.place == place),
            completed_at_ms: list.completed_at_ms,
            tables: list.tables,
        })
    }

    /// Whether the backup belongs to another incarnation of this library.
    pub(crate) fn needs_claim(&self, header: &Header, cluster: &str) -> bool {
        let own = self.incarnation;

        // A new library may have gone on with the backup while this one was thought lost.
        if header.cluster != cluster {
            return own.number > 0
                && self.backup.is_some()
                && header.owner.is_some_and(|it| it != own);
        }
        match header.owner {
            Some(owner) => owner != own,
            // An earlier release has not said who wrote it, perhaps long after a recovery.
            None => own.number > 0 && self.has_missed_last_run(header),
        }
    }

    /// Whether the backup may have changes that the library has lost in a recovery.
    pub(crate) fn is_behind(&self, header: &Header, cluster: &str) -> bool {
        self.needs_claim(header, cluster) && self.has_missed_last_run(header)
    }

    fn has_missed_last_run(&self, header: &Header) -> bool {
        let known_ms = self.backup.as_ref().map_or(self.completed_at_ms, |backup| backup.run_at_ms);
        header.last_run.as_ref().is_none_or(|run| run.began_at_ms > known_ms)
    }
}

/// Tells the library of a backup. If that fails, the backup is still good.
pub(crate) async fn note(backup: v1::KnownBackup, context: &Context) {
    if let Err(failure) = context.query(backup, rpc!(backup.note_backup)).await {
        context.ui.message(&format!("! cannot record this for `vsctl doctor`: {}", failure.what));
    }
}

/// Tells the library what was found at the place of a backup. The library may be far away, and hears only operators, so a
/// failure is ignored.
pub(crate) async fn report(reading: v1::BackupReading, context: &Context) {
    if !context.dry_run {
        let reported = context.query(reading, rpc!(backup.observe_backup));
        drop(tokio::time::timeout(LIBRARY_TIMEOUT, reported).await);
    }
}

/// Tells the library that there is no backup at this place.
pub(crate) async fn report_absence(medium: &Medium, context: &Context) {
    let reading = v1::BackupReading {
        place: medium.place.clone(),
        location: Some(medium.location()),
        found: None,
    };
    report(reading, context).await;
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::format::last_run::{AccessOutcome, LastRun};

    fn header(owner: Option<(u64, u64)>) -> Header {
        Header {
            cluster: "own".to_owned(),
            owner: owner.map(|(number, began_at_ms)| Incarnation { number, began_at_ms }),
            last_run: Some(LastRun {
                began_at_ms: 500,
                has_ended: true,
                missing: Vec::new(),
                access: AccessOutcome::NotNeeded,
                inventory_ms: None,
            }),
            ..Header::default()
        }
    }

    fn library((number, began_at_ms): (u64, u64), completed_at_ms: u64) -> BackupRegistration {
        let incarnation = Incarnation { number, began_at_ms };
        BackupRegistration { incarnation, backup: None, completed_at_ms, tables: Vec::new() }
    }

    #[test]
    fn every_recovery_needs_a_claim_and_only_one_from_an_older_state_is_behind() {
        for (owner, own, heard_ms, expected) in [
            (Some((0, 0)), (0, 0), 0, (false, false)),
            (Some((0, 0)), (1, 900), 100, (true, true)),
            (Some((0, 0)), (1, 900), 600, (true, false)),
            // The same snapshot was loaded once more.
            (Some((1, 300)), (1, 900), 100, (true, true)),
            // The library that was thought lost still runs.
            (Some((1, 300)), (0, 0), 100, (true, true)),
            (None, (1, 0), 600, (false, false)),
            (None, (1, 0), 100, (true, true)),
        ] {
            let library = library(own, heard_ms);
            let header = header(owner);
            let found = (library.needs_claim(&header, "own"), library.is_behind(&header, "own"));
            assert_eq!(found, expected, "{owner:?} {own:?} {heard_ms}");
        }

        let mut other = library((1, 900), 0);
        assert!(!other.needs_claim(&header(Some((0, 0))), "other"));
        other.backup = Some(v1::KnownBackup::default());
        assert!(other.needs_claim(&header(Some((0, 0))), "other"), "it was once its own");
    }
}
