//! Draws a scene: header, panes and footer.

use ratatui::{
    buffer::Buffer,
    layout::Rect,
    text::{Line, Span},
    widgets::{Paragraph, Widget},
};
use unicode_width::UnicodeWidthStr;
use vs_core::unit::format_hms;
use vs_screen::{text::truncate, theme::Theme};
use vsplay_core::{picture::Palette, snapshot::PlaybackState};

use super::{
    arrange::{is_tiny, layout_panes},
    chunk_map::draw_map,
    consensus::{draw_consensus, leader_summary},
    nodes::draw_nodes,
    panes,
    scene::Scene,
};
use crate::playback::monitor::NodeFacts;

/// Keys shown in the footer.
const KEYS: &str = " space pause  ←→ seek  9 0 volume  s subtitles  tab panes  ? help  q quit";
const PAUSED_KEYS: &str = " space play  , . frame  S still  ←→ seek  tab panes  ? help  q quit";
/// The title is never shortened below this.
const TITLE_COLUMNS_MIN: usize = 8;
/// The context is shown only if this much of the title fits too.
const TITLE_COLUMNS: usize = 30;

/// Draws everything except the picture into `cells`.
pub(crate) fn draw(cells: &mut Buffer, scene: &Scene) {
    let theme = Theme::new(scene.palette != Palette::None);
    let screen = cells.area;
    let areas = layout_panes(screen, scene.view, scene.snapshot.nodes.len());
    if let Some(area) = areas.summary {
        summary(scene, theme, area.width.into()).render(area, cells);
    }
    if is_tiny(screen) {
        let mut line = one_line(scene, theme);
        if areas.summary.is_none() {
            let room = usize::from(screen.width).saturating_sub(line.width());
            line.extend(summary(scene, theme, room));
        }
        line.render(areas.header, cells);
        return;
    }

    Paragraph::new(header(scene, theme, screen.width)).render(areas.header, cells);

    type DrawPane = fn(&mut Buffer, Rect, &Scene, Theme);
    let panes: [(Option<Rect>, DrawPane); 7] = [
        (areas.video, panes::draw_video),
        (areas.buffer, panes::draw_buffer),
        (areas.throughput, panes::draw_throughput),
        (areas.nodes, draw_nodes),
        (areas.map, draw_map),
        (areas.consensus, draw_consensus),
        (areas.log, panes::draw_log),
    ];
    for (area, draw_pane) in panes {
        if let Some(area) = area {
            draw_pane(cells, area, scene, theme);
        }
    }
    if let Some(area) = areas.chat {
        scene.chat.draw(cells, area, theme);
    }

    footer(cells, areas.footer, scene, theme);
    if scene.view.help {
        panes::draw_help(cells, screen, theme);
    }
}

fn state(scene: &Scene, theme: Theme) -> Span<'static> {
    let state = scene.snapshot.state;
    let stream = scene.chat.stream.as_ref();
    let text = state.as_str().to_uppercase();
    match state {
        _ if stream.is_some_and(|stream| stream.on_break) => Span::styled("BREAK", theme.warn()),
        _ if stream.is_some_and(|stream| stream.reconnecting) => {
            Span::styled("RECONNECTING", theme.warn())
        }
        PlaybackState::Playing if stream.is_some() => Span::styled("LIVE", theme.good()),
        PlaybackState::Playing => {
            Span::styled(format!("{text} {:.2}x", scene.snapshot.speed), theme.good())
        }
        PlaybackState::Paused | PlaybackState::Starting => Span::styled(text, theme.warn()),
        PlaybackState::Rebuffering => Span::styled(text, theme.bad()),
        PlaybackState::Ended => Span::styled(text, theme.dim()),
    }
}

/// The position. While the video is paused, it is exact enough to name a frame.
fn clock(scene: &Scene) -> String {
    let position = scene.snapshot.position;
    match scene.snapshot.state {
        PlaybackState::Paused => {
            format!("{}.{:03}", format_hms(position), position.subsec_millis())
        }
        _ => format_hms(position),
    }
}

/// On a narrow screen the context is left out, then the title is shortened.
fn header(scene: &Scene, theme: Theme, columns: u16) -> Line<'static> {
    let snapshot = &scene.snapshot;
    let gap = if columns < 100 { "  " } else { "   " };
    let context = format!("{gap}{}", scene.context);
    let mut rest = Line::from(vec![
        Span::styled(format!(" ({}){gap}", scene.id), theme.dim()),
        state(scene, theme),
        Span::raw(format!("{gap}{} / {}", clock(scene), format_hms(snapshot.end))),
    ]);

    // The number of an episode may be at the end of its title, and matters more than the quality.
    const BRAND: &str = " vsplay  ";
    let quality = format!("{gap}{}", scene.quality);
    let with_quality = BRAND.len() + scene.title.width() + rest.width() + quality.width();
    if !scene.view.is_picture_alone || with_quality <= columns.into() {
        rest.push_span(quality);
    }

    let whole =
        BRAND.len() + rest.width() + scene.title.width().min(TITLE_COLUMNS) + context.width();
    if whole <= columns.into() {
        rest.push_span(Span::styled(context, theme.dim()));
    }

    let room =
        usize::from(columns).saturating_sub(BRAND.len() + rest.width()).max(TITLE_COLUMNS_MIN);
    let title = Span::styled(truncate(&scene.title, room), theme.strong());
    let mut line = Line::from(vec![Span::styled(BRAND, theme.accent()), title]);
    line.extend(rest.spans);
    line
}

/// The state of the playback on a single line.
fn one_line(scene: &Scene, theme: Theme) -> Line<'static> {
    let snapshot = &scene.snapshot;
    Line::from(vec![
        state(scene, theme),
        Span::raw(format!(" {}/{}", clock(scene), format_hms(snapshot.end))),
    ])
}

/// Sums the panes up: the buffer, the fetches, the best node and the leader.
fn summary(scene: &Scene, theme: Theme, columns: usize) -> Line<'static> {
    let snapshot = &scene.snapshot;
    let usable = snapshot.nodes.iter().filter(|node| {
        !node.excluded && !scene.nodes.get(&node.id).is_some_and(NodeFacts::is_down)
    });
    let best = usable
        .max_by(|a, b| a.score.total_cmp(&b.score))
        .map_or("–".to_owned(), |node| node.id.to_string());
    let fetches = format!("{}/{}", snapshot.in_flight, snapshot.concurrency);

    let buffer = Span::styled(
        format!(" buffer {:.1} s", snapshot.ahead.as_secs_f64()),
        panes::buffer_style(snapshot, theme),
    );
    let leader = leader_summary(&scene.consensus, theme);
    let room = columns.saturating_sub(buffer.width() + leader.width());
    let middle =
        [format!(" · fetching {fetches} · best {best} · "), format!(" ↓{fetches} best {best} ")]
            .into_iter()
            .find(|text| text.width() <= room);
    Line::from(vec![buffer, Span::raw(middle.unwrap_or(" ".to_owned())), leader])
}

fn footer(cells: &mut Buffer, area: Rect, scene: &Scene, theme: Theme) {
    let left = match &scene.message {
        Some(message) => Line::styled(format!(" {message}"), theme.warn()),
        None if scene.snapshot.state == PlaybackState::Paused => {
            Line::styled(PAUSED_KEYS, theme.dim())
        }
        None => Line::styled(KEYS, theme.dim()),
    };

    Paragraph::new(left).render(area, cells);
}
