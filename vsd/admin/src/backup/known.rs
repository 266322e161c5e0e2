//! What the library remembers of its backups, so that `vsctl` notices one that is gone, `vsctl doctor` one that is
//! damaged, and `vsctl show` which have a video.

use std::collections::BTreeSet;

use vs_core::{error::Failure, id::VideoId};
use vs_wire::v1;
use vsd_base::{boxed, call::Call, system::wall_ms};
use vsd_core_state::meta::{
    Command, View,
    table::{
        backup_presence::{BackupFinding, BackupLocation, Presence},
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
        independence: v1::BackupIndependence::from(backup.independence()).into(),
        location: backup.location.map(location_to_wire),
        place: backup.place,
        run_at_ms: backup.run_ms.unwrap_or(0),
        all_read_at_ms: backup.all_read_ms.unwrap_or(0),
        damaged_videos: backup.damaged_videos,
        keeps_versions: backup.keeps_versions,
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

pub(super) fn location_to_wire(location: BackupLocation) -> v1::BackupLocation {
    let BackupLocation { host, mount_point, url, region, is_remote } = location;
    v1::BackupLocation { host, mount_point, url, region, is_remote }
}

fn location_from_wire(location: v1::BackupLocation) -> BackupLocation {
    let v1::BackupLocation { host, mount_point, url, region, is_remote } = location;
    BackupLocation { host, mount_point, url, region, is_remote }
}

/// Records what is known of a backup that a client has just found.
#[boxed]
pub(crate) async fn note(meta: &Meta, call: &Call, backup: v1::KnownBackup) -> Result<(), Failure> {
    let independence = backup.independence().into();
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
        location: backup.location.map(location_from_wire),
        seen_ms: Some(wall_ms()),
        ..KnownBackup::default()
    };
    known.set_independence(independence);

    let state = meta.read().await?;
    if let Some(coverage) = &mut known.coverage {
        coverage.trashed = covered_before(&state.view(), &known.place, &coverage.trashed)?;
    }

    // Backups have to go on while nodes of the previous release are left.
    if !state.view().upgrade()?.is_current() {
        known = known.for_version_26();
    }
    meta.change(&call.repeatable(), Command::BackupNote(Box::new(known)), false).await.map(drop)
}

/// Records what a reading says of a known backup: that it is there, damaged, away or missing.
#[boxed]
pub(crate) async fn observe(meta: &Meta, reading: &v1::BackupReading) -> Result<(), Failure> {
    let backups = meta.read().await?.view().notes()?.backups;
    let known = backups.iter().find(|backup| backup.place == reading.place);
    let cluster = meta.cluster_id().to_string();
    let Some(finding) = known.and_then(|known| finding_of(reading, known, &cluster)) else {
        return Ok(());
    };

    meta.change_as_node(Command::BackupObserve { place: reading.place.clone(), finding })
        .await
        .map(drop)
}

/// Returns `None` if the reading proves nothing. Another library's backup at the place means that this library's is not there.
fn finding_of(
    reading: &v1::BackupReading,
    known: &KnownBackup,
    cluster: &str,
) -> Option<BackupFinding> {
    match &reading.found {
        Some(found) if found.cluster_id.is_empty() || found.cluster_id == cluster => {
            Some(if found.damaged.is_empty() {
                BackupFinding::Presence(Presence::Present)
            } else {
                BackupFinding::Damage { videos: found.damaged_videos }
            })
        }
        Some(_) | None => {
            let recorded = location_to_wire(known.location.clone()?);
            Some(BackupFinding::Presence(
                match recorded.explain_absence(reading.location.as_ref()?)? {
                    v1::BackupPresence::Present => Presence::Present,
                    v1::BackupPresence::Away => Presence::Away,
                    v1::BackupPresence::Missing => Presence::Missing,
                },
            ))
        }
    }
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
