//! Edits a video and changes who sees it, as one operation.
//!
//! Invariant: the video is at no moment more open than was asked, even if a step is refused.

use vs_core::error::Failure;
use vs_wire::v1;
use vsd_base::{boxed, call::Call, rpc::find_account};
use vsd_core_state::meta::{
    View,
    table::{Reason, Rejection, VideoRecord},
};
use vsd_library::library::{
    change::{Change, Edit},
    find::find_own_video,
};

use crate::{accounts::set_viewers, service::AccessService};

/// Who is to see a video beside its owner, within what its folder allows.
#[derive(Clone, Debug)]
pub enum NewViewers {
    Everyone,
    /// The names of accounts.
    Chosen(Vec<String>),
}

impl AccessService {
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
                let staying = present_viewers(&state.view(), &before, names)?;
                let has_more_to_add = staying != *names;
                self.choose_viewers(call, video, NewViewers::Chosen(staying)).await?;

                // That has changed the revision which the caller has seen.
                edit.if_revision = 0;
                has_more_to_add
            }
        };

        self.library.change(call, video, Change::Edit(Box::new(edit)), false).await?;

        if has_more_to_add {
            self.choose_viewers(call, video, viewers).await?;
        }
        Ok(())
    }

    async fn choose_viewers(
        &self,
        call: &Call,
        video: &str,
        viewers: NewViewers,
    ) -> Result<(), Failure> {
        let (private, viewers) = match viewers {
            NewViewers::Everyone => (false, Vec::new()),
            NewViewers::Chosen(names) => (true, names),
        };
        let request =
            v1::SetViewersRequest { video: video.to_owned(), private, viewers, dry_run: false };
        set_viewers(&self.meta, call, request).await.map(drop)
    }
}

/// Those of these accounts that the video's own setting lets see it already.
fn present_viewers(
    view: &View<'_>,
    video: &VideoRecord,
    names: &[String],
) -> Result<Vec<String>, Failure> {
    let mut present = Vec::new();
    for name in names {
        let account = find_account(view, name)?.id;
        if video.access.viewers.as_ref().is_none_or(|viewers| viewers.contains(&account)) {
            present.push(name.clone());
        }
    }
    Ok(present)
}

#[cfg(test)]
mod tests;
