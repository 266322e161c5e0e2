//! Clips, and videos that have got another file or date.

use vs_json::{
    clips::{ClipRow, ReplacementRow},
    dates::ChangedDateRow,
};
use vsctl_terminal::output::schema::{Column, Schema, keys};

pub(crate) static CLIPS: Schema = Schema {
    id: "video_id",
    keys: keys::<ClipRow>,
    columns: &[
        Column::text("video_id", "ID"),
        Column::text("title", "TITLE").essential().elastic(),
        Column::duration("start_ms", "FROM"),
        Column::duration("end_ms", "TO"),
        Column::text("uncut_id", "UNCUT"),
    ],
};

pub(crate) static REPLACEMENTS: Schema = Schema {
    id: "video_id",
    keys: keys::<ReplacementRow>,
    columns: &[
        Column::text("video_id", "ID"),
        Column::text("title", "TITLE").essential().elastic(),
        Column::text("former_id", "FORMER"),
    ],
};

pub(crate) static CHANGED_DATES: Schema = Schema {
    id: "id",
    keys: keys::<ChangedDateRow>,
    columns: &[
        Column::text("id", "ID").wide(),
        Column::text("title", "TITLE").essential().elastic(),
        Column::text("before", "BEFORE"),
        Column::text("after", "AFTER").essential(),
        Column::text("source", "SOURCE"),
    ],
};
