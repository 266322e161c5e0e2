//! The rules of derived originals.
//!
//! Invariant (DUR-3): an asset with a derived original has each of its sources, with the hash that
//! the original names, and a track `rest` that is as long as its recipes.

use vs_core::{
    id::{AssetId, Version},
    manifest::{REST_TRACK, SourceRef, Track, TrackKind},
};

use super::context::{ApplyContext, ApplyError, ApplyResult, reject};
use crate::meta::table::{
    assets::{AssetRecord, Assets},
    events::EventKind,
    notes::{Notes, OperatorNotes},
    rejection::Reason,
    response::Response,
};

impl ApplyContext<'_, '_> {
    pub(crate) fn original_not_derivable(&mut self, id: AssetId) -> ApplyResult {
        let asset = self.require_live_asset(id)?;
        self.txn.put::<Assets>(&id, &AssetRecord { is_not_derivable: true, ..asset });
        Ok(Response::Done)
    }

    /// Refuses tracks from which their derived original cannot be rebuilt. Each track was checked
    /// against its parts before.
    pub(crate) fn check_rebuild_inputs(
        &self,
        asset: AssetId,
        version: Version,
        tracks: &[Track],
    ) -> Result<(), ApplyError> {
        let Some(original) = tracks.iter().find(|track| track.is_derived()) else { return Ok(()) };
        if original.kind != TrackKind::Original {
            return reject(Reason::UnexpectedDerived { track: original.name.clone() });
        }

        let is_stored = |source: &&SourceRef| {
            let is_it = |track: &Track| track.name == source.name && track.sha256 == source.sha256;
            tracks.iter().any(|track| is_it(track) && !track.is_derived())
        };
        if let Some(source) = original.sources.iter().find(|source| !is_stored(source)) {
            return reject(Reason::SourceMissing { track: source.name.clone() });
        }

        let is_rest = |track: &&Track| track.name == REST_TRACK && track.kind == TrackKind::Hidden;
        let Some(rest) = tracks.iter().find(is_rest) else {
            return reject(Reason::SourceMissing { track: REST_TRACK.to_owned() });
        };
        let last = original.parts.len().saturating_sub(1);
        let last = self.view().verified_part(asset, version, original, last)?;
        let expected = last.and_then(|part| part.recipes).map_or(0, |recipes| recipes.end());
        if rest.bytes != expected {
            return reject(Reason::RecipeBytes { bytes: rest.bytes, expected });
        }
        Ok(())
    }

    /// Records that the stored original of an asset was given up.
    pub(crate) fn note_shrunk(&mut self, asset: AssetId) -> Result<(), ApplyError> {
        self.note_snapshots_outdated()?;
        Ok(self.event(EventKind::OriginalDerived { asset })?)
    }

    /// Records that earlier snapshots name chunks of a video that will be deleted.
    pub(super) fn note_snapshots_outdated(&mut self) -> Result<(), ApplyError> {
        let notes = OperatorNotes { shrunk_ms: Some(self.wall_ms), ..self.view().notes()? };
        self.txn.put::<Notes>(&(), &notes);
        Ok(())
    }
}

/// Refuses a derived or hidden track in a command that cannot check what it depends on.
pub(super) fn check_self_contained(tracks: &[Track]) -> Result<(), ApplyError> {
    match tracks.iter().find(|track| track.is_derived() || track.kind == TrackKind::Hidden) {
        Some(track) => reject(Reason::UnexpectedDerived { track: track.name.clone() }),
        None => Ok(()),
    }
}
