//! Chunks on one node.

use serde_json::Value;
use vs_client::{cli::OutputFormat, read::video::TrackChunk};
use vs_core::id::{DirId, NodeId};
use vs_json::values::non_empty;
use vs_wire::v1::{self, ChunkState};
use vsctl_base::text::hash_text;
use vsctl_terminal::output::{
    human::text,
    schema::{Column, Schema, keys, row},
    style::Style,
};

row! {
    /// A chunk on one node. Of a missing one only the name is known.
    pub(crate) struct ChunkRow(chunk: &v1::ChunkInfo, node: NodeId) {
        pub(crate) hash: String = hash_text(&chunk.hash),
        pub(crate) asset: u64 = chunk.asset,
        bytes: Option<u32> = is_there(chunk).then_some(chunk.bytes),
        pub(crate) state: &'static str = state_name(chunk.state()),
        node: String = node.to_string(),
        dir: Option<String> = is_there(chunk).then(|| DirId(chunk.dir).to_string()),
        superblock: Option<u32> = is_there(chunk).then_some(chunk.superblock),
        offset: Option<u64> = is_there(chunk).then_some(chunk.offset),
        sequence: Option<u64> = is_there(chunk).then_some(chunk.sequence),
        pub(crate) why: Option<String> = non_empty(&chunk.why),
    }
}

fn is_there(chunk: &v1::ChunkInfo) -> bool {
    chunk.state() != ChunkState::Missing
}

fn state_name(state: ChunkState) -> &'static str {
    match state {
        ChunkState::Unspecified => "unknown",
        ChunkState::Stored => "stored",
        ChunkState::Damaged => "damaged",
        ChunkState::Missing => "missing",
        ChunkState::Intact => "intact",
        ChunkState::Unreadable => "unreadable",
    }
}

pub(crate) static CHUNKS: Schema = Schema {
    id: "hash",
    keys: keys::<ChunkRow>,
    columns: &[
        Column::custom("hash", "HASH", show_hash),
        Column::number("asset", "ASSET"),
        Column::bytes("bytes", "SIZE"),
        Column::text("state", "STATE").essential(),
        Column::text("node", "NODE"),
        Column::text("dir", "DIR"),
        Column::number("superblock", "SUPERBLOCK").wide(),
        Column::number("offset", "OFFSET").wide(),
        Column::number("sequence", "SEQUENCE").wide(),
        Column::text("why", "WHY").wide(),
    ],
};

row! {
    /// A chunk of a video, and what one node has of it.
    pub(crate) struct VideoChunkRow(at: &TrackChunk, info: &v1::ChunkInfo, node: NodeId) {
        track: String = at.track.clone(),
        segment: Option<u32> = at.segment,
        #[serde(flatten)]
        chunk: ChunkRow = chunk_of_video(at, info, node),
    }
}

fn chunk_of_video(at: &TrackChunk, info: &v1::ChunkInfo, node: NodeId) -> ChunkRow {
    let mut row = ChunkRow { bytes: Some(at.chunk.bytes), ..ChunkRow::new(info, node) };
    if at.is_in_tier && info.state() == ChunkState::Missing {
        row.state = "in_tier";
    }
    row
}

pub(crate) static VIDEO_CHUNKS: Schema = Schema {
    id: "hash",
    keys: keys::<VideoChunkRow>,
    columns: &[
        Column::text("track", "TRACK"),
        Column::number("segment", "SEGMENT"),
        Column::custom("hash", "HASH", show_hash).essential(),
        Column::bytes("bytes", "SIZE"),
        Column::text("state", "STATE").essential(),
        Column::text("node", "NODE"),
        Column::text("dir", "DIR"),
        Column::number("asset", "ASSET"),
        Column::number("superblock", "SUPERBLOCK").wide(),
        Column::number("offset", "OFFSET").wide(),
        Column::number("sequence", "SEQUENCE").wide(),
        Column::text("why", "WHY").wide(),
    ],
};

/// Digits of a hash in a table: enough to name the chunk.
pub(crate) const SHORT_HASH_CHARS: usize = 12;

/// The whole hash in a wide table, otherwise its first digits.
pub(crate) fn show_hash(row: &Value, style: &Style) -> String {
    let hash = text(row, "hash");
    if style.format == OutputFormat::Wide {
        hash
    } else {
        hash.chars().take(SHORT_HASH_CHARS).collect()
    }
}

#[cfg(test)]
mod tests {
    use vs_core::{hash::Hash, manifest::ChunkRef};

    use super::*;
    use vsctl_terminal::testing::{assert_keys, rendered, test_style};

    #[test]
    fn missing_chunks_have_no_disk_location() {
        let hash = Hash::of(b"x");
        let mut info = v1::ChunkInfo {
            asset: 7,
            hash: hash.0.to_vec(),
            bytes: 1 << 20,
            dir: 1,
            ..Default::default()
        };
        info.set_state(ChunkState::Stored);
        let at = TrackChunk {
            is_in_tier: false,
            track: "v0".to_owned(),
            segment: Some(3),
            chunk: ChunkRef { hash, bytes: 1 << 20 },
        };
        let keys = "hash asset bytes state node dir superblock offset sequence why";
        assert_keys(&CHUNKS, &ChunkRow::new(&info, NodeId(2)), keys);
        assert_keys(
            &VIDEO_CHUNKS,
            &VideoChunkRow::new(&at, &info, NodeId(2)),
            &format!("track segment {keys}"),
        );
        info.set_state(ChunkState::Missing);
        let row = VideoChunkRow::new(&at, &info, NodeId(2));
        assert_eq!((row.chunk.superblock, row.chunk.bytes), (None, Some(1 << 20)));
        let short = &hash.to_string()[..SHORT_HASH_CHARS];
        let expected = format!(
            "TRACK  SEGMENT  HASH             SIZE  STATE    NODE  DIR  ASSET\nv0           3  \
             {short}  1.0 MiB  missing  n2    –        7\n"
        );
        assert_eq!(rendered(&test_style(OutputFormat::Table), &VIDEO_CHUNKS, &[row]), expected);
    }
}
