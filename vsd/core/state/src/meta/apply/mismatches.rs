//! What follows from the check of copied tracks, and from the background check of stored videos.

use vs_core::{
    id::{AssetId, Ballot, UploadId},
    limit::TRACKS_MAX,
};

use super::{
    context::{ApplyContext, ApplyError, check_count},
    publish::check_source,
};
use crate::meta::table::{
    assets::{Assets, CameraTags},
    mismatch::TrackMismatch,
    rejection::Subject,
    uploads::Uploads,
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

    pub(super) fn camera_found(
        &mut self,
        id: AssetId,
        camera: &CameraTags,
    ) -> Result<(), ApplyError> {
        let mut asset = self.require_live_asset(id)?;
        if let Some(source) = &mut asset.source {
            source.camera = Some(camera.clone());
            check_source(source)?;
        }
        self.txn.put::<Assets>(&id, &asset);
        Ok(())
    }
}
