//! The places that the cluster backs up to each night, each with its name and its schedule.

use serde::{Deserialize, Serialize};
use vs_core::{id::NodeId, unit::DAY_MS};

use super::{
    accounts::{NAME_CHARS_MAX, is_name_char},
    notes::{Coverage, KnownBackup},
    stamps::RowId,
    tiers::BucketAccess,
    videos::VideoRecord,
};
use crate::meta::{
    table_def::{TableDef, load, page},
    view::{Read, View},
};

pub const BACKUP_TARGETS_MAX: usize = 16;
const MINUTE_MS: u64 = 60_000;
const HOUR_MS: u64 = 60 * MINUTE_MS;

/// A schedule under its name.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct BackupTarget {
    pub name: String,
    pub schedule: BackupSchedule,
}

/// Whether a target may have this name. It cannot be taken for a path or an option.
#[must_use]
pub fn is_target_name(name: &str) -> bool {
    name.len() <= NAME_CHARS_MAX
        && name.starts_with(|c: char| c.is_ascii_alphanumeric())
        && name.chars().all(is_name_char)
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct BackupSchedule {
    /// With a `folder`, it has at most a key.
    pub access: BucketAccess,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub folder: Option<NodeFolder>,
    /// In UTC.
    pub minute_of_day: u32,
    /// The wall time at which an admin has set it.
    pub set_ms: u64,
    pub last_run: Option<ScheduledRun>,
    /// Whether the admin has asked for a backup that is not encrypted. It needs command version 26.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_clear_by_choice: bool,
    /// Whether the admin has declared the backup [remote](super::backup_presence::BackupLocation::is_remote). It needs command
    /// version 27.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_remote: bool,
}

/// A folder that only one node can reach, such as a USB disk.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct NodeFolder {
    pub node: NodeId,
    /// The folder's absolute path on the node.
    pub path: String,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ScheduledRun {
    /// Wall time.
    pub ended_ms: u64,
    pub failure: Option<String>,
    /// How many runs before this one have failed in a row.
    pub earlier_failures: u32,
}

impl BackupSchedule {
    /// The path of its folder, or `s3://BUCKET/PREFIX`.
    #[must_use]
    pub fn place(&self) -> String {
        match &self.folder {
            Some(folder) => folder.path.clone(),
            None => self.access.spec.place.to_string(),
        }
    }

    /// The name of a target that nobody has named: that of its folder or its bucket. The state machine uses it, so
    /// another rule needs a command version.
    #[must_use]
    pub fn default_name(&self) -> String {
        let whole = match &self.folder {
            Some(folder) => folder.path.rsplit('/').next().unwrap_or_default(),
            None => &self.access.spec.place.bucket,
        };
        let chars = whole.chars().map(|c| c.to_ascii_lowercase()).filter(|c| is_name_char(*c));
        let name = String::from_iter(chars.take(NAME_CHARS_MAX / 2));
        if is_target_name(&name) { name } else { "backup".to_owned() }
    }

    /// Whether both write to the same bucket, or to the same folder of one node.
    #[must_use]
    pub fn has_same_place(&self, other: &Self) -> bool {
        let [own, theirs] =
            [self, other].map(|it| (&it.access.spec.place, &it.access.spec.url, &it.folder));
        own == theirs
    }

    /// When the next run is due, in wall time. The first is due at once, and a failed one is repeated
    /// after an hour, then after two, and so on.
    #[must_use]
    pub fn next_run_ms(&self, now_ms: u64) -> u64 {
        // A run in the future was recorded by a clock that was wrong.
        let Some(last) = self.last_run.as_ref().filter(|last| last.ended_ms < now_ms + DAY_MS)
        else {
            return now_ms;
        };

        let on_that_day =
            last.ended_ms / DAY_MS * DAY_MS + u64::from(self.minute_of_day) * MINUTE_MS;
        let next_night =
            if on_that_day > last.ended_ms { on_that_day } else { on_that_day + DAY_MS };
        if last.failure.is_none() {
            return next_night;
        }

        let pause_ms = HOUR_MS.saturating_mul(2_u64.saturating_pow(last.earlier_failures));
        next_night.min(last.ended_ms.saturating_add(pause_ms))
    }
}

/// The one schedule that command version 25 has. It goes by its default name.
pub(crate) struct NightlyBackup;

impl TableDef for NightlyBackup {
    const TAG: u8 = 0x5a;
    type Id = ();
    type Value = BackupSchedule;
}

pub(crate) struct BackupTargets;

impl TableDef for BackupTargets {
    const TAG: u8 = 0x5b;
    type Id = String;
    type Value = BackupSchedule;
}

impl View<'_> {
    pub fn backup_targets(&self) -> Read<Vec<BackupTarget>> {
        let unnamed = load::<NightlyBackup>(self.tables, &())?;
        let unnamed = unnamed.map(|schedule| (schedule.default_name(), schedule));
        let named = page::<BackupTargets>(self.tables, &[BackupTargets::TAG], None, usize::MAX)?;

        let all = unnamed.into_iter().chain(named);
        Ok(all.map(|(name, schedule)| BackupTarget { name, schedule }).collect())
    }

    /// Returns the buckets of all tiers and backup targets.
    pub fn buckets(&self) -> Read<Vec<BucketAccess>> {
        let schedules = self.backup_targets()?.into_iter().map(|target| target.schedule);
        let of_backups = schedules.filter(|it| it.folder.is_none()).map(|it| it.access);
        Ok(self.tiers()?.into_iter().map(|tier| tier.access).chain(of_backups).collect())
    }

    /// Lists the backups that count as having videos, each by the name of its target or else by its place.
    pub fn trusted_backups(&self) -> Read<Vec<(String, Coverage)>> {
        let backups = self.notes()?.backups;
        if backups.is_empty() {
            return Ok(Vec::new());
        }

        let incarnation = self.cluster()?.map_or(0, |cluster| cluster.incarnation);
        let targets = self.backup_targets()?;
        let trusted = backups.iter().filter_map(|backup| {
            let coverage = backup.trusted_coverage(incarnation)?;
            Some((name_of_place(&targets, &backup.place), coverage.clone()))
        });
        Ok(trusted.collect())
    }

    /// Returns those of some backups whose runs have saved a video, even if they were found missing or damaged since.
    pub fn backups_that_saved<'b>(
        &self,
        video: &VideoRecord,
        backups: &'b [KnownBackup],
    ) -> Read<Vec<&'b KnownBackup>> {
        let incarnation = self.cluster()?.map_or(0, |cluster| cluster.incarnation);
        let stamp = self.stamp(RowId::video(video.id))?;

        let has_saved = |backup: &&KnownBackup| {
            backup
                .saved_coverage(incarnation)
                .is_some_and(|coverage| coverage.includes(video, &stamp))
        };
        Ok(backups.iter().filter(has_saved).collect())
    }
}

/// Returns the name of the target at a place, or else the place itself.
#[must_use]
pub fn name_of_place(targets: &[BackupTarget], place: &str) -> String {
    let target = targets.iter().find(|target| target.schedule.place() == place);
    target.map_or(place, |target| &target.name).to_owned()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_backup_is_due_at_the_next_three_o_clock_or_four_hours_after_a_third_failure() {
        let due_hour = |ended_hour: u64, failure: Option<&str>| {
            let last = ScheduledRun {
                ended_ms: ended_hour * HOUR_MS,
                failure: failure.map(str::to_owned),
                earlier_failures: 2,
            };
            let schedule = BackupSchedule {
                access: BucketAccess::default(),
                folder: None,
                minute_of_day: 180,
                set_ms: 0,
                last_run: Some(last),
                is_clear_by_choice: false,
                is_remote: false,
            };
            schedule.next_run_ms(30 * HOUR_MS) / HOUR_MS
        };
        assert_eq!([2, 3, 23, 28, 999].map(|hour| due_hour(hour, None)), [3, 27, 27, 51, 30]);
        assert_eq!([25, 28].map(|hour| due_hour(hour, Some("no store"))), [27, 32]);
    }
}
