//! The targets of nightly backups and the state of all backups, as clients and checks see them.

use vs_core::error::Failure;
use vs_wire::v1;
use vsd_base::system::wall_ms;
use vsd_cluster::tier::status::bucket_info;
use vsd_core_catalog::videos::Catalog;
use vsd_core_state::meta::{
    View,
    table::{
        backup_presence::Presence,
        backup_targets::{BackupTarget, name_of_place},
    },
};

pub(crate) fn describe_all(view: &View<'_>) -> Result<Vec<v1::BackupSchedule>, Failure> {
    let recovered_ms = view.cluster()?.and_then(|cluster| cluster.recovered_ms);
    let backups = view.notes()?.backups;

    let describe = |BackupTarget { name, schedule }| {
        let place = schedule.place();
        let known = backups.iter().find(|backup| backup.place == place);
        v1::BackupSchedule {
            name,
            is_paused: known.is_some_and(|backup| backup.run_ms < recovered_ms),
            next_run_ms: schedule.next_run_ms(wall_ms()),
            node: schedule.folder.as_ref().map(|folder| folder.node.0),
            authorities_pem: schedule.access.spec.authorities_pem.clone(),
            bucket: Some(v1::BucketInfo { place, ..bucket_info(schedule.access) }),
            minute_of_day: schedule.minute_of_day,
            set_ms: schedule.set_ms,
            last_run_ms: schedule.last_run.as_ref().map_or(0, |run| run.ended_ms),
            error: schedule.last_run.and_then(|run| run.failure).unwrap_or_default(),
        }
    };
    Ok(view.backup_targets()?.into_iter().map(describe).collect())
}

/// Lists the known backups, the most recent first, and then the targets that have not finished a run.
pub(super) fn statuses(
    view: &View<'_>,
    catalog: &Catalog,
) -> Result<Vec<v1::BackupStatus>, Failure> {
    let incarnation = view.cluster()?.map_or(0, |cluster| cluster.incarnation);
    let targets = view.backup_targets()?;
    let backups = view.notes()?.backups;

    let mut statuses = Vec::new();
    for backup in backups.iter().rev() {
        let presence = match backup.presence {
            Presence::Present => v1::BackupPresence::Present,
            Presence::Away => v1::BackupPresence::Away,
            Presence::Missing => v1::BackupPresence::Missing,
        };
        let coverage = backup.trusted_coverage(incarnation);
        let uncovered = coverage.map(|coverage| view.uncovered(coverage)).transpose()?;
        statuses.push(v1::BackupStatus {
            name: name_of_place(&targets, &backup.place),
            place: backup.place.clone(),
            run_at_ms: backup.run_ms.unwrap_or(0),
            missing_videos: uncovered.map(|ids| catalog.tally(&ids).count()),
            is_damaged: backup.damaged_videos > 0,
            presence: presence.into(),
            seen_at_ms: backup.seen_ms.max(backup.run_ms).unwrap_or(0),
        });
    }

    for BackupTarget { name, schedule } in targets {
        let place = schedule.place();
        if statuses.iter().all(|status| status.place != place) {
            statuses.push(v1::BackupStatus { name, place, ..Default::default() });
        }
    }
    Ok(statuses)
}
