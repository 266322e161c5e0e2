//! `vsctl logs` and `vsctl events`: the last lines, and those that follow.

use std::{
    collections::{BTreeMap, BTreeSet},
    pin::pin,
    time::Duration,
};

use clap::Args;
use clap_complete::ArgValueCompleter;
use futures::{Stream, StreamExt, future::join_all, stream};
use vs_client::{connect::FailoverClient, rpc};
use vs_core::{
    error::{ErrorCode, Exit, Failure},
    id::NodeId,
    limit::PAGE_ITEMS_MAX,
    text::{sanitize, shell_quote},
};
use vs_json::values::{Timestamp, node_name, timestamp};
use vs_wire::v1;
use vsctl_base::calls::fetch_nodes;
use vsctl_terminal::{
    app::App,
    output::{
        self,
        schema::{Column, Schema, keys, row},
        style::Style,
        table::paint,
    },
};

use super::node::find::{PING_TIMEOUT, find_member};
use crate::completion;

const POLL_INTERVAL: Duration = Duration::from_millis(500);
/// How often `logs --follow` looks for nodes that have joined, moved or left.
const MEMBERS_INTERVAL: Duration = Duration::from_secs(3);

/// Show the last log lines of all nodes, or of one
#[derive(Args, Debug)]
#[command(after_help = "Examples:\n  vsctl logs\n  vsctl logs n2 --follow\n\nEach node keeps its \
                        last 2000 lines, until it restarts.")]
pub(crate) struct LogsArgs {
    /// Which node [default: all]
    #[arg(value_name = "NODE", add = ArgValueCompleter::new(completion::nodes))]
    node: Option<NodeId>,
    #[command(flatten)]
    pub(crate) tail: TailArgs,
}

// The options that `logs` and `events` share.
#[derive(Args, Debug)]
pub(crate) struct TailArgs {
    /// Print new lines until interrupted
    #[arg(short, long)]
    pub(crate) follow: bool,
    /// Show the last N lines [default: 50]
    #[arg(short = 'n', long, value_name = "N")]
    #[arg(value_parser = clap::value_parser!(u32).range(1..=i64::from(PAGE_ITEMS_MAX)))]
    pub(super) limit: Option<u32>,
}

impl TailArgs {
    pub(super) fn first_lines(&self) -> u32 {
        self.limit.unwrap_or(50)
    }

    pub(super) fn check_format(&self, app: &App) -> Result<(), Failure> {
        if self.follow && app.style.is_document() {
            return Err(Failure::new(
                ErrorCode::Invalid,
                "this output format does not support --follow",
            )
            .hint("use `-o jsonl`"));
        }
        Ok(())
    }
}

row! {
    /// A log line of a node, or an event of the cluster.
    pub(super) struct LineRow(line: v1::Line, node: Option<u64>) {
        seq: u64 = line.seq,
        at: Option<Timestamp> = timestamp(line.at_ms),
        #[serde(skip)]
        at_ms: u64 = line.at_ms,
        node: Option<String> = node.map(node_name),
        /// The level of a log line.
        kind: String = line.kind,
        message: String = line.message,
        #[serde(skip)]
        sentence: String = line.sentence,
        fields: BTreeMap<String, String> = line.fields.into_iter().collect(),
    }
}

static LINES: Schema = Schema {
    id: "seq",
    keys: keys::<LineRow>,
    columns: &[
        Column::time("at", "WHEN"),
        Column::text("node", "NODE"),
        Column::text("kind", "KIND"),
        Column::text("message", "MESSAGE").elastic(),
    ],
};

impl LineRow {
    /// The line for people, with its time in whole seconds. On a terminal an event is a sentence, and in a pipe it keeps the
    /// fields that scripts look for.
    pub(super) fn text(&self, style: &Style) -> String {
        let at = timestamp(self.at_ms / 1_000 * 1_000).map(|at| at.to_string()).unwrap_or_default();
        if style.is_on_screen() && !self.sentence.is_empty() {
            return format!("{at} {}\n", sanitize(&self.sentence));
        }

        let origin = self.node.as_ref().map(|node| {
            format!(
                "{node} {}{} ",
                paint(style, &self.kind, false),
                " ".repeat(5_usize.saturating_sub(self.kind.len()))
            )
        });
        let fields: String = self
            .fields
            .iter()
            .map(|(key, value)| format!("  {key}={}", shell_quote(value)))
            .collect();
        format!(
            "{at} {}{}\n",
            origin.unwrap_or_default(),
            sanitize(&format!("{}{fields}", self.message))
        )
    }
}

/// Where lines come from: the log of a node, or else the events of the cluster.
struct Source {
    node: Option<u64>,
    client: FailoverClient,
    /// The sequence number of the last line that was read. `None` before the first response.
    after: Option<u64>,
    /// The time and the message of each incident of the last response. `None` for programs, whose lines all have a `seq`.
    known_incidents: Option<BTreeSet<(u64, String)>>,
    /// Whether the last request failed.
    is_silent: bool,
}

impl Source {
    fn log_of(node: &v1::NodeInfo, after: Option<u64>, app: &App) -> Self {
        Self {
            node: Some(node.id),
            client: FailoverClient::new(app.connector(), vec![node.addr.clone()]),
            after,
            known_incidents: None,
            is_silent: false,
        }
    }

    /// Fetches the last `first_lines` lines the first time, and afterwards those that are new.
    async fn next(&mut self, first_lines: u32, timeout: Duration) -> Result<Vec<LineRow>, Failure> {
        let node = self.node;
        let limit = if self.after.is_some() { PAGE_ITEMS_MAX } else { first_lines };
        let request = v1::TailRequest { after: self.after, limit };
        let list =
            if node.is_some() { rpc!(operations.list_logs) } else { rpc!(operations.list_events) };
        let v1::Lines { items: mut lines, mut incidents } =
            self.client.query(timeout, request, list).await?.value;
        self.after = lines.last().map(|line| line.seq).or(self.after).or(Some(0));

        // An incident may be learned after a later one, so its time does not tell whether it is new.
        if let Some(known) = &mut self.known_incidents {
            let key = |incident: &v1::Line| (incident.at_ms, incident.message.clone());
            let before = std::mem::replace(known, incidents.iter().map(key).collect());
            incidents.retain(|incident| !before.contains(&key(incident)));
            insert_incidents(&mut lines, incidents);
        }
        Ok(lines.into_iter().map(|line| LineRow::new(line, node)).collect())
    }
}

/// Puts incidents among the events by their time. The events keep the order of the log.
pub(super) fn insert_incidents(events: &mut Vec<v1::Line>, incidents: Vec<v1::Line>) {
    for incident in incidents {
        let before = events.iter().rposition(|event| event.at_ms <= incident.at_ms);
        events.insert(before.map_or(0, |at| at + 1), incident);
    }
}

/// Follows nodes that have joined, moved or left. A node that is not listed is kept, because the
/// list may be older than the previous one.
fn update_members(sources: &mut Vec<Source>, nodes: &[v1::NodeInfo], app: &App) {
    for node in nodes {
        match sources.iter().position(|source| source.node == Some(node.id)) {
            Some(at) if node.is_removed() => {
                sources.remove(at);
            }
            Some(at) if !sources[at].client.endpoints().contains(&node.addr) => {
                sources[at] = Source::log_of(node, sources[at].after, app)
            }
            None if !node.is_removed() => sources.push(Source::log_of(node, Some(0), app)),
            _ => {}
        }
    }
}

/// Runs a plain `vsctl events`.
pub(super) async fn cluster_lines(args: &TailArgs, app: &App) -> anyhow::Result<Exit> {
    let source = Source {
        node: None,
        client: app.cluster().clone(),
        after: None,
        known_incidents: (app.style.is_for_people() && app.style.columns.is_empty())
            .then(BTreeSet::new),
        is_silent: false,
    };
    tail(vec![source], stream::pending(), args, app.call_timeout(), app).await
}

/// Runs `vsctl logs`.
pub(crate) async fn logs(args: LogsArgs, app: &App) -> anyhow::Result<Exit> {
    let all = fetch_nodes(app).await?;
    let nodes = match args.node {
        Some(node) => vec![find_member(&all, node)?],
        None => all.iter().filter(|node| !node.is_removed()).collect(),
    };

    let members = stream::repeat(()).filter_map(|()| async {
        tokio::time::sleep(MEMBERS_INTERVAL).await;
        let mut nodes = fetch_nodes(app).await.ok()?;
        nodes.retain(|node| {
            args.node.is_none_or(|wanted| wanted.0 == node.id && !node.is_removed())
        });
        Some(nodes)
    });

    let sources = nodes.into_iter().map(|node| Source::log_of(node, None, app)).collect();
    tail(sources, members, &args.tail, PING_TIMEOUT, app).await
}

/// Prints the last lines of the sources, and with `--follow` polls for more. `members` yields the
/// current list of nodes from time to time.
async fn tail(
    mut sources: Vec<Source>,
    members: impl Stream<Item = Vec<v1::NodeInfo>>,
    args: &TailArgs,
    timeout: Duration,
    app: &App,
) -> anyhow::Result<Exit> {
    LINES.check(&app.style)?;
    args.check_format(app)?;

    let mut is_first = true;
    let mut members = pin!(members);
    loop {
        let answers =
            join_all(sources.iter_mut().map(|source| source.next(args.first_lines(), timeout)))
                .await;
        let has_never_answered = is_first && answers.iter().all(Result::is_err);
        let mut rows = Vec::new();
        for (source, answer) in sources.iter_mut().zip(answers) {
            let was_silent = std::mem::replace(&mut source.is_silent, answer.is_err());
            match answer {
                Ok(lines) => rows.extend(lines),
                Err(failure)
                    if has_never_answered || failure.code.exit_status() == Exit::NotAllowed =>
                {
                    return Err(failure.into());
                }
                Err(failure) if !was_silent => app.ui.message(&format!(
                    "! {}: {}",
                    source.node.map_or("events".to_owned(), node_name),
                    failure.what
                )),
                Err(_) => {}
            }
        }

        if sources.len() > 1 {
            rows.sort_by_key(|row| row.at_ms);
        }
        // Each source sent up to `limit` lines at first, and the limit is for all of them together.
        let skipped =
            if is_first { rows.len().saturating_sub(args.first_lines() as usize) } else { 0 };
        let rows = &rows[skipped..];
        if app.style.is_for_people() && app.style.columns.is_empty() {
            output::write_sentences(
                &app.style,
                &String::from_iter(rows.iter().map(|row| row.text(&app.style))),
            )?;
        } else if is_first {
            output::list(&app.style, &LINES, rows, None)?;
        } else {
            output::append(&app.style, &LINES, rows)?;
        }

        if !args.follow {
            return Ok(if sources.iter().any(|source| source.is_silent) {
                Exit::Partial
            } else {
                Exit::Ok
            });
        }
        is_first = false;
        // This is also the pause between two polls.
        if let Ok(Some(nodes)) = tokio::time::timeout(POLL_INTERVAL, members.next()).await {
            update_members(&mut sources, &nodes, app);
        }
    }
}
