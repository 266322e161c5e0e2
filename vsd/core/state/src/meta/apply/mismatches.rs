//! What follows from the check of copied tracks.

use vs_core::{
    id::{AssetId, Ballot, UploadId},
    limit::TRACKS_MAX,
};

use super::context::{ApplyContext, ApplyError, check_count};
use crate::meta::table::{
    assets::Assets, mismatch::TrackMismatch, rejection::Subject, uploads::Uploads,
};

impl ApplyContext<'_, '_> {
    pub(super) fn original_required(
        &mut self,
        id: UploadId,
        ballot: Ballot,
    ) -> Result<(), ApplyError> {
        let (mut upload, _) = self.require_upload_writer(id, ballot)?;
        upload.requires_original = true;
        self.txn.put::<Uploads>(&id, &upload);
        Ok(())
    }

    pub(super) fn tracks_checked(
        &mut self,
        id: AssetId,
        mismatches: &[TrackMismatch],
    ) -> Result<(), ApplyError> {
        check_count(Subject::Tracks, mismatches.len(), TRACKS_MAX)?;

        let mut asset = self.require_live_asset(id)?;
        asset.mismatches = Some(mismatches.to_vec());
        self.txn.put::<Assets>(&id, &asset);
        Ok(())
    }
}
