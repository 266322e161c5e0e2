//! The chunk directories of the nodes.

use serde::Serialize;
use vs_core::{id::DirId, state::NodeState};
use vs_wire::v1::{self, DiskState};

use crate::values::node_name;

/// One chunk directory. An absent one has no figures, and no id unless it was in use before.
#[derive(Debug, Default, Serialize)]
pub struct DiskRow {
    pub id: Option<String>,
    pub node: String,
    pub path: String,
    pub disk: Option<String>,
    pub state: &'static str,
    pub total_bytes: Option<u64>,
    pub chunk_bytes: Option<u64>,
    pub room_bytes: Option<u64>,
    pub damaged_chunks: Option<u64>,
    pub healed_chunks: Option<u64>,
    /// The videos that would be damaged without its disk.
    pub sole_videos: Option<u64>,
}

/// Lists the directories that the storage nodes have reported.
#[must_use]
pub fn disk_rows(nodes: &[v1::NodeInfo]) -> Vec<DiskRow> {
    let mut rows = Vec::new();
    for node in nodes.iter().filter(|node| !node.is_removed() && node.has_role("storage")) {
        let disks = node.report.iter().flat_map(|report| &report.disks);
        rows.extend(disks.flat_map(|disks| &disks.dirs).map(|dir| row_of(node, dir)));
    }
    rows
}

fn row_of(node: &v1::NodeInfo, dir: &v1::DirReport) -> DiskRow {
    let open = Some(dir).filter(|dir| dir.state() != DiskState::Absent);
    let state = if node.status() == NodeState::Down { DiskState::Unspecified } else { dir.state() };
    DiskRow {
        id: (dir.id > 0).then(|| DirId(dir.id).to_string()),
        node: node_name(node.id),
        path: dir.path.clone(),
        disk: open.map(|dir| dir.disk.clone()),
        state: state_name(state),
        total_bytes: open.map(|dir| dir.total_bytes),
        chunk_bytes: open.map(|dir| dir.chunk_bytes),
        room_bytes: open.map(|dir| dir.room_bytes),
        damaged_chunks: open.map(|dir| dir.damaged_chunks),
        healed_chunks: open.map(|dir| dir.healed_chunks),
        sole_videos: dir.sole_videos,
    }
}

fn state_name(state: DiskState) -> &'static str {
    match state {
        DiskState::Unspecified => "unknown",
        DiskState::Ok => "ok",
        DiskState::Full => "full",
        DiskState::Slow => "slow",
        DiskState::Draining => "draining",
        DiskState::Drained => "drained",
        DiskState::ReadOnly => "read_only",
        DiskState::Failed => "failed",
        DiskState::Absent => "absent",
    }
}
