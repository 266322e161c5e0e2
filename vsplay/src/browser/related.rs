//! Asks whether a change is also meant for the copies, parts and extras of a film.

use vs_core::error::Failure;
use vs_wire::v1::{self, create_token_request::Grant};

use super::change::{Change, Edit, related_to};
use crate::playback::open::Library;

/// A change that waits for that answer.
#[derive(Clone, Debug, PartialEq)]
pub(super) struct RelatedChoice {
    pub(super) what: &'static str,
    pub(super) related: Vec<v1::RelatedVideo>,
    pub(super) all: Change,
    pub(super) chosen_only: Change,
}

impl RelatedChoice {
    /// Returns the question before trashing, sharing, or a move that may widen. `None` if there is nothing to ask.
    pub(super) async fn before(
        change: &Change,
        library: &Library,
    ) -> Result<Option<Self>, Failure> {
        let (what, related, all) = match change {
            Change::Each(videos, Edit::Trash) => (
                "trash",
                related_to(videos, library).await?,
                Change::Each(videos.clone(), Edit::TrashWithRelated),
            ),
            Change::Move { videos, folder, may_widen: true, with_related: false } => {
                let all = Change::Move {
                    videos: videos.clone(),
                    folder: folder.clone(),
                    may_widen: true,
                    with_related: true,
                };
                ("move", related_to(videos, library).await?, all)
            }
            Change::Share(grant) if let Some(mut videos) = shared_videos(grant) => {
                let mut related = related_to(&videos, library).await?;
                related.retain(v1::RelatedVideo::is_shared_along);
                videos.extend(related.iter().map(|video| video.id.clone()));
                (
                    "share",
                    related,
                    Change::Share(Grant::VideosLink(v1::VideosLinkGrant {
                        videos,
                        ..Default::default()
                    })),
                )
            }
            _ => return Ok(None),
        };
        Ok((!related.is_empty()).then(|| Self { what, related, all, chosen_only: change.clone() }))
    }
}

fn shared_videos(grant: &Grant) -> Option<Vec<String>> {
    match grant {
        Grant::Link(link) => Some(vec![link.video.clone()]),
        Grant::VideosLink(link) => Some(link.videos.clone()),
        _ => None,
    }
}
