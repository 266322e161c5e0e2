//! Compares two histories of one library, to find the videos that only one of them has.
//!
//! A video that a history does not list was either purged in it, or never known to it. Only the
//! second kind must be kept. The tombstone of a purge may be missing, so the asset ids tell
//! the two apart.

use vsd_core_state::meta::{
    TableError, View,
    table::{AssetIdState, VideoRecord, videos::Videos},
};

/// What is known of how two histories are related.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Ancestry {
    /// Nothing suggests that the older one has an entry which the newer one does not.
    Linear,
    /// They may have parted, and may then have given the same asset ids to different videos.
    MaybeForked,
}

/// Lists the videos of `other` that `kept` has never known, oldest first.
///
/// After a fork, this also lists a video that `kept` has purged, if it has purged all later ones that
/// both knew. To keep too much is the safe error.
///
/// # Errors
/// When the tables cannot be read.
pub fn videos_only_in(
    other: View<'_>,
    kept: View<'_>,
    ancestry: Ancestry,
) -> Result<Vec<VideoRecord>, TableError> {
    let mut unlisted = Vec::new();
    let mut last_shared_index = None;
    other.for_each::<Videos>(|video| {
        match kept.video(video.id)? {
            // A restore lists a video again under its id, at a later index.
            Some(same) if same.listed_index == video.listed_index => {
                last_shared_index = last_shared_index.max(video.listed_index);
            }
            Some(_) => {}
            None => unlisted.push(video.clone()),
        }
        Ok(())
    })?;

    let mut unknown = Vec::new();
    for video in unlisted {
        let is_unknown = match kept.asset(video.asset)? {
            Some(asset) => other.asset(video.asset)?.is_some_and(|own| own.upload != asset.upload),
            None if kept.asset_id_state(video.asset)? == AssetIdState::Dead => {
                ancestry == Ancestry::MaybeForked && video.listed_index > last_shared_index
            }
            None => true,
        };
        if is_unknown {
            unknown.push(video);
        }
    }

    unknown.sort_by_key(|video| (video.listed_index, video.created_ms));
    Ok(unknown)
}

#[cfg(test)]
mod tests;
