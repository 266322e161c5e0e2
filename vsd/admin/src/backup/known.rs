//! What the library remembers of its backups, so that `vsctl` notices one that is gone, `vsctl doctor` one that is
//! damaged, and `vsctl show` which have a video.

use std::collections::BTreeSet;

use vs_core::{error::Failure, id::VideoId};
use vs_wire::v1;
use vsd_base::{boxed, call::Call};
use vsd_core_state::meta::{
    Command, View,
    table::{
        notes::{BackupEncryption, COVERAGE_EXCEPTIONS_MAX, Coverage, KnownBackup},
        stamps::{Position, RowId},
    },
};
use vsd_meta::Meta;

use super::{names::parse_id, tables::service::describe_all};

#[boxed]
pub(crate) async fn list(meta: &Meta) -> Result<v1::BackupList, Failure> {
    // A backup is most needed when there is no quorum.
    let state = meta.freshest().await;
    let notes = state.view().notes()?;
    let cluster = state.view().cluster()?;

    Ok(v1::BackupList {
        items: notes.backups.into_iter().map(to_wire).collect(),
        incarnation: cluster.map_or(0, |cluster| cluster.incarnation.into()),
        recovered_at_ms: cluster.and_then(|cluster| cluster.recovered_ms).unwrap_or(0),
        completed_at_ms: notes.backup_ms.unwrap_or(0),
        tables: describe_all(),
    })
}

fn to_wire(backup: KnownBackup) -> v1::KnownBackup {
    let ids = |videos: BTreeSet<VideoId>| videos.iter().map(VideoId::to_string).collect();
    let encryption = match backup.encryption {
        None => v1::BackupEncryption::Unspecified,
        Some(BackupEncryption::Encrypted) => v1::BackupEncryption::Encrypted,
        Some(BackupEncryption::Declined) => v1::BackupEncryption::Declined,
        Some(BackupEncryption::Missing) => v1::BackupEncryption::Missing,
    };
    v1::KnownBackup {
        place: backup.place,
        run_at_ms: backup.run_ms.unwrap_or(0),
        all_read_at_ms: backup.all_read_ms.unwrap_or(0),
        damaged_videos: backup.damaged_videos,
        keeps_versions: backup.keeps_versions,
        is_on_own_disk: backup.is_on_own_disk,
        is_disk_unknown: backup.is_disk_unknown,
        coverage: backup.coverage.map(|Coverage { position, missing, trashed }| {
            v1::BackupCoverage {
                position: position.0,
                missing: ids(missing),
                trashed: ids(trashed),
            }
        }),
        encryption: encryption.into(),
    }
}

/// Records what is known of a backup.
#[boxed]
pub(crate) async fn note(meta: &Meta, call: &Call, backup: v1::KnownBackup) -> Result<(), Failure> {
    let mut known = KnownBackup {
        encryption: match backup.encryption() {
            v1::BackupEncryption::Unspecified => None,
            v1::BackupEncryption::Encrypted => Some(BackupEncryption::Encrypted),
            v1::BackupEncryption::Declined => Some(BackupEncryption::Declined),
            v1::BackupEncryption::Missing => Some(BackupEncryption::Missing),
        },
        coverage: backup.coverage.map(coverage_of).transpose()?.flatten(),
        place: backup.place,
        run_ms: Some(backup.run_at_ms).filter(|ms| *ms > 0),
        all_read_ms: Some(backup.all_read_at_ms).filter(|ms| *ms > 0),
        damaged_videos: backup.damaged_videos,
        keeps_versions: backup.keeps_versions,
        is_on_own_disk: backup.is_on_own_disk,
        is_disk_unknown: backup.is_disk_unknown,
    };

    let state = meta.read().await?;
    if let Some(coverage) = &mut known.coverage {
        coverage.trashed = covered_before(&state.view(), &known.place, &coverage.trashed)?;
    }

    meta.change(&call.repeatable(), Command::BackupNote(known), false).await.map(drop)
}

/// Returns those of some videos that the backup at a place is known to have. No run copies a video in the trash, so its
/// record may be from before it got another file.
fn covered_before(
    view: &View<'_>,
    place: &str,
    videos: &BTreeSet<VideoId>,
) -> Result<BTreeSet<VideoId>, Failure> {
    let earlier = view.notes()?.backups.into_iter().find(|backup| backup.place == place);
    let Some(coverage) = earlier.and_then(|backup| backup.coverage) else {
        return Ok(BTreeSet::new());
    };

    let mut covered = BTreeSet::new();
    for id in videos {
        let stamp = view.stamp(RowId::video(*id))?;
        covered
            .extend(view.video(*id)?.filter(|video| coverage.includes(video, &stamp)).map(|_| *id));
    }
    Ok(covered)
}

/// Returns `None` if too many videos are missing to list them. Further videos in the trash count as not backed up.
fn coverage_of(coverage: v1::BackupCoverage) -> Result<Option<Coverage>, Failure> {
    if coverage.missing.len() > COVERAGE_EXCEPTIONS_MAX {
        return Ok(None);
    }

    let parse = |ids: &[String]| -> Result<BTreeSet<VideoId>, Failure> {
        ids.iter().take(COVERAGE_EXCEPTIONS_MAX).map(|id| parse_id(id, "video")).collect()
    };
    Ok(Some(Coverage {
        position: Position(coverage.position),
        missing: parse(&coverage.missing)?,
        trashed: parse(&coverage.trashed)?,
    }))
}
