//! Asks the cluster for what `vsctl top` shows, and makes the text of each pane.

use std::time::{Duration, Instant};

use futures::future::join_all;
use vs_client::{cli::OutputFormat, connect::FailoverClient, rpc};
use vs_core::{
    error::Failure,
    limit::PAGE_ITEMS_MAX,
    text::{counted, sanitize},
    unit::format_length,
};
use vs_json::{
    cluster::{JobRow, MemberRow},
    values::node_name,
    video::VideoRow,
};
use vs_wire::v1;
use vsctl_base::{clock::now_ms, text::short_id};
use vsctl_terminal::{
    app::App,
    output::{self, human, style::Style},
};

use super::{
    activity::ActivityHistory,
    screen::{PANES, Pane, Screen},
};
use crate::{
    commands::{
        live::stream::fetch_streams, logs::insert_incidents, node::find::rows_with_latency,
        status::show_quorum,
    },
    tables::{
        cluster::MEMBERS,
        job::JOBS,
        node::{NODES, age_of_figures},
        video::VIDEOS,
    },
};

/// The most videos and events to fetch.
const ROWS_MAX: u32 = 100;
const NOTES_MAX: usize = 3;
const PLAYBACKS_TIMEOUT: Duration = Duration::from_secs(1);
/// A lower screen shows only the worst problem.
const LINES_FOR_ALL_NOTES: u16 = 30;
/// The graphs get half of the lines beyond these.
const LINES_WITHOUT_GRAPHS: u16 = 24;

/// Fetches the next frame for a screen of this size, and adds a sample to `activity`.
pub(super) async fn fetch(
    app: &App,
    (columns, lines): (u16, u16),
    activity: &mut ActivityHistory,
) -> Result<Screen, Failure> {
    let consistency = v1::Consistency::Stale.into();
    let limit = ROWS_MAX;
    // The cluster keeps fewer jobs than this, and lists the oldest first.
    let jobs = v1::ListJobsRequest { consistency, limit: PAGE_ITEMS_MAX, ..Default::default() };
    let videos =
        v1::ListVideosRequest { consistency, limit, newest_first: true, ..Default::default() };
    let (streams, mut status, jobs, videos, mut events) = tokio::try_join!(
        fetch_streams(app),
        app.stale_status(),
        app.query(jobs, rpc!(admin.list_jobs)),
        app.query(videos, rpc!(meta.list_videos)),
        app.query(v1::TailRequest { after: None, limit }, rpc!(operations.list_events)),
    )?;
    status.nodes.retain(|node| !node.hidden);
    let cluster = status.cluster.unwrap_or_default();
    for node in &mut status.nodes {
        node.set_status(cluster.shown_status(node));
    }
    activity.record(&status.nodes);
    insert_incidents(&mut events.items, events.incidents);

    // The tables are made without colour, which is added when they are drawn.
    let style = &Style {
        color: false,
        format: OutputFormat::Table,
        columns: Vec::new(),
        now_ms: now_ms(),
        width: Some(columns.into()),
        ..app.style.clone()
    };

    let summary = format!(
        "cluster   {} · {} · {} stored · {} in flight",
        short_id(&status.cluster_id),
        counted(status.videos_by_status.values().sum::<u64>(), "video"),
        human::bytes(style, status.physical_bytes),
        counted(status.open_sessions, "upload"),
    );
    let notes = note_lines(&status.notes, if lines < LINES_FOR_ALL_NOTES { 1 } else { NOTES_MAX });

    let (nodes, playbacks) =
        tokio::join!(rows_with_latency(&status.nodes, app), playbacks(&status.nodes, app));
    let members: Vec<_> =
        cluster.members.iter().map(|member| MemberRow::new(member, cluster.leader)).collect();
    let jobs: Vec<_> = jobs.items.iter().rev().map(JobRow::new).collect();

    let panes = PANES.map(|pane| match pane {
        Pane::Nodes => output::table(style, &NODES, &nodes),
        Pane::Consensus => output::table(style, &MEMBERS, &members),
        Pane::Jobs if jobs.is_empty() => String::new(),
        Pane::Jobs => output::table(style, &JOBS, &jobs),
        Pane::Videos => {
            output::table(style, &VIDEOS, &Vec::from_iter(videos.items.iter().map(VideoRow::new)))
        }
        Pane::Activity => {
            activity.render(columns.into(), (lines.saturating_sub(LINES_WITHOUT_GRAPHS) / 2).into())
        }
        Pane::Events => events.items.iter().rev().map(|event| event_line(event, style)).collect(),

        Pane::Watching => playbacks.iter().map(playback_line).collect(),
    });
    Ok(Screen {
        header: [summary, show_quorum(&cluster, style)]
            .into_iter()
            .chain(live_line(&streams))
            .chain(notes)
            .collect(),
        panes,
        failure: None,
        fetched_at: Instant::now(),
        ages: age_of_figures(&status.nodes, cluster.age_ms),
        activity: activity.clone(),
        video_ids: videos.items.into_iter().map(|video| video.id).collect(),
    })
}

/// Returns the first problems, and says in the last line if there are more.
fn note_lines(notes: &[String], shown_max: usize) -> Vec<String> {
    let mut lines = Vec::new();
    for (number, note) in (1..=shown_max).zip(notes) {
        let is_cut = number == shown_max && number < notes.len();
        let count = if is_cut { format!("({number} of {}) ", notes.len()) } else { String::new() };
        lines.push(format!("! {count}{}", sanitize(note)));
    }
    lines
}

fn event_line(event: &v1::Line, style: &Style) -> String {
    // An earlier release has no sentences.
    let sentence = if event.sentence.is_empty() { &event.message } else { &event.sentence };
    format!("{:<8}  {}\n", human::when(style, event.at_ms), sanitize(sentence))
}

/// Each node knows the players that report to it. One that does not answer is left out.
async fn playbacks(nodes: &[v1::NodeInfo], app: &App) -> Vec<v1::Playback> {
    let ask = async |node: &v1::NodeInfo| {
        let client = FailoverClient::new(app.connector(), vec![node.addr.clone()]);
        let asking = client.query(
            PLAYBACKS_TIMEOUT,
            v1::ListPlaybacksRequest {},
            rpc!(library.list_playbacks),
        );
        asking.await.map(|answer| answer.value.items).unwrap_or_default()
    };
    let mut all =
        join_all(nodes.iter().filter(|node| node.status().is_up()).map(ask)).await.concat();

    // Behind a proxy, one player reports to several nodes.
    let viewing = |it: &v1::Playback| (it.account.clone(), it.is_by_link, it.video.clone());
    all.sort_by_cached_key(|playback| (viewing(playback), playback.age_ms));
    all.dedup_by_key(|playback| viewing(playback));
    all
}

fn playback_line(playback: &v1::Playback) -> String {
    let who = match (playback.account.as_str(), playback.is_by_link) {
        ("", _) => "somebody".to_owned(),
        (account, true) => format!("a guest of {account}"),
        (account, false) => account.to_owned(),
    };
    let length = format_length(playback.duration_ms);
    let place =
        playback.position_ms.map(|at_ms| format!(" at {} of {length}", format_length(at_ms)));
    sanitize(&format!("{who} is watching “{}”{}", playback.title, place.unwrap_or_default())) + "\n"
}

/// `None` while no stream is live.
fn live_line(streams: &[v1::Stream]) -> Option<String> {
    let describe = |stream: &v1::Stream| {
        let place =
            stream.node.map_or("reconnecting".to_owned(), |node| format!("at {}", node_name(node)));
        format!("{} ({place}, {})", sanitize(&stream.title), counted(stream.viewers, "viewer"))
    };
    let live = Vec::from_iter(
        streams.iter().filter(|stream| stream.state() == v1::StreamState::Live).map(describe),
    );
    (!live.is_empty()).then(|| format!("live      {}", live.join(" · ")))
}
