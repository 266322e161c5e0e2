//! The part of an import that downloads the new videos of an address, and uploads each.

use std::path::Path;

use vs_client::rpc;
use vs_core::error::{ErrorCode, Failure};
use vs_library::{CHANNEL_ID_TAG, SOURCE_ID_TAG, SOURCE_TAG};
use vs_wire::v1;
use vsctl_base::ui::ProgressTask;
use vsctl_transfer::{
    scan::{files::Input, sidecars::find::SidecarFinder},
    upload::{
        batch_slot::BatchSlot,
        limits::BandwidthLimit,
        one_file::upload_file,
        options::{OnDuplicate, VideoOptions, WaitUntil},
        resume::delete_finished,
        spelling::existing_spelling,
        transfer::{TransferOptions, UploadOutcome},
    },
};

use super::{
    captions,
    entry::{Entry, Source},
    entry_status::EntryStatus,
    lists::Subscription,
    message::Message,
    state::Importer,
    work_dir::Pending,
    yt_dlp::{Parts, RunOutcome},
};

impl Importer<'_> {
    /// Adds the videos that yt-dlp opens to `entries`, since those of a feed get their ids only now.
    pub(super) async fn fetch(
        &mut self,
        subscription: &Subscription,
        skipped: &[String],
        entries: &mut Vec<Entry>,
    ) -> anyhow::Result<RunOutcome> {
        let lines = self.known.archive_lines().chain(skipped.iter().cloned());
        let archive = self.work_dir.write_archive(lines)?;
        let address = self.address_of(subscription);
        let mut run = self.yt_dlp.fetch(&address, Parts::All, &archive, &self.work_dir)?;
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
                    entries.push(entry.clone());
                    let mut failures = run.take_subtitle_failures();
                    Box::pin(self.take_download(subscription, entry, &mut failures)).await?;
                    self.work_dir.clear()?;
                    run.go_on(&failures).await;
                }
            }
        }
        Ok(run.end().await?)
    }

    async fn take_download(
        &mut self,
        subscription: &Subscription,
        entry: Entry,
        subtitle_failures: &mut Vec<String>,
    ) -> anyhow::Result<()> {
        let url = subscription.shown_url();
        let path = Path::new(&entry.filepath.0);
        if !path.is_file() {
            if let Some(source) = entry.source() {
                self.known.add_rejected(&source);
            }
            return self.report.add_status(
                &url,
                &entry,
                &EntryStatus::Failed(
                    "yt-dlp did not merge the video and audio; check ffmpeg".to_owned(),
                ),
            );
        }

        subtitle_failures.extend(captions::fetch(path, &self.yt_dlp).await?);
        self.progress.suspend(|| self.report.add_missing_subtitles(&entry, subtitle_failures));

        let folder =
            subscription.folder.clone().unwrap_or_else(|| self.known.folder_for(&entry, &url));
        let pending = Pending {
            url,
            entry,
            folder: existing_spelling(folder, self.app).await,
            is_private: self.is_private,
        };
        self.work_dir.note_pending(&pending)?;
        self.store(&pending).await
    }

    fn begin_download(&self, file: &str) -> ProgressTask {
        self.work_dir.clear_before(Path::new(file));

        let name = Path::new(file).file_name().unwrap_or_default().to_string_lossy();
        let task = self.progress.task(&name);
        task.start_stage("fetching", &name, 0, 0, "bytes");
        task
    }

    /// Uploads a download, unless the library has its source by now.
    pub(super) async fn store(&mut self, pending: &Pending) -> anyhow::Result<()> {
        let source = pending
            .entry
            .source()
            .ok_or_else(|| Failure::new(ErrorCode::NotFetched, "yt-dlp reported no video id"))?;
        self.known.note_archive_line(&source);
        self.known.hold_back_if_purged(&pending.entry);
        self.work_dir.write_notes(&self.known.notes)?;
        if self.known.has(&source) {
            return Ok(());
        }

        let path = Path::new(&pending.entry.filepath.0);
        let input = Input::File(path.to_owned(), SidecarFinder::default().find(path));
        let transfer = self.transfer_options(pending, &source);
        let outcome =
            upload_file(&input, &BatchSlot::first(false), &transfer, &self.progress, self.app)
                .await;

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
        if outcome.failure.is_some() {
            self.known.add_rejected(&source);
        }
        self.remember(&source, pending.entry.former_source(), &outcome).await?;
        self.progress.suspend(|| self.report.add_upload(pending, &source, &outcome))
    }

    async fn remember(
        &mut self,
        source: &Source,
        former: Option<Source>,
        outcome: &UploadOutcome,
    ) -> Result<(), Failure> {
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
        let former_id = former.map(|former| former.stored_id());
        let takes_tags = is_listed
            && video
                .tags
                .iter()
                .all(|tag| tag.key != SOURCE_ID_TAG || Some(&tag.value) == former_id.as_ref());
        let edit = v1::EditVideoRequest {
            video: video.id.clone(),
            set_tags: tags_of(source),
            ..Default::default()
        };

        if !takes_tags || self.app.mutate(edit, rpc!(meta.edit_video)).await.is_err() {
            self.known.add_duplicate(source, is_listed.then(|| video.id.clone()));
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
            private: pending.is_private,
            base_folder: pending.folder.clone(),
            ..video_options(tags)
        };
        TransferOptions {
            options,
            wait: WaitUntil::Ready,
            verifies_duplicates: false,
            limiter: BandwidthLimit::new(None),
            resumable: true,
            cluster: self.cluster.clone(),
            roots: Vec::new(),
            session: None,
            encoding: None,
        }
    }
}

/// A video for which the library has no room ends its address, since those of the next may be smaller.
pub(super) fn ending_without_space(error: anyhow::Error) -> anyhow::Result<RunOutcome> {
    match error.downcast_ref::<Failure>() {
        Some(failure) if failure.code == ErrorCode::NoSpace => {
            let hint = failure.hint.as_ref().map(|hint| format!(" ({hint})")).unwrap_or_default();
            Ok(RunOutcome::aborted(format!("{failure}{hint}; the remaining videos were not tried")))
        }
        _ => Err(error),
    }
}

pub(super) fn tags_of(source: &Source) -> Vec<v1::Tag> {
    let tag = |key: &str, value: &String| v1::Tag { key: key.to_owned(), value: value.clone() };
    vec![tag(SOURCE_TAG, &source.site), tag(SOURCE_ID_TAG, &source.stored_id())]
}

pub(super) fn video_options(tags: Vec<v1::Tag>) -> VideoOptions {
    // Two imported videos with one title are not versions of one file.
    let path_rule = v1::PathRule::Beside;
    VideoOptions { tags, on_duplicate: OnDuplicate::Leave, path_rule, ..VideoOptions::default() }
}
