//! Does for one video of a backup whatever its state in the library calls for.

use std::sync::OnceLock;

use vs_client::rpc;
use vs_core::{
    error::{ErrorCode, Failure},
    id::VideoId,
    manifest::ORIGINAL_TRACK,
    text::sanitize,
};
use vs_wire::v1;
use vsctl_base::{calls::find_video, context::Context, ui::ProgressReporter};
use vsctl_transfer::upload::batch_slot::{BatchSlot, is_short};

use super::{
    action::{Comeback, PresentVideos, RestoreAction, replaced_ms_of},
    judge::Verdicts,
    reset::confirm_viewers,
    reset_plan::is_wider,
};
use crate::{
    format::{
        contents::{Backup, Record},
        last_run::AccessOutcome,
        runs::Run,
    },
    report::{Outcome, Status},
    verify::{check_files, check_whole},
};

/// A longer video that needs a temporary file waits for its turn, so that little more room is needed than for one.
const EARLY_TEMPORARY_BYTES_MAX: u64 = 16 << 20;

/// Brings the videos of a backup back into a library.
pub(crate) struct Restorer<'a> {
    pub backup: &'a Backup,
    pub(crate) cluster: String,
    /// The names of the library's accounts. None if the library refused to list them.
    pub accounts: Option<Vec<String>>,
    /// The names of the library's tiers.
    pub tiers: Vec<String>,
    pub(crate) present: PresentVideos,
    pub(crate) verdicts: Verdicts,
    /// Whether the user has named the videos, or has asked for removed ones.
    pub(crate) wants_removed: bool,
    pub(crate) has_accounts: bool,
    /// Whether an upload goes on that an earlier restore has begun. One that was begun before the old
    /// nodes of a recovered library were removed would wait for them for ever.
    pub(crate) resumes_uploads: bool,
    /// Whether a video that the library has may still be without its owner or a viewer.
    pub(crate) may_assign_accounts: bool,
    /// The names that were given with `--account`.
    pub(crate) restored_accounts: &'a [String],
    /// The last run of the backup, once it was needed.
    pub(crate) last_run: OnceLock<Run>,
    /// Shows the uploads that are under way.
    pub(crate) reporter: ProgressReporter,
    pub(crate) context: &'a Context,
}

impl<'a> Restorer<'a> {
    /// Returns a restorer that only heals.
    pub(crate) fn for_healing(backup: &'a Backup, context: &'a Context) -> Self {
        Self {
            backup,
            cluster: backup.header.cluster.clone(),
            accounts: None,
            tiers: Vec::new(),
            present: PresentVideos::Merge,
            verdicts: Verdicts::default(),
            wants_removed: false,
            has_accounts: false,
            resumes_uploads: false,
            may_assign_accounts: false,
            restored_accounts: &[],
            last_run: OnceLock::new(),
            reporter: context.ui.progress_reporter(),
            context,
        }
    }

    /// Restores one video of a batch. It is listed only after those before it have ended.
    pub(crate) async fn restore(
        &self,
        record: &Record,
        slot: &BatchSlot,
    ) -> Result<Outcome, Failure> {
        if self.may_send_early(record) && self.find(record).await?.is_none() {
            slot.until_may_send(Some(record.bytes())).await;
            check_goes_on(slot)?;
            return self.restore_missing(record, slot).await;
        }

        slot.until_previous_has_ended().await;
        check_goes_on(slot)?;
        let detail = self.find(record).await?.unwrap_or_default();
        let video = detail.video.clone().unwrap_or_default();
        match RestoreAction::of(record, detail.video.as_ref()) {
            RestoreAction::Upload => return self.restore_missing(record, slot).await,
            RestoreAction::InTrash if self.wants_removed => {
                return self.take_from_trash(record).await;
            }
            RestoreAction::InTrash => return Ok(Outcome::without_bytes(Status::Trashed)),
            RestoreAction::KeepOtherContent => {
                self.keep_other_content(record, &video, replaced_ms_of(&video)).await?;
                return Ok(Outcome::without_bytes(Status::Present));
            }
            RestoreAction::Repair => {
                let bytes = self.repair(record, &detail).await?;
                self.update_details(record, &video).await?;
                return Ok(Outcome { status: Status::Repaired, bytes });
            }
            RestoreAction::Complete => {}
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

    /// Whether the upload of a missing video depends neither on the videos before it nor on an answer of the user. A long
    /// one always waits.
    fn may_send_early(&self, record: &Record) -> bool {
        let is_newest = self.backup.records.get(&record.id).is_some_and(|it| it.is_same_as(record));
        let is_read_in_place = self.backup.medium.has_plain_files() && record.original().is_some();
        is_newest
            && (is_read_in_place || record.bytes() <= EARLY_TEMPORARY_BYTES_MAX)
            && !self.context.dry_run
            && record.pack().is_none()
            && is_short(Some(record.bytes()))
    }

    /// Prints a warning between the progress bars.
    pub(crate) fn say(&self, text: &str) {
        self.reporter.suspend(|| self.context.ui.message(text));
    }

    /// Repairs a video if it is still damaged, and the record has all of its present content. Returns
    /// whether it has. A video in the trash stays there.
    pub(crate) async fn heal(&self, record: &Record) -> Result<bool, Failure> {
        let Some(detail) = self.find(record).await? else { return Ok(false) };
        let video = detail.video.clone().unwrap_or_default();
        let is_same_content = replaced_ms_of(&video) == record.own.facts.replaced_ms;

        // A repair from a partial record would drop tracks that the library may still get back.
        let can_heal = video.damaged && is_same_content && check_whole(record).is_ok();
        if can_heal {
            self.repair(record, &detail).await?;
        }
        Ok(can_heal)
    }

    /// Makes a video in the trash a private one again, and repairs it if necessary.
    async fn take_from_trash(&self, record: &Record) -> Result<Outcome, Failure> {
        self.close(record).await?;

        let mut bytes = 0;
        if let Some(detail) = self.find(record).await?
            && RestoreAction::of(record, detail.video.as_ref()) == RestoreAction::Repair
        {
            bytes = self.repair(record, &detail).await?;
        }
        Ok(Outcome { status: Status::Restored, bytes })
    }

    /// Has the library close the links to a removed video, and says that it is private.
    async fn close(&self, record: &Record) -> Result<(), Failure> {
        let mut notices = Vec::new();
        if !self.context.dry_run {
            let request = v1::CloseVideoRequest { video: record.id.to_string() };
            notices = self.context.query(request, rpc!(backup.close_video)).await?.notices;
        }

        // Nobody ever watches a pack.
        if record.pack().is_some() {
            return Ok(());
        }

        let is_in_doubt = self.verdicts.of(record.id).verdict() == v1::VideoVerdict::AddClosed;
        let why = if is_in_doubt { "may have been removed" } else { "had been removed" };
        let effect = if self.has_accounts {
            format!("to change that: `vsctl video viewers {} NAMES`", record.id.short())
        } else {
            "that takes effect once the library has accounts".to_owned()
        };
        notices.insert(0, format!("it {why}, so it comes back private; {effect}"));
        for notice in notices {
            self.say(&sanitize(&format!("! {}: {notice}", record.title)));
        }
        Ok(())
    }

    /// Refuses a video that only some accounts saw, since a library without accounts shows it to everybody.
    fn check_can_hide(&self, record: &Record) -> Result<(), Failure> {
        // The mark of a library that had no accounts either has never hidden anything.
        let had_no_accounts = self.backup.access_outcome() == Some(AccessOutcome::NotNeeded);
        if self.has_accounts
            || had_no_accounts
            || record.viewers.is_none()
            || record.follows_videos()
        {
            return Ok(());
        }
        Err(Failure::new(ErrorCode::Conflict, "it is private, and this library has no accounts")
            .hint("run `vsctl cluster secure`, then restore again"))
    }

    async fn restore_missing(&self, record: &Record, slot: &BatchSlot) -> Result<Outcome, Failure> {
        let newest = self.backup.records.get(&record.id).unwrap_or(record);
        let was_removed = record.is_removed || newest.is_removed;
        let comeback =
            Comeback::of(self.verdicts.of(record.id).verdict(), was_removed, self.wants_removed);
        if comeback == Comeback::Refused || self.is_orphaned_pack(record).await? {
            return Ok(Outcome::without_bytes(Status::Skipped));
        }
        self.check_can_hide(record)?;

        // An earlier run may be from before the video was made private, or was trimmed.
        if comeback == Comeback::Open
            && is_wider(record.viewers.as_deref(), newest.viewers.as_deref())
        {
            confirm_viewers(&record.title, record.viewers.as_deref(), self.context).await?;
        }
        let is_former = record.own.facts.replaced_ms != newest.own.facts.replaced_ms;
        if is_former && !self.context.dry_run {
            let title = &record.title;
            let question = format!(
                "revert \"{title}\" to before it was trimmed or replaced, including for its links?"
            );
            self.context.ui.confirm(&sanitize(&question)).await?;
        }

        let bytes = self.check_original(record).await?;
        let mut record = record.clone();
        if comeback == Comeback::Closed {
            self.close(&record).await?;
            record = record.with_viewers(Some(Vec::new()));
        }
        if !self.context.dry_run {
            self.upload_missing(&record, slot).await?;
        }
        Ok(Outcome { status: Status::Restored, bytes })
    }

    /// Whether the library lists none of the videos that a pack belongs to. A dry run has restored none of them.
    async fn is_orphaned_pack(&self, record: &Record) -> Result<bool, Failure> {
        for id in record.pack().into_iter().flat_map(|pack| &pack.videos) {
            let video = self.find_by_id(*id).await?.and_then(|detail| detail.video);
            if self.context.dry_run
                || video.is_some_and(|video| video.status() != v1::VideoStatus::Trashed)
            {
                return Ok(false);
            }
        }
        Ok(record.follows_videos())
    }

    /// Replaces the content of a damaged video. It keeps all that the library still has of it.
    async fn repair(&self, record: &Record, detail: &v1::VideoDetail) -> Result<u64, Failure> {
        if let (Err(failure), false) = (check_whole(record), record.has_all_media()) {
            let failure = failure.because("so it cannot repair the video");
            return Err(failure.hint("upload the video's file again"));
        }

        let bytes = self.check_original(record).await?;
        if !self.context.dry_run {
            self.upload(record, Some(detail), &BatchSlot::first(false)).await?;
        }
        Ok(bytes)
    }

    /// Verifies the files of a video that has an original, and returns the size of all its files.
    /// Joined tracks, and what is fetched or decrypted first, are verified as they are read.
    async fn check_original(&self, record: &Record) -> Result<u64, Failure> {
        let is_read_later = record.original().is_none() && !self.context.dry_run;
        if !self.backup.medium.has_plain_files() || is_read_later {
            return Ok(record.bytes());
        }
        check_files(self.backup, &record.files).await
    }

    /// Uploads a video that the library does not have, and adds its details.
    async fn upload_missing(&self, record: &Record, slot: &BatchSlot) -> Result<(), Failure> {
        if let Err(failure) = self.upload(record, None, slot).await {
            // A file that ffmpeg could not read before the backup is expected to fail again.
            let is_as_before = record.is_unplayable && self.has_unplayable_original(record).await;
            if !is_as_before {
                return Err(failure);
            }
            self.say(&sanitize(&format!(
                "! {}: its file was restored, but {}",
                record.title, failure.what
            )));
        }

        self.complete(record).await?;
        if record.original().is_none() && !record.is_recording() {
            self.say(&sanitize(&format!(
                "note: {}: it has no original, so its tracks were joined again; its SHA-256 and container differ now",
                record.title
            )));
        }
        if let Err(partial) = check_whole(record) {
            self.say(&sanitize(&format!("! {}: {}", record.title, partial.what)));
        }
        Ok(())
    }

    /// The video of a record, if the library has it.
    async fn find(&self, record: &Record) -> Result<Option<v1::VideoDetail>, Failure> {
        self.find_by_id(record.id).await
    }

    async fn find_by_id(&self, id: VideoId) -> Result<Option<v1::VideoDetail>, Failure> {
        find_video(&id.to_string(), false, self.context).await
    }

    pub(crate) async fn find_video(&self, record: &Record) -> Result<Option<v1::Video>, Failure> {
        Ok(self.find(record).await?.and_then(|detail| detail.video))
    }

    /// Whether the library has stored the record's only file as the original of a failed video. It
    /// does that with a file that ffmpeg cannot read.
    async fn has_unplayable_original(&self, record: &Record) -> bool {
        // If there is no manifest, the caller reports why the upload failed.
        let Ok(manifest) = self.context.load_manifest(&record.id.to_string()).await else {
            return false;
        };
        let [file] = record.files.as_slice() else { return false };

        let original = manifest.track(ORIGINAL_TRACK);
        let is_stored = original.is_some_and(|track| track.sha256.to_string() == file.sha256);
        is_stored && manifest.video.status() == v1::VideoStatus::Failed
    }

    /// Warns if the library has no such account. If accounts cannot be listed, it is assumed to
    /// exist.
    pub(crate) fn has_account(&self, name: &String, record: &Record) -> bool {
        let has = self.accounts.as_ref().is_none_or(|all| all.contains(name));
        if !has {
            self.say(&sanitize(&format!("! {}: this library has no account {name}", record.title)));
        }
        has
    }
}

fn check_goes_on(slot: &BatchSlot) -> Result<(), Failure> {
    if slot.is_cancelled() {
        return Err(Failure::new(ErrorCode::Conflict, "the restore has stopped before this video"));
    }
    Ok(())
}
