//! The checks that keep a run of `create` from harming a backup, or from making one in vain.

use std::{cmp::Reverse, collections::BTreeSet, path::Path};

use vs_client::{
    cli::file_system::{DiskSharing, FailureDomains},
    rpc,
};
use vs_core::{
    error::{ErrorCode, Failure},
    id::{NodeId, VideoId},
    text::{counted, sanitize},
};
use vs_json::filter::Filter;
use vs_wire::v1;
use vsctl_base::{calls::all_videos, context::Context};

use crate::{
    format::contents::{Backup, LogPosition},
    known::BackupRegistration,
    medium::files::Medium,
    tables::access,
};

/// An empty folder where the library had a backup is most likely a disk that is not mounted.
pub(crate) fn check_not_gone(folder: &Medium, library: &BackupRegistration) -> Result<(), Failure> {
    if library.backup.is_none() || Backup::exists(folder) {
        return Ok(());
    }

    Err(Failure::new(ErrorCode::Conflict, format!("the backup in {} is missing", folder.place))
        .because("this library was backed up there before; nothing was written")
        .hint("mount its disk, or add `--new` to start a new backup there"))
}

/// Warns of a folder that would be lost together with a disk of the library, or might be.
pub async fn warn_if_on_own_disk(folder: &Path, context: &Context) -> Result<DiskSharing, Failure> {
    let domains = FailureDomains::of(folder);
    let nodes = context.status().await?.nodes;
    let compared = nodes.iter().filter_map(|node| {
        Some((domains.sharing_with(&node.report.as_ref()?.file_systems), Reverse(NodeId(node.id))))
    });
    let Some((sharing, Reverse(node))) = compared.max() else { return Ok(DiskSharing::Separate) };

    let folder = folder.display();
    let warning = match sharing {
        DiskSharing::Separate => return Ok(sharing),
        DiskSharing::Unknown => {
            format!(
                "! cannot tell if {folder} is on the same disk as the data of {node}; make sure that it is not"
            )
        }
        DiskSharing::Shared => {
            format!(
                "! {folder} is on the same disk as the data of {node}, so a disk failure would lose both"
            )
        }
    };
    context.ui.message(&sanitize(&warning));
    Ok(sharing)
}

/// A recovered library may be older than its backup, and would replace newer details by its own.
pub(crate) fn check_claimed(
    backup: &Backup,
    cluster: &str,
    library: &BackupRegistration,
) -> Result<(), Failure> {
    if !library.needs_claim(&backup.header, cluster) {
        return Ok(());
    }

    let place = &backup.medium.arguments;
    let claim = format!("`vsctl backup claim {place}`");
    let hint = if library.is_behind(&backup.header, cluster) {
        format!("restore its newer changes with `vsctl backup restore {place}`, then {claim}")
    } else {
        claim
    };
    let what = "the library was recovered, and has not claimed this backup";
    Err(Failure::new(ErrorCode::Conflict, what).because("nothing was changed").hint(hint))
}

/// A library whose system image was restored would count its newer videos as removed. Returns the
/// position of its log.
pub(crate) async fn check_not_rolled_back(
    backup: &Backup,
    cluster: &str,
    context: &Context,
) -> Result<LogPosition, Failure> {
    let recorded = if backup.header.cluster == cluster { backup.header.position } else { None };
    let request = v1::CheckBackupPositionRequest {
        place: backup.medium.place.clone(),
        recorded: recorded.and_then(LogPosition::verified),
        dry_run: context.dry_run,
    };

    match context.query(request, rpc!(backup.check_backup_position)).await {
        Ok(current) => Ok(LogPosition::new(current)),
        Err(failure) => Err(failure.because("the backup was not changed")),
    }
}

/// Another cluster may continue a backup only if it has the videos of that backup, as it does after
/// a restore.
pub(crate) async fn check_same_library(
    backup: &Backup,
    cluster: &str,
    listed: &BTreeSet<VideoId>,
    context: &Context,
) -> Result<(), Failure> {
    if backup.header.cluster == cluster {
        return Ok(());
    }

    // A restored video may have been trashed since, and another restore would leave it there.
    let trashed = all_videos(&Filter::parse("status=trashed")?, context).await?;
    let mut listed = listed.clone();
    listed.extend(trashed.iter().flat_map(|video| video.id.parse::<VideoId>()));

    // A restore leaves out the removed videos, so they are not expected of a library that has at
    // least one video of the backup.
    let is_related = backup.ids().any(|id| listed.contains(&id));
    let is_expected = |id: &VideoId| {
        !is_related || backup.records.get(id).is_some_and(|record| !record.is_removed)
    };
    let missing = backup.ids().filter(|id| !listed.contains(id) && is_expected(id)).count();
    if missing == 0 {
        return Ok(());
    }

    let what = format!("{} is the backup of another library", backup.root.display());
    let folder = &backup.medium.arguments;
    Err(Failure::new(ErrorCode::Conflict, what)
        .because(format!(
            "this library is missing {} from that backup; nothing was changed",
            counted(missing, "video")
        ))
        .hint(format!("use another folder, or run `vsctl backup restore {folder}` first")))
}

/// A library that was restored from an incomplete backup would make it look complete, and erase the
/// only list of the videos that are missing.
pub(crate) fn check_keeps_list_of_missing(
    backup: &Backup,
    cluster: &str,
    listed: &BTreeSet<VideoId>,
) -> Result<(), Failure> {
    let missing = backup.header.last_run.iter().flat_map(|run| &run.missing);
    let nowhere = missing
        .filter(|video| !listed.contains(&video.id) && !backup.records.contains_key(&video.id))
        .count();
    if backup.header.cluster == cluster || nowhere == 0 {
        return Ok(());
    }

    let what = format!("{} is the unfinished backup of another library", backup.root.display());
    Err(Failure::new(ErrorCode::Conflict, what)
        .because(format!(
            "it lists {} missing from both the backup and this library; nothing was changed",
            counted(nowhere, "video")
        ))
        .hint("finish it from the original library, or use another folder"))
}

/// A library that was restored from this backup without its accounts would overwrite the only
/// record of them.
pub(crate) async fn check_restore_finished(
    backup: &Backup,
    cluster: &str,
    videos: &[v1::Video],
    context: &Context,
) -> Result<(), Failure> {
    let has_lost_owner = |video: &&v1::Video| {
        let record = video.id.parse().ok().and_then(|id| backup.records.get(&id));
        video.owner.is_empty() && record.is_some_and(|record| !record.owner.is_empty())
    };
    let without_owner = if backup.header.cluster == cluster {
        0
    } else {
        videos.iter().filter(has_lost_owner).count()
    };

    let (why, way_out) = if without_owner > 0 {
        let subject = match without_owner {
            1 => "1 video has".to_owned(),
            count => format!("{count} videos have"),
        };
        let why = format!(
            "{subject} an owner in the backup but not here: the accounts were not restored"
        );
        (why, ", or `vsctl video owner`")
    } else if access::has_unrestored(backup, cluster, context).await? {
        ("it has accounts or links that were never restored here".to_owned(), "")
    } else {
        return Ok(());
    };

    let folder = &backup.medium.arguments;
    Err(Failure::new(
        ErrorCode::Conflict,
        format!("this library has only part of the backup in {}", backup.root.display()),
    )
    .because(format!("{why}; nothing was changed"))
    .hint(format!(
        "use another folder, or as an admin first run `vsctl backup restore {folder}`{way_out}"
    )))
}

/// A backup whose files are named by hash cannot change to names by title.
pub(crate) fn check_same_naming(backup: &Backup, as_files: bool) -> Result<(), Failure> {
    if as_files && !backup.header.as_files && !backup.records.is_empty() {
        return Err(Failure::new(
            ErrorCode::Conflict,
            "this backup was created without `--as-files`",
        )
        .hint("use another folder"));
    }
    Ok(())
}
