//! Formats for programs: JSON, YAML, CSV and names.

use serde_json::{Map, Value};
use vs_core::text::sanitize;

use super::{schema::Schema, style::Style};

/// The rows with the keys that were asked for, or with all.
pub(crate) fn select_keys(style: &Style, schema: &Schema, rows: &[Value]) -> Vec<Value> {
    if style.columns.is_empty() {
        return rows.to_vec();
    }
    let keys = schema.selected_keys(style);
    let select = |row: &Value| {
        let pairs =
            keys.iter().map(|key| (key.clone(), row.get(key).cloned().unwrap_or(Value::Null)));
        Value::Object(pairs.collect::<Map<_, _>>())
    };
    rows.iter().map(select).collect()
}

/// Escapes characters of JSON text that would control a terminal. JSON has them in strings only.
pub(crate) fn escape_json(text: &str) -> String {
    let mut out = String::with_capacity(text.len());
    for char in text.chars() {
        let mut buffer = [0; 4];
        let alone: &str = char.encode_utf8(&mut buffer);
        if char == '\n' || sanitize(alone) == alone {
            out.push(char);
        } else {
            out.push_str(&format!("\\u{:04x}", u32::from(char)));
        }
    }
    out
}

/// The id of each row on a line of its own.
pub(crate) fn names(schema: &Schema, rows: &[Value]) -> String {
    let ids = rows.iter().filter_map(|row| row.get(schema.id)?.as_str());
    ids.map(|id| sanitize(id) + "\n").collect()
}

/// CSV as in RFC 4180 but with LF: exact values, nested ones as JSON, and an apostrophe before what
/// looks like a formula.
pub(crate) fn csv(style: &Style, schema: &Schema, rows: &[Value], headers: bool) -> String {
    let keys = schema.selected_keys(style);
    let mut text = if headers { keys.join(",") + "\n" } else { String::new() };
    for row in rows {
        let fields = keys.iter().map(|key| csv_field(row.get(key).unwrap_or(&Value::Null)));
        text.push_str(&fields.collect::<Vec<_>>().join(","));
        text.push('\n');
    }
    text
}

fn csv_field(value: &Value) -> String {
    let text = match value {
        Value::Null => String::new(),
        Value::String(text) => without_formulas(&sanitize(text)),
        Value::Array(_) | Value::Object(_) => without_formulas(&escape_json(&value.to_string())),
        other => other.to_string(),
    };
    if text.contains([',', '"']) || text.starts_with(' ') || text.ends_with(' ') {
        format!("\"{}\"", text.replace('"', "\"\""))
    } else {
        text
    }
}

/// A spreadsheet runs a cell that begins like a formula, also within quotes. An apostrophe makes it
/// text. Spreadsheets of many countries split at semicolons, so what follows one may begin a cell
/// too.
fn without_formulas(text: &str) -> String {
    const FORMULA_SIGNS: [char; 8] = ['=', '+', '-', '@', '＝', '＋', '－', '＠'];
    let as_text = |cell: &str| {
        let is_formula = cell.trim_start_matches([' ', '"']).starts_with(FORMULA_SIGNS);
        if is_formula { format!("'{cell}") } else { cell.to_owned() }
    };
    text.split(';').map(as_text).collect::<Vec<_>>().join(";")
}

/// YAML in block style. Written by hand, because readers of YAML 1.1 take a plain `yes`, `12:30:45`
/// or `2026-11-21` for something else than a string: all but simple words are quoted as in JSON.
pub(crate) fn yaml(value: &Value) -> String {
    let mut text = String::new();
    match value {
        Value::Object(map) if !map.is_empty() => yaml_map(map, 0, &mut text),
        Value::Array(items) if !items.is_empty() => yaml_list(items, 0, &mut text),
        scalar => text.push_str(&(yaml_scalar(scalar) + "\n")),
    }
    text
}

fn yaml_map(map: &Map<String, Value>, depth: usize, text: &mut String) {
    for (at, (key, value)) in map.iter().enumerate() {
        // The first key of a map in a list follows the dash.
        if at > 0 || !text.ends_with("- ") {
            text.push_str(&"  ".repeat(depth));
        }
        text.push_str(&yaml_string(key));
        text.push(':');
        match value {
            Value::Object(map) if !map.is_empty() => {
                text.push('\n');
                yaml_map(map, depth + 1, text);
            }
            Value::Array(items) if !items.is_empty() => {
                text.push('\n');
                yaml_list(items, depth, text);
            }
            scalar => text.push_str(&format!(" {}\n", yaml_scalar(scalar))),
        }
    }
}

fn yaml_list(items: &[Value], depth: usize, text: &mut String) {
    for item in items {
        text.push_str(&"  ".repeat(depth));
        text.push_str("- ");
        match item {
            Value::Object(map) if !map.is_empty() => yaml_map(map, depth + 1, text),
            // A list in a list stays on one line.
            other => text.push_str(&(yaml_scalar(other) + "\n")),
        }
    }
}

fn yaml_scalar(value: &Value) -> String {
    match value {
        Value::String(text) => yaml_string(text),
        other => escape_json(&other.to_string()),
    }
}

fn yaml_string(text: &str) -> String {
    const OTHER_MEANINGS: [&str; 9] = ["y", "n", "yes", "no", "true", "false", "on", "off", "null"];
    let plain = text.starts_with(|c: char| c.is_ascii_alphabetic())
        && text.chars().all(|c| c.is_ascii_alphanumeric() || "_-./".contains(c))
        && !OTHER_MEANINGS.contains(&text.to_ascii_lowercase().as_str());
    if plain { text.to_owned() } else { escape_json(&Value::from(text).to_string()) }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn json_escapes_terminal_control_characters() {
        let hostile =
            json!({ "title": "a\u{1b}[2J\u{202e}b\u{9b}31m \u{7f} 名前 \u{1f600} \"q\"" });
        let text = escape_json(&hostile.to_string());
        assert_eq!(serde_json::from_str::<Value>(&text).unwrap(), hostile);
        assert!(text.chars().all(|c| !c.is_control() && c != '\u{202e}'), "{text}");
        assert!(text.contains("名前 \u{1f600}"));
    }

    #[test]
    fn yaml_quotes_ambiguous_strings() {
        let value = json!({
            "items": [{ "id": "8f3c2a1e", "ok": true, "list": [1, "no"], "tags": {}, "deep": { "a": null } }],
            "next": null, "yes": "a: b", "none": []
        });
        let expected = "items:\n- id: \"8f3c2a1e\"\n  ok: true\n  list:\n  - 1\n  - \"no\"\n  \
                        tags: {}\n  deep:\n    a: null\nnext: null\n\"yes\": \"a: b\"\nnone: []\n";
        assert_eq!(yaml(&value), expected);
    }

    #[test]
    fn csv_quotes_and_escapes() {
        assert_eq!(csv_field(&json!("a,\"b\"\nc")), "\"a,\"\"b\"\"\\nc\"");
        assert_eq!(csv_field(&json!(7)), "7");
        assert_eq!(csv_field(&json!(["x"])), "\"[\"\"x\"\"]\"");
        assert_eq!(csv_field(&Value::Null), "");
    }

    #[test]
    fn csv_has_no_formulas() {
        for (text, cell) in [
            ("=HYPERLINK(\"x\")", "\"'=HYPERLINK(\"\"x\"\")\""),
            ("@SUM(1)", "'@SUM(1)"),
            ("+1", "'+1"),
            ("-2+3", "'-2+3"),
            (" =1", "' =1"),
            ("a;=1;b", "a;'=1;b"),
            ("a=1", "a=1"),
        ] {
            assert_eq!(csv_field(&json!(text)), cell);
        }
        assert!(!csv_field(&json!("\t=1")).starts_with(['\t', '=']));
        assert_eq!(csv_field(&json!(-7)), "-7", "numbers stay numbers");
    }
}
