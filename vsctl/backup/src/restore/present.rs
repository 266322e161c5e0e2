//! What a restore does for a video that the library has: it updates its details, adds lost tracks,
//! and finishes what an earlier restore has begun.

use std::time::Duration;

use vs_core::{
    error::{ErrorCode, Failure},
    text::sanitize,
};
use vs_export::added_tracks::lost_tracks;
use vs_json::values::timestamp;
use vs_wire::v1::{self, VideoVerdict};

use super::{
    action::PresentVideos,
    reset::Reset,
    reset_plan::{ResetPlan, ResetStep},
    restorer::Restorer,
    sidecars,
};
use crate::format::{contents::Record, history::History, runs::Run};

const POLL_INTERVAL: Duration = Duration::from_millis(500);

impl Restorer<'_> {
    /// Gives a video the details of its record, as far as the library's verdict allows. Returns whether it has changed.
    pub(crate) async fn update_details(
        &self,
        record: &Record,
        video: &v1::Video,
    ) -> Result<bool, Failure> {
        // Nothing edits a pack.
        if record.pack().is_some() {
            return Ok(false);
        }
        if self.present == PresentVideos::Reset {
            self.warn_of_other_owner(record, video);
            return self.reset(record, video).reset_all().await;
        }
        if !self.verdicts.has_lost_changes {
            return Ok(false);
        }

        let reset = self.reset(record, video);
        let has_changed = match self.verdicts.of(record.id).verdict() {
            VideoVerdict::Update if self.verdicts.is_newer(record, video) => {
                self.warn_of_other_owner(record, video);
                self.update_without_widening(&reset).await?
            }
            VideoVerdict::Narrow => {
                self.warn_of_other_owner(record, video);
                if !reset.plan.steps.is_empty() {
                    self.name_conflict(
                        record,
                        video,
                        "was edited since the recovery; its details were kept",
                    )?;
                }
                reset.narrow_viewers().await?
            }
            _ => false,
        };
        Ok(reset.add_missing().await? || has_changed)
    }

    /// Takes the details of a record, but lets nobody see the video who does not see it now. Returns whether it has changed.
    async fn update_without_widening(&self, whole: &Reset<'_>) -> Result<bool, Failure> {
        let Reset { record, video, .. } = *whole;
        let present = video.private.then(|| video.viewers.clone());
        let common = whole.plan.narrowed_viewers.clone().or(present);
        let narrow = self.reset_to(record, video, common);

        match narrow.reset_unless_wider().await {
            Err(failure) if failure.code == ErrorCode::NotConfirmed => {
                self.name_conflict(
                    record,
                    video,
                    "keeps its details, since those in the backup would show it to more people",
                )?;
                Ok(whole.plan.narrowed_viewers.is_some())
            }
            Ok(_) if whole.plan.widens => {
                self.name_conflict(record, video, "has further viewers in the backup")?;
                Ok(!narrow.plan.steps.is_empty())
            }
            outcome => outcome,
        }
    }

    fn name_conflict(&self, record: &Record, video: &v1::Video, what: &str) -> Result<(), Failure> {
        let at = timestamp(self.last_run()?.date_ms()).map(|at| at.to_string()).unwrap_or_default();
        self.say(&sanitize(&format!(
            "! {} {what}. To restore them from the backup: `vsctl backup restore {} {} --at {at}`",
            video.title,
            self.backup.medium.arguments,
            record.id.short(),
        )));
        Ok(())
    }

    /// Leaves a video alone that was trimmed or got another file between its record and now. The
    /// record's files would show its links what was cut away, and its chapters would not fit.
    pub(crate) async fn keep_other_content(
        &self,
        record: &Record,
        video: &v1::Video,
        replaced_ms: Option<u64>,
    ) -> Result<(), Failure> {
        let verdict = self.verdicts.of(record.id).verdict();
        if self.verdicts.has_lost_changes
            && matches!(verdict, VideoVerdict::Update | VideoVerdict::Narrow)
        {
            self.reset(record, video).narrow_viewers().await?;
        }

        let is_backup_newer = record.own.facts.replaced_ms > replaced_ms;
        let what = if is_backup_newer {
            "it is trimmed or replaced in the backup, but the library has the earlier version"
        } else {
            "the backup has the version from before it was trimmed or replaced"
        };
        let id = record.id.short();
        let run = if self.present == PresentVideos::Reset { " --at TIME" } else { "" };
        let hint = format!(
            "to restore it: `vsctl backup extract {} {id}{run} --to DIR`, then `vsctl video replace {id} FILE`",
            self.backup.medium.arguments
        );

        if video.damaged || self.present == PresentVideos::Reset {
            return Err(Failure::new(ErrorCode::Conflict, what)
                .because("the video was not changed")
                .hint(hint));
        }
        if is_backup_newer {
            self.say(&sanitize(&format!("! {}: {what}; {hint}", video.title)));
        }
        Ok(())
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
        self.reset_to(record, video, record.viewers.as_ref().map(known))
    }

    fn reset_to<'a>(
        &'a self,
        record: &'a Record,
        video: &'a v1::Video,
        viewers: Option<Vec<String>>,
    ) -> Reset<'a> {
        // A library without accounts cannot change who sees a video.
        let viewers = if self.has_accounts { viewers } else { video.private.then(Vec::new) };
        let mut plan = ResetPlan::new(record, video, viewers);
        if !self.has_accounts {
            plan.steps.retain(|step| matches!(step, ResetStep::Edit(_)));
        }
        Reset { backup: self.backup, record, video, plan, context: self.context }
    }

    /// A recovery brings back what was deleted after its snapshot, perhaps after it was made private.
    pub(crate) async fn warn_if_back(&self, removed: &Record) -> Result<(), Failure> {
        let video = self.find_video(removed).await?;
        if let Some(video) = video.filter(|video| video.status() != v1::VideoStatus::Trashed) {
            self.reset(removed, &video).narrow_viewers().await?;
            self.say(&sanitize(&format!(
                "! {} had been removed and is now restored; to remove it again: `vsctl rm {}`",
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
            self.say(&sanitize(&format!(
                "! in the backup, {} belongs to {owner}: `vsctl video owner {} {owner}`",
                video.title,
                id.short()
            )));
        }
    }

    /// Adds the tracks that could not be read when the video was repaired. Returns whether the
    /// record has any.
    pub(crate) async fn add_lost_tracks(
        &self,
        record: &Record,
        detail: &v1::VideoDetail,
    ) -> Result<bool, Failure> {
        let lost = lost_tracks(detail);
        if lost.is_empty() {
            return Ok(false);
        }
        sidecars::add_missing(self.backup, record, |file| lost.contains(&file.sha256), self.context)
            .await
    }

    /// Does what an earlier restore of a video may have left undone. A video that somebody has
    /// edited since is not touched. Returns whether it got tracks, an owner or viewers.
    pub(crate) async fn finish_earlier_restore(
        &self,
        record: &Record,
        video: &v1::Video,
    ) -> Result<bool, Failure> {
        let is_edited = video.revision > 1;
        if is_edited || self.context.dry_run {
            return Ok(false);
        }

        // A video that came back closed keeps the viewers that it has.
        let stays_closed = self.verdicts.of(record.id).stays_closed || record.is_removed;
        let closed =
            stays_closed.then(|| record.with_viewers(video.private.then(|| video.viewers.clone())));
        let record = closed.as_ref().unwrap_or(record);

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
    pub(crate) fn warn_if_unowned(&self, record: &Record, video: &v1::Video) {
        let has_account = self.accounts.as_ref().is_some_and(|all| all.contains(&record.owner));
        if video.owner.is_empty() && has_account && record.pack().is_none() && !self.context.dry_run
        {
            let Record { id, title, owner, .. } = record;
            self.say(&sanitize(&format!(
                "! {title} has no owner; to assign it to {owner}: `vsctl video owner {} {owner}`",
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
}
