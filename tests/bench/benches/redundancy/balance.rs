//! Balance of equally weighted nodes, from computed placement. Nothing is stored.

use std::collections::BTreeMap;

use vs_core::{
    group::ChunkGroup,
    hash::Hash,
    id::{AssetId, Epoch, NodeId},
    layout::{DesiredState, Layout, LayoutNode, Scheme},
    limit::{DEFAULT_WEIGHT_MILLI, STRIPE_DATA_MAX, STRIPE_PARITY_MAX},
    manifest::ChunkRef,
    placement,
};

use crate::{
    BenchContext, CHUNK_BYTES,
    common::{
        BenchResult,
        table::{Row, Samples, Target, timed},
    },
};

pub(crate) const CHUNKS: u64 = 3_000;
const NODES: [u64; 2] = [5, 10];
const SCHEMES: [Scheme; 2] = [Scheme::REPLICATED, Scheme::ERASURE_CODED];
const TARGET: Target = Target::OursAtMost(10.0);

pub(crate) fn measure(lab: &mut BenchContext<'_>) -> BenchResult<()> {
    for nodes in NODES {
        let layout = placement::compute_layout(Epoch(1), None, (1..=nodes).map(equal).collect());
        for scheme in SCHEMES {
            let round = |round| deviation_percent(&node_bytes(&layout, &groups(round, scheme)));
            let ours: Samples = (1..=lab.effort.rounds as u64).map(round).collect();
            let what = format!("{CHUNKS} chunks on {nodes} nodes, {scheme}");
            let unit = "% deviation of mean";
            lab.table.row(&Row {
                what: &what,
                unit,
                ours: &ours,
                peer: None,
                target: Some(TARGET),
            });
        }
    }

    for nodes in [10, 100, 1_000] {
        let before = placement::compute_layout(Epoch(1), None, (1..nodes).map(equal).collect());
        let next =
            || placement::compute_layout(Epoch(2), Some(&before), (1..=nodes).map(equal).collect());
        let ours: Samples =
            (0..lab.effort.repairs).map(|_| timed(next).1.as_secs_f64() * 1e3).collect();
        lab.table.row(&Row {
            what: &format!("layout for node {nodes}"),
            unit: "ms",
            ours: &ours,
            peer: None,
            target: None,
        });
    }
    Ok(())
}

/// Standard deviation over mean.
pub(crate) fn deviation_percent(figures: &[f64]) -> f64 {
    let count = figures.len() as f64;
    let mean = figures.iter().sum::<f64>() / count;
    let variance = figures.iter().map(|figure| (figure - mean).powi(2)).sum::<f64>() / count;
    variance.sqrt() / mean * 100.0
}

pub(crate) fn equal(id: u64) -> LayoutNode {
    LayoutNode {
        id: NodeId(id),
        zone: "default".to_owned(),
        weight_milli: DEFAULT_WEIGHT_MILLI,
        desired_state: DesiredState::In,
    }
}

/// The chunk groups of a video, with different hashes in each round.
pub(crate) fn groups(round: u64, scheme: Scheme) -> Vec<ChunkGroup> {
    let chunk = |nth: u64| {
        // every third chunk is shorter, like the last one of a segment
        let bytes = if nth % 3 == 2 { CHUNK_BYTES / 2 } else { CHUNK_BYTES };
        let hash = Hash::of(&[round.to_be_bytes(), nth.to_be_bytes()].concat());
        ChunkRef { hash, bytes: u32::try_from(bytes).unwrap_or(u32::MAX) }
    };
    let stripe = |stripe: u64| {
        let data = STRIPE_DATA_MAX as u64;
        let first = stripe * data;
        let parity = (0..STRIPE_PARITY_MAX as u64).map(|nth| ChunkRef {
            bytes: u32::try_from(CHUNK_BYTES).unwrap_or(u32::MAX),
            ..chunk(CHUNKS + stripe * STRIPE_PARITY_MAX as u64 + nth)
        });
        let members = (first..first + data).map(chunk).chain(parity).collect();
        ChunkGroup::stripe(AssetId(round), "v0", stripe, members, STRIPE_DATA_MAX)
    };
    match scheme {
        Scheme::Replicate(copies) => {
            (0..CHUNKS).map(|nth| ChunkGroup::replicated(chunk(nth), copies)).collect()
        }
        Scheme::Erasure { .. } => (0..CHUNKS / STRIPE_DATA_MAX as u64).map(stripe).collect(),
    }
}

pub(crate) fn node_bytes(layout: &Layout, groups: &[ChunkGroup]) -> Vec<f64> {
    let mut held: BTreeMap<NodeId, f64> = layout.nodes.iter().map(|node| (node.id, 0.0)).collect();
    for (node, chunk) in groups.iter().flat_map(|group| group.replica_locations(layout)) {
        *held.entry(node).or_default() += f64::from(chunk.bytes);
    }
    held.into_values().collect()
}
