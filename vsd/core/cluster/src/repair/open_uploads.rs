//! Uploads that have not ended, as far as they keep data from moving or a node from leaving.

use vs_core::id::{NodeId, UploadId};
use vsd_core_state::meta::table::uploads::Uploads;
use vsd_core_state::meta::{
    TableError, View,
    table::{SettingName, UploadPhase, UploadRecord, uploads::is_silent},
};

/// All uploads that have not ended.
pub(super) fn open_uploads(view: View<'_>) -> Result<Vec<UploadRecord>, TableError> {
    view.matching::<Uploads>(|upload| !upload.is_over())
}

/// The uploads that an earlier epoch places, and that the current one can take over.
pub(super) fn uploads_to_repin(view: View<'_>) -> Result<Vec<UploadId>, TableError> {
    let current = view.current_epoch()?.unwrap_or_default();
    let is_any_behind = view.epochs_in_use()?.first().is_some_and(|(oldest, _)| *oldest < current);
    if !is_any_behind {
        return Ok(Vec::new());
    }

    let mut found = Vec::new();
    for upload in open_uploads(view)? {
        if upload.since < current && view.may_repin(&upload)? {
            found.push(upload.id);
        }
    }
    Ok(found)
}

/// Whether moves wait for the end of this open upload.
///
/// # Errors
/// When the tables cannot be read.
pub fn keeps_epoch(view: View<'_>, upload: &UploadRecord) -> Result<bool, TableError> {
    let is_behind = Some(upload.since) < view.current_epoch()?;
    Ok(is_behind && !view.may_repin(upload)?)
}

/// Whether the removal of a node waits for the end of this open upload. It does not wait for a
/// client that has gone.
///
/// # Errors
/// When the tables cannot be read.
pub fn keeps_node(view: View<'_>, upload: &UploadRecord, node: NodeId) -> Result<bool, TableError> {
    let lease_ms = view.setting(SettingName::UploadLease)?;
    let is_abandoned =
        upload.phase == UploadPhase::Receiving && is_silent(upload, view.cluster_time()?, lease_ms);
    Ok(upload.node == node && !is_abandoned)
}
