//! `vsctl backup restore`: uploads the videos that are missing from the library or damaged in it,
//! under the same ids.

use std::{
    path::{Path, PathBuf},
    time::Duration,
};

use clap::Args;
use vs_client::rpc;
use vs_core::{
    error::{ErrorCode, Exit, Failure},
    hash::Hash,
    limit::{ID_PREFIX_MIN, LIBRARY_VERSION, LIVE_VERSION, SIDECAR_BYTES_MAX, SIDECARS_MAX},
    manifest::{ORIGINAL_TRACK, TrackKind},
    text::{counted, is_same_text, sanitize, shell_quote_path},
};
use vs_wire::v1;

use super::{
    access,
    contents::{Backup, Record, TrackFile},
    medium::{files::is_outage, place::BackupPlace, scratch::Scratch},
    report::{Outcome, Report, Status},
    sinks,
    verify::check_files,
    watching,
};
use crate::{
    app::App,
    commands::{
        access::viewers::set_viewers,
        download::join::{LocalTrack, join_tracks},
        s3::scrub::fetch_tiers,
        settings,
        upgrade::fetch_upgrade,
        upload::{
            files::Input,
            find_cluster,
            limits::RateLimiter,
            one_file::{TransferOptions, upload_file},
            options::{OnDuplicate, Redundancy, RestoredVideo, VideoOptions, WaitUntil},
        },
    },
};

const POLL_INTERVAL: Duration = Duration::from_millis(500);

const AFTER_HELP: &str = "\
Examples:
  vsctl backup restore /media/usb/films
  vsctl backup restore /media/usb/films \"Big Buck Bunny\"

Videos that the library has stay as they are, unless they are damaged. The same
command resumes. An admin also restores accounts and links; none is replaced.
Exits 8 if the backup is not complete, after it has restored all that is there.";

/// Upload the videos of a backup that the library does not have
#[derive(Args, Debug)]
#[command(after_help = AFTER_HELP)]
pub(crate) struct RestoreArgs {
    #[command(flatten)]
    place: BackupPlace,
    /// Only these, by id, prefix or title; also removed ones
    #[arg(value_name = "ID")]
    videos: Vec<String>,
    /// Also all videos that had left the library
    #[arg(long, conflicts_with = "videos")]
    removed: bool,
    /// Also this account, although it was removed; may be repeated
    #[arg(long = "account", value_name = "NAME", conflicts_with = "videos")]
    accounts: Vec<String>,
}

/// From this cluster version on, a library can restore accounts, links, and the dates, views and
/// owner of a video.
const DETAILS_VERSION: u32 = 9;

/// Brings the videos of a backup back into a library.
struct Restorer<'a> {
    backup: &'a Backup,
    cluster: String,
    /// The names of the library's accounts. None if the library refused to list them.
    accounts: Option<Vec<String>>,
    /// The names of the library's tiers.
    tiers: Vec<String>,
    /// Whether the library has reached [`DETAILS_VERSION`].
    takes_details: bool,
    /// Whether it has reached [`LIVE_VERSION`].
    takes_messages: bool,
    /// Whether a video that the library has may still be without its owner or a viewer.
    may_assign_accounts: bool,
    /// The names that were given with `--account`.
    restored_accounts: &'a [String],
    app: &'a App,
}

/// Runs `vsctl backup restore`.
pub(super) async fn run(args: &RestoreArgs, app: &App) -> anyhow::Result<Exit> {
    let backup = Backup::open(args.place.open().await?)?;
    let mut report = Report::new(app)?;
    let records = select_records(&backup, args, app)?;
    let is_whole_backup = args.videos.is_empty();

    let version = check_release(&args.place.dir, app).await?;
    let takes_details = version >= DETAILS_VERSION;
    let current_settings = settings::fetch_settings(app).await?;
    let cluster = find_cluster(app).await?;
    let is_other_cluster = cluster != backup.header.cluster;

    let mut other_failures = Vec::new();
    if is_whole_backup {
        // The accounts come first, so that the videos find their owners. If that fails, the videos
        // are restored all the same.
        if takes_details && let Err(failure) = access::restore(&backup, &args.accounts, app).await {
            other_failures.push(failure);
        }
        report.add_unreadable(&backup.unreadable);
        if is_other_cluster {
            restore_settings(&backup, current_settings, app).await?;
        }
    }

    let restorer = Restorer {
        backup: &backup,
        cluster,
        accounts: account_names(app).await?,
        tiers: tier_names(&backup, app).await?,
        takes_details,
        takes_messages: version >= LIVE_VERSION,
        may_assign_accounts: takes_details && (is_other_cluster || !args.accounts.is_empty()),
        restored_accounts: &args.accounts,
        app,
    };
    for record in records {
        match restorer.restore(record).await {
            Err(failure) if failure.code == ErrorCode::Unreachable || is_outage(&failure) => {
                return Err(failure.hint("run the same command to resume").into());
            }
            outcome => report.add(record.id, &record.title, outcome),
        }
    }

    // `check_release` has warned of a library that remembers nothing yet.
    let watching = watching::restore(&backup, app).await;
    other_failures.extend(watching.err().filter(|failure| failure.code != ErrorCode::NotSupported));
    if is_whole_backup {
        other_failures.extend(sinks::restore(&backup, app).await.err());
    }

    print_left_out(&backup, args, app);
    // An incomplete backup is only worth a warning if it had all the videos that were named.
    match backup.check_complete(app) {
        Err(failure) if is_whole_backup => other_failures.push(failure),
        Err(failure) => {
            app.print_message(&format!("! {}: see `vsctl backup verify`", failure.what))
        }
        Ok(()) => {}
    }
    report.finish("uploaded", other_failures)
}

/// The records that the arguments ask for, oldest first. Fails if a name matches none.
fn select_records<'a>(
    backup: &'a Backup,
    args: &RestoreArgs,
    app: &App,
) -> Result<Vec<&'a Record>, Failure> {
    for name in &args.videos {
        if !backup.records.values().any(|record| is_named(record, name)) {
            let mut failure =
                Failure::new(ErrorCode::NotFound, format!("the backup has no video `{name}`"));
            if let Err(incomplete) = backup.check_complete(app) {
                failure = failure.because(incomplete.what);
            }
            return Err(failure.hint("`vsctl backup verify DIR -o wide` lists them"));
        }
    }

    let mut records: Vec<&Record> = backup.records.values().collect();
    if !args.videos.is_empty() {
        records.retain(|record| args.videos.iter().any(|name| is_named(record, name)));
    } else if !args.removed {
        records.retain(|record| !record.is_removed);
    }
    records.sort_by_key(|record| record.created_at_ms);
    Ok(records)
}

/// Whether `name` is the id of a video, a prefix of it that is long enough, or its title.
fn is_named(record: &Record, name: &str) -> bool {
    let is_id_prefix = name.len() >= ID_PREFIX_MIN && record.id.to_string().starts_with(name);
    let mut titles = record.own.stored_title.iter().chain([&record.title]);
    is_id_prefix || titles.any(|title| is_same_text(title, name))
}

/// Refuses a library that is too old for a restore. Returns its cluster version, and warns of what
/// that leaves out.
async fn check_release(dir: &Path, app: &App) -> Result<u32, Failure> {
    let upgrade = match fetch_upgrade(app).await {
        // Such a release would give the videos new ids, and show the private ones.
        Err(failure) if failure.code == ErrorCode::NotSupported => {
            let what = "this library runs a release without backups";
            return Err(Failure::new(ErrorCode::NotSupported, what).hint(format!(
                "upgrade it, or upload a backup of `--as-files`: `vsctl upload -r {}`",
                shell_quote_path(dir)
            )));
        }
        upgrade => upgrade?,
    };

    if upgrade.cluster_version < DETAILS_VERSION {
        app.print_message(&format!(
            "! accounts, links, dates and views are not restored before cluster version \
             {DETAILS_VERSION}: `vsctl cluster upgrade status`"
        ));
    }
    if upgrade.cluster_version < LIBRARY_VERSION {
        app.print_message(&format!(
            "! positions, edited series, and the viewers and links of folders are not restored \
             before cluster version {LIBRARY_VERSION}: `vsctl cluster upgrade status`"
        ));
    }
    if upgrade.cluster_version < LIVE_VERSION {
        app.print_message(&format!(
            "! messages are not restored before cluster version {LIVE_VERSION}: \
             `vsctl cluster upgrade status`"
        ));
    }
    Ok(upgrade.cluster_version)
}

/// Gives the values of the backup to those settings that nobody has set in this library.
async fn restore_settings(
    backup: &Backup,
    current: Vec<v1::Setting>,
    app: &App,
) -> anyhow::Result<()> {
    for setting in current.into_iter().filter(|setting| !setting.is_set) {
        if let Some(value) = backup.header.settings.get(&setting.name) {
            settings::set(setting.name, Some(*value), app).await?;
        }
    }
    Ok(())
}

/// None if the library refuses to list its accounts. That is no error: an operator may restore
/// videos, but may not list accounts.
async fn account_names(app: &App) -> Result<Option<Vec<String>>, Failure> {
    let list = rpc!(access.list_accounts);
    match app.query("ListAccounts", v1::ListAccountsRequest {}, list).await {
        Ok(accounts) => Ok(Some(accounts.items.into_iter().map(|account| account.name).collect())),
        Err(failure) if matches!(failure.code, ErrorCode::Denied | ErrorCode::NotSupported) => {
            Ok(None)
        }
        Err(failure) => Err(failure),
    }
}

/// Warns of the tiers that the library does not have, before their videos fill its disks.
async fn tier_names(backup: &Backup, app: &App) -> Result<Vec<String>, Failure> {
    let names: Vec<_> = fetch_tiers(app).await?.into_iter().map(|tier| tier.name).collect();
    for (name, place) in backup.header.tiers.iter().filter(|(name, _)| !names.contains(name)) {
        app.print_message(&sanitize(&format!(
            "! any videos of tier {name} ({place}) go to the disks; if they do not fit, stop this \
             and run `vsctl tier add {name}` with a new prefix"
        )));
    }
    Ok(names)
}

/// Warns of removed videos and of settings that were not restored.
fn print_left_out(backup: &Backup, args: &RestoreArgs, app: &App) {
    let removed = backup.records.values().filter(|record| record.is_removed).count();
    if removed > 0 && !args.removed && args.videos.is_empty() {
        app.print_message(&format!(
            "! left out: {} that had left the library; add `--removed`",
            counted(removed, "video")
        ));
    }

    if !backup.has_header {
        app.print_message(
            "! backup.json is missing, so no setting is restored: `vsctl settings ls`",
        );
    }
}

impl Restorer<'_> {
    /// Does for one video whatever its state in the library calls for.
    async fn restore(&self, record: &Record) -> Result<Outcome, Failure> {
        let is_new = match self.find(record).await? {
            None => true,
            Some(video) if video.status() == v1::VideoStatus::Trashed => {
                return Ok(Outcome::without_bytes(Status::Trashed));
            }
            Some(video) if video.damaged => false,
            Some(video) => {
                let has_added = self.finish_earlier_restore(record, &video).await?;
                if !has_added {
                    self.warn_if_unowned(record, &video);
                }
                let status = if has_added { Status::Completed } else { Status::Present };
                return Ok(Outcome::without_bytes(status));
            }
        };

        // What comes from a bucket is verified as it is fetched.
        let bytes = if self.backup.medium.is_bucket() {
            record.files.iter().map(|file| file.bytes).sum()
        } else {
            check_files(self.backup, record).await?
        };
        if !self.app.dry_run {
            if is_new {
                self.upload_missing(record).await?;
            } else {
                self.upload(record, false).await?;
            }
        }

        let status = if is_new { Status::Restored } else { Status::Repaired };
        Ok(Outcome { status, bytes })
    }

    /// Uploads a video that the library does not have, and adds its details.
    async fn upload_missing(&self, record: &Record) -> Result<(), Failure> {
        if let Err(failure) = self.upload(record, true).await {
            // A file that ffmpeg could not read before the backup is expected to fail again.
            let is_as_before = record.is_unplayable && self.has_unplayable_original(record).await;
            if !is_as_before {
                return Err(failure);
            }
            self.app.print_message(&sanitize(&format!(
                "! {}: its file is back, but {}",
                record.title, failure.what
            )));
        }

        self.complete(record).await?;
        Ok(())
    }

    /// Does what an earlier restore of a video may have left undone. A video that somebody has
    /// edited since is not touched. Returns whether it got tracks, an owner or viewers.
    async fn finish_earlier_restore(
        &self,
        record: &Record,
        video: &v1::Video,
    ) -> Result<bool, Failure> {
        let is_edited = video.revision > 1;
        if is_edited || self.app.dry_run {
            return Ok(false);
        }

        // The date is restored last, so with another date the earlier run may have ended too soon.
        if video.created_at_ms != record.created_at_ms {
            self.wait_until_processed(record).await?;
            self.complete(record).await
        } else if self.may_assign_accounts {
            self.assign_accounts(record, video).await
        } else {
            Ok(false)
        }
    }

    /// A video that was edited, or whose owner was removed, does not get its owner from a restore.
    fn warn_if_unowned(&self, record: &Record, video: &v1::Video) {
        let has_account = self.accounts.as_ref().is_some_and(|all| all.contains(&record.owner));
        if video.owner.is_empty() && has_account && !self.app.dry_run {
            let Record { id, title, owner, .. } = record;
            self.app.print_message(&sanitize(&format!(
                "! {title} has no owner; if {owner} is who owned it: `vsctl video owner {} {owner}`",
                id.short()
            )));
        }
    }

    async fn wait_until_processed(&self, record: &Record) -> Result<(), Failure> {
        while let Some(video) = self.find(record).await?
            && video.status() == v1::VideoStatus::Processing
        {
            tokio::time::sleep(POLL_INTERVAL).await;
        }
        Ok(())
    }

    /// The video of a record, if the library has it.
    async fn find(&self, record: &Record) -> Result<Option<v1::Video>, Failure> {
        let request = v1::GetVideoRequest { video: record.id.to_string(), ..Default::default() };
        match self.app.query("GetVideo", request, rpc!(meta.get_video)).await {
            Err(failure) if failure.code == ErrorCode::NotFound => Ok(None),
            found => Ok(found?.video),
        }
    }

    /// Whether the library has stored the record's only file as the original of a failed video. It
    /// does that with a file that ffmpeg cannot read.
    async fn has_unplayable_original(&self, record: &Record) -> bool {
        // If there is no manifest, the caller reports why the upload failed.
        let Ok(manifest) = self.app.load_manifest(&record.id.to_string()).await else {
            return false;
        };
        let [file] = record.files.as_slice() else { return false };

        let original = manifest.track(ORIGINAL_TRACK);
        let is_stored = original.is_some_and(|track| track.sha256.to_string() == file.sha256);
        is_stored && manifest.video.status() == v1::VideoStatus::Failed
    }

    /// Warns if the library has no such account. If accounts cannot be listed, it is assumed to
    /// exist.
    fn has_account(&self, name: &String, record: &Record) -> bool {
        let has = self.accounts.as_ref().is_none_or(|all| all.contains(name));
        if !has {
            self.app.print_message(&sanitize(&format!(
                "! {}: this library has no account {name}",
                record.title
            )));
        }
        has
    }

    /// Reads the wanted files of a record into memory.
    async fn read_sidecars(
        &self,
        record: &Record,
        is_wanted: impl Fn(&TrackFile) -> bool,
    ) -> Result<Vec<v1::Sidecar>, Failure> {
        let mut sidecars = Vec::new();
        for file in &record.files {
            if is_wanted(file) {
                let path = self.backup.root.join(&file.path);
                let data = self.backup.medium.read_track(&path, file.content()?).await?;
                let details = Some((&file.details).into());
                sidecars.push(v1::Sidecar { data, language: file.language.clone(), details });
            }
        }
        Ok(sidecars)
    }

    /// Uploads the original of a video, or its joined tracks if there is none. Unless it `is_new`,
    /// that repairs the video that the library has.
    async fn upload(&self, record: &Record, is_new: bool) -> Result<(), Failure> {
        let original = record.files.iter().find(|file| file.track == ORIGINAL_TRACK);
        // This folder is deleted when it is dropped, so it has to outlive the upload.
        let mut scratch = Scratch::default();
        let path = match original {
            Some(file) => local_track(self.backup, file, &mut scratch).await?,
            None => joined_file(self.backup, record, &mut scratch).await?,
        };

        let options = self.video_options(record, is_new, original.is_some()).await?;
        if !is_new && original.is_none() {
            return Err(Failure::new(
                ErrorCode::Conflict,
                "without its original it cannot be repaired in place",
            )
            .hint(format!("`vsctl purge {}`, then restore again", record.id.short())));
        }

        let transfer = TransferOptions {
            encoding: None,
            options,
            wait: WaitUntil::Ready,
            limiter: RateLimiter::new(None),
            resumable: original.is_some() && !self.backup.medium.is_bucket(),
            cluster: self.cluster.clone(),
            roots: Vec::new(),
            session: None,
        };
        let input = Input::File(path, Vec::new());
        let reporter = self.app.progress_reporter();
        let uploaded = upload_file(&input, true, &transfer, &reporter, self.app).await;
        uploaded.failure.map_or(Ok(()), Err)
    }

    /// All that an upload can say about the video of a record.
    async fn video_options(
        &self,
        record: &Record,
        is_new: bool,
        has_original: bool,
    ) -> Result<VideoOptions, Failure> {
        // An upload takes only so many sidecars. `complete` adds the rest to a new video.
        let mut sidecars = self.read_sidecars(record, |file| file.is_sidecar).await?;
        sidecars.truncate(SIDECARS_MAX);
        let mut bytes = 0;
        sidecars.retain(|sidecar| {
            bytes += sidecar.data.len();
            bytes <= SIDECAR_BYTES_MAX
        });

        // A new video gets its owner later, with its details, since a quota must not keep it from
        // coming back.
        let gets_owner_later = is_new && self.takes_details;
        let names_owner = !gets_owner_later
            && !record.owner.is_empty()
            && self.has_account(&record.owner, record);
        let owner = if names_owner { record.owner.clone() } else { String::new() };

        Ok(VideoOptions {
            title: Some(record.own.stored_title.as_ref().unwrap_or(&record.title).clone()),
            facts: record.own.facts.clone(),
            base_folder: Default::default(),
            description: record.description.clone(),
            tags: record
                .tags
                .clone()
                .into_iter()
                .map(|(key, value)| v1::Tag { key, value })
                .collect(),
            keep_original: has_original,
            renditions: "none".to_owned(),
            redundancy: if self.tiers.contains(&record.tier) {
                Redundancy::Tier(record.tier.clone())
            } else {
                record
                    .redundancy
                    .parse()
                    .map_err(|why: String| Failure::new(ErrorCode::Invalid, why))?
            },
            on_duplicate: if is_new { OnDuplicate::New } else { OnDuplicate::Skip },
            // A repair must not give a video viewers of its own that only its folder had.
            private: record.viewers.is_some() && (is_new || record.own.viewers_to_wire().is_none()),
            restored: RestoredVideo {
                id: if is_new { record.id.to_string() } else { String::new() },
                owner,
                file_name: Some(record.file_name.clone()),
                sidecars,
            },
        })
    }

    /// Restores what an upload cannot carry. Each step may be repeated. Returns whether tracks were
    /// missing.
    async fn complete(&self, record: &Record) -> Result<bool, Failure> {
        let has_added = self.add_missing_tracks(record).await?;
        if self.takes_messages
            && let Some(chat) = &record.chat
        {
            chat.restore(record.id, self.app).await?;
        }

        // The details come last: once it has its date, the video counts as restored.
        if self.takes_details {
            self.restore_details(record).await?;
        } else {
            self.restore_viewers(record).await?;
        }
        Ok(has_added)
    }

    /// Adds the subtitles, posters and renditions that the video does not have. Returns whether
    /// there were any.
    async fn add_missing_tracks(&self, record: &Record) -> Result<bool, Failure> {
        let video = record.id.to_string();
        let tracks = self.app.load_manifest(&video).await?.tracks;

        // Subtitles that are no sidecars are compared too, because one that came from the original
        // may have been replaced by another with its name.
        let mut missing = self
            .read_sidecars(record, |file| {
                file.is_sidecar || file.kind == TrackKind::Subtitle.as_str()
            })
            .await?;
        let hashes: Vec<_> = tracks.iter().map(|track| track.sha256).collect();
        missing.retain(|sidecar| !hashes.contains(&Hash::of(&sidecar.data)));
        let needs_renditions =
            record.renditions.iter().any(|name| tracks.iter().all(|track| track.name != *name));
        let has_added = needs_renditions || !missing.is_empty();

        let add = rpc!(meta.add_track);
        let empty = v1::AddTrackRequest { video, ..Default::default() };
        for sidecar in missing {
            let request = v1::AddTrackRequest { sidecar: Some(sidecar), ..empty.clone() };
            self.app.mutate("AddTrack", request, add).await?;
        }
        if needs_renditions {
            let request = v1::AddTrackRequest { renditions: record.renditions.join(","), ..empty };
            self.app.mutate("AddTrack", request, add).await?;
        }
        Ok(has_added)
    }

    /// Gives a private video those of its viewers that have an account here. It stands in for
    /// `restore_details` before [`DETAILS_VERSION`].
    async fn restore_viewers(&self, record: &Record) -> Result<(), Failure> {
        let saved = record.viewers.iter().flatten();
        let viewers: Vec<_> =
            saved.filter(|name| self.has_account(name, record)).cloned().collect();
        if !viewers.is_empty() {
            set_viewers(record.id.to_string(), Some(viewers), self.app).await?;
        }
        Ok(())
    }

    /// Sets the owner and the viewers of a video that was restored before they had an account here.
    /// Returns whether they have changed.
    async fn assign_accounts(&self, record: &Record, video: &v1::Video) -> Result<bool, Failure> {
        let has_viewers = record.viewers.iter().flatten().all(|name| video.viewers.contains(name));
        if video.owner == record.owner && has_viewers {
            return Ok(false);
        }

        self.restore_details(record).await?;
        let now = self.find(record).await?;
        Ok(now.is_some_and(|now| now.owner != video.owner || now.viewers != video.viewers))
    }

    /// Restores the dates, views, owner and viewers, and warns of accounts that are missing.
    async fn restore_details(&self, record: &Record) -> Result<(), Failure> {
        let request = v1::RestoreVideoDetailsRequest {
            video: record.id.to_string(),
            created_at_ms: record.created_at_ms,
            file_modified_ms: record.file_modified_ms,
            views: record.views,
            viewed_at_ms: record.viewed_at_ms,
            owner: record.owner.clone(),
            private: record.viewers.is_some(),
            viewers: record.viewers.clone().unwrap_or_default(),
            restored_accounts: self.restored_accounts.to_vec(),
            media: saved_media(record),
            settings: record.own.viewers_to_wire(),
        };
        let restore = rpc!(backup.restore_video_details);
        let answer = self.app.query("RestoreVideoDetails", request, restore).await?;

        for name in answer.missing_accounts {
            let what = format!("{}: this library has no account {name}", record.title);
            self.app.print_message(&format!("! {}; add it, and restore again", sanitize(&what)));
        }
        Ok(())
    }
}

/// What a video without an original gets back beside its joined tracks.
fn saved_media(record: &Record) -> Option<v1::SavedMedia> {
    let source = record.source.as_ref()?;
    let audio = record.files.iter().filter(|file| file.kind == TrackKind::Audio.as_str());
    Some(v1::SavedMedia {
        chapters: source.chapters.iter().map(Into::into).collect(),
        recorded_at_ms: source.recorded_at_ms,
        audio: audio.map(|file| (&file.details).into()).collect(),
    })
}

async fn local_track(
    backup: &Backup,
    file: &TrackFile,
    scratch: &mut Scratch,
) -> Result<PathBuf, Failure> {
    backup.medium.local_track(&backup.root.join(&file.path), file.content()?, scratch).await
}

/// Joins the tracks into one file in `scratch`, for a video whose original was not kept. Nothing is
/// encoded.
async fn joined_file(
    backup: &Backup,
    record: &Record,
    scratch: &mut Scratch,
) -> Result<PathBuf, Failure> {
    let mut tracks = Vec::new();
    for file in record.files.iter().filter(|file| !file.is_sidecar) {
        let path = local_track(backup, file, scratch).await?;
        tracks.push(LocalTrack { path, language: Some(file.language.clone()) });
    }

    let joined = scratch.path("joined.mp4")?;
    join_tracks(&tracks, &joined).await.map_err(|failure| {
        failure.hint("`apt-get install ffmpeg`, and set TMPDIR to a folder with room for the video")
    })?;
    Ok(joined)
}
