//! The schedule of the nightly backup, and how its last run has ended.

use vs_core::event_type::EventType;

use super::context::{ApplyContext, ApplyError, check_text};
use crate::meta::table::{
    Subject,
    notes::PLACE_CHARS_MAX,
    sinks::DETAIL_CHARS_MAX,
    tiers::{BackupSchedule, NightlyBackup, ScheduledRun},
};

impl ApplyContext<'_, '_> {
    pub(super) fn backup_schedule(
        &mut self,
        schedule: Option<&BackupSchedule>,
    ) -> Result<(), ApplyError> {
        self.txn.delete::<NightlyBackup>(&());
        if let Some(schedule) = schedule {
            match &schedule.folder {
                Some(folder) => {
                    self.require_registered_node(folder.node)?;
                    check_text(Subject::BackupPlace, &folder.path, PLACE_CHARS_MAX)?;
                }
                None => self.check_new_bucket(&schedule.access.spec)?,
            }
            self.txn.put::<NightlyBackup>(&(), schedule);
        }
        Ok(())
    }

    pub(super) fn backup_ended(&mut self, failure: Option<&str>) -> Result<(), ApplyError> {
        let Some(mut schedule) = self.view().backup_schedule()? else { return Ok(()) };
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
        self.txn.put::<NightlyBackup>(&(), &schedule);
        Ok(())
    }
}
