//! Answers the chunk store's questions from this node's metadata.

use vs_core::id::AssetId;
use vsd_core_cluster::gc::needed::retain_needed;
use vsd_core_engine::storage::ChunkKey;
use vsd_core_state::meta::table::{AssetIdState, SettingName};
use vsd_meta::Meta;
use vsd_store::storage::copy_policy::AssetPolicy;

/// With fewer nodes, the other one is often away, and this node then has the only copy.
const SPREADING_NODES_MIN: usize = 3;

#[derive(Debug)]
pub(crate) struct MetaPolicy(pub(crate) Meta);

impl AssetPolicy for MetaPolicy {
    fn may_spread(&self, asset: AssetId) -> bool {
        let state = self.0.local();
        let Ok(Some(asset)) = state.view().asset(asset) else { return true };

        let layout = self.0.layouts().current(&state.view()).ok().flatten();
        let scheme = asset.pending.map_or(asset.scheme, |pending| pending.scheme);
        scheme.width() > 1 && layout.is_some_and(|layout| layout.width() >= SPREADING_NODES_MIN)
    }

    fn retain_needed(&self, asset: AssetId, keys: &mut Vec<ChunkKey>) {
        retain_needed(self.0.local().view(), self.0.node(), asset, keys);
    }

    fn is_deleted(&self, asset: AssetId) -> bool {
        self.0.local().view().asset_id_state(asset).is_ok_and(|state| state == AssetIdState::Dead)
    }

    fn copy_bytes_per_s(&self) -> u64 {
        let rate = self.0.local().view().setting(SettingName::RepairRate);
        rate.unwrap_or(SettingName::RepairRate.default_value())
    }
}
