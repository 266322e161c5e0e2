//! Reads the metadata of a stopped node as rows of named fields.

use std::{collections::BTreeMap, fmt::Debug};

use serde::de::DeserializeOwned;
use vs_core::codec;
use vs_tests::repo;
use vsd_core_state::meta::View;

/// One value in a record. A list gives one of these for each item.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Field {
    /// The table and the nested field names, as in `Videos.facts.year`.
    pub path: String,
    pub value: String,
}

impl Field {
    pub(super) fn is_default(&self) -> bool {
        ["None", "0", "false", "\"\"", "[]", "{}"].contains(&self.value.as_str())
    }

    pub(super) fn is_within(&self, path: &str) -> bool {
        self.path.strip_prefix(path).is_some_and(|rest| rest.is_empty() || rest.starts_with('.'))
    }
}

pub(super) type Row = Vec<Field>;

/// Decodes a stored record and prints it with `Debug`, which unlike serde never skips a field.
pub(super) type PrintRecord = fn(&[u8]) -> String;

pub(super) fn print<T: DeserializeOwned + Debug>(stored: &[u8]) -> String {
    format!("{:#?}", codec::decode::<T>(stored).expect("the record has this type"))
}

/// Returns the name and the tag of every table that the source defines.
pub(super) fn table_tags() -> BTreeMap<String, u8> {
    let mut files = repo::files();
    files.retain(|name| name.starts_with("vsd/core/state/src/meta/table/"));

    let mut tags = BTreeMap::new();
    for source in files.iter().filter_map(|name| repo::text(name)) {
        for definition in source.split("impl TableDef for ").skip(1) {
            let (name, body) = definition.split_once(' ').expect("the table has a name");
            let (_, tag) = body.split_once("TAG: u8 = 0x").expect("the table has a tag");
            tags.insert(name.to_owned(), u8::from_str_radix(&tag[..2], 16).expect("it is hex"));
        }
    }
    tags
}

/// Returns the rows of these tables. Ids of accounts and groups become names, since a restore gives them new ids.
pub(super) fn read(view: &View<'_>, tables: &[(&str, PrintRecord)]) -> Vec<Row> {
    let mut names = BTreeMap::new();
    for account in view.accounts().expect("the accounts are read") {
        names.insert(account.id.to_string(), account.name);
    }
    for group in view.groups().expect("the groups are read") {
        names.insert(group.id.to_string(), group.name);
    }

    let tags = table_tags();
    let mut rows = Vec::new();
    for &(table, print) in tables {
        let tag = tags[table];
        let pairs = view.tables.scan(&[tag], &[tag + 1], 1_000).expect("the table is read");
        for (_, stored) in pairs {
            let printed =
                names.iter().fold(print(&stored), |text, (id, name)| text.replace(id, name));
            rows.push(parse_fields(table, &printed));
        }
    }
    rows
}

/// Parses the output of `{:#?}`, which has one value on each line and shows nesting by indentation.
fn parse_fields(table: &str, printed: &str) -> Row {
    let mut open_fields: Vec<(usize, &str)> = Vec::new();
    let mut row = Row::new();

    for line in printed.lines() {
        let indent = line.len() - line.trim_start().len();
        open_fields.retain(|(opened_at, _)| *opened_at < indent);

        let mut value = line.trim().trim_end_matches(',');
        if let Some((name, rest)) = value.split_once(": ")
            && name.starts_with(char::is_lowercase)
        {
            open_fields.push((indent, name));
            value = rest;
        }

        let is_bracket = value.ends_with(['{', '[', '(']) || value.starts_with(['}', ']', ')']);
        // `Some` counts as a value, since an empty set of viewers differs from none.
        if !is_bracket || value == "Some(" {
            let path =
                open_fields.iter().fold(table.to_owned(), |path, (_, name)| path + "." + name);
            row.push(Field { path, value: value.to_owned() });
        }
    }
    row
}
