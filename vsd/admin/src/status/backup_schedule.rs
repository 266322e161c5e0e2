//! The schedule of the nightly backup, as clients and checks see it.

use vs_core::error::Failure;
use vs_wire::v1;
use vsd_base::system::wall_ms;
use vsd_cluster::tier::status::bucket_info;
use vsd_core_state::meta::View;

pub(crate) fn describe(view: &View<'_>) -> Result<v1::BackupSchedule, Failure> {
    let Some(schedule) = view.backup_schedule()? else { return Ok(v1::BackupSchedule::default()) };
    let recovered_ms = view.cluster()?.and_then(|cluster| cluster.recovered_ms);
    let known = view.notes()?.backups.into_iter().find(|backup| backup.place == schedule.place());

    Ok(v1::BackupSchedule {
        is_paused: known.is_some_and(|backup| backup.run_ms < recovered_ms),
        next_run_ms: schedule.next_run_ms(wall_ms()),
        node: schedule.folder.as_ref().map(|folder| folder.node.0),
        bucket: Some(v1::BucketInfo { place: schedule.place(), ..bucket_info(schedule.access) }),
        minute_of_day: schedule.minute_of_day,
        set_ms: schedule.set_ms,
        last_run_ms: schedule.last_run.as_ref().map_or(0, |run| run.ended_ms),
        error: schedule.last_run.and_then(|run| run.failure).unwrap_or_default(),
    })
}
