//! Does for one video of a backup whatever its state in the library calls for.

use std::{sync::OnceLock, time::Duration};

use vs_client::rpc;
use vs_core::{
    error::{ErrorCode, Failure},
    limit::{LIVE_VERSION, RECOVERY_VERSION, SIDECAR_BYTES_MAX, SIDECARS_MAX},
    manifest::{ORIGINAL_TRACK, TrackKind},
    media::rendition::Rendition,
    text::sanitize,
};
use vs_json::values::timestamp;
use vs_wire::v1;

use super::{
    added_tracks::lost_tracks,
    contents::{Backup, Record, TrackFile},
    history::History,
    joined::{join_tracks_of, local_track},
    medium::scratch::Scratch,
    report::{Outcome, Status},
    reset::{Reset, confirm_viewers, is_wider},
    runs::Run,
    sidecars,
    verify::{check_files, check_whole},
};
use crate::{
    app::App,
    commands::{
        access::viewers::set_viewers,
        upload::{
            files::Input,
            limits::RateLimiter,
            one_file::{TransferOptions, upload_file},
            options::{OnDuplicate, Redundancy, RestoredVideo, VideoOptions, WaitUntil},
        },
    },
};

const POLL_INTERVAL: Duration = Duration::from_millis(500);
/// From this cluster version on, a library can restore accounts, links, and the dates, views and
/// owner of a video.
pub(super) const DETAILS_VERSION: u32 = 9;

/// What becomes of the details of videos that the library has.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum PresentVideos {
    Keep,
    /// The library was recovered from a state that is older than the backup.
    CatchUp,
    /// The user has named them, and a run.
    Reset,
}

/// Brings the videos of a backup back into a library.
pub(super) struct Restorer<'a> {
    pub(super) backup: &'a Backup,
    pub(super) cluster: String,
    /// The cluster version of the library.
    pub(super) version: u32,
    /// The names of the library's accounts. None if the library refused to list them.
    pub(super) accounts: Option<Vec<String>>,
    /// The names of the library's tiers.
    pub(super) tiers: Vec<String>,
    pub(super) present: PresentVideos,
    /// Whether an upload goes on that an earlier restore has begun. One that was begun before the old
    /// nodes of a recovered library were removed would wait for them for ever.
    pub(super) resumes_uploads: bool,
    /// Whether a video that the library has may still be without its owner or a viewer.
    pub(super) may_assign_accounts: bool,
    /// The names that were given with `--account`.
    pub(super) restored_accounts: &'a [String],
    /// The last run of the backup, once it was needed.
    pub(super) last_run: OnceLock<Run>,
    pub(super) app: &'a App,
}

impl Restorer<'_> {
    pub(super) async fn restore(&self, record: &Record) -> Result<Outcome, Failure> {
        let Some(detail) = self.find(record).await? else {
            return self.restore_missing(record).await;
        };
        let video = detail.video.clone().unwrap_or_default();
        if video.status() == v1::VideoStatus::Trashed {
            return Ok(Outcome::without_bytes(Status::Trashed));
        }

        if video.damaged {
            let bytes = self.repair(record, &detail).await?;
            self.update_details(record, &video).await?;
            return Ok(Outcome { status: Status::Repaired, bytes });
        }

        let status = if self.update_details(record, &video).await? {
            Status::Reset
        } else if self.add_lost_tracks(record, &detail).await?
            || self.finish_earlier_restore(record, &video).await?
        {
            Status::Completed
        } else {
            self.warn_if_unowned(record, &video);
            Status::Present
        };
        Ok(Outcome::without_bytes(status))
    }

    async fn restore_missing(&self, record: &Record) -> Result<Outcome, Failure> {
        // An earlier run may be from before the video was made private.
        let newest = &self.backup.records[&record.id];
        if is_wider(record.viewers.as_deref(), newest.viewers.as_deref()) {
            confirm_viewers(&record.title, record.viewers.as_deref(), self.app).await?;
        }

        let bytes = self.check_original(record).await?;
        if !self.app.dry_run {
            self.upload_missing(record).await?;
        }
        Ok(Outcome { status: Status::Restored, bytes })
    }

    /// Replaces the content of a damaged video. It keeps all that the library still has of it.
    async fn repair(&self, record: &Record, detail: &v1::VideoDetail) -> Result<u64, Failure> {
        if let (Err(failure), false) = (check_whole(record), record.has_all_media()) {
            let failure = failure.because("so it cannot repair the video");
            return Err(failure.hint("upload the video's file again"));
        }
        if record.original().is_none() && self.version < RECOVERY_VERSION {
            let what = format!(
                "without its original it is repaired only from cluster version {RECOVERY_VERSION} on"
            );
            return Err(
                Failure::new(ErrorCode::Conflict, what).hint("vsctl cluster upgrade status")
            );
        }

        let bytes = self.check_original(record).await?;
        if !self.app.dry_run {
            self.upload(record, Some(detail)).await?;
        }
        Ok(bytes)
    }

    /// Verifies the files of a video that has an original, and returns the size of all its files.
    /// Joined tracks, and what comes from a bucket, are verified as they are read.
    async fn check_original(&self, record: &Record) -> Result<u64, Failure> {
        let is_read_later = record.original().is_none() && !self.app.dry_run;
        if self.backup.medium.is_bucket() || is_read_later {
            return Ok(record.files.iter().map(|file| file.bytes).sum());
        }
        check_files(self.backup, &record.files).await
    }

    /// Gives a video the details of its record, if that is asked for. Returns whether it has changed.
    async fn update_details(&self, record: &Record, video: &v1::Video) -> Result<bool, Failure> {
        if self.present == PresentVideos::Keep {
            return Ok(false);
        }

        let reset = self.reset(record, video);
        self.warn_of_other_owner(record, video);

        // The revision of a video that was edited since the recovery has caught up with its record.
        let is_record_newer = record.revision > video.revision || record.revision == 0;
        if self.present == PresentVideos::Reset || is_record_newer {
            return reset.reset_all().await;
        }

        if reset.has_other_details() {
            let last_run = self.last_run()?;
            self.app.print_message(&sanitize(&format!(
                "! {} was edited since the recovery, and keeps its details; for those of the backup: \
                 `vsctl backup restore {} {} --at {}`",
                video.title,
                self.backup.medium.arguments,
                record.id.short(),
                timestamp(last_run.at_ms).map(|at| at.to_string()).unwrap_or_default()
            )));
        }
        let is_narrowed = reset.narrow_viewers().await?;
        Ok(reset.add_missing().await? || is_narrowed)
    }

    /// The last run of the backup. Its history is read only for the first video that needs this.
    fn last_run(&self) -> Result<Run, Failure> {
        if let Some(run) = self.last_run.get() {
            return Ok(*run);
        }
        let run = History::read(self.backup)?.run_until(self.backup, u64::MAX)?;
        Ok(*self.last_run.get_or_init(|| run))
    }

    fn reset<'a>(&'a self, record: &'a Record, video: &'a v1::Video) -> Reset<'a> {
        let known = |names: &Vec<String>| {
            names.iter().filter(|name| self.has_account(name, record)).cloned().collect()
        };
        let viewers = record.viewers.as_ref().map(known);
        Reset { backup: self.backup, record, video, viewers, app: self.app }
    }

    /// A recovery brings back what was deleted after its snapshot, perhaps after it was made private.
    pub(super) async fn warn_if_back(&self, removed: &Record) -> Result<(), Failure> {
        let video = self.find_video(removed).await?;
        if let Some(video) = video.filter(|video| video.status() != v1::VideoStatus::Trashed) {
            self.reset(removed, &video).narrow_viewers().await?;
            self.app.print_message(&sanitize(&format!(
                "! {} had left the library, and is back; to remove it again: `vsctl rm {}`",
                video.title,
                removed.id.short()
            )));
        }
        Ok(())
    }

    /// The owner of a video pays for it with their quota, so a restore does not change that.
    fn warn_of_other_owner(&self, record: &Record, video: &v1::Video) {
        let Record { id, owner, .. } = record;
        if !owner.is_empty() && !video.owner.is_empty() && video.owner != *owner {
            self.app.print_message(&sanitize(&format!(
                "! in the backup, {} belongs to {owner}: `vsctl video owner {} {owner}`",
                video.title,
                id.short()
            )));
        }
    }

    /// Adds the tracks that could not be read when the video was repaired. Returns whether the
    /// record has any.
    async fn add_lost_tracks(
        &self,
        record: &Record,
        detail: &v1::VideoDetail,
    ) -> Result<bool, Failure> {
        let lost = lost_tracks(detail);
        if lost.is_empty() {
            return Ok(false);
        }
        sidecars::add_missing(self.backup, record, |file| lost.contains(&file.sha256), self.app)
            .await
    }

    /// Uploads a video that the library does not have, and adds its details.
    async fn upload_missing(&self, record: &Record) -> Result<(), Failure> {
        if let Err(failure) = self.upload(record, None).await {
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
        if let Err(partial) = check_whole(record) {
            self.app.print_message(&sanitize(&format!("! {}: {}", record.title, partial.what)));
        }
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
        while let Some(video) = self.find_video(record).await?
            && video.status() == v1::VideoStatus::Processing
        {
            tokio::time::sleep(POLL_INTERVAL).await;
        }
        Ok(())
    }

    /// The video of a record, if the library has it.
    async fn find(&self, record: &Record) -> Result<Option<v1::VideoDetail>, Failure> {
        let request = v1::GetVideoRequest { video: record.id.to_string(), ..Default::default() };
        match self.app.query(request, rpc!(meta.get_video)).await {
            Err(failure) if failure.code == ErrorCode::NotFound => Ok(None),
            found => found.map(Some),
        }
    }

    async fn find_video(&self, record: &Record) -> Result<Option<v1::Video>, Failure> {
        Ok(self.find(record).await?.and_then(|detail| detail.video))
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

    /// Uploads the original of a video, or its joined tracks if there is none. With `damaged`, that
    /// repairs the video that the library has.
    async fn upload(
        &self,
        record: &Record,
        damaged: Option<&v1::VideoDetail>,
    ) -> Result<(), Failure> {
        // This folder is deleted when it is dropped, so it has to outlive the upload.
        let mut scratch = Scratch::default();
        let path = match record.original() {
            Some(file) => local_track(self.backup, file, &mut scratch).await?,
            None => join_tracks_of(self.backup, record, &mut scratch).await?,
        };
        let options = match damaged {
            Some(detail) => self.options_for_repair(record, detail).await?,
            None => self.options_for_new_video(record).await?,
        };

        let transfer = TransferOptions {
            encoding: None,
            options,
            wait: WaitUntil::Ready,
            verifies_duplicates: false,
            limiter: RateLimiter::new(None),
            resumable: self.resumes_uploads
                && record.original().is_some()
                && !self.backup.medium.is_bucket(),
            cluster: self.cluster.clone(),
            roots: Vec::new(),
            session: None,
        };
        let input = Input::File(path, Vec::new());
        let reporter = self.app.progress_reporter();
        let uploaded = upload_file(&input, true, &transfer, &reporter, self.app).await;
        uploaded.failure.map_or(Ok(()), Err)
    }

    /// Reads as many of the wanted sidecars as one upload takes.
    async fn sidecars_for_upload(
        &self,
        record: &Record,
        is_wanted: impl Fn(&TrackFile) -> bool,
    ) -> Result<Vec<v1::Sidecar>, Failure> {
        let mut read = Vec::new();
        let mut bytes = 0;
        for file in record.files.iter().filter(|file| file.is_sidecar && is_wanted(file)) {
            bytes += file.bytes;
            if read.len() == SIDECARS_MAX || bytes > SIDECAR_BYTES_MAX as u64 {
                break;
            }
            read.push(sidecars::read(self.backup, file).await?);
        }
        Ok(read)
    }

    /// All that an upload can say about the video of a record. `complete` adds the rest.
    async fn options_for_new_video(&self, record: &Record) -> Result<VideoOptions, Failure> {
        // The owner comes later, with the details, since a quota must not keep a video from coming
        // back.
        let names_owner = self.version < DETAILS_VERSION
            && !record.owner.is_empty()
            && self.has_account(&record.owner, record);

        let plain = plain_options(record, self.sidecars_for_upload(record, |_| true).await?);
        Ok(VideoOptions {
            redundancy: if self.tiers.contains(&record.tier) {
                Redundancy::Tier(record.tier.clone())
            } else {
                let chosen = record.redundancy.parse();
                chosen.map_err(|why: String| Failure::new(ErrorCode::Invalid, why))?
            },
            on_duplicate: OnDuplicate::New,
            private: record.viewers.is_some(),
            restored: RestoredVideo {
                id: record.id.to_string(),
                owner: if names_owner { record.owner.clone() } else { String::new() },
                viewers: record.viewers.clone().unwrap_or_default(),
                ..plain.restored
            },
            ..plain
        })
    }

    /// The library knows better than the backup what the video has now. So a repair sends only those
    /// sidecars, in case their tracks are damaged too, and changes no detail.
    async fn options_for_repair(
        &self,
        record: &Record,
        detail: &v1::VideoDetail,
    ) -> Result<VideoOptions, Failure> {
        let tracks = self.app.load_manifest(&record.id.to_string()).await?.tracks;
        let lost = lost_tracks(detail);
        let is_own =
            |file: &TrackFile| sidecars::is_among(file, &tracks) || lost.contains(&file.sha256);
        let mut options = plain_options(record, self.sidecars_for_upload(record, is_own).await?);

        // Before that version, the library finds the video by the hash of its file.
        if self.version >= RECOVERY_VERSION {
            options.on_duplicate = OnDuplicate::Leave;
            options.restored.repairs = record.id.to_string();
        }
        Ok(options)
    }

    /// Restores what an upload cannot carry. Each step may be repeated. Returns whether tracks were
    /// missing.
    async fn complete(&self, record: &Record) -> Result<bool, Failure> {
        // The owner comes first, whatever becomes of the rest. The date comes last: once it has that,
        // the video counts as restored.
        if self.version < DETAILS_VERSION {
            self.restore_viewers(record).await?;
            return self.add_tracks_and_messages(record).await;
        }
        let listed_at_ms = self.find_video(record).await?.map_or(0, |video| video.created_at_ms);
        self.restore_details(record, listed_at_ms).await?;

        let has_added = self.add_tracks_and_messages(record).await?;
        self.restore_details(record, record.created_at_ms).await?;
        Ok(has_added)
    }

    /// Returns whether tracks were missing.
    async fn add_tracks_and_messages(&self, record: &Record) -> Result<bool, Failure> {
        let has_added =
            sidecars::add_missing(self.backup, record, TrackFile::is_addable, self.app).await?;
        if self.version >= LIVE_VERSION
            && let Some(chat) = &record.chat
        {
            chat.restore(record.id, self.app).await?;
        }
        Ok(self.request_renditions(record).await? || has_added)
    }

    /// Has the renditions made that the video does not have. Returns whether there are any.
    async fn request_renditions(&self, record: &Record) -> Result<bool, Failure> {
        let video = record.id.to_string();
        let tracks = self.app.load_manifest(&video).await?.tracks;

        // A size that is not on the ladder cannot be asked for. It is one that browsers need, so the
        // library makes it by itself.
        let mut missing = record.renditions.clone();
        missing.retain(|name| Rendition::parse_list(name).is_ok());
        missing.retain(|name| tracks.iter().all(|track| track.name != *name));
        if missing.is_empty() {
            return Ok(false);
        }

        let renditions = missing.join(",");
        let request = v1::AddTrackRequest { video, renditions, ..Default::default() };
        match self.app.mutate(request, rpc!(meta.add_track)).await {
            // The video is whole without them, as in a library without a worker.
            Err(failure) if failure.code == ErrorCode::Conflict => {
                self.app.print_message(&sanitize(&format!(
                    "! {}: {} is not made again: {failure}",
                    record.title,
                    missing.join(", ")
                )));
                Ok(false)
            }
            requested => requested.map(|_| true),
        }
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

        self.restore_details(record, record.created_at_ms).await?;
        let now = self.find_video(record).await?;
        Ok(now.is_some_and(|now| now.owner != video.owner || now.viewers != video.viewers))
    }

    /// Restores the dates, views, owner and viewers, and warns of accounts that are missing.
    async fn restore_details(&self, record: &Record, created_at_ms: u64) -> Result<(), Failure> {
        let request = v1::RestoreVideoDetailsRequest {
            video: record.id.to_string(),
            created_at_ms,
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
        let answer = self.app.query(request, rpc!(backup.restore_video_details)).await?;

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

/// The options of an upload that say what a record's file is, and nothing else.
fn plain_options(record: &Record, sidecars: Vec<v1::Sidecar>) -> VideoOptions {
    VideoOptions {
        title: Some(record.own.stored_title.as_ref().unwrap_or(&record.title).clone()),
        facts: record.own.facts.clone(),
        base_folder: Default::default(),
        description: record.description.clone(),
        tags: record.tags_to_wire(),
        keep_original: record.original().is_some(),
        renditions: "none".to_owned(),
        redundancy: Redundancy::Auto,
        on_duplicate: OnDuplicate::Skip,
        private: false,
        restored: RestoredVideo {
            file_name: Some(record.file_name.clone()),
            sidecars,
            ..RestoredVideo::default()
        },
    }
}
