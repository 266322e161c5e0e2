//! What lies in each tier, what is on its way, and what the policy chooses from.

use std::collections::BTreeMap;

use vs_core::{id::TierId, tier::estimated_objects};
use vsd_core_cluster::tier::policy::Candidate;
use vsd_core_state::{
    access::visibility::Visibility,
    meta::table::{Redundancy, tiers::TierRecord},
};

use super::store::{AssetSummary, Catalog, Tiering};

/// Videos that share their bytes count once.
#[derive(Clone, Copy, Debug, Default)]
pub struct Amount {
    pub videos: u64,
    pub bytes: u64,
    pub objects: u64,
}

#[derive(Clone, Copy, Debug, Default)]
pub struct TierUsage {
    pub stored: Amount,
    pub arriving: Amount,
    pub leaving: Amount,
    pub damaged_videos: u64,
}

impl Amount {
    /// Adds what an asset has in its tier.
    pub fn add_stored(&mut self, asset: &AssetSummary) {
        self.videos += 1;
        self.bytes += asset.tiering().bytes;
        self.objects += asset.tiering().objects;
    }

    /// Adds what an asset would have in a tier.
    pub fn add_estimated(&mut self, asset: &AssetSummary) {
        self.videos += 1;
        self.bytes += asset.logical_bytes;
        self.objects += estimated_objects(asset.logical_bytes, asset.stored_tracks.into());
    }
}

impl AssetSummary {
    fn tiering(&self) -> Tiering {
        self.tiering.as_deref().copied().unwrap_or_default()
    }

    /// Returns the bytes that the asset takes on nodes, counting data in a tier as if it had `copies` copies there.
    fn disk_bytes(&self, copies: u64) -> u64 {
        self.physical_bytes + self.tiering().bytes * copies
    }
}

impl Catalog {
    /// As far as the caller sees the videos.
    #[must_use]
    pub fn tier_usage(&self, visibility: &Visibility) -> BTreeMap<TierId, TierUsage> {
        let mut usage: BTreeMap<_, TierUsage> = BTreeMap::new();
        for (_, asset, _) in self.assets_seen(visibility) {
            let wanted = asset.facts.wanted_tier();
            let is_moving = wanted != asset.facts.tier && !asset.is_damaged;
            if let Some(tier) = wanted
                && is_moving
            {
                usage.entry(tier).or_default().arriving.add_estimated(asset);
            }

            let Some(tier) = asset.facts.tier else { continue };
            let of_tier = usage.entry(tier).or_default();
            of_tier.stored.add_stored(asset);
            of_tier.damaged_videos += u64::from(asset.tiering().has_lost_object);
            if is_moving {
                of_tier.leaving.add_stored(asset);
            }
        }
        usage
    }

    /// How many assets have objects in this tier that its last snapshot does not name.
    #[must_use]
    pub fn uncovered_in(&self, tier: &TierRecord) -> u64 {
        let in_tier = self.assets().filter(|(_, asset, _)| asset.facts.tier == Some(tier.id));
        let is_covered =
            |asset: &AssetSummary| tier.snapshots.covers(asset.tiering().written_index);
        in_tier.filter(|(_, asset, _)| !is_covered(asset)).count() as u64
    }

    /// The intact assets outside the trash for which nobody has chosen a scheme.
    #[must_use]
    pub fn tier_candidates(&self, copies: u64) -> Vec<Candidate> {
        let mut used = BTreeMap::new();
        for video in self.videos().filter(|video| video.trashed_at.is_none()) {
            let used_ms = used.entry(video.asset).or_insert(0);
            *used_ms = video.used_ms.max(*used_ms);
        }

        let candidate = |(id, used_ms)| {
            let asset = self
                .asset(id)
                .filter(|asset| asset.facts.redundancy == Redundancy::Auto && !asset.is_damaged)?;
            Some(Candidate {
                asset: id,
                used_ms,
                sent_ms: asset.tiering().sent_ms,
                disk_bytes: asset.disk_bytes(copies),
            })
        };
        used.into_iter().filter_map(candidate).collect()
    }

    /// The bytes of all chunks on nodes, once all moves to and from tiers are done.
    #[must_use]
    pub fn settled_disk_bytes(&self, copies: u64) -> u64 {
        let staying = self.assets().filter(|(_, asset, _)| asset.facts.wanted_tier().is_none());
        staying.map(|(_, asset, _)| asset.disk_bytes(copies)).sum()
    }
}
