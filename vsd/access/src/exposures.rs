//! Finds and closes the ways by which a video can be watched although its viewers say otherwise.
//!
//! Invariant: an exposure names no video, playlist or label that the caller could not list.

use std::collections::{BTreeMap, BTreeSet};

use tokio::task::block_in_place;
use vs_core::{
    error::Failure,
    hash::Hash,
    id::{PlaylistId, VideoId},
    limit::PAGE_ITEMS_MAX,
};
use vs_library::naming::VideoKind;
use vs_wire::v1;
use vsd_base::{boxed, call::Call, system::wall_ms};
use vsd_core_state::{
    access::{audience::Audiences, caller::Caller, visibility::Visibility},
    meta::{
        AccessCommand, View,
        table::{Directory, Grant, Placed, Principals, TokenRecord, VideoRecord},
    },
};
use vsd_library::{
    seen_by::seen_by,
    videos::{find::find_own_video, related::path_of},
};

use crate::{
    service::AccessService,
    tokens::{link_plays, may_manage},
};

struct Exposure {
    id: String,
    what: String,
    /// `None` if the caller may not close it.
    remedy: Option<Remedy>,
}

enum Remedy {
    EndLink(Hash),
    LeavePlaylist(PlaylistId, VideoId),
    Confine(VideoId, Principals),
    LeaveFolderLinks(VideoId, Principals),
}

impl AccessService {
    /// Lists the links that play a private video, and the copies and extras of any video that more people see.
    #[boxed]
    pub async fn list_exposures(
        &self,
        caller: &Caller,
        name: &str,
    ) -> Result<v1::Exposures, Failure> {
        let (_, exposures) = self.find_exposures(caller, name).await?;
        Ok(v1::Exposures { items: exposures.into_iter().map(Exposure::into_wire).collect() })
    }

    /// Closes the named exposures, and returns those that are left. The call may be repeated.
    #[boxed]
    pub async fn close_exposures(
        &self,
        call: &Call,
        request: v1::ExposuresRequest,
    ) -> Result<v1::Exposures, Failure> {
        let (video, mut exposures) = self.find_exposures(&call.caller, &request.video).await?;
        exposures.retain(|exposure| request.ids.contains(&exposure.id));
        call.audit(format!(
            "{video} {}",
            Vec::from_iter(exposures.iter().map(|exposure| exposure.id.as_str())).join(",")
        ));

        let call = &call.repeatable();
        for remedy in exposures.into_iter().filter_map(|exposure| exposure.remedy) {
            match remedy {
                Remedy::EndLink(hash) => {
                    self.meta.change(call, AccessCommand::TokenRevoke { hash }, false).await?;
                }
                Remedy::LeaveFolderLinks(video, viewers) | Remedy::Confine(video, viewers) => {
                    self.meta
                        .change(
                            call,
                            AccessCommand::ViewersSet { video, viewers: Some(viewers) },
                            false,
                        )
                        .await?;
                }
                Remedy::LeavePlaylist(playlist, video) => {
                    let removal = v1::ChangePlaylistRequest::setting(
                        &playlist.to_string(),
                        vec![video.to_string()],
                        false,
                    );
                    self.library.change_playlist(call, removal).await?;
                }
            }
        }
        self.list_exposures(&call.caller, &video.to_string()).await
    }

    async fn find_exposures(
        &self,
        caller: &Caller,
        name: &str,
    ) -> Result<(VideoId, Vec<Exposure>), Failure> {
        let video = find_own_video(&self.meta.read().await?.view(), caller, name)?;
        let relatives = self.library.relatives(caller, std::slice::from_ref(&video)).await?;

        // A private extra says nothing of its film.
        let (state, catalog) = self.meta.catalog().await?;
        let mut alike = BTreeSet::new();
        if let Some(summary) =
            catalog.video(video.id).filter(|_| video.naming().kind != VideoKind::Extra)
        {
            alike.extend(
                catalog
                    .works_of(&video)
                    .into_iter()
                    .chain(catalog.extras_of(summary))
                    .map(|other| other.id),
            );
        }
        drop(catalog);

        block_in_place(|| {
            let view = &state.view();
            alike.extend(view.videos_of(video.asset, PAGE_ITEMS_MAX)?.iter().map(|other| other.id));
            let search = Search {
                view,
                caller,
                visibility: Visibility::new(view, caller)?,
                audiences: Audiences::new(view, wall_ms())?,
                video: &video,
            };

            let mut exposures = search.other_videos(alike.clone())?;

            alike.extend(relatives.iter().map(|relative| relative.video.id).chain([video.id]));
            for id in alike {
                if let Some(shared) = view.video(id)?.filter(|shared| {
                    caller.may_change(&shared.access) && search.visibility.sees(shared)
                }) {
                    exposures.extend(search.links_to(&shared)?);
                }
            }
            Ok((video.id, exposures))
        })
    }
}

/// Looks for the exposures of one video, in one state.
struct Search<'a> {
    view: &'a View<'a>,
    caller: &'a Caller,
    visibility: Visibility,
    audiences: Audiences,
    video: &'a VideoRecord,
}

impl Search<'_> {
    fn other_videos(&self, ids: BTreeSet<VideoId>) -> Result<Vec<Exposure>, Failure> {
        let folder = self.video.folder();
        let bounds = [Placed::new(self.video, &folder)];

        let mut exposures = Vec::new();
        for id in ids {
            let Some(other) = self
                .view
                .video(id)?
                .filter(|other| other.trashed.is_none() && self.visibility.sees(other))
            else {
                continue;
            };
            let Some(viewers) = self.audiences.confining_viewers(
                self.view,
                Placed::new(&other, &other.folder()),
                &bounds,
            )?
            else {
                continue;
            };

            let owner = self
                .view
                .owner(&other.access)?
                .filter(|_| other.access.owner != self.video.access.owner);
            let of_owner = owner.map(|owner| format!(" of {}", owner.name)).unwrap_or_default();
            exposures.push(Exposure {
                id: id.to_string(),
                what: format!(
                    "the video {}{of_owner} is seen by {}",
                    path_of(&other),
                    seen_by(&self.audiences, &other)
                ),
                remedy: self
                    .caller
                    .may_change(&other.access)
                    .then_some(Remedy::Confine(id, viewers)),
            });
        }
        Ok(exposures)
    }

    /// Lists the links that play the video or one of its relatives, if that is private.
    fn links_to(&self, shared: &VideoRecord) -> Result<Vec<Exposure>, Failure> {
        let folder = shared.folder();
        let placed = Placed::new(shared, &folder);
        if self.audiences.of(placed).is_open || self.audiences.links_to(placed) == 0 {
            return Ok(Vec::new());
        }

        let mut exposures = BTreeMap::new();
        for link in self.view.tokens()? {
            if link.is_open_link(wall_ms()) && link_plays(self.view, &link, shared)? {
                let exposure = self.describe_link(&link, shared)?;
                exposures.insert(exposure.id.clone(), exposure);
            }
        }
        Ok(exposures.into_values().collect())
    }

    fn describe_link(&self, link: &TokenRecord, shared: &VideoRecord) -> Result<Exposure, Failure> {
        let played = if shared.id == self.video.id { "it".to_owned() } else { path_of(shared) };

        // The link of an album is still wanted for its other videos.
        if let Grant::PlaylistLink { playlist, .. } = link.grant
            && let Some(playlist) = self.view.playlist(playlist)?
            && self.visibility.sees_playlist(self.caller, &playlist)
        {
            return Ok(Exposure {
                id: format!("{}/{}", playlist.id, shared.id),
                what: format!("a link to the playlist “{}” plays {played}", playlist.name),
                remedy: self
                    .caller
                    .may_change_playlist(&playlist)
                    .then_some(Remedy::LeavePlaylist(playlist.id, shared.id)),
            });
        }

        let id = link.hash.short();
        let maker = link
            .account
            .map(|id| self.view.account(id))
            .transpose()?
            .flatten()
            .map(|maker| maker.name)
            .unwrap_or_default();

        // The link of a folder is still wanted too, and plays no video that has viewers of its own.
        if let Grant::FolderLink { folder, .. } = &link.grant {
            let viewers = self.audiences.rules.viewers(
                self.view,
                &Directory::default(),
                &shared.folder(),
                &shared.access,
            )?;
            return Ok(Exposure {
                id: format!("{id}/{}", shared.id),
                what: format!("a link of {maker} to the folder {folder} plays {played}"),
                remedy: Some(Remedy::LeaveFolderLinks(shared.id, viewers.unwrap_or_default())),
            });
        }

        let may_end = may_manage(self.caller, link);
        let what = if may_end {
            format!("the link “{}” of {maker} plays {played}", link.label)
        } else {
            format!("a link of {maker} plays {played}")
        };
        Ok(Exposure { id, what, remedy: may_end.then_some(Remedy::EndLink(link.hash)) })
    }
}

impl Exposure {
    fn into_wire(self) -> v1::Exposure {
        let remedy = match self.remedy {
            Some(Remedy::EndLink(_)) => "end that link",
            Some(Remedy::LeavePlaylist(..)) => "take it out of that playlist",
            Some(Remedy::Confine(..)) => "make that video as private",
            Some(Remedy::LeaveFolderLinks(..)) => "hide it from links to its folders",
            None => "",
        };
        v1::Exposure { id: self.id, what: self.what, remedy: remedy.to_owned() }
    }
}
