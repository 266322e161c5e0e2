//! Nodes: what the cluster knows of them, and how fast they answer this client.

use std::time::Duration;

use serde_json::Value;
use vs_core::{id::JobId, state::NodeState, unit::duration_in_words};
use vs_json::{
    cluster::{MemberRow, NodeRow},
    values::{Timestamp, node_name},
};
use vs_wire::v1;
use vsctl_terminal::output::{
    human::{self, comma_separated, number, text, timestamp},
    schema::{Column, Schema, keys, keys_and, row},
    style::Style,
};

pub(crate) static NODES: Schema = Schema {
    id: "id",
    keys: keys::<NodeRow>,
    columns: &[
        Column::custom("id", "NODE", show_node_id),
        Column::text("addr", "ADDR"),
        Column::custom("roles", "ROLES", |node, _| comma_separated(node, "roles")).minor(),
        Column::text("zone", "ZONE").minor(),
        Column::text("state", "STATE").essential(),
        Column::number("weight", "WEIGHT").wide(),
        Column::custom("disk_used_bytes", "DISK", show_disk).right(),
        Column::custom("chunks", "CHUNKS", show_chunks).right(),
        Column::custom("latency_ms", "LATENCY", show_latency).right(),
        Column::text("version", "VERSION").minor(),
    ],
};

row! {
    /// All that is known of one node.
    pub(crate) struct NodeDetailRow(
        info: &v1::NodeInfo,
        latency_ms: Option<u64>,
        member: Option<MemberRow>
    ) {
        #[serde(flatten)]
        node: NodeRow = NodeRow::new(info, latency_ms),
        joined_at: Option<Timestamp> = timestamp(info.joined_at_ms),
        heard_ms: Option<u64> = info.heard_ms,
        member: Option<MemberRow> = member,
    }
}

pub(crate) static NODE_DETAIL: Schema =
    Schema { id: "id", keys: keys::<NodeDetailRow>, columns: NODES.columns };

/// What was moved while a command waited.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct MoveStats {
    pub(crate) chunks: u64,
    pub(crate) bytes: u64,
    pub(crate) took_ms: u64,
    /// None when the cluster did not count them.
    pub(crate) reads_failed: Option<u64>,
}

row! {
    /// A node that was added, drained or removed, and what was moved for that.
    pub(crate) struct NodeMoveRow(info: &v1::NodeInfo, job: Option<JobId>, moved: &MoveStats) {
        #[serde(flatten)]
        node: NodeRow = NodeRow::new(info, None),
        job: Option<String> = job.map(|job| job.to_string()),
        chunks_moved: u64 = moved.chunks,
        bytes_moved: u64 = moved.bytes,
        took_ms: u64 = moved.took_ms,
        #[serde(skip_serializing_if = "Option::is_none")]
        reads_failed: Option<u64> = moved.reads_failed,
    }
}

pub(crate) static NODE_MOVES: Schema =
    Schema { id: "id", keys: || keys_and::<NodeMoveRow>("reads_failed"), columns: NODES.columns };

fn show_node_id(node: &Value, _: &Style) -> String {
    let id = text(node, "id");
    match ["leader", "voter", "ephemeral"].into_iter().find(|kind| node[*kind] == true) {
        Some(kind) => format!("{id} ({kind})"),
        None => id,
    }
}

/// Whether the zeros of a node only mean that no heartbeat of it is known.
fn is_unreported(node: &Value) -> bool {
    !NodeState::from_name(&text(node, "state")).is_up()
        && node["state"] != NodeState::Out.as_str()
        && number(node, "disk_total_bytes") == 0
}

pub(crate) fn show_chunks(node: &Value, _: &Style) -> String {
    if is_unreported(node) { human::NOTHING.to_owned() } else { text(node, "chunks") }
}

/// Says how old the figures of silent nodes are. `age_ms` is that of the whole list.
pub(crate) fn age_of_figures(nodes: &[v1::NodeInfo], age_ms: Option<u64>) -> Option<String> {
    let mut ages = Vec::new();
    for node in nodes.iter().filter(|node| !node.status().is_up() && !node.is_removed()) {
        let Some(heard_ms) = node.heard_ms else { continue };
        let age = Duration::from_secs(heard_ms.saturating_add(age_ms.unwrap_or(0)) / 1_000);
        ages.push(format!("{} as of {} ago", node_name(node.id), duration_in_words(age)));
    }
    (!ages.is_empty()).then(|| ages.join(", "))
}

/// The used and the total size of a node's disks.
pub(crate) fn show_disk(node: &Value, style: &Style) -> String {
    if is_unreported(node) {
        return human::NOTHING.to_owned();
    }

    let used = number(node, "disk_used_bytes");
    let total = number(node, "disk_total_bytes");
    format!("{} / {}", human::bytes(style, used), human::bytes(style, total))
}

/// The round trip from this client to a node.
pub(crate) fn show_latency(node: &Value, _: &Style) -> String {
    match node["latency_ms"].as_u64() {
        None => human::NOTHING.to_owned(),
        Some(0) => "< 1 ms".to_owned(),
        Some(ms) => format!("{ms} ms"),
    }
}

row! {
    /// Round trips to one node.
    pub(crate) struct PingRow(
        node: &v1::NodeInfo,
        sent: usize,
        round_trips: &[Duration],
        why: Option<String>
    ) {
        pub(crate) id: String = node_name(node.id),
        addr: String = node.addr.clone(),
        pub(crate) sent: usize = sent,
        pub(crate) answered: usize = round_trips.len(),
        min_us: Option<u64> = round_trips.iter().min().copied().map(micros),
        avg_us: Option<u64> = average(round_trips).map(micros),
        max_us: Option<u64> = round_trips.iter().max().copied().map(micros),
        /// The last error.
        pub(crate) why: Option<String> = why,
    }
}

fn micros(duration: Duration) -> u64 {
    u64::try_from(duration.as_micros()).unwrap_or(u64::MAX)
}

fn average(durations: &[Duration]) -> Option<Duration> {
    durations
        .iter()
        .sum::<Duration>()
        .checked_div(u32::try_from(durations.len()).unwrap_or(u32::MAX))
}

pub(crate) static PINGS: Schema = Schema {
    id: "id",
    keys: keys::<PingRow>,
    columns: &[
        Column::text("id", "NODE"),
        Column::text("addr", "ADDR"),
        Column::custom("answered", "ANSWERED", show_answered).right(),
        Column::custom("min_us", "MIN", |ping, _| show_micros(ping, "min_us")).right(),
        Column::custom("avg_us", "AVG", |ping, _| show_micros(ping, "avg_us")).right(),
        Column::custom("max_us", "MAX", |ping, _| show_micros(ping, "max_us")).right(),
        Column::text("why", "WHY").wide(),
    ],
};

fn show_answered(ping: &Value, _: &Style) -> String {
    format!("{}/{}", number(ping, "answered"), number(ping, "sent"))
}

fn show_micros(ping: &Value, key: &str) -> String {
    let micros = ping[key].as_u64();
    micros.map_or_else(
        || human::NOTHING.to_owned(),
        |us| format!("{}.{:02} ms", us / 1_000, us % 1_000 / 10),
    )
}

#[cfg(test)]
mod tests {
    use vs_client::cli::OutputFormat;

    use super::*;
    use vsctl_terminal::testing::{assert_keys, rendered, test_style};

    #[test]
    fn rows_have_the_keys_of_their_kind() {
        let info =
            v1::NodeInfo { id: 2, voter: true, weight_milli: 500, ..v1::NodeInfo::default() };
        let keys = "id addr roles zone state leader disk_used_bytes disk_total_bytes chunks \
                    latency_ms version weight voter ephemeral";
        assert_keys(&NODES, &NodeRow::new(&info, None), keys);
        let detail = NodeDetailRow::new(&info, None, None);
        assert_keys(&NODE_DETAIL, &detail, &format!("{keys} joined_at heard_ms member"));
        assert_keys(
            &PINGS,
            &PingRow::new(&info, 5, &[], None),
            "id addr sent answered min_us avg_us max_us why",
        );
        let moved = NodeMoveRow::new(
            &info,
            None,
            &MoveStats { reads_failed: Some(0), ..MoveStats::default() },
        );
        assert_keys(
            &NODE_MOVES,
            &moved,
            &format!("{keys} job chunks_moved bytes_moved took_ms reads_failed"),
        );
        let uncounted =
            serde_json::to_value(NodeMoveRow::new(&info, None, &MoveStats::default())).unwrap();
        assert_eq!(uncounted.get("reads_failed"), None, "nobody counted them");
        assert_eq!(NodeRow::new(&info, None).weight, Some(0.5));
    }

    #[test]
    fn pings_show_min_avg_and_max() {
        let info = v1::NodeInfo { id: 2, addr: "h:1".to_owned(), ..v1::NodeInfo::default() };
        let trips = [310, 500, 1_290].map(Duration::from_micros);
        let error = |text: &str| Some(text.to_owned());
        let rows = [
            PingRow::new(&info, 5, &trips, error("stalled")),
            PingRow::new(&info, 5, &[], error("refused")),
        ];
        let expected = "\
NODE  ADDR  ANSWERED      MIN      AVG      MAX
n2    h:1        3/5  0.31 ms  0.70 ms  1.29 ms
n2    h:1        0/5        –        –        –
";
        assert_eq!(rendered(&test_style(OutputFormat::Table), &PINGS, &rows), expected);
    }
}
