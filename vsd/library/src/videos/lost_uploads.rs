//! Tells a client which of its uploads a recovery of the metadata has lost.
//!
//! A missing video alone proves nothing, because it may have been purged. But the metadata knows
//! which asset ids were handed out by log entries that it no longer has.

use vs_core::{
    error::{ErrorCode, Failure},
    id::AssetId,
    limit::PAGE_ITEMS_MAX,
};
use vs_wire::v1;
use vsd_base::boxed;
use vsd_core_state::{
    access::{caller::Caller, visibility::Visibility},
    meta::table::AssetIdState,
};

use super::service::Library;

impl Library {
    #[boxed]
    pub(crate) async fn find_lost_uploads(
        &self,
        caller: &Caller,
        uploads: Vec<v1::StoredUpload>,
    ) -> Result<v1::FindLostUploadsResponse, Failure> {
        if uploads.len() > PAGE_ITEMS_MAX as usize {
            let what = format!("the request exceeds the maximum of {PAGE_ITEMS_MAX} uploads");
            return Err(Failure::new(ErrorCode::Invalid, what));
        }

        let state = self.meta.read().await?;
        let view = state.view();
        let visibility = Visibility::new(&view, caller)?;
        let mut response = v1::FindLostUploadsResponse {
            incarnation: self.meta.incarnation(),
            ..Default::default()
        };

        for upload in uploads {
            let Ok(id) = upload.video.parse() else { continue };
            if view.asset_id_state(AssetId(upload.asset))? != AssetIdState::Unknown {
                continue;
            }

            // A video that the caller may not see counts as missing, as in every other call.
            match view.video(id)?.filter(|video| visibility.sees(video)) {
                Some(video) => {
                    response.restored.push(v1::StoredUpload { asset: video.asset.0, ..upload })
                }
                None => response.lost.push(upload.video),
            }
        }
        Ok(response)
    }
}
