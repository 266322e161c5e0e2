//! Changes who sees a video, alone or in one operation with an edit.
//!
//! Invariant: the video is at no moment more open than was asked, even if a step is refused.

use vs_core::{error::Failure, id::VideoId};
use vs_library::folder::FOLDER_TAG;
use vs_wire::v1;
use vsd_base::{boxed, call::Call, rpc::find_viewers, system::wall_ms};
use vsd_core_state::{
    access::{audience::Audiences, caller::Caller},
    meta::{
        AccessCommand, View,
        table::{Placed, Reason, Rejection, VideoRecord},
    },
};
use vsd_library::videos::{
    change::{Change, Edit},
    find::find_own_video,
    related::Relative,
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

        let former_folder = video.folder();
        let relatives =
            self.relatives_if(request.with_related && !request.dry_run, call, &video).await?;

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
        self.library.follow_film(call, video.id, &former_folder, &relatives, true).await?;

        Ok(v1::SetViewersResponse { title: video.naming().title, shortfall })
    }

    /// Edits a video, and sets its viewers if they are given. With `with_related`, its copies, parts and extras follow it in
    /// their folder and their viewers.
    #[boxed]
    pub async fn edit_film(
        &self,
        call: &Call,
        id: VideoId,
        edit: Edit,
        viewers: Option<NewViewers>,
        with_related: bool,
    ) -> Result<(), Failure> {
        // A move or a new title can part a film from its copies, so they are listed first.
        let film = find_own_video(&self.meta.read().await?.view(), &call.caller, id)?;
        let sets_viewers = viewers.is_some();
        let relatives = self
            .relatives_if(
                with_related && (sets_viewers || edit.new_folder().is_some()),
                call,
                &film,
            )
            .await?;

        let name = &id.to_string();
        match viewers {
            Some(viewers) => self.edit_video_and_viewers(call, name, edit, viewers).await?,
            None => {
                drop(self.library.change(call, name, Change::Edit(Box::new(edit)), false).await?)
            }
        }
        self.library.follow_film(call, film.id, &film.folder(), &relatives, sets_viewers).await
    }

    /// Whether somebody new would see a video after this edit, with these viewers.
    #[boxed]
    pub async fn would_widen(
        &self,
        caller: &Caller,
        id: VideoId,
        edit: &Edit,
        viewers: Option<&NewViewers>,
    ) -> Result<bool, Failure> {
        let state = self.meta.read().await?;
        let view = state.view();
        let video = find_own_video(&view, caller, id)?;
        let audiences = Audiences::new(&view, wall_ms())?;

        let mut access = video.access.clone();
        match viewers {
            Some(NewViewers::Everyone) => access.viewers = None,
            Some(NewViewers::Chosen(names)) => access.viewers = Some(find_viewers(&view, names)?),
            None => {}
        }
        let folder = edit
            .new_folder()
            .map_or_else(|| video.folder(), |typed| audiences.rules.respell(&typed));
        Ok(audiences.is_more_open(
            Placed::unrated(video.id, &folder, &access),
            Placed::new(&video, &video.folder()),
        ))
    }

    async fn relatives_if(
        &self,
        are_meant: bool,
        call: &Call,
        video: &VideoRecord,
    ) -> Result<Vec<Relative>, Failure> {
        if are_meant {
            self.library.relatives(&call.caller, std::slice::from_ref(video)).await
        } else {
            Ok(Vec::new())
        }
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
                let editor =
                    if call.caller.controls(&before.access) { None } else { call.caller.holder() };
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
