//! What follows from the check of copied tracks.

use vs_core::{
    id::{AssetId, Ballot, UploadId},
    limit::TRACKS_MAX,
};

use super::context::{ApplyContext, ApplyError, check_count, reject};
use crate::meta::table::{
    assets::Assets,
    mismatch::TrackMismatch,
    rejection::{Reason, Subject},
    uploads::{UploadPhase, Uploads},
};

impl ApplyContext<'_, '_> {
    pub(super) fn original_required(
        &mut self,
        id: UploadId,
        ballot: Ballot,
    ) -> Result<(), ApplyError> {
        // The options of a live asset are part of its key among the duplicates, so they change only before that.
        let (mut upload, mut asset) = self.require_upload_writer(id, ballot)?;
        if !matches!(upload.phase, UploadPhase::Received { .. }) {
            return reject(Reason::OriginalNotExpected);
        }

        upload.options.keep_original = true;
        asset.options.keep_original = true;
        self.txn.put::<Assets>(&asset.id, &asset);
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
