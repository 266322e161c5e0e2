//! Asks the cluster for what `vsctl top` shows, and makes the text of each pane.

use std::time::Duration;

use futures::future::join_all;
use serde::Serialize;
use unicode_width::UnicodeWidthStr;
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

use super::screen::{PANES, Pane, Screen};
use crate::{
    app::{App, now_ms},
    commands::{live::stream::fetch_streams, node::find::rows_with_latency, status::show_quorum},
    output::{self, human, schema::Schema, style::Style},
    tables::{
        cluster::MEMBERS,
        job::JOBS,
        node::NODES,
        video::{VIDEOS, short_id},
    },
};

/// The most videos and events to fetch.
const ROWS_MAX: u32 = 100;
const NOTES_MAX: usize = 3;
const PLAYBACKS_TIMEOUT: Duration = Duration::from_secs(1);
/// A title or a description gets at least this much of a line.
const TEXT_COLUMNS_MIN: usize = 40;

/// The columns of a table in a pane.
struct PaneTable {
    schema: &'static Schema,
    columns: &'static [&'static str],
    /// The columns to drop on a narrow screen, least important first.
    optional: &'static [&'static str],
    /// The column at the end, which is shortened where the line ends.
    text: Option<&'static str>,
}

static NODE_TABLE: PaneTable = PaneTable {
    schema: &NODES,
    columns: &["id", "addr", "state", "disk", "chunks", "latency"],
    optional: &["addr", "latency", "chunks"],
    text: None,
};
static MEMBER_TABLE: PaneTable = PaneTable {
    schema: &MEMBERS,
    columns: &["id", "state", "term", "last", "commit", "applied", "match", "lag", "heartbeat"],
    optional: &["match", "last", "applied", "heartbeat"],
    text: None,
};
static JOB_TABLE: PaneTable = PaneTable {
    schema: &JOBS,
    columns: &["id", "kind", "state", "progress", "rate", "eta", "began"],
    optional: &["rate", "kind", "began"],
    text: Some("what"),
};
static VIDEO_TABLE: PaneTable = PaneTable {
    schema: &VIDEOS,
    columns: &["id", "status", "length", "views", "size", "created"],
    optional: &["views", "size", "length"],
    text: Some("title"),
};

impl PaneTable {
    /// The table with as many of its columns as fit.
    fn within<T: Serialize>(&self, width: usize, style: &Style, rows: &[T]) -> String {
        let table = |columns: &[&str]| {
            let columns = columns.iter().map(|name| (*name).to_owned()).collect();
            output::table(&Style { columns, ..style.clone() }, self.schema, rows)
        };
        let room = width.saturating_sub(self.text.map_or(0, |_| TEXT_COLUMNS_MIN));

        let mut columns = self.columns.to_vec();
        for optional in self.optional {
            if table(&columns).lines().all(|line| line.width() <= room) {
                break;
            }
            columns.retain(|column| column != optional);
        }
        columns.extend(self.text);
        table(&columns)
    }
}

/// `width` is that of the screen.
pub(super) async fn fetch(app: &App, width: usize) -> Result<Screen, Failure> {
    let consistency = v1::Consistency::Stale.into();
    let limit = ROWS_MAX;
    // The cluster keeps fewer jobs than this, and lists the oldest first.
    let jobs = v1::ListJobsRequest { consistency, limit: PAGE_ITEMS_MAX, ..Default::default() };
    let videos =
        v1::ListVideosRequest { consistency, limit, newest_first: true, ..Default::default() };
    let (streams, mut status, jobs, videos, events) = tokio::try_join!(
        fetch_streams(app),
        app.stale_status(),
        app.query(jobs, rpc!(admin.list_jobs)),
        app.query(videos, rpc!(meta.list_videos)),
        app.query(v1::TailRequest { after: None, limit }, rpc!(operations.list_events)),
    )?;
    status.nodes.retain(|node| !node.hidden);

    // The tables are made without colour, which is added when they are drawn.
    let style = &Style {
        color: false,
        format: OutputFormat::Table,
        columns: Vec::new(),
        now_ms: now_ms(),
        ..app.style.clone()
    };
    let cluster = status.cluster.unwrap_or_default();
    let summary = format!(
        "cluster   {} · {} · {} on disk · {} in flight",
        short_id(&status.cluster_id),
        counted(status.videos_by_status.values().sum::<u64>(), "video"),
        human::bytes(style, status.physical_bytes),
        counted(status.open_sessions, "upload"),
    );
    let notes = status.notes.iter().take(NOTES_MAX).map(|note| format!("! {}", sanitize(note)));

    let (nodes, playbacks) =
        tokio::join!(rows_with_latency(&status.nodes, app), playbacks(&status.nodes, app));
    let members: Vec<_> =
        cluster.members.iter().map(|member| MemberRow::new(member, cluster.leader)).collect();
    let jobs: Vec<_> = jobs.items.iter().rev().map(JobRow::new).collect();

    let panes = PANES.map(|pane| match pane {
        Pane::Nodes => NODE_TABLE.within(width, style, &nodes),
        Pane::Consensus => MEMBER_TABLE.within(width, style, &members),
        Pane::Jobs if jobs.is_empty() => "none".to_owned(),
        Pane::Jobs => JOB_TABLE.within(width, style, &jobs),
        Pane::Videos => VIDEO_TABLE.within(
            width,
            style,
            &Vec::from_iter(videos.items.iter().map(VideoRow::new)),
        ),
        Pane::Events => events.items.iter().rev().map(|event| event_line(event, style)).collect(),
        Pane::Watching if playbacks.is_empty() => "nobody".to_owned(),
        Pane::Watching => playbacks.iter().map(playback_line).collect(),
    });
    Ok(Screen {
        header: [summary, show_quorum(&cluster)]
            .into_iter()
            .chain(live_line(&streams))
            .chain(notes)
            .collect(),
        panes,
        failure: None,
        video_ids: videos.items.into_iter().map(|video| video.id).collect(),
    })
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
