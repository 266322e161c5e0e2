//! The status page: whether the videos are safe, what needs attention, and then the machines, their
//! consensus and the jobs. It needs no quorum.

use axum::extract::State;
use maud::{Html, html};
use vs_core::text::copies_on_disks;
use vs_core::{id::JobId, text::counted, unit::human_bytes};
use vs_json::{
    cluster::fault_tolerance,
    disks::{DiskRow, disk_rows},
    values::node_name,
};
use vs_wire::{
    CheckStatus,
    v1::{self, VideoStatus},
};
use vsd_admin::operations::Overview;
use vsd_base::{call::Call, http::problem::Reply};

use super::parts::{frame::Frame, words::with_code};
use crate::state::Shared;

const NODE_COLUMNS: [&str; 6] = ["Node", "State", "Disk", "Chunks", "Address", "Roles"];
const DISK_COLUMNS: [&str; 7] =
    ["Directory", "State", "Free", "Healed chunks", "Videos only here", "Disk", "Node"];
const MEMBER_COLUMNS: [&str; 6] = ["Node", "State", "Term", "Committed", "Applied", "Lag"];
const JOB_COLUMNS: [&str; 5] = ["Job", "State", "Progress", "Kind", "Description"];

pub(crate) async fn page(State(gateway): Shared, call: Call) -> Reply {
    let operations = &gateway.operations;
    let (overview, of_node, jobs) =
        tokio::join!(operations.overview(&call), gateway.node_checks(&call), gateway.open_jobs());
    let Overview { safety, mut checks, status, repair } = overview?;
    checks.extend(of_node);
    let cluster = gateway.meta().cluster_state();

    let waiting = repair.iter().flat_map(|repair| &repair.waiting);
    let content = html! {
        h1 { "Status" }
        p #trouble.note role="alert" hidden { "This node is not responding. The figures are out of date." }
        #live {
            div {
                p.verdict.safe[safety.is_safe()] { (safety) }
                @if safety.is_safe() {
                    p.muted {
                        "Containers and virtual machines count as machines, even if they share a host."
                    }
                }
            }
            div { (findings(checks)) }
            h2 { "Details" }
            .tiles {
                (videos_tile(&status))
                (usage_tile(&status))
                (consensus_tile(&cluster))
                (chunks_tile(repair.as_ref()))
                (survival_tile(&status))
            }
            div { @for note in waiting { p.note.sentence { (with_code(note)) } } }
            (table("Nodes", &NODE_COLUMNS, status.nodes.iter().map(node)))
            (table("Disks", &DISK_COLUMNS, disk_rows(&status.nodes).iter().map(disk)))
            (table("Consensus", &MEMBER_COLUMNS, cluster.members.iter().map(member)))
            (table("Jobs", &JOB_COLUMNS, jobs.unwrap_or_default().iter().map(job)))
        }
    };
    Ok(Frame { title: "Status", is_live: true, lists_problems: true, ..Frame::default() }
        .around(&call, content))
}

/// What `vsctl doctor` finds in the cluster and on this node, failures first.
fn findings(mut checks: Vec<v1::Check>) -> Html {
    checks.retain(|check| CheckStatus::from_name(&check.status) != CheckStatus::Ok);
    checks.sort_by_key(|check| CheckStatus::from_name(&check.status) != CheckStatus::Failed);

    html! {
        h2 { @if checks.is_empty() { "Nothing needs attention" } @else { "What needs attention" } }
        @for check in checks {
            details.panel {
                summary {
                    span.badge data-state=(check.status) { (check.status) }
                    " "
                    strong.sentence { (check.name.replace('-', " ")) }
                    ": " (with_code(&check.detail))
                }
                p { "What to do: " (with_code(&check.remedy)) }
            }
        }
    }
}

fn tile(name: &str, figure: &str, detail: &str) -> Html {
    html! { .panel { p.muted { (name) } strong { (figure) } p.muted { (detail) } } }
}

fn videos_tile(status: &v1::StatusResponse) -> Html {
    let counts = status.videos_by_status.iter();
    let listed = counts.filter(|(name, _)| *name != VideoStatus::Trashed.name());
    let videos: u64 = listed.map(|(_, count)| count).sum();
    tile("Videos", &videos.to_string(), &human_bytes(status.logical_bytes))
}

fn consensus_tile(cluster: &v1::ClusterState) -> Html {
    let leader = match cluster.leader {
        Some(leader) => format!("Leader: {}", node_name(leader)),
        None => "No leader".to_owned(),
    };
    tile("Consensus", &leader, &format!("term {} · {}", cluster.term, fault_tolerance(cluster)))
}

fn usage_tile(status: &v1::StatusResponse) -> Html {
    let note = match status.space.and_then(|space| space.room_bytes) {
        Some(room) => format!("{} more video fits", human_bytes(room)),
        None => "across all machines".to_owned(),
    };
    tile("Disk usage", &human_bytes(status.physical_bytes), &note)
}

fn survival_tile(status: &v1::StatusResponse) -> Html {
    let Some(losses) = status.survivable_losses else { return html! {} };
    let at_risk = vs_json::cluster::videos_and_files(status.videos_at_risk, status.files_at_risk);
    if let Some(copies) = vs_wire::disk_copies(&status.nodes).map(u64::from)
        && at_risk.is_none()
    {
        return tile(
            "Redundancy",
            &copies_on_disks(copies),
            if copies > 1 { "any one disk can fail" } else { "a disk failure can lose videos" },
        );
    }

    let note = match at_risk {
        None => "can fail without losing a video".to_owned(),
        Some(at_risk) => format!("can fail; {at_risk} at risk"),
    };
    tile("Redundancy", &counted(losses, "node"), &note)
}

fn chunks_tile(repair: Option<&v1::RepairStatusResponse>) -> Html {
    let Some(repair) = repair else {
        return tile("Chunks", "Unknown", "the leader is not responding");
    };

    let figure = match (repair.chunks_missing, repair.chunks_degraded) {
        (0, 0) => "Healthy".to_owned(),
        (0, degraded) => format!("{degraded} degraded"),
        (missing, _) => format!("{missing} missing"),
    };
    tile("Chunks", &figure, &format!("repair is {}", repair.state))
}

fn table(title: &str, headings: &[&str], rows: impl ExactSizeIterator<Item = Html>) -> Html {
    html! {
        h2 { (title) }
        .panel.scroll tabindex="0" {
            @if rows.len() == 0 {
                p.muted { "None at the moment." }
            } @else {
                table {
                    tr { @for heading in headings { th { (heading) } } }
                    @for row in rows { tr { (row) } }
                }
            }
        }
    }
}

fn name_and_state(name: String, state: &str) -> Html {
    html! { td { (name) } td { span.badge data-state=(state) { (state) } } }
}

fn node(node: &v1::NodeInfo) -> Html {
    html! {
        (name_and_state(node_name(node.id), &node.state))
        td {
            progress aria-hidden="true" value=(node.disk_used_bytes) max=(node.disk_total_bytes.max(1)) {

            }
            (human_bytes(node.disk_used_bytes)) " of " (human_bytes(node.disk_total_bytes))
        }
        td { (node.chunks) }
        td { (node.addr) }
        td { (node.roles.join(", ")) }
    }
}

fn disk(row: &DiskRow) -> Html {
    let count = |count: Option<u64>| count.map(|count| count.to_string());
    html! {
        (name_and_state(row.path.clone(), row.state))
        @for cell in [row.room_bytes.map(human_bytes), count(row.healed_chunks), count(row.sole_videos), row.disk.clone()] {
            td { (cell.as_deref().unwrap_or("–")) }
        }
        td { (row.node) }
    }
}

fn member(member: &v1::Member) -> Html {
    html! {
        (name_and_state(node_name(member.id), &member.state))
        @for figure in [member.term, member.commit, member.applied, member.lag] { td { (figure) } }
    }
}

fn job(job: &v1::Job) -> Html {
    html! {
        (name_and_state(JobId(job.id).to_string(), &job.state))
        td { progress aria-label="Done" value=(job.bytes_done) max=(job.bytes_total.max(1)) {} }
        td { (job.kind) }
        td { (job.what) }
    }
}
