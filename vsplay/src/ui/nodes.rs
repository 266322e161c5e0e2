//! The pane of the nodes and their scores.

use ratatui::{
    buffer::Buffer,
    layout::Rect,
    text::{Line, Span},
    widgets::{Paragraph, Widget},
};
use vs_core::{id::NodeId, state::NodeState};
use vs_screen::{
    text::{UNKNOWN, truncate},
    theme::Theme,
};
use vsplay_core::snapshot::NodeView;

use super::scene::{Pane, Scene};
use crate::playback::monitor::NodeFacts;

/// The widths of a row without the history of its score: with all columns, and without the zone, reliability and share.
const FULL_ROW_COLUMNS: usize = 86;
const SHORT_ROW_COLUMNS: usize = 64;
const HISTORY_COLUMNS_MIN: usize = 7;
const HISTORY_COLUMNS_MAX: usize = 60;

/// Which columns the pane has room for.
#[derive(Clone, Copy, Debug)]
struct Columns {
    is_full: bool,
    history: usize,
}

/// The pane of the nodes has the first of these titles that fits.
const NODES_TITLES: [&str; 2] = [
    "Nodes — score = (bandwidth × reliability) / (1 + latency × 0.1)",
    "Nodes — scored by bandwidth, latency",
];

/// Draws one row for each node.
pub(crate) fn draw_nodes(cells: &mut Buffer, area: Rect, scene: &Scene, theme: Theme) {
    let is_alone = scene.view.zoom == Some(Pane::Nodes);
    let summary = if is_alone {
        "↑↓ move, x exclude".to_owned()
    } else {
        format!("ping {} s", scene.ping_interval.as_secs_f64())
    };
    let room = usize::from(area.width).saturating_sub(summary.len() + 10);
    let name =
        NODES_TITLES.into_iter().find(|title| title.chars().count() < room).unwrap_or("Nodes");
    let block = theme.frame(&Pane::Nodes.title(name), Line::styled(summary, theme.dim()));

    // In the full-screen pane the nodes are sorted by id, so that the mark stays on its node.
    let mut nodes: Vec<_> = scene.snapshot.nodes.iter().collect();
    let marked = is_alone.then_some(scene.marked_node);
    if is_alone {
        nodes.sort_by_key(|node| node.id);
    } else {
        nodes.sort_by_key(|node| scene.nodes.get(&node.id).is_some_and(NodeFacts::is_down));
    }

    let inner = block.inner(area);
    let is_full = usize::from(inner.width) >= FULL_ROW_COLUMNS + HISTORY_COLUMNS_MIN;
    let spare = usize::from(inner.width).saturating_sub(if is_full {
        FULL_ROW_COLUMNS
    } else {
        SHORT_ROW_COLUMNS
    });
    let columns = Columns {
        is_full,
        history: if spare < HISTORY_COLUMNS_MIN { 0 } else { spare.min(HISTORY_COLUMNS_MAX) },
    };

    // Scroll just far enough to show the marked row.
    let rows = usize::from(inner.height.saturating_sub(1));
    let scrolled = marked.map_or(0, |marked| (marked + 1).saturating_sub(rows));
    let mut lines = vec![Line::styled(heading(columns), theme.dim())];
    for (at, node) in nodes.iter().enumerate().skip(scrolled) {
        let mut row = node_row(scene, node, theme, columns);
        row.spans.insert(0, Span::raw(if marked == Some(at) { "▶" } else { " " }));
        lines.push(row);
    }

    let hidden = nodes.len().saturating_sub(scrolled + rows);
    Paragraph::new(lines).block(theme.with_cut_note(block, hidden)).render(area, cells);
}

fn heading(Columns { is_full, history, .. }: Columns) -> String {
    let start =
        format!(" NODE STATE       SCORE {:history$.history$}   LATENCY   MBIT/S  ", "HISTORY");
    start + if is_full { "RELIAB. CHUNKS SHARE ZONE    FETCHING" } else { "CHUNKS FETCHING" }
}

fn node_row<'a>(scene: &Scene, node: &NodeView, theme: Theme, columns: Columns) -> Line<'a> {
    let facts = scene.nodes.get(&node.id).cloned().unwrap_or_default();
    let (state, style) = match NodeState::from_name(&facts.state) {
        NodeState::Down if !node.excluded_by_user => (facts.state.as_str(), theme.bad()),
        _ if node.excluded => ("excluded", theme.bad()),
        NodeState::Up => (facts.state.as_str(), theme.good()),
        _ => (facts.state.as_str(), theme.warn()),
    };

    // The last measurements of a node that is down say nothing of it now, and before its first chunk there are none.
    let is_unknown = facts.is_down() || node.measured_score.is_none();
    let [score, bandwidth] = [format!("{:.2}", node.score), format!("{:.1}", node.bandwidth_mbps)]
        .map(|text| if is_unknown { UNKNOWN.to_owned() } else { text });
    let latency =
        if facts.is_down() { UNKNOWN.to_owned() } else { format!("{:.1} ms", node.latency_ms) };
    let counts = if columns.is_full {
        format!(
            "{:>7.3} {:>6} {:>4.0}% {:<8}",
            node.reliability,
            node.chunks,
            node.share * 100.0,
            truncate(&facts.zone, 7)
        )
    } else {
        format!("{:>6} ", node.chunks)
    };

    Line::from(vec![
        Span::styled(format!("{:<5}", node.id.to_string()), theme.strong()),
        Span::styled(format!("{state:<9}"), style),
        Span::raw(format!("{score:>8} ")),
        Span::styled(
            score_history(scene, &facts, columns.history),
            theme.node(node_position(scene, node.id)),
        ),
        Span::raw(format!(" {latency:>9} {bandwidth:>8}  {counts}")),
        fetching(scene, node, theme),
    ])
}

/// Draws a node's last scores, relative to the best that any node has had in that time.
fn score_history(scene: &Scene, facts: &NodeFacts, columns: usize) -> String {
    let recent = scene.nodes.values().flat_map(|facts| facts.scores.iter().rev().take(columns));
    let best = recent.copied().fold(f64::MIN_POSITIVE, f64::max);

    let mut bars = String::new();
    for score in facts.scores.iter().rev().take(columns).rev() {
        let bar = ('▁'..='▇').zip(1..).find(|(_, steps)| score / best * 7.0 <= f64::from(*steps));
        bars.push(bar.map_or('▇', |(bar, _)| bar));
    }
    format!("{bars:>columns$}")
}

/// Shows the corrupt copies of a node, or else the number of its fetches.
fn fetching<'a>(scene: &Scene, node: &NodeView, theme: Theme) -> Span<'a> {
    if node.bad_copies > 0 {
        return Span::styled(format!("{} bad copies", node.bad_copies), theme.bad());
    }
    Span::raw(format!("{}/{}", node.in_flight, scene.snapshot.concurrency))
}

/// Returns the position of a node in the order of ids, which decides its colour.
fn node_position(scene: &Scene, node: NodeId) -> usize {
    scene.snapshot.nodes.iter().filter(|other| other.id < node).count()
}
