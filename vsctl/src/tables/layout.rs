//! The layout: its nodes and slots, how evenly they are filled, and which nodes should have a
//! chunk.

use serde_json::Value;
use vs_core::{
    hash::Hash,
    id::{Epoch, NodeId},
    layout::{Layout, LayoutNode},
};
use vs_json::values::{share, weight};
use vs_wire::v1;
use vsctl_terminal::output::{
    human::{self, text},
    schema::{Column, Schema, keys, row},
    style::Style,
};

use super::{
    chunk::{SHORT_HASH_CHARS, show_hash},
    node::show_disk,
};

row! {
    /// A layout with the nodes of every slot.
    pub(crate) struct LayoutRow(answer: &v1::GetLayoutResponse, layout: &Layout) {
        epoch: u64 = layout.epoch.0,
        current: u64 = answer.current,
        nodes: Vec<LayoutNodeRow> = layout_nodes(layout),
        epochs: Vec<EpochUseRow> = answer.epochs.iter().map(EpochUseRow::new).collect(),
        age_ms: Option<u64> = answer.age_ms,
        pub(crate) slots: Vec<Vec<String>> =
            layout.slots().iter().map(|slot| slot_nodes(slot, layout)).collect(),
    }
}

row! {
    /// How many assets an epoch still places.
    struct EpochUseRow(used: &v1::EpochUse) {
        epoch: u64 = used.epoch,
        assets: u64 = used.assets,
    }
}

fn slot_nodes(slot: &[u16], layout: &Layout) -> Vec<String> {
    slot.iter().map(|at| layout.nodes[usize::from(*at)].id.to_string()).collect()
}

pub(crate) static LAYOUT: Schema = Schema { id: "epoch", keys: keys::<LayoutRow>, columns: &[] };

row! {
    /// A node of a layout: how many slots have it, and its share of all their places.
    pub(crate) struct LayoutNodeRow(node: &LayoutNode, slots: u64, places: u64) {
        id: String = node.id.to_string(),
        zone: String = node.zone.clone(),
        weight: f64 = weight(node.weight_milli).unwrap_or_default(),
        slots: u64 = slots,
        share: f64 = share(slots, places),
    }
}

/// A row for each node of the layout, in its order.
pub(crate) fn layout_nodes(layout: &Layout) -> Vec<LayoutNodeRow> {
    let mut slots = vec![0_u64; layout.nodes.len()];
    for &at in layout.slots().iter().flatten() {
        slots[usize::from(at)] += 1;
    }
    let places = slots.iter().sum::<u64>();
    layout
        .nodes
        .iter()
        .zip(slots)
        .map(|(node, slots)| LayoutNodeRow::new(node, slots, places))
        .collect()
}

pub(crate) static LAYOUT_NODES: Schema = Schema {
    id: "id",
    keys: keys::<LayoutNodeRow>,
    columns: &[
        Column::text("id", "NODE"),
        Column::text("zone", "ZONE"),
        Column::number("weight", "WEIGHT"),
        Column::number("slots", "SLOTS"),
        Column::custom("share", "SHARE", |node, _| show_percent(node, "share")).right(),
    ],
};

fn show_percent(row: &Value, key: &str) -> String {
    row[key]
        .as_f64()
        .map_or_else(|| human::NOTHING.to_owned(), |share| format!("{:.1} %", share * 100.0))
}

row! {
    /// How evenly the nodes of a layout are filled.
    pub(crate) struct BalanceRow(
        epoch: Epoch,
        nodes: Vec<NodeBalanceRow>,
        std_over_mean: Option<f64>
    ) {
        epoch: u64 = epoch.0,
        std_over_mean_percent: Option<f64> = std_over_mean.map(|ratio| ratio * 100.0),
        nodes: Vec<NodeBalanceRow> = nodes,
    }
}

pub(crate) static BALANCE: Schema = Schema { id: "epoch", keys: keys::<BalanceRow>, columns: &[] };

row! {
    /// A node's share by weight, and its share of the bytes that all nodes store.
    pub(crate) struct NodeBalanceRow(
        node: LayoutNodeRow,
        ideal_share: f64,
        info: Option<&v1::NodeInfo>,
        stored: u64
    ) {
        id: String = node.id,
        zone: String = node.zone,
        weight: f64 = node.weight,
        slots: u64 = node.slots,
        ideal_share: f64 = ideal_share,
        share: Option<f64> = stored_share(info, stored),
        /// The share over the ideal one, less 1.
        pub(crate) deviation: Option<f64> = deviation(stored_share(info, stored), ideal_share),
        chunks: Option<u64> = info.map(|info| info.chunks),
        chunk_bytes: Option<u64> = info.map(|info| info.chunk_bytes),
        disk_used_bytes: Option<u64> = info.map(|info| info.disk_used_bytes),
        disk_total_bytes: Option<u64> = info.map(|info| info.disk_total_bytes),
    }
}

fn deviation(share: Option<f64>, ideal_share: f64) -> Option<f64> {
    if ideal_share > 0.0 { Some(share? / ideal_share - 1.0) } else { None }
}

fn stored_share(info: Option<&v1::NodeInfo>, stored: u64) -> Option<f64> {
    if stored > 0 { Some(share(info?.chunk_bytes, stored)) } else { None }
}

pub(crate) static NODE_BALANCES: Schema = Schema {
    id: "id",
    keys: keys::<NodeBalanceRow>,
    columns: &[
        Column::text("id", "NODE"),
        Column::text("zone", "ZONE").wide(),
        Column::number("weight", "WEIGHT").wide(),
        Column::number("slots", "SLOTS"),
        Column::custom("ideal_share", "IDEAL", |node, _| show_percent(node, "ideal_share")).right(),
        Column::custom("share", "ACTUAL", |node, _| show_percent(node, "share")).right(),
        Column::custom("deviation", "DEVIATION", show_deviation).right(),
        Column::number("chunks", "CHUNKS").wide(),
        Column::bytes("chunk_bytes", "STORED"),
        Column::custom("disk_used_bytes", "DISK", show_disk).right(),
    ],
};

fn show_deviation(node: &Value, _: &Style) -> String {
    let deviation = node["deviation"].as_f64();
    deviation.map_or_else(
        || human::NOTHING.to_owned(),
        |deviation| format!("{:+.1} %", deviation * 100.0),
    )
}

/// A chunk, the nodes that should have it, and those that have it.
#[derive(Clone, Debug)]
pub(crate) struct ChunkLocation {
    pub(crate) track: String,
    /// Number within the track; none for parity.
    pub(crate) segment: Option<u32>,
    /// The key of the chunk's stripe, if it is in one.
    pub(crate) stripe: Option<Hash>,
    pub(crate) hash: Hash,
    pub(crate) bytes: u32,
    pub(crate) epoch: Epoch,
    pub(crate) assigned_nodes: Vec<NodeId>,
    /// Assigned nodes without the chunk, and the node that has it instead. None when the replica is
    /// missing.
    pub(crate) handoffs: Vec<(NodeId, Option<NodeId>)>,
    /// Other nodes that later epochs assign.
    pub(crate) newer_layouts: Vec<(Epoch, Vec<NodeId>)>,
    /// Nodes that have the chunk, and its state there. None when they were not asked.
    pub(crate) found_on: Option<Vec<(NodeId, &'static str)>>,
}

row! {
    /// A [`ChunkLocation`] as it is printed.
    pub(crate) struct ChunkLocationRow(chunk: &ChunkLocation) {
        track: String = chunk.track.clone(),
        segment: Option<u32> = chunk.segment,
        member: &'static str = if chunk.segment.is_some() { "data" } else { "parity" },
        stripe: Option<String> = chunk.stripe.map(|key| key.to_string()),
        hash: String = chunk.hash.to_string(),
        bytes: u32 = chunk.bytes,
        epoch: u64 = chunk.epoch.0,
        places: Vec<String> = names(&chunk.assigned_nodes),
        displaced: Vec<HandoffRow> = chunk.handoffs.iter().map(HandoffRow::new).collect(),
        newer: Vec<NewerLayoutRow> = chunk.newer_layouts.iter().map(NewerLayoutRow::new).collect(),
        holders: Option<Vec<HolderRow>> =
            chunk.found_on.as_ref().map(|holders| holders.iter().map(HolderRow::new).collect()),
    }
}

row! {
    struct HandoffRow(handoff: &(NodeId, Option<NodeId>)) {
        place: String = handoff.0.to_string(),
        stand_in: Option<String> = handoff.1.map(|node| node.to_string()),
    }
}

row! {
    struct NewerLayoutRow(layout: &(Epoch, Vec<NodeId>)) {
        epoch: u64 = layout.0.0,
        places: Vec<String> = names(&layout.1),
    }
}

row! {
    struct HolderRow(holder: &(NodeId, &'static str)) {
        node: String = holder.0.to_string(),
        state: &'static str = holder.1,
    }
}

fn names(nodes: &[NodeId]) -> Vec<String> {
    nodes.iter().map(NodeId::to_string).collect()
}

pub(crate) static CHUNK_LOCATIONS: Schema = Schema {
    id: "hash",
    keys: keys::<ChunkLocationRow>,
    columns: &[
        Column::text("track", "TRACK"),
        Column::custom("segment", "SEGMENT", show_segment).right(),
        Column::custom("stripe", "STRIPE", |chunk, _| {
            text(chunk, "stripe").chars().take(SHORT_HASH_CHARS).collect()
        })
        .wide(),
        Column::custom("hash", "CHUNK", show_hash),
        Column::bytes("bytes", "SIZE").minor(),
        Column::number("epoch", "EPOCH").wide(),
        Column::custom("places", "ASSIGNED TO", |chunk, _| {
            joined(&chunk["places"], human::display_value)
        }),
        Column::custom("displaced", "HANDOFFS", show_handoffs).minor(),
        Column::custom("newer", "NEWER LAYOUT", show_newer_layouts).minor(),
        Column::custom("holders", "FOUND ON", show_holders).essential(),
    ],
};

fn show_segment(chunk: &Value, _: &Style) -> String {
    if chunk["segment"].is_null() { "parity".to_owned() } else { text(chunk, "segment") }
}

fn joined(list: &Value, show: impl Fn(&Value) -> String) -> String {
    let words: Vec<_> = list.as_array().into_iter().flatten().map(show).collect();
    if words.is_empty() { human::NOTHING.to_owned() } else { words.join(" ") }
}

fn show_handoffs(chunk: &Value, _: &Style) -> String {
    joined(&chunk["displaced"], |handoff| match handoff["stand_in"].as_str() {
        Some(node) => format!("{node} for {}", text(handoff, "place")),
        None => format!("{} missing", text(handoff, "place")),
    })
}

fn show_newer_layouts(chunk: &Value, _: &Style) -> String {
    joined(&chunk["newer"], |layout| {
        format!("e{}: {}", text(layout, "epoch"), joined(&layout["places"], human::display_value))
    })
}

fn show_holders(chunk: &Value, _: &Style) -> String {
    joined(&chunk["holders"], |holder| match holder["state"].as_str() {
        Some("stored") => text(holder, "node"),
        _ => format!("{} ({})", text(holder, "node"), text(holder, "state")),
    })
}

#[cfg(test)]
mod tests {
    use vs_client::cli::OutputFormat;
    use vs_core::layout::DesiredState;

    use super::*;
    use vsctl_terminal::testing::{assert_keys, rendered, test_style};

    fn two_nodes() -> Layout {
        let node = |id| LayoutNode {
            id: NodeId(id),
            zone: "eu".to_owned(),
            weight_milli: 500,
            desired_state: DesiredState::In,
        };
        Layout::new(Epoch(3), vec![node(1), node(2)], vec![vec![0], vec![0], vec![1], vec![0]])
            .expect("valid")
    }

    #[test]
    fn layout_shows_the_share_of_each_node() {
        let mut nodes = layout_nodes(&two_nodes());
        let expected = "\
NODE  ZONE  WEIGHT  SLOTS   SHARE
n1    eu       0.5      3  75.0 %
n2    eu       0.5      1  25.0 %
";
        assert_eq!(rendered(&test_style(OutputFormat::Table), &LAYOUT_NODES, &nodes), expected);
        let whole = LayoutRow::new(&v1::GetLayoutResponse::default(), &two_nodes());
        assert_keys(&LAYOUT, &whole, "epoch current nodes epochs age_ms slots");
        assert_eq!(whole.slots, [["n1"], ["n1"], ["n2"], ["n1"]]);
        let keys = "id zone weight slots ideal_share share deviation chunks chunk_bytes \
                    disk_used_bytes disk_total_bytes";
        assert_keys(&NODE_BALANCES, &NodeBalanceRow::new(nodes.remove(0), 0.5, None, 0), keys);
    }

    #[test]
    fn chunk_location_shows_handoffs_and_damage() {
        let chunk = ChunkLocation {
            track: "v0".to_owned(),
            segment: None,
            stripe: Some(Hash([7; 32])),
            hash: Hash([0xab; 32]),
            bytes: 2 << 20,
            epoch: Epoch(3),
            assigned_nodes: vec![NodeId(1), NodeId(2)],
            handoffs: vec![(NodeId(2), Some(NodeId(4))), (NodeId(1), None)],
            newer_layouts: vec![(Epoch(4), vec![NodeId(5), NodeId(2)])],
            found_on: Some(vec![(NodeId(1), "stored"), (NodeId(4), "damaged")]),
        };
        let row = ChunkLocationRow::new(&chunk);
        let keys = "track segment member stripe hash bytes epoch places displaced newer holders";
        assert_keys(&CHUNK_LOCATIONS, &row, keys);
        let expected = "\
TRACK  SEGMENT  CHUNK            SIZE  ASSIGNED TO  HANDOFFS              NEWER LAYOUT  FOUND ON
v0      parity  abababababab  2.0 MiB  n1 n2        n4 for n2 n1 missing  e4: n5 n2     n1 n4 \
                        (damaged)
";
        assert_eq!(rendered(&test_style(OutputFormat::Table), &CHUNK_LOCATIONS, &[row]), expected);
    }
}
