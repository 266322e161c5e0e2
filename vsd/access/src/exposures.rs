//! Finds and closes the ways by which a video can be watched although it is private, trashed or trimmed.
//!
//! Invariant: an exposure names no video, playlist or label that the caller could not list.

use std::collections::{BTreeMap, BTreeSet};

use tokio::task::block_in_place;
use vs_core::{
    error::Failure,
    hash::Hash,
    id::{PlaylistId, VideoId},
};
use vs_library::naming::VideoKind;
use vs_wire::v1;
use vsd_base::{boxed, call::Call, system::wall_ms};
use vsd_core_catalog::videos::Catalog;
use vsd_core_state::{
    access::{audience::Audiences, caller::Caller, visibility::Visibility},
    meta::{
        AccessCommand, View,
        table::{
            Directory, Grant, Placed, Principals, TokenRecord, VideoRecord, verdict::Admission,
        },
    },
};
use vsd_library::{
    seen_by::seen_by,
    videos::{
        change::Change,
        find::{VideoRef, find_own_video},
        related::path_of,
    },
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
    /// Makes the uncut copy of a trimmed video private.
    HideUncut(VideoId),
    Trash(VideoId),
}

impl AccessService {
    /// Lists the links that play a private video, the copies and extras of any video that more people see, and the uncut
    /// copies of a trimmed one. For a video in the trash, lists the videos of its file that others can still watch.
    #[boxed]
    pub async fn list_exposures<'a>(
        &self,
        caller: &'a Caller,
        video: VideoRef<'a>,
    ) -> Result<v1::Exposures, Failure> {
        let (_, exposures) = self.find_exposures(caller, video).await?;
        Ok(v1::Exposures { items: exposures.into_iter().map(Exposure::into_wire).collect() })
    }

    /// Closes the named exposures, and returns those that are left. The call may be repeated.
    #[boxed]
    pub async fn close_exposures(
        &self,
        call: &Call,
        request: v1::ExposuresRequest,
    ) -> Result<v1::Exposures, Failure> {
        let (video, mut exposures) =
            self.find_exposures(&call.caller, VideoRef::Name(&request.video)).await?;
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
                Remedy::HideUncut(video) => {
                    let viewers = Some(Principals::new());
                    self.meta
                        .change(call, AccessCommand::ViewersSet { video, viewers }, false)
                        .await?;
                }
                Remedy::Trash(video) => {
                    self.library.change(call, &video.to_string(), Change::Trash, false).await?;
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
        self.list_exposures(&call.caller, video.into()).await
    }

    async fn find_exposures(
        &self,
        caller: &Caller,
        video: VideoRef<'_>,
    ) -> Result<(VideoId, Vec<Exposure>), Failure> {
        let video = find_own_video(&self.meta.read().await?.view(), caller, video)?;

        // This reads all receipts, so it must not hold the lock of the catalog.
        let earlier_files = match video.facts.replaced_ms {
            Some(_) => block_in_place(|| self.meta.local().view().files_received_as(video.id))?,
            None => Vec::new(),
        };

        let (state, catalog) = self.meta.catalog().await?;
        let others = block_in_place(|| OtherVideos::of(&catalog, &video, &earlier_files));
        drop(catalog);

        if video.trashed.is_some() {
            if others.equal.is_empty() && others.uncut.is_empty() {
                return Ok((video.id, Vec::new()));
            }
            let exposures = block_in_place(|| {
                Search::new(&state.view(), caller, &video)?.left_by_trash(&others)
            })?;
            return Ok((video.id, exposures));
        }

        let relatives = self.library.relatives(caller, std::slice::from_ref(&video)).await?;
        block_in_place(|| {
            let view = &state.view();
            let search = Search::new(view, caller, &video)?;
            let mut alike = &others.equal | &others.of_same_work;

            let mut exposures = search.uncut_copies(&others.uncut)?;
            exposures.extend(search.other_videos(&alike - &others.uncut)?);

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

/// The videos that show what one video shows, whoever sees them.
#[derive(Debug, Default)]
struct OtherVideos {
    /// Those of the same file.
    equal: BTreeSet<VideoId>,
    /// Those of a file that the video had before it was trimmed.
    uncut: BTreeSet<VideoId>,
    /// Its copies, parts, editions and extras.
    of_same_work: BTreeSet<VideoId>,
}

impl OtherVideos {
    /// `earlier_files` has the SHA-256 of each file that the video had before it was trimmed.
    fn of(catalog: &Catalog, video: &VideoRecord, earlier_files: &[Hash]) -> Self {
        let mut others = Self::default();
        let Some(summary) = catalog.video(video.id) else { return others };
        others.equal.extend(catalog.equal_files(summary).map(|other| other.id));

        for sha256 in earlier_files {
            others.uncut.extend(catalog.videos_of_file(*sha256).map(|other| other.id));
        }
        others.uncut.retain(|id| *id != video.id && !others.equal.contains(id));

        // A private extra says nothing of its film.
        if video.naming().kind != VideoKind::Extra {
            let works = catalog.works_of(video).into_iter().chain(catalog.extras_of(summary));
            others.of_same_work.extend(works.map(|other| other.id));
        }
        others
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

impl<'a> Search<'a> {
    fn new(
        view: &'a View<'a>,
        caller: &'a Caller,
        video: &'a VideoRecord,
    ) -> Result<Self, Failure> {
        let visibility = Visibility::new(view, caller)?;
        Ok(Self { view, caller, visibility, audiences: Audiences::new(view, wall_ms())?, video })
    }

    /// Lists those of these videos that more people see than this one.
    fn other_videos(&self, ids: BTreeSet<VideoId>) -> Result<Vec<Exposure>, Failure> {
        let folder = self.video.folder();
        let bounds = [Placed::new(self.video, &folder)];

        let mut exposures = Vec::new();
        for other in self.listed(&ids)? {
            let other_folder = other.folder();
            let placed = Placed::new(&other, &other_folder);
            if let Some(viewers) = self.audiences.confining_viewers(self.view, placed, &bounds)? {
                exposures.push(self.describe_video(
                    "video",
                    &other,
                    Remedy::Confine(other.id, viewers),
                )?);
            }
        }
        Ok(exposures)
    }

    fn uncut_copies(&self, ids: &BTreeSet<VideoId>) -> Result<Vec<Exposure>, Failure> {
        let describe = |copy: &VideoRecord| {
            self.describe_video("uncut copy", copy, Remedy::HideUncut(copy.id))
        };
        self.watchable(ids)?.iter().map(describe).collect()
    }

    /// Lists the videos that still show what this one, which is in the trash, has shown.
    fn left_by_trash(&self, others: &OtherVideos) -> Result<Vec<Exposure>, Failure> {
        let mut exposures = Vec::new();
        for (noun, ids) in [("copy", &others.equal), ("uncut copy", &others.uncut)] {
            for copy in self.watchable(ids)? {
                exposures.push(self.describe_video(noun, &copy, Remedy::Trash(copy.id))?);
            }
        }
        Ok(exposures)
    }

    /// Returns those of these videos that the caller sees, and that are not in the trash.
    fn listed(&self, ids: &BTreeSet<VideoId>) -> Result<Vec<VideoRecord>, Failure> {
        let mut videos = Vec::new();
        for id in ids {
            videos.extend(self.view.video(*id)?);
        }
        videos.retain(|video| video.trashed.is_none() && self.visibility.sees(video));
        Ok(videos)
    }

    /// Returns those of the [listed](Self::listed) videos that more people can watch than their owner and operators.
    fn watchable(&self, ids: &BTreeSet<VideoId>) -> Result<Vec<VideoRecord>, Failure> {
        let mut videos = self.listed(ids)?;
        videos.retain(|video| {
            let folder = video.folder();
            let placed = Placed::new(video, &folder);
            let audience = self.audiences.of(placed);
            let has_viewers = audience.verdicts.iter().any(|(_, verdict)| {
                verdict.is_ok_and(|why| !matches!(why, Admission::Owner | Admission::Operator))
            });
            audience.is_open || has_viewers || self.audiences.links_to(placed) > 0
        });
        Ok(videos)
    }

    /// `noun` says what the other video is to this one.
    fn describe_video(
        &self,
        noun: &str,
        other: &VideoRecord,
        remedy: Remedy,
    ) -> Result<Exposure, Failure> {
        let of_owner = match self.view.owner(&other.access)? {
            Some(owner) if other.access.owner != self.video.access.owner => {
                format!(" owned by {}", owner.name)
            }
            _ => String::new(),
        };
        Ok(Exposure {
            id: other.id.to_string(),
            what: format!(
                "the {noun} {}{of_owner} is visible to {}",
                path_of(other),
                seen_by(&self.audiences, other)
            ),
            remedy: self.caller.may_change(&other.access).then_some(remedy),
        })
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
                what: format!("{maker}'s link to the folder {folder} plays {played}"),
                remedy: Some(Remedy::LeaveFolderLinks(shared.id, viewers.unwrap_or_default())),
            });
        }

        let may_end = may_manage(self.caller, link);
        let what = if may_end {
            format!("{maker}'s link “{}” plays {played}", link.label)
        } else {
            format!("a link created by {maker} plays {played}")
        };
        Ok(Exposure { id, what, remedy: may_end.then_some(Remedy::EndLink(link.hash)) })
    }
}

impl Exposure {
    fn into_wire(self) -> v1::Exposure {
        let remedy = match self.remedy {
            Some(Remedy::EndLink(_)) => "revoke that link",
            Some(Remedy::LeavePlaylist(..)) => "remove it from that playlist",
            Some(Remedy::Confine(..)) => "restrict that video in the same way",
            Some(Remedy::LeaveFolderLinks(..)) => "hide it from links to its folders",
            Some(Remedy::HideUncut(_)) => "make that video private",
            Some(Remedy::Trash(_)) => "move that video to the trash too",
            None => "",
        };
        let is_video = self.id.parse::<VideoId>().is_ok();
        v1::Exposure { id: self.id, what: self.what, remedy: remedy.to_owned(), is_video }
    }
}
