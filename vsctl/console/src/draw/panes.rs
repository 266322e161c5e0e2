//! The boxes: tables, graphs and details.

use ratatui::{
    buffer::Buffer,
    layout::{Constraint, Layout, Rect},
    style::{Color, Modifier, Style},
    text::{Line, Span},
    widgets::Widget,
};
use unicode_width::UnicodeWidthStr;
use vs_core::text::sanitize;
use vs_screen::{
    graph::{gauge, graph, sparkline},
    text::{UNKNOWN, pad, truncate, truncate_start},
    theme::Theme,
};

use crate::{
    cluster::rates::Metric,
    console::Console,
    details::Sheet,
    layout::{tab_titles, text_area},
    pane::Pane,
    tables::table::{Alignment, COLUMN_GAP, Cell, Row, Table},
};

/// Draws a pane with its table. With `has_tabs`, its title lists all panes that share the box.
pub(super) fn draw_pane(
    screen: &mut Buffer,
    area: Rect,
    pane: Pane,
    has_tabs: bool,
    console: &Console,
) {
    let theme = console.settings.theme;
    let table = console.table(pane);
    let cursor = console.view.cursor(pane);
    let has_focus = console.view.focus == pane;
    let text = text_area(area);
    let row_lines = usize::from(text.height).saturating_sub(table.heading_lines());

    let mut frame = if has_tabs {
        theme.frame("", "")
    } else {
        theme.frame(&pane.title(), table.summary.clone())
    };
    if has_focus {
        frame = frame.border_style(theme.accent());
    }
    if !cursor.filter.is_empty() {
        frame = frame
            .title_bottom(Line::styled(format!(" /{} ", sanitize(&cursor.filter)), theme.warn()));
    }
    let hidden = table.rows.len().saturating_sub(row_lines);
    if hidden > 0 {
        let style = if matches!(pane, Pane::Problems) { theme.warn() } else { theme.dim() };
        frame = frame.title_bottom(Line::styled(format!(" {hidden} more "), style).right_aligned());
    }
    frame.render(area, screen);
    if has_tabs {
        draw_tabs(screen, area, pane, theme);
    }

    let mut lines = text.rows();
    if table.rows.is_empty() {
        let placeholder = truncate(&table.placeholder, text.width.into());
        return Line::styled(placeholder, theme.dim()).render(text, screen);
    }

    let columns = table.fit(text.width.into());
    if table.heading_lines() > 0
        && let Some(line) = lines.next()
    {
        heading_line(table, &columns, theme).render(line, screen);
    }

    let scales = graph_scales(table, &columns, console);
    for (row, line) in table.rows.iter().skip(cursor.scroll).zip(lines) {
        let is_selected = has_focus && console.selected(pane) == Some(&row.item);
        let mut cells = row_line(row, table, &columns, &scales, console);
        if is_selected {
            Span::styled("▸", theme.accent())
                .render(Rect { x: line.x.saturating_sub(1), width: 1, ..line }, screen);
            if let Some(first) = cells.spans.first_mut() {
                first.style = first.style.add_modifier(Modifier::REVERSED);
            }
        }
        cells.render(line, screen);
    }
}

fn draw_tabs(screen: &mut Buffer, area: Rect, shown: Pane, theme: Theme) {
    for (pane, title, at) in tab_titles(area, shown) {
        let style = if pane == shown {
            theme.accent().add_modifier(Modifier::REVERSED)
        } else {
            theme.dim()
        };
        let with_spaces = Rect { x: at.x.saturating_sub(1), width: at.width + 2, ..at };
        let line = Line::from(vec![Span::raw(" "), Span::styled(title, style), Span::raw(" ")]);
        line.render(with_spaces.intersection(area), screen);
    }
}

fn aligned(text: &str, width: usize, alignment: Alignment) -> String {
    match alignment {
        Alignment::Left => pad(text, width),
        Alignment::Right => " ".repeat(width.saturating_sub(text.width())) + text,
        Alignment::Path => pad(&truncate_start(text, width), width),
    }
}

fn heading_line(table: &Table, columns: &[(usize, usize)], theme: Theme) -> Line<'static> {
    let mut headings = Vec::new();
    for (at, width) in columns {
        let column = table.columns[*at];
        headings.push(aligned(column.heading, *width, column.alignment));
    }
    Line::styled(headings.join(&" ".repeat(COLUMN_GAP)), theme.dim())
}

/// Returns the value of a full bar for each column that has graphs, and 0 for the others.
fn graph_scales(table: &Table, columns: &[(usize, usize)], console: &Console) -> Vec<u64> {
    let scale = |(at, width): &(usize, usize)| match table.rows[0].cells[*at] {
        Cell::Graph(_, metric) => console.data.rates.node_scale(metric, *width),
        _ => 0,
    };
    columns.iter().map(scale).collect()
}

fn row_line(
    row: &Row,
    table: &Table,
    columns: &[(usize, usize)],
    scales: &[u64],
    console: &Console,
) -> Line<'static> {
    let theme = console.settings.theme;
    let mut line = Line::default();

    for (&(at, width), scale) in columns.iter().zip(scales) {
        match &row.cells[at] {
            Cell::Text(text) => {
                let fitted = aligned(&text.content, width, table.columns[at].alignment);
                line.push_span(Span::styled(fitted, text.style));
            }
            Cell::Gauge { done, total, style } => {
                let (filled, empty) = gauge(width, *done, *total);
                line.extend([Span::styled(filled, *style), Span::styled(empty, theme.dim())]);
            }
            Cell::Graph(node, metric) => {
                let values = console.data.rates.of_node(*node, *metric, width);
                line.push_span(Span::styled(
                    sparkline(&values, *scale),
                    metric_style(*metric, theme),
                ));
            }
        }
        line.push_span(" ".repeat(COLUMN_GAP));
    }
    line
}

fn metric_style(metric: Metric, theme: Theme) -> Style {
    match metric {
        Metric::Network => theme.accent(),
        Metric::Disk => theme.good(),
        Metric::Requests => theme.parity(),
    }
}

/// Draws a box for each metric of the whole cluster, with its present value and the value of a full bar.
pub(super) fn draw_graphs(screen: &mut Buffer, area: Rect, console: &Console) {
    let theme = console.settings.theme;
    let boxes: [Rect; 3] = Layout::horizontal([Constraint::Fill(1); 3]).areas(area);

    for (metric, area) in Metric::ALL.into_iter().zip(boxes) {
        let text = text_area(area);
        let values = console.data.rates.of_cluster(metric, text.width.into());
        let scale = values.iter().flatten().copied().fold(metric.scale_min(), u64::max);
        let present = values
            .last()
            .copied()
            .flatten()
            .map_or(UNKNOWN.to_owned(), |value| metric.format(value));

        let number = if metric == Metric::Network {
            format!("{} ", Pane::Activity.index() + 1)
        } else {
            String::new()
        };
        let frame = theme.frame(
            &format!("{number}{}", metric.name()),
            Span::styled(present, theme.strong().fg(Color::Reset)),
        );
        frame
            .title_bottom(Line::styled(format!(" scale {} ", metric.format(scale)), theme.dim()))
            .render(area, screen);

        for (bars, line) in graph(&values, scale, text.height.into()).into_iter().zip(text.rows()) {
            Line::styled(bars, metric_style(metric, theme)).render(line, screen);
        }
    }
}

/// Draws details or a log, without their first `scroll` lines.
pub(super) fn draw_sheet(
    screen: &mut Buffer,
    area: Rect,
    sheet: Sheet<'_>,
    scroll: usize,
    theme: Theme,
) {
    let text = text_area(area);
    let below = sheet.lines.len().saturating_sub(scroll + usize::from(text.height));
    let title = truncate(&sheet.title, usize::from(text.width));
    theme.with_cut_note(theme.frame(&title, ""), below).render(area, screen);

    for (content, line) in sheet.lines.into_iter().skip(scroll).zip(text.rows()) {
        content.render(line, screen);
    }
}
