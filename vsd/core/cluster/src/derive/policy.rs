//! Which originals are worth deriving, and from which tracks.

use vs_core::{
    limit::{PAGE_ITEMS_MAX, TRACKS_MAX},
    manifest::{Track, TrackKind},
    media::rendition::Rendition,
};
use vsd_core_state::meta::{
    TableError, View,
    table::{AssetRecord, JobKind, JobState, SettingName},
};

/// An original stays stored unless deriving saves this part of it.
const SAVING_DIVISOR: u64 = 4;

/// Whether the cluster derives originals now.
///
/// # Errors
/// When the tables cannot be read.
pub fn is_deriving_on(view: &View<'_>) -> Result<bool, TableError> {
    Ok(view.setting(SettingName::OriginalsDerive)? > 0)
}

/// Whether stored originals stay as they are for now, although new ones may be derived.
///
/// # Errors
/// When the tables cannot be read.
pub fn is_shrinking_paused(view: &View<'_>) -> Result<bool, TableError> {
    let jobs = view.jobs(None, PAGE_ITEMS_MAX)?;
    Ok(jobs.iter().any(|job| (job.kind, job.state) == (JobKind::Shrink, JobState::Paused)))
}

/// Whether a track was copied from the original. A transcoded one has none of its bytes.
pub(crate) fn is_copied(track: &Track) -> bool {
    track.kind.is_audio_or_video()
        && track.transcoded_from.is_none()
        && Rendition::from_name(&track.name).is_none()
}

/// The tracks that an original is derived from.
pub fn sources_among(tracks: &[Track]) -> Vec<&Track> {
    tracks.iter().filter(|track| is_copied(track)).collect()
}

/// The most bytes of recipes with which an original of this length is derived.
pub(crate) fn rest_bytes_max(original_bytes: u64) -> u64 {
    original_bytes - original_bytes / SAVING_DIVISOR
}

/// About how many bytes of one copy are saved by deriving an original from these other tracks.
/// `None` if that is too little, or if the asset has no room for the track `rest`.
pub fn expected_saving(original_bytes: u64, others: &[Track]) -> Option<u64> {
    let without_init = |track: &Track| track.bytes.saturating_sub(track.init.len() as u64);
    let copied_bytes: u64 = sources_among(others).into_iter().map(without_init).sum();
    let saving = copied_bytes.min(original_bytes);

    let has_room = others.len() + 2 <= TRACKS_MAX;
    (has_room && saving > original_bytes / SAVING_DIVISOR).then_some(saving)
}

/// About how many bytes of one copy come back when a stored asset shrinks; `None` if it will not.
#[must_use]
pub fn shrinkable_bytes(asset: &AssetRecord) -> Option<u64> {
    let (original, others) = asset.tracks.split_first()?;
    let is_stored_original = original.kind == TrackKind::Original && !original.is_derived();
    if !is_stored_original || !asset.is_finished() || asset.damaged || asset.is_not_derivable {
        return None;
    }
    // Shrinking would have to fetch all of it from its tier.
    if asset.tier().is_some() {
        return None;
    }
    expected_saving(original.bytes, others)
}
