//! What the keys of the library change in the cluster, and how each change is undone.

use vs_client::rpc;
use vs_core::{error::Failure, token::Secret};
use vs_library::folder::FolderPath;
use vs_wire::v1::{self, change_playlist_request, create_token_request::Grant};

use super::{
    playlists::{self, Membership},
    row_text::name_of,
    undo::{Detail, DetailChange, Undo},
};
use crate::playback::open::{ANSWER_TIMEOUT, Library};

const LINK_DAYS: u64 = 7;

/// What one key changes. Each but a link may be sent twice without harm, and a link has its secret
/// before it is sent.
#[derive(Clone, Debug, PartialEq)]
pub(super) enum Change {
    /// Applies one edit to each of the videos with these ids.
    Each(Vec<String>, Edit),
    /// Moves all the videos, or none.
    Move {
        videos: Vec<String>,
        folder: String,
        /// The user has confirmed that more people may see them there.
        may_widen: bool,
        /// Whether their copies, parts and extras move too.
        with_related: bool,
    },
    Keep(Membership),
    Share(Grant),
}

#[derive(Clone, Debug, PartialEq)]
pub(super) enum Edit {
    Rename(String),
    /// `KEY`, `KEY=VALUE`, or `-KEY` to remove one.
    Tag(String),
    Mark {
        is_watched: bool,
    },
    Trash,
    TrashWithRelated,
}

impl Change {
    /// Returns what to tell the user. `undo` gets the steps that take it back, also those of the part
    /// that was done before a failure.
    pub(super) async fn apply(
        &self,
        library: &Library,
        undo: &mut Vec<Undo>,
    ) -> Result<String, Failure> {
        match self {
            Self::Each(ids, edit) => {
                let mut videos = Vec::new();
                for id in ids {
                    // Its row may be older than what an undo has to bring back.
                    let video = library.video(id).await?;
                    let outcome = edit.apply(library, id).await;
                    if may_be_done(&outcome) {
                        let edited = outcome.as_ref().ok().and_then(Option::as_ref);
                        undo.push(edit.undo_for(&video, edited));
                    }
                    outcome?;
                    videos.push(video);
                }

                let mut outcome = edit.outcome(&name_of(&videos));
                if matches!(edit, Edit::Trash | Edit::TrashWithRelated)
                    && let Some(copy) = open_copy_of(ids, library).await
                {
                    outcome += &format!(", but {}", copy.what);
                }
                Ok(outcome)
            }
            Self::Move { videos, folder, may_widen, with_related } => {
                let related =
                    if *with_related { related_to(videos, library).await? } else { Vec::new() };
                let mut before = Vec::new();
                for id in videos.iter().chain(related.iter().map(|video| &video.id)) {
                    before.push(library.video(id).await?);
                }

                let request = v1::MoveVideosRequest {
                    videos: videos.clone(),
                    folder: folder.clone(),
                    may_widen: *may_widen,
                    dry_run: false,
                    with_related: *with_related,
                };
                let outcome =
                    library.cluster.query(ANSWER_TIMEOUT, request, rpc!(library.move_videos)).await;
                if may_be_done(&outcome) {
                    undo.extend(Undo::moves_back(&before, FolderPath::of_tag(folder)));
                }

                // A related video that is more private may have stayed behind.
                let moved = outcome?.value.videos;
                before.retain(|video| moved.iter().any(|it| it.id == video.id));
                Ok(format!("moved {} to {}", name_of(&before), FolderPath::of_tag(folder)))
            }
            Self::Share(grant) => Box::pin(share(library, grant.clone(), undo)).await,
            Self::Keep(membership) => {
                let (done, steps) = membership.apply(library).await?;
                undo.extend(steps.into_iter().map(Undo::Playlist));
                Ok(done)
            }
        }
    }
}

impl Edit {
    /// Returns the video if its title or its tags were edited.
    async fn apply(&self, library: &Library, id: &str) -> Result<Option<v1::Video>, Failure> {
        let cluster = &library.cluster;
        let video = id.to_owned();
        let mut edit = v1::EditVideoRequest { video: video.clone(), ..Default::default() };

        match self {
            Self::Rename(title) => edit.title = Some(title.clone()),
            Self::Tag(text) => match text.strip_prefix('-') {
                Some(key) => edit.unset_tags.push(key.to_owned()),
                None => edit.set_tags.push(vs_wire::parse_tag(text)),
            },
            Self::Mark { is_watched } => {
                let request = v1::SetPositionRequest {
                    video,
                    watched: Some(*is_watched),
                    ..Default::default()
                };
                cluster.query(ANSWER_TIMEOUT, request, rpc!(library.set_position)).await?;
                return Ok(None);
            }
            Self::Trash | Self::TrashWithRelated => {
                let request = v1::VideoRef {
                    video,
                    dry_run: false,
                    with_related: *self == Self::TrashWithRelated,
                };
                cluster.query(ANSWER_TIMEOUT, request, rpc!(meta.trash_video)).await?;
                return Ok(None);
            }
        }
        Ok(Some(cluster.query(ANSWER_TIMEOUT, edit, rpc!(meta.edit_video)).await?.value))
    }

    /// `edited` is missing if the response was lost, and what was asked for then stands in for it.
    fn undo_for(&self, before: &v1::Video, edited: Option<&v1::Video>) -> Undo {
        let (detail, asked) = match self {
            Self::Rename(title) => (Detail::Title, Some(title.clone())),
            Self::Tag(text) => {
                let removed = text.strip_prefix('-');
                let tag = vs_wire::parse_tag(removed.unwrap_or(text));
                (Detail::Tag(tag.key), removed.is_none().then_some(tag.value))
            }
            Self::Mark { .. } => return Undo::mark_back(before),
            Self::Trash | Self::TrashWithRelated => return Undo::Restore(before.id.clone()),
        };
        Undo::Edit(DetailChange {
            video: before.id.clone(),
            before: detail.of(before),
            after: edited.map_or(asked, |edited| detail.of(edited)),
            detail,
        })
    }

    fn outcome(&self, videos: &str) -> String {
        match self {
            Self::Rename(title) => format!("renamed {videos} to {title}"),
            Self::Tag(_) => format!("changed the tags of {videos}"),
            Self::Mark { is_watched: true } => format!("marked {videos} as watched"),
            Self::Mark { is_watched: false } => format!("marked {videos} as not watched"),
            Self::Trash => format!("moved {videos} to the trash"),
            Self::TrashWithRelated => {
                format!("moved {videos} to the trash, with the related videos")
            }
        }
    }
}

/// A change whose answer was lost may have been made, so it can be undone too.
fn may_be_done<T>(outcome: &Result<T, Failure>) -> bool {
    outcome.as_ref().err().is_none_or(|failure| failure.code.is_retryable())
}

async fn share(library: &Library, grant: Grant, undo: &mut Vec<Undo>) -> Result<String, Failure> {
    let cluster = &library.cluster;
    let identity = cluster
        .query(ANSWER_TIMEOUT, v1::GetIdentityRequest {}, rpc!(access.get_identity))
        .await?
        .value;
    let page = match &grant {
        Grant::Link(link) => Some(format!("watch/{}", link.video)),
        Grant::PlaylistLink(link) => Some(format!("playlist/{}", link.playlist)),
        Grant::VideosLink(link) if identity.authority.is_empty() => {
            let request = v1::CreatePlaylistRequest {
                source: format!("{:032x}", rand::random::<u128>()),
                videos_to_share: link.videos.clone(),
                ..Default::default()
            };
            let playlist = playlists::create(request, library).await?.id;
            undo.push(deletion_of(&playlist));
            Some(format!("playlist/{playlist}"))
        }
        _ => None,
    };
    if let Some(page) = page
        && identity.authority.is_empty()
    {
        return Ok(format!(
            "anyone who can reach this library can open {}/{page}",
            identity.web_url
        ));
    }

    let makes_playlist = matches!(grant, Grant::VideosLink(_));
    let secret = Secret(rand::random());
    let request = v1::CreateTokenRequest {
        secret_sha256: secret.hash().0.to_vec(),
        lifetime_ms: Some(LINK_DAYS * 86_400_000),
        grant: Some(grant),
        ..Default::default()
    };
    let link = cluster.query(ANSWER_TIMEOUT, request, rpc!(access.create_token)).await?.value;
    undo.extend(makes_playlist.then(|| deletion_of(&link.playlist)));
    undo.push(Undo::Revoke(link.id));
    let shared = link.label;
    let notices = link.notices.join("; ");

    let v1::Identity { web_url, web_warning, .. } = identity;
    Ok(format!(
        "this link to {shared} works for {LINK_DAYS} days: {web_url}/s/{}  {notices}  {web_warning}",
        secret.reveal()
    ))
}

fn deletion_of(playlist: &str) -> Undo {
    let deletion = change_playlist_request::Change::Delete(v1::DeletePlaylist {});
    Undo::Playlist(v1::ChangePlaylistRequest::of(playlist, deletion))
}

/// Lists the related videos.
pub(super) async fn related_to(
    videos: &[String],
    library: &Library,
) -> Result<Vec<v1::RelatedVideo>, Failure> {
    let request = v1::ListRelatedRequest { videos: videos.to_vec() };
    match library.cluster.query(ANSWER_TIMEOUT, request, rpc!(library.list_related)).await {
        Ok(related) => Ok(related.value.items),
        Err(failure) if failure.code.is_retryable() => Err(failure),
        // The change itself tells what is wrong with a video.
        Err(_) => Ok(Vec::new()),
    }
}

/// Returns a video that still shows what one of these trashed videos has shown.
async fn open_copy_of(trashed: &[String], library: &Library) -> Option<v1::Exposure> {
    for video in trashed {
        let request = v1::ExposuresRequest { video: video.clone(), ids: Vec::new() };
        let listed = library
            .cluster
            .query(ANSWER_TIMEOUT, request, rpc!(access.list_exposures))
            .await
            .ok()?;
        if let Some(copy) = listed.value.items.into_iter().find(|exposure| exposure.is_video) {
            return Some(copy);
        }
    }
    None
}
