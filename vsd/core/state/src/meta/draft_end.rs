//! The end of a draft, where its next piece goes. Workers write by this, and `apply` checks by it.

use vs_core::{
    layout::Scheme,
    limit::PART_CHUNKS_MAX,
    manifest::{DRAFT_CODEC, Part, Track, TrackKind},
    running_hash::RunningHash,
};

use super::{
    command::piece::DraftPlace, kv::TableError, replay_rules::Rule, table::assets::AssetRecord,
    view::View,
};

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
    /// The end of the draft `name`. `writable` is the scheme that the writer can store now.
    ///
    /// # Errors
    /// When the tables cannot be read.
    pub fn of(
        view: &View<'_>,
        asset: &AssetRecord,
        name: &str,
        writable: Scheme,
    ) -> Result<Self, TableError> {
        let record = asset.rendition(name);
        let track = asset.draft_track(name).cloned().unwrap_or_else(|| {
            let name = format!("{name}.{}", record.generation);
            Track { ballot: asset.ballot, ..Track::new(name, TrackKind::Hidden, DRAFT_CODEC) }
        });

        let last_no = track.parts.len().saturating_sub(1);
        let last = view.verified_part(asset.id, asset.version, &track, last_no)?;

        // Once a draft has a replicated part, it goes on with replicas. So its last part always
        // has the number of its last stripe.
        let needs_replicas = asset.scheme.is_erasure_coded()
            && writable == Scheme::REPLICATED
            && view.follows(Rule::ReplicatedParts)?;
        let last_scheme =
            last.as_ref().map_or(asset.scheme, |part| part.scheme_within(asset.scheme));
        let scheme = if needs_replicas { writable } else { last_scheme };

        let last_stripe = last.as_ref().and_then(|part| part.parity.last());
        let place = DraftPlace {
            scheme,
            epoch: asset.placement_epoch,
            track: track.name.clone(),
            first_stripe: last_stripe.map_or(0, |parity| parity.stripe + 1),
        };

        let part = match last {
            Some(last) if scheme == last_scheme && can_grow(&last, scheme) => last,
            Some(full) => Part::empty(&track, full.index + 1, track.segments),
            None => Part::empty(&track, 0, 0),
        };
        Ok(Self { track, part, hash: record.draft_hash, place })
    }
}

/// Whether chunks can be appended to a part. Only a part's last stripe may be short, and a change
/// of scheme can leave a short one.
fn can_grow(part: &Part, scheme: Scheme) -> bool {
    let chunks = part.chunks().count();
    chunks < PART_CHUNKS_MAX && chunks.is_multiple_of(scheme.data_count())
}
