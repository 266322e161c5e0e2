//! Tiers as lists, the status and the metrics show them.

use vs_core::error::Failure;
use vs_wire::v1;
use vsd_base::metrics::Metrics;
use vsd_core_catalog::videos::{Catalog, tiers::Amount};
use vsd_core_state::{
    access::{caller::Caller, visibility::Visibility},
    meta::{
        View,
        table::{
            Scope,
            tiers::{BucketAccess, TierRecord},
        },
    },
};

/// Describes all tiers. The amounts are those of the videos that the caller sees.
pub fn describe_all(
    view: &View<'_>,
    catalog: &Catalog,
    caller: &Caller,
) -> Result<Vec<v1::Tier>, Failure> {
    let tiers = view.tiers()?;
    if tiers.is_empty() {
        return Ok(Vec::new());
    }

    let usages = catalog.tier_usage(&Visibility::new(view, caller)?);
    // A cause may name the bucket and its server.
    let shown = |cause: Option<String>| match cause {
        Some(_) if !caller.has(Scope::Operate) => {
            "details are visible to operators only".to_owned()
        }
        cause => cause.unwrap_or_default(),
    };
    let describe = |tier: TierRecord| {
        let usage = usages.get(&tier.id).copied().unwrap_or_default();
        let snapshots = v1::TierSnapshots {
            key_id: tier.snapshot_key().map(|key| key.id.clone()).unwrap_or_default(),
            taken_at_ms: tier.snapshots.last.map_or(0, |last| last.taken_ms),
            // A caller who sees only some videos is not told of more.
            uncovered_videos: catalog.uncovered_in(&tier).min(usage.stored.videos),
            is_requested: tier.snapshots.is_requested(),
            error: shown(tier.snapshots.failure),
        };
        v1::Tier {
            name: tier.name,
            bucket: Some(bucket_info(tier.access)),
            is_default: tier.is_default,
            is_claimed: tier.claim.is_some(),
            error: shown(tier.trouble.map(|trouble| trouble.cause)),
            scrub_error: shown(tier.scrub_failure),
            keeps_versions: tier.keeps_versions,
            snapshots: Some(snapshots),
            stored: Some(amount_to_wire(usage.stored)),
            arriving: Some(amount_to_wire(usage.arriving)),
            leaving: Some(amount_to_wire(usage.leaving)),
            damaged_videos: usage.damaged_videos,
            is_scrubbing: tier.scrub.done_until.is_some(),
            is_scrub_paused: tier.scrub.is_paused,
            scrubbed_at_ms: tier.scrub.ended_ms.unwrap_or(0),
            unneeded: None,
        }
    };
    Ok(tiers.into_iter().map(describe).collect())
}

pub fn bucket_info(BucketAccess { spec, key, .. }: BucketAccess) -> v1::BucketInfo {
    v1::BucketInfo {
        place: spec.place.to_string(),
        url: spec.url,
        region: spec.region,
        key_id: key.map(|key| key.id).unwrap_or_default(),
        asks_server_to_encrypt: spec.asks_server_to_encrypt,
    }
}

pub(super) fn amount_to_wire(Amount { videos, bytes, objects }: Amount) -> v1::TierAmount {
    v1::TierAmount { videos, bytes, objects }
}

pub fn metrics(tiers: &[v1::Tier], to: &mut Metrics) {
    let mut add = |name, help, value: fn(&v1::Tier) -> u64| {
        to.by("tier", name, help, tiers.iter().map(|tier| (&tier.name, value(tier))));
    };
    add("tier_up", "1 while the leader can write to the tier.", |tier| {
        (tier.is_claimed && tier.error.is_empty()).into()
    });
    add("tier_bytes", "Bytes of the videos in the tier.", |tier| {
        tier.stored.unwrap_or_default().bytes
    });
    add("tier_objects", "Objects in the tier.", |tier| tier.stored.unwrap_or_default().objects);
    add("tier_uncovered_videos", "Videos in the tier not covered by a snapshot.", |tier| {
        tier.snapshots.as_ref().map_or(0, |snapshots| snapshots.uncovered_videos)
    });
    add("tier_waiting_bytes", "Bytes of the videos waiting to move to the tier.", |tier| {
        tier.arriving.unwrap_or_default().bytes
    });
}
