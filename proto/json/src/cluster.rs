//! Nodes, Raft members, jobs, repair and rebalancing.

use schemars::JsonSchema;
use serde::Serialize;
use vs_core::{id::JobId, text::counted};
use vs_wire::{MemberStatus, v1};

use super::values::{Timestamp, node_name, row, timestamp, weight};

row! {
    #[derive(JsonSchema)]
    #[schemars(rename = "Node")]
    pub struct NodeRow(node: &v1::NodeInfo, latency_ms: Option<u64>) {
        id: String = node_name(node.id),
        addr: String = node.addr.clone(),
        roles: Vec<String> = node.roles.clone(),
        zone: String = node.zone.clone(),
        state: String = node.state.clone(),
        leader: bool = node.leader,
        disk_used_bytes: u64 = node.disk_used_bytes,
        disk_total_bytes: u64 = node.disk_total_bytes,
        chunks: u64 = node.chunks,
        /// Measured by this client; none when the node did not answer.
        pub latency_ms: Option<u64> = latency_ms,
        version: String = node.version.clone(),
        pub weight: Option<f64> = weight(node.weight_milli),
        voter: bool = node.voter,
        ephemeral: bool = node.ephemeral,
    }
}

row! {
    #[derive(JsonSchema)]
    #[schemars(rename = "Cluster")]
    pub struct ClusterRow(state: &v1::ClusterState) {
        leader: Option<String> = state.leader.map(node_name),
        term: u64 = state.term,
        quorum: u32 = state.quorum,
        voters: u32 = state.voters,
        members: Vec<MemberRow> = member_rows(state),
    }
}

row! {
    /// The leader has no match index and no heartbeat, because it gets them from the others.
    #[derive(JsonSchema)]
    #[schemars(rename = "Member")]
    pub struct MemberRow(member: &v1::Member, leader: Option<u64>) {
        id: String = node_name(member.id),
        addr: String = member.addr.clone(),
        state: String = member.state.clone(),
        term: u64 = member.term,
        last: u64 = member.last,
        commit: u64 = member.commit,
        applied: u64 = member.applied,
        #[serde(rename = "match")]
        match_index: Option<u64> = (leader != Some(member.id)).then_some(member.r#match),
        lag: u64 = member.lag,
        heartbeat_ms: Option<u64> =
            if leader == Some(member.id) { None } else { member.heartbeat_ms },
    }
}

fn member_rows(state: &v1::ClusterState) -> Vec<MemberRow> {
    state.members.iter().map(|member| MemberRow::new(member, state.leader)).collect()
}

/// Says what a video survives that is on so many disks of one machine.
#[must_use]
pub fn disk_survival(copies: u64) -> &'static str {
    if copies > 1 {
        "survives the loss of any one disk, but not of the machine"
    } else {
        "no redundancy: a disk failure can lose it"
    }
}

/// Returns a count such as `12 videos and 40 other files`, or `None` if both are 0.
#[must_use]
pub fn videos_and_files(videos: u64, files: u64) -> Option<String> {
    match (videos, files) {
        (0, 0) => None,
        (_, 0) => Some(counted(videos, "video")),
        (0, _) => Some(counted(files, "file")),
        _ => Some(format!("{} and {}", counted(videos, "video"), counted(files, "other file"))),
    }
}

/// Says how many more storage nodes may fail before a video is lost.
#[must_use]
pub fn survival(survivable_losses: u64, at_risk: Option<String>) -> String {
    let survival = match survivable_losses {
        0 => "no redundancy: a node failure can lose videos".to_owned(),
        losses => format!("tolerates the loss of any {}", counted(losses, "node")),
    };
    match at_risk {
        None => survival,
        Some(at_risk) => format!("{survival} · {at_risk} at risk"),
    }
}

/// How many more voters may fail, not counting those that are down.
pub fn fault_tolerance(state: &v1::ClusterState) -> String {
    if state.leader.is_none() {
        return "read-only until a leader is elected".to_owned();
    }
    let down = state
        .members
        .iter()
        .filter(|member| member.voter && member.status() == MemberStatus::Down)
        .count();
    let up = state.voters.saturating_sub(u32::try_from(down).unwrap_or(u32::MAX));
    match up.checked_sub(state.quorum) {
        Some(spare) => format!("can lose {}", counted(spare, "voter")),
        None => format!("no quorum: {up} up"),
    }
}

row! {
    #[derive(JsonSchema)]
    #[schemars(rename = "Job")]
    pub struct JobRow(job: &v1::Job) {
        id: String = job_name(job.id),
        kind: String = job.kind.clone(),
        state: String = job.state.clone(),
        what: String = job.what.clone(),
        began_at: Option<Timestamp> = timestamp(job.began_at_ms),
        updated_at: Option<Timestamp> = timestamp(job.updated_at_ms),
        ended_at: Option<Timestamp> = timestamp(job.ended_at_ms),
        chunks_total: u64 = job.chunks_total,
        chunks_done: u64 = job.chunks_done,
        bytes_total: u64 = job.bytes_total,
        bytes_done: u64 = job.bytes_done,
        rate_bytes_per_s: Option<u64> = job.bytes_per_s,
        eta_ms: Option<u64> = job.eta_ms,
        node: Option<String> = job.node.map(node_name),
        after: Option<String> = job.after.map(job_name),
        /// Only if the cluster counted them.
        #[serde(skip_serializing_if = "Option::is_none")]
        reads_failed: Option<u64> = job.reads_failed,
    }
}

fn job_name(id: u64) -> String {
    JobId(id).to_string()
}

/// The job that repair or rebalancing runs now, and what waits.
#[derive(Clone, Debug, Default, Serialize)]
struct CurrentWork {
    job: Option<String>,
    chunks_total: u64,
    chunks_done: u64,
    bytes_total: u64,
    bytes_done: u64,
    rate_bytes_per_s: Option<u64>,
    rate_max_bytes_per_s: u64,
    eta_ms: Option<u64>,
    waiting: Vec<String>,
}

/// The messages of repair and rebalancing are two types with these fields in common.
macro_rules! current_work {
    ($status:expr) => {
        CurrentWork {
            job: $status.job.map(job_name),
            chunks_total: $status.chunks_total,
            chunks_done: $status.chunks_done,
            bytes_total: $status.bytes_total,
            bytes_done: $status.bytes_done,
            rate_bytes_per_s: $status.bytes_per_s,
            rate_max_bytes_per_s: $status.bytes_per_s_max,
            eta_ms: $status.eta_ms,
            waiting: $status.waiting.clone(),
        }
    };
}

row! {
    pub struct RepairRow(status: &v1::RepairStatusResponse) {
        state: String = status.state.clone(),
        leader: String = node_name(status.leader),
        chunks_healthy: u64 = status.chunks_healthy,
        chunks_degraded: u64 = status.chunks_degraded,
        chunks_missing: u64 = status.chunks_missing,
        /// How many more storage nodes every video survives.
        survivable_losses: Option<u32> = status.survivable_losses,
        videos_at_risk: u64 = status.videos_at_risk,
        files_at_risk: u64 = status.files_at_risk,
        last_pass_at: Option<Timestamp> = timestamp(status.last_pass_at_ms),
        #[serde(flatten)]
        work: CurrentWork = current_work!(status),
    }
}

row! {
    pub struct RebalanceRow(status: &v1::RebalanceStatusResponse) {
        state: String = status.state.clone(),
        leader: String = node_name(status.leader),
        epoch: u64 = status.epoch,
        oldest_epoch: u64 = status.oldest_epoch,
        assets_behind: u64 = status.assets_behind,
        #[serde(flatten)]
        work: CurrentWork = current_work!(status),
    }
}
