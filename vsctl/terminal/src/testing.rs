//! Helpers for the tests of tables.

use serde::Serialize;
use vs_client::cli::OutputFormat;

use crate::output::{render_list, schema::Schema, style::Style};

pub fn test_style(format: OutputFormat) -> Style {
    Style {
        format,
        columns: Vec::new(),
        headers: true,
        exact_bytes: false,
        exact_times: false,
        color: false,
        quiet: false,
        now_ms: 1_700_000_190_000,
        width: None,
    }
}

/// A list in one format, as the user sees it.
pub fn rendered<T: Serialize>(style: &Style, schema: &Schema, rows: &[T]) -> String {
    render_list(style, schema, rows, None).expect("a row is a JSON object")
}

/// Checks that a row has the keys of the JSON contract, and its schema the same ones.
pub fn assert_keys<T: Serialize>(schema: &Schema, row: &T, expected: &str) {
    let expected: Vec<_> = expected.split_whitespace().collect();
    let row = serde_json::to_value(row).expect("a row is a JSON object");
    assert_eq!(
        row.as_object().expect("a row is a JSON object").keys().collect::<Vec<_>>(),
        expected
    );
    assert_eq!((schema.keys)(), expected);
}
