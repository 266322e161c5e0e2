//! Forgets a backup that is dead, so that no screen speaks of it any more. Its files are never touched.

use vs_core::error::{ErrorCode, Failure};
use vs_wire::v1;
use vsd_base::{boxed, call::Call};
use vsd_core_state::meta::{
    Command, TierCommand,
    table::{Scope, backup_targets::name_of_place, notes::KnownBackup},
};

use super::{nightly::BackupScheduler, reader::located};

impl BackupScheduler {
    /// Returns the backup as it was known.
    #[boxed]
    pub(crate) async fn forget_backup(
        &self,
        call: &Call,
        request: v1::ForgetBackupRequest,
    ) -> Result<v1::LocatedBackup, Failure> {
        let v1::ForgetBackupRequest { name, dry_run } = request;
        let state = self.meta.read().await?;
        let targets = state.view().backup_targets()?;
        let backups = state.view().notes()?.backups;

        let target = targets.iter().find(|it| it.name == name || it.schedule.place() == name);
        let place = target.map_or(name, |target| target.schedule.place());
        let known = backups.iter().find(|backup| backup.place == place).cloned();
        if target.is_none() && known.is_none() {
            let names = Vec::from_iter(backups.iter().map(|it| name_of_place(&targets, &it.place)));
            let hint = if names.is_empty() {
                "the library knows of no backup".to_owned()
            } else {
                format!("name one of these: {}", names.join(", "))
            };
            return Err(
                Failure::new(ErrorCode::NotFound, format!("backup `{place}` not found")).hint(hint)
            );
        }
        if target.is_some() && !call.caller.has(Scope::Admin) {
            return Err(Failure::new(
                ErrorCode::Denied,
                "only an admin may forget a scheduled backup",
            )
            .because("that turns its schedule off"));
        }

        let discard = Command::BackupDiscard { place: place.clone() };
        if let Some(refusal) = state.view().refusal_of_version(discard.version())? {
            return Err(refusal.into());
        }
        let forgotten =
            located(known.unwrap_or(KnownBackup { place, ..KnownBackup::default() }), &targets);
        if dry_run {
            return Ok(forgotten);
        }

        // The schedule goes first. Without the record, its next run would begin a new backup in an empty mount point.
        call.audit(format!("backup forget {}", forgotten.place));
        if let Some(target) = target {
            let remove = TierCommand::BackupTargetRemove { name: target.name.clone() };
            self.meta.change(&call.repeatable(), remove, false).await?;
        }
        self.meta.change(call, discard, false).await?;
        Ok(forgotten)
    }
}
