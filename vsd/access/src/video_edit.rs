//! Changes who sees a video, alone or in one operation with an edit.
//!
//! Invariant: the video is at no moment more open than was asked, even if a step is refused.

use vs_core::{error::Failure, id::VideoId};
use vs_library::folder::FOLDER_TAG;
use vs_wire::v1;
use vsd_base::{boxed, call::Call, rpc::find_viewers};
use vsd_core_state::meta::{
    AccessCommand, View,
    table::{Reason, Rejection, VideoRecord},
};
use vsd_library::videos::{
    change::{Change, Edit},
    find::find_own_video,
    shortfall::shortfall_of_video,
};

use crate::{change::change, service::AccessService};

/// Who is to see a video beside its owner, within what its folder allows.
#[derive(Clone, Debug)]
pub enum NewViewers {
    Everyone,
    /// Names of accounts, and `group:NAME`.
    Chosen(Vec<String>),
}

impl AccessService {
    /// Makes a video private to some accounts and groups, or takes its viewers away.
    #[boxed]
    pub async fn set_viewers(
        &self,
        call: &Call,
        request: v1::SetViewersRequest,
    ) -> Result<v1::SetViewersResponse, Failure> {
        let state = self.meta.read().await?;
        let mut video = find_own_video(&state.view(), &call.caller, &request.video)?;
        let ids = find_viewers(&state.view(), &request.viewers)?;

        let mut edit = Edit { may_widen: true, ..Edit::default() };
        if let Some(typed) = &request.move_to {
            let folder = self.library.target_folder(&call.caller, typed).await?;
            edit.move_to(&folder);
            video.tags.insert(FOLDER_TAG.to_owned(), folder.as_str().to_owned());
        }
        let shortfall = shortfall_of_video(&state.view(), &video, request.private.then_some(&ids))?;

        let viewers = if request.private {
            NewViewers::Chosen(request.viewers)
        } else {
            NewViewers::Everyone
        };
        if request.move_to.is_some() && !request.dry_run {
            self.edit_video_and_viewers(&call.repeatable(), &video.id.to_string(), edit, viewers)
                .await?;
        } else {
            self.store_viewers(call, video.id, viewers, request.dry_run).await?;
        }
        Ok(v1::SetViewersResponse { title: video.naming().title, shortfall })
    }

    /// An edit can move a video to a folder that other people see. So people lose access before
    /// the edit, and gain it after the edit.
    #[boxed]
    pub async fn edit_video_and_viewers(
        &self,
        call: &Call,
        video: &str,
        mut edit: Edit,
        viewers: NewViewers,
    ) -> Result<(), Failure> {
        let state = self.meta.read().await?;
        let before = find_own_video(&state.view(), &call.caller, video)?;
        if edit.if_revision != 0 && edit.if_revision != before.revision {
            let changed =
                Reason::OtherRevision { revision: before.revision, expected: edit.if_revision };
            return Err(Rejection::from(changed).into());
        }

        // The edit may change the title by which the caller has named the video.
        let video = &before.id.to_string();

        // The first subject of a call is the one in the audit log, so it names the final viewers.
        call.audit(match &viewers {
            NewViewers::Everyone => format!("{video} everyone"),
            NewViewers::Chosen(names) => format!("{video} private {}", names.join(",")),
        });

        let has_more_to_add = match &viewers {
            NewViewers::Everyone => true,
            NewViewers::Chosen(names) => {
                let mut staying = present_viewers(&state.view(), &before, names)?;
                // An editor has to see the video until it has made the edit.
                let editor = call.caller.holder().filter(|_| !call.caller.controls(&before.access));
                staying.extend(editor.map(|holder| holder.account.name.clone()));

                let has_more_to_add = staying != *names;
                self.store_viewers(call, before.id, NewViewers::Chosen(staying), false).await?;

                // That has changed the revision which the caller has seen.
                edit.if_revision = 0;
                has_more_to_add
            }
        };

        self.library.change(call, video, Change::Edit(Box::new(edit)), false).await?;

        if has_more_to_add {
            self.store_viewers(call, before.id, viewers, false).await?;
        }
        Ok(())
    }

    /// Sets who may see a video. Does not check that the caller may change the video.
    async fn store_viewers(
        &self,
        call: &Call,
        video: VideoId,
        viewers: NewViewers,
        dry_run: bool,
    ) -> Result<(), Failure> {
        let state = self.meta.read().await?;
        let (viewers, subject) = match viewers {
            NewViewers::Everyone => (None, format!("{video} everyone")),
            NewViewers::Chosen(names) => (
                Some(find_viewers(&state.view(), &names)?),
                format!("{video} private {}", names.join(",")),
            ),
        };

        let command = AccessCommand::ViewersSet { video, viewers };
        change(&self.meta, call, command, subject, dry_run).await.map(drop)
    }
}

/// Returns the accounts and groups in `names` that the video's own viewer setting already admits.
fn present_viewers(
    view: &View<'_>,
    video: &VideoRecord,
    names: &[String],
) -> Result<Vec<String>, Failure> {
    let mut present = Vec::new();
    for name in names {
        let named = find_viewers(view, std::slice::from_ref(name))?;
        if video.access.viewers.as_ref().is_none_or(|viewers| named.is_subset(viewers)) {
            present.push(name.clone());
        }
    }
    Ok(present)
}

#[cfg(test)]
mod tests;
