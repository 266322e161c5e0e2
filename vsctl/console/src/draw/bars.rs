//! The first lines, with the health of the cluster and its backups, and the last, with the keys.

use ratatui::{
    buffer::Buffer,
    layout::Rect,
    text::{Line, Span},
    widgets::Widget,
};
use vs_core::{
    id::NodeId,
    text::{counted, sanitize},
    unit::human_bytes,
};
use vs_screen::{text::truncate, theme::Theme};

use crate::{actions::Intent, cluster::data::ClusterData, console::Console, view::PageKind};

const GAP: &str = "  ";
const NAME_COLUMNS_MAX: usize = 16;

pub(super) fn draw_header(screen: &mut Buffer, area: Rect, console: &Console) {
    let data = &console.data;
    let theme = console.settings.theme;
    let short_id = data.status.cluster_id.chars().take(8).collect();
    let name = sanitize(&console.settings.context.clone().unwrap_or(short_id));

    let mut line = Line::from(vec![
        Span::styled(" V-Stack ", theme.accent().patch(theme.strong())),
        Span::styled(truncate(&name, NAME_COLUMNS_MAX), theme.dim()),
        Span::raw(GAP),
        health(data, theme),
        Span::raw(GAP),
        Span::raw(leadership(data)),
    ]);

    let mut totals = Vec::new();
    if console.settings.permissions.is_read_only {
        totals.push("read-only".to_owned());
    }
    totals.push(counted(data.video_count(), "video"));
    totals.push(format!("{} stored", human_bytes(data.status.physical_bytes)));
    if data.status.open_sessions > 0 {
        totals.push(format!("{} in flight", counted(data.status.open_sessions, "upload")));
    }

    // The totals are added as far as they fit.
    let room = usize::from(area.width).saturating_sub(line.width() + 1);
    while !totals.is_empty() && totals.join(" · ").chars().count() + GAP.len() > room {
        totals.pop();
    }

    line.push_span(Span::styled(format!("{:>room$}", totals.join(" · ")), theme.dim()));
    line.render(area, screen);

    if let Some(below) = area.rows().nth(1) {
        let summaries = data.status.backups.iter().map(|backup| backup.summary(data.now_ms));
        let text = format!(" backup {}", Vec::from_iter(summaries).join(" · "));
        let has_all = data.status.backups.iter().any(|backup| backup.missing_videos == Some(0));
        let style = if has_all { theme.dim() } else { theme.warn() };
        Line::styled(truncate(&text, below.width.into()), style).render(below, screen);
    }
}

fn health(data: &ClusterData, theme: Theme) -> Span<'static> {
    let problems = data.problems();
    let (text, style) = if data.outage.is_some() {
        ("? unknown", theme.warn())
    } else if data.consensus.leader.is_none() {
        ("✗ no quorum", theme.bad())
    } else if problems.iter().any(|problem| problem.is_failure) {
        ("✗ degraded", theme.bad())
    } else if !problems.is_empty() {
        ("! warning", theme.warn())
    } else {
        ("● healthy", theme.good())
    };
    Span::styled(text, style.patch(theme.strong()))
}

fn leadership(data: &ClusterData) -> String {
    if data.outage.is_some() {
        return String::new();
    }

    let consensus = &data.consensus;
    match consensus.leader.map(NodeId) {
        None => format!("no leader: {}", consensus.quorum_summary()),
        Some(_) if data.status.nodes.len() == 1 => "1 node".to_owned(),
        Some(leader) if consensus.members.iter().any(|member| !member.voter) => {
            format!("leader {leader} · voters: {}", consensus.quorum_summary())
        }
        Some(leader) => format!("leader {leader} · {}", consensus.quorum_summary()),
    }
}

pub(super) fn draw_footer(screen: &mut Buffer, area: Rect, console: &Console) {
    let theme = console.settings.theme;
    let view = &console.view;

    let line = if view.is_typing_filter {
        let typed = Span::styled(format!(" /{}▏", sanitize(view.filter())), theme.strong());
        Line::from(vec![
            typed,
            Span::styled("  enter keeps the filter, esc clears it", theme.dim()),
        ])
    } else if let Some(notice) = &view.notice {
        let text = truncate(&format!(" {}", notice.text), area.width.into());
        Line::styled(text, if notice.is_failure { theme.bad() } else { theme.good() })
    } else {
        key_line(console, area.width.into())
    };
    line.render(area, screen);
}

/// Names the keys that work now, as far as they fit. The help and the way out always do.
fn key_line(console: &Console, columns: usize) -> Line<'static> {
    let view = &console.view;
    let page = view.pages.last().map(|page| &page.kind);

    let mut keys = Vec::new();
    if page.is_some() || view.is_enlarged || !view.filter().is_empty() {
        keys.push((
            "esc".to_owned(),
            if view.filter().is_empty() { "back" } else { "clear filter" },
        ));
    }
    if page.is_none() && console.selected(view.focus).is_some() {
        keys.push(("enter".to_owned(), if console.enter_plays() { "play" } else { "details" }));
    }
    let mut offers = console.offers();
    offers.retain(|offer| !(console.enter_plays() && matches!(offer.intent, Intent::Play(_))));
    keys.extend(offers.into_iter().map(|offer| (offer.key.to_string(), offer.label)));
    if !matches!(page, Some(PageKind::Details(_))) {
        keys.push(("/".to_owned(), "filter"));
    }
    if page.is_none() {
        keys.push(("←→".to_owned(), "pane"));
    }

    let always = [("?".to_owned(), "help"), ("q".to_owned(), "quit")];
    loop {
        let line = keys_as_line(keys.iter().chain(&always), console.settings.theme);
        if line.width() <= columns || keys.pop().is_none() {
            return line;
        }
    }
}

pub(super) fn keys_as_line<'a>(
    keys: impl Iterator<Item = &'a (String, &'static str)>,
    theme: Theme,
) -> Line<'static> {
    let mut line = Line::default();
    for (key, label) in keys {
        line.push_span(Span::styled(format!(" {key}"), theme.accent().patch(theme.strong())));
        line.push_span(Span::styled(format!(" {label} "), theme.dim()));
    }
    line
}
