//! `vsctl backup create`: copies what is missing from the backup.

use std::{collections::BTreeSet, pin::pin, time::SystemTime};

use clap::Args;
use vs_client::{
    rpc,
    s3::versions::{EXPIRE_VERSIONS, KEEPS_VERSIONS},
};
use vs_core::{
    error::{ErrorCode, Exit, Failure},
    id::VideoId,
    text::sanitize,
};
use vs_wire::v1;

use super::{
    access, channels,
    contents::Backup,
    copier::Copier,
    guards, heal,
    history::History,
    known::{self, BackupRegistration},
    last_run::{AccessOutcome, LastRun, MissingVideo},
    medium::{files::Medium, place::BackupPlace},
    playlists,
    prune::Pruner,
    reading::Reading,
    report::Report,
    runs::Run,
    salvage, sinks, sources, supervised, watching,
};
use crate::{
    app::{App, millis},
    commands::{
        ls::all_videos, settings::fetch_settings, tier::scrub::fetch_tiers, upload::find_cluster,
    },
};

const AFTER_HELP: &str = "\
Examples:
  vsctl backup create /media/usb/films
  vsctl backup create s3://films/backup --key-file backup.key

The backup remembers --as-files, --keep-days and --keep-months for later runs.
Without --verify, each run reads only a share of the files in the backup.";

/// Copy what is new of videos, details, settings and accounts; resumes
#[derive(Args, Debug)]
#[command(after_help = AFTER_HELP)]
pub(crate) struct CreateArgs {
    #[command(flatten)]
    place: BackupPlace,
    /// Ask the store to encrypt with its keys (SSE-S3)
    #[arg(long)]
    sse: bool,
    /// Name files by title, for use without V-Stack
    #[arg(long, conflicts_with = "key_file")]
    as_files: bool,
    /// Read every file, and replace damaged ones
    #[arg(long)]
    verify: bool,
    /// First repair damaged videos from the backup
    #[arg(long)]
    heal: bool,
    /// Delete what has left the library; asks first
    #[arg(long)]
    prune: bool,
    /// Begin again if the backup in the folder is gone
    #[arg(long)]
    new: bool,
    /// Keep one run a day for N days [default: 31]
    #[arg(long, value_name = "N", value_parser = clap::value_parser!(u16).range(..=3_660))]
    keep_days: Option<u16>,
    /// Keep one run a month for N months [default: 12]
    #[arg(long, value_name = "N", value_parser = clap::value_parser!(u16).range(..=1_200))]
    keep_months: Option<u16>,
}

/// Runs `vsctl backup create`.
pub(super) async fn run(args: &CreateArgs, app: &App) -> anyhow::Result<Exit> {
    let ended = Box::pin(run_locked(args, app)).await;
    supervised::report(&ended);
    ended
}

async fn run_locked(args: &CreateArgs, app: &App) -> anyhow::Result<Exit> {
    let report = Report::new(app)?;
    args.place.check(args.sse)?;

    // Only a caller who sees every video may ask for the settings, so anybody else is refused here.
    let settings = fetch_settings(app).await?;
    if let Some(folder) = args.place.as_folder().filter(|_| !args.new) {
        guards::check_not_gone(&folder, &BackupRegistration::fetch(&folder.place, app).await?)?;
    }

    let mut orphaned = pin!(supervised::orphaned());
    let (medium, lock) = tokio::select! {
        opened = args.place.open_to_write(args.sse, app) => opened?,
        () = &mut orphaned => return Ok(Exit::Terminated),
    };
    let ended = tokio::select! {
        ended = Box::pin(update(medium, settings, report, args, app)) => ended,
        () = orphaned => Ok(Exit::Terminated),
    };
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
    // It is fetched again under the lock, since another run may have ended after the first check.
    let library = BackupRegistration::fetch(&medium.place, app).await?;
    let began = SystemTime::now();
    let videos = all_videos(&Default::default(), app).await?;
    let listed: BTreeSet<VideoId> = videos.iter().flat_map(|video| video.id.parse()).collect();
    let mut backup =
        if Backup::exists(&medium) { Backup::open(medium)? } else { Backup::empty(medium) };

    guards::check_claimed(&backup, &cluster, &library)?;
    guards::check_same_library(&backup, &cluster, &listed, app).await?;
    guards::check_keeps_list_of_missing(&backup, &cluster, &listed)?;
    guards::check_restore_finished(&backup, &cluster, &videos, app).await?;
    guards::check_same_naming(&backup, args.as_files)?;

    backup.header.position = guards::check_not_rolled_back(&backup, &cluster, app).await?;
    backup.header.cluster = cluster;
    backup.header.owner = library.incarnation;
    backup.header.settings = settings
        .into_iter()
        .filter(|setting| setting.is_set)
        .map(|setting| (setting.name, setting.value))
        .collect();
    backup.header.as_files |= args.as_files;
    let tiers = fetch_tiers(app).await?.into_iter();
    backup.header.tiers =
        tiers.map(|tier| (tier.name, tier.bucket.unwrap_or_default().place)).collect();

    let has_quorum = has_quorum(app).await;
    let unhealed =
        if args.heal && has_quorum { Box::pin(heal::run(&backup, app)).await? } else { Vec::new() };
    if !app.dry_run {
        salvage::remove_unfinished(&backup);
    }

    let is_on_own_disk =
        !backup.medium.is_bucket() && guards::warn_if_on_own_disk(&backup.root, app).await?;
    let mut update = Update::begin(backup, library, has_quorum, args, app)?;
    update.known.is_on_own_disk = is_on_own_disk;
    update.copy_library(&videos, &mut report).await.map_err(|failure| match failure.code {
        ErrorCode::NoSpace => failure.hint("free some space, then run the same command"),
        _ => failure,
    })?;

    let Copier { backup, history, run_ms, .. } = &mut update.copier;
    if app.connection.stale.value {
        app.print_message(
            "! with --stale a node may not list every video, so none counts as removed",
        );
    } else {
        let pruner = Pruner { backup, history, app };
        pruner.mark_removed(&listed, *run_ms, args.prune, &mut report).await?;
    }

    if !app.dry_run && !report.has_failures() {
        if has_quorum {
            record_backup(began, app).await;
        }
        if let Err(failure) = backup.medium.drop_unfinished().await {
            app.print_message(&format!(
                "! unfinished uploads may be left in the bucket: {failure}"
            ));
        }
    }
    if !app.dry_run {
        update.tell_library().await;
    }

    if supervised::is_supervised() {
        return supervised::outcome(report.print("copied", true)?);
    }
    report.finish("copied", unhealed)
}

/// Without `--stale`, the run has got this far only because there is a quorum.
async fn has_quorum(app: &App) -> bool {
    let linearizable = v1::ListSettingsRequest::default();
    !app.connection.stale.value || app.query(linearizable, rpc!(admin.list_settings)).await.is_ok()
}

/// Tells the library that it has a complete backup. If that fails, the backup is still good.
async fn record_backup(began: SystemTime, app: &App) {
    let request = v1::RecordBackupRequest { took_ms: began.elapsed().ok().map(millis) };
    if let Err(failure) = app.query(request, rpc!(operations.record_backup)).await {
        app.print_message(&format!(
            "! the backup is complete, but `vsctl doctor` will not know: {}",
            failure.what
        ));
    }
}

/// One run, from its first write to its last.
struct Update<'a> {
    app: &'a App,
    copier: Copier<'a>,
    reading: Reading,
    /// What the library knows of the backup, and is to be told.
    known: v1::KnownBackup,
    /// Without a quorum the library can be told nothing, and hands out no accounts.
    has_quorum: bool,
}

impl<'a> Update<'a> {
    /// Decides on the time of the run, and on the videos whose files it reads. Nothing is written.
    fn begin(
        backup: Backup,
        library: BackupRegistration,
        has_quorum: bool,
        args: &CreateArgs,
        app: &'a App,
    ) -> Result<Self, Failure> {
        let mut history = History::read(&backup)?;
        for failure in history.unreadable.values() {
            app.print_message(&format!("! {}; the earlier records in it are lost", failure.what));
        }
        let retention = &mut history.runs.retention;
        retention.days = args.keep_days.unwrap_or(retention.days);
        retention.months = args.keep_months.unwrap_or(retention.months);

        let now_ms = app.style.now_ms;
        let last_ms = backup.header.last_run.as_ref().map_or(now_ms, |run| run.began_at_ms);
        let size_of = |id: &VideoId| backup.records[id].files.iter().map(|file| file.bytes).sum();
        let sizes: Vec<_> = backup.records.keys().map(|id| (*id, size_of(id))).collect();

        // `verify` may have found damage that it could not note in the backup.
        let mut reading = Reading::read(&backup);
        let known = library.backup.unwrap_or_default();
        let noted = reading.damaged.len() + backup.unreadable.len();
        let to_read = if args.verify || known.damaged_videos > noted as u64 {
            reading.end_pass(now_ms);
            backup.records.keys().copied().collect()
        } else if app.dry_run {
            BTreeSet::new()
        } else {
            reading.take_share(&sizes, now_ms.saturating_sub(last_ms), now_ms)
        };

        let known = v1::KnownBackup { place: backup.medium.place.clone(), ..known };
        Ok(Self {
            app,
            copier: Copier::new(backup, history, to_read, args.verify, app),
            reading,
            known,
            has_quorum,
        })
    }

    /// Saves the accounts, and then the videos, oldest first. `videos` is sorted newest first.
    async fn copy_library(
        &mut self,
        videos: &[v1::Video],
        report: &mut Report<'_>,
    ) -> Result<(), Failure> {
        let app = self.app;
        let wanted = videos_to_copy(videos, app)?;

        // The list of what is missing is written first, since a full disk or a kill leaves no
        // chance to write it later.
        let records = &self.copier.backup.records;
        let mut run = LastRun {
            began_at_ms: app.style.now_ms,
            has_ended: false,
            missing: wanted
                .iter()
                .filter(|video| !records.contains_key(&video.id))
                .cloned()
                .collect(),
            access: AccessOutcome::LeftOut,
        };
        self.note_run(&run).await?;
        if !app.dry_run {
            self.copier.history.save_runs(&self.copier.backup).await?;
            self.note_in_library(self.known.clone()).await;
        }

        if self.has_quorum {
            run.access = access::save(&self.copier.backup, app).await?;
        }
        if run.access != AccessOutcome::LeftOut && !app.dry_run {
            channels::save(&self.copier.backup, app).await?;
            playlists::save(&self.copier.backup, app).await?;
            sources::save(&self.copier.backup, app).await?;
        }
        self.note_run(&run).await?;
        if !self.has_quorum {
            app.print_message("! without a quorum, only videos, details and settings are saved");
        } else if run.access == AccessOutcome::LeftOut {
            app.print_message(
                "! accounts and links are not saved: that needs the role admin, and nodes of this \
                 release",
            );
        }

        let failed = self.copier.copy_videos(wanted, report).await?;
        if app.dry_run {
            return Ok(());
        }
        self.reading.damaged = self.copier.read_other_files(&self.reading.damaged).await?;

        let backup = &self.copier.backup;
        if run.access != AccessOutcome::LeftOut {
            watching::save(backup, app).await?;
            sinks::save(backup, app).await?;
        }
        self.reading.save(backup).await?;
        let is_complete = failed.is_empty();
        let ended = Run::new(self.copier.run_ms, app.style.now_ms, is_complete);
        self.copier.history.end_run(backup, ended).await?;

        let has_saved_access = run.access == AccessOutcome::Saved;
        self.note_run(&LastRun { has_ended: true, missing: failed, ..run }).await?;

        // The audit log is never restored, so the backup is complete without it.
        if has_saved_access
            && let Err(failure) = access::save_audit_log(&self.copier.backup, app).await
        {
            app.print_message(&format!("! the audit log is not saved: {failure}"));
        }
        Ok(())
    }

    /// Writes the state of this run into the header.
    async fn note_run(&mut self, run: &LastRun) -> Result<(), Failure> {
        let backup = &mut self.copier.backup;
        backup.header.last_run = Some(run.clone());
        if self.app.dry_run { Ok(()) } else { backup.save_header().await }
    }

    /// Tells the library what this run has found, for `vsctl doctor`.
    async fn tell_library(self) {
        let Backup { medium, records, unreadable, .. } = &self.copier.backup;
        let keeps_versions = medium.keeps_versions().await.unwrap_or(self.known.keeps_versions);
        if keeps_versions {
            self.app.print_message(&format!("! the bucket {KEEPS_VERSIONS}; {EXPIRE_VERSIONS}"));
        }

        for id in unreadable.keys() {
            self.app.print_message(&format!(
                "! the record of video {} is damaged, and the library cannot replace it; `--prune` deletes it",
                id.short()
            ));
        }

        // A damaged video may have been pruned since it was read.
        let damaged = self.reading.damaged.iter().filter(|id| records.contains_key(id));
        let known = v1::KnownBackup {
            run_at_ms: self.app.style.now_ms,
            all_read_at_ms: self.reading.all_read_at_ms.max(self.known.all_read_at_ms),
            damaged_videos: (damaged.count() + unreadable.len()) as u64,
            keeps_versions,
            ..self.known.clone()
        };
        self.note_in_library(known).await;
    }

    async fn note_in_library(&self, known: v1::KnownBackup) {
        if self.has_quorum {
            known::note(known, self.app).await;
        }
    }
}

/// The videos that have something to copy, oldest first.
fn videos_to_copy(videos: &[v1::Video], app: &App) -> Result<Vec<MissingVideo>, Failure> {
    let mut wanted = Vec::new();
    for video in videos.iter().rev() {
        if video.stream() == v1::StreamState::Live {
            let title = sanitize(&video.title);
            app.print_message(&format!("! {title} is live; a backup after its end will have it"));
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
    Ok(wanted)
}
