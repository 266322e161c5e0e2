//! `vsctl backup restore`: uploads what the library lacks or has damaged, under the same ids.

use std::{
    fs,
    path::{Path, PathBuf},
    process::Stdio,
    time::Duration,
};

use clap::Args;
use vs_client::connect::Client;
use vs_core::{
    error::{ErrorCode, Exit, Failure},
    hash::Hash,
    limit::{ID_PREFIX_MIN, SIDECAR_BYTES_MAX, SIDECARS_MAX},
    manifest::{ORIGINAL_TRACK, TrackKind},
    text::{counted, is_same_text, sanitize, shell_quote_path},
};
use vs_wire::v1;

use super::{
    folder::{Backup, Record, TrackFile},
    report::{Outcome, Report},
    verify::check_files,
};
use crate::{
    app::App,
    commands::{
        access::viewers::set_viewers,
        download::file::file_error,
        settings,
        upgrade::fetch_upgrade,
        upload::{
            files::Input,
            find_cluster,
            limits::RateLimiter,
            one_file::{TransferOptions, upload_file},
            options::{OnDuplicate, RestoredVideo, VideoOptions, WaitUntil},
        },
    },
};

const POLL_INTERVAL: Duration = Duration::from_millis(500);

const AFTER_HELP: &str = "\
Examples:
  vsctl backup restore /media/usb/films
  vsctl backup restore /media/usb/films \"Big Buck Bunny\"

Videos that the library has stay as they are, unless they are damaged. The same
command resumes. Add accounts first, so that videos get their owners back.";

/// Upload the videos of a backup that the library lacks
#[derive(Args, Debug)]
#[command(after_help = AFTER_HELP)]
pub(crate) struct RestoreArgs {
    /// The folder of the backup
    dir: PathBuf,
    /// Only these, by id, prefix or title; also removed ones
    #[arg(value_name = "ID")]
    videos: Vec<String>,
    /// Also all videos that had left the library
    #[arg(long, conflicts_with = "videos")]
    removed: bool,
}

struct Restorer<'a> {
    backup: &'a Backup,
    cluster: String,
    accounts: Option<Vec<String>>,
    app: &'a App,
}

pub(super) async fn run(args: &RestoreArgs, app: &App) -> anyhow::Result<Exit> {
    let (backup, mut report) = (Backup::open(&args.dir)?, Report::new(app)?);
    let matches = |record: &Record, name: &String| {
        name.len() >= ID_PREFIX_MIN && record.id.to_string().starts_with(name)
            || is_same_text(&record.title, name)
    };
    if let Some(name) =
        args.videos.iter().find(|name| !backup.records.values().any(|record| matches(record, name)))
    {
        return Err(Failure::new(ErrorCode::NotFound, format!("the backup has no video `{name}`"))
            .hint("`vsctl backup verify DIR -o wide` lists them")
            .into());
    }
    let is_wanted = |record: &&Record| {
        if args.videos.is_empty() {
            args.removed || !record.is_removed
        } else {
            args.videos.iter().any(|name| matches(record, name))
        }
    };
    let mut records: Vec<_> = backup.records.values().filter(is_wanted).collect();
    records.sort_by_key(|record| record.created_at_ms);
    // earlier releases would give the videos new ids, and show the private ones
    if fetch_upgrade(app).await.is_err_and(|failure| failure.code == ErrorCode::NotSupported) {
        return Err(Failure::new(
            ErrorCode::NotSupported,
            "this library runs a release without backups",
        )
        .hint(format!(
            "upgrade it, or upload a backup of `--as-files`: `vsctl upload -r {}`",
            shell_quote_path(&args.dir)
        ))
        .into());
    }
    let (current, cluster) = (settings::fetch_settings(app).await?, find_cluster(app).await?);
    if args.videos.is_empty() {
        backup
            .unreadable
            .iter()
            .for_each(|(id, failure)| report.add(*id, "a video", Err(failure.clone())));
        for setting in current
            .into_iter()
            .filter(|setting| !setting.is_set && cluster != backup.header.cluster)
        {
            if let Some(value) = backup.header.settings.get(&setting.name) {
                settings::set(setting.name, Some(*value), app).await?;
            }
        }
    }
    let list =
        |client: Client, request| async move { client.access().list_accounts(request).await };
    // an operator may not list them
    let accounts = app.query("ListAccounts", v1::ListAccountsRequest {}, list).await.ok();
    let restorer = Restorer {
        backup: &backup,
        cluster,
        accounts: accounts.map(|all| all.items.into_iter().map(|account| account.name).collect()),
        app,
    };
    for record in records {
        match restorer.restore(record).await {
            Err(failure) if failure.code == ErrorCode::Unreachable => {
                return Err(failure.hint("run the same command to resume").into());
            }
            outcome => report.add(record.id, &record.title, outcome),
        }
    }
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
    report.finish("uploaded")
}

impl Restorer<'_> {
    async fn restore(&self, record: &Record) -> Outcome {
        let (status, is_new) = match self.find(record).await? {
            None => ("restored", true),
            Some(video) if video.status() == v1::VideoStatus::Trashed => return Ok(("trashed", 0)),
            Some(video) if video.damaged => ("repaired", false),
            // an earlier run may have ended before the last steps; nobody has changed the video since
            Some(video)
                if video.revision <= 1
                    && video.created_at_ms != record.created_at_ms
                    && !self.app.dry_run =>
            {
                while self
                    .find(record)
                    .await?
                    .is_some_and(|video| video.status() == v1::VideoStatus::Processing)
                {
                    tokio::time::sleep(POLL_INTERVAL).await;
                }
                return self
                    .complete(record)
                    .await
                    .map(|has_added| (if has_added { "completed" } else { "present" }, 0));
            }
            Some(_) => return Ok(("present", 0)),
        };
        let (_, bytes) = check_files(self.backup, record).await?;
        if !self.app.dry_run {
            if let Err(failure) = self.upload(record, is_new).await {
                if !(is_new && record.is_unplayable && self.has_unplayable_original(record).await) {
                    return Err(failure);
                }
                self.app.print_message(&sanitize(&format!(
                    "! {}: its file is back, but {}",
                    record.title, failure.what
                )));
            }
            if is_new {
                self.complete(record).await?;
            }
        }
        Ok((status, bytes))
    }

    async fn find(&self, record: &Record) -> Result<Option<v1::Video>, Failure> {
        let request = v1::GetVideoRequest { video: record.id.to_string(), ..Default::default() };
        match self
            .app
            .query("GetVideo", request, |client: Client, request| async move {
                client.meta().get_video(request).await
            })
            .await
        {
            Err(failure) if failure.code == ErrorCode::NotFound => Ok(None),
            found => Ok(found?.video),
        }
    }

    /// The library keeps also a file that ffmpeg cannot read.
    async fn has_unplayable_original(&self, record: &Record) -> bool {
        self.app.load_manifest(&record.id.to_string()).await.is_ok_and(|manifest| {
            let stored = manifest.track(ORIGINAL_TRACK).map(|track| track.sha256.to_string());
            let is_all =
                matches!(&record.files[..], [file] if Some(&file.sha256) == stored.as_ref());
            is_all && manifest.video.status() == v1::VideoStatus::Failed
        })
    }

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

    fn read(
        &self,
        record: &Record,
        is_wanted: impl Fn(&&TrackFile) -> bool,
    ) -> Result<Vec<v1::Sidecar>, Failure> {
        let read = |file: &TrackFile| {
            let path = self.backup.root.join(&file.path);
            Ok(v1::Sidecar {
                data: fs::read(&path).map_err(|error| file_error(&path, "read", &error))?,
                language: file.language.clone(),
            })
        };
        record.files.iter().filter(is_wanted).map(read).collect()
    }

    async fn upload(&self, record: &Record, is_new: bool) -> Result<(), Failure> {
        let original = record.files.iter().find(|file| file.track == ORIGINAL_TRACK);
        let scratch = original
            .is_none()
            .then(tempfile::tempdir)
            .transpose()
            .map_err(|error| file_error(&std::env::temp_dir(), "write to", &error))?;
        let path = match &scratch {
            Some(scratch) => join_tracks(&self.backup.root, record, scratch.path()).await?,
            None => original.map(|file| self.backup.root.join(&file.path)).unwrap_or_default(),
        };
        let (mut sidecars, mut bytes) = (self.read(record, |file| file.is_sidecar)?, 0);
        sidecars.truncate(SIDECARS_MAX);
        sidecars.retain(|sidecar| {
            bytes += sidecar.data.len();
            bytes <= SIDECAR_BYTES_MAX
        });
        let owner = Some(record.owner.clone())
            .filter(|owner| !owner.is_empty() && self.has_account(owner, record))
            .unwrap_or_default();
        let options = VideoOptions {
            title: Some(record.title.clone()),
            description: record.description.clone(),
            tags: record
                .tags
                .clone()
                .into_iter()
                .map(|(key, value)| v1::Tag { key, value })
                .collect(),
            keep_original: original.is_some(),
            renditions: "none".to_owned(),
            redundancy: record
                .redundancy
                .parse()
                .map_err(|why: String| Failure::new(ErrorCode::Invalid, why))?,
            on_duplicate: if is_new { OnDuplicate::New } else { OnDuplicate::Skip },
            private: record.viewers.is_some(),
            restored: RestoredVideo {
                id: if is_new { record.id.to_string() } else { String::new() },
                owner,
                file_name: record.file_name.clone(),
                sidecars,
            },
        };
        if !is_new && original.is_none() {
            return Err(Failure::new(
                ErrorCode::Conflict,
                "without its original it cannot be repaired in place",
            )
            .hint(format!("`vsctl purge {}`, then restore again", record.id.short())));
        }
        let transfer = TransferOptions {
            options,
            wait: WaitUntil::Ready,
            limiter: RateLimiter::new(None),
            resumable: original.is_some(),
            cluster: self.cluster.clone(),
            roots: Vec::new(),
            session: None,
        };
        upload_file(
            &Input::File(path, Vec::new()),
            true,
            &transfer,
            &self.app.progress_reporter(),
            self.app,
        )
        .await
        .failure
        .map_or(Ok(()), Err)
    }

    /// What an upload cannot say. Each step may be repeated. Returns whether tracks were missing.
    async fn complete(&self, record: &Record) -> Result<bool, Failure> {
        let (app, video) = (self.app, record.id.to_string());
        let tracks = app.load_manifest(&video).await?.tracks;
        let add = |client: Client, request| async move { client.meta().add_track(request).await };
        let request = v1::AddTrackRequest { video: video.clone(), ..Default::default() };
        let hashes: Vec<_> = tracks.iter().map(|track| track.sha256).collect();
        let is_missing = |sidecar: &v1::Sidecar| !hashes.contains(&Hash::of(&sidecar.data));
        // a subtitle of the file may have been replaced by another with its name
        let added =
            self.read(record, |file| file.is_sidecar || file.kind == TrackKind::Subtitle.as_str())?;
        let missing: Vec<_> = added.into_iter().filter(is_missing).collect();
        let lacks_renditions =
            record.renditions.iter().any(|name| tracks.iter().all(|track| track.name != *name));
        let has_added = lacks_renditions || !missing.is_empty();
        for sidecar in missing {
            app.mutate(
                "AddTrack",
                v1::AddTrackRequest { sidecar: Some(sidecar), ..request.clone() },
                add,
            )
            .await?;
        }
        if lacks_renditions {
            app.mutate(
                "AddTrack",
                v1::AddTrackRequest { renditions: record.renditions.join(","), ..request },
                add,
            )
            .await?;
        }
        let viewers: Vec<_> = record
            .viewers
            .iter()
            .flatten()
            .filter(|name| self.has_account(name, record))
            .cloned()
            .collect();
        if !viewers.is_empty() {
            set_viewers(video, Some(viewers), app).await?;
        }
        Ok(has_added)
    }
}

/// One file of picture and sound, for a video whose original was not kept. Nothing is encoded.
async fn join_tracks(root: &Path, record: &Record, scratch: &Path) -> Result<PathBuf, Failure> {
    let (joined, tracks) = (
        scratch.join("joined.mp4"),
        Vec::from_iter(record.files.iter().filter(|file| !file.is_sidecar)),
    );
    let mut ffmpeg = tokio::process::Command::new("ffmpeg");
    ffmpeg.args(["-nostdin", "-v", "error", "-copyts"]).stdin(Stdio::null()).kill_on_drop(true);
    for file in &tracks {
        let mut input = std::ffi::OsString::from("file:");
        input.push(root.join(&file.path));
        ffmpeg.args(["-f", "mp4", "-i"]).arg(input);
    }
    for (nth, file) in tracks.iter().enumerate() {
        ffmpeg.args([
            "-map".to_owned(),
            nth.to_string(),
            format!("-metadata:s:{nth}"),
            format!("language={}", file.language),
        ]);
    }
    let why =
        match ffmpeg.args(["-c", "copy", "-strict", "experimental"]).arg(&joined).output().await {
            Ok(output) if output.status.success() => return Ok(joined),
            Ok(output) => String::from_utf8_lossy(&output.stderr).into_owned(),
            Err(error) => error.to_string(),
        };
    Err(Failure::new(ErrorCode::LocalFile, "ffmpeg cannot join its tracks")
        .because(why)
        .hint("`apt-get install ffmpeg`, and set TMPDIR to a folder with room for the video"))
}
