//! Exports all that the caller sees of a running library.

use std::{
    collections::{BTreeMap, HashMap},
    fs,
    path::{Path, PathBuf},
    sync::Arc,
};

use tempfile::TempDir;
use vs_client::{cli::failure_from_chain, read::reader::VideoReader, rpc};
use vs_core::{
    error::{ErrorCode, Failure},
    id::VideoId,
    limit::PAGE_ITEMS_MAX,
    manifest::{ORIGINAL_TRACK, Track, TrackKind},
    text::sanitize,
};
use vs_export::{
    added_tracks::AddedTracks,
    folder::ExportFolder,
    index::ExportOrigin,
    join::{LocalTrack, join_tracks},
    names::paths_by_title,
    tables::{
        FOLDER_RULES, FolderViewers, Kind, PLAYLISTS, REMOVED_SOURCES, RemovedSource, SavedPlaylist,
    },
    written_files::{Content, Destination, TakenPaths, content_of, file_error},
};
use vs_json::values::non_empty;
use vs_library::{
    field::Field,
    file_names::paths_beside,
    folder::FOLDER_TAG,
    kept::path::KeptPath,
    marks::Mark,
    naming::{VideoFacts, VideoKind, year_in},
};
use vs_wire::v1::{self, Shelf};
use vsctl_base::{
    calls::{all_videos, identity, sources},
    context::Context,
    ui::ProgressReporter,
};
use vsctl_transfer::download::{
    fetch::TrackSource,
    file::{self, Verification, WriteMode},
    recording::joined_track,
    tree::list_files,
};

use super::{
    cache::{CachedVideo, ExportCache},
    describe::{WrittenVideo, finish},
};
use crate::{
    format::{
        contents::Record,
        inventory::{Inventory, ListedVideo, VideoState},
        of_manifest::{describe_without_original, needed_tracks, record_of, track_file},
    },
    group::{GroupLoader, LoadedVideo, ViewHistory, copy_together, reporter_for},
    report::{Outcome, Report, Status},
    tables::save::{fetch, is_admin},
};

struct Exporter<'a> {
    root: &'a Path,
    context: &'a Context,
    folder: ExportFolder<'a>,
    taken: TakenPaths,
    /// How many videos have been begun, and how many there are.
    begun: usize,
    total: usize,
    /// What the export has of each video that is complete and up to date.
    cached: BTreeMap<VideoId, CachedVideo>,
    has_accounts: bool,
}

/// A video whose files have got their paths.
struct PlannedVideo {
    reader: Arc<VideoReader>,
    record: Record,
    written: WrittenVideo,
    /// The tracks that are not in the folder yet, with their paths.
    missing: Vec<(Track, PathBuf)>,
    /// What this run has written of it, or a dry run would write.
    bytes: u64,
    /// Why one of its subtitles or pictures is missing.
    failure: Option<Failure>,
}

/// Writes every video that is not in the trash. Only a full disk or a lost library ends the run early.
pub async fn run(root: &Path, report: &mut Report<'_>, context: &Context) -> Result<(), Failure> {
    context.check_cluster_version().await?;
    let is_admin = is_admin(context).await?;

    // Only an admin's export has all videos, and a stale read may be older than the last run.
    let uses_cache = is_admin && !context.connection.stale.value;
    let mut cache = if uses_cache { ExportCache::read(root) } else { ExportCache::default() };
    let mut inventory = if is_admin {
        // The files of an interrupted run show by their dates.
        std::mem::take(&mut cache.inventory).refresh(false, context).await?
    } else {
        shown_videos(context).await?
    };
    let tables = read_tables(is_admin, context).await?;

    let token = identity(context).await?.token;
    let has_accounts = token.is_some();
    let account = if is_admin { None } else { token.map(|token| token.account) };
    let origin = ExportOrigin {
        cluster: context.stale_status().await?.cluster_id,
        account,
        is_given_up: false,
    };
    let folder = ExportFolder::open(root, origin, &tables.folders, context)
        .map_err(with_hint_for_full_disk)?;

    let mut exporter = Exporter {
        root,
        context,
        folder,
        has_accounts,
        taken: TakenPaths::default(),
        begun: 0,
        total: 0,
        cached: BTreeMap::new(),
    };
    exporter.find_intact(&mut cache, &inventory).await;
    exporter.export_all(&inventory, report).await.map_err(with_hint_for_full_disk)?;

    let Exporter { folder, cached, .. } = exporter;
    finish(folder, tables.playlists, tables.removed_sources, report, context)
        .map_err(with_hint_for_full_disk)?;
    if !uses_cache || context.dry_run {
        return Ok(());
    }

    cached.keys().for_each(|id| inventory.set_saved(*id, true));
    cache.inventory = inventory;
    cache.videos = cached;
    cache.save(root).map_err(with_hint_for_full_disk)
}

/// Lists the videos that the caller sees, none of which counts as saved.
async fn shown_videos(context: &Context) -> Result<Inventory, Failure> {
    let mut inventory = Inventory::default();
    for (listed_index, video) in
        (0..).zip(all_videos(&Default::default(), context).await?.into_iter().rev())
    {
        let id = video.id.parse();
        let id =
            id.map_err(|_| Failure::new(ErrorCode::Internal, "the server sent an invalid id"))?;
        let state =
            if video.is_unrecorded_stream() { VideoState::Empty } else { VideoState::Unsaved };
        let listed = ListedVideo {
            state,
            title: video.title,
            fingerprint: 0,
            edited: 0,
            listed_index,
            created_at_ms: 0,
        };
        inventory.videos.insert(id, listed);
    }

    // The packs are in no list of videos.
    let v1::StoredFiles { files, others, .. } = list_files("", &[], context).await?;
    for file in files.into_iter().chain(others).filter(|file| file.is_in_pack && !file.is_trashed) {
        let Ok(id) = file.holder.parse() else { continue };
        let listed = ListedVideo {
            state: VideoState::Unsaved,
            title: format!("{} and the files beside it", KeptPath::new(&file.path)),
            fingerprint: 0,
            edited: 0,
            listed_index: inventory.videos.len() as u64,
            created_at_ms: 0,
        };
        inventory.videos.entry(id).or_insert(listed);
    }
    Ok(inventory)
}

impl Exporter<'_> {
    /// Takes the unchanged videos out of the cache whose files are intact, and keeps other videos from their paths.
    async fn find_intact(&mut self, cache: &mut ExportCache, inventory: &Inventory) {
        let to_read = cache.take_share(self.context.began_at_ms);
        for (id, video) in std::mem::take(&mut cache.videos) {
            let is_unchanged =
                inventory.videos.get(&id).is_some_and(|it| it.state == VideoState::Saved);
            if is_unchanged && video.is_intact(self.root, to_read.contains(&id)).await {
                video
                    .added
                    .files
                    .iter()
                    .for_each(|(path, _)| self.taken.reserve(&self.root.join(path)));
                self.cached.insert(id, video);
            }
        }
    }

    /// The oldest come first, so that a later run gives files the same numbers.
    async fn export_all(
        &mut self,
        inventory: &Inventory,
        report: &mut Report<'_>,
    ) -> Result<(), Failure> {
        let context = self.context;
        let mut videos = inventory.oldest_first();
        for (_, stream) in videos
            .extract_if(.., |(_, it)| matches!(it.state, VideoState::Live | VideoState::Empty))
        {
            context.ui.message(&sanitize(&format!(
                "! skipped {}: its stream has no finished recording",
                stream.title
            )));
        }
        self.update_viewers(videos.iter().map(|(id, _)| *id)).await?;

        let ids = Vec::from_iter(videos.iter().map(|(id, _)| *id));
        let mut loader = GroupLoader::new(ViewHistory::Omitted);
        self.total = ids.len();
        let mut done = 0;
        while done < ids.len() {
            self.begun = done;
            let outcomes = Box::pin(self.export_next(&ids[done..], &mut loader)).await;

            for (outcome, (id, video)) in outcomes.into_iter().zip(&videos[done..]) {
                match outcome {
                    Err(failure) if failure.code == ErrorCode::NoSpace => return Err(failure),
                    Err(failure)
                        if failure.code.is_retryable() && context.stale_status().await.is_err() =>
                    {
                        return Err(failure.because("run the same command to resume"));
                    }
                    outcome => report.add(*id, &video.title, outcome),
                }

                if self.cached.get(id).is_some_and(|cached| cached.added.is_pack) {
                    report.packs.insert(*id);
                }
                done += 1;
            }
        }
        Ok(())
    }

    /// Makes the files of earlier runs private whose videos are gone or have other viewers now.
    async fn update_viewers(&mut self, ids: impl Iterator<Item = VideoId>) -> Result<(), Failure> {
        let earlier = self.folder.earlier_ids();
        let mut viewers = HashMap::new();
        for id in ids.filter(|id| earlier.contains(id)) {
            // The files of a cached video have its viewers already, and `None` narrows nothing.
            if self.cached.contains_key(&id) {
                viewers.insert(id, None);
                continue;
            }
            match self.detail_of(id).await {
                Ok(detail) => {
                    let video = detail.video.unwrap_or_default();
                    viewers.insert(id, video.private.then_some(video.viewers));
                }
                Err(failure) if failure.code == ErrorCode::NotFound => {}
                Err(failure) => return Err(failure),
            }
        }
        self.folder.update_viewers(viewers.iter().map(|(id, viewers)| (*id, viewers.as_ref())))
    }

    async fn detail_of(&self, id: VideoId) -> Result<v1::VideoDetail, Failure> {
        let request = v1::GetVideoRequest {
            video: id.to_string(),
            consistency: self.context.consistency(),
            ..Default::default()
        };
        self.context.query(request, rpc!(meta.get_video)).await
    }

    /// Exports the first of these videos, and the following ones that fit into its group. Returns an outcome for each.
    async fn export_next(
        &mut self,
        ids: &[VideoId],
        loader: &mut GroupLoader,
    ) -> Vec<Result<Outcome, Failure>> {
        if self.cached.get(&ids[0]).is_some_and(|cached| self.folder.keep(&cached.added)) {
            return vec![Ok(Outcome::without_bytes(Status::Present))];
        }
        for (path, _) in self.cached.remove(&ids[0]).into_iter().flat_map(|it| it.added.files) {
            self.taken.release(&self.root.join(path));
        }

        // Paths are taken and videos are listed in order, and only the downloads run at the same time.
        let unwritten = ids.iter().copied().take_while(|id| !self.cached.contains_key(id));
        let mut planned = Vec::new();
        for video in loader.next_group(unwritten, self.context).await {
            self.begun += 1;
            planned.push(match video {
                Ok(video) => self.plan(video).await,
                Err(failure) => Err(failure),
            });
        }

        let reporter = reporter_for(planned.len(), self.context);
        let write = async |video: Result<_, Failure>| self.write(video?, &reporter).await;
        let written = copy_together(planned.into_iter().map(write).collect(), self.context).await;
        written.into_iter().map(|video| self.list(video?)).collect()
    }

    /// Gives the files of a video their paths. A video without an original is also written, since its path depends on that.
    async fn plan(&mut self, video: LoadedVideo) -> Result<PlannedVideo, Failure> {
        let LoadedVideo { reader, detail } = video;
        let manifest = reader.manifest();
        let mut record = record_of(&manifest);
        if manifest.video.settings.is_none() {
            record.own.facts.known = shown_facts(&manifest.video, &detail);
        }

        let written = WrittenVideo {
            chapters: manifest.chapters.iter().map(Into::into).collect(),
            marks: Vec::from_iter(detail.marks.iter().map(Mark::from)),
            is_watched: manifest.video.watched,
            had_no_accounts: !self.has_accounts,
            ..WrittenVideo::default()
        };
        let mut video =
            PlannedVideo { reader, record, written, missing: Vec::new(), bytes: 0, failure: None };

        if let Some(original) = manifest.track(ORIGINAL_TRACK) {
            let paths = paths_by_title(self.root, FOLDER_TAG, &manifest.video, original);
            video.written.path = self.take_path(&mut video, original, paths).await;
            video.written.sha256 = original.sha256.to_string();
        } else {
            describe_without_original(&mut video.record, &manifest);
            self.write_joined(&mut video).await?;
        }

        let added = AddedTracks::of(&manifest, &detail);
        for track in manifest.tracks.iter().filter(|track| track.is_sidecar()) {
            let paths = paths_beside(&video.written.path, track);
            let path = self.take_path(&mut video, track, paths).await;
            video.written.beside.push(track_file(track, added.contains(track), path));
        }
        Ok(video)
    }

    /// Takes the first of these paths that is free or has the track already, and notes whether the track is missing.
    async fn take_path(
        &mut self,
        video: &mut PlannedVideo,
        track: &Track,
        paths: impl Iterator<Item = PathBuf>,
    ) -> PathBuf {
        // A file of an earlier run is read in full.
        let progress = self.context.ui.progress_reporter();
        let name = self.label_of(&video.record.title);
        let task = progress.task(&name);
        task.start_stage("checking", &name, 0, 0, "bytes");

        match self.taken.take(paths, Content { bytes: track.bytes, sha256: track.sha256 }).await {
            Destination::Present(path) => path,
            Destination::Free(path) => {
                video.bytes += track.bytes;
                video.missing.push((track.clone(), path.clone()));
                path
            }
        }
    }

    /// Writes the missing files of a video. It gets its JSON file even if a subtitle fails, since that says who may see it.
    async fn write(
        &self,
        mut video: PlannedVideo,
        reporter: &ProgressReporter,
    ) -> Result<PlannedVideo, Failure> {
        if self.context.dry_run {
            return Ok(video);
        }

        for (track, path) in &video.missing {
            let Err(failure) = self.download(&video.reader, track, path, reporter).await else {
                continue;
            };
            if track.kind == TrackKind::Original {
                return Err(failure);
            }
            video.written.beside.retain(|file| file.path != *path);
            video.failure = Some(failure);
        }
        video.written.write_ahead(&self.folder, &video.record).await?;
        Ok(video)
    }

    /// Adds a video whose files are written to the index and the cache.
    fn list(&mut self, video: PlannedVideo) -> Result<Outcome, Failure> {
        let PlannedVideo { record, written, bytes, failure, .. } = video;
        let added = written.add_to(&mut self.folder, &record)?;
        if let Some(failure) = failure {
            return Err(failure);
        }

        self.cached.extend(added.map(|added| (record.id, CachedVideo::new(self.root, added))));
        Ok(Outcome { status: if bytes > 0 { Status::Exported } else { Status::Present }, bytes })
    }

    /// Joins the tracks of a video that has no original, and notes the path and the SHA-256 of the file.
    async fn write_joined(&mut self, video: &mut PlannedVideo) -> Result<(), Failure> {
        let reader = &video.reader;
        let manifest = reader.manifest();
        let mut tracks = needed_tracks(&manifest, false);
        tracks.retain(|track| track.kind.is_audio_or_video());
        let as_mp4 = v1::Video { file_name: "joined.mp4".to_owned(), ..manifest.video.clone() };
        let mut paths = paths_by_title(self.root, FOLDER_TAG, &as_mp4, &joined_track());
        if self.context.dry_run {
            video.bytes += tracks.iter().map(|track| track.bytes).sum::<u64>();
            video.written.path = paths.next().unwrap_or_default();
            return Ok(());
        }

        let scratch = TempDir::with_prefix_in(".vsctl-", self.root)
            .map_err(|error| file_error(self.root, "write to", &error))?;
        let mut files = Vec::new();
        for track in tracks {
            let path = scratch.path().join(files.len().to_string());
            self.download(reader, track, &path, &self.context.ui.progress_reporter()).await?;
            files.push(LocalTrack { path, language: track.language.clone() });
        }
        let joined = scratch.path().join(&as_mp4.file_name);
        join_tracks(&files, &joined).await.map_err(|failure| {
            failure.hint(
                "a video without an original requires ffmpeg and free space of twice its size",
            )
        })?;

        let content = content_of(&joined).await?;
        video.written.sha256 = content.sha256.to_string();
        video.written.path = match self.taken.take(paths, content).await {
            Destination::Present(path) => path,
            Destination::Free(path) => {
                create_parent(&path)?;
                fs::rename(&joined, &path).map_err(|error| file_error(&path, "write", &error))?;
                video.bytes += content.bytes;
                path
            }
        };
        Ok(())
    }

    /// Such as `3/120 Holiday`, for the progress of the present video.
    fn label_of(&self, title: &str) -> String {
        format!("{}/{} {title}", self.begun, self.total)
    }

    async fn download(
        &self,
        reader: &Arc<VideoReader>,
        track: &Track,
        path: &Path,
        progress: &ProgressReporter,
    ) -> Result<(), Failure> {
        create_parent(path)?;
        let task = &progress.task(&self.label_of(&reader.manifest().video.title));

        let source = TrackSource { client: self.context.chunks(), reader, track, task };
        let part_suffix = &format!(".{}.part", track.sha256.short());
        let written = file::to_file(
            source,
            path,
            WriteMode {
                resume: true,
                force: false,
                part_suffix,
                verification: Verification::WholeFile,
            },
        )
        .await;
        written.map_err(|error| failure_from_chain(error.chain()))
    }
}

fn create_parent(path: &Path) -> Result<(), Failure> {
    fs::create_dir_all(path.parent().unwrap_or(path))
        .map_err(|error| file_error(path, "write", &error))
}

fn with_hint_for_full_disk(failure: Failure) -> Failure {
    if failure.code == ErrorCode::NoSpace {
        failure.hint("free some space, then run the same command again")
    } else {
        failure
    }
}

/// Stands in for the stored facts, which only those get who may change the video.
fn shown_facts(video: &v1::Video, detail: &v1::VideoDetail) -> VideoFacts {
    // A guess that somebody has removed would otherwise be made again from the same names.
    let is_episode = video.video_kind() == VideoKind::Episode;
    let lacks = [
        (Field::Year, video.year.is_none() && year_in(&video.title).is_some()),
        (Field::Season, is_episode && video.season.is_none()),
        (Field::Episode, is_episode && video.episode.is_none()),
    ];

    VideoFacts {
        absent: lacks
            .into_iter()
            .filter_map(|(field, is_absent)| is_absent.then_some(field))
            .collect(),
        is_title_set: true,
        kind: Some(video.video_kind()),
        series: non_empty(&video.series),
        season: video.season,
        episode: video.episode,
        year: video.year,
        edition: non_empty(&video.edition),
        extra_of: non_empty(&video.extra_of),
        recorded_ms: Some(video.recorded_at_ms).filter(|ms| *ms > 0),
        about: detail.about.clone().map(|about| Box::new(about.into())),
        about_series: detail.about_series.clone().map(|about| Box::new(about.into())),
        chapters: detail.chapters.iter().map(Into::into).collect(),
        marks: Some(Vec::from_iter(detail.marks.iter().map(Mark::from)))
            .filter(|marks| !marks.is_empty()),
        ..VideoFacts::default()
    }
}

/// What belongs to the library as a whole.
#[derive(Debug)]
struct LibraryTables {
    folders: Vec<FolderViewers>,
    playlists: Vec<SavedPlaylist>,
    removed_sources: Vec<RemovedSource>,
}

async fn read_tables(is_admin: bool, context: &Context) -> Result<LibraryTables, Failure> {
    if is_admin {
        return Ok(LibraryTables {
            folders: fetch(FOLDER_RULES, context).await?.values()?,
            playlists: fetch(PLAYLISTS, context).await?.values()?,
            removed_sources: fetch(REMOVED_SOURCES, context).await?.values()?,
        });
    }

    context.ui.message(
        "note: only what your account can see is exported; an admin can export everything",
    );
    Ok(LibraryTables {
        folders: shown_folder_viewers(context).await?,
        playlists: shown_playlists(context).await?,
        removed_sources: shown_removed_sources(context).await?,
    })
}

async fn shown_removed_sources(context: &Context) -> Result<Vec<RemovedSource>, Failure> {
    let mut removed = sources(false, context).await?;
    removed.retain(|source| source.video.is_empty());
    removed.extend(sources(true, context).await?);

    let saved =
        removed.into_iter().map(|v1::VideoSource { source, folder, owner, private, .. }| {
            RemovedSource { source, folder, owner, private }
        });
    Ok(saved.collect())
}

/// Lists the folders that have other viewers than the folder around them.
async fn shown_folder_viewers(context: &Context) -> Result<Vec<FolderViewers>, Failure> {
    let mut rules = Vec::new();
    let mut unread = vec![v1::Folder::default()];
    while let Some(parent) = unread.pop() {
        for folder in browse_all(Shelf::Subfolders, &parent.path, context).await?.folders() {
            if folder.viewers != parent.viewers
                && let Some(viewers) = folder.viewers.clone()
            {
                rules.push(FolderViewers {
                    folder: folder.path.clone(),
                    owner: String::new(),
                    viewers: viewers.names,
                    set_at_ms: 0,
                });
            }
            unread.push(folder.clone());
        }
    }
    Ok(rules)
}

async fn shown_playlists(context: &Context) -> Result<Vec<SavedPlaylist>, Failure> {
    let mut all = Vec::new();
    for playlist in browse_all(Shelf::Playlists, "", context).await?.playlists() {
        let kind = match playlist.kind() {
            v1::PlaylistKind::Named => Kind::Named,
            v1::PlaylistKind::Favourites => Kind::Favourites,
            v1::PlaylistKind::WatchLater => Kind::WatchLater,
        };
        let v1::Playlist { id, name, owner, viewers, changed_at_ms, .. } = playlist.clone();
        let videos = browse_all(Shelf::Playlist, &id, context)
            .await?
            .videos()
            .map(|video| video.id.clone())
            .collect();
        all.push(SavedPlaylist {
            id,
            name,
            kind,
            owner,
            viewers: viewers.map(|viewers| viewers.names),
            changed_at_ms,
            created_at_ms: changed_at_ms,
            videos,
            ..Default::default()
        });
    }
    Ok(all)
}

async fn browse_all(
    shelf: Shelf,
    name: &str,
    context: &Context,
) -> Result<v1::BrowseResponse, Failure> {
    let mut all = v1::BrowseResponse::default();
    let mut next = Some(0);
    while let Some(offset) = next {
        let request = v1::BrowseRequest {
            offset,
            consistency: context.consistency(),
            ..v1::BrowseRequest::of(shelf, name, PAGE_ITEMS_MAX)
        };
        let page = context.query(request, rpc!(library.browse)).await?;
        next = page.next_offset(offset);
        all.entries.extend(page.entries);
    }
    Ok(all)
}
