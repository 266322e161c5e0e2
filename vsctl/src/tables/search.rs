//! The matches of a search, and search indexes.

use serde::Serialize;
use serde_json::Value;
use vs_core::unit::format_length;
use vs_json::{
    search::MatchRow,
    values::{node_name, non_empty},
    video::VideoRow,
};
use vs_wire::v1::{self, IndexState};
use vsctl_terminal::output::{
    human::NOTHING,
    schema::{Column, Schema, keys, row},
    style::Style,
};

use super::{
    scheme::scheme_text,
    video::{FOLDER, RECORDED, show_id, show_status, show_tags},
};

#[derive(Debug, Default, Serialize)]
pub(crate) struct FoundRow {
    #[serde(flatten)]
    video: VideoRow,
    #[serde(flatten)]
    found: MatchRow,
}

impl FoundRow {
    pub(crate) fn new(video: &v1::Video) -> Self {
        Self { video: VideoRow::new(video), found: MatchRow::new(video) }
    }
}

/// The table of search results. It has every column of `vsctl ls`, since `--columns` may name them by their headings.
pub(crate) static FOUND_VIDEOS: Schema = Schema {
    id: "id",
    keys: || [keys::<FoundRow>(), vec!["start_ms".to_owned(), "excerpt".to_owned()]].concat(),
    columns: &[
        Column::custom("id", "ID", show_id),
        Column::text("title", "TITLE").essential().elastic(),
        Column::custom("status", "STATUS", show_status).wide(),
        Column::duration("duration_ms", "LENGTH").minor().unless_empty(),
        Column::number("views", "VIEWS").wide(),
        Column::custom("scheme", "SCHEME", |video, _| scheme_text(video)).wide(),
        Column::bytes("logical_bytes", "SIZE").wide(),
        Column::bytes("physical_bytes", "STORED").wide(),
        Column::number("tracks", "TRACKS").wide(),
        Column::time("created_at", "CREATED").wide(),
        RECORDED,
        FOLDER,
        Column::custom("tags", "TAGS", show_tags).wide(),
        Column::custom("start_ms", "AT", |row, _| start_of(row).unwrap_or(NOTHING.to_owned()))
            .right()
            .essential()
            .unless_empty(),
        Column::text("excerpt", "EXCERPT").essential().elastic().unless_empty(),
        Column::custom("hits", "ALSO AT", show_further_starts).minor().elastic().unless_empty(),
    ],
};

fn start_of(moment: &Value) -> Option<String> {
    moment["start_ms"].as_u64().map(format_length)
}

fn show_further_starts(row: &Value, _: &Style) -> String {
    Vec::from_iter(row["hits"].as_array().into_iter().flatten().filter_map(start_of)).join(" ")
}

row! {
    pub(crate) struct IndexRow(index: &v1::SearchIndex) {
        node: String = node_name(index.node),
        engine: Option<String> = non_empty(&index.engine),
        state: &'static str = match index.state() {
            IndexState::Off => "off",
            IndexState::Ready => "ready",
            IndexState::Building => "building",
            IndexState::Failing => "failing",
        },
        videos: u64 = index.videos,
        incomplete: u64 = index.incomplete,
        bytes: u64 = index.bytes,
        lag: u64 = index.lag,
        error: Option<String> = non_empty(&index.error),
    }
}

pub(crate) static INDEXES: Schema = Schema {
    id: "node",
    keys: keys::<IndexRow>,
    columns: &[
        Column::text("node", "NODE"),
        Column::text("engine", "ENGINE"),
        Column::text("state", "STATE").essential(),
        Column::number("videos", "VIDEOS"),
        Column::number("incomplete", "INCOMPLETE"),
        Column::bytes("bytes", "SIZE"),
        Column::number("lag", "LAG"),
    ],
};
