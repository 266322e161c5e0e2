//! `vsctl lab consensus`: ChunkPaxos and rounds of Raft, from the steps that the nodes have recorded.

mod chunkpaxos;
mod recorder;
mod steps;
mod takeover;
mod timeline;

use std::time::{Duration, UNIX_EPOCH};

use clap::{Args, ValueEnum};
use futures::future::join_all;
use vs_client::connect::Client;
use vs_core::{
    error::{ErrorCode, Exit, Failure},
    id::NodeId,
};
use vs_wire::{
    StepKind,
    v1::{self, Blow, Step},
};
use vsctl_terminal::{app::App, output};

use crate::{
    clips::TestVideos,
    cluster::Cluster,
    site::{Page, Site},
    upload::{purge_test_video, upload_ready_video},
};
use recorder::{LAB_MS_MAX, recorded_steps};
use steps::{STEPS, StepRow, Steps, rows};

const AFTER_HELP: &str = "\
Examples:
  vsctl lab consensus
  vsctl lab consensus --scenario node-failure -o json
  vsctl lab consensus --serve

It uploads a test video, and purges it at the end. The scenario chunkpaxos
changes upload.lease and originals.derive while it runs.";
const RECOVERY_TIMEOUT: Duration = Duration::from_secs(120);
/// Followers learn of a commit with the next heartbeat.
const SETTLE_TIME: Duration = Duration::from_millis(500);

/// Show ChunkPaxos or a round of Raft, step by step
#[derive(Args, Debug)]
#[command(after_help = AFTER_HELP)]
pub struct ConsensusArgs {
    /// Scenario to run [default: chunkpaxos, or with --serve each in turn]
    #[arg(long, value_name = "NAME", value_enum)]
    scenario: Option<Scenario>,
    /// Show the steps in a browser [default: on a free port]
    #[arg(long, value_name = "PORT", num_args = 0..=1, default_missing_value = "0")]
    serve: Option<u16>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
enum Scenario {
    /// An upload whose first writer stalls, and is replaced by a second
    Chunkpaxos,
    /// One edit
    Normal,
    /// Three edits at once, through different nodes
    Concurrent,
    /// The leader is killed first
    NodeFailure,
    /// Two edits at once that expect the same revision
    Conflict,
}

/// Plays the scenario while the nodes record their steps, and prints those steps.
pub(crate) async fn run(
    ConsensusArgs { scenario, serve }: ConsensusArgs,
    app: &App,
) -> anyhow::Result<Exit> {
    STEPS.check(&app.style)?;
    let cluster = Cluster::find(app, false).await?;
    cluster.check_size()?;
    let scenarios = match (scenario, serve) {
        (None, Some(_)) => Scenario::value_variants().to_vec(),
        _ => vec![scenario.unwrap_or(Scenario::Chunkpaxos)],
    };

    if app.dry_run {
        app.ui.plan(&format!(
            "plan: {}upload and purge a test video",
            if scenarios.contains(&Scenario::NodeFailure) { "kill the leader; " } else { "" }
        ));
        return Ok(Exit::Ok);
    }

    let Some(port) = serve else {
        output::list(
            &app.style,
            &STEPS,
            &Box::pin(record(scenarios[0], &cluster, app)).await?,
            None,
        )?;
        return Ok(Exit::Ok);
    };

    let site = Site::bind(port).await?;
    let mut pages = Vec::new();
    for scenario in scenarios {
        let described = scenario.to_possible_value().expect("none is hidden");
        let name = described.get_name().to_owned();
        app.ui.message(&format!("recording the scenario {name}"));

        let steps = Box::pin(record(scenario, &cluster, app)).await?;
        let about = described.get_help().map(ToString::to_string).unwrap_or_default();
        pages.push(Page { name, content: timeline::draw(&about, &steps) });
    }
    site.serve("Consensus, step by step", &pages, app).await
}

async fn record(scenario: Scenario, cluster: &Cluster, app: &App) -> anyhow::Result<Vec<StepRow>> {
    let _lock = cluster.lock()?;
    cluster.wait_until_healthy(RECOVERY_TIMEOUT).await?;
    match scenario {
        Scenario::Chunkpaxos => {
            Ok(chunkpaxos::rows(Box::pin(takeover::record(cluster, app)).await?))
        }
        _ => Box::pin(record_edits(scenario, cluster, app)).await,
    }
}

/// Plays a scenario of Raft: an upload, and then edits of its video.
async fn record_edits(
    scenario: Scenario,
    cluster: &Cluster,
    app: &App,
) -> anyhow::Result<Vec<StepRow>> {
    let kills = scenario == Scenario::NodeFailure;
    let mut clips = TestVideos::from_file_or_ffmpeg(None)?;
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
    app.ui.set_interrupt_message(Some(
        "interrupted; the test video was left behind: vsctl ls --filter tag=lab=consensus"
            .to_owned(),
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
    Ok(rows(played?))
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
        Scenario::Chunkpaxos | Scenario::Normal | Scenario::NodeFailure => (1, 0),
    };

    let one = async |(id, client): &(NodeId, Client)| {
        let request = v1::EditVideoRequest {
            video: video.to_owned(),
            description: Some(id.to_string()),
            if_revision,
            ..Default::default()
        };
        let sent = own_step(StepKind::Request, *id, "sends an edit to");
        match Box::pin(app.call_node("EditVideo", client.meta().edit_video(request))).await {
            Ok(_) => Ok([sent, own_step(StepKind::Done, *id, "receives a confirmation from")]),
            Err(failure) if failure.code.exit_status() == Exit::Conflict => {
                Ok([sent, own_step(StepKind::Refused, *id, "receives a conflict error from")])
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
