//! The videos of the groups of duplicates.

use serde::Serialize;
use serde_json::Value;
use vs_core::{text::sanitize, unit::format_length};
use vs_json::{search::CopyRow, video::VideoRow};
use vs_wire::v1;
use vsctl_terminal::output::{
    human::{self, NOTHING, number, text},
    schema::{Column, Schema, keys},
    style::Style,
};

use super::video::show_id;

#[derive(Debug, Default, Serialize)]
pub(crate) struct DuplicateRow {
    #[serde(flatten)]
    copy: CopyRow,
    #[serde(flatten)]
    video: VideoRow,
}

impl DuplicateRow {
    pub(crate) fn new(group: u64, copy: &v1::Duplicate) -> Self {
        let video = copy.video.as_ref().map(VideoRow::new).unwrap_or_default();
        Self { copy: CopyRow::new(group, copy), video }
    }
}

pub(crate) static DUPLICATES: Schema = Schema {
    id: "id",
    keys: keys::<DuplicateRow>,
    columns: &[
        Column::number("group", "GROUP").essential(),
        Column::custom("id", "ID", show_id).essential(),
        Column::text("title", "TITLE").essential().elastic(),
        Column::custom("relation", "IS", show_relation).essential(),
        Column::duration("duration_ms", "LENGTH").minor(),
        Column::custom("height", "PICTURE", show_picture).minor(),
        Column::custom("freed_bytes", "FREES", show_freed).right().essential(),
        Column::text("folder", "FOLDER").minor().elastic().unless_empty(),
        Column::text("owner", "OWNER").wide(),
        Column::custom("only_here", "ONLY HERE", show_only_here)
            .essential()
            .elastic()
            .unless_empty(),
    ],
};

fn show_relation(row: &Value, _: &Style) -> String {
    let relation = text(row, "relation");
    match relation.as_str() {
        "cut" => format!("cut at {}", format_length(number(row, "start_ms"))),
        "encoded" | "scaled" => format!("{relation}, may differ"),
        _ => relation,
    }
}

fn show_picture(row: &Value, _: &Style) -> String {
    format!("{}x{}", number(row, "width"), number(row, "height"))
}

fn show_freed(row: &Value, style: &Style) -> String {
    match number(row, "freed_bytes") {
        0 => NOTHING.to_owned(),
        bytes => human::bytes(style, bytes),
    }
}

fn show_only_here(row: &Value, _: &Style) -> String {
    let names = row["only_here"].as_array().into_iter().flatten().filter_map(Value::as_str);
    sanitize(&Vec::from_iter(names).join(", "))
}
