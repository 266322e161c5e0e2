//! Goes through all assets without holding up other work.

use std::time::Duration;

use vs_core::{id::AssetId, limit::PAGE_ITEMS_MAX};
use vsd_core_state::meta::{TableError, table::AssetRecord};

use super::io::{MetaState, NodeHost};

/// How long a scan pauses after a full page of assets.
const PAGE_PAUSE: Duration = Duration::from_millis(1);

/// The next assets of a scan. It pauses after each full page, because scans, copies and the actions
/// of operators share one async task: until it yields, nothing else runs and it cannot be stopped.
pub(crate) async fn asset_page<S: NodeHost>(
    host: &S,
    state: &S::State,
    after: Option<AssetId>,
) -> Result<Vec<AssetRecord>, TableError> {
    let page = state.view().assets(after, PAGE_ITEMS_MAX)?;
    if page.len() == PAGE_ITEMS_MAX as usize {
        host.sleep(PAGE_PAUSE).await;
    }
    Ok(page)
}
