//! Chunk directories, and the videos that depend on one.

use vs_json::disks::DiskRow;
use vs_wire::v1;
use vsctl_terminal::output::schema::{Column, Schema, keys, row};

pub(crate) static DISKS: Schema = Schema {
    id: "path",
    keys: keys::<DiskRow>,
    columns: &[
        Column::text("id", "DIR"),
        Column::text("node", "NODE"),
        Column::text("disk", "DISK"),
        Column::text("state", "STATE").essential(),
        Column::bytes("total_bytes", "SIZE").wide(),
        Column::bytes("chunk_bytes", "USED"),
        Column::bytes("room_bytes", "FREE"),
        Column::number("damaged_chunks", "DAMAGED").wide(),
        Column::number("healed_chunks", "HEALED"),
        Column::number("sole_videos", "ONLY HERE").essential(),
        Column::text("path", "PATH").essential().elastic(),
    ],
};

row! {
    pub(crate) struct DiskVideoRow(video: &v1::DiskVideo) {
        id: String = video.id.clone(),
        title: String = video.title.clone(),
        logical_bytes: u64 = video.logical_bytes,
    }
}

pub(crate) static DISK_VIDEOS: Schema = Schema {
    id: "id",
    keys: keys::<DiskVideoRow>,
    columns: &[
        Column::text("id", "ID"),
        Column::bytes("logical_bytes", "SIZE"),
        Column::text("title", "TITLE").essential().elastic(),
    ],
};
