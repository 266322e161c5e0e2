//! The tables of the nodes, their consensus, their activity and their disks.

use std::time::Duration;

use ratatui::{style::Style, text::Line};
use vs_core::{
    id::{DirId, NodeId},
    state::NodeState,
    text::counted,
    unit::{human_bytes, human_duration},
};
use vs_screen::{text::UNKNOWN, theme::Theme};
use vs_wire::{
    MemberStatus,
    v1::{self, DiskState},
};

use super::table::{Alignment, Cell, Column, Row, Table};
use crate::{
    cluster::{
        data::{ClusterData, dirs_of},
        rates::Metric,
    },
    pane::Item,
};

const NODE_COLUMNS: [Column; 14] = [
    Column::text("NODE", 0),
    Column::text("STATE", 0),
    Column::text("RAFT", 1),
    Column::drawn("DISK", 6, 20, 2),
    Column::number("", 4, 1),
    Column::drawn("NETWORK", 8, 40, 3).aligned(Alignment::Right),
    Column::number("", 11, 3),
    Column::drawn("REQUESTS", 8, 40, 6).aligned(Alignment::Right),
    Column::number("", 5, 6),
    Column::number("LATENCY", 8, 4),
    Column::number("CHUNKS", 0, 7),
    Column::text("ADDRESS", 5),
    Column::elastic("ZONE", 10, 8),
    Column::text("VERSION", 9),
];
const MEMBER_COLUMNS: [Column; 5] = [
    Column::text("NODE", 0),
    Column::text("ROLE", 0),
    Column::number("ENTRY", 0, 1),
    Column::number("LAG", 0, 2),
    Column::number("HEARTBEAT", 0, 3),
];
const ACTIVITY_COLUMNS: [Column; 7] = [
    Column::text("NODE", 0),
    Column::drawn("NETWORK", 8, 100, 0).aligned(Alignment::Right),
    Column::number("", 11, 0),
    Column::drawn("DISK I/O", 8, 100, 1).aligned(Alignment::Right),
    Column::number("", 11, 1),
    Column::drawn("REQUESTS", 8, 100, 2).aligned(Alignment::Right),
    Column::number("", 5, 2),
];
const DISK_COLUMNS: [Column; 7] = [
    Column::text("NODE", 0),
    Column::text("DIR", 4),
    Column::text("STATE", 0),
    Column::drawn("CHUNKS", 6, 16, 3),
    Column::number("", 0, 2),
    Column::number("FREE", 0, 1),
    Column::elastic("PATH", 12, 0).aligned(Alignment::Path),
];

/// Lists the nodes that do not answer first, so that a low pane shows them.
fn worst_first(data: &ClusterData) -> Vec<&v1::NodeInfo> {
    let mut nodes: Vec<_> = data.status.nodes.iter().collect();
    nodes.sort_by_key(|node| (node.status() != NodeState::Down, node.status().is_up(), node.id));
    nodes
}

/// Returns the state of a node with its sign, and for a silent node the time since its last heartbeat.
pub(crate) fn node_state(node: &v1::NodeInfo, data: &ClusterData, theme: Theme) -> (String, Style) {
    let status = node.status();
    let (sign, style) = match status {
        NodeState::Up => ('●', theme.good()),
        NodeState::Down => ('✗', theme.bad()),
        NodeState::Unknown => ('?', theme.warn()),
        _ => ('!', theme.warn()),
    };

    let mut text = format!("{sign} {}", status.as_str());
    if matches!(status, NodeState::Down | NodeState::Suspect)
        && let Some(silence) = data.silence_of(node)
    {
        text += &format!(" {}", human_duration(silence));
    }
    (text, style)
}

pub(crate) fn latency(node: NodeId, data: &ClusterData) -> Option<String> {
    let latency = data.probes.get(&node)?.latency?;
    Some(format!("{:.1} ms", latency.as_secs_f64() * 1e3))
}

fn rate_cells(node: NodeId, metric: Metric, data: &ClusterData) -> [Cell; 2] {
    let rate = data.rates.latest(node).map(|rates| metric.format(metric.value(rates)));
    [Cell::Graph(node, metric), Cell::or_unknown(rate)]
}

pub(crate) fn nodes(data: &ClusterData, theme: Theme) -> Table {
    let rows = worst_first(data).into_iter().map(|node| node_row(node, data, theme)).collect();

    let total = data.status.nodes.len();
    let up = data.status.nodes.iter().filter(|node| node.status().is_up()).count();
    let down = data.status.nodes.iter().filter(|node| node.status() == NodeState::Down).count();
    let summary = match down {
        0 if up == total => Line::styled(format!("{up} up"), theme.dim()),
        0 => Line::styled(format!("{up} of {total} known to be up"), theme.warn()),
        _ => Line::styled(format!("{down} of {total} down"), theme.bad()),
    };
    Table { columns: &NODE_COLUMNS, rows, summary, placeholder: "none".to_owned() }
}

fn node_row(node: &v1::NodeInfo, data: &ClusterData, theme: Theme) -> Row {
    let id = NodeId(node.id);
    let is_up = node.status().is_up();
    let (state, state_style) = node_state(node, data, theme);
    let role = data.member(id).map(v1::Member::status).filter(|role| role.is_up());

    let is_filling = node.report.as_ref().is_some_and(|report| report.filling_percent.is_some());
    let disk_style = match (is_up, is_filling) {
        (false, _) => theme.dim(),
        (true, true) => theme.warn(),
        (true, false) => theme.good(),
    };
    let percent = node.disk_used_bytes.saturating_mul(100).checked_div(node.disk_total_bytes);

    let mut cells = vec![
        Cell::styled(id.to_string(), theme.strong()),
        Cell::styled(state, state_style),
        match role {
            Some(MemberStatus::Leader) => Cell::styled("leader", theme.accent()),
            role => Cell::or_unknown(role.map(|role| role.as_str().to_owned())),
        },
        Cell::Gauge { done: node.disk_used_bytes, total: node.disk_total_bytes, style: disk_style },
        Cell::or_unknown(percent.map(|percent| format!("{percent} %"))),
    ];
    cells.extend(rate_cells(id, Metric::Network, data));
    cells.extend(rate_cells(id, Metric::Requests, data));
    cells.extend([
        Cell::or_unknown(latency(id, data)),
        Cell::or_unknown(node.report.as_ref().map(|_| node.chunks.to_string())),
        Cell::plain(&node.addr),
        Cell::plain(&node.zone),
        Cell::plain(&node.version),
    ]);
    Row { item: Item::Node(id), cells }
}

pub(crate) fn consensus(data: &ClusterData, theme: Theme) -> Table {
    let mut members: Vec<_> = data.consensus.members.iter().collect();
    members.sort_by_key(|member| (!member.voter, member.id));
    let rows = members.into_iter().map(|member| member_row(member, theme)).collect();

    let summary = Line::styled(format!("term {}", data.consensus.term), theme.dim());
    Table { columns: &MEMBER_COLUMNS, rows, summary, placeholder: "none".to_owned() }
}

fn member_row(member: &v1::Member, theme: Theme) -> Row {
    let status = member.status();
    let style = match status {
        MemberStatus::Leader => theme.accent(),
        MemberStatus::Down => theme.bad(),
        MemberStatus::Candidate | MemberStatus::Unknown => theme.warn(),
        MemberStatus::Follower | MemberStatus::Learner => Style::new(),
    };

    let mut cells = vec![
        Cell::styled(NodeId(member.id).to_string(), theme.strong()),
        Cell::styled(status.as_str().to_uppercase(), style),
    ];
    let heartbeat = member.heartbeat_ms.map(|ms| human_duration(Duration::from_millis(ms)));
    cells.extend(match status {
        MemberStatus::Leader => {
            [member.commit.to_string(), "0".to_owned(), UNKNOWN.to_owned()].map(Cell::plain)
        }
        MemberStatus::Follower | MemberStatus::Learner => [
            Cell::plain(member.r#match.to_string()),
            Cell::plain(member.lag.to_string()),
            Cell::or_unknown(heartbeat),
        ],
        _ => [UNKNOWN; 3].map(Cell::plain),
    });
    Row { item: Item::Node(NodeId(member.id)), cells }
}

pub(crate) fn activity(data: &ClusterData, theme: Theme) -> Table {
    let mut rows = Vec::new();
    for node in data.status.nodes.iter().map(|node| NodeId(node.id)) {
        let mut cells = vec![Cell::styled(node.to_string(), theme.strong())];
        cells.extend(Metric::ALL.into_iter().flat_map(|metric| rate_cells(node, metric, data)));
        rows.push(Row { item: Item::Node(node), cells });
    }
    Table { columns: &ACTIVITY_COLUMNS, rows, placeholder: "none".to_owned(), ..Table::default() }
}

/// Returns the state of a chunk directory in words, and whether all is well with it.
pub(crate) fn disk_state(node: &v1::NodeInfo, dir: &v1::DirReport) -> (String, bool) {
    if !node.status().is_up() {
        return ("unknown".to_owned(), false);
    }

    let name = match dir.state() {
        DiskState::Ok if dir.damaged_chunks > 0 => {
            return (format!("{} damaged", dir.damaged_chunks), false);
        }
        DiskState::Ok => return ("ok".to_owned(), true),
        DiskState::Unspecified => "unknown",
        DiskState::Full => "full",
        DiskState::Slow => "slow",
        DiskState::Draining => "draining",
        DiskState::Drained => "drained",
        DiskState::ReadOnly => "read-only",
        DiskState::Failed => "failed",
        DiskState::Absent => "absent",
    };
    (name.to_owned(), false)
}

pub(crate) fn disks(data: &ClusterData, theme: Theme) -> Table {
    let mut dirs = Vec::new();
    for node in &data.status.nodes {
        dirs.extend(dirs_of(node).iter().map(|dir| (node, dir)));
    }
    dirs.sort_by_cached_key(|(node, dir)| disk_state(node, dir).1);

    let summary = Line::styled(counted(dirs.len(), "disk"), theme.dim());
    let rows = dirs.into_iter().map(|(node, dir)| disk_row(node, dir, theme)).collect();
    Table { columns: &DISK_COLUMNS, rows, summary, placeholder: "none reported".to_owned() }
}

fn disk_row(node: &v1::NodeInfo, dir: &v1::DirReport, theme: Theme) -> Row {
    let (state, is_well) = disk_state(node, dir);
    let style = match dir.state() {
        DiskState::Ok if is_well => theme.good(),
        DiskState::Failed | DiskState::Absent | DiskState::ReadOnly => theme.bad(),
        _ => theme.warn(),
    };
    let open = if dir.state() == DiskState::Absent { None } else { Some(dir) };

    let cells = vec![
        Cell::styled(NodeId(node.id).to_string(), theme.strong()),
        Cell::or_unknown(open.map(|dir| DirId(dir.id).to_string())),
        Cell::styled(state, style),
        Cell::Gauge {
            done: dir.chunk_bytes,
            total: dir.chunk_bytes.saturating_add(dir.room_bytes),
            style,
        },
        Cell::or_unknown(open.map(|dir| human_bytes(dir.chunk_bytes))),
        Cell::or_unknown(open.map(|dir| human_bytes(dir.room_bytes))),
        Cell::plain(&dir.path),
    ];
    Row { item: Item::Disk { node: NodeId(node.id), path: dir.path.clone() }, cells }
}
