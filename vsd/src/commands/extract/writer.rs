//! Writes the files of one video into the export.

use std::{
    fs::{self, File},
    io::ErrorKind,
    path::{Path, PathBuf},
    time::{Duration, UNIX_EPOCH},
};

use vs_client::cli::rename::rename_no_replace;
use vs_core::{
    error::{ErrorCode, Failure},
    manifest::{ORIGINAL_TRACK, Track, TrackKind},
    media::rendition::Rendition,
};
use vs_export::{
    added_tracks::AddedTracks,
    extracted_tree::ExtractedTree,
    folder::{ExportFolder, Exporting},
    join::{LocalTrack, join_tracks},
    names::paths_by_title,
    salvage::salvaged_name,
    tree_folder::MissingFile,
    video::{EXPORT_FORMAT, ExportedFacts, ExportedSidecar, ExportedVideo},
    written_files::{Content, Destination, TakenPaths, content_of, file_error},
};
use vs_library::{file_names::paths_beside, folder::FOLDER_TAG, kept::path::KeptPath};
use vs_wire::v1;
use vsd_core_engine::storage::salvage::SalvageIndex;
use vsd_core_state::meta::table::track_owners::HiddenTracks;
use vsd_core_state::meta::{
    TableError, View,
    table::{AssetRecord, IngestStatus},
};
use vsd_store::storage::disk::ReadOnlyDisk;

use super::{
    found_video::{FoundVideo, VideoState},
    report::{Outcome, Report},
    tracks::{AssetReader, CopiedTrack, Presence},
};

/// How many gaps of one file are named.
const GAPS_NAMED_MAX: usize = 5;

pub(super) struct VideoWriter<'a> {
    root: &'a Path,
    scratch: &'a Path,
    chunks: &'a SalvageIndex<ReadOnlyDisk>,
    report: &'a Report,
    taken: TakenPaths,
    /// Whether a file of the present video was written, and not only found.
    has_written: bool,
    /// What is missing of the present video, as sentences.
    faults: Vec<String>,
}

/// A video with its manifest.
struct Source<'a> {
    video: &'a FoundVideo,
    asset: &'a AssetRecord,
    reader: AssetReader<'a>,
}

/// A track in the scratch folder.
struct LocalCopy {
    path: PathBuf,
    copied: CopiedTrack,
    is_whole: bool,
}

/// A verified file in the export.
struct WrittenFile {
    path: PathBuf,
    sha256: String,
}

impl<'a> VideoWriter<'a> {
    pub(super) fn new(
        root: &'a Path,
        scratch: &'a Path,
        chunks: &'a SalvageIndex<ReadOnlyDisk>,
        report: &'a Report,
    ) -> Self {
        let taken = TakenPaths::default();
        Self { root, scratch, chunks, report, taken, has_written: false, faults: Vec::new() }
    }

    /// Writes all that is left of a video.
    ///
    /// # Errors
    /// When a file of it cannot be written.
    pub(super) async fn write(
        &mut self,
        video: &FoundVideo,
        view: View<'_>,
        export: Option<&mut ExportFolder<'_>>,
    ) -> Result<Outcome, Failure> {
        self.has_written = false;
        self.faults.clear();
        self.report.show_activity(&video.record.naming().title);

        let Some(asset) = &view.asset_of(&video.record, HiddenTracks::Included)? else {
            return Ok(Outcome::Skipped);
        };
        let reader = match AssetReader::new(asset, view, self.chunks) {
            Ok(reader) => reader,
            Err(error) => return Ok(Outcome::Incomplete(vec![error.to_string()])),
        };
        let source = Source { video, asset, reader };

        let media = media_tracks(asset);
        let presences: Vec<_> =
            media.iter().map(|track| source.reader.presence_of(track)).collect();
        if media.is_empty() {
            return Ok(Outcome::Skipped);
        }
        if presences.contains(&Presence::InTier) {
            let tier = view.tier_name(asset.tier())?.unwrap_or_default();
            return Ok(if video.state == VideoState::Purged {
                Outcome::Skipped
            } else {
                Outcome::InTier(tier)
            });
        }

        let main = match asset.original() {
            Some(original) => {
                let paths = self.paths_of(video, &video.record.file_name, original);
                self.write_track(&source, original, paths).await?
            }
            None => self.write_joined(&source, &media).await?,
        };
        let Some(main) = main else {
            let faults = std::mem::take(&mut self.faults);
            return Ok(if video.state == VideoState::Purged {
                Outcome::Skipped
            } else {
                Outcome::Incomplete(faults)
            });
        };

        // The video gets its JSON file even if a subtitle is lost, since that says who may see it.
        let mut beside = Vec::new();
        for track in asset.tracks.iter().filter(|track| track.is_sidecar()) {
            let written = self.write_track(&source, track, paths_beside(&main.path, track)).await?;
            beside.extend(written.map(|file| (track, file)));
        }
        let files = beside.iter().map(|(_, file)| (file.path.as_path(), file.sha256.as_str()));
        if let Some(export) = export {
            export.add(describe(&source, view, &main, &beside)?, &main.path, files)?;
        }

        Ok(if !self.faults.is_empty() {
            self.faults.insert(0, format!("the video itself is whole in {}", main.path.display()));
            Outcome::Incomplete(std::mem::take(&mut self.faults))
        } else if self.has_written {
            Outcome::Written(main.path)
        } else {
            Outcome::Present
        })
    }

    /// Keeps the videos that are written under their titles from these paths.
    pub(super) fn reserve(&mut self, paths: impl Iterator<Item = PathBuf>) {
        paths.for_each(|path| self.taken.reserve(&path));
    }

    /// Writes those files of a video or a pack that the tree needs. A damaged pack still gives its intact files.
    pub(super) async fn write_files(
        &mut self,
        video: &FoundVideo,
        view: View<'_>,
        tree: &mut ExtractedTree,
    ) -> Result<Outcome, Failure> {
        self.faults.clear();
        self.report.show_activity(&video.record.naming().title);

        let mut missing = Vec::new();
        for (path, prepared) in tree.missing_of(video.id()).await {
            match prepared {
                Ok(file) => missing.push((path, file)),
                Err(failure) if failure.code == ErrorCode::NoSpace => return Err(failure),
                Err(failure) => self.faults.push(format!("{path}: {}", failure.what)),
            }
        }

        let mut outcome = Outcome::Present;
        if let Some((first, _)) = missing.first()
            && let Some(asset) = &view.asset(video.record.asset)?
            && let Some(original) = asset.original()
        {
            outcome = Outcome::Written(self.root.join(first.to_local()));
            let source =
                Source { video, asset, reader: AssetReader::new(asset, view, self.chunks)? };
            match source.reader.presence_of(original) {
                Presence::InTier => {
                    return Ok(Outcome::InTier(view.tier_name(asset.tier())?.unwrap_or_default()));
                }
                Presence::Incomplete if self.report.is_dry_run() => {
                    self.faults.push("some of its chunks are missing".to_owned())
                }
                Presence::Complete if self.report.is_dry_run() => {}
                Presence::Complete | Presence::Incomplete => {
                    self.copy_files(&source, original, missing).await?
                }
            }
        }
        Ok(if self.faults.is_empty() {
            outcome
        } else {
            Outcome::Incomplete(std::mem::take(&mut self.faults))
        })
    }

    async fn copy_files(
        &mut self,
        source: &Source<'_>,
        original: &Track,
        mut files: Vec<(KeptPath, MissingFile)>,
    ) -> Result<(), Failure> {
        let copy = self.copy_to_scratch(source, original).await?;

        // The copy itself becomes the last file that is the whole original, so most videos are written only once.
        let whole = files.pop_if(|(_, file)| file.extent.bytes == original.bytes);
        for (path, file) in files {
            match file.copy_from(&copy.path) {
                Err(failure) if failure.code == ErrorCode::NoSpace => return Err(failure),
                copied => self
                    .faults
                    .extend(copied.err().map(|failure| format!("{path}: {}", failure.what))),
            }
        }

        match whole {
            Some((_, file)) if copy.is_whole => {
                // Some file systems keep no dates.
                let date = UNIX_EPOCH + Duration::from_millis(file.modified_ms);
                let _ = File::open(&copy.path).and_then(|it| it.set_modified(date));
                publish(&copy.path, &file.path)?;
                file.finish()
            }
            Some((path, file)) => {
                self.keep_salvaged(
                    source,
                    original,
                    &copy,
                    &file.path.with_file_name(KeptPath::new(path.name()).to_local()),
                )
                .await
            }
            None => fs::remove_file(&copy.path)
                .map_err(|error| file_error(&copy.path, "remove", &error)),
        }
    }

    /// Writes a track under the first of these paths that is free. Returns `None` unless it is whole.
    async fn write_track(
        &mut self,
        source: &Source<'_>,
        track: &Track,
        paths: impl Iterator<Item = PathBuf>,
    ) -> Result<Option<WrittenFile>, Failure> {
        let sha256 = track.sha256.to_string();
        let path = match self
            .taken
            .take(paths, Content { bytes: track.bytes, sha256: track.sha256 })
            .await
        {
            Destination::Present(path) => return Ok(Some(WrittenFile { path, sha256 })),
            Destination::Free(path) => path,
        };
        self.has_written = true;

        let is_complete = source.reader.presence_of(track) == Presence::Complete;
        if self.report.is_dry_run() || (source.video.state == VideoState::Purged && !is_complete) {
            if !is_complete {
                self.faults.push(format!("chunks of track {} are missing", track.name));
            }
            return Ok(is_complete.then_some(WrittenFile { path, sha256 }));
        }

        let copy = self.copy_to_scratch(source, track).await?;
        if copy.is_whole {
            publish(&copy.path, &path)?;
            return Ok(Some(WrittenFile { path, sha256 }));
        }
        self.keep_salvaged(source, track, &copy, &path).await?;
        Ok(None)
    }

    /// Joins the tracks of a video without an original. If that fails, each becomes a file of its own.
    async fn write_joined(
        &mut self,
        source: &Source<'_>,
        tracks: &[&Track],
    ) -> Result<Option<WrittenFile>, Failure> {
        let as_original = Track::new(ORIGINAL_TRACK, TrackKind::Original, "");
        let mut paths = self.paths_of(source.video, "joined.mp4", &as_original);
        if self.report.is_dry_run() {
            self.has_written = true;
            if tracks.iter().any(|track| source.reader.presence_of(track) != Presence::Complete) {
                self.faults.push("chunks of its tracks are missing".to_owned());
                return Ok(None);
            }
            return Ok(paths.next().map(|path| WrittenFile { path, sha256: String::new() }));
        }

        let mut copies = Vec::new();
        for track in tracks {
            copies.push((*track, self.copy_to_scratch(source, track).await?));
        }
        if copies.iter().all(|(_, copy)| copy.is_whole) {
            let inputs = copies.iter().map(|(track, copy)| LocalTrack {
                path: copy.path.clone(),
                language: track.language.clone(),
            });
            let joined = self.scratch.join("joined.mp4");
            let _ = fs::remove_file(&joined);

            match join_tracks(&Vec::from_iter(inputs), &joined).await {
                Ok(()) => {
                    copies.iter().for_each(|(_, copy)| drop(fs::remove_file(&copy.path)));
                    return self.keep(&joined, paths).await.map(Some);
                }
                Err(failure) => {
                    self.faults.push(format!(
                        "it has no original, and joining its tracks needs ffmpeg: {failure}"
                    ));
                }
            }
        }

        // Each track is an MP4 file that plays by itself.
        for (track, copy) in &copies {
            let mut paths = self.paths_of(source.video, "", track);
            if !copy.is_whole {
                self.keep_salvaged(source, track, copy, &paths.next().unwrap_or_default()).await?;
            } else if source.video.state != VideoState::Purged {
                let kept = self.keep(&copy.path, paths).await?;
                self.faults.push(format!(
                    "track {} is whole in {}",
                    track.name,
                    kept.path.display()
                ));
            }
        }
        Ok(None)
    }

    async fn copy_to_scratch(
        &self,
        source: &Source<'_>,
        track: &Track,
    ) -> Result<LocalCopy, Failure> {
        let path = self.scratch.join(format!("track-{}", track.name));
        let failed = |error| file_error(self.root, "write in", &error);
        let file = File::create(&path).map_err(failed)?;
        let advance = |bytes| self.report.advance(bytes);
        let copied = source.reader.copy(track, &file, advance).await.map_err(|error| {
            let _ = fs::remove_file(&path);
            if error.kind() != ErrorKind::FileTooLarge {
                return failed(error);
            }
            Failure::new(ErrorCode::LocalFile, "it is too large for this file system")
        })?;

        // A stream has no checksum until it has ended, but each of its chunks has one.
        let has_right_hash = copied.sha256 == track.sha256 || source.asset.is_open_stream();
        let is_whole = copied.gaps.is_empty() && has_right_hash;
        Ok(LocalCopy { path, copied, is_whole })
    }

    /// Keeps a damaged track under a name that says so, unless nothing is left of it.
    async fn keep_salvaged(
        &mut self,
        source: &Source<'_>,
        track: &Track,
        copy: &LocalCopy,
        whole_path: &Path,
    ) -> Result<(), Failure> {
        let gaps = &copy.copied.gaps;
        let missing_bytes: u64 = gaps.iter().map(|gap| gap.missing_bytes).sum();
        let is_all_missing = missing_bytes + track.init.len() as u64 >= track.bytes;
        if is_all_missing || track.is_sidecar() || source.video.state == VideoState::Purged {
            let _ = fs::remove_file(&copy.path);
            self.faults.push(format!("the chunks of track {} are missing or damaged", track.name));
            return Ok(());
        }

        let kept = self.keep(&copy.path, salvaged_paths(whole_path)).await?;
        let path = kept.path.display();
        self.faults.push(match missing_bytes {
            0 => format!("{path} does not have the SHA-256 of the upload"),
            _ => format!("{path} has zeros in place of {missing_bytes} bytes"),
        });
        for gap in gaps.iter().take(GAPS_NAMED_MAX) {
            self.faults.push(gap.describe(track.bytes, source.asset.duration_ms()));
        }
        if gaps.len() > GAPS_NAMED_MAX {
            self.faults.push(format!("and {} more gaps", gaps.len() - GAPS_NAMED_MAX));
        }
        Ok(())
    }

    /// Moves a file of the scratch folder to the first of these paths that is free, unless one has its bytes.
    async fn keep(
        &mut self,
        file: &Path,
        paths: impl Iterator<Item = PathBuf>,
    ) -> Result<WrittenFile, Failure> {
        let content = content_of(file).await?;
        let path = match self.taken.take(paths, content).await {
            Destination::Present(path) => {
                let _ = fs::remove_file(file);
                path
            }
            Destination::Free(path) => {
                publish(file, &path)?;
                self.has_written = true;
                path
            }
        };
        Ok(WrittenFile { path, sha256: content.sha256.to_string() })
    }

    /// The paths that the file of a track may get. `file_name` gives an original its extension.
    fn paths_of(
        &self,
        video: &FoundVideo,
        file_name: &str,
        track: &Track,
    ) -> impl Iterator<Item = PathBuf> + use<> {
        let folder =
            v1::Tag { key: FOLDER_TAG.to_owned(), value: video.record.folder().to_string() };
        let named = v1::Video {
            id: video.id().to_string(),
            title: video.record.naming().title,
            file_name: file_name.to_owned(),
            tags: vec![folder],
            ..v1::Video::default()
        };
        paths_by_title(self.root, FOLDER_TAG, &named, track)
    }
}

/// Returns the original, or else the tracks that are joined in its place. A stream that has not begun has none.
fn media_tracks(asset: &AssetRecord) -> Vec<&Track> {
    if let Some(original) = asset.original() {
        return vec![original];
    }

    let is_needed = |track: &&Track| {
        track.kind.is_audio_or_video()
            && track.chunks > 0
            && !Rendition::can_be_remade(track, &asset.tracks)
    };
    let mut tracks: Vec<_> = asset.tracks.iter().filter(is_needed).collect();

    // A rendition whose source is gone takes its place among the audio.
    if tracks.iter().any(|track| Rendition::from_name(&track.name).is_some()) {
        tracks.sort_by_key(|track| (track.kind == TrackKind::Audio).then(|| track.name.clone()));
    }
    tracks
}

/// `Heat.salvaged.mkv`, `Heat.salvaged.2.mkv`, … without end.
fn salvaged_paths(whole_path: &Path) -> impl Iterator<Item = PathBuf> + use<> {
    let first = salvaged_name(whole_path);
    let extension = whole_path.extension().unwrap_or_default().to_owned();
    (1_u64..).map(move |nth| {
        let mut path = first.clone();
        if nth > 1 {
            path = path.with_extension(nth.to_string());
            path.add_extension(&extension);
        }
        path
    })
}

/// Gives a finished file its name, once it is durable.
fn publish(file: &Path, path: &Path) -> Result<(), Failure> {
    let published = File::open(file)
        .and_then(|file| file.sync_all())
        .and_then(|()| fs::create_dir_all(path.parent().unwrap_or(path)))
        .and_then(|()| rename_no_replace(file, path));
    published.map_err(|error| file_error(path, "write", &error))
}

/// Makes the JSON file of a video.
fn describe(
    Source { video, asset, .. }: &Source<'_>,
    view: View<'_>,
    main: &WrittenFile,
    beside: &[(&Track, WrittenFile)],
) -> Result<ExportedVideo, TableError> {
    let record = &video.record;
    let title = record.naming().title;

    // Without an original, no subtitle comes back from the file.
    let probed = if asset.original().is_some() { asset.source.as_ref() } else { None };
    let streams = probed.iter().flat_map(|source| &source.streams);
    let embedded =
        streams.filter(|it| it.kind == TrackKind::Subtitle.as_str() && !it.is_left_out());
    let added = AddedTracks::with_embedded(embedded.map(|stream| stream.codec.clone()).collect());
    let sidecars = beside.iter().filter(|(track, _)| added.contains(track)).map(|(track, file)| {
        ExportedSidecar {
            file: file.path.file_name().unwrap_or_default().into(),
            sha256: file.sha256.clone(),
            track: track.name.clone(),
            language: track.language.clone().unwrap_or_default(),
            details: track.details.clone(),
        }
    });

    let mut exported = ExportedVideo {
        format: EXPORT_FORMAT,
        id: record.id,
        stored_title: (record.title != title).then(|| record.title.clone()),
        title,
        description: record.description.clone(),
        tags: record.tags.clone(),
        file_name: record.file_name.clone(),
        sha256: main.sha256.clone(),
        is_duplicate: false,
        is_unplayable: matches!(asset.status, IngestStatus::Failed { .. }),
        is_watched: false,
        created_at_ms: record.created_ms,
        file_modified_ms: record.file_modified_ms.unwrap_or(0),
        views: record.views,
        owner: view.owner(&record.access)?.map(|owner| owner.name).unwrap_or_default(),
        viewers: video.viewers.clone(),
        own_viewers: video.own_viewers.clone(),
        had_no_accounts: video.had_no_accounts,
        facts: ExportedFacts { known: record.facts.clone(), more: Default::default() },
        chapters: record.chapters(asset.chapters()).to_vec(),
        marks: record.marks(asset.chapters(), asset.duration_ms()),
        sidecars: sidecars.collect(),
    };
    if asset.original().is_none() {
        let recorded_ms = asset.recorded_ms().unwrap_or(0);
        exported.describe_as_joined(record.chapters(asset.chapters()), recorded_ms);
    }
    Ok(exported)
}
