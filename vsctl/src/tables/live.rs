//! Live streams, channels and messages.

use serde_json::Value;
use vs_core::unit::format_length;
use vs_json::live::{
    ChannelRow, ChatRules, KeyedChannelRow, KeyedStreamRow, MessageRow, StreamRow,
};
use vsctl_base::text::short_id;
use vsctl_terminal::output::{
    human::{number, text},
    schema::{Column, Schema, keys},
    style::Style,
};

pub(crate) static STREAMS: Schema = Schema {
    id: "video_id",
    keys: keys::<StreamRow>,
    columns: &[
        Column::custom("video_id", "ID", |row, _| short_id(&text(row, "video_id")).to_owned()),
        Column::text("title", "TITLE").essential().elastic(),
        Column::custom("state", "STATE", show_state).essential(),
        Column::number("viewers", "VIEWERS"),
        Column::number("peak_viewers", "PEAK").wide(),
        Column::duration("duration_ms", "LENGTH"),
        Column::text("node", "NODE"),
        Column::bytes("bytes", "SIZE").wide(),
        Column::time("started_at", "STARTED"),
        Column::time("starts_at", "SCHEDULED").wide(),
        Column::text("watch_url", "PAGE").wide(),
    ],
};

pub(crate) static KEYED_STREAMS: Schema = Schema { keys: keys::<KeyedStreamRow>, ..STREAMS };

pub(crate) fn show_state(row: &Value, _: &Style) -> String {
    if row["on_break"] == true {
        "break".to_owned()
    } else if row["reconnecting"] == true {
        "reconnecting".to_owned()
    } else {
        text(row, "state")
    }
}

pub(crate) static CHANNELS: Schema = Schema {
    id: "id",
    keys: keys::<ChannelRow>,
    columns: &[
        Column::custom("id", "ID", |row, _| short_id(&text(row, "id")).to_owned()),
        Column::text("name", "NAME").essential().elastic(),
        Column::text("folder", "FOLDER").elastic(),
        Column::text("owner", "OWNER").wide(),
        Column::text("state", "STATE").essential(),
        Column::text("title", "STREAM").elastic(),
        Column::time("starts_at", "SCHEDULED"),
        Column::text("watch_url", "PAGE").wide(),
    ],
};

pub(crate) static KEYED_CHANNELS: Schema = Schema { keys: keys::<KeyedChannelRow>, ..CHANNELS };

pub(crate) static MESSAGES: Schema = Schema {
    id: "number",
    keys: keys::<MessageRow>,
    columns: &[
        Column::number("number", "NO"),
        Column::custom("position_ms", "AT", |row, _| format_length(number(row, "position_ms")))
            .right(),
        Column::time("posted_at", "POSTED").wide(),
        Column::text("author", "AUTHOR").elastic(),
        Column::text("text", "TEXT").essential().elastic(),
    ],
};

pub(crate) static CHAT_RULES: Schema = Schema { id: "mode", keys: keys::<ChatRules>, columns: &[] };
