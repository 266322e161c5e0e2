//! Tables, aligned by the width of characters on a terminal.

use serde_json::Value;
use unicode_width::{UnicodeWidthChar, UnicodeWidthStr};
use vs_client::cli::OutputFormat;

use super::{
    human::display_value,
    schema::{Column, Schema},
    style::Style,
};

/// Widest cell of a table that is not wide, in terminal columns.
const CELL_COLUMNS_MAX: usize = 48;
const GAP: &str = "  ";

/// The table as text; only the header when there are no rows.
pub(crate) fn render(style: &Style, schema: &Schema, rows: &[Value], headers: bool) -> String {
    let columns = columns(style, schema);
    let mut lines: Vec<Vec<String>> = Vec::new();
    if headers {
        lines.push(columns.iter().map(VisibleColumn::heading).collect());
    }

    let width_max = if style.format == OutputFormat::Wide { usize::MAX } else { CELL_COLUMNS_MAX };
    lines.extend(rows.iter().map(|row| {
        columns.iter().map(|column| fit(&column.show(row, style), width_max)).collect()
    }));

    let widths: Vec<_> = (0..columns.len())
        .map(|at| lines.iter().map(|line| line[at].width()).max().unwrap_or(0))
        .collect();
    let mut text = String::new();
    for (no, cells) in lines.iter().enumerate() {
        let is_header = headers && no == 0;
        text.push_str(&line(style, &columns, &widths, cells, is_header));
    }
    text
}

fn line(
    style: &Style,
    columns: &[VisibleColumn],
    widths: &[usize],
    cells: &[String],
    is_header: bool,
) -> String {
    let mut line = String::new();
    for (at, (cell, column)) in cells.iter().zip(columns).enumerate() {
        let pad = " ".repeat(widths[at].saturating_sub(cell.width()));
        let painted = paint(style, cell, is_header);
        let cell = if column.is_right() { pad + &painted } else { painted + &pad };
        line.push_str(&cell);
        line.push_str(GAP);
    }
    line.trim_end().to_owned() + "\n"
}

/// The ANSI colour of a word that stands for a state.
pub(crate) fn state_color(word: &str) -> Option<u8> {
    match word {
        "ready" | "up" | "stored" | "ok" => Some(2),
        "processing" | "uploading" | "suspect" | "draining" | "receiving" | "probing"
        | "storing" => Some(3),
        "warning" | "warn" => Some(3),
        "failed" | "damaged" | "down" | "rejected" | "error" => Some(1),
        _ => None,
    }
}

/// Makes a header bold, and colours or dims a word that stands for a state, if colour is on.
pub(crate) fn paint(style: &Style, cell: &str, is_header: bool) -> String {
    if !style.color {
        return cell.to_owned();
    }
    let code = match state_color(cell) {
        _ if is_header => 1,
        Some(color) => 30 + color,
        None if matches!(cell, "trashed" | "out" | "aborted") => 2,
        None => return cell.to_owned(),
    };
    format!("\x1b[{code}m{cell}\x1b[0m")
}

/// A column of the schema, or a key without one that was asked for.
enum VisibleColumn<'a> {
    Known(&'static Column),
    Key(&'a String),
}

impl VisibleColumn<'_> {
    fn heading(&self) -> String {
        match self {
            Self::Known(column) => column.heading.to_owned(),
            Self::Key(key) => key.to_uppercase(),
        }
    }

    fn is_right(&self) -> bool {
        matches!(self, Self::Known(column) if column.is_right)
    }

    fn show(&self, row: &Value, style: &Style) -> String {
        match self {
            Self::Known(column) => column.show(row, style),
            Self::Key(key) => display_value(&row[key.as_str()]),
        }
    }
}

fn columns<'a>(style: &'a Style, schema: &Schema) -> Vec<VisibleColumn<'a>> {
    if style.columns.is_empty() {
        let with_wide = style.format == OutputFormat::Wide;
        return schema
            .columns
            .iter()
            .filter(|c| with_wide || !c.is_wide)
            .map(VisibleColumn::Known)
            .collect();
    }
    let named = |name: &'a String| {
        schema.column(name).map_or(VisibleColumn::Key(name), VisibleColumn::Known)
    };
    style.columns.iter().map(named).collect()
}

/// Shortens a cell that is too wide, and ends it with an ellipsis.
fn fit(cell: &str, columns_max: usize) -> String {
    if cell.width() <= columns_max {
        return cell.to_owned();
    }
    let mut used = 0;
    let kept = cell.chars().take_while(|char| {
        used += char.width().unwrap_or(0);
        used < columns_max
    });
    kept.collect::<String>() + "…"
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn truncates_cells_by_display_width() {
        assert_eq!(fit("short", 5), "short");
        assert_eq!(fit("shorter", 5), "shor…");
        assert_eq!(fit("名前名前", 5), "名前…");
    }
}
