//! Which videos are lost if the chunks of a node are given up.

use futures::{StreamExt, TryStreamExt, stream};
use vs_core::{error::Failure, id::NodeId, limit::PAGE_ITEMS_MAX};
use vs_wire::v1;
use vsd_core::meta::table::{AssetRecord, AssetState};

use super::services::Services;
use crate::rpc::internal_error;

/// Assets whose nodes are asked at the same time.
const ASSETS_AT_ONCE: usize = 8;

impl Services {
    /// Videos that the running nodes cannot provide, and that this node, which is down, may have chunks of. Other nodes
    /// that are down count as lost too.
    pub(super) async fn videos_lost_with(&self, node: NodeId) -> Result<Vec<v1::Video>, Failure> {
        let state = self.meta.read().await?;
        let view = state.view();
        let layouts = self.meta.layouts().in_use(&view).map_err(internal_error)?;
        let ids = view.ids_of(node).map_err(internal_error)?;
        let last_epoch = layouts
            .iter()
            .rfind(|layout| ids.iter().any(|id| layout.contains(*id)))
            .map(|layout| layout.epoch);
        let policy = self.policy_context(&view)?;
        let (mut lost, mut after) = (Vec::new(), None);
        loop {
            let mut page = view.assets(after, PAGE_ITEMS_MAX).map_err(internal_error)?;
            let Some(last) = page.last() else { return Ok(lost) };
            after = Some(last.id);
            page.retain(|asset| {
                asset.state == AssetState::Live && Some(asset.placement_epoch) <= last_epoch
            });
            let measure = |asset: AssetRecord| async move {
                Ok::<_, Failure>((
                    asset.id,
                    self.measure_redundancy(self.meta.stale().state, asset).await?.missing,
                ))
            };
            let measured: Vec<_> =
                stream::iter(page).map(measure).buffered(ASSETS_AT_ONCE).try_collect().await?;
            for (asset, _) in measured.into_iter().filter(|(_, missing)| *missing > 0) {
                for record in view.videos_of(asset, PAGE_ITEMS_MAX).map_err(internal_error)? {
                    lost.push(self.describe(&view, &record, &policy)?.0);
                }
            }
        }
    }
}
