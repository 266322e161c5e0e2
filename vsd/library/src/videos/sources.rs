//! Tells an import which downloads the library has, or has had.

use vs_core::{error::Failure, limit::PAGE_ITEMS_MAX};
use vs_library::CHANNEL_ID_TAG;
use vs_wire::v1;
use vsd_base::{boxed, rpc::page_start};
use vsd_core_state::{
    access::{caller::Caller, visibility::Visibility},
    meta::{View, table::PurgedSource},
};

use super::service::Library;

impl Library {
    /// A page of the sources of videos. One in the trash, or a purged one, counts for whoever would see it
    /// otherwise, so that no other account fetches again what was removed.
    #[boxed]
    pub async fn sources(
        &self,
        caller: &Caller,
        request: v1::ListSourcesRequest,
    ) -> Result<v1::ListSourcesResponse, Failure> {
        let state = self.meta.read().await?;
        let view = state.view();
        let visibility = Visibility::new(&view, caller)?;
        let is_seen = |source: &PurgedSource| visibility.sees_placed(source.as_video());

        let mut items = Vec::new();
        if request.purged {
            let page = view.purged_sources(page_start(&request.page_token)?, PAGE_ITEMS_MAX)?;
            for source in page.iter().filter(|source| is_seen(source)) {
                items.push(describe(&view, caller, source)?);
            }
            let next_page_token =
                page.last().map(|last| last.key().to_string()).unwrap_or_default();
            return Ok(v1::ListSourcesResponse { items, next_page_token });
        }

        let page = view.videos(page_start(&request.page_token)?, PAGE_ITEMS_MAX)?;
        for video in &page {
            let Some(source) = PurgedSource::of(video).filter(is_seen) else { continue };
            items.push(v1::VideoSource {
                video: if video.trashed.is_none() { video.id.to_string() } else { String::new() },
                channel_id: video.tags.get(CHANNEL_ID_TAG).cloned().unwrap_or_default(),
                created_at_ms: video.created_ms,
                ..describe(&view, caller, &source)?
            });
        }
        Ok(v1::ListSourcesResponse {
            items,
            next_page_token: page.last().map(|last| last.id.to_string()).unwrap_or_default(),
        })
    }
}

fn describe(
    view: &View<'_>,
    caller: &Caller,
    source: &PurgedSource,
) -> Result<v1::VideoSource, Failure> {
    Ok(v1::VideoSource {
        source: source.source.clone(),
        folder: source.folder.to_string(),
        owner: view.owner(&source.access)?.map(|owner| owner.name).unwrap_or_default(),
        is_own: source.access.owner.is_none() || source.access.owner == caller.account(),
        private: source.access.viewers.is_some(),
        ..Default::default()
    })
}
