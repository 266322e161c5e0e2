//! Copies single videos into a backup: their files first, and then their records.

use std::{
    collections::{BTreeSet, HashSet},
    iter,
    path::{Path, PathBuf},
    sync::{Arc, Mutex},
};

use vs_client::{
    read::{reader::VideoReader, video::VideoManifest},
    rpc,
};
use vs_core::{
    error::{ErrorCode, Failure},
    id::VideoId,
    manifest::{ORIGINAL_TRACK, Track, TrackKind},
    media::rendition::Rendition,
    sync::lock,
    text::sanitize,
};
use vs_export::{added_tracks::AddedTracks, names::paths_by_title, written_files::lower_case};
use vs_library::{artwork::Artwork, file_names::paths_beside, folder::FOLDER_TAG};
use vs_wire::v1;
use vsctl_base::{context::Context, ui::ProgressReporter};
use vsctl_transfer::download::fetch::TrackSource;

use super::{media_centre, salvage::Salvager};
use crate::{
    format::{
        chat::SavedChat,
        contents::{Backup, Record, SavedDay, TrackFile},
        history::History,
        inventory::{Inventory, VideoState},
        last_run::MissingVideo,
        of_manifest::{describe_without_original, needed_tracks, record_of, track_file},
    },
    group::{GroupLoader, LoadedVideo, ViewHistory, copy_together, reporter_for},
    report::{Outcome, Report, Status},
    restore::sidecars,
};

#[derive(Debug)]
pub(crate) struct Copier<'a> {
    context: &'a Context,
    pub backup: Backup,
    pub history: History,
    /// The time that this run is known by.
    pub(crate) run_ms: u64,
    /// The videos whose files this run reads, even if they have the right size.
    to_read: BTreeSet<VideoId>,
    /// Whether that holds for new videos too, whose files an earlier run may have left.
    reads_all: bool,
    /// Whether a video that an earlier run has saved had to be copied again.
    pub(crate) has_lost_files: bool,
    /// The videos that were copied without a failure.
    copied: BTreeSet<VideoId>,
    /// With `--as-files`: the paths of the files of all runs, in lower case.
    taken: Mutex<HashSet<String>>,
}

/// One video on its way into the backup.
struct VideoCopy {
    reader: Arc<VideoReader>,
    reporter: ProgressReporter,
    added: AddedTracks,
    detail: v1::VideoDetail,
    /// The video's backup record, to which files are added as they are copied.
    record: Record,
    known_files: Vec<TrackFile>,
    bytes: u64,
    /// Why the first of its tracks that is damaged cannot be read.
    failure: Option<Failure>,
}

impl VideoCopy {
    /// Keeps the files that the library has lost in a repair, so that a restore finds them.
    fn keep_lost_files(&mut self) {
        let lost = self.known_files.iter().filter(|file| self.added.is_lost(&file.sha256));
        self.record.files.extend(lost.cloned());
    }

    /// Keeps the video and audio of the earlier record if only that has all of them, since it can
    /// still repair the video. What it had before it was trimmed cannot.
    fn keep_whole_media(&mut self, earlier: &Record) {
        let is_same_content = earlier.own.facts.replaced_ms == self.record.own.facts.replaced_ms;
        if is_same_content && earlier.has_all_media() && !self.record.has_all_media() {
            self.record.keep_media_of(earlier);
        }
    }
}

/// A rendition for each of these tracks that has one. It is all that is left of a damaged source.
fn stand_ins<'a>(manifest: &'a VideoManifest, unsaved: &[String]) -> Vec<&'a Track> {
    let picture = manifest.tracks.iter().find(|track| track.kind == TrackKind::Video);
    let is_made_of = |track: &Track, name: &str| match Rendition::from_name(&track.name) {
        Some(Rendition::Aac { source }) => source == name,
        Some(_) => picture.is_some_and(|picture| picture.name == name),
        None => false,
    };
    unsaved
        .iter()
        .filter_map(|name| manifest.tracks.iter().find(|track| is_made_of(track, name)))
        .collect()
}

/// The paths that a track may get with `--as-files`. Subtitles and posters are named after the first
/// file of their video, so that players find them.
fn names_by_title(
    manifest: &VideoManifest,
    track: &Track,
    record: &Record,
) -> Box<dyn Iterator<Item = PathBuf> + Send> {
    match record.files.first().filter(|first| track.is_sidecar() && first.is_named_by_title()) {
        Some(first) => Box::new(paths_beside(&first.path, track)),
        None => Box::new(paths_by_title(Path::new(""), FOLDER_TAG, &manifest.video, track)),
    }
}

impl<'a> Copier<'a> {
    pub(crate) fn new(
        backup: Backup,
        history: History,
        to_read: BTreeSet<VideoId>,
        reads_all: bool,
        context: &'a Context,
    ) -> Self {
        let used =
            if backup.header.as_files { history.used_files(&backup) } else { BTreeSet::new() };
        let relative = used.iter().filter_map(|path| path.strip_prefix(&backup.root).ok());
        let taken = Mutex::new(relative.map(lower_case).collect());
        let run_ms = history.runs.next_time_ms(context.began_at_ms);
        Self {
            context,
            backup,
            history,
            run_ms,
            to_read,
            reads_all,
            has_lost_files: false,
            copied: BTreeSet::new(),
            taken,
        }
    }

    /// Copies the wanted videos, and notes in the inventory which are saved. A full disk or a failing store ends the run.
    /// After any other failure it goes on with the next video. Returns the videos that have failed.
    pub(crate) async fn copy_videos(
        &mut self,
        wanted: Vec<MissingVideo>,
        inventory: &mut Inventory,
        removed_accounts: &[String],
        report: &mut Report<'_>,
    ) -> Result<Vec<MissingVideo>, Failure> {
        let mut failed = Vec::new();
        let mut loader = GroupLoader::new(ViewHistory::Included);
        let mut rest = wanted.as_slice();
        while !rest.is_empty() {
            let outcomes = self.copy_next(rest, &mut loader, inventory, removed_accounts).await?;
            let group;
            (group, rest) = rest.split_at(outcomes.len());

            let mut end_of_run = None;
            for (video, outcome) in group.iter().zip(outcomes) {
                if outcome.as_ref().is_err_and(|failure| self.ends_run(failure)) {
                    end_of_run = outcome.err();
                    continue;
                }

                inventory.set_saved(video.id, outcome.is_ok());
                if outcome.is_ok() {
                    self.copied.insert(video.id);
                } else {
                    failed.push(video.clone());
                }
                report.add(video.id, &video.title, outcome);
            }
            if let Some(failure) = end_of_run {
                return Err(failure);
            }
        }
        Ok(failed)
    }

    /// Copies the first of these videos, and the following ones that are new and fit into its group. Returns an outcome for each.
    async fn copy_next(
        &mut self,
        videos: &[MissingVideo],
        loader: &mut GroupLoader,
        inventory: &Inventory,
        removed_accounts: &[String],
    ) -> Result<Vec<Result<Outcome, Failure>>, Failure> {
        let first = videos[0].id;
        let is_unchanged = |id: &VideoId| inventory.videos[id].state == VideoState::Saved;
        if is_unchanged(&first) && self.has_all_files(first).await? {
            return Ok(vec![Ok(Outcome::without_bytes(Status::Unchanged))]);
        }

        // Files that are named by title get their numbers in the order of the videos.
        let is_new = |id: &VideoId| !self.backup.records.contains_key(id);
        let may_share = is_new(&first) && !self.backup.header.as_files && !self.context.dry_run;
        let following = if may_share { &videos[1..] } else { &[] };
        let ids = iter::once(first).chain(following.iter().map(|it| it.id).take_while(is_new));
        let mut group = loader.next_group(ids, self.context).await;
        self.has_lost_files |= videos[..group.len()].iter().any(|video| is_unchanged(&video.id));

        if group.len() > 1 {
            return Ok(Box::pin(self.copy_new_videos(group)).await);
        }
        Ok(vec![match group.remove(0) {
            Ok(video) => Box::pin(self.copy_video(first, video, removed_accounts)).await,
            Err(failure) => Err(failure),
        }])
    }

    /// Copies a group of intact videos that have no record yet. Each record follows its durable files.
    async fn copy_new_videos(
        &mut self,
        group: Vec<Result<LoadedVideo, Failure>>,
    ) -> Vec<Result<Outcome, Failure>> {
        let videos = group.len();
        let copy_one = async |video: Result<LoadedVideo, Failure>| {
            let mut copy = self.begin_copy(video?, reporter_for(videos, self.context)).await?;
            let manifest = copy.reader.manifest();
            self.copy_tracks(&mut copy, &manifest).await?;
            if let Some(failure) = copy.failure {
                return Err(failure);
            }
            self.backup.write_record(&copy.record).await?;
            Ok(copy)
        };
        let copies = copy_together(group.into_iter().map(copy_one).collect(), self.context).await;

        let mut list = |copy: VideoCopy| {
            self.backup.list_record(copy.record);
            Outcome { status: Status::Added, bytes: copy.bytes }
        };
        copies.into_iter().map(|copy| copy.map(&mut list)).collect()
    }

    /// Whether a video has its record and its files, so that the library need not be asked. The files are read only if
    /// the video is in this run's share.
    async fn has_all_files(&self, id: VideoId) -> Result<bool, Failure> {
        let record = self.backup.records.get(&id).filter(|record| !record.is_removed);
        let Some(record) = record else { return Ok(false) };

        // No record names the files for media centres, so only the library can tell whether one is missing.
        let is_due = self.to_read.contains(&id);
        if is_due && self.backup.header.as_files {
            return Ok(false);
        }

        for file in &record.files {
            let has_length =
                self.backup.medium.has_length(&self.backup.root.join(&file.path), file.bytes);
            if !has_length || (is_due && !self.is_readable(file).await?) {
                return Ok(false);
            }
        }
        Ok(true)
    }

    fn ends_run(&self, failure: &Failure) -> bool {
        failure.code == ErrorCode::NoSpace || self.backup.medium.is_outage(failure)
    }

    /// Reads those files of this run's share that the library could not replace. Returns the videos
    /// that have a damaged one. `suspects` are those that had one before.
    pub(crate) async fn read_other_files(
        &mut self,
        suspects: &BTreeSet<VideoId>,
    ) -> Result<BTreeSet<VideoId>, Failure> {
        let mut damaged = BTreeSet::new();
        for id in self.to_read.clone() {
            let Some(record) = self.backup.records.get(&id).cloned() else { continue };
            let title = sanitize(&record.title);
            let warn = |text: &str| {
                self.context.ui.message(&format!("! {title} ({}): {text}", id.short()))
            };

            for file in self.history.earlier_files(&record) {
                if self.is_readable(&file).await? {
                    continue;
                }

                // One failed read may be the fault of a cable or of permissions.
                if suspects.contains(&id) {
                    warn(&format!(
                        "the {} from earlier runs is damaged and was dropped",
                        file.track
                    ));
                    self.history.forget_file(&self.backup, id, &file).await?;
                } else {
                    warn(&format!("cannot read the {} from earlier runs", file.track));
                    damaged.insert(id);
                }
            }

            let older_files = if self.copied.contains(&id) { &[] } else { record.files.as_slice() };
            for file in older_files {
                if !self.is_readable(file).await? && damaged.insert(id) {
                    warn(
                        "one of its files is damaged and cannot be replaced from the library; \
                         if the video was removed, `--prune` deletes it",
                    );
                }
            }
        }
        Ok(damaged)
    }

    /// Whether `file` is intact in the backup. Only an outage that ends the run is returned as an error.
    async fn is_readable(&self, file: &TrackFile) -> Result<bool, Failure> {
        match self.backup.is_intact(file).await {
            Err(failure) if !self.ends_run(&failure) => Ok(false),
            read => read,
        }
    }

    /// Copies the files of a video that the backup does not have, and then writes its record. Of a
    /// damaged video it saves what can be read, and then fails.
    async fn copy_video(
        &mut self,
        id: VideoId,
        video: LoadedVideo,
        removed_accounts: &[String],
    ) -> Result<Outcome, Failure> {
        let known = self.backup.records.get(&id).cloned();
        let mut copy = self.begin_copy(video, reporter_for(1, self.context)).await?;
        if let Some(known) = &known {
            copy.record.keep_removed_accounts(known, removed_accounts);
            copy.record.first_run_ms = known.first_run_ms;
            copy.known_files.clone_from(&known.files);
        }
        let manifest = copy.reader.manifest();

        if !self.context.dry_run {
            self.free_replaced_names(&manifest, &copy).await?;
        }
        self.copy_tracks(&mut copy, &manifest).await?;

        copy.keep_lost_files();
        // This is not `known`, because the files that have given up their names have new paths.
        if let Some(earlier) = self.backup.records.get(&id) {
            copy.keep_whole_media(earlier);
        }

        if !self.context.dry_run {
            let salvager = Salvager {
                backup: &self.backup,
                reader: &copy.reader,
                retries: self.to_read.contains(&id),
                context: self.context,
            };
            copy.record.salvaged = Box::pin(salvager.save(&copy.record, known.as_ref())).await;
        }

        let detail = std::mem::take(&mut copy.detail);
        let outcome = self.write_record(copy, known).await?;
        if !self.context.dry_run
            && let Some(record) = self.backup.records.get(&id)
        {
            media_centre::write_beside(&self.backup, record, &manifest, &detail).await?;
        }
        Ok(outcome)
    }

    /// Makes the record of a video, as if the backup had none.
    async fn begin_copy(
        &self,
        LoadedVideo { reader, mut detail }: LoadedVideo,
        reporter: ProgressReporter,
    ) -> Result<VideoCopy, Failure> {
        let manifest = reader.manifest();
        let days = detail.view_history.take().unwrap_or_default().days;
        Ok(VideoCopy {
            record: self.describe(&manifest, days).await?,
            added: AddedTracks::of(&manifest, &detail),
            detail,
            reader,
            reporter,
            known_files: Vec::new(),
            bytes: 0,
            failure: None,
        })
    }

    /// Copies the tracks that a restore needs.
    async fn copy_tracks(
        &self,
        copy: &mut VideoCopy,
        manifest: &VideoManifest,
    ) -> Result<(), Failure> {
        // The original comes first: if it cannot be read, video and audio are needed in its place.
        let original = manifest.track(ORIGINAL_TRACK);
        if let Some(original) = original {
            self.copy_track(copy, original).await?;
        }
        let has_saved_original = original.is_some() && copy.record.original().is_some();

        for track in needed_tracks(manifest, has_saved_original) {
            if track.kind != TrackKind::Original {
                self.copy_track(copy, track).await?;
            }
        }

        if !has_saved_original {
            for track in stand_ins(manifest, &copy.record.unsaved_tracks) {
                self.copy_track(copy, track).await?;
            }
            describe_without_original(&mut copy.record, manifest);
        }
        Ok(())
    }

    /// The record is written last, when all the files that it names are durable.
    async fn write_record(
        &mut self,
        copy: VideoCopy,
        known: Option<Record>,
    ) -> Result<Outcome, Failure> {
        let VideoCopy { record, bytes, failure, .. } = copy;
        if record.files.is_empty() && failure.is_none() {
            return Err(Failure::new(ErrorCode::NotFound, "it has no tracks yet")
                .hint(format!("vsctl show {}", record.id.short())));
        }

        let is_same = known.as_ref().is_some_and(|known| record.is_same_as(known));
        if !is_same && !self.context.dry_run {
            self.history.replace(&mut self.backup, record, self.run_ms).await?;
        }
        if let Some(failure) = failure {
            return Err(failure.because("the video is damaged; the readable parts were saved"));
        }

        let status = match known {
            None => Status::Added,
            Some(_) if is_same && bytes == 0 => Status::Unchanged,
            Some(_) => Status::Updated,
        };
        Ok(Outcome { status, bytes })
    }

    /// Frees the names of the files whose track the video no longer has, for their successors.
    async fn free_replaced_names(
        &mut self,
        manifest: &VideoManifest,
        copy: &VideoCopy,
    ) -> Result<(), Failure> {
        for old in &copy.known_files {
            if !sidecars::is_among(old, &manifest.tracks) && !copy.added.is_lost(&old.sha256) {
                self.history.free_name(&mut self.backup, manifest.id, old).await?;
                lock(&self.taken).remove(&lower_case(&old.path));
            }
        }
        Ok(())
    }

    /// Adds the file of a track to the record, and downloads it unless it is there already.
    async fn copy_track(&self, copy: &mut VideoCopy, track: &Track) -> Result<(), Failure> {
        let file = self.file_for(copy, track).await?;
        let is_recorded = copy
            .known_files
            .iter()
            .any(|known| known.path == file.path && known.sha256 == file.sha256);

        let is_damaged = copy.reader.manifest().video.damaged;
        match self.fetch_file(copy, track, &file, is_recorded).await {
            Ok(bytes) => {
                copy.bytes += bytes;
                copy.record.files.push(file);
            }
            Err(failure) if !is_damaged || self.ends_run(&failure) => return Err(failure),
            Err(failure) => {
                copy.failure.get_or_insert(failure);
                // A file that is damaged here too may be the better of the two.
                if is_recorded {
                    copy.record.files.push(file);
                } else {
                    copy.record.unsaved_tracks.push(file.track);
                }
            }
        }
        Ok(())
    }

    /// Describes the file of a track, and chooses its path. A file that the backup has already
    /// keeps its path.
    async fn file_for(&self, copy: &VideoCopy, track: &Track) -> Result<TrackFile, Failure> {
        let mut file =
            track_file(track, copy.added.contains(track), self.backup.path_by_hash(track.sha256));

        // Episodes share the pictures of their series, so those are named by their hash.
        let is_of_series = Artwork::of_track(&track.name).is_some_and(Artwork::is_of_series);
        let alike = || copy.known_files.iter().filter(|old| old.sha256 == file.sha256);
        let known = alike().find(|old| old.track == file.track).or_else(|| alike().next());
        if let Some(old) = known {
            file.path.clone_from(&old.path);
        } else if self.backup.header.as_files && !is_of_series {
            let names = names_by_title(&copy.reader.manifest(), track, &copy.record);
            self.take_free_name(&mut file, names).await?;
        }
        Ok(file)
    }

    /// The record of a video, still without its files.
    async fn describe(
        &self,
        manifest: &VideoManifest,
        days: Vec<v1::DayViews>,
    ) -> Result<Record, Failure> {
        let v1::RedundancyInfo { chosen: redundancy, chosen_tier: tier, .. } =
            self.chosen_redundancy(&manifest.video).await?;
        Ok(Record {
            chat: SavedChat::of(&manifest.video, self.context).await?,
            redundancy,
            tier,
            served_bytes: days.iter().map(|day| day.served_bytes).collect(),
            days: days.into_iter().map(SavedDay::from).collect(),
            first_run_ms: self.run_ms,
            ..record_of(manifest)
        })
    }

    /// The redundancy that was chosen for a video. Every release of `vsd` sends `auto`,
    /// `replicate:N` or `erasure`, which is the form that an upload takes.
    async fn chosen_redundancy(&self, video: &v1::Video) -> Result<v1::RedundancyInfo, Failure> {
        let request = v1::ListRedundancyRequest {
            consistency: self.context.consistency(),
            video: video.id.clone(),
            limit: 1,
            ..Default::default()
        };
        let mut answer = self.context.query(request, rpc!(meta.list_redundancy)).await?;
        Ok(answer.items.pop().unwrap_or_else(|| v1::RedundancyInfo {
            chosen: "auto".to_owned(),
            ..Default::default()
        }))
    }

    /// Gives the file the first of these paths that no record has, and that is either free on the
    /// disk or holds these bytes already.
    async fn take_free_name(
        &self,
        file: &mut TrackFile,
        paths: impl Iterator<Item = PathBuf>,
    ) -> Result<(), Failure> {
        for path in paths {
            file.path = path;
            if lock(&self.taken).contains(&lower_case(&file.path)) {
                continue;
            }
            let is_free = !self.backup.medium.exists(&self.backup.root.join(&file.path));
            if is_free || self.backup.is_intact(file).await? {
                break;
            }
        }
        lock(&self.taken).insert(lower_case(&file.path));
        Ok(())
    }

    /// Downloads a track, unless its file is there already. That file is read only if its video is in
    /// this run's share. Returns the bytes that were copied, or that a dry run would copy.
    async fn fetch_file(
        &self,
        VideoCopy { reader, reporter, .. }: &VideoCopy,
        track: &Track,
        file: &TrackFile,
        is_recorded: bool,
    ) -> Result<u64, Failure> {
        let dest = self.backup.root.join(&file.path);
        let medium = &self.backup.medium;

        // A file gets its name when it is verified, but an object has it before it is read back.
        let is_due = self.reads_all || self.to_read.contains(&reader.manifest().id);
        let is_trusted = !is_due && (is_recorded || !medium.is_bucket());
        if medium.has_length(&dest, file.bytes)
            && (is_trusted || self.backup.is_intact(file).await?)
        {
            return Ok(0);
        }
        if self.context.dry_run {
            return Ok(file.bytes);
        }

        let task = &reporter.task(&reader.manifest().video.title);
        let client = self.context.chunks();
        medium.store_track(&dest, TrackSource { client, reader, track, task }).await?;
        Ok(file.bytes)
    }
}
