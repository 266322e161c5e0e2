//! Writes the files of one video of a backup under its title.

use std::{
    fs::File,
    path::{Path, PathBuf},
};

use vs_core::{
    error::{ErrorCode, Failure},
    manifest::{ORIGINAL_TRACK, Track, TrackKind},
    media::picture::poster_codec,
    text::sanitize,
};
use vs_export::{
    folder::ExportFolder,
    names::paths_by_title,
    salvage::salvaged_name,
    written_files::{
        Content, Destination, TakenPaths, content_of, create_beside, file_error, publish,
    },
};
use vs_library::{file_names::paths_beside, folder::FOLDER_TAG};
use vs_wire::v1;
use vsctl_base::context::Context;

use crate::{
    export::describe::WrittenVideo,
    format::{
        contents::{Backup, Record, SalvagedTrack, TrackFile},
        last_run::AccessOutcome,
    },
    joined::join_tracks_of,
    medium::scratch::Scratch,
    report::{Outcome, Status},
    verify::check_whole,
};

pub(super) struct Extractor<'a> {
    pub(super) backup: &'a Backup,
    pub(super) to: &'a Path,
    pub(super) context: &'a Context,
    pub(super) taken: TakenPaths,
    pub(super) export: Option<ExportFolder<'a>>,
    /// What was written for the present video.
    pub(super) written_bytes: u64,
}

/// Where the bytes of a file come from.
enum Origin<'a> {
    Backup(&'a TrackFile),
    Local(&'a Path, Content),
}

impl Extractor<'_> {
    /// Writes every file of a video that can be read. Fails afterwards if one cannot.
    pub(super) async fn extract(&mut self, record: &Record) -> Result<Outcome, Failure> {
        self.written_bytes = 0;
        let mut failure = self.extract_salvaged(record).await.err();
        let media = self.extract_media(record).await;
        let has_media = media.is_ok();
        let main_path = match media {
            Ok(path) => path,
            Err(failed) if failed.code != ErrorCode::Integrity => return Err(failed),
            Err(failed) => {
                failure = Some(failed);
                self.paths_for(record, &record.file_name, ORIGINAL_TRACK).next().unwrap_or_default()
            }
        };

        let mut beside = Vec::new();
        for file in record.files.iter().filter(|file| file.is_addable()) {
            match self.extract_sidecar(record, file, &main_path).await {
                Ok(path) => beside.push(TrackFile { path, ..file.clone() }),
                Err(failed) => _ = failure.get_or_insert(failed),
            }
        }

        if has_media
            && !self.context.dry_run
            && let Some(export) = self.export.as_mut()
        {
            let sha256 = match record.original() {
                Some(original) => original.sha256.clone(),
                None => content_of(&main_path).await?.sha256.to_string(),
            };
            let had_no_accounts = self.backup.access_outcome() == Some(AccessOutcome::NotNeeded);
            WrittenVideo {
                path: main_path,
                sha256,
                beside,
                had_no_accounts,
                ..WrittenVideo::default()
            }
            .add_to(export, record)?;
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
                let content = content_of(&joined).await?;
                let paths = self.paths_for(record, "joined.mp4", ORIGINAL_TRACK);
                return self.write(record, Origin::Local(&joined, content), paths).await;
            }
            Err(failure) if self.backup.medium.is_outage(&failure) => return Err(failure),
            // An upload would read only one of the tracks back.
            Err(failure) if self.export.is_some() => {
                return Err(failure.hint(
                    "a video without an original requires ffmpeg; omit `--export` to get one file per track",
                ));
            }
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
        self.context
            .ui
            .message(&sanitize(&format!("! {title} was extracted as one file per track: {why}")));
        Ok(first)
    }

    async fn extract_sidecar(
        &mut self,
        record: &Record,
        file: &TrackFile,
        main_path: &Path,
    ) -> Result<PathBuf, Failure> {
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
        self.write(record, Origin::Backup(file), paths_beside(main_path, &track)).await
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
        paths: impl Iterator<Item = PathBuf>,
    ) -> Result<PathBuf, Failure> {
        let content = match origin {
            Origin::Backup(file) => file.content()?,
            Origin::Local(_, content) => content,
        };

        let path = match self.taken.take(paths, content).await {
            Destination::Free(path) => path,
            Destination::Present(path) => return Ok(path),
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
