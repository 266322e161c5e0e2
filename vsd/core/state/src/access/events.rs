//! Who gets which event.

use super::{caller::Caller, visibility::Visibility};
use crate::meta::{
    TableError, View,
    table::{
        Placed, Scope,
        age_rating::{AgeRating, LazyRating},
        journal::About,
    },
};

/// Whether the caller, who has this visibility, gets an event with this subject.
///
/// # Errors
/// When the tables cannot be read.
pub fn may_follow(
    view: &View<'_>,
    caller: &Caller,
    visibility: &Visibility,
    about: &About,
) -> Result<bool, TableError> {
    let then = match about {
        About::Account { .. } | About::Group { .. } => return Ok(caller.has(Scope::Admin)),
        _ if caller.has(Scope::Operate) => return Ok(true),
        About::Video(video) | About::Track { video, .. } => video,
        About::Cluster
        | About::Folder(_)
        | About::Channel { .. }
        | About::Playlist { .. }
        | About::Node { .. }
        | About::Job { .. } => {
            return Ok(false);
        }
    };

    // Both times count: an event has the title that a video had while it was still private. A purged
    // video is seen by those who saw it in the trash.
    let now = view.video(then.id)?;
    let placed_then = Placed {
        id: then.id,
        folder: &then.folder,
        access: &then.access,
        is_trashed: now.is_none(),
        rating: now.as_ref().map_or(LazyRating::Known(AgeRating::UNKNOWN), LazyRating::Of),
    };
    Ok(visibility.sees_placed(placed_then) && now.is_none_or(|video| visibility.sees(&video)))
}
