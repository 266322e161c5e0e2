//! `vsctl status`: the cluster, its nodes and its library on one screen.

use std::time::Duration;

use clap::Args;
use serde_json::{Map, Value};
use vs_client::cli::complete_hint;
use vs_core::{
    error::Exit,
    id::NodeId,
    state::NodeState,
    text::{counted, sanitize},
    unit::rough_duration_in_words,
};
use vs_json::{
    cluster::{ClusterRow, NodeRow, fault_tolerance},
    values::Timestamp,
    video::status_names,
};
use vs_wire::v1;
use vsctl_base::text::short_id;
use vsctl_terminal::{
    app::App,
    output::{
        self,
        human::{self, number, text, timestamp},
        schema::{Schema, keys, row},
        style::Style,
    },
};

use super::{
    last_known::or_last_known,
    node::find::rows_with_latency,
    space::{SpaceRow, space_lines},
};
use crate::tables::node::{NODES, age_of_figures};

const AFTER_HELP: &str = "\
Examples:
  vsctl status
  vsctl status --stale -o json";

/// Show the cluster, its nodes and its library on one screen
#[derive(Args, Debug)]
#[command(after_help = AFTER_HELP)]
pub(crate) struct StatusArgs {}

/// The state of a node that sends no heartbeats.
const DOWN: &str = "down";

row! {
    struct StatusRow(answer: &v1::StatusResponse, endpoint: String, nodes: Vec<NodeRow>) {
        cluster_id: String = answer.cluster_id.clone(),
        version: String = answer.version.clone(),
        started_at: Option<Timestamp> = timestamp(answer.started_at_ms),
        endpoint: String = endpoint,
        cluster: Option<ClusterRow> = answer.cluster.as_ref().map(ClusterRow::new),
        elections: Option<u64> = answer.cluster.as_ref().map(|cluster| cluster.elections),
        last_election_ms: Option<u64> =
            answer.cluster.as_ref().and_then(|cluster| cluster.last_election_ms),
        nodes: Vec<NodeRow> = nodes,
        nodes_down: usize = answer.nodes.iter().filter(|node| node.state == DOWN).count(),
        videos: Map<String, Value> = count_videos(answer),
        logical_bytes: u64 = answer.logical_bytes,
        physical_bytes: u64 = answer.physical_bytes,
        open_sessions: u32 = answer.open_sessions,
        notes: Vec<String> = answer.notes.clone(),
        age_ms: Option<u64> = answer.age_ms,
        space: SpaceRow = SpaceRow::new(answer, answer.space.unwrap_or_default()),
        /// For operators: the known backups, the most recent first.
        backups: Vec<BackupRow> = answer.backups.iter().map(BackupRow::new).collect(),
    }
}

row! {
    struct BackupRow(backup: &v1::BackupStatus) {
        name: String = backup.name.clone(),
        place: String = backup.place.clone(),
        last_run_at: Option<Timestamp> = timestamp(backup.run_at_ms),
        /// How many videos it does not have. Null if that is not known, or if it is damaged or missing.
        missing_videos: Option<u64> = backup.missing_videos,
        damaged: bool = backup.is_damaged,
        /// `present`, `away` if its disk was not mounted, or `missing` if the disk was there without it.
        presence: &'static str = backup.presence().name(),
        last_seen_at: Option<Timestamp> = timestamp(backup.seen_at_ms),
    }
}

/// The number of videos in each status.
fn count_videos(answer: &v1::StatusResponse) -> Map<String, Value> {
    let count = |name: &str| answer.videos_by_status.get(name).copied().unwrap_or(0);
    status_names().map(|name| (name.to_owned(), count(name).into())).collect()
}

static STATUS: Schema = Schema { id: "cluster_id", keys: keys::<StatusRow>, columns: &[] };

/// Runs `vsctl status`.
pub(crate) async fn run(app: &App) -> anyhow::Result<Exit> {
    STATUS.check(&app.style)?;
    or_last_known(app, async |consistency| show(consistency, app).await).await
}

async fn show(consistency: i32, app: &App) -> anyhow::Result<()> {
    let mut answer = app.status_with(consistency).await?;
    answer.nodes.retain(|node| !node.hidden);
    app.print_staleness(answer.age_ms);
    if app.style.is_on_screen()
        && let Some(cluster) = answer.cluster.as_ref()
    {
        for node in &mut answer.nodes {
            node.set_status(cluster.shown_status(node));
        }
    }

    let row =
        StatusRow::new(&answer, app.cluster().addr(), rows_with_latency(&answer.nodes, app).await);
    let cluster = answer.cluster.unwrap_or_default();
    output::item(&app.style, &STATUS, &row, |row, style| {
        render_text(row, &cluster, &answer.backups, style)
    })
}

fn render_text(
    row: &Value,
    cluster: &v1::ClusterState,
    backups: &[v1::BackupStatus],
    style: &Style,
) -> String {
    let up = human::time_ms(row, "started_at").map(|at| style.now_ms.saturating_sub(at));
    let up = up.map_or_else(String::new, |ms| {
        format!("  up {}", rough_duration_in_words(Duration::from_millis(ms)))
    });
    let id = short_id(&text(row, "cluster_id"));
    let mut lines = vec![format!(
        "cluster   {id}  vsd {}{up}  at {}",
        text(row, "version"),
        text(row, "endpoint")
    )];
    lines.push(show_quorum(cluster, style));

    let nodes = row["nodes"].as_array().cloned().unwrap_or_default();
    lines.push(format!("nodes     {}", count_nodes(&nodes)));
    let videos = row["videos"].as_object().into_iter().flatten();
    let counted =
        videos.filter(|(_, n)| n.as_u64() != Some(0)).map(|(name, n)| format!("{n} {name}"));
    let counted: Vec<_> = counted.collect();
    lines.push(format!(
        "videos    {}",
        if counted.is_empty() { "none".to_owned() } else { counted.join(" · ") }
    ));
    lines.extend(space_lines(&row["space"], style));
    if cluster.leader.is_none() && style.is_on_screen() {
        lines.push(
            "risk      unknown: missing copies are not counted or repaired without a leader"
                .to_owned(),
        );
    }
    lines
        .extend(backups.iter().map(|backup| format!("backup    {}", backup.summary(style.now_ms))));
    lines.push(format!("uploads   {} in flight", number(row, "open_sessions")));

    let mut text = lines.join("\n") + "\n\n" + &output::table(style, &NODES, &nodes);
    if style.is_on_screen() {
        text.extend(age_of_figures(&cluster.nodes, cluster.age_ms).map(|ages| ages + "\n"));
    }

    let notes = row["notes"].as_array().into_iter().flatten().filter_map(Value::as_str);
    let notes: String =
        notes.map(|note| format!("! {}\n", sanitize(&complete_hint(note)))).collect();
    if !notes.is_empty() {
        text.push_str(&format!("\n{notes}"));
    }
    text
}

/// One line on the leader, the voters and the elections.
fn show_quorum(cluster: &v1::ClusterState, style: &Style) -> String {
    let voters = if style.is_on_screen() {
        cluster.quorum_summary()
    } else {
        format!("voters {} · quorum {}", cluster.voters, cluster.quorum)
    };
    let term = cluster.term;
    let leader = match cluster.leader {
        Some(leader) => format!("{} leads term {term}", NodeId(leader)),
        None => format!("no leader in term {term}"),
    };
    let ago = |ms| format!(", the last {} ago", rough_duration_in_words(Duration::from_millis(ms)));
    let last = cluster.last_election_ms.map_or_else(String::new, ago);
    let elections = format!("{} seen{last}", counted(cluster.elections, "election"));
    format!("quorum    {leader} · {voters} · {} · {elections}", fault_tolerance(cluster))
}

/// `2 up · 1 down (n3)`: lists the nodes that are not up.
fn count_nodes(nodes: &[Value]) -> String {
    let mut states: Vec<(String, Vec<String>)> = Vec::new();
    for node in nodes {
        let state = text(node, "state");
        let id = text(node, "id");
        match states.iter_mut().find(|(known, _)| *known == state) {
            Some((_, ids)) => ids.push(id),
            None => states.push((state, vec![id])),
        }
    }

    let shown = |(state, ids): &(String, Vec<String>)| match NodeState::from_name(state) {
        NodeState::Up => format!("{} up", ids.len()),
        _ => format!("{} {state} ({})", ids.len(), ids.join(" ")),
    };
    if states.is_empty() {
        "none".to_owned()
    } else {
        states.iter().map(shown).collect::<Vec<_>>().join(" · ")
    }
}

#[cfg(test)]
mod tests {
    use vs_client::cli::OutputFormat;

    use super::*;
    use vsctl_terminal::testing::test_style;

    #[test]
    fn renders_the_status_screen() {
        let answer = v1::StatusResponse {
            cluster_id: "5b7d8f3c-0000-4000-8000-000000000000".to_owned(),
            version: "0.1.0".to_owned(),
            started_at_ms: 1_700_000_000_000,
            cluster: Some(v1::ClusterState {
                leader: Some(1),
                term: 2,
                quorum: 2,
                voters: 3,
                members: [("leader", 1), ("follower", 2), ("down", 3)]
                    .map(|(state, id)| v1::Member {
                        id,
                        state: state.to_owned(),
                        voter: true,
                        ..Default::default()
                    })
                    .to_vec(),
                last_election_ms: Some(61_000),
                elections: 4,
                ..Default::default()
            }),
            videos_by_status: [("ready".to_owned(), 3), ("trashed".to_owned(), 1)].into(),
            logical_bytes: 3 << 30,
            physical_bytes: 9 << 30,
            space: Some(v1::LibrarySpace {
                uploaded_bytes: 1 << 30,
                original_bytes: 1 << 30,
                ..Default::default()
            }),
            notes: vec!["replicas: 3 wanted, 1 node".to_owned()],
            backups: vec![v1::BackupStatus {
                name: "usb".to_owned(),
                run_at_ms: 1_700_000_000_000,
                missing_videos: Some(2),
                ..Default::default()
            }],
            ..Default::default()
        };
        let node = |(id, state): (u64, &str)| {
            NodeRow::new(&v1::NodeInfo { id, state: state.to_owned(), ..Default::default() }, None)
        };
        let nodes = [(1, "up"), (2, "up"), (3, "down")].map(node).to_vec();
        let row = serde_json::to_value(StatusRow::new(&answer, "127.0.0.1:7400".to_owned(), nodes))
            .unwrap();
        assert_eq!(row["cluster"]["leader"], "n1");
        assert_eq!(row["videos"]["failed"], 0);
        let expected = "\
cluster   5b7d8f3c  vsd 0.1.0  up 3 minutes  at 127.0.0.1:7400
quorum    n1 leads term 2 · voters 3 · quorum 2 · can lose 0 voters · 4 elections seen, the last 1 minute ago
nodes     2 up · 1 down (n3)
videos    3 ready · 1 trashed
uploaded  1.0 GiB
stored    9.0 GiB = 2.0 GiB playable tracks + 1.0 GiB for originals + 6.0 GiB copies and parity
on disk   0 B = 0 B chunks + 0 B metadata + 0 B reserves
free      0 B for chunks, of 0 B total
backup    usb 3 minutes ago, 2 videos not in it
uploads   0 in flight

NODE  ADDR  ROLES  ZONE  STATE       DISK  CHUNKS  LATENCY  VERSION
n1    –            –     up     0 B / 0 B       0        –  –
n2    –            –     up     0 B / 0 B       0        –  –
n3    –            –     down           –       –        –  –

! replicas: 3 wanted, 1 node
";
        assert_eq!(
            render_text(
                &row,
                &answer.cluster.unwrap(),
                &answer.backups,
                &test_style(OutputFormat::Table)
            ),
            expected
        );
    }
}
