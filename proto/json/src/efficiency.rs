//! What each scheme of redundancy costs.

use std::collections::{BTreeMap, HashSet};

use schemars::JsonSchema;
use vs_core::{
    layout::Scheme,
    limit::{CHUNK_BYTES_MAX, STRIPE_DATA, STRIPE_PARITY},
};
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
        physical_bytes: u64
    ) {
        mode: String = scheme.to_string(),
        overhead: f64 = overhead(scheme),
        chunk_bytes: u64 = stored_chunk_bytes(scheme),
        losses_tolerated: u8 = losses_tolerated(scheme),
        videos: u64 = videos,
        logical_bytes: u64 = logical_bytes,
        physical_bytes: u64 = physical_bytes,
        ratio: Option<f64> = (logical_bytes > 0).then(|| share(physical_bytes, logical_bytes)),
    }
}

impl EfficiencyRow {
    /// Returns a row for every scheme that these videos have, and for the two of the policy.
    #[must_use]
    pub fn of_videos(items: &[v1::RedundancyInfo]) -> Vec<Self> {
        let row = |(scheme, usage): (Scheme, SchemeUsage)| {
            Self::new(scheme, usage.videos, usage.logical_bytes, usage.physical_bytes)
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

fn usage_by_scheme(items: &[v1::RedundancyInfo]) -> Vec<(Scheme, SchemeUsage)> {
    let sort_key = |scheme: Scheme| match scheme {
        Scheme::Replicate(n) => (0, n),
        Scheme::Erasure { data, .. } => (1, data),
    };
    let stripe = |members: usize| u8::try_from(members).unwrap_or(u8::MAX);
    let policy = [
        Scheme::Replicate(3),
        Scheme::Erasure { data: stripe(STRIPE_DATA), parity: stripe(STRIPE_PARITY) },
    ];
    let mut by_scheme: BTreeMap<_, _> =
        policy.map(|scheme| (sort_key(scheme), (scheme, SchemeUsage::default()))).into();

    let mut assets = HashSet::new();
    for info in items {
        let on_nodes = info.scheme.clone().filter(|scheme| scheme.tier.is_empty());
        let Ok(scheme) = vs_wire::scheme_from_wire(on_nodes) else { continue };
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

fn losses_tolerated(scheme: Scheme) -> u8 {
    match scheme {
        Scheme::Replicate(n) => n.saturating_sub(1),
        Scheme::Erasure { parity, .. } => parity,
    }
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
        assert_eq!(measured, [(two, usage), (Scheme::Replicate(3), none), (coded, none)]);
    }
}
