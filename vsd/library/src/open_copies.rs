//! Finds private videos whose file another account has since uploaded for more people.
//!
//! The uploader of such a copy may not learn of the private video, so its owner is told instead.

use std::time::Duration;

use vs_core::{error::Failure, id::VideoId, unit::millis};
use vsd_base::system::wall_ms;
use vsd_core_catalog::videos::Catalog;
use vsd_core_state::{
    access::{audience::Audiences, caller::Caller, visibility::Visibility},
    meta::View,
};

use crate::seen_by::seen_by;

/// How long the home page and `vsctl status` tell of a copy. The Edit page names it for as long as it is open.
const REPORTED_FOR: Duration = Duration::from_secs(30 * 86_400);
/// So many copies are reported at a time, the latest first.
const REPORTED_MAX: usize = 5;

/// A private video of the caller that has a more open copy.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct OpenCopy {
    /// The id of the private video.
    pub private: VideoId,
    /// A sentence that names the video, the copy's owner, and who sees the copy.
    pub what: String,
}

/// Lists the recent open copies of the caller's private videos. Only a copy that the caller sees counts.
pub fn recent_open_copies(
    view: &View<'_>,
    catalog: &Catalog,
    caller: &Caller,
) -> Result<Vec<OpenCopy>, Failure> {
    let Some(account) = caller.account() else { return Ok(Vec::new()) };
    let visibility = Visibility::new(view, caller)?;
    let earliest_ms = wall_ms().saturating_sub(millis(REPORTED_FOR));

    let mut pairs = Vec::new();
    for own in catalog.videos_with_equal_files() {
        let may_be_told = own.access.owner == Some(account) && caller.may_change(&own.access);
        if !may_be_told || own.trashed_at.is_some() {
            continue;
        }
        for copy in catalog.equal_files(own) {
            if copy.access.owner != Some(account)
                && copy.trashed_at.is_none()
                && copy.created_ms >= own.created_ms.max(earliest_ms)
                && visibility.sees_placed(copy.placed())
            {
                pairs.push((own, copy));
            }
        }
    }
    if pairs.is_empty() {
        return Ok(Vec::new());
    }

    let audiences = Audiences::new(view, wall_ms())?;
    pairs.sort_by_key(|(_, copy)| std::cmp::Reverse(copy.created_ms));
    let exposed = pairs.into_iter().filter(|(own, copy)| {
        !audiences.of(own.placed()).is_open && audiences.is_more_open(copy.placed(), own.placed())
    });

    let mut copies = Vec::new();
    for (own, copy) in exposed.take(REPORTED_MAX) {
        let Some((own, copy)) = view.video(own.id)?.zip(view.video(copy.id)?) else { continue };
        let uploader = view.owner(&copy.access)?.map_or("somebody".to_owned(), |owner| owner.name);
        let what = format!(
            "{uploader} has uploaded the same file as your private video “{}”, and that copy is visible to {}",
            own.naming().title,
            seen_by(&audiences, &copy)
        );
        copies.push(OpenCopy { private: own.id, what });
    }
    Ok(copies)
}
