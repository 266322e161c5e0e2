//! Tables, aligned by the width of characters on a terminal.

use serde_json::Value;
use unicode_width::UnicodeWidthStr;
use vs_client::cli::OutputFormat;

use super::{
    fit::{GAP, Importance, Slot, fit},
    human::{NOTHING, display_value},
    schema::{Column, OnScreen, Schema},
    style::Style,
};

/// The widest cell in a pipe, except in the last column and with `-o wide`.
const CELL_COLUMNS_MAX: usize = 48;

/// The table as text; only the header when there are no rows.
pub fn render(style: &Style, schema: &Schema, rows: &[Value], headers: bool) -> String {
    let columns = columns(style, schema, rows);
    let mut lines: Vec<Vec<String>> = Vec::new();
    if headers {
        lines.push(columns.iter().map(VisibleColumn::heading).collect());
    }
    lines.extend(
        rows.iter().map(|row| columns.iter().map(|column| column.show(row, style)).collect()),
    );

    let slots = slots(style, &columns, &lines);
    let mut text = String::new();
    for (number, cells) in lines.iter().enumerate() {
        let mut line = String::new();
        for slot in &slots {
            let cell = shorten(&cells[slot.index], slot.width);
            let pad = " ".repeat(slot.width.saturating_sub(cell.width()));
            let painted = paint(style, &cell, headers && number == 0);
            line += &if columns[slot.index].is_right() { pad + &painted } else { painted + &pad };
            line += GAP;
        }
        text.extend([line.trim_end(), "\n"]);
    }
    text
}

/// Measures the columns, and fits them to the terminal if there is one. Columns that were asked for by name stay.
fn slots(style: &Style, columns: &[VisibleColumn], lines: &[Vec<String>]) -> Vec<Slot> {
    let mut slots = Vec::new();
    for (index, column) in columns.iter().enumerate() {
        let width = lines.iter().map(|cells| cells[index].width()).max().unwrap_or(0);
        let (importance, is_elastic) = match column {
            VisibleColumn::Known(column) if index > 0 && style.columns.is_empty() => {
                (column.importance, column.is_elastic)
            }
            VisibleColumn::Known(column) => (Importance::Essential, column.is_elastic),
            VisibleColumn::Key(_) => (Importance::Essential, false),
        };
        slots.push(Slot { index, width, importance, is_elastic });
    }

    match style.width {
        _ if style.format == OutputFormat::Wide => {}
        Some(terminal_width) => fit(&mut slots, terminal_width),
        None => {
            for slot in slots.iter_mut().rev().skip(1) {
                slot.width = slot.width.min(CELL_COLUMNS_MAX);
            }
        }
    }
    slots
}

/// The ANSI colour of a word that stands for a state.
pub fn state_color(word: &str) -> Option<u8> {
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
pub fn paint(style: &Style, cell: &str, is_header: bool) -> String {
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

/// Whether a table has a column that nobody has asked for by name.
fn is_shown(column: &Column, style: &Style, rows: &[Value]) -> bool {
    let is_wide_table = style.format == OutputFormat::Wide;
    let fits_rows = style.is_on_screen() && !is_wide_table && !rows.is_empty();
    let has_value = |row| !["", NOTHING].contains(&column.show(row, style).as_str());

    match column.on_screen {
        OnScreen::If(test) | OnScreen::OnlyIf(test) if fits_rows => {
            rows.iter().any(test) && rows.iter().any(has_value)
        }
        OnScreen::OnlyIf(_) => is_wide_table && style.is_on_screen(),
        OnScreen::If(_) | OnScreen::AsInPipe => is_wide_table || !column.is_wide,
    }
}

fn columns<'a>(style: &'a Style, schema: &Schema, rows: &[Value]) -> Vec<VisibleColumn<'a>> {
    if style.columns.is_empty() {
        let shown = schema.columns.iter().filter(|column| is_shown(column, style, rows));
        return shown.map(VisibleColumn::Known).collect();
    }
    let named = |name: &'a String| {
        schema.column(name).map_or(VisibleColumn::Key(name), VisibleColumn::Known)
    };
    style.columns.iter().map(named).collect()
}

/// Shortens a cell that is too wide, and ends it with an ellipsis.
pub fn shorten(cell: &str, columns_max: usize) -> String {
    if cell.width() <= columns_max {
        return cell.to_owned();
    }

    // The width of an emoji is not the sum of those of its characters.
    let starts = cell.char_indices().map(|(at, _)| &cell[..at]);
    let longest = starts.take_while(|start| start.width() < columns_max).last();
    format!("{}…", longest.unwrap_or_default())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn truncates_cells_by_display_width() {
        assert_eq!(shorten("short", 5), "short");
        assert_eq!(shorten("shorter", 5), "shor…");
        assert_eq!(shorten("名前名前", 5), "名前…");
    }
}
