//! The targets of nightly backups, and how their last runs have ended.

use vs_core::event_type::EventType;

use super::context::{ApplyContext, ApplyError, check_count, check_text, reject};
use crate::meta::table::{
    Reason, Subject,
    accounts::NAME_CHARS_MAX,
    backup_targets::{
        BACKUP_TARGETS_MAX, BackupSchedule, BackupTargets, NightlyBackup, ScheduledRun,
        is_target_name,
    },
    notes::PLACE_CHARS_MAX,
    sinks::DETAIL_CHARS_MAX,
};

impl ApplyContext<'_, '_> {
    pub(super) fn backup_schedule(
        &mut self,
        schedule: Option<&BackupSchedule>,
    ) -> Result<(), ApplyError> {
        self.txn.delete::<NightlyBackup>(&());
        if let Some(schedule) = schedule {
            self.check_schedule(schedule)?;
            self.txn.put::<NightlyBackup>(&(), schedule);
        }
        Ok(())
    }

    pub(super) fn backup_ended(&mut self, failure: Option<&str>) -> Result<(), ApplyError> {
        if let Some(schedule) = self.txn.load::<NightlyBackup>(&())? {
            let schedule = self.with_ended_run(schedule, failure)?;
            self.txn.put::<NightlyBackup>(&(), &schedule);
        }
        Ok(())
    }

    pub(super) fn backup_target_set(
        &mut self,
        name: &str,
        schedule: &BackupSchedule,
    ) -> Result<(), ApplyError> {
        if !is_target_name(name) {
            return reject(Reason::InvalidBackupName { limit: NAME_CHARS_MAX });
        }

        for target in self.view().backup_targets()? {
            if target.schedule.has_same_place(schedule) {
                self.backup_target_remove(&target.name)?;
            } else if target.schedule.place() == schedule.place() {
                // What the library knows of a backup is kept by its place alone.
                return reject(Reason::BackupPlaceTaken {
                    name: target.name,
                    place: schedule.place(),
                });
            } else if target.name == name {
                let place = target.schedule.place();
                return reject(Reason::BackupNameTaken { name: target.name, place });
            }
        }

        let count = self.view().backup_targets()?.len() + 1;
        check_count(Subject::BackupTargets, count, BACKUP_TARGETS_MAX)?;
        self.check_schedule(schedule)?;
        self.txn.put::<BackupTargets>(&name.to_owned(), schedule);
        Ok(())
    }

    pub(super) fn backup_target_remove(&mut self, name: &str) -> Result<(), ApplyError> {
        if self.is_unnamed_target(name)? {
            self.txn.delete::<NightlyBackup>(&());
        } else {
            self.txn.delete::<BackupTargets>(&name.to_owned());
        }
        Ok(())
    }

    pub(super) fn backup_target_ended(
        &mut self,
        name: &str,
        failure: Option<&str>,
    ) -> Result<(), ApplyError> {
        if self.is_unnamed_target(name)? {
            return self.backup_ended(failure);
        }

        let name = name.to_owned();
        if let Some(schedule) = self.txn.load::<BackupTargets>(&name)? {
            let schedule = self.with_ended_run(schedule, failure)?;
            self.txn.put::<BackupTargets>(&name, &schedule);
        }
        Ok(())
    }

    fn is_unnamed_target(&self, name: &str) -> Result<bool, ApplyError> {
        let unnamed = self.txn.load::<NightlyBackup>(&())?;
        Ok(unnamed.is_some_and(|schedule| schedule.default_name() == name))
    }

    fn check_schedule(&self, schedule: &BackupSchedule) -> Result<(), ApplyError> {
        let Some(folder) = &schedule.folder else {
            return self.check_new_bucket(&schedule.access.spec);
        };
        self.require_registered_node(folder.node)?;
        check_text(Subject::BackupPlace, &folder.path, PLACE_CHARS_MAX)
    }

    /// Returns the schedule with a run that has ended now, and announces a failure.
    fn with_ended_run(
        &mut self,
        mut schedule: BackupSchedule,
        failure: Option<&str>,
    ) -> Result<BackupSchedule, ApplyError> {
        let failure: Option<String> =
            failure.map(|why| why.chars().take(DETAIL_CHARS_MAX).collect());
        if let Some(why) = &failure {
            self.announce(EventType::BackupFailed, why.clone())?;
        }

        let failed_before = schedule.last_run.filter(|run| run.failure.is_some());
        let earlier_failures =
            failed_before.map_or(0, |run| run.earlier_failures.saturating_add(1));
        schedule.last_run =
            Some(ScheduledRun { ended_ms: self.wall_ms, failure, earlier_failures });
        Ok(schedule)
    }
}
