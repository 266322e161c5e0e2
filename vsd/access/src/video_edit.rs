//! Edits a video and changes who sees it, as one operation.
//!
//! Invariant: the video is at no moment more open than was asked, even if a step is refused.

use vs_core::error::Failure;
use vs_wire::v1;
use vsd_base::{boxed, call::Call};
use vsd_library::library::change::{Change, Edit};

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
    /// the edit, and gain it after the edit. `chosen_before` is none if everyone could see it.
    #[boxed]
    pub async fn edit_video_and_viewers(
        &self,
        call: &Call,
        video: &str,
        mut edit: Edit,
        chosen_before: Option<&[String]>,
        viewers: NewViewers,
    ) -> Result<(), Failure> {
        let is_complete = match &viewers {
            NewViewers::Everyone => {
                // The first subject of a call is the one in the audit log.
                call.audit(format!("{video} everyone"));
                false
            }
            NewViewers::Chosen(names) => {
                let mut staying = names.clone();
                staying.retain(|name| chosen_before.is_none_or(|before| before.contains(name)));
                let is_complete = staying == *names;
                self.choose_viewers(call, video, NewViewers::Chosen(staying)).await?;

                // That has changed the revision which the caller has seen.
                edit.if_revision = 0;
                is_complete
            }
        };

        self.library.change(call, video, Change::Edit(Box::new(edit)), false).await?;

        if !is_complete {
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
