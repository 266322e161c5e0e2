//! The video tracks of the library, as the index of frames sees them.

use std::collections::BTreeMap;

use vs_core::id::AssetId;
use vsd_core_catalog::videos::Catalog;
use vsd_core_state::meta::table::IngestStatus;

/// The video track of a finished asset.
#[derive(Clone, Copy, Debug)]
pub(super) struct Picture {
    pub(super) version: u64,
    /// Whether one of its videos is not in the trash.
    pub(super) is_listed: bool,
    /// Whether it can be read without a tier.
    pub(super) is_on_nodes: bool,
}

pub(super) type Pictures = BTreeMap<AssetId, Picture>;

pub(super) fn pictures_in(catalog: &Catalog) -> Pictures {
    let mut pictures = Pictures::new();
    for (id, asset, usage) in catalog.assets() {
        if let (IngestStatus::Ready, Some(version)) = (&asset.status, asset.picture_version) {
            let is_on_nodes = asset.facts.tier.is_none() && !asset.is_damaged;
            pictures.insert(id, Picture { version, is_listed: usage.listed > 0, is_on_nodes });
        }
    }
    pictures
}
