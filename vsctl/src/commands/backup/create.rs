//! `vsctl backup create`: copies what the backup lacks.

use std::{
    collections::{BTreeSet, HashSet},
    fs,
    path::{Path, PathBuf},
};

use clap::Args;
use vs_client::{
    cli::failure_from_chain,
    connect::Client,
    read::{reader::VideoReader, video::VideoManifest},
};
use vs_core::{
    error::{ErrorCode, Exit, Failure},
    id::VideoId,
    manifest::{LEFT_OUT, ORIGINAL_TRACK, Track, TrackKind},
    media::rendition::Rendition,
    text::{counted, shell_quote_path},
};
use vs_wire::v1;

use super::{
    folder::{Backup, Record, TrackFile},
    report::{Outcome, Report},
};
use crate::{
    app::App,
    commands::{
        download::{
            file::{WriteMode, file_error, to_file},
            names::paths_by_title,
        },
        ls::all_videos,
        settings::fetch_settings,
        upload::{find_cluster, naming::FOLDER_TAG},
    },
};

const AFTER_HELP: &str = "\
Examples:
  vsctl backup create /media/usb/films
  vsctl backup create /media/usb/films --as-files --prune --yes

The same command copies only what is new, and resumes. Videos that have left
the library stay in the backup until --prune.";

/// Copy all videos with their titles, tags, tracks and settings
#[derive(Args, Debug)]
#[command(after_help = AFTER_HELP)]
pub(crate) struct CreateArgs {
    /// The folder of the backup; its parent must exist
    dir: PathBuf,
    /// Name files by title, for use without V-Stack; it is remembered
    #[arg(long)]
    as_files: bool,
    /// Read the files that are there, and replace damaged ones
    #[arg(long)]
    verify: bool,
    /// Delete removed videos and replaced files; asks first
    #[arg(long)]
    prune: bool,
}

struct Copier<'a> {
    args: &'a CreateArgs,
    app: &'a App,
    backup: Backup,
    /// The paths of all records, in lower case: USB disks ignore the case.
    taken: HashSet<String>,
}

pub(super) async fn run(args: &CreateArgs, app: &App) -> anyhow::Result<Exit> {
    let mut report = Report::new(app)?;
    if let Some(parent) =
        args.dir.parent().filter(|parent| !parent.as_os_str().is_empty() && !parent.is_dir())
    {
        return Err(Failure::new(
            ErrorCode::LocalFile,
            format!("there is no folder {}", parent.display()),
        )
        .hint(format!("mount its disk, or `mkdir -p {}`", shell_quote_path(parent)))
        .into());
    }
    // only who sees every video may ask for them
    let settings = fetch_settings(app).await?.into_iter().filter(|setting| setting.is_set);
    let (cluster, videos) = (find_cluster(app).await?, all_videos(&Default::default(), app).await?);
    let _lock = (!app.dry_run).then(|| Backup::lock(&args.dir)).transpose()?;
    let mut backup =
        if Backup::exists(&args.dir) { Backup::open(&args.dir)? } else { Backup::empty(&args.dir) };
    let listed: BTreeSet<VideoId> = videos.iter().flat_map(|video| video.id.parse()).collect();
    // a restored library lacks the removed videos too, but has some others
    let is_related = backup.ids().any(|id| listed.contains(&id));
    let is_expected = |id: &VideoId| {
        !is_related || backup.records.get(id).is_some_and(|record| !record.is_removed)
    };
    let lacking = backup.ids().filter(|id| !listed.contains(id) && is_expected(id)).count();
    if backup.header.cluster != cluster && lacking > 0 {
        let failure = Failure::new(
            ErrorCode::Conflict,
            format!("{} is the backup of another library", args.dir.display()),
        );
        return Err(failure
            .because(format!(
                "this one lacks {} of it; nothing was changed",
                counted(lacking, "video")
            ))
            .hint(format!(
                "name another folder, or first `vsctl backup restore {}`",
                shell_quote_path(&args.dir)
            ))
            .into());
    }
    if args.as_files && !backup.header.as_files && !backup.records.is_empty() {
        return Err(Failure::new(
            ErrorCode::Conflict,
            "this backup was begun without `--as-files`",
        )
        .hint("name another folder")
        .into());
    }
    (backup.header.cluster, backup.header.settings) =
        (cluster, settings.map(|setting| (setting.name, setting.value)).collect());
    backup.header.as_files |= args.as_files;
    if !app.dry_run {
        backup.save_header()?;
    }
    let taken = backup
        .records
        .values()
        .flat_map(|record| &record.files)
        .map(|file| lower_case(&file.path))
        .collect();
    let mut copier = Copier { args, app, backup, taken };
    for video in videos.iter().rev().filter(|video| video.status() != v1::VideoStatus::Uploading) {
        match copier.copy_video(&video.id).await {
            Err(failure) if failure.code == ErrorCode::NoSpace => {
                return Err(failure.hint("free some space, then run the same command").into());
            }
            outcome => report.add(video.id.parse()?, &video.title, outcome),
        }
    }
    if app.connection.stale.value {
        app.print_message(
            "! with --stale a node may not list every video, so none counts as removed",
        );
    } else {
        copier.mark_removed(&listed, &mut report).await?;
    }
    if !app.dry_run && !report.has_failures() {
        let record = |client: Client, request| async move {
            client.operations().record_backup(request).await
        };
        if let Err(failure) = app.query("RecordBackup", v1::RecordBackupRequest {}, record).await {
            app.print_message(&format!(
                "! the backup is complete, but `vsctl doctor` will not know: {}",
                failure.what
            ));
        }
    }
    report.finish("copied")
}

fn lower_case(path: &Path) -> String {
    path.to_string_lossy().to_lowercase()
}

impl Copier<'_> {
    async fn copy_video(&mut self, id: &str) -> Outcome {
        let reader =
            VideoReader::new(self.app.load_manifest(id).await?, self.app.connection.stale.value);
        let manifest = reader.manifest();
        let (mut record, mut copied_bytes) = (self.describe(&manifest).await?, 0);
        let (known, has_original) = (
            self.backup.records.get(&record.id).cloned(),
            manifest.track(ORIGINAL_TRACK).is_some(),
        );
        let embedded = if has_original { self.embedded_subtitles(&manifest).await? } else { 0 };
        let is_needed = |track: &&Track| match track.kind {
            TrackKind::Video | TrackKind::Audio => {
                !has_original && Rendition::from_name(&track.name).is_none()
            }
            _ => true,
        };
        let is_replaced = |old: &&TrackFile| {
            manifest.tracks.iter().all(|track| track.sha256.to_string() != old.sha256)
        };
        for old in known
            .iter()
            .flat_map(|known| &known.files)
            .filter(is_replaced)
            .filter(|_| !self.app.dry_run)
        {
            self.backup.free_name(record.id, old).await?;
            self.taken.remove(&lower_case(&old.path));
        }
        for track in manifest.tracks.iter().filter(is_needed) {
            let number = track.name.strip_prefix('s').and_then(|number| number.parse().ok());
            let mut file = TrackFile {
                track: track.name.clone(),
                kind: track.kind.as_str().to_owned(),
                language: track.language.clone().unwrap_or_default(),
                is_sidecar: track.kind == TrackKind::Poster
                    || number.is_some_and(|number: usize| number >= embedded),
                bytes: track.bytes,
                sha256: track.sha256.to_string(),
                path: Backup::path_by_hash(track.sha256),
            };
            match known.iter().flat_map(|known| &known.files).find(|old| old.sha256 == file.sha256)
            {
                Some(old) => file.path.clone_from(&old.path),
                None if self.backup.header.as_files => {
                    self.name_by_title(&mut file, &manifest, track).await
                }
                None => {}
            }
            copied_bytes += self.copy_track(&reader, track, &file).await?;
            record.files.push(file);
        }
        if record.files.is_empty() {
            return Err(Failure::new(ErrorCode::NotFound, "it has no track yet")
                .hint(format!("vsctl show {}", record.id.short())));
        }
        let status = match &known {
            None => "added",
            Some(known) if *known == record && copied_bytes == 0 => "unchanged",
            Some(_) => "updated",
        };
        if status != "unchanged" && !self.app.dry_run {
            self.backup.save(record)?;
        }
        Ok((status, copied_bytes))
    }

    async fn describe(&self, manifest: &VideoManifest) -> Result<Record, Failure> {
        let video = manifest.video.clone();
        let request = v1::ListRedundancyRequest {
            consistency: self.app.consistency(),
            video: video.id,
            limit: 1,
            ..Default::default()
        };
        let list =
            |client: Client, request| async move { client.meta().list_redundancy(request).await };
        let chosen = self
            .app
            .query("ListRedundancy", request, list)
            .await?
            .items
            .pop()
            .map(|info| info.chosen);
        Ok(Record {
            id: manifest.id,
            is_unplayable: manifest.video.status() == v1::VideoStatus::Failed,
            title: video.title,
            description: video.description,
            tags: video.tags.into_iter().map(|tag| (tag.key, tag.value)).collect(),
            file_name: video.file_name,
            created_at_ms: video.created_at_ms,
            owner: video.owner,
            viewers: video.private.then_some(video.viewers),
            redundancy: chosen
                .unwrap_or_else(|| "auto".to_owned())
                .replace('(', ":")
                .replace(')', ""),
            renditions: manifest
                .tracks
                .iter()
                .map(|track| track.name.clone())
                .filter(|name| Rendition::from_name(name).is_some())
                .collect(),
            files: Vec::new(),
            is_removed: false,
        })
    }

    /// How many of the first subtitle tracks come from the original.
    async fn embedded_subtitles(&self, manifest: &VideoManifest) -> Result<usize, Failure> {
        if manifest.tracks.iter().all(|track| track.kind != TrackKind::Subtitle) {
            return Ok(0);
        }
        let request = v1::GetVideoRequest {
            video: manifest.id.to_string(),
            consistency: self.app.consistency(),
            measure: false,
        };
        let detail = self
            .app
            .query("GetVideo", request, |client: Client, request| async move {
                client.meta().get_video(request).await
            })
            .await?;
        Ok(detail
            .source
            .unwrap_or_default()
            .streams
            .iter()
            .filter(|stream| stream.kind == "subtitle" && !stream.note.starts_with(LEFT_OUT))
            .count())
    }

    /// Takes the first name that is free or has these bytes. Players find subtitles by the language in their name.
    async fn name_by_title(
        &mut self,
        file: &mut TrackFile,
        manifest: &VideoManifest,
        track: &Track,
    ) {
        let language = track.language.clone().filter(|code| {
            track.kind == TrackKind::Subtitle && code.chars().all(|c| c.is_ascii_alphabetic())
        });
        let shown = Track { name: language.unwrap_or_else(|| track.name.clone()), ..track.clone() };
        for path in paths_by_title(Path::new(""), FOLDER_TAG, &manifest.video, &shown) {
            file.path = path;
            let is_taken = self.taken.contains(&lower_case(&file.path));
            if !is_taken
                && (self.backup.root.join(&file.path).symlink_metadata().is_err()
                    || self.backup.is_intact(file).await)
            {
                break;
            }
        }
        self.taken.insert(lower_case(&file.path));
    }

    /// Returns the bytes that it has copied.
    async fn copy_track(
        &self,
        reader: &VideoReader,
        track: &Track,
        file: &TrackFile,
    ) -> Result<u64, Failure> {
        let dest = self.backup.root.join(&file.path);
        let is_there = fs::metadata(&dest).is_ok_and(|there| there.len() == file.bytes);
        if is_there && (!self.args.verify || self.backup.is_intact(file).await) {
            return Ok(0);
        }
        if !self.app.dry_run {
            fs::create_dir_all(dest.parent().unwrap_or(&dest))
                .map_err(|error| file_error(&dest, "create", &error))?;
            let mode = WriteMode {
                resume: true,
                force: true,
                part_suffix: &format!(".{}.part", track.sha256.short()),
            };
            let written = to_file(
                reader,
                track,
                &dest,
                mode,
                &self.app.progress_reporter().task(&reader.manifest().video.title),
            )
            .await;
            written.map_err(|error| {
                failure_from_chain(error.chain())
                    .unwrap_or_else(|| Failure::new(ErrorCode::LocalFile, error.to_string()))
            })?;
            self.backup.sync_names(&file.path)?;
        }
        Ok(file.bytes)
    }

    async fn mark_removed(
        &mut self,
        listed: &BTreeSet<VideoId>,
        report: &mut Report<'_>,
    ) -> Result<(), Failure> {
        let Self { args, app, backup, .. } = self;
        let gone: Vec<_> = backup
            .records
            .values()
            .filter(|record| !listed.contains(&record.id))
            .cloned()
            .collect();
        let ids: Vec<_> = backup.ids().filter(|id| !listed.contains(id)).collect();
        // the files of a video whose copy failed are in no record yet
        let may_prune = args.prune && !report.has_failures();
        if args.prune && !may_prune {
            app.print_message("! nothing is pruned until every video is copied");
        }
        let unused = if may_prune { backup.unused_files() } else { Vec::new() };
        let prunes = may_prune && ids.len() + unused.len() > 0;
        let (videos, files) =
            (counted(ids.len(), "removed video"), counted(unused.len(), "replaced file"));
        if !app.dry_run {
            for record in gone.iter().filter(|record| !record.is_removed) {
                backup.save(Record { is_removed: true, ..record.clone() })?;
            }
            backup.save_header()?;
            if prunes {
                app.confirm(&format!("delete {videos} and {files} from the backup, for good?"))
                    .await?;
                backup.delete(&ids, &unused)?;
            }
        }
        if !unused.is_empty() {
            app.print_change(&format!("delete {files}"), &format!("deleted {files}"));
        }
        for record in gone.iter().filter(|record| prunes || !record.is_removed) {
            report.add(
                record.id,
                &record.title,
                Ok((if prunes { "pruned" } else { "removed" }, 0)),
            );
        }
        Ok(())
    }
}
