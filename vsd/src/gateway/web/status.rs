//! The status page: totals, nodes, consensus, repair and jobs. It needs no quorum.

use axum::extract::State;
use maud::{Markup, html};
use vs_core::{id::JobId, unit::human_bytes};
use vs_json::{cluster::fault_tolerance, values::node_name};
use vs_wire::v1::{self, Consistency, VideoStatus};

use super::frame::Frame;
use crate::{call::Call, gateway::state::Shared, http::problem::Reply};

const NODE_COLUMNS: [&str; 6] = ["Node", "State", "Disk", "Chunks", "Address", "Roles"];
const MEMBER_COLUMNS: [&str; 6] = ["Node", "State", "Term", "Committed", "Applied", "Lag"];
const JOB_COLUMNS: [&str; 5] = ["Job", "State", "Progress", "Kind", "Description"];

pub(crate) async fn page(State(gateway): Shared, call: Call) -> Reply {
    let status = gateway.services.build_status(&call.caller, Consistency::Stale);
    let (status, repair, jobs) = tokio::join!(status, gateway.repair(), gateway.open_jobs());
    let status = status?;
    let cluster = gateway.services.meta.cluster_state();

    let waiting = repair.iter().flat_map(|repair| &repair.waiting);
    let content = html! {
        h1 { "Status" }
        p #trouble.note role="alert" hidden { "This node does not answer. The figures are old." }
        #live {
            .tiles {
                (videos_tile(&status))
                (tile("On disks", &human_bytes(status.physical_bytes), "with redundancy"))
                (consensus_tile(&cluster))
                (chunks_tile(repair.as_ref()))
            }
            div { @for note in status.notes.iter().chain(waiting) { p.note { (note) } } }
            (table("Nodes", &NODE_COLUMNS, status.nodes.iter().map(node)))
            (table("Consensus", &MEMBER_COLUMNS, cluster.members.iter().map(member)))
            (table("Jobs", &JOB_COLUMNS, jobs.unwrap_or_default().iter().map(job)))
        }
    };
    Ok(Frame { title: "Status", is_live: true, ..Frame::default() }.around(&call, content))
}

fn tile(name: &str, figure: &str, detail: &str) -> Markup {
    html! { .panel { p.muted { (name) } strong { (figure) } p.muted { (detail) } } }
}

fn videos_tile(status: &v1::StatusResponse) -> Markup {
    let counts = status.videos_by_status.iter();
    let listed = counts.filter(|(name, _)| *name != VideoStatus::Trashed.name());
    let videos: u64 = listed.map(|(_, count)| count).sum();
    tile("Videos", &videos.to_string(), &human_bytes(status.logical_bytes))
}

fn consensus_tile(cluster: &v1::ClusterState) -> Markup {
    let leader = match cluster.leader {
        Some(leader) => format!("{} leads", node_name(leader)),
        None => "No leader".to_owned(),
    };
    tile("Consensus", &leader, &format!("term {} · {}", cluster.term, fault_tolerance(cluster)))
}

fn chunks_tile(repair: Option<&v1::RepairStatusResponse>) -> Markup {
    let Some(repair) = repair else {
        return tile("Chunks", "Unknown", "the leader does not answer");
    };

    let figure = match (repair.chunks_missing, repair.chunks_degraded) {
        (0, 0) => "Healthy".to_owned(),
        (0, degraded) => format!("{degraded} degraded"),
        (missing, _) => format!("{missing} missing"),
    };
    tile("Chunks", &figure, &format!("repair is {}", repair.state))
}

fn table(title: &str, headings: &[&str], rows: impl ExactSizeIterator<Item = Markup>) -> Markup {
    html! {
        h2 { (title) }
        .panel.scroll {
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

fn name_and_state(name: String, state: &str) -> Markup {
    html! { td { (name) } td { span.badge data-state=(state) { (state) } } }
}

fn node(node: &v1::NodeInfo) -> Markup {
    html! {
        (name_and_state(node_name(node.id), &node.state))
        td {
            progress value=(node.disk_used_bytes) max=(node.disk_total_bytes.max(1)) {}
            (human_bytes(node.disk_used_bytes)) " of " (human_bytes(node.disk_total_bytes))
        }
        td { (node.chunks) }
        td { (node.addr) }
        td { (node.roles.join(", ")) }
    }
}

fn member(member: &v1::Member) -> Markup {
    html! {
        (name_and_state(node_name(member.id), &member.state))
        @for figure in [member.term, member.commit, member.applied, member.lag] { td { (figure) } }
    }
}

fn job(job: &v1::Job) -> Markup {
    html! {
        (name_and_state(JobId(job.id).to_string(), &job.state))
        td { progress value=(job.bytes_done) max=(job.bytes_total.max(1)) {} }
        td { (job.kind) }
        td { (job.what) }
    }
}
