//! The panes of the playback: buffer, downloads, throughput, video, log and help.

use std::time::Duration;

use ratatui::{
    buffer::Buffer,
    layout::{Constraint, Flex, Layout, Rect},
    style::Style,
    text::{Line, Span, Text},
    widgets::{Clear, Paragraph, RenderDirection, Sparkline, Widget, Wrap},
};
use vs_core::{
    id::NodeId,
    unit::{format_hms, human_bytes},
};
use vsplay_core::snapshot::{Download, MapCell, PlaybackSnapshot, PlaybackState};

use super::{
    arrange::split_video,
    keys::HELP,
    picture::mode_name,
    scene::{Scene, VideoContent},
    theme::{Theme, bar, truncate},
};
use crate::audio::volume::Volume;

/// Draws how full the buffer is, the chunks around the position, and the byte counts.
pub(crate) fn draw_buffer(cells: &mut Buffer, area: Rect, scene: &Scene, theme: Theme) {
    let snapshot = &scene.snapshot;
    let part = snapshot.ahead.as_secs_f64() / snapshot.target_buffer.as_secs_f64().max(1e-3);
    let block = theme.frame("Buffer", health(snapshot, part, theme));
    let inner = block.inner(area);
    let width = usize::from(inner.width);

    let target = format!("▏{} s ", snapshot.target_buffer.as_secs_f64());
    let ahead = format!(" {:4.1} s ▕", snapshot.ahead.as_secs_f64());
    let room = width.saturating_sub(ahead.chars().count() + target.chars().count());
    let mut lines = vec![Line::from(vec![
        Span::raw(ahead),
        Span::styled(bar(room, part.min(1.0)), buffer_style(snapshot, theme)),
        Span::raw(target),
    ])];

    lines.extend(chunk_map(scene, width, theme));
    lines.push(chunk_legend(scene, theme));

    let held = human_bytes(snapshot.held_bytes);
    let memory = human_bytes(snapshot.memory_bytes_max);
    lines.push(Line::from(match scene.spilled_bytes {
        0 => format!(" held {held} of {memory}"),
        spilled => format!(" held {held}, on disk {}", human_bytes(spilled)),
    }));
    lines.push(Line::from(format!(
        " stalls {} ({} ms) · low water {} s",
        snapshot.rebuffer_count,
        snapshot.rebuffer.as_millis(),
        snapshot.low_water.as_secs_f64()
    )));
    let fetched = human_bytes(snapshot.bytes_fetched);
    let wasted = human_bytes(snapshot.bytes_wasted);
    lines.push(Line::from(format!(" fetched {fetched}, wasted {wasted}")));

    Paragraph::new(lines).block(block).render(area, cells);
}

/// Whether the rest of the video is buffered.
fn is_complete(snapshot: &PlaybackSnapshot) -> bool {
    snapshot.position + snapshot.ahead >= snapshot.end && !snapshot.end.is_zero()
}

fn health(snapshot: &PlaybackSnapshot, part: f64, theme: Theme) -> Line<'static> {
    let word = if is_complete(snapshot) {
        "COMPLETE"
    } else if snapshot.state == PlaybackState::Rebuffering {
        "EMPTY"
    } else if snapshot.state == PlaybackState::Starting {
        "FILLING"
    } else if snapshot.ahead < snapshot.low_water {
        "LOW"
    } else {
        "HEALTHY"
    };

    let text = if is_complete(snapshot) {
        word.to_owned()
    } else {
        format!("{word} {:.0}%", part.min(1.0) * 100.0)
    };
    Line::styled(text, buffer_style(snapshot, theme))
}

pub(super) fn buffer_style(snapshot: &PlaybackSnapshot, theme: Theme) -> Style {
    if snapshot.state == PlaybackState::Rebuffering {
        theme.bad()
    } else if snapshot.ahead < snapshot.low_water && !is_complete(snapshot) {
        theme.warn()
    } else {
        theme.good()
    }
}

/// The chunks around the position, in two rows.
fn chunk_map<'a>(scene: &Scene, width: usize, theme: Theme) -> Vec<Line<'a>> {
    const LABEL: &str = " chunks ";
    let cells = &scene.snapshot.map;
    let now = cells.iter().position(|cell| *cell != MapCell::Played);
    let spans: Vec<Span<'a>> = cells
        .iter()
        .enumerate()
        .map(|(at, cell)| map_symbol(scene, *cell, Some(at) == now, theme))
        .collect();

    let room = width.saturating_sub(LABEL.len() + 1).max(1);
    let mut rows = spans.chunks(room).take(2).map(<[Span]>::to_vec);
    let row = |label: &'static str, row: Option<Vec<Span<'a>>>| {
        let mut line = Line::from(label);
        line.extend(row.unwrap_or_default());
        line
    };
    vec![row(LABEL, rows.next()), row("        ", rows.next())]
}

/// The character for one chunk. `is_current` marks the first chunk that is not played yet.
fn map_symbol<'a>(scene: &Scene, cell: MapCell, is_current: bool, theme: Theme) -> Span<'a> {
    match cell {
        MapCell::Played => Span::styled("■", theme.dim()),
        MapCell::Buffered(_) if is_current => Span::styled("▶", theme.strong()),
        MapCell::Buffered(node) => {
            let at = node_position(scene, node);
            Span::styled(digit(at), theme.node(at))
        }
        MapCell::Fetching(node) => Span::styled("↓", theme.node(node_position(scene, node))),
        MapCell::Pending => Span::styled("!", theme.bad()),
        MapCell::Ahead => Span::styled("·", theme.dim()),
    }
}

fn chunk_legend<'a>(scene: &Scene, theme: Theme) -> Line<'a> {
    let mut nodes: Vec<_> = scene.snapshot.nodes.iter().map(|node| node.id).collect();
    nodes.sort_unstable();
    let mut line = Line::from("        ");
    for (at, id) in nodes.iter().enumerate().take(4) {
        line.push_span(Span::styled(format!("{}={id} ", digit(at)), theme.node(at)));
    }
    line.push_span(Span::styled("↓ fetching", theme.dim()));
    line
}

/// Position of a node in the order of ids. It decides the node's digit and colour.
pub(super) fn node_position(scene: &Scene, node: NodeId) -> usize {
    scene.snapshot.nodes.iter().filter(|other| other.id < node).count()
}

/// One character for the node at this position: 1 to 9, then letters.
fn digit(at: usize) -> String {
    u32::try_from(at + 1).ok().and_then(|n| char::from_digit(n % 36, 36)).unwrap_or('?').to_string()
}

/// Draws a progress bar for each fetch that fits.
pub(crate) fn draw_downloads(cells: &mut Buffer, area: Rect, scene: &Scene, theme: Theme) {
    let snapshot = &scene.snapshot;
    let summary = download_counts(snapshot);
    let block = theme.frame("Downloads", Line::styled(summary, theme.dim()));
    let inner = block.inner(area);
    let rows = snapshot
        .downloads
        .iter()
        .take(inner.height.into())
        .map(|fetch| download_row(fetch, inner.width, theme));
    Paragraph::new(rows.collect::<Vec<_>>()).block(block).render(area, cells);
}

pub(super) fn download_counts(snapshot: &PlaybackSnapshot) -> String {
    format!(
        "{}/{} · failovers {} hedges {}",
        snapshot.in_flight, snapshot.concurrency, snapshot.failovers, snapshot.hedges
    )
}

const BAR_COLUMNS_MAX: usize = 24;

fn download_row<'a>(fetch: &Download, width: u16, theme: Theme) -> Line<'a> {
    #[allow(clippy::cast_precision_loss, reason = "a chunk is small")]
    let part = fetch.received_bytes as f64 / fetch.total_bytes.max(1) as f64;
    let name =
        format!(" seg {:<3} {:<6} c{:<2} ", fetch.segment, truncate(&fetch.track, 6), fetch.chunk);
    let tail = format!(" {:>3.0}% {:>4} ms ", part * 100.0, fetch.elapsed.as_millis());
    let node = format!("{:<3} ", fetch.node.to_string());
    let room = usize::from(width)
        .saturating_sub(name.chars().count() + tail.len() + node.len())
        .min(BAR_COLUMNS_MAX);
    Line::from(vec![
        Span::raw(name),
        Span::styled(node, theme.strong()),
        Span::styled(bar(room, part), if fetch.done { theme.dim() } else { theme.accent() }),
        Span::raw(tail),
    ])
}

const HELP_COLUMNS: u16 = 62;

/// Draws the list of keys over the middle of the screen.
pub(crate) fn draw_help(cells: &mut Buffer, screen: Rect, theme: Theme) {
    let rows = u16::try_from(HELP.len()).unwrap_or(u16::MAX).saturating_add(2);
    let area = screen.centered(Constraint::Length(HELP_COLUMNS), Constraint::Length(rows));
    let line = |(key, what): &(&'static str, &'static str)| {
        Line::from(vec![Span::styled(format!(" {key:<11}"), theme.strong()), Span::raw(*what)])
    };
    let lines: Vec<_> = HELP.iter().map(line).collect();
    Clear.render(area, cells);
    Paragraph::new(lines).block(theme.frame("Keys", "")).render(area, cells);
}

/// Draws the latest lines of the log.
pub(crate) fn draw_log(cells: &mut Buffer, area: Rect, scene: &Scene, theme: Theme) {
    let block = theme.frame("Log", "");
    let rows = usize::from(block.inner(area).height);
    let skipped = scene.log.len().saturating_sub(rows);
    let columns = usize::from(block.inner(area).width).saturating_sub(" 00:00:00  ".len());
    let line = |(at, text): &(Duration, String)| {
        Line::from(vec![
            Span::styled(format!(" {}  ", format_hms(*at)), theme.dim()),
            Span::raw(truncate(text, columns)),
        ])
    };
    let lines: Vec<_> = scene.log.iter().skip(skipped).map(line).collect();
    Paragraph::new(lines).block(block).render(area, cells);
}

/// Draws the bytes fetched in each second, with the latest on the right.
pub(crate) fn draw_throughput(cells: &mut Buffer, area: Rect, scene: &Scene, theme: Theme) {
    let now = format!("{:.1} Mbit/s", scene.snapshot.throughput_mbps);
    let block = theme.frame("Throughput", Line::styled(now, theme.good()));
    let latest_first: Vec<u64> = scene.history.iter().rev().copied().collect();
    let line = Sparkline::default()
        .block(block)
        .data(latest_first)
        .direction(RenderDirection::RightToLeft)
        .style(theme.accent());
    line.render(area, cells);
}

/// Draws the frame of the video pane, its text and the subtitles. The painter draws the picture.
pub(crate) fn draw_video(cells: &mut Buffer, area: Rect, scene: &Scene, theme: Theme) {
    let mut remarks =
        Vec::from_iter(scene.picture().map(|picture| mode_name(picture.mode).to_string()));
    if scene.volume != Volume::default() {
        remarks.push(scene.volume.to_string());
    }

    let PlaybackSnapshot { position, end, .. } = scene.snapshot;
    let seek_bar =
        scene.chapters.timeline(position, end, area.width.saturating_sub(2).into(), theme);
    let frame =
        theme.frame("Video", Line::styled(remarks.join(" · "), theme.dim())).title_bottom(seek_bar);
    frame.render(area, cells);

    let (room, below) = split_video(area, scene.subtitles.is_some());
    let centered = |text: String, style| {
        Paragraph::new(Text::styled(text, style)).centered().wrap(Wrap { trim: true })
    };
    if let VideoContent::Text(text) = &scene.video {
        let [middle] = Layout::vertical([Constraint::Length(3)]).flex(Flex::Center).areas(room);
        centered(text.clone(), theme.dim()).render(middle, cells);
    }
    if let Some(lines) = &scene.subtitles {
        let fits = lines.len() <= below.height.into()
            && lines.iter().all(|line| Span::raw(line).width() <= below.width.into());
        centered(lines.join(if fits { "\n" } else { " " }), theme.strong()).render(below, cells);
    }
}
