//! What each scheme of redundancy costs.

use std::collections::{BTreeMap, HashSet};

use schemars::JsonSchema;
use vs_core::{layout::Scheme, limit::CHUNK_BYTES_MAX};
use vs_wire::v1;

use crate::values::{row, share};

row! {
    /// What a scheme costs by calculation, and in this library.
    #[derive(JsonSchema)]
    #[schemars(rename = "Efficiency")]
    pub struct EfficiencyRow(
        scheme: Scheme,
        videos: u64,
        logical_bytes: u64,
        physical_bytes: u64,
        would_free_bytes: Option<i64>
    ) {
        mode: String = scheme.to_string(),
        overhead: f64 = overhead(scheme),
        chunk_bytes: u64 = stored_chunk_bytes(scheme),
        losses_tolerated: usize = scheme.losses_tolerated(),
        nodes_needed: usize = scheme.width(),
        videos: u64 = videos,
        logical_bytes: u64 = logical_bytes,
        physical_bytes: u64 = physical_bytes,
        ratio: Option<f64> = (logical_bytes > 0).then(|| share(physical_bytes, logical_bytes)),
        /// The disk space that would be freed if all these videos had the scheme. It is negative if they would take more.
        would_free_bytes: Option<i64> = would_free_bytes,
    }
}

impl EfficiencyRow {
    /// Returns a row for every scheme that these videos have, for three replicas, and for each erasure scheme.
    #[must_use]
    pub fn of_videos(items: &[v1::RedundancyInfo]) -> Vec<Self> {
        let row = |(scheme, usage): (Scheme, SchemeUsage)| {
            Self::new(
                scheme,
                usage.videos,
                usage.logical_bytes,
                usage.physical_bytes,
                would_free(items, scheme),
            )
        };
        usage_by_scheme(items).into_iter().map(row).collect()
    }
}

/// The videos with one scheme, their size, and the disk space they take.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
struct SchemeUsage {
    videos: u64,
    logical_bytes: u64,
    physical_bytes: u64,
}

/// The scheme of a video that is not in a tier.
fn scheme_on_nodes(info: &v1::RedundancyInfo) -> Option<Scheme> {
    let on_nodes = info.scheme.clone().filter(|scheme| scheme.tier.is_empty());
    vs_wire::scheme_from_wire(on_nodes).ok()
}

/// The bytes that converting all videos on the nodes to a scheme would free. `None` if the node gave no estimate for it.
fn would_free(items: &[v1::RedundancyInfo], target: Scheme) -> Option<i64> {
    let wire_target = Some(vs_wire::scheme_to_wire(target));
    let mut assets = HashSet::new();
    let mut freed_bytes = 0;
    for info in items {
        let would_change = scheme_on_nodes(info).is_some_and(|scheme| scheme != target);
        if would_change && assets.insert(info.asset) {
            let estimate = info.estimates.iter().find(|estimate| estimate.scheme == wire_target)?;
            freed_bytes += info.physical_bytes.checked_signed_diff(estimate.physical_bytes)?;
        }
    }
    Some(freed_bytes)
}

fn usage_by_scheme(items: &[v1::RedundancyInfo]) -> Vec<(Scheme, SchemeUsage)> {
    let sort_key = |scheme: Scheme| {
        (Scheme::ERASURE_SCHEMES.iter().position(|known| *known == scheme), scheme.width())
    };
    let always_listed = [Scheme::REPLICATED].into_iter().chain(Scheme::ERASURE_SCHEMES);
    let mut by_scheme: BTreeMap<_, _> =
        always_listed.map(|scheme| (sort_key(scheme), (scheme, SchemeUsage::default()))).collect();

    let mut assets = HashSet::new();
    for info in items {
        let Some(scheme) = scheme_on_nodes(info) else { continue };
        let (_, usage) =
            by_scheme.entry(sort_key(scheme)).or_insert((scheme, SchemeUsage::default()));
        usage.videos += 1;
        // Videos that share an asset share its bytes.
        if assets.insert(info.asset) {
            usage.logical_bytes += info.logical_bytes;
            usage.physical_bytes += info.physical_bytes;
        }
    }
    by_scheme.into_values().collect()
}

fn overhead(scheme: Scheme) -> f64 {
    match scheme {
        Scheme::Replicate(n) => f64::from(n),
        Scheme::Erasure { data, parity } => f64::from(data + parity) / f64::from(data.max(1)),
    }
}

#[allow(
    clippy::cast_precision_loss,
    clippy::cast_possible_truncation,
    clippy::cast_sign_loss,
    reason = "small"
)]
fn stored_chunk_bytes(scheme: Scheme) -> u64 {
    (CHUNK_BYTES_MAX as f64 * overhead(scheme)) as u64
}

#[cfg(test)]
mod tests {
    use vs_wire::scheme_to_wire;

    use super::*;

    #[test]
    fn videos_that_share_an_asset_share_its_bytes() {
        let info = |asset, scheme| v1::RedundancyInfo {
            asset,
            scheme: Some(scheme_to_wire(scheme)),
            logical_bytes: 10,
            physical_bytes: 20,
            ..v1::RedundancyInfo::default()
        };
        let two = Scheme::Replicate(2);
        let measured = usage_by_scheme(&[info(1, two), info(1, two), info(2, two)]);
        let usage = SchemeUsage { videos: 3, logical_bytes: 20, physical_bytes: 40 };
        let none = SchemeUsage::default();
        let coded = Scheme::Erasure { data: 3, parity: 2 };
        assert_eq!(measured[..3], [(two, usage), (Scheme::Replicate(3), none), (coded, none)]);
    }

    #[test]
    fn freed_space_counts_each_asset_that_would_change_once() {
        let narrow = Scheme::Erasure { data: 2, parity: 1 };
        let estimate = |scheme, physical_bytes| v1::SchemeEstimate {
            scheme: Some(scheme_to_wire(scheme)),
            physical_bytes,
        };
        let info = |asset, scheme, physical_bytes| v1::RedundancyInfo {
            asset,
            scheme: Some(scheme_to_wire(scheme)),
            physical_bytes,
            estimates: vec![estimate(Scheme::REPLICATED, 30), estimate(narrow, 15)],
            ..v1::RedundancyInfo::default()
        };
        let items =
            [info(1, Scheme::REPLICATED, 30), info(1, Scheme::REPLICATED, 30), info(2, narrow, 16)];

        assert_eq!(would_free(&items, narrow), Some(15));
        assert_eq!(would_free(&items, Scheme::REPLICATED), Some(-14));
        assert_eq!(would_free(&items, Scheme::ERASURE_CODED), None);
    }
}
