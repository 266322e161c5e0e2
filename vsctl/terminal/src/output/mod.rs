//! Writes results in every format, all from the same rows.
//!
//! Invariants:
//! - JSON, YAML and CSV have exact values; only tables round.
//! - Control characters in titles, names and messages never reach the terminal.
//! - A closed pipe stops only a command that does nothing but print. See [`OutputKind`].

mod fit;
pub(crate) mod formats;
pub mod human;
pub mod progress;
pub mod qr;
pub mod schema;
mod stdout;
pub mod style;
pub mod table;

use std::io::{self, Write};

use serde::Serialize;
use serde_json::{Value, json};
use vs_client::cli::{
    OutputFormat,
    wrap::{terminal_columns, wrap},
};

use formats::escape_json;
use schema::Schema;
use stdout::write_bytes;
pub use stdout::{OutputKind, ReaderGone};
use style::Style;

/// Writes a list; `next` is the token of its next page.
pub fn list<T: Serialize>(
    style: &Style,
    schema: &Schema,
    rows: &[T],
    next: Option<&str>,
) -> anyhow::Result<()> {
    schema.check(style)?;
    write(&render_list(style, schema, rows, next)?)
}

pub(crate) fn render_list<T: Serialize>(
    style: &Style,
    schema: &Schema,
    rows: &[T],
    next: Option<&str>,
) -> anyhow::Result<String> {
    let rows = to_values(rows)?;
    let document = || json!({ "items": formats::select_keys(style, schema, &rows), "next": next });
    Ok(match style.format {
        OutputFormat::Json => pretty_json(&document())?,
        OutputFormat::Yaml => formats::yaml(&document()),
        _ => lines(style, schema, &rows, style.headers)?,
    })
}

/// Writes more rows of a list without repeating its header.
pub fn append<T: Serialize>(style: &Style, schema: &Schema, rows: &[T]) -> anyhow::Result<()> {
    write(&lines(style, schema, &to_values(rows)?, false)?)
}

/// Writes one row; `render` makes the text for people.
pub fn item<T: Serialize>(
    style: &Style,
    schema: &Schema,
    row: &T,
    render: impl FnOnce(&Value, &Style) -> String,
) -> anyhow::Result<()> {
    schema.check(style)?;
    let rows = to_values(std::slice::from_ref(row))?;

    let text = match style.format {
        OutputFormat::Table | OutputFormat::Wide if style.columns.is_empty() => {
            return write_sentences(style, &render(&rows[0], style));
        }
        OutputFormat::Json => pretty_json(&formats::select_keys(style, schema, &rows)[0])?,
        OutputFormat::Yaml => formats::yaml(&formats::select_keys(style, schema, &rows)[0]),
        _ => lines(style, schema, &rows, style.headers)?,
    };
    write(&text)
}

/// Writes one row as data, for a result that messages have already told to people.
pub fn data<T: Serialize>(style: &Style, schema: &Schema, row: &T) -> anyhow::Result<()> {
    if style.is_for_people() { Ok(()) } else { item(style, schema, row, |_, _| String::new()) }
}

/// A table inside a longer text.
pub fn table<T: Serialize>(style: &Style, schema: &Schema, rows: &[T]) -> String {
    let rows = to_values(rows).unwrap_or_else(|error| {
        warn(&format!("! cannot show the rows of a table: {error}"));
        Vec::new()
    });
    table::render(style, schema, &rows, style.headers)
}

fn to_values<T: Serialize>(rows: &[T]) -> serde_json::Result<Vec<Value>> {
    rows.iter().map(serde_json::to_value).collect()
}

fn lines(style: &Style, schema: &Schema, rows: &[Value], headers: bool) -> anyhow::Result<String> {
    Ok(match style.format {
        OutputFormat::Name => formats::names(schema, rows),
        OutputFormat::Csv => formats::csv(style, schema, rows, headers),
        OutputFormat::Jsonl => {
            let mut text = String::new();
            for row in formats::select_keys(style, schema, rows) {
                text.push_str(&escape_json(&serde_json::to_string(&row)?));
                text.push('\n');
            }
            text
        }
        _ => table::render(style, schema, rows, headers),
    })
}

fn pretty_json(value: &Value) -> anyhow::Result<String> {
    Ok(escape_json(&serde_json::to_string_pretty(value)?) + "\n")
}

/// Writes text for people, wrapped at the width of the terminal unless `-o wide` is given.
pub fn write_sentences(style: &Style, text: &str) -> anyhow::Result<()> {
    let width = if style.format == OutputFormat::Wide { None } else { style.width };
    write(&wrap(text, width))
}

/// Writes text to standard output and flushes it.
pub fn write(text: &str) -> anyhow::Result<()> {
    write_bytes(text.as_bytes())
}

/// Writes a line to standard error, even with `--quiet`. Unlike `eprintln!`, it does not panic if
/// that is closed.
pub fn warn(line: &str) {
    let _ = writeln!(io::stderr().lock(), "{}", wrap(line, terminal_columns(io::stderr())));
}
