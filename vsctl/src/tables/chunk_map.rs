//! The rows of a chunk map as data.

use serde::Serialize;
use vs_screen::chunk_map::{Extent, Mark, TimeAxis};
use vs_wire::v1;
use vsctl_console::map::{
    census::{ChunkMap, MapRow, Place},
    survival::Verdict,
};
use vsctl_terminal::output::schema::{Column, Schema, keys};

/// The ranges of a row are exact to this fraction of the video.
const RANGE_STEPS: usize = 1_000;

pub(crate) static PLACES: Schema = Schema {
    id: "name",
    keys: keys::<PlaceRow>,
    columns: &[
        Column::text("name", "PLACE"),
        Column::text("state", "STATE").essential(),
        Column::number("data_chunks", "DATA"),
        Column::number("parity_chunks", "PARITY"),
        Column::number("damaged_chunks", "DAMAGED"),
        Column::number("pending_chunks", "PENDING"),
        Column::number("down_chunks", "DOWN"),
        Column::bytes("stored_bytes", "STORED"),
        Column::text("path", "PATH").elastic(),
    ],
};

pub(crate) static MAP_DOCUMENT: Schema =
    Schema { id: "video", keys: keys::<MapDocument>, columns: &[] };

/// The rows of a map as a list, with the verdict beside them.
#[derive(Debug, Default, Serialize)]
pub(crate) struct MapDocument {
    video: String,
    state: &'static str,
    summary: String,
    survivable_losses: Option<usize>,
    unreadable: Vec<MarkedRange>,
    items: Vec<PlaceRow>,
    /// As in any list. A map has only one page.
    next: Option<String>,
    backed_up: bool,
    /// For operators: the backups that have the video.
    backups: Vec<String>,
}

impl MapDocument {
    pub(crate) fn new(video: &v1::Video, map: &ChunkMap) -> Self {
        Self {
            video: video.id.clone(),
            state: match map.survival.verdict() {
                Verdict::Readable => "readable",
                Verdict::Unavailable => "unavailable",
                Verdict::Lost => "lost",
            },
            summary: map.survival.sentence(),
            survivable_losses: map.survival.losses,
            unreadable: ranges_of(&map.unreadable, map),
            items: map.rows.iter().map(|row| PlaceRow::new(row, map)).collect(),
            next: None,
            backed_up: video.is_backed_up,
            backups: video.backups.clone(),
        }
    }
}

/// A node, a disk or a tier, with what it has of one video.
#[derive(Debug, Default, Serialize)]
pub(crate) struct PlaceRow {
    name: String,
    kind: &'static str,
    node: Option<String>,
    path: Option<String>,
    state: &'static str,
    data_chunks: u64,
    parity_chunks: u64,
    damaged_chunks: u64,
    /// Those that repair or a move has yet to write here.
    pending_chunks: u64,
    /// Those that belong here, and could not be checked.
    down_chunks: u64,
    /// The size of the intact ones.
    stored_bytes: u64,
    /// Empty for a file without a duration.
    ranges: Vec<MarkedRange>,
}

#[derive(Debug, Serialize)]
struct MarkedRange {
    from_ms: u64,
    to_ms: u64,
    state: &'static str,
}

impl PlaceRow {
    pub(crate) fn new(row: &MapRow, map: &ChunkMap) -> Self {
        let up_or_down = if row.is_down { "down" } else { "up" };
        let (kind, node, path, state) = match &row.place {
            Place::Node(node) => ("node", Some(node.to_string()), None, up_or_down),
            Place::Disk { node, path, .. } => {
                ("disk", Some(node.to_string()), Some(path.clone()), up_or_down)
            }
            Place::Tier(_) => ("tier", None, None, "unknown"),
        };
        let ranges = ranges_of(&row.extents, map);
        let mut place =
            Self { name: row.place.name(), kind, node, path, state, ranges, ..Self::default() };

        for extent in &row.extents {
            let count = match extent.mark {
                Mark::Data | Mark::InTier => &mut place.data_chunks,
                Mark::Parity => &mut place.parity_chunks,
                Mark::Damaged => &mut place.damaged_chunks,
                Mark::Pending => &mut place.pending_chunks,
                _ => &mut place.down_chunks,
            };
            *count += 1;
            if matches!(extent.mark, Mark::Data | Mark::InTier | Mark::Parity) {
                place.stored_bytes += extent.bytes;
            }
        }
        place
    }
}

fn ranges_of(extents: &[Extent], map: &ChunkMap) -> Vec<MarkedRange> {
    let columns = RANGE_STEPS.min(usize::try_from(map.duration_ms).unwrap_or(RANGE_STEPS));
    let axis = TimeAxis { time_ms: 0..map.duration_ms, columns };

    let mut ranges = Vec::new();
    let mut first = 0;
    for run in axis.cells(extents).chunk_by(|left, right| left == right) {
        let end = first + run.len();
        if let Some(mark) = run[0] {
            ranges.push(MarkedRange {
                from_ms: axis.time_of(first),
                to_ms: axis.time_of(end),
                state: state_name(mark),
            });
        }
        first = end;
    }
    ranges
}

fn state_name(mark: Mark) -> &'static str {
    match mark {
        Mark::Data | Mark::InTier => "data",
        Mark::Parity => "parity",
        Mark::Damaged => "damaged",
        Mark::Pending => "pending",
        Mark::Unreadable => "unreadable",
        _ => "down",
    }
}
