//! What is wrong with the backups. These are only warnings, since the library itself works.

use std::time::Duration;

use vs_core::{
    site::Independence,
    text::{counted, shell_quote},
    unit::{DAY_MS, ago_in_words},
};
use vs_wire::v1;
use vsd_core_state::meta::table::notes::{KnownBackup, OperatorNotes};

use super::problems::{Problem, Subject};

const BACKUP_AGE_MAX_MS: u64 = 8 * DAY_MS;
const NIGHTLY_AGE_MAX_MS: u64 = 2 * DAY_MS;
/// How long a place may go without a run before it counts as given up, unless it is the last one
/// that was used.
const IN_USE_MS: u64 = 60 * DAY_MS;

/// Lists the problems. `added_until` counts the videos that were added up to a wall time.
pub(super) fn find(
    notes: &OperatorNotes,
    schedules: &[v1::BackupSchedule],
    added_until: impl Fn(u64) -> usize,
    now_ms: u64,
) -> Vec<Problem> {
    let mut problems = Vec::from_iter(schedules.iter().filter_map(|it| of_nightly(it, now_ms)));

    let deadline_ms = now_ms.saturating_sub(BACKUP_AGE_MAX_MS);
    let remedy =
        "run `vsctl backup create DIR`, or `vsctl backup schedule DIR` for nightly backups";
    match notes.last_backup().map(|last| last.completed_ms) {
        Some(at_ms) if at_ms < deadline_ms => {
            let what = format!("the last backup was completed {}", ago(at_ms, now_ms));
            problems.push(Problem::warning(Subject::Backup, what, remedy));
        }
        // A missing backup gets a warning of its own.
        None if added_until(deadline_ms) > 0 && notes.backup_ms.is_none() => {
            problems.push(Problem::warning(
                Subject::Backup,
                "no backup has been completed yet",
                remedy,
            ));
        }
        Some(_) | None => {}
    }

    for KnownBackup { place, .. } in notes.backups.iter().filter(|backup| backup.is_missing()) {
        let what = format!("the backup in {place} is missing");
        let quoted = shell_quote(place);
        let remedy = format!(
            "make it again with `vsctl backup create {quoted} --new`, or run `vsctl backup forget {quoted}`"
        );
        problems.push(Problem::warning(Subject::Backup, what, remedy).about(place));
    }

    let in_use = in_use(&notes.backups, now_ms);
    for KnownBackup { place, damaged_videos, .. } in
        in_use.iter().filter(|backup| backup.damaged_videos > 0)
    {
        let what = format!("{place} has damaged files for {}", counted(*damaged_videos, "video"));
        let remedy = format!("`vsctl backup create {} --verify`", shell_quote(place));
        problems.push(Problem::warning(Subject::BackupFiles, what, remedy).about(place));
    }

    // A further copy on the library's disk does no harm, while one elsewhere is current.
    let is_safe = |backup: &&KnownBackup| {
        backup.independence() == Independence::Independent && backup.run_ms >= Some(deadline_ms)
    };
    if let Some(backup) = in_use.last()
        && backup.independence() >= Independence::SharedDevice
        && !in_use.iter().any(is_safe)
    {
        let place = &backup.place;
        let what = if backup.is_in_memory {
            format!("the backup in {place} is in memory and will be lost at the next restart")
        } else {
            format!(
                "the backup in {place} is on the same disk as the library and would be lost with it"
            )
        };
        let remedy = "back up to another disk or to a bucket: `vsctl backup schedule DIR`";
        problems.push(Problem::warning(Subject::BackupDisk, what, remedy));
    }
    problems
}

/// Lists the backups that have not run since a recovery. Each refuses to until it is claimed.
pub(super) fn of_paused(
    notes: &OperatorNotes,
    recovered_ms: Option<u64>,
    now_ms: u64,
) -> Vec<Problem> {
    let mut problems = Vec::new();
    for KnownBackup { place, run_ms, .. } in in_use(&notes.backups, now_ms) {
        if *run_ms < recovered_ms {
            let what = format!(
                "the backup in {place} has not run since the recovery, so it neither copies nor heals"
            );
            let remedy =
                format!("`vsctl backup create {}` shows how to resume it", shell_quote(place));
            problems.push(Problem::warning(Subject::Backup, what, remedy).about(place));
        }
    }
    problems
}

/// A backup that somebody has made by hand does not hide that the nightly one fails.
pub(crate) fn of_nightly(nightly: &v1::BackupSchedule, now_ms: u64) -> Option<Problem> {
    let v1::BackupSchedule { bucket, last_run_ms, set_ms, error, .. } = nightly;
    let place = &bucket.as_ref()?.place;
    let warning = |what| {
        Problem::warning(Subject::NightlyBackup, what, "`vsctl backup schedule`").about(place)
    };

    if !error.is_empty() {
        let what = format!("the nightly backup to {place} failed {}", ago(*last_run_ms, now_ms));
        return Some(warning(what).with_detail(error));
    }
    if nightly.is_paused {
        let what = format!("the nightly backup to {place} is paused since the recovery");
        return Some(warning(what));
    }

    let age_ms = now_ms.saturating_sub(*last_run_ms.max(set_ms));
    let what =
        format!("no nightly backup to {place} has finished in {}", counted(age_ms / DAY_MS, "day"));
    (age_ms > NIGHTLY_AGE_MAX_MS).then(|| warning(what))
}

/// Leaves out the backups that are missing, and those that were given up. `backups` has the one that was noted last at its end.
pub(crate) fn in_use(backups: &[KnownBackup], now_ms: u64) -> Vec<&KnownBackup> {
    let is_in_use = |backup: &&KnownBackup| {
        let is_recent = |run_ms: u64| now_ms.saturating_sub(run_ms) < IN_USE_MS;
        backup.run_ms.is_some_and(|run_ms| is_recent(run_ms) || Some(*backup) == backups.last())
    };
    backups.iter().filter(|backup| !backup.is_missing()).filter(is_in_use).collect()
}

pub(crate) fn ago(at_ms: u64, now_ms: u64) -> String {
    ago_in_words(Duration::from_millis(now_ms.saturating_sub(at_ms)))
}

#[cfg(test)]
mod tests {
    use vsd_core_state::meta::table::backup_presence::Presence;

    use super::*;

    const NOW_MS: u64 = 1_000 * DAY_MS;

    fn days_ago(days: u64) -> u64 {
        NOW_MS - days * DAY_MS
    }

    fn subjects(notes: &OperatorNotes, library_days: u64) -> Vec<Subject> {
        let added_until = |at_ms| usize::from(days_ago(library_days) <= at_ms);
        let problems = find(notes, &[], added_until, NOW_MS);
        problems.iter().map(|problem| problem.subject).collect()
    }

    #[test]
    fn a_backup_is_late_after_eight_days() {
        let made =
            |days| OperatorNotes { backup_ms: Some(days_ago(days)), ..OperatorNotes::default() };
        assert_eq!(subjects(&made(7), 100), []);
        assert_eq!(subjects(&made(40), 100), [Subject::Backup]);
    }

    #[test]
    fn a_new_library_has_eight_days_for_its_first_backup() {
        assert_eq!(subjects(&OperatorNotes::default(), 7), []);
        assert_eq!(subjects(&OperatorNotes::default(), 9), [Subject::Backup]);
    }

    #[test]
    fn a_backup_on_the_own_disk_is_a_problem_unless_another_is_current() {
        let backup = |days, is_on_own_disk| KnownBackup {
            run_ms: Some(days_ago(days)),
            is_on_own_disk,
            ..KnownBackup::default()
        };
        let notes = |other_days| OperatorNotes {
            backups: vec![backup(other_days, false), backup(0, true)],
            ..OperatorNotes::default()
        };
        assert_eq!(subjects(&notes(1), 0), []);
        assert_eq!(subjects(&notes(20), 0), [Subject::BackupDisk]);
    }

    #[test]
    fn a_missing_backup_is_one_problem_whatever_else_was_known_of_it() {
        let backup = KnownBackup {
            run_ms: Some(days_ago(1)),
            damaged_videos: 1,
            presence: Presence::Missing,
            ..KnownBackup::default()
        };
        let notes = OperatorNotes {
            backup_ms: Some(days_ago(1)),
            backups: vec![backup],
            ..OperatorNotes::default()
        };
        assert_eq!(subjects(&notes, 100), [Subject::Backup]);
    }

    #[test]
    fn a_backup_is_paused_until_it_has_run_after_a_recovery() {
        let backup = KnownBackup { run_ms: Some(days_ago(2)), ..KnownBackup::default() };
        let notes = OperatorNotes { backups: vec![backup], ..OperatorNotes::default() };
        let recoveries = [None, Some(days_ago(3)), Some(days_ago(1))];
        assert_eq!(recoveries.map(|at_ms| of_paused(&notes, at_ms, NOW_MS).len()), [0, 0, 1]);
    }

    #[test]
    fn a_nightly_backup_is_late_after_two_days() {
        let run = |days| v1::BackupSchedule {
            bucket: Some(v1::BucketInfo::default()),
            last_run_ms: days_ago(days),
            ..Default::default()
        };
        assert_eq!([1, 3].map(|days| of_nightly(&run(days), NOW_MS).is_some()), [false, true]);
    }
}
