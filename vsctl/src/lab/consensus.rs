//! `vsctl lab consensus`: one chunk's write and one Raft round, from the steps that the nodes have
//! recorded.

use std::{
    collections::HashMap,
    time::{Duration, UNIX_EPOCH},
};

use clap::{Args, ValueEnum};
use futures::future::join_all;
use serde::Serialize;
use vs_client::connect::Client;
use vs_core::{
    error::{ErrorCode, Exit, Failure},
    id::NodeId,
};
use vs_wire::{
    StepKind,
    v1::{self, Blow, Step},
};

use super::{
    clips::TestVideos,
    cluster::Cluster,
    upload::{purge_test_video, upload_ready_video},
};
use crate::{
    app::App,
    output::{
        self,
        human::number,
        schema::{Column, Schema, keys},
    },
};

const AFTER_HELP: &str = "\
Examples:
  vsctl lab consensus
  vsctl lab consensus --scenario node-failure -o json

It uploads a test video, edits it and purges it. Times count from the first
step of each part.";
/// The longest that a leader stays dead and that nodes record, if the lab does not end both.
const LAB_MS_MAX: u32 = 60_000;
const RECOVERY_TIMEOUT: Duration = Duration::from_secs(120);
/// Followers learn of a commit with the next heartbeat.
const SETTLE_TIME: Duration = Duration::from_millis(500);
const EDIT_COMMAND: &str = "VideoEdit";

/// Show a chunk's quorum write and a Raft round, step by step
#[derive(Args, Debug)]
#[command(after_help = AFTER_HELP)]
pub(crate) struct ConsensusArgs {
    /// What happens
    #[arg(long, value_name = "NAME", value_enum, default_value_t = Scenario::Normal)]
    scenario: Scenario,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
enum Scenario {
    /// One edit
    Normal,
    /// Three edits at once, through different nodes
    Concurrent,
    /// The leader is killed first
    NodeFailure,
    /// Two edits at once that expect the same revision
    Conflict,
}

#[derive(Debug, Default, Serialize)]
struct StepRow {
    part: &'static str,
    at_us: u64,
    node: String,
    kind: String,
    peer: Option<String>,
    entries: Vec<u64>,
    text: String,
}

static STEPS: Schema = Schema {
    id: "kind",
    keys: keys::<StepRow>,
    columns: &[
        Column::text("part", "PART"),
        Column::custom("at_us", "MS", |row, _| format!("{:.1}", number(row, "at_us") as f64 / 1e3))
            .right(),
        Column::text("node", "NODE"),
        Column::text("text", "STEP"),
    ],
};

/// Steps, each with the node or client that took it.
type Steps = Vec<(String, Step)>;

/// Plays the scenario while the nodes record their steps, and prints those steps.
pub(crate) async fn run(
    ConsensusArgs { scenario }: ConsensusArgs,
    app: &App,
) -> anyhow::Result<Exit> {
    STEPS.check(&app.style)?;
    let cluster = Cluster::find(app, false).await?;
    cluster.check_size()?;
    let kills = scenario == Scenario::NodeFailure;
    if app.dry_run {
        app.print_plan(&format!(
            "plan: {}upload, edit and purge a test video",
            if kills { "kill the leader; " } else { "" }
        ));
        return Ok(Exit::Ok);
    }

    let _lock = cluster.lock()?;
    let mut clips = TestVideos::from_file_or_ffmpeg(None)?;
    cluster.wait_until_healthy(RECOVERY_TIMEOUT).await?;
    let leader = cluster
        .leader()
        .await
        .ok_or_else(|| Failure::new(ErrorCode::NotLeader, "there is no leader"))?;

    // A leader that is going to be killed is left out.
    let mut nodes = Vec::new();
    let mut endpoints = Vec::new();
    for (at, member) in cluster.members.iter().enumerate() {
        if kills && at == leader {
            continue;
        }
        nodes.push((member.id, cluster.client(at).await?));
        endpoints.push(member.addr.clone());
    }

    // This call starts the recording.
    recorded_steps(&nodes, LAB_MS_MAX, app).await?;
    let mut steps = Steps::new();
    if kills {
        steps.push(own_step(StepKind::Kill, cluster.members[leader].id, "kills the leader,"));
        cluster
            .inject_process_fault(leader, Blow::Kill, Duration::from_millis(LAB_MS_MAX.into()))
            .await?;
    }

    let living = app.for_background(&endpoints);
    app.set_interrupt_message(Some(
        "interrupted; its video is left: vsctl ls --filter tag=lab=consensus".to_owned(),
    ));
    let played: Result<Steps, Failure> = async {
        let video =
            Box::pin(upload_ready_video(clips.next()?, "vsctl lab", "lab=consensus", &living))
                .await?;
        let edits = edit(scenario, &video, &nodes, &living).await;
        tokio::time::sleep(SETTLE_TIME).await;
        let recorded = recorded_steps(&nodes, 0, app).await;
        purge_test_video(video, &living).await?;
        Ok([steps, edits?, recorded?].concat())
    }
    .await;

    living.close().await;
    // The leader comes back even if the scenario has failed.
    if kills {
        cluster.inject_process_fault(leader, Blow::Kill, Duration::ZERO).await?;
        cluster.wait_until_healthy(RECOVERY_TIMEOUT).await?;
    }
    output::list(&app.style, &STEPS, &rows(played?), None)?;
    Ok(Exit::Ok)
}

/// Fetches the steps that the nodes have recorded, and tells them to record for `for_ms`.
async fn recorded_steps(
    nodes: &[(NodeId, Client)],
    for_ms: u32,
    app: &App,
) -> Result<Steps, Failure> {
    let mut steps = Steps::new();
    for (id, client) in nodes {
        let answer = app
            .call_node(
                "RecordSteps",
                client.fault().record_steps(v1::RecordStepsRequest { for_ms }),
            )
            .await?;
        steps.extend(answer.items.into_iter().map(|step| (id.to_string(), step)));
    }
    Ok(steps)
}

/// A step of this client, taken now. Its time is comparable, because the nodes of `vsd dev` have
/// the clock of this machine.
fn own_step(kind: StepKind, peer: NodeId, detail: &str) -> (String, Step) {
    let at_us = UNIX_EPOCH.elapsed().map_or(0, |since| since.as_micros().try_into().unwrap_or(0));
    let step = Step {
        at_us,
        kind: kind.as_str().to_owned(),
        peer: Some(peer.0),
        detail: detail.to_owned(),
        ..Step::default()
    };
    ("client".to_owned(), step)
}

/// Sends the scenario's edits at once, each to another node, and returns the client's steps.
async fn edit(
    scenario: Scenario,
    video: &str,
    nodes: &[(NodeId, Client)],
    app: &App,
) -> Result<Steps, Failure> {
    let (edits, if_revision) = match scenario {
        Scenario::Concurrent => (3, 0),
        Scenario::Conflict => (2, app.load_manifest(video).await?.video.revision),
        Scenario::Normal | Scenario::NodeFailure => (1, 0),
    };

    let one = async |(id, client): &(NodeId, Client)| {
        let request = v1::EditVideoRequest {
            video: video.to_owned(),
            description: Some(id.to_string()),
            if_revision,
            ..Default::default()
        };
        let sent = own_step(StepKind::Request, *id, "sends an edit to");
        match app.call_node("EditVideo", client.meta().edit_video(request)).await {
            Ok(_) => Ok([sent, own_step(StepKind::Done, *id, "is told that it is done, by")]),
            Err(failure) if failure.code.exit_status() == Exit::Conflict => {
                Ok([sent, own_step(StepKind::Refused, *id, "is told of a conflict, by")])
            }
            Err(failure) => Err(failure),
        }
    };

    let mut steps = Steps::new();
    for result in join_all(nodes.iter().take(edits).map(one)).await {
        steps.extend(result?);
    }
    Ok(steps)
}

/// The steps of the election, the first chunk and the edits, in order of time. Heartbeats and other
/// commands are left out.
fn rows(mut steps: Steps) -> Vec<StepRow> {
    steps.sort_by_key(|(_, step)| step.at_us);
    let chunk = steps
        .iter()
        .find(|(_, step)| step.kind() == StepKind::Put)
        .map(|(_, step)| step.chunk.clone());
    let edits: Vec<_> = steps
        .iter()
        .filter(|(_, step)| step.detail == EDIT_COMMAND)
        .flat_map(|(_, step)| step.entries.clone())
        .collect();

    let mut rows: Vec<StepRow> = Vec::new();
    let mut part_starts = HashMap::new();
    for (node, mut step) in steps {
        step.entries.retain(|index| edits.contains(index));
        let part = match step.kind() {
            StepKind::Kill | StepKind::Vote => "election",
            _ if Some(&step.chunk) == chunk.as_ref() => "chunk",
            _ if node == "client" || !step.entries.is_empty() => "raft",
            _ => continue,
        };

        let earlier =
            rows.iter().filter(|row| row.kind == step.kind && row.entries == step.entries).count();
        let at_us = step.at_us - *part_starts.entry(part).or_insert(step.at_us);
        let text = describe(&step, earlier);
        rows.push(StepRow {
            part,
            at_us,
            node,
            kind: step.kind,
            peer: step.peer.map(|id| NodeId(id).to_string()),
            entries: step.entries,
            text,
        });
    }
    rows
}

/// A step in words. `earlier` counts the steps before it of the same kind and with the same
/// entries.
fn describe(step: &Step, earlier: usize) -> String {
    let peer = NodeId(step.peer.unwrap_or(0));
    let detail = &step.detail;
    let entries = step.entries.iter().map(u64::to_string).collect::<Vec<_>>().join(", ");

    match step.kind() {
        StepKind::Put => format!("sends chunk {:.8} to {peer}: {detail}", step.chunk),
        StepKind::Durable => format!(
            "hears that {peer} has synced it: copy {}{}",
            earlier + 1,
            if earlier == 1 { ", a quorum" } else { "" }
        ),
        StepKind::Failed => {
            format!("cannot write it to {peer}: {}", detail.rsplit(": ").next().unwrap_or_default())
        }
        StepKind::Vote => format!("asked {peer} for its vote: {detail}"),
        StepKind::Append => format!("appends the edit to its log as entry {entries}"),
        StepKind::Send => format!("sends entry {entries} to {peer}, as leader of {detail}"),
        StepKind::Ack => format!("hears that {peer} has synced entry {entries}"),
        StepKind::Apply => format!(
            "applies entry {entries}{}{}",
            if earlier == 0 { ": a majority has it" } else { "" },
            if detail == "Rejected" { "; refused" } else { "" }
        ),
        _ => format!("{detail} {peer}"),
    }
}
