//! Writes the files of a backup into a folder, named by title. It needs no
//! cluster.
//!
//! Invariant: a file gets its name when it is verified and durable, and never replaces another.

use std::{
    collections::HashSet,
    fs::{DirBuilder, File, Permissions},
    io::Read,
    os::unix::fs::{DirBuilderExt, PermissionsExt},
    path::{Path, PathBuf},
    time::{Duration, SystemTime},
};

use tempfile::NamedTempFile;
use vs_core::{
    error::{ErrorCode, Failure},
    hash::Hasher,
    manifest::{ORIGINAL_TRACK, Track, TrackKind},
    media::picture::poster_codec,
    text::sanitize,
};
use vs_library::{file_names::paths_beside, folder::FOLDER_TAG};
use vs_wire::v1;
use vsctl_base::context::Context;
use vsctl_transfer::download::{
    file::has_content, names::paths_by_title, salvage::salvaged_name, sink::file_error,
};

use crate::{
    format::contents::{Backup, Record, SalvagedTrack, TrackFile, lower_case},
    joined::join_tracks_of,
    medium::{scratch::Scratch, source::Content},
    report::{Outcome, Report, Status},
    selection::Selection,
    verify::check_whole,
};

struct Extractor<'a> {
    backup: &'a Backup,
    to: &'a Path,
    context: &'a Context,
    /// The paths that this run has given to a file, in lower case.
    taken: HashSet<String>,
    /// What was written for the present video.
    written_bytes: u64,
}

/// Where the bytes of a file come from.
enum Origin<'a> {
    Backup(&'a TrackFile),
    Local(&'a Path, Content),
}

/// Extracts the selected videos. Returns why the backup is not complete, if it is not.
pub async fn run(
    backup: &Backup,
    selection: &Selection,
    to: &Path,
    report: &mut Report<'_>,
    context: &Context,
) -> Result<Option<Failure>, Failure> {
    let selected = selection.of(backup)?;

    let mut extractor = Extractor { backup, to, context, taken: HashSet::new(), written_bytes: 0 };
    for record in selected.records(context)? {
        match Box::pin(extractor.extract(&record)).await {
            Err(failure) if failure.code == ErrorCode::NoSpace => {
                let what = format!("there is no room in {}", to.display());
                let hint = "free some space, then run the same command";
                return Err(Failure::new(failure.code, what).hint(hint));
            }
            Err(failure) if backup.medium.is_outage(&failure) => {
                return Err(failure.because("the same command resumes"));
            }
            outcome => report.add(record.id, &record.title, outcome),
        }
    }

    if selection.videos.is_empty() {
        report.add_unreadable(&backup.unreadable);
    }
    Ok(selected.incompleteness(context))
}

impl Extractor<'_> {
    /// Writes every file of a video that can be read. Fails afterwards if one cannot.
    async fn extract(&mut self, record: &Record) -> Result<Outcome, Failure> {
        self.written_bytes = 0;
        let mut failure = self.extract_salvaged(record).await.err();
        let main_path = match self.extract_media(record).await {
            Ok(path) => path,
            Err(failed) if failed.code != ErrorCode::Integrity => return Err(failed),
            Err(failed) => {
                failure = Some(failed);
                self.paths_for(record, &record.file_name, ORIGINAL_TRACK).next().unwrap_or_default()
            }
        };

        for file in record.files.iter().filter(|file| file.is_addable()) {
            if let Err(failed) = self.extract_sidecar(record, file, &main_path).await {
                failure.get_or_insert(failed);
            }
        }

        failure.map_or_else(|| check_whole(record), Err)?;
        let status = if self.written_bytes > 0 { Status::Extracted } else { Status::Present };
        Ok(Outcome { status, bytes: self.written_bytes })
    }

    /// Writes what was left of a damaged video, under names that say so.
    async fn extract_salvaged(&mut self, record: &Record) -> Result<(), Failure> {
        for SalvagedTrack { file, missing_bytes, .. } in &record.salvaged {
            let paths = self
                .paths_for(record, &record.file_name, &file.track)
                .map(|path| salvaged_name(&path));
            let path = self.write(record, Origin::Backup(file), paths).await?;
            self.context.ui.message(&sanitize(&format!(
                "! {} has zeros in place of {missing_bytes} bytes",
                path.display()
            )));
        }
        Ok(())
    }

    /// Writes the original, or else the joined tracks. Returns the path of the file.
    async fn extract_media(&mut self, record: &Record) -> Result<PathBuf, Failure> {
        if let Some(original) = record.original() {
            let paths = self.paths_for(record, &record.file_name, ORIGINAL_TRACK);
            return self.write(record, Origin::Backup(original), paths).await;
        }

        let mut scratch = Scratch::default();
        let why = match join_tracks_of(self.backup, record, &mut scratch).await {
            Ok(joined) => {
                let content = content_of(&joined)?;
                let paths = self.paths_for(record, "joined.mp4", ORIGINAL_TRACK);
                return self.write(record, Origin::Local(&joined, content), paths).await;
            }
            Err(failure) if self.backup.medium.is_outage(&failure) => return Err(failure),
            Err(failure) => failure,
        };

        // Each track is an MP4 file that plays by itself.
        let mut written = Vec::new();
        for file in record.files.iter().filter(|file| !file.is_sidecar) {
            let paths = self.paths_for(record, "", &file.track);
            written.push(self.write(record, Origin::Backup(file), paths).await);
        }
        let paths = written.into_iter().collect::<Result<Vec<_>, _>>()?;
        let first = paths.into_iter().next().ok_or_else(|| why.clone())?;
        let title = &record.title;
        self.context.ui.message(&sanitize(&format!("! {title} has a file for each track: {why}")));
        Ok(first)
    }

    async fn extract_sidecar(
        &mut self,
        record: &Record,
        file: &TrackFile,
        main_path: &Path,
    ) -> Result<(), Failure> {
        let kind = TrackKind::from_name(&file.kind).unwrap_or(TrackKind::Subtitle);
        let mut codec = "webvtt";
        if kind == TrackKind::Poster {
            let path = self.backup.root.join(&file.path);
            let picture = self.backup.medium.read_track(&path, file.content()?).await?;
            codec = poster_codec(&picture).unwrap_or("mjpeg");
        }

        let track = Track {
            language: Some(file.language.clone()).filter(|language| !language.is_empty()),
            details: file.details.clone(),
            ..Track::new(file.track.clone(), kind, codec)
        };
        self.write(record, Origin::Backup(file), paths_beside(main_path, &track)).await.map(drop)
    }

    /// The paths that the file of this track may get. `file_name` gives an original its extension.
    fn paths_for(
        &self,
        record: &Record,
        file_name: &str,
        track: &str,
    ) -> impl Iterator<Item = PathBuf> + use<> {
        let video = v1::Video {
            id: record.id.to_string(),
            title: record.title.clone(),
            file_name: file_name.to_owned(),
            tags: record.tags_to_wire(),
            ..v1::Video::default()
        };
        // A track with an init segment is named as MP4.
        let track = Track { init: vec![0], ..Track::new(track, TrackKind::Video, "") };
        paths_by_title(self.to, FOLDER_TAG, &video, &track)
    }

    /// Gives the bytes the first of these paths that is free, or has them already.
    async fn write(
        &mut self,
        record: &Record,
        origin: Origin<'_>,
        mut paths: impl Iterator<Item = PathBuf>,
    ) -> Result<PathBuf, Failure> {
        let content = match origin {
            Origin::Backup(file) => file.content()?,
            Origin::Local(_, content) => content,
        };

        let path = loop {
            let path = paths.next().expect("there is a path for every number");
            if !self.taken.insert(lower_case(&path)) {
                continue;
            }
            if path.symlink_metadata().is_err() {
                break path;
            }
            if has_content(&path, content.bytes, content.sha256).await {
                return Ok(path);
            }
        };

        if !self.context.dry_run {
            let mut file = create_beside(&path)?;
            match origin {
                Origin::Backup(saved) => {
                    let from = self.backup.root.join(&saved.path);
                    self.backup.medium.copy_out(&from, content, &mut file).await?;
                }
                Origin::Local(from, _) => {
                    let copied =
                        File::open(from).and_then(|mut from| std::io::copy(&mut from, &mut file));
                    copied.map_err(|error| file_error(&path, "write", &error))?;
                }
            }
            publish(file, &path, record.file_modified_ms)?;
        }
        self.written_bytes += content.bytes;
        Ok(path)
    }
}

/// Only the owner may enter the folders that are made for it, since a backup has private videos too.
fn create_beside(path: &Path) -> Result<NamedTempFile, Failure> {
    let folder = path.parent().unwrap_or(path);
    let created = DirBuilder::new().recursive(true).mode(0o700).create(folder).and_then(|()| {
        let mut builder = tempfile::Builder::new();
        builder.prefix(".vsctl-").suffix(".part").permissions(Permissions::from_mode(0o666));
        builder.tempfile_in(folder)
    });
    created.map_err(|error| file_error(path, "write", &error))
}

/// `modified_ms` is 0 if the uploaded file had no date.
fn publish(file: NamedTempFile, path: &Path, modified_ms: u64) -> Result<(), Failure> {
    if modified_ms > 0 {
        // Some file systems keep no dates, which is no reason to lose the file.
        let _ = file
            .as_file()
            .set_modified(SystemTime::UNIX_EPOCH + Duration::from_millis(modified_ms));
    }
    file.as_file().sync_all().map_err(|error| file_error(path, "write", &error))?;
    file.persist_noclobber(path)
        .map(drop)
        .map_err(|refused| file_error(path, "write", &refused.error))
}

fn content_of(path: &Path) -> Result<Content, Failure> {
    let failed = |error| file_error(path, "read", &error);
    let mut file = File::open(path).map_err(failed)?;
    let mut hasher = Hasher::default();
    let mut block = vec![0; 1 << 20];
    let mut bytes = 0;
    loop {
        match file.read(&mut block).map_err(failed)? {
            0 => return Ok(Content { bytes, sha256: hasher.finish() }),
            read => {
                hasher.update(&block[..read]);
                bytes += read as u64;
            }
        }
    }
}
