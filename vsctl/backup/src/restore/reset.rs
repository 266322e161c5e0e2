//! Gives a video that the library has the details of a record: of an earlier run after a mistake, or
//! of the last one after the metadata was recovered from an older state.
//!
//! Invariants:
//! - More people see the video afterwards only if the user has agreed, and at no moment do more see
//!   it than before or afterwards.
//! - Tracks and messages are only added. A poster is replaced only if the backup has the present one.

use vs_client::rpc;
use vs_core::{
    error::{ErrorCode, Failure},
    manifest::POSTER_TRACK,
    text::sanitize,
};
use vs_wire::v1;
use vsctl_base::{calls::set_viewers, context::Context};

use super::{
    reset_plan::{ResetPlan, ResetStep},
    sidecars,
};
use crate::format::contents::{Backup, Record};

/// What happens if the library refuses an edit because more people would see the video.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum OnWidening {
    Ask,
    Fail,
}

/// One video on its way to a record.
pub(crate) struct Reset<'a> {
    pub backup: &'a Backup,
    pub record: &'a Record,
    pub video: &'a v1::Video,
    pub(crate) plan: ResetPlan,
    pub(crate) context: &'a Context,
}

/// Asks before these accounts see a video again.
pub(crate) async fn confirm_viewers(
    title: &str,
    viewers: Option<&[String]>,
    context: &Context,
) -> Result<(), Failure> {
    let who = viewers.map_or("every account".to_owned(), |names| names.join(", "));
    if context.dry_run {
        context.ui.plan(&sanitize(&format!("plan: let {who} see \"{title}\" again")));
        return Ok(());
    }
    context.ui.confirm(&sanitize(&format!("let {who} see \"{title}\" again?"))).await
}

impl Reset<'_> {
    /// Sets the details, and adds what is missing. Returns whether anything has changed.
    pub(crate) async fn reset_all(&self) -> Result<bool, Failure> {
        if self.plan.widens {
            confirm_viewers(&self.video.title, self.plan.viewers.as_deref(), self.context).await?;
        }

        let has_other_poster = self.make_room_for_poster().await?;
        self.set_details(OnWidening::Ask).await?;
        Ok(self.add_missing().await? || has_other_poster || !self.plan.steps.is_empty())
    }

    /// Sets the details. Returns whether any has changed, or fails as not confirmed if more people would see the video.
    pub(crate) async fn reset_unless_wider(&self) -> Result<bool, Failure> {
        self.set_details(OnWidening::Fail).await?;
        Ok(!self.plan.steps.is_empty())
    }

    /// Hides the video from those who did not see it in the record. Returns whether there are any.
    pub(crate) async fn narrow_viewers(&self) -> Result<bool, Failure> {
        let Some(viewers) = self.plan.narrowed_viewers.clone() else { return Ok(false) };
        if !self.context.dry_run {
            set_viewers(self.record.id.to_string(), Some(viewers), self.context).await?;
        }
        Ok(true)
    }

    /// Adds the subtitles, the poster and the messages that the video does not have. Returns whether
    /// there are any.
    pub(crate) async fn add_missing(&self) -> Result<bool, Failure> {
        let Self { backup, record, context, .. } = *self;
        let has_tracks =
            sidecars::add_missing(backup, record, |file| file.is_addable(), context).await?;
        let has_messages = match &record.chat {
            Some(chat) => chat.add_missing(record.id, context).await?,
            None => false,
        };
        Ok(has_tracks || has_messages)
    }

    async fn set_details(&self, on_widening: OnWidening) -> Result<(), Failure> {
        if self.context.dry_run {
            return Ok(());
        }
        for step in self.plan.steps.clone() {
            match step {
                ResetStep::SetViewers(viewers) => {
                    drop(set_viewers(self.record.id.to_string(), viewers, self.context).await?)
                }
                ResetStep::Edit(edit) => self.send(*edit, on_widening).await?,
            }
        }
        Ok(())
    }

    /// The library refuses a move by which more people see the video, as through a folder's link.
    async fn send(
        &self,
        edit: v1::EditVideoRequest,
        on_widening: OnWidening,
    ) -> Result<(), Failure> {
        let context = self.context;
        let refusal = match context.mutate(edit.clone(), rpc!(meta.edit_video)).await {
            Err(failure)
                if failure.code == ErrorCode::NotConfirmed && on_widening == OnWidening::Ask =>
            {
                failure
            }
            edited => return edited.map(drop),
        };

        context.ui.confirm(&sanitize(&format!("{refusal}; continue?"))).await?;
        let confirmed = v1::EditVideoRequest { may_widen: true, ..edit };
        context.mutate(confirmed, rpc!(meta.edit_video)).await.map(drop)
    }

    /// Removes the video's poster if the record has another. Returns whether it does.
    async fn make_room_for_poster(&self) -> Result<bool, Failure> {
        let Self { backup, record, context, .. } = *self;
        let video = record.id.to_string();
        let mut posters = context.load_manifest(&video).await?.tracks;
        posters.retain(|track| track.is_picture(POSTER_TRACK));

        let wanted =
            record.files.iter().find(|file| sidecars::shown_role(file) == Some(POSTER_TRACK));
        let Some(wanted) =
            wanted.filter(|file| !posters.is_empty() && !sidecars::is_among(file, &posters))
        else {
            return Ok(false);
        };
        let newest = backup.records.get(&record.id).unwrap_or(record);
        if !newest.files.iter().any(|file| sidecars::is_among(file, &posters)) {
            let title = sanitize(&self.video.title);
            context
                .ui
                .message(&format!("! {title} keeps its poster, which the backup does not have"));
            return Ok(false);
        }

        // The present one goes only if the other can be read.
        sidecars::read(backup, wanted).await?;
        let request = v1::RemoveTrackRequest {
            video,
            track: POSTER_TRACK.to_owned(),
            dry_run: context.dry_run,
        };
        context.mutate(request, rpc!(meta.remove_track)).await?;
        Ok(true)
    }
}
