//! Folders, series, playlists, marks, and videos with how far they are watched.

use serde_json::Value;
use vs_core::unit::format_position;
use vs_json::{
    library::{FolderRow, FolderViewersRow, PlaylistRow, RenamedFolderRow, SeriesRow},
    video::{MarkRow, VideoRow},
};
use vsctl_terminal::output::{
    human::{self, comma_separated, number},
    schema::{Column, Schema, keys},
    style::Style,
};

use super::video::show_id;

pub(crate) static FOLDERS: Schema = Schema {
    id: "path",
    keys: keys::<FolderRow>,
    columns: &[
        Column::text("path", "FOLDER").elastic(),
        Column::number("videos", "VIDEOS"),
        Column::custom("viewers", "VIEWERS", show_viewers).elastic(),
        Column::text("cover_id", "COVER").wide(),
        Column::number("files", "OTHER FILES").wide(),
    ],
};
pub(crate) static RENAMED_FOLDERS: Schema =
    Schema { id: "path", keys: keys::<RenamedFolderRow>, columns: &[] };
pub(crate) static FOLDER_VIEWERS: Schema =
    Schema { id: "path", keys: keys::<FolderViewersRow>, columns: &[] };

pub(crate) static SERIES: Schema = Schema {
    id: "name",
    keys: keys::<SeriesRow>,
    columns: &[
        Column::text("name", "SERIES").elastic(),
        Column::number("seasons", "SEASONS"),
        Column::number("episodes", "EPISODES"),
        Column::number("watched", "WATCHED"),
        Column::text("next_id", "NEXT").wide(),
    ],
};

pub(crate) static EPISODES: Schema = Schema {
    id: "id",
    keys: keys::<VideoRow>,
    columns: &[
        Column::custom("id", "ID", show_id),
        Column::text("title", "TITLE").essential().elastic(),
        Column::duration("duration_ms", "LENGTH"),
        Column::custom("watched", "WATCHED", show_progress),
        Column::text("folder", "FOLDER").elastic(),
        Column::time("recorded_at", "RECORDED").wide(),
    ],
};

pub(crate) static PLAYLISTS: Schema = Schema {
    id: "id",
    keys: keys::<PlaylistRow>,
    columns: &[
        Column::custom("id", "ID", show_id),
        Column::text("name", "NAME").essential().elastic(),
        Column::number("videos", "VIDEOS"),
        Column::duration("duration_ms", "LENGTH"),
        Column::text("owner", "OWNER"),
        Column::custom("viewers", "VIEWERS", show_playlist_viewers).elastic(),
        Column::time("changed_at", "CHANGED").wide(),
    ],
};

pub(crate) static MARKS: Schema = Schema {
    id: "kind",
    keys: keys::<MarkRow>,
    columns: &[
        Column::text("kind", "KIND"),
        Column::custom("start_ms", "FROM", |mark, _| format_position(number(mark, "start_ms")))
            .right(),
        Column::custom("end_ms", "TO", |mark, _| format_position(number(mark, "end_ms"))).right(),
    ],
};

fn show_playlist_viewers(playlist: &Value, style: &Style) -> String {
    let is_private = playlist["viewers"].as_array().is_some_and(Vec::is_empty);
    if is_private { "owner only".to_owned() } else { show_viewers(playlist, style) }
}

fn show_viewers(folder: &Value, _: &Style) -> String {
    match folder["viewers"].as_array() {
        None => "everyone".to_owned(),
        Some(names) if names.is_empty() => "owners only".to_owned(),
        Some(_) => comma_separated(folder, "viewers"),
    }
}

/// `yes`, `no`, or the position.
pub(crate) fn show_progress(video: &Value, _: &Style) -> String {
    match number(video, "position_ms") {
        0 if video["watched"] == true => "yes".to_owned(),
        0 => "no".to_owned(),
        position_ms => format!("up to {}", human::length(position_ms)),
    }
}
