//! The checks that keep a run of `create` from harming a backup, or from making one in vain.

use std::collections::BTreeSet;

use vs_client::rpc;
use vs_core::{
    error::{ErrorCode, Failure},
    id::VideoId,
    limit::PAGE_ITEMS_MAX,
    text::counted,
    version::COMMAND_VERSION,
};
use vs_json::filter::Filter;
use vs_wire::v1;
use vsctl_base::{
    calls::{all_videos, find_video},
    context::Context,
};

use crate::{
    format::{
        contents::{Backup, LogPosition},
        tables::Tables,
    },
    known::BackupRegistration,
    medium::{files::Medium, place::BackupPlace},
    tables::restore::TableRestore,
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

/// Until the cluster version has risen, the library could not remember the declaration.
pub(crate) async fn check_may_declare_remote(context: &Context) -> Result<(), Failure> {
    if context.stale_status().await?.cluster_version >= COMMAND_VERSION {
        return Ok(());
    }
    Err(Failure::new(
        ErrorCode::Conflict,
        "`--remote` cannot be used until the upgrade is finished",
    )
    .hint("vsctl cluster upgrade finish"))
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

/// Runs the checks for a backup that another library has written, all or in part.
pub(crate) async fn check_takeover(
    backup: &Backup,
    tables: &Tables,
    library: &BackupRegistration,
    cluster: &str,
    context: &Context,
) -> Result<(), Failure> {
    let mut videos = Vec::new();
    if backup.header.cluster != cluster && Backup::exists(&backup.medium) {
        videos = all_videos(&Filter::default(), context).await?;
        let listed = videos.iter().flat_map(|video| video.id.parse()).collect();
        check_same_library(backup, &listed, context).await?;
        check_keeps_list_of_missing(backup, &listed)?;
    }

    // An operator's runs leave the accounts of the other library in place.
    let has_foreign_accounts = tables.accounts().is_some_and(|it| it.origin.cluster != cluster);
    let has_unrestored = has_foreign_accounts
        && TableRestore::new(backup, tables, library, cluster, context)
            .await?
            .has_unrestored()
            .await?;
    check_restore_finished(backup, &videos, has_unrestored)
}

/// Another cluster may continue a backup only if it has the videos of that backup, as it does after
/// a restore.
async fn check_same_library(
    backup: &Backup,
    listed: &BTreeSet<VideoId>,
    context: &Context,
) -> Result<(), Failure> {
    // A restored video may have been trashed since, and another restore would leave it there.
    let trashed = all_videos(&Filter::parse("status=trashed")?, context).await?;
    let settled_packs = settled_packs(backup, listed, context).await?;
    let mut listed = listed.clone();
    listed.extend(trashed.iter().flat_map(|video| video.id.parse::<VideoId>()));

    listed.extend(purged_here(backup, &listed, context).await?);

    // A restore leaves out the removed videos, so they are not expected of a library that has at
    // least one video of the backup.
    let is_related = backup.ids().any(|id| listed.contains(&id));
    let is_expected = |id: &VideoId| {
        !is_related || backup.records.get(id).is_some_and(|record| !record.is_removed)
    };
    let is_absent = |id: &VideoId| !listed.contains(id) && !settled_packs.contains(id);
    let missing = backup.ids().filter(|id| is_absent(id) && is_expected(id)).count();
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

/// Lists the packs of a backup that the library has, or does not need because it lists none of their videos.
async fn settled_packs(
    backup: &Backup,
    listed: &BTreeSet<VideoId>,
    context: &Context,
) -> Result<BTreeSet<VideoId>, Failure> {
    let mut settled = BTreeSet::new();
    for record in backup.records.values() {
        let Some(pack) = record.pack() else { continue };
        let is_unneeded =
            record.follows_videos() && pack.videos.iter().all(|video| !listed.contains(video));

        // The packs are in no list of videos.
        if is_unneeded || find_video(&record.id.to_string(), false, context).await?.is_some() {
            settled.insert(record.id);
        }
    }
    Ok(settled)
}

/// Lists the videos of a backup that the library has had and purged. No restore would bring them back.
async fn purged_here(
    backup: &Backup,
    listed: &BTreeSet<VideoId>,
    context: &Context,
) -> Result<Vec<VideoId>, Failure> {
    let absent = Vec::from_iter(backup.ids().filter(|id| !listed.contains(id)));

    let mut purged = Vec::new();
    for page in absent.chunks(PAGE_ITEMS_MAX as usize) {
        let videos =
            page.iter().map(|id| v1::SavedVideo { id: id.to_string(), ..Default::default() });
        let request = v1::JudgeVideosRequest { source: None, videos: videos.collect() };
        let judged = context.query(request, rpc!(backup.judge_videos)).await?.items;

        let judged = page.iter().zip(judged);
        purged.extend(
            judged.filter(|(_, it)| it.verdict() == v1::VideoVerdict::Removed).map(|(id, _)| *id),
        );
    }
    Ok(purged)
}

/// A library that was restored from an incomplete backup would make it look complete, and erase the
/// only list of the videos that are missing.
pub(crate) fn check_keeps_list_of_missing(
    backup: &Backup,
    listed: &BTreeSet<VideoId>,
) -> Result<(), Failure> {
    let missing = backup.header.last_run.iter().flat_map(|run| &run.missing);
    let nowhere = missing
        .filter(|video| !listed.contains(&video.id) && !backup.records.contains_key(&video.id))
        .count();
    if nowhere == 0 {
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
fn check_restore_finished(
    backup: &Backup,
    videos: &[v1::Video],
    has_unrestored: bool,
) -> Result<(), Failure> {
    let has_lost_owner = |video: &&v1::Video| {
        let record = video.id.parse().ok().and_then(|id| backup.records.get(&id));
        video.owner.is_empty() && record.is_some_and(|record| !record.owner.is_empty())
    };
    let without_owner = videos.iter().filter(has_lost_owner).count();

    let (why, way_out) = if without_owner > 0 {
        let subject = match without_owner {
            1 => "1 video has".to_owned(),
            count => format!("{count} videos have"),
        };
        let why = format!(
            "{subject} an owner in the backup but not here: the accounts were not restored"
        );
        (why, ", or `vsctl video owner`")
    } else if has_unrestored {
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

/// A library that encrypts at rest begins a clear backup only if the user says so.
pub(crate) async fn check_may_begin_clear(
    place: &BackupPlace,
    context: &Context,
) -> Result<(), Failure> {
    if !context.status().await?.nodes.iter().any(v1::NodeInfo::encrypts_at_rest)
        || place.has_backup().await?
    {
        return Ok(());
    }
    Err(Failure::new(ErrorCode::Invalid, "the library is encrypted at rest, but the backup would not be")
        .hint("add `--key-file FILE`, and keep that file elsewhere; or add `--no-encrypt` or `--as-files`"))
}
