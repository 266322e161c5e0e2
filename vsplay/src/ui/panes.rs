//! The panes of the playback: buffer, throughput, video, log and help.

use ratatui::{
    buffer::Buffer,
    layout::{Constraint, Flex, Layout, Rect},
    style::Style,
    text::{Line, Span, Text},
    widgets::{Clear, Paragraph, RenderDirection, Sparkline, Widget, Wrap},
};
use vs_core::unit::{format_length, human_bytes, millis};
use vs_screen::{graph::bar, text::wrap, theme::Theme};
use vsplay_core::snapshot::{PlaybackSnapshot, PlaybackState};

use super::{
    arrange::split_video,
    keys::HELP,
    picture::mode_name,
    scene::{Pane, Scene, VideoContent},
};
use crate::audio::volume::Volume;

/// Draws how full the buffer is, and the byte counts.
pub(crate) fn draw_buffer(cells: &mut Buffer, area: Rect, scene: &Scene, theme: Theme) {
    let snapshot = &scene.snapshot;
    let part = snapshot.ahead.as_secs_f64() / snapshot.target_buffer.as_secs_f64().max(1e-3);
    let block = theme.frame(&Pane::Buffer.title("Buffer"), health(snapshot, part, theme));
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

const HELP_COLUMNS: u16 = 62;
const LOG_TIME_COLUMNS: usize = 8;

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
    let block = theme.frame(&Pane::Log.title("Log"), "");
    let rows = usize::from(block.inner(area).height);
    let columns = usize::from(block.inner(area).width).saturating_sub(LOG_TIME_COLUMNS).max(1);

    let mut lines = Vec::new();
    for (at, text) in &scene.log[scene.log.len().saturating_sub(rows)..] {
        let mut time = format_length(millis(*at));
        for part in wrap(text, columns) {
            let label =
                format!("{:>width$} ", std::mem::take(&mut time), width = LOG_TIME_COLUMNS - 1);
            lines.push(Line::from(vec![Span::styled(label, theme.dim()), Span::raw(part)]));
        }
    }
    lines.drain(..lines.len().saturating_sub(rows));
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

    // While the picture is alone, the number keys seek.
    let title =
        if scene.view.has_panes() { Pane::Video.title("Video") } else { "Video".to_owned() };
    let PlaybackSnapshot { position, end, .. } = scene.snapshot;
    let seek_bar =
        scene.chapters.timeline(position, end, area.width.saturating_sub(2).into(), theme);
    let frame =
        theme.frame(&title, Line::styled(remarks.join(" · "), theme.dim())).title_bottom(seek_bar);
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
