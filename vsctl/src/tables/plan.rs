//! What a new layout would move.

use serde_json::Value;
use vs_core::placement::virtual_nodes;
use vs_json::values::{node_name, weight};
use vs_wire::v1::{self, NodeWish};
use vsctl_terminal::output::{
    human::{self, group_digits, number},
    schema::{Column, Schema, keys, row},
    style::Style,
};

use super::node::show_disk;

row! {
    /// What a new layout would move, and whether the disks have room for it.
    pub(crate) struct RebalancePlanRow(plan: &v1::PlanLayoutResponse) {
        epoch: u64 = plan.epoch,
        changed: bool = plan.changed,
        chunks: u64 = plan.chunks,
        bytes: u64 = plan.bytes,
        eta_ms: Option<u64> = plan.eta_ms,
        fits: bool = plan.fits,
        why: Vec<String> = plan.why.clone(),
        nodes: Vec<PlannedNodeRow> = plan.nodes.iter().map(PlannedNodeRow::new).collect(),
    }
}

pub(crate) static REBALANCE_PLAN: Schema =
    Schema { id: "epoch", keys: keys::<RebalancePlanRow>, columns: &[] };

row! {
    /// What one node would receive and give up.
    pub(crate) struct PlannedNodeRow(node: &v1::PlannedNode) {
        id: String = node_name(node.node),
        newcomer: bool = node.newcomer,
        zone: String = node.zone.clone(),
        wish: &'static str = desired_state_name(node.wish()),
        weight: Option<f64> = weight(node.weight_milli),
        virtual_nodes: u64 = planned_virtual_nodes(node),
        chunks_in: u64 = node.chunks_in,
        bytes_in: u64 = node.bytes_in,
        chunks_out: u64 = node.chunks_out,
        bytes_out: u64 = node.bytes_out,
        disk_used_bytes: u64 = node.disk_used_bytes,
        disk_used_after_bytes: u64 = node.disk_used_after_bytes,
        disk_total_bytes: Option<u64> = Some(node.disk_total_bytes).filter(|total| *total > 0),
    }
}

/// How many virtual nodes the node has on the ring.
fn planned_virtual_nodes(node: &v1::PlannedNode) -> u64 {
    if node.weight_milli == 0 { 0 } else { virtual_nodes(node.weight_milli) }
}

fn desired_state_name(wish: NodeWish) -> &'static str {
    match wish {
        NodeWish::Unspecified | NodeWish::In => "in",
        NodeWish::Draining => "draining",
        NodeWish::Out => "out",
    }
}

pub(crate) static PLANNED_NODES: Schema = Schema {
    id: "id",
    keys: keys::<PlannedNodeRow>,
    columns: &[
        Column::text("id", "NODE"),
        Column::text("zone", "ZONE"),
        Column::text("wish", "DESIRED STATE").wide(),
        Column::number("weight", "WEIGHT"),
        Column::custom("virtual_nodes", "VNODES", |node, _| count(node, "virtual_nodes"))
            .right()
            .wide(),
        Column::custom("chunks_in", "CHUNKS IN", |node, _| count(node, "chunks_in")).right(),
        Column::custom("bytes_in", "BYTES IN", |node, style| size(node, "bytes_in", style)).right(),
        Column::custom("chunks_out", "CHUNKS OUT", |node, _| count(node, "chunks_out")).right(),
        Column::custom("bytes_out", "BYTES OUT", |node, style| size(node, "bytes_out", style))
            .right(),
        Column::custom("disk_used_bytes", "DISK", show_disk).right().wide(),
        Column::custom("disk_used_after_bytes", "DISK AFTER", show_disk_after).right(),
    ],
};

fn count(node: &Value, key: &str) -> String {
    match number(node, key) {
        0 => human::NOTHING.to_owned(),
        count => group_digits(count),
    }
}

fn size(node: &Value, key: &str, style: &Style) -> String {
    match number(node, key) {
        0 => human::NOTHING.to_owned(),
        size => human::bytes(style, size),
    }
}

/// `88 % of 20.0 GiB`, rounded up because it is compared with a limit.
fn show_disk_after(node: &Value, style: &Style) -> String {
    let used = number(node, "disk_used_after_bytes");
    let total = number(node, "disk_total_bytes");
    if total == 0 {
        return human::NOTHING.to_owned();
    }
    let percent = (u128::from(used) * 100).div_ceil(u128::from(total));
    format!("{percent} % of {}", human::bytes(style, total))
}

#[cfg(test)]
mod tests {
    use vs_client::cli::OutputFormat;

    use super::*;
    use vsctl_terminal::testing::{assert_keys, rendered, test_style};

    #[test]
    fn plan_shows_data_in_and_out_per_node() {
        let old = v1::PlannedNode {
            node: 1,
            zone: "eu".to_owned(),
            weight_milli: 1_000,
            chunks_out: 2_011,
            bytes_out: 4 << 30,
            disk_used_bytes: 18 << 30,
            disk_used_after_bytes: 14 << 30,
            disk_total_bytes: 20 << 30,
            ..v1::PlannedNode::default()
        };
        let new = v1::PlannedNode {
            node: 6,
            newcomer: true,
            zone: "eu".to_owned(),
            weight_milli: 500,
            chunks_in: 2_011,
            bytes_in: 4 << 30,
            disk_used_after_bytes: 4 << 30,
            ..v1::PlannedNode::default()
        };
        let gone =
            v1::PlannedNode { node: 2, wish: NodeWish::Out.into(), weight_milli: 0, ..old.clone() };
        let answer = v1::PlanLayoutResponse {
            nodes: vec![old, gone, new],
            ..v1::PlanLayoutResponse::default()
        };
        let plan = RebalancePlanRow::new(&answer);
        assert_keys(&REBALANCE_PLAN, &plan, "epoch changed chunks bytes eta_ms fits why nodes");
        let keys = "id newcomer zone wish weight virtual_nodes chunks_in bytes_in chunks_out \
                    bytes_out disk_used_bytes disk_used_after_bytes disk_total_bytes";
        assert_keys(&PLANNED_NODES, &plan.nodes[0], keys);
        let virtual_nodes: Vec<_> = plan.nodes.iter().map(|node| node.virtual_nodes).collect();
        assert_eq!(virtual_nodes, [150, 0, 75], "as the ring has them");
        let expected = "\
NODE  ZONE  WEIGHT  CHUNKS IN  BYTES IN  CHUNKS OUT  BYTES OUT        DISK AFTER
n1    eu       1.0          –         –       2 011    4.0 GiB  70 % of 20.0 GiB
n2    eu         –          –         –       2 011    4.0 GiB  70 % of 20.0 GiB
n6    eu       0.5      2 011   4.0 GiB           –          –                 –
";
        assert_eq!(
            rendered(&test_style(OutputFormat::Table), &PLANNED_NODES, &plan.nodes),
            expected
        );
    }
}
