//! The contents of each pane.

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
    state::NodeState,
    text::sanitize,
    unit::{format_hms, human_bytes, human_duration},
};
use vs_wire::{MemberStatus, v1::Member};
use vsplay_core::snapshot::{Download, MapCell, NodeView, PlaybackSnapshot, PlaybackState};

use super::{
    arrange::split_video,
    keys::HELP,
    picture::mode_name,
    scene::{Pane, Scene, VideoContent},
    theme::{Theme, bar, truncate},
};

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

fn buffer_style(snapshot: &PlaybackSnapshot, theme: Theme) -> Style {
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
fn node_position(scene: &Scene, node: NodeId) -> usize {
    scene.snapshot.nodes.iter().filter(|other| other.id < node).count()
}

/// One character for the node at this position: 1 to 9, then letters.
fn digit(at: usize) -> String {
    u32::try_from(at + 1).ok().and_then(|n| char::from_digit(n % 36, 36)).unwrap_or('?').to_string()
}

/// The age of a heartbeat is shown in seconds from this value on.
const HEARTBEAT_SECONDS_FROM_MS: u64 = 10_000;

/// Draws the Raft members and the last election.
pub(crate) fn draw_consensus(cells: &mut Buffer, area: Rect, scene: &Scene, theme: Theme) {
    let consensus = &scene.consensus;
    let Some(state) = &consensus.state else {
        let text = " waiting for the cluster status; playback does not need it";
        let block = theme.frame("Consensus", "");
        Paragraph::new(text)
            .style(theme.dim())
            .wrap(Wrap { trim: false })
            .block(block)
            .render(area, cells);
        return;
    };

    let summary = match consensus.age.filter(|_| !consensus.is_fresh()) {
        Some(age) => Line::styled(format!("as of {} ago", human_duration(age)), theme.warn()),
        None if state.leader.is_none() => Line::styled(
            format!("no leader, term {} quorum {}/{}", state.term, state.quorum, state.voters),
            theme.bad(),
        ),
        None => Line::styled(
            format!("term {} quorum {}/{}", state.term, state.quorum, state.voters),
            theme.dim(),
        ),
    };

    let mut rows: Vec<_> = state.members.iter().map(|member| member_row(member, theme)).collect();
    if let Some(ago_ms) = state.last_election_ms {
        let since = consensus.age.unwrap_or_default() + Duration::from_millis(ago_ms);
        let seen = match state.elections {
            0 | 1 => String::new(),
            elections => format!(", {elections} elections seen"),
        };
        rows.push(Line::styled(
            format!(" elected {} ago{seen}", human_duration(since)),
            theme.dim(),
        ));
    }

    Paragraph::new(rows).block(theme.frame("Consensus", summary)).render(area, cells);
}

fn member_row<'a>(member: &Member, theme: Theme) -> Line<'a> {
    let role = sanitize(&member.state).to_uppercase();
    let (role, style) = match member.status() {
        MemberStatus::Leader => (role, theme.good()),
        MemberStatus::Down => (format!("✗ {role}"), theme.bad()),
        MemberStatus::Candidate => (role, theme.warn()),
        _ => (role, theme.accent()),
    };

    let mut line = Line::from(vec![
        Span::styled(format!(" n{:<3}", member.id), theme.strong()),
        Span::styled(format!("{role:<10}"), style),
    ]);
    if member.status() == MemberStatus::Leader {
        line.push_span(format!("commit {:<7} lag {}", member.commit, member.lag));
    } else {
        let heartbeat = heartbeat(member.heartbeat_ms);
        line.push_span(format!(
            "match  {:<7} lag {:<3} hb {heartbeat}",
            member.r#match, member.lag
        ));
    }
    line
}

fn heartbeat(ms: Option<u64>) -> String {
    match ms {
        None => "never".to_owned(),
        Some(ms) if ms >= HEARTBEAT_SECONDS_FROM_MS => format!("{} s", ms / 1_000),
        Some(ms) => format!("{ms} ms"),
    }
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

fn download_counts(snapshot: &PlaybackSnapshot) -> String {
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
    let line = |(at, text): &(Duration, String)| {
        Line::from(vec![
            Span::styled(format!(" {}  ", format_hms(*at)), theme.dim()),
            Span::raw(text.clone()),
        ])
    };
    let lines: Vec<_> = scene.log.iter().skip(skipped).map(line).collect();
    Paragraph::new(lines).block(block).render(area, cells);
}

/// The pane of the nodes has the first of these titles that fits.
const NODES_TITLES: [&str; 2] = [
    "Nodes — score = (bandwidth × reliability) / (1 + latency × 0.1)",
    "Nodes — score, latency, bandwidth",
];

/// Draws one row for each node. With `with_downloads` the rows also show the progress of fetches.
pub(crate) fn draw_nodes(
    cells: &mut Buffer,
    area: Rect,
    scene: &Scene,
    theme: Theme,
    with_downloads: bool,
) {
    let is_alone = scene.view.zoom == Some(Pane::Nodes);
    let summary = if with_downloads {
        download_counts(&scene.snapshot)
    } else if is_alone {
        "↑↓ mark, x exclude".to_owned()
    } else {
        format!("ping {} s", scene.ping_interval.as_secs_f64())
    };
    let room = usize::from(area.width).saturating_sub(summary.len() + 8);
    let name =
        NODES_TITLES.into_iter().find(|title| title.chars().count() < room).unwrap_or("Nodes");
    let block = theme.frame(name, Line::styled(summary, theme.dim()));

    // In the full-screen pane the nodes are sorted by id, so that the mark stays on its node.
    let mut nodes: Vec<_> = scene.snapshot.nodes.iter().collect();
    let marked = is_alone.then_some(scene.marked_node);
    if is_alone {
        nodes.sort_by_key(|node| node.id);
    }

    // Scroll just far enough to show the marked row.
    let hidden =
        marked.map_or(0, |marked| (marked + 1).saturating_sub(block.inner(area).height.into()));
    let rows = nodes.into_iter().enumerate().skip(hidden).map(|(at, node)| {
        let mut row = node_row(scene, node, theme, with_downloads);
        row.spans.insert(0, Span::raw(if marked == Some(at) { "▶" } else { " " }));
        row
    });
    Paragraph::new(rows.collect::<Vec<_>>()).block(block).render(area, cells);
}

fn node_row<'a>(scene: &Scene, node: &NodeView, theme: Theme, with_downloads: bool) -> Line<'a> {
    let facts = scene.nodes.get(&node.id).cloned().unwrap_or_default();
    let state = if node.excluded { "excluded" } else { facts.state.as_str() };
    let style = match NodeState::from_name(&facts.state) {
        _ if node.excluded => theme.bad(),
        NodeState::Up => theme.good(),
        NodeState::Down => theme.bad(),
        _ => theme.warn(),
    };

    let mut line = Line::from(vec![
        Span::styled(format!("{:<4}", node.id.to_string()), theme.strong()),
        Span::styled(format!("{:<8}", truncate(&facts.zone, 7)), theme.dim()),
        Span::styled(format!("{state:<9}"), style),
        Span::raw(format!("{:>8.2} {:>6.1} ms  ", node.score, node.latency_ms)),
    ]);
    if with_downloads {
        line.push_span(format!("{:>8.1} Mbit/s  ", node.bandwidth_mbps));
        line.push_span(download_progress(scene, node));
    } else {
        line.push_span(format!("{:>8.1} Mbit/s  {:.3}  ", node.bandwidth_mbps, node.reliability));
        line.push_span(node_load(scene, node, theme));
        line.push_span(format!("{:>4} chunks {:>4.0}%", node.chunks, node.share * 100.0));
    }
    line
}

/// Fetches in flight, or for a node with corrupt copies, their number.
fn node_load<'a>(scene: &Scene, node: &NodeView, theme: Theme) -> Span<'a> {
    match node.bad_copies {
        0 => Span::raw(format!("{}/{} in flight  ", node.in_flight, scene.snapshot.concurrency)),
        bad => Span::styled(format!("{:<15}", format!("{bad} bad copies")), theme.bad()),
    }
}

/// Progress of the node's downloads, when these have no pane.
fn download_progress(scene: &Scene, node: &NodeView) -> String {
    let in_flight =
        scene.snapshot.downloads.iter().filter(|fetch| fetch.node == node.id && !fetch.done);
    let percent = |fetch: &Download| fetch.received_bytes * 100 / fetch.total_bytes.max(1);
    let texts: Vec<_> = in_flight.map(|fetch| format!("{}%", percent(fetch))).collect();
    if texts.is_empty() {
        format!("{:>5} chunks", node.chunks)
    } else {
        format!("↓ {}", texts.join(" "))
    }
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
    let how = scene.picture().map(|picture| mode_name(picture.mode)).unwrap_or_default();
    let mut frame = theme.frame("Video", Line::styled(how, theme.dim()));
    if !scene.chapters.is_empty() {
        let PlaybackSnapshot { position, end, .. } = scene.snapshot;
        let columns = area.width.saturating_sub(2).into();
        frame = frame.title_bottom(scene.chapters.timeline(position, end, columns, theme));
    }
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
