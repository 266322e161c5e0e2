//! The status page: totals, nodes, consensus, repair and jobs. It needs no quorum.

use axum::extract::State;
use maud::{Markup, html};
use vs_client::json::{cluster::fault_tolerance, values::node_name};
use vs_core::{id::JobId, unit::human_bytes};
use vs_wire::v1::{self, Consistency};

use super::frame::Frame;
use crate::gateway::{http::Reply, state::Shared};

pub(crate) async fn page(State(gateway): Shared) -> Reply {
    let (status, repair, jobs) = tokio::join!(
        gateway.services.build_status(Consistency::Stale),
        gateway.repair(),
        gateway.open_jobs()
    );
    let (status, cluster) = (status?, gateway.services.meta.cluster_state());
    let tile = |name: &str, figure: String, detail: String| {
        html! { .panel { p.muted { (name) } strong { (figure) } p.muted { (detail) } } }
    };
    let videos = status
        .videos_by_status
        .iter()
        .filter(|(status, _)| *status != "trashed")
        .map(|(_, count)| count)
        .sum::<u64>();
    let leader = cluster
        .leader
        .map_or("No leader".to_owned(), |leader| format!("{} leads", node_name(leader)));
    let (chunks, repairing) = repair.as_ref().map_or(
        ("Unknown".to_owned(), "the leader does not answer".to_owned()),
        |repair| {
            let figure = match (repair.chunks_missing, repair.chunks_degraded) {
                (0, 0) => "Healthy".to_owned(),
                (0, degraded) => format!("{degraded} degraded"),
                (missing, _) => format!("{missing} missing"),
            };
            (figure, format!("repair is {}", repair.state))
        },
    );
    let content = html! {
        h1 { "Status" }
        p #trouble.note role="alert" hidden { "This node does not answer. The figures are old." }
        #live {
            .tiles {
                (tile("Videos", videos.to_string(), human_bytes(status.logical_bytes)))
                (tile("On disks", human_bytes(status.physical_bytes), "with redundancy".to_owned()))
                (tile("Consensus", leader, format!("term {} · {}", cluster.term, fault_tolerance(&cluster))))
                (tile("Chunks", chunks, repairing))
            }
            div {
                @for note in status.notes.iter().chain(repair.iter().flat_map(|repair| &repair.waiting)) { p.note { (note) } }
            }
            (table("Nodes", &["Node", "State", "Disk", "Chunks", "Address", "Roles"], status.nodes.iter().map(node)))
            (table("Consensus", &["Node", "State", "Term", "Committed", "Applied", "Lag"], cluster.members.iter().map(member)))
            (table("Jobs", &["Job", "State", "Progress", "Kind", "Description"], jobs.unwrap_or_default().iter().map(job)))
        }
    };
    Ok(Frame { title: "Status", is_live: true, ..Frame::default() }.around(content))
}

fn table(title: &str, headings: &[&str], rows: impl ExactSizeIterator<Item = Markup>) -> Markup {
    html! {
        h2 { (title) }
        .panel.scroll {
            @if rows.len() == 0 { p.muted { "None at the moment." } }
            @else { table { tr { @for heading in headings { th { (heading) } } } @for row in rows { tr { (row) } } } }
        }
    }
}

fn name_and_state(name: String, state: &str) -> Markup {
    html! { td { (name) } td { span.badge data-state=(state) { (state) } } }
}

fn node(node: &v1::NodeInfo) -> Markup {
    let (used, total) = (node.disk_used_bytes, node.disk_total_bytes);
    html! {
        (name_and_state(node_name(node.id), &node.state))
        td { progress value=(used) max=(total.max(1)) {} (human_bytes(used)) " of " (human_bytes(total)) }
        td { (node.chunks) } td { (node.addr) } td { (node.roles.join(", ")) }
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
        td { progress value=(job.bytes_done) max=(job.bytes_total.max(1)) {} } td { (job.kind) } td { (job.what) }
    }
}
