//! What the library remembers of its backups, so that `vsctl` notices one that is gone, and `vsctl
//! doctor` one that is damaged.

use vs_core::{error::Failure, limit::PAGE_ITEMS_MAX};
use vs_wire::v1;
use vsd_base::{boxed, call::Call};
use vsd_core_state::meta::{
    Command, View,
    table::{EventKind, notes::KnownBackup},
};
use vsd_meta::Meta;

#[boxed]
pub(crate) async fn list(meta: &Meta, with_edited_videos: bool) -> Result<v1::BackupList, Failure> {
    // A backup is most needed when there is no quorum.
    let state = meta.freshest().await;
    let notes = state.view().notes()?;
    let cluster = state.view().cluster()?;

    let to_wire = |backup: KnownBackup| v1::KnownBackup {
        place: backup.place,
        run_at_ms: backup.run_ms.unwrap_or(0),
        all_read_at_ms: backup.all_read_ms.unwrap_or(0),
        damaged_videos: backup.damaged_videos,
        keeps_versions: backup.keeps_versions,
        is_on_own_disk: backup.is_on_own_disk,
        is_disk_unknown: backup.is_disk_unknown,
    };
    Ok(v1::BackupList {
        items: notes.backups.into_iter().map(to_wire).collect(),
        incarnation: cluster.map_or(0, |cluster| cluster.incarnation.into()),
        recovered_at_ms: cluster.and_then(|cluster| cluster.recovered_ms).unwrap_or(0),
        completed_at_ms: notes.backup_ms.unwrap_or(0),
        edited_videos: if with_edited_videos {
            edited_since_recovery(&state.view())?
        } else {
            None
        },
    })
}

/// Returns `None` if the event of the last recovery is no longer kept.
fn edited_since_recovery(view: &View<'_>) -> Result<Option<v1::IdList>, Failure> {
    let mut edited = None;
    let mut after = 0;
    loop {
        let events = view.events(after, PAGE_ITEMS_MAX)?;
        let Some(last) = events.last() else { return Ok(edited) };
        after = last.seq;

        for event in events {
            match (event.kind, &mut edited) {
                (EventKind::IncarnationBegun { .. }, _) => edited = Some(v1::IdList::default()),
                (EventKind::VideoEdited { video }, Some(edited)) => {
                    edited.ids.push(video.to_string())
                }
                _ => {}
            }
        }
    }
}

/// Records what is known of a backup.
#[boxed]
pub(crate) async fn note(meta: &Meta, call: &Call, backup: v1::KnownBackup) -> Result<(), Failure> {
    let known = KnownBackup {
        place: backup.place,
        run_ms: Some(backup.run_at_ms).filter(|ms| *ms > 0),
        all_read_ms: Some(backup.all_read_at_ms).filter(|ms| *ms > 0),
        damaged_videos: backup.damaged_videos,
        keeps_versions: backup.keeps_versions,
        is_on_own_disk: backup.is_on_own_disk,
        is_disk_unknown: backup.is_disk_unknown,
    };
    meta.change(&call.repeatable(), Command::BackupNote(known), false).await.map(drop)
}
