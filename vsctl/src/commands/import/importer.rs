//! Imports from one address after the other: lists its videos, fetches the new ones, and uploads each.

use std::{collections::HashSet, path::Path};

use vs_client::rpc;
use vs_core::{
    error::{ErrorCode, Failure},
    text::{counted, sanitize},
};
use vs_library::{CHANNEL_ID_TAG, SOURCE_ID_TAG, SOURCE_TAG};
use vs_wire::v1;
use vsctl_base::ui::{ProgressReporter, ProgressTask};
use vsctl_terminal::app::App;
use vsctl_transfer::{
    scan::{files::Input, sidecars::find::SidecarFinder},
    upload::{
        limits::RateLimiter,
        one_file::{TransferOptions, UploadOutcome, upload_file},
        options::{OnDuplicate, Redundancy, VideoOptions, WaitUntil},
        resume::delete_finished,
        spelling::existing_spelling,
        turn::Turn,
    },
};

use super::{
    entry::{Entry, Source},
    known::ImportIndex,
    lists::Subscription,
    playlist,
    report::Report,
    work_dir::{Pending, WorkDir},
    yt_dlp::{Message, RunOutcome, YtDlp},
};

/// One run of `vsctl import`. What fails for one video or address goes into `report`, and an error ends the run.
pub(super) struct Importer<'a> {
    pub(super) app: &'a App,
    pub(super) yt_dlp: YtDlp,
    pub(super) work_dir: WorkDir,
    pub(super) known: ImportIndex,
    pub(super) report: Report<'a>,
    pub(super) progress: ProgressReporter,
    pub(super) cluster: String,
    pub(super) is_private: bool,
}

impl Importer<'_> {
    pub(super) async fn import_all(
        &mut self,
        subscriptions: &[Subscription],
    ) -> anyhow::Result<()> {
        if !self.app.dry_run {
            if let Some(pending) = self.work_dir.pending() {
                self.store(&pending).await?;
            }
            self.work_dir.clear()?;
        }

        for subscription in subscriptions {
            Box::pin(self.import(subscription)).await?;
        }
        Ok(())
    }

    async fn import(&mut self, subscription: &Subscription) -> anyhow::Result<()> {
        let url = &subscription.shown_url();
        let (mut entries, mut ending) = self.list(subscription).await?;
        let is_new = |entry: &&Entry| !entry.source().is_some_and(|source| self.known.has(&source));
        let new: Vec<_> = entries.iter().filter(is_new).collect();

        if self.app.dry_run {
            self.print_plan(url, &new, entries.len());
            self.report.add_ending(url, ending)?;
            return Ok(());
        }

        // A list that an option has cut short does not show that there is nothing new.
        let is_cut_short = !ending.is_whole && !entries.is_empty();
        if !new.is_empty() || is_cut_short {
            ending = Box::pin(self.fetch(subscription, &mut entries))
                .await
                .or_else(ending_without_space)?;
            self.work_dir.clear()?;
        }
        self.report.add_ending(url, ending)?;

        let mut seen = HashSet::new();
        let sources = entries.iter().filter_map(Entry::source);
        let videos = sources.filter_map(|source| self.known.video_of(&source).cloned());
        let videos: Vec<_> = videos.filter(|video| seen.insert(video.clone())).collect();
        self.report.add_present(&videos);
        let is_left_out =
            |source: &Source| self.known.has(source) && self.known.video_of(source).is_none();
        self.report.add_left_out(entries.iter().filter_map(Entry::source).filter(is_left_out));

        if let Some(of_site) =
            entries.first().and_then(|entry| entry.playlist(url)).filter(|_| !videos.is_empty())
        {
            let placed = self.known.notes.placed.entry(of_site.source.clone()).or_default();
            let completed =
                playlist::complete(of_site, &videos, placed, self.is_private, self.app).await;
            self.work_dir.write_notes(&self.known.notes)?;
            self.report.add_playlist(url, completed)?;
        }
        Ok(())
    }

    async fn list(&self, subscription: &Subscription) -> Result<(Vec<Entry>, RunOutcome), Failure> {
        let url = &subscription.shown_url();
        let task = self.progress.task(url);
        let mut entries = Vec::new();

        let mut run = self.yt_dlp.list(&subscription.url, &self.work_dir)?;
        task.start_stage("listing", url, 0, 0, "videos");
        while let Some(message) = run.next().await? {
            if let Message::Found(entry) = message {
                entries.push(entry);
                task.set(entries.len() as u64, entries.len() as u64);
            }
        }
        Ok((entries, run.end(&self.work_dir).await?))
    }

    fn print_plan(&self, url: &str, new: &[&Entry], all: usize) {
        let doubt = if new.iter().any(|entry| entry.source().is_none()) { "at most " } else { "" };
        self.app.ui.plan(&sanitize(&format!(
            "plan: fetch {doubt}{} of {} from {url}",
            new.len(),
            counted(all, "video")
        )));
        for entry in new {
            let doubt = if entry.source().is_none() { " (unless the library has it)" } else { "" };
            self.app.ui.plan(&sanitize(&format!("  {}{doubt}", entry.title.0)));
        }
    }

    /// Adds the videos that yt-dlp opens to `entries`, since those of a feed get their ids only now.
    async fn fetch(
        &mut self,
        subscription: &Subscription,
        entries: &mut Vec<Entry>,
    ) -> anyhow::Result<RunOutcome> {
        let archive = self.work_dir.write_archive(&self.known.as_archive())?;
        let mut run = self.yt_dlp.fetch(&subscription.url, &archive, &self.work_dir)?;
        let mut download: Option<(String, ProgressTask)> = None;

        while let Some(message) = run.next().await? {
            match message {
                Message::Found(entry) => entries.push(entry),
                Message::Progress(progress) => {
                    download.take_if(|(file, _)| *file != progress.filename);
                    let (_, task) = download.get_or_insert_with(|| {
                        (progress.filename.clone(), self.begin_download(&progress.filename))
                    });
                    let (done, total) = progress.bytes();
                    task.set(done, total);
                }
                Message::Fetched(entry) => {
                    download = None;
                    let folder = subscription.folder.clone().unwrap_or_else(|| {
                        self.known.folder_for(&entry, &subscription.shown_url())
                    });
                    let folder = existing_spelling(folder, self.app).await;
                    let pending = Pending {
                        url: subscription.shown_url(),
                        entry,
                        folder,
                        is_private: self.is_private,
                    };

                    self.work_dir.note_pending(&pending)?;
                    Box::pin(self.store(&pending)).await?;
                    self.work_dir.clear()?;
                    run.go_on().await;
                }
            }
        }
        Ok(run.end(&self.work_dir).await?)
    }

    fn begin_download(&self, file: &str) -> ProgressTask {
        self.work_dir.clear_before(Path::new(file));

        let name = Path::new(file).file_name().unwrap_or_default().to_string_lossy();
        let task = self.progress.task(&name);
        task.start_stage("fetching", &name, 0, 0, "bytes");
        task
    }

    /// Uploads a download, unless the library has its source by now.
    async fn store(&mut self, pending: &Pending) -> anyhow::Result<()> {
        let source = pending.entry.source().ok_or_else(|| {
            Failure::new(ErrorCode::NotFetched, "yt-dlp names no id of the video")
        })?;
        self.known.note_archive_line(&source);
        self.work_dir.write_notes(&self.known.notes)?;
        if self.known.has(&source) {
            return Ok(());
        }

        let path = Path::new(&pending.entry.filepath.0);
        let input = Input::File(path.to_owned(), SidecarFinder::default().find(path));
        let transfer = self.transfer_options(pending, &source);
        let outcome =
            upload_file(&input, &Turn::first(false), &transfer, &self.progress, self.app).await;

        // After any other failure, the next video would most likely be downloaded in vain.
        let is_about_video = |failure: &Failure| {
            matches!(failure.code, ErrorCode::MediaRejected | ErrorCode::Invalid)
        };
        if let Some(failure) = outcome.failure.as_ref().filter(|failure| !is_about_video(failure)) {
            if !failure.code.is_retryable() {
                self.work_dir.clear()?;
            }
            return Err(Failure {
                what: format!("{} was not stored: {}", pending.entry.title.0, failure.what),
                ..failure.clone()
            }
            .into());
        }

        delete_finished(outcome.record.as_slice());
        self.remember(&source, &outcome).await?;
        self.progress.suspend(|| self.report.add_upload(pending, &source, &outcome))
    }

    async fn remember(&mut self, source: &Source, outcome: &UploadOutcome) -> Result<(), Failure> {
        let Some(session) = outcome.session.as_ref().filter(|session| !session.video.is_empty())
        else {
            return Ok(());
        };
        if !session.deduplicated {
            self.known.add(source, session.video.clone());
            return Ok(());
        }

        // Somebody has uploaded the same file before. With the tags, the next import does not fetch it.
        let request = v1::GetVideoRequest { video: session.video.clone(), ..Default::default() };
        let video = self.app.query(request, rpc!(meta.get_video)).await?.video.unwrap_or_default();
        let is_listed = video.status() != v1::VideoStatus::Trashed;
        let takes_tags = is_listed && video.tags.iter().all(|tag| tag.key != SOURCE_ID_TAG);
        let edit = v1::EditVideoRequest {
            video: video.id.clone(),
            set_tags: tags_of(source),
            ..Default::default()
        };

        if !takes_tags || self.app.mutate(edit, rpc!(meta.edit_video)).await.is_err() {
            self.known.add_duplicate(source);
        }
        if is_listed {
            self.known.add(source, video.id);
        }
        self.work_dir.write_notes(&self.known.notes)
    }

    fn transfer_options(&self, pending: &Pending, source: &Source) -> TransferOptions {
        let mut tags = tags_of(source);
        tags.extend(
            pending
                .entry
                .channel_id(&pending.url)
                .map(|value| v1::Tag { key: CHANNEL_ID_TAG.to_owned(), value }),
        );

        let options = VideoOptions {
            title: None,
            description: String::new(),
            tags,
            keep_original: true,
            renditions: "none".to_owned(),
            redundancy: Redundancy::Auto,
            on_duplicate: OnDuplicate::Leave,
            private: pending.is_private,
            base_folder: pending.folder.clone(),
            facts: Default::default(),
            is_watched: false,
            is_favourite: false,
            leaves_trashed: false,
            keep_unplayable: false,
            restored: Default::default(),
        };
        TransferOptions {
            options,
            wait: WaitUntil::Ready,
            verifies_duplicates: false,
            limiter: RateLimiter::new(None),
            resumable: true,
            cluster: self.cluster.clone(),
            roots: Vec::new(),
            session: None,
            encoding: None,
        }
    }
}

/// A video for which the library has no room ends its address, since those of the next may be smaller.
fn ending_without_space(error: anyhow::Error) -> anyhow::Result<RunOutcome> {
    match error.downcast_ref::<Failure>() {
        Some(failure) if failure.code == ErrorCode::NoSpace => {
            let hint = failure.hint.as_ref().map(|hint| format!(" ({hint})")).unwrap_or_default();
            Ok(RunOutcome {
                errors: vec![format!("{failure}{hint}; the videos after it were not tried")],
                ..RunOutcome::default()
            })
        }
        _ => Err(error),
    }
}

fn tags_of(source: &Source) -> Vec<v1::Tag> {
    let tag = |key: &str, value: &String| v1::Tag { key: key.to_owned(), value: value.clone() };
    vec![tag(SOURCE_TAG, &source.site), tag(SOURCE_ID_TAG, &source.stored_id())]
}
