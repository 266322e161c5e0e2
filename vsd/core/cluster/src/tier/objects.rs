//! The assets and the objects that the metadata has in a tier.

use vs_core::{
    id::{AssetId, TierId},
    tier::Object,
};
use vsd_core_state::meta::{
    TableError, View,
    table::{AssetRecord, AssetState},
};

use crate::cluster::{io::NodeHost, scan::asset_page};

/// The objects that the current version of a live asset has in this tier.
///
/// # Errors
/// When a part cannot be read. Nothing may be deleted then.
pub fn objects_of(
    view: &View<'_>,
    asset: &AssetRecord,
    tier: TierId,
) -> Result<Vec<Object>, TableError> {
    let mut objects = Vec::new();
    if asset.state == AssetState::Live && asset.tier() == Some(tier) {
        for part in view.parts_of(asset) {
            objects.extend(part?.objects(asset.id));
        }
    }
    Ok(objects)
}

/// Visits the assets that use a tier, in the order of their ids.
pub(super) async fn for_each_asset_in<H: NodeHost>(
    host: &H,
    state: &H::State,
    tier: TierId,
    mut visit: impl FnMut(&AssetRecord) -> Result<(), TableError>,
) -> Result<(), TableError> {
    let mut after: Option<AssetId> = None;
    loop {
        let page = asset_page(host, state, after).await?;
        let Some(last) = page.last() else { return Ok(()) };
        after = Some(last.id);
        page.iter().filter(|asset| asset.uses_tier(tier)).try_for_each(&mut visit)?;
    }
}
