//! The end of a draft, where its next piece goes. Workers write by this, and `apply` checks by it.

use vs_core::{
    limit::{PART_CHUNKS_MAX, STRIPE_DATA},
    manifest::{DRAFT_CODEC, Part, Track, TrackKind},
    running_hash::RunningHash,
};

use super::{command::piece::DraftPlace, kv::TableError, table::assets::AssetRecord, view::View};

#[derive(Debug)]
pub struct DraftEnd {
    /// The track and its last part. Each is new and empty if the piece will be its first.
    pub track: Track,
    pub part: Part,
    /// The hash of the track before the piece.
    pub hash: RunningHash,
    pub place: DraftPlace,
}

impl DraftEnd {
    pub fn of(view: &View<'_>, asset: &AssetRecord, name: &str) -> Result<Self, TableError> {
        let record = asset.rendition(name);
        let track = asset.draft_track(name).cloned().unwrap_or_else(|| {
            let name = format!("{name}.{}", record.generation);
            Track { ballot: asset.ballot, ..Track::new(name, TrackKind::Hidden, DRAFT_CODEC) }
        });

        let last_no = track.parts.len().saturating_sub(1);
        let last = view.verified_part(asset.id, asset.version, &track, last_no)?;
        let last_stripe = last.as_ref().and_then(|part| part.parity.last());
        let place = DraftPlace {
            scheme: asset.scheme,
            epoch: asset.placement_epoch,
            track: track.name.clone(),
            first_stripe: last_stripe.map_or(0, |parity| parity.stripe + 1),
        };

        let part = match last {
            Some(last) if can_grow(&last) => last,
            Some(full) => Part::empty(&track, full.index + 1, track.segments),
            None => Part::empty(&track, 0, 0),
        };
        Ok(Self { track, part, hash: record.draft_hash, place })
    }
}

/// Whether chunks can be appended to a part. Only a part's last stripe may be short, and a change
/// of scheme can leave a short one.
fn can_grow(part: &Part) -> bool {
    let chunks = part.chunks().count();
    chunks < PART_CHUNKS_MAX && (part.parity.is_empty() || chunks.is_multiple_of(STRIPE_DATA))
}
