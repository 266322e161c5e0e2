//! Changes a film together with its copies, parts and extras.
//!
//! Invariant: nobody gains a related video that had narrower viewers than the film.

use std::collections::HashSet;

use tokio::task::block_in_place;
use vs_core::{
    error::{ErrorCode, Failure},
    id::VideoId,
    limit::PAGE_ITEMS_MAX,
};
use vs_library::folder::FolderPath;
use vs_wire::v1;
use vsd_base::{boxed, call::Call, system::wall_ms};
use vsd_core_catalog::videos::related::Relation;
use vsd_core_state::{
    access::{audience::Audiences, caller::Caller, visibility::Visibility},
    meta::{
        LibraryCommand,
        command::library::VideoChange,
        table::{Placed, Principals, Response, VideoRecord},
    },
};

use super::{find::find_own_video, service::Library};

/// A video that is shown together with one that the caller has named.
#[derive(Debug)]
pub struct Relative {
    pub video: VideoRecord,
    relation: Relation,
    /// Whether somebody sees the named video but not this one.
    is_narrower: bool,
    /// Whether it is in the trash and the named video is not. It then only ever loses viewers, in case it is restored.
    is_left_in_trash: bool,
}

impl Library {
    /// Lists the relatives of these videos, other than themselves.
    #[boxed]
    pub async fn list_related(
        &self,
        caller: &Caller,
        names: &[String],
    ) -> Result<Vec<v1::RelatedVideo>, Failure> {
        if names.len() > PAGE_ITEMS_MAX as usize {
            return Err(Failure::new(
                ErrorCode::Invalid,
                format!("the request exceeds the maximum of {PAGE_ITEMS_MAX} videos"),
            ));
        }

        let state = self.meta.read().await?;
        let videos = names
            .iter()
            .map(|name| find_own_video(&state.view(), caller, name))
            .collect::<Result<Vec<_>, _>>()?;
        Ok(self.shown_relatives(caller, &videos).await?.iter().map(Relative::to_wire).collect())
    }

    /// Returns the relatives that the caller sees. They have the same owner, so whoever may change the videos may change them.
    /// For a video in the trash, they are those that were trashed with it.
    #[boxed]
    pub async fn relatives(
        &self,
        caller: &Caller,
        videos: &[VideoRecord],
    ) -> Result<Vec<Relative>, Failure> {
        let (state, catalog) = self.meta.catalog().await?;
        block_in_place(|| {
            let view = state.view();
            let visibility = Visibility::new(&view, caller)?;
            let audiences = Audiences::new(&view, wall_ms())?;

            let mut listed = HashSet::<VideoId>::from_iter(videos.iter().map(|video| video.id));
            let mut relatives = Vec::new();
            for named in videos {
                let Some(summary) = catalog.video(named.id) else { continue };
                for (relation, other) in catalog.related(summary) {
                    if let Some(video) = view.video(other.id)?
                        && (video.trashed == named.trashed || named.trashed.is_none())
                        && visibility.sees(&video)
                        && listed.insert(video.id)
                    {
                        let is_narrower = audiences.is_more_open(summary.placed(), other.placed());
                        let is_left_in_trash = video.trashed != named.trashed;
                        relatives.push(Relative { video, relation, is_narrower, is_left_in_trash });
                    }
                }
            }
            Ok(relatives)
        })
    }

    /// Returns the relatives without those that were trashed earlier.
    pub(super) async fn shown_relatives(
        &self,
        caller: &Caller,
        videos: &[VideoRecord],
    ) -> Result<Vec<Relative>, Failure> {
        let mut relatives = self.relatives(caller, videos).await?;
        relatives.retain(|relative| !relative.is_left_in_trash);
        Ok(relatives)
    }

    /// Before a move that takes films from somebody, takes those relatives from them too that the move alone would not.
    pub(super) async fn confine_relatives(
        &self,
        call: &Call,
        films: &[VideoRecord],
        moving: &[VideoRecord],
        to: &FolderPath,
    ) -> Result<(), Failure> {
        let state = self.meta.local();
        let audiences = Audiences::new(&state.view(), wall_ms())?;

        let mut changes = Vec::new();
        for film in films {
            let after = Placed::new(film, to);
            if !audiences.is_more_open(Placed::new(film, &film.folder()), after) {
                continue;
            }

            for Relative { video, .. } in
                self.relatives(&call.caller, std::slice::from_ref(film)).await?
            {
                let moves = moving.iter().chain(films).any(|other| other.id == video.id);
                let folder = if moves { to } else { &video.folder() };
                let viewers = audiences.confining_viewers(
                    &state.view(),
                    Placed::new(&video, folder),
                    &[after],
                )?;
                changes
                    .extend(viewers.map(|viewers| (video.id, VideoChange::Viewers(Some(viewers)))));
            }
        }
        self.change_together(&call.repeatable(), changes).await?.into_result()?;
        Ok(())
    }

    /// Returns the relatives that follow these videos into a folder.
    pub(super) async fn moving_along(
        &self,
        caller: &Caller,
        videos: &[VideoRecord],
        to: &FolderPath,
    ) -> Result<Vec<VideoRecord>, Failure> {
        let mut relatives = self.shown_relatives(caller, videos).await?;
        let audiences = Audiences::new(&self.meta.local().view(), wall_ms())?;
        relatives.retain(|Relative { video, is_narrower, .. }| {
            !(*is_narrower
                && audiences
                    .is_more_open(Placed::new(video, to), Placed::new(video, &video.folder())))
        });
        Ok(relatives.into_iter().map(|relative| relative.video).collect())
    }

    /// Gives relatives the new folder of their film, and with `sets_viewers` its viewers. The film was in `former_folder` when
    /// they were listed.
    #[boxed]
    pub async fn follow_film(
        &self,
        call: &Call,
        film: VideoId,
        former_folder: &FolderPath,
        relatives: &[Relative],
        sets_viewers: bool,
    ) -> Result<(), Failure> {
        if relatives.is_empty() {
            return Ok(());
        }

        let state = self.meta.read().await?;
        let view = state.view();
        let Some(film) = view.video(film)? else { return Ok(()) };
        let film_folder = film.folder();
        let audiences = Audiences::new(&view, wall_ms())?;

        let mut changes = Vec::new();
        for Relative { video, is_narrower, is_left_in_trash, .. } in relatives {
            let own_folder = video.folder();
            let folder = if film_folder == *former_folder || *is_left_in_trash {
                &own_folder
            } else {
                &film_folder
            };
            let access =
                if sets_viewers && !is_left_in_trash { &film.access } else { &video.access };

            let mut bounds = vec![Placed::new(&film, &film_folder)];
            if *is_narrower {
                bounds.insert(0, Placed::new(video, &own_folder));
            }
            let confining = audiences.confining_viewers(
                &view,
                Placed::unrated(video.id, folder, access),
                &bounds,
            )?;
            let viewers = confining.or_else(|| access.viewers.clone());

            // Made one by one, they must not open it in between.
            let moves = *folder != own_folder;
            if moves && viewers != video.access.viewers {
                changes.push((video.id, VideoChange::Viewers(Some(Principals::new()))));
            }
            if moves {
                changes.push((video.id, VideoChange::Move(folder.clone())));
            }
            if viewers != video.access.viewers {
                changes.push((video.id, VideoChange::Viewers(viewers)));
            }
        }
        self.change_together(&call.repeatable(), changes).await?.into_result()?;
        Ok(())
    }

    /// Returns the response to the first change.
    pub(super) async fn change_together(
        &self,
        call: &Call,
        changes: Vec<(VideoId, VideoChange)>,
    ) -> Result<Response, Failure> {
        if changes.is_empty() {
            return Ok(Response::Done);
        }
        let trashed = changes.iter().filter(|(_, change)| matches!(change, VideoChange::Trash));
        self.note_removals(&call.caller, &Vec::from_iter(trashed.map(|(id, _)| *id))).await?;

        Ok(self.meta.propose_for(call, LibraryCommand::VideosChange { changes }.into()).await?)
    }
}

impl Relative {
    fn to_wire(&self) -> v1::RelatedVideo {
        let relation = match self.relation {
            Relation::Part => "part",
            Relation::Edition => "edition",
            Relation::Extra => "extra",
            Relation::Copy => "copy",
        };
        v1::RelatedVideo {
            id: self.video.id.to_string(),
            relation: relation.to_owned(),
            path: path_of(&self.video),
            is_narrower: self.is_narrower,
        }
    }
}

/// Names a video by its folder and its file, since copies have one title.
#[must_use]
pub fn path_of(video: &VideoRecord) -> String {
    let name = if video.file_name.is_empty() { &video.title } else { &video.file_name };
    match video.folder().as_str() {
        "" => name.clone(),
        folder => format!("{folder}/{name}"),
    }
}
