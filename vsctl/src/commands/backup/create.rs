//! `vsctl backup create`: copies what is missing from the backup.

use std::{
    collections::{BTreeSet, HashSet},
    path::{Path, PathBuf},
    sync::Arc,
    time::SystemTime,
};

use clap::Args;
use vs_client::{
    read::{reader::VideoReader, video::VideoManifest},
    rpc,
};
use vs_core::{
    error::{ErrorCode, Exit, Failure},
    id::VideoId,
    library::{file_names::paths_beside, folder::FOLDER_TAG},
    manifest::{ORIGINAL_TRACK, Track, TrackKind},
    media::rendition::Rendition,
    text::{counted, sanitize},
};
use vs_wire::v1;

use super::{
    access,
    added_tracks::AddedTracks,
    chat::SavedChat,
    contents::{Backup, OwnSettings, Record, SavedSource, TrackFile},
    last_run::{AccessOutcome, LastRun, MissingVideo},
    medium::{
        files::{Medium, is_outage},
        place::BackupPlace,
        source::TrackSource,
    },
    report::{Outcome, Report, Status},
    sinks, watching,
};
use crate::{
    app::{App, millis},
    commands::{
        download::names::paths_by_title, ls::all_videos, s3::scrub::fetch_tiers,
        settings::fetch_settings, upload::find_cluster,
    },
};

const AFTER_HELP: &str = "\
Examples:
  vsctl backup create /media/usb/films
  vsctl backup create /media/usb/films --as-files --prune --yes
  vsctl backup create s3://films/backup --key-file backup.key

The same command copies only what is new, and resumes. Videos that have left
the library stay in the backup until --prune. An admin also saves accounts,
links and the audit log. A new backup makes its --key-file if that is missing.";

/// Copy all videos with their details, the settings and the accounts
#[derive(Args, Debug)]
#[command(after_help = AFTER_HELP)]
pub(crate) struct CreateArgs {
    #[command(flatten)]
    place: BackupPlace,
    /// Ask the store to encrypt with its own keys (SSE-S3)
    #[arg(long)]
    sse: bool,
    /// Name files by title, for use without V-Stack; it is remembered
    #[arg(long, conflicts_with = "key_file")]
    as_files: bool,
    /// Read the files that are there, and replace damaged ones
    #[arg(long)]
    verify: bool,
    /// Delete what has left the library; asks first
    #[arg(long)]
    prune: bool,
}

/// Brings a backup up to date with its library.
struct Copier<'a> {
    args: &'a CreateArgs,
    app: &'a App,
    backup: Backup,
    /// The paths of the files of all records, in lower case, since USB disks ignore the case.
    taken: HashSet<String>,
}

/// What `--prune` deletes from a backup.
#[derive(Default)]
struct Leftovers {
    /// The videos that have left the library, including those whose record cannot be read.
    videos: Vec<VideoId>,
    /// The files that no record names any more.
    files: Vec<PathBuf>,
    /// The names of the accounts that have left the library.
    accounts: Vec<String>,
}

impl Leftovers {
    fn find(backup: &Backup, listed: &BTreeSet<VideoId>, app: &App) -> Self {
        // Files that stay only take space, which is no reason to fail the backup.
        let files = backup.unused_files().unwrap_or_else(|failure| {
            app.print_message(&format!("! unused files are not pruned: {failure}"));
            Vec::new()
        });

        Self {
            videos: backup.ids().filter(|id| !listed.contains(id)).collect(),
            files,
            accounts: access::removed_accounts(backup),
        }
    }

    fn is_empty(&self) -> bool {
        self.videos.is_empty() && self.files.is_empty() && self.accounts.is_empty()
    }
}

/// Runs `vsctl backup create`.
pub(super) async fn run(args: &CreateArgs, app: &App) -> anyhow::Result<Exit> {
    let report = Report::new(app)?;
    args.place.check(args.sse)?;

    // Only a caller who sees every video may ask for the settings, so anybody else is refused here.
    let settings = fetch_settings(app).await?;
    let (medium, lock) = args.place.open_to_write(args.sse, app).await?;
    let ended = update(medium, settings, report, args, app).await;
    if let Some(lock) = lock {
        lock.release().await;
    }
    ended
}

async fn update(
    medium: Medium,
    settings: Vec<v1::Setting>,
    mut report: Report<'_>,
    args: &CreateArgs,
    app: &App,
) -> anyhow::Result<Exit> {
    let cluster = find_cluster(app).await?;
    let began = SystemTime::now();
    let videos = all_videos(&Default::default(), app).await?;
    let listed: BTreeSet<VideoId> = videos.iter().flat_map(|video| video.id.parse()).collect();
    let mut backup =
        if Backup::exists(&medium) { Backup::open(medium)? } else { Backup::empty(medium) };

    check_same_library(&backup, &cluster, &listed)?;
    check_keeps_list_of_missing(&backup, &cluster, &listed)?;
    check_restore_finished(&backup, &cluster, &videos, app).await?;
    check_same_naming(&backup, args.as_files)?;

    backup.header.cluster = cluster;
    backup.header.settings = settings
        .into_iter()
        .filter(|setting| setting.is_set)
        .map(|setting| (setting.name, setting.value))
        .collect();
    backup.header.as_files |= args.as_files;
    let tiers = fetch_tiers(app).await?.into_iter();
    backup.header.tiers =
        tiers.map(|tier| (tier.name, tier.bucket.unwrap_or_default().place)).collect();

    let mut copier = Copier::new(args, app, backup);
    copier.copy_library(&videos, &mut report).await.map_err(|failure| match failure.code {
        ErrorCode::NoSpace => failure.hint("free some space, then run the same command"),
        _ => failure,
    })?;

    if app.connection.stale.value {
        app.print_message(
            "! with --stale a node may not list every video, so none counts as removed",
        );
    } else {
        copier.mark_removed(&listed, &mut report).await?;
    }

    if !app.dry_run && !report.has_failures() {
        record_backup(began, app).await;
        if let Err(failure) = copier.backup.medium.drop_unfinished().await {
            app.print_message(&format!(
                "! unfinished uploads may be left in the bucket: {failure}"
            ));
        }
    }
    report.finish("copied", Vec::new())
}

/// Another cluster may continue a backup only if it has the videos of that backup, as it does after
/// a restore.
fn check_same_library(
    backup: &Backup,
    cluster: &str,
    listed: &BTreeSet<VideoId>,
) -> Result<(), Failure> {
    // A restore leaves out the removed videos, so they are not expected of a library that has at
    // least one video of the backup.
    let is_related = backup.ids().any(|id| listed.contains(&id));
    let is_expected = |id: &VideoId| {
        !is_related || backup.records.get(id).is_some_and(|record| !record.is_removed)
    };
    let missing = backup.ids().filter(|id| !listed.contains(id) && is_expected(id)).count();
    if backup.header.cluster == cluster || missing == 0 {
        return Ok(());
    }

    let what = format!("{} is the backup of another library", backup.root.display());
    let folder = &backup.medium.arguments;
    Err(Failure::new(ErrorCode::Conflict, what)
        .because(format!("this one lacks {} of it; nothing was changed", counted(missing, "video")))
        .hint(format!("name another folder, or first `vsctl backup restore {folder}`")))
}

/// A library that was restored from an incomplete backup would make it look complete, and erase the
/// only list of the videos that are missing.
fn check_keeps_list_of_missing(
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
            "it lists {} that neither it nor this library has; nothing was changed",
            counted(nowhere, "video")
        ))
        .hint("finish it from the library that it was made of, or name another folder"))
}

/// A library that was restored from this backup without its accounts would overwrite the only
/// record of them.
async fn check_restore_finished(
    backup: &Backup,
    cluster: &str,
    videos: &[v1::Video],
    app: &App,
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
            "{subject} an owner in the backup, and none here: their accounts were not restored"
        );
        (why, ", or `vsctl video owner`")
    } else if access::has_unrestored(backup, cluster, app).await? {
        ("it has accounts or links that were never restored here".to_owned(), "")
    } else {
        return Ok(());
    };

    let folder = &backup.medium.arguments;
    Err(Failure::new(
        ErrorCode::Conflict,
        format!("this library has only a part of the backup in {}", backup.root.display()),
    )
    .because(format!("{why}; nothing was changed"))
    .hint(format!(
        "name another folder, or first, as an admin, `vsctl backup restore {folder}`{way_out}"
    )))
}

/// A backup whose files are named by hash cannot change to names by title.
fn check_same_naming(backup: &Backup, as_files: bool) -> Result<(), Failure> {
    if as_files && !backup.header.as_files && !backup.records.is_empty() {
        return Err(Failure::new(
            ErrorCode::Conflict,
            "this backup was begun without `--as-files`",
        )
        .hint("name another folder"));
    }
    Ok(())
}

/// Tells the library that it has a complete backup. If that fails, the backup is still good.
async fn record_backup(began: SystemTime, app: &App) {
    let request = v1::RecordBackupRequest { took_ms: began.elapsed().ok().map(millis) };
    let record = rpc!(operations.record_backup);
    if let Err(failure) = app.query("RecordBackup", request, record).await {
        app.print_message(&format!(
            "! the backup is complete, but `vsctl doctor` will not know: {}",
            failure.what
        ));
    }
}

/// Whether a track is copied. Renditions never are, and video and audio only if there is no
/// original to make them from.
fn is_needed(track: &Track, has_original: bool) -> bool {
    match track.kind {
        TrackKind::Video | TrackKind::Audio => {
            !has_original && Rendition::from_name(&track.name).is_none()
        }
        _ => true,
    }
}

/// The paths that a track may get with `--as-files`. Subtitles and posters are named after the first
/// file of their video, so that players find them.
fn names_by_title(
    manifest: &VideoManifest,
    track: &Track,
    record: &Record,
) -> Box<dyn Iterator<Item = PathBuf> + Send> {
    let is_beside = matches!(track.kind, TrackKind::Subtitle | TrackKind::Poster);
    match record.files.first().filter(|first| is_beside && first.is_named_by_title()) {
        Some(first) => Box::new(paths_beside(&first.path, track)),
        None => Box::new(paths_by_title(Path::new(""), FOLDER_TAG, &manifest.video, track)),
    }
}

fn lower_case(path: &Path) -> String {
    path.to_string_lossy().to_lowercase()
}

impl<'a> Copier<'a> {
    fn new(args: &'a CreateArgs, app: &'a App, backup: Backup) -> Self {
        let files = backup.records.values().flat_map(|record| &record.files);
        let taken = files.map(|file| lower_case(&file.path)).collect();
        Self { args, app, backup, taken }
    }

    /// Saves the accounts, and then the videos, oldest first. `videos` is sorted newest first.
    async fn copy_library(
        &mut self,
        videos: &[v1::Video],
        report: &mut Report<'_>,
    ) -> Result<(), Failure> {
        let mut wanted = Vec::new();
        for video in videos.iter().rev() {
            if video.stream() == v1::StreamState::Live {
                let title = sanitize(&video.title);
                self.app.print_message(&format!(
                    "! {title} is live; a backup after its end will have it"
                ));
            }

            // A stream is copied once it has ended, if anything was sent.
            if video.status() == v1::VideoStatus::Uploading || video.is_unrecorded_stream() {
                continue;
            }
            let id = video
                .id
                .parse()
                .map_err(|_| Failure::new(ErrorCode::Internal, "the server sent an invalid id"))?;
            wanted.push(MissingVideo { id, title: video.title.clone() });
        }

        // The list of what is missing is written first, since a full disk or a kill leaves no
        // chance to write it later.
        let mut run = LastRun {
            began_at_ms: self.app.style.now_ms,
            has_ended: false,
            missing: wanted
                .iter()
                .filter(|video| !self.backup.records.contains_key(&video.id))
                .cloned()
                .collect(),
            access: AccessOutcome::LeftOut,
        };
        self.note_run(&run).await?;

        run.access = access::save(&self.backup, self.app).await?;
        self.note_run(&run).await?;
        if run.access == AccessOutcome::LeftOut {
            self.app.print_message(
                "! accounts and links are not saved: that needs the role admin, and nodes of this \
                 release",
            );
        }

        // A full disk or a failing store ends the run. Otherwise it goes on with the next video.
        let removed_accounts = access::marked_as_removed(&self.backup);
        let mut failed = Vec::new();
        for video in wanted {
            let outcome = match self.copy_video(&video.id.to_string(), &removed_accounts).await {
                Err(failure) if failure.code == ErrorCode::NoSpace || is_outage(&failure) => {
                    return Err(failure);
                }
                outcome => outcome,
            };
            if outcome.is_err() {
                failed.push(video.clone());
            }
            report.add(video.id, &video.title, outcome);
        }

        if run.access != AccessOutcome::LeftOut && !self.app.dry_run {
            watching::save(&self.backup, self.app).await?;
            sinks::save(&self.backup, self.app).await?;
        }

        let has_saved_access = run.access == AccessOutcome::Saved && !self.app.dry_run;
        self.note_run(&LastRun { has_ended: true, missing: failed, ..run }).await?;

        // The audit log is never restored, so the backup is complete without it.
        if has_saved_access
            && let Err(failure) = access::save_audit_log(&self.backup, self.app).await
        {
            self.app.print_message(&format!("! the audit log is not saved: {failure}"));
        }
        Ok(())
    }

    /// Writes the state of this run into the header.
    async fn note_run(&mut self, run: &LastRun) -> Result<(), Failure> {
        self.backup.header.last_run = Some(run.clone());
        if self.app.dry_run { Ok(()) } else { self.backup.save_header().await }
    }

    /// Copies the files of a video that the backup does not have, and then writes its record.
    async fn copy_video(
        &mut self,
        id: &str,
        removed_accounts: &[String],
    ) -> Result<Outcome, Failure> {
        let reader = Arc::new(VideoReader::new(
            self.app.load_manifest(id).await?,
            self.app.connection.stale.value,
        ));
        let manifest = reader.manifest();
        let mut record = self.describe(&manifest).await?;
        let has_original = manifest.track(ORIGINAL_TRACK).is_some();
        let added = AddedTracks::of(&manifest, self.app).await?;

        let known = self.backup.records.get(&record.id).cloned();
        if let Some(known) = &known {
            record.keep_removed_accounts(known, removed_accounts);
        }

        let known_files: &[TrackFile] = match &known {
            Some(known) => &known.files,
            None => &[],
        };
        if !self.app.dry_run {
            self.free_replaced_names(&manifest, known_files).await?;
        }

        let mut copied_bytes = 0;
        for track in manifest.tracks.iter().filter(|track| is_needed(track, has_original)) {
            let file = self.file_for(&manifest, track, &record, known_files, &added).await?;
            let is_recorded = known_files
                .iter()
                .any(|known| known.path == file.path && known.sha256 == file.sha256);
            copied_bytes += self.copy_track(&reader, track, &file, is_recorded).await?;
            record.files.push(file);
        }
        if record.files.is_empty() {
            return Err(Failure::new(ErrorCode::NotFound, "it has no track yet")
                .hint(format!("vsctl show {}", record.id.short())));
        }

        // The record is written last, when all the files that it names are durable.
        let status = match &known {
            None => Status::Added,
            Some(known) if *known == record && copied_bytes == 0 => Status::Unchanged,
            Some(_) => Status::Updated,
        };
        if status != Status::Unchanged && !self.app.dry_run {
            self.backup.save(record).await?;
        }
        Ok(Outcome { status, bytes: copied_bytes })
    }

    /// Frees the names of the files whose track the video no longer has, for their successors.
    async fn free_replaced_names(
        &mut self,
        manifest: &VideoManifest,
        known_files: &[TrackFile],
    ) -> Result<(), Failure> {
        for old in known_files {
            let is_replaced =
                manifest.tracks.iter().all(|track| track.sha256.to_string() != old.sha256);
            if is_replaced {
                self.backup.free_name(manifest.id, old).await?;
                self.taken.remove(&lower_case(&old.path));
            }
        }
        Ok(())
    }

    /// Describes the file of a track, and chooses its path. A file that the backup has already
    /// keeps its path.
    async fn file_for(
        &mut self,
        manifest: &VideoManifest,
        track: &Track,
        record: &Record,
        known_files: &[TrackFile],
        added: &AddedTracks,
    ) -> Result<TrackFile, Failure> {
        let mut file = TrackFile {
            track: track.name.clone(),
            kind: track.kind.as_str().to_owned(),
            language: track.language.clone().unwrap_or_default(),
            details: track.details.clone(),
            is_sidecar: added.contains(track),
            bytes: track.bytes,
            sha256: track.sha256.to_string(),
            path: self.backup.path_by_hash(track.sha256),
        };

        let known = known_files.iter().find(|old| old.sha256 == file.sha256);
        if let Some(old) = known {
            file.path.clone_from(&old.path);
        } else if self.backup.header.as_files {
            self.take_free_name(&mut file, names_by_title(manifest, track, record)).await?;
        }
        Ok(file)
    }

    /// The record of a video, still without its files.
    async fn describe(&self, manifest: &VideoManifest) -> Result<Record, Failure> {
        let v1::RedundancyInfo { chosen: redundancy, chosen_tier: tier, .. } =
            self.chosen_redundancy(&manifest.video).await?;
        let renditions = manifest
            .tracks
            .iter()
            .map(|track| track.name.clone())
            .filter(|name| Rendition::from_name(name).is_some())
            .collect();

        let source = manifest.track(ORIGINAL_TRACK).is_none().then(|| SavedSource {
            chapters: manifest.chapters.iter().map(Into::into).collect(),
            recorded_at_ms: manifest.video.recorded_at_ms,
        });

        let video = manifest.video.clone();
        Ok(Record {
            id: manifest.id,
            chat: SavedChat::of(&manifest.video, self.app).await?,
            own: OwnSettings::of(&manifest.video),
            is_unplayable: manifest.video.status() == v1::VideoStatus::Failed,
            title: video.title,
            description: video.description,
            tags: video.tags.into_iter().map(|tag| (tag.key, tag.value)).collect(),
            file_name: video.file_name,
            created_at_ms: video.created_at_ms,
            owner: video.owner,
            viewers: video.private.then_some(video.viewers),
            redundancy,
            tier,
            renditions,
            files: Vec::new(),
            is_removed: false,
            views: video.views,
            viewed_at_ms: video.viewed_at_ms,
            file_modified_ms: video.file_modified_ms,
            source,
        })
    }

    /// The redundancy that was chosen for a video. Every release of `vsd` sends `auto`,
    /// `replicate:N` or `erasure`, which is the form that an upload takes.
    async fn chosen_redundancy(&self, video: &v1::Video) -> Result<v1::RedundancyInfo, Failure> {
        let request = v1::ListRedundancyRequest {
            consistency: self.app.consistency(),
            video: video.id.clone(),
            limit: 1,
            ..Default::default()
        };
        let list = rpc!(meta.list_redundancy);
        let mut answer = self.app.query("ListRedundancy", request, list).await?;
        Ok(answer.items.pop().unwrap_or_else(|| v1::RedundancyInfo {
            chosen: "auto".to_owned(),
            ..Default::default()
        }))
    }

    /// Gives the file the first of these paths that no record has, and that is either free on the
    /// disk or holds these bytes already.
    async fn take_free_name(
        &mut self,
        file: &mut TrackFile,
        paths: impl Iterator<Item = PathBuf>,
    ) -> Result<(), Failure> {
        for path in paths {
            file.path = path;
            if self.taken.contains(&lower_case(&file.path)) {
                continue;
            }
            let is_free = !self.backup.medium.exists(&self.backup.root.join(&file.path));
            if is_free || self.backup.is_intact(file).await? {
                break;
            }
        }
        self.taken.insert(lower_case(&file.path));
        Ok(())
    }

    /// Downloads a track, unless its file is there already. Without `--verify`, only the size of
    /// that file is checked. Returns the bytes that were copied, or that a dry run would copy.
    async fn copy_track(
        &self,
        reader: &Arc<VideoReader>,
        track: &Track,
        file: &TrackFile,
        is_recorded: bool,
    ) -> Result<u64, Failure> {
        let dest = self.backup.root.join(&file.path);
        let medium = &self.backup.medium;

        // A file gets its name when it is verified, but an object has it before it is read back.
        let is_trusted = !self.args.verify && (is_recorded || !medium.is_bucket());
        if medium.has_length(&dest, file.bytes)
            && (is_trusted || self.backup.is_intact(file).await?)
        {
            return Ok(0);
        }
        if self.app.dry_run {
            return Ok(file.bytes);
        }

        let reporter = self.app.progress_reporter();
        let task = &reporter.task(&reader.manifest().video.title);
        medium.store_track(&dest, TrackSource { reader, track, task }).await?;
        Ok(file.bytes)
    }

    /// Marks the videos that have left the library. With `--prune` it also deletes them.
    async fn mark_removed(
        &mut self,
        listed: &BTreeSet<VideoId>,
        report: &mut Report<'_>,
    ) -> Result<(), Failure> {
        let records = self.backup.records.values();
        let gone: Vec<_> = records.filter(|record| !listed.contains(&record.id)).cloned().collect();

        // The files of a video whose copy failed are in no record yet, so they would look unused.
        let may_prune = self.args.prune && !report.has_failures();
        if self.args.prune && !may_prune {
            self.app.print_message("! nothing is pruned until every video is copied");
        }
        let leftovers = if may_prune {
            Leftovers::find(&self.backup, listed, self.app)
        } else {
            Leftovers::default()
        };

        // The marks are saved before the question, so they stay if the user declines to prune.
        if !self.app.dry_run {
            for record in gone.iter().filter(|record| !record.is_removed) {
                self.backup.save(Record { is_removed: true, ..record.clone() }).await?;
            }
            self.backup.save_header().await?;
        }

        let prunes = !leftovers.is_empty();
        if prunes {
            self.prune(&leftovers).await?;
        }

        // A video that an earlier run has marked is reported again only when it is deleted.
        let status = if prunes { Status::Pruned } else { Status::Removed };
        for record in gone.iter().filter(|record| prunes || !record.is_removed) {
            report.add(record.id, &record.title, Ok(Outcome::without_bytes(status)));
        }
        Ok(())
    }

    /// Asks for confirmation, and deletes the leftovers. The caller reports the videos.
    async fn prune(&mut self, leftovers: &Leftovers) -> Result<(), Failure> {
        let app = self.app;
        let files = counted(leftovers.files.len(), "replaced file");

        if !app.dry_run {
            let videos = counted(leftovers.videos.len(), "removed video");
            let also = match leftovers.accounts.len() {
                0 => String::new(),
                count => format!(", {}", counted(count, "removed account")),
            };
            app.confirm(&format!("delete {videos}{also} and {files} from the backup, for good?"))
                .await?;

            self.backup.delete(&leftovers.videos, &leftovers.files).await?;
            if !leftovers.accounts.is_empty() {
                access::prune_removed_accounts(&self.backup).await?;
            }
        }

        if !leftovers.accounts.is_empty() {
            let names = leftovers.accounts.join(", ");
            app.print_change(
                &format!("delete the accounts {names}"),
                &format!("deleted the accounts {names}"),
            );
        }
        if !leftovers.files.is_empty() {
            app.print_change(&format!("delete {files}"), &format!("deleted {files}"));
        }
        Ok(())
    }
}
