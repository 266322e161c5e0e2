//! The pane of the chunk map: the chunks on each node, with the playhead, the buffer and the fetches.

use std::{collections::BTreeSet, time::Duration};

use ratatui::{
    buffer::Buffer,
    layout::Rect,
    text::{Line, Span},
    widgets::{Paragraph, Widget},
};
use vs_core::{
    id::NodeId,
    unit::{format_length, millis},
};
use vs_screen::{
    chunk_map::{Extent, Mark, TimeAxis, cell_spans, legend},
    text::pad,
    theme::Theme,
};
use vsplay_core::{map::ChunkRole, snapshot::PlaybackSnapshot};

use super::scene::{Pane, Scene};
use crate::playback::monitor::NodeFacts;

/// The width of a node's name and state, as in ` n12 down `.
const LABEL_COLUMNS: usize = 10;
/// The width of the progress of a node's fetches, in a pane that has room for it.
const PROGRESS_COLUMNS: usize = 11;
const PROGRESS_FROM_COLUMNS: usize = 70;

/// Draws the time with the playhead, and a row for each node that fits.
pub(super) fn draw_map(cells: &mut Buffer, area: Rect, scene: &Scene, theme: Theme) {
    let frame = theme.frame(
        &Pane::Map.title("Chunks"),
        Line::styled(fetch_counts(&scene.snapshot), theme.dim()),
    );
    let inner = frame.inner(area);
    let width = usize::from(inner.width);
    let progress_columns = if width >= PROGRESS_FROM_COLUMNS { PROGRESS_COLUMNS } else { 1 };

    let window = &scene.map.window;
    let columns = width.saturating_sub(LABEL_COLUMNS + progress_columns);
    let axis = TimeAxis { time_ms: millis(window.start)..millis(window.end), columns };

    let rows = usize::from(inner.height.saturating_sub(1));
    let nodes = shown_nodes(scene, rows);
    let mut marks = BTreeSet::new();
    let mut lines = vec![time_line(&axis, &scene.snapshot, theme)];
    for node in &nodes {
        let is_down = scene.nodes.get(node).is_some_and(NodeFacts::is_down);
        let row = axis.cells(&extents_of(*node, is_down, scene));
        marks.extend(row.iter().flatten());

        let (label, style) = if is_down {
            (format!(" {node} down"), theme.bad())
        } else {
            (format!(" {node}"), theme.strong())
        };
        let mut line = Line::from(Span::styled(pad(&label, LABEL_COLUMNS), style));
        line.extend(cell_spans(&row, theme));
        if progress_columns > 1 {
            line.push_span(progress_of(*node, &scene.snapshot));
        }
        lines.push(line);
    }

    let hidden = scene.snapshot.nodes.len() - nodes.len();
    let mut frame = theme.with_cut_note(frame, hidden);
    let legend_columns = width.saturating_sub(if hidden > 0 { 12 } else { 2 });
    if let Some(mut line) = legend(marks, legend_columns, theme).into_iter().next() {
        line.spans.insert(0, Span::raw(" "));
        line.push_span(" ");
        frame = frame.title_bottom(line);
    }
    Paragraph::new(lines).block(frame).render(area, cells);
}

fn fetch_counts(snapshot: &PlaybackSnapshot) -> String {
    let PlaybackSnapshot { in_flight, concurrency, failovers, hedges, .. } = snapshot;
    format!("{in_flight}/{concurrency} · failovers {failovers} hedges {hedges}")
}

/// Chooses at most `count` nodes, in the order of their ids. Those that the player uses now come first.
fn shown_nodes(scene: &Scene, count: usize) -> Vec<NodeId> {
    let has = |node: NodeId, role| {
        scene.map.chunks.iter().any(|chunk| (chunk.node, chunk.role) == (node, role))
    };

    let mut nodes: Vec<_> = scene.snapshot.nodes.iter().map(|node| node.id).collect();
    nodes.sort_by_cached_key(|node| {
        (!has(*node, ChunkRole::Buffered), !has(*node, ChunkRole::Data), *node)
    });
    nodes.truncate(count);
    nodes.sort_unstable();
    nodes
}

fn extents_of(node: NodeId, is_down: bool, scene: &Scene) -> Vec<Extent> {
    let mut extents = Vec::new();
    for chunk in scene.map.chunks.iter().filter(|chunk| chunk.node == node) {
        let mark = match chunk.role {
            ChunkRole::Data | ChunkRole::Parity if is_down => Mark::Down,
            ChunkRole::Data => Mark::Data,
            ChunkRole::Parity => Mark::Parity,
            ChunkRole::Refused => Mark::Damaged,
            ChunkRole::Buffered => Mark::Buffered,
            ChunkRole::Fetching => Mark::Fetching,
        };
        extents.push(Extent {
            time_ms: millis(chunk.time.start)..millis(chunk.time.end),
            mark,
            bytes: 1,
        });
    }
    extents
}

/// Draws the start of the window, and above the cells the playhead and what is buffered.
fn time_line(axis: &TimeAxis, snapshot: &PlaybackSnapshot, theme: Theme) -> Line<'static> {
    let playhead = axis.column_of(millis(snapshot.position));
    let buffered_until = snapshot.position + snapshot.ahead;
    let buffered = if snapshot.ahead > Duration::ZERO {
        axis.column_of(millis(buffered_until)) - playhead
    } else {
        0
    };

    let end = format!(" {}", format_length(axis.time_ms.end));
    let rest = axis.columns.saturating_sub(playhead + 1 + buffered);
    let tail = match rest.checked_sub(end.len()) {
        Some(before_end) => "─".repeat(before_end) + &end,
        None => "─".repeat(rest),
    };

    let start =
        format!("{:>width$} ", format_length(axis.time_ms.start), width = LABEL_COLUMNS - 1);
    Line::from(vec![
        Span::styled(start + &"─".repeat(playhead), theme.dim()),
        Span::styled("▼", theme.strong()),
        Span::styled("━".repeat(buffered), theme.good()),
        Span::styled(tail, theme.dim()),
    ])
}

/// Says how many fetches a node has, and how far they are together.
fn progress_of(node: NodeId, snapshot: &PlaybackSnapshot) -> String {
    let fetches: Vec<_> =
        snapshot.downloads.iter().filter(|fetch| fetch.node == node && !fetch.done).collect();
    let received: u64 = fetches.iter().map(|fetch| fetch.received_bytes).sum();
    let total: u64 = fetches.iter().map(|fetch| fetch.total_bytes).sum();

    match (received * 100).checked_div(total) {
        Some(percent) => format!(" ↓{} {percent:>3} %", fetches.len()),
        None => String::new(),
    }
}
