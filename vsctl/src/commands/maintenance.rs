//! `vsctl scrub …` and `vsctl compact …`: show, start, pause and stop maintenance of the nodes'
//! disks, which otherwise runs by itself.

use std::time::Duration;

use clap::{Args, Subcommand};
use futures::future::join_all;
use serde::Serialize;
use vs_client::cli::OutputFormat;
use vs_core::{
    error::{ErrorCode, Exit, Failure},
    id::{DirId, NodeId},
    text::sanitize,
    unit::{duration_in_words, human_bytes},
};
use vs_wire::v1::{self, CareAction, CareJob, CareState};
use vsctl_base::{calls::fetch_tiers, ui::ProgressTask};
use vsctl_terminal::{
    app::App,
    output::{self, human, schema::Schema},
};

use super::{
    node::find::{NodeArgs, NodeConnection},
    tier,
};
use crate::tables::maintenance::{
    COMPACTION_CANDIDATES, COMPACTIONS, CompactionCandidateRow, CompactionRow, SCRUBS, ScrubRow,
};

const SCRUB_AFTER_HELP: &str = "\
Examples:
  vsctl scrub status
  vsctl scrub start --node n2 --wait

Every chunk is read and checked automatically at least every 30 days.";
const SCRUB_START_AFTER_HELP: &str = "\
Examples:
  vsctl scrub start --wait
  vsctl scrub start --node n2 --dry-run

Resumes a paused scrub. With --wait, exits 8 if a chunk is damaged.
Without --node it also reads all tiers, which providers may charge for.";
const COMPACT_AFTER_HELP: &str = "\
Examples:
  vsctl compact status
  vsctl compact start --dry-run

Deleting frees most of the space at once; compaction reclaims the rest.";
const COMPACT_START_AFTER_HELP: &str = "\
Examples:
  vsctl compact start --node n2
  vsctl compact start --garbage-percent 5 --dry-run

Resumes a paused compaction.";

/// How often `--wait` asks for the progress.
const POLL_INTERVAL: Duration = Duration::from_millis(500);

/// Verify all chunks on a node's disks, and show progress
#[derive(Debug, Subcommand)]
#[command(after_help = SCRUB_AFTER_HELP)]
pub(crate) enum ScrubCommand {
    Start(ScrubStartArgs),
    /// Show progress, last run and damage found on each node
    #[command(after_help = "\
Examples:
  vsctl scrub status
  vsctl scrub status --node n2 -o json")]
    Status(NodeArgs),
    /// Pause until resumed or started, even across restarts
    #[command(after_help = "\
Examples:
  vsctl scrub pause
  vsctl scrub pause --node n2")]
    Pause(NodeArgs),
    /// Resume where it was paused
    #[command(after_help = "\
Examples:
  vsctl scrub resume
  vsctl scrub resume --node n2")]
    Resume(NodeArgs),
    /// Stop the current pass; the next one starts on schedule
    #[command(after_help = "\
Examples:
  vsctl scrub stop
  vsctl scrub stop --node n2")]
    Stop(NodeArgs),
}

/// Check every chunk now
#[derive(Args, Debug)]
#[command(after_help = SCRUB_START_AFTER_HELP)]
pub(crate) struct ScrubStartArgs {
    #[command(flatten)]
    node: NodeArgs,
    /// Wait until all chunks are checked
    #[arg(long)]
    wait: bool,
}

impl ScrubCommand {
    /// Whether the command lasts as long as the scrub.
    pub(crate) fn waits(&self) -> bool {
        matches!(self, Self::Start(args) if args.wait)
    }
}

/// Reclaim disk space of deleted chunks, and show progress
#[derive(Debug, Subcommand)]
#[command(after_help = COMPACT_AFTER_HELP)]
pub(crate) enum CompactCommand {
    Start(CompactStartArgs),
    /// Show progress and reclaimed space of each node
    #[command(after_help = "\
Examples:
  vsctl compact status
  vsctl compact status --node n2 -o json")]
    Status(NodeArgs),
    /// Pause until resumed or started, even across restarts
    #[command(after_help = "\
Examples:
  vsctl compact pause
  vsctl compact pause --node n2")]
    Pause(NodeArgs),
    /// Resume where it was paused
    #[command(after_help = "\
Examples:
  vsctl compact resume
  vsctl compact resume --node n2")]
    Resume(NodeArgs),
    /// Stop the current run; none starts automatically for an hour
    #[command(after_help = "\
Examples:
  vsctl compact stop
  vsctl compact stop --node n2")]
    Stop(NodeArgs),
}

/// Start compaction now
#[derive(Args, Debug)]
#[command(after_help = COMPACT_START_AFTER_HELP)]
pub(crate) struct CompactStartArgs {
    #[command(flatten)]
    node: NodeArgs,
    /// Compact superblocks with this much garbage [default: node setting]
    #[arg(long, value_name = "N", value_parser = clap::value_parser!(u32).range(1..=99))]
    garbage_percent: Option<u32>,
}

/// Runs a subcommand of `vsctl scrub`.
pub(crate) async fn scrub(command: ScrubCommand, app: &App) -> anyhow::Result<Exit> {
    const JOB: MaintenanceJob = MaintenanceJob::Scrub;
    match command {
        ScrubCommand::Status(node) => {
            let exit = status(JOB, &node, app).await?;
            if app.style.is_for_people() {
                tier::scrub::print_status(&tiers_meant(&node, app).await?, app);
            }
            Ok(exit)
        }
        ScrubCommand::Start(args) => {
            let tiers = tiers_meant(&args.node, app).await?;
            tier::scrub::start(&tiers, app).await?;
            if !args.wait || app.dry_run {
                return control(JOB, CareAction::Start, None, &args.node, app).await;
            }

            let exit = scrub_and_wait(&args.node, app).await?;
            tier::scrub::check_undamaged(&tier::scrub::await_end(&tiers, app).await?)?;
            Ok(exit)
        }
        ScrubCommand::Pause(node) => {
            tier::scrub::pause(&tiers_meant(&node, app).await?, app).await?;
            control(JOB, CareAction::Pause, None, &node, app).await
        }
        ScrubCommand::Resume(node) => {
            tier::scrub::resume(&tiers_meant(&node, app).await?, app).await?;
            control(JOB, CareAction::Resume, None, &node, app).await
        }
        ScrubCommand::Stop(node) => {
            tier::scrub::stop(&tiers_meant(&node, app).await?, app).await?;
            control(JOB, CareAction::Stop, None, &node, app).await
        }
    }
}

/// All tiers, unless a node is named.
async fn tiers_meant(args: &NodeArgs, app: &App) -> Result<Vec<v1::Tier>, Failure> {
    if args.node.is_some() { Ok(Vec::new()) } else { fetch_tiers(app).await }
}

/// Runs a subcommand of `vsctl compact`.
pub(crate) async fn compact(command: CompactCommand, app: &App) -> anyhow::Result<Exit> {
    const JOB: MaintenanceJob = MaintenanceJob::Compact;
    match command {
        CompactCommand::Status(node) => status(JOB, &node, app).await,
        CompactCommand::Start(args) => {
            control(JOB, CareAction::Start, args.garbage_percent, &args.node, app).await
        }
        CompactCommand::Pause(node) => control(JOB, CareAction::Pause, None, &node, app).await,
        CompactCommand::Resume(node) => control(JOB, CareAction::Resume, None, &node, app).await,
        CompactCommand::Stop(node) => control(JOB, CareAction::Stop, None, &node, app).await,
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum MaintenanceJob {
    Scrub,
    Compact,
}

#[derive(Debug, Serialize)]
#[serde(untagged)]
enum MaintenanceRow {
    Scrub(ScrubRow),
    Compact(CompactionRow),
}

impl MaintenanceJob {
    fn to_proto(self) -> CareJob {
        match self {
            Self::Scrub => CareJob::Scrub,
            Self::Compact => CareJob::Compact,
        }
    }

    fn noun(self) -> &'static str {
        match self {
            Self::Scrub => "scrub",
            Self::Compact => "compaction",
        }
    }

    fn command_name(self) -> &'static str {
        match self {
            Self::Scrub => "scrub",
            Self::Compact => "compact",
        }
    }

    fn schema(self) -> &'static Schema {
        match self {
            Self::Scrub => &SCRUBS,
            Self::Compact => &COMPACTIONS,
        }
    }

    fn rows(self, items: &[v1::CareStatus], node: NodeId) -> Vec<MaintenanceRow> {
        let row = |status| match self {
            Self::Scrub => MaintenanceRow::Scrub(ScrubRow::new(status, node)),
            Self::Compact => MaintenanceRow::Compact(CompactionRow::new(status, node)),
        };
        items.iter().map(row).collect()
    }
}

/// The status on the node that was named, or on every node that answers.
async fn status(job: MaintenanceJob, node: &NodeArgs, app: &App) -> anyhow::Result<Exit> {
    job.schema().check(&app.style)?;
    let nodes = match node.node {
        Some(_) => vec![NodeConnection::open(node, app).await],
        None => NodeConnection::open_all(app).await?,
    };
    let fetch = async |at: Result<NodeConnection, Failure>| {
        let at = at?;
        Ok::<_, Failure>((at.node, fetch_status(job, &at, app).await?))
    };

    let mut rows = Vec::new();
    let mut notes: Vec<String> = Vec::new();
    let mut exit = Exit::Ok;
    for answer in join_all(nodes.into_iter().map(fetch)).await {
        match answer {
            Ok((node, items)) => {
                rows.extend(job.rows(&items, node));
                for status in &items {
                    let dir = DirId(status.dir);
                    notes.extend(
                        status.notes.iter().map(|note| format!("{node} {dir}: {}", sanitize(note))),
                    );
                }
            }
            Err(failure) if node.node.is_some() => return Err(failure.into()),
            Err(failure) => {
                app.ui.message(&format!("node skipped: {failure}"));
                exit = Exit::Partial;
            }
        }
    }

    output::list(&app.style, job.schema(), &rows, None)?;
    if app.style.format == OutputFormat::Table {
        for note in &notes {
            app.ui.message(note);
        }
    }
    Ok(exit)
}

async fn fetch_status(
    job: MaintenanceJob,
    at: &NodeConnection,
    app: &App,
) -> Result<Vec<v1::CareStatus>, Failure> {
    let request = v1::GetCareRequest { job: job.to_proto().into() };
    Ok(app.call_node("GetCare", at.client.admin().get_care(request)).await?.items)
}

/// Sends an action to one node, and prints the result.
async fn control(
    job: MaintenanceJob,
    action: CareAction,
    garbage_percent: Option<u32>,
    node: &NodeArgs,
    app: &App,
) -> anyhow::Result<Exit> {
    job.schema().check(&app.style)?;
    let at = NodeConnection::open(node, app).await?;
    let items = send_action(job, action, garbage_percent, &at, app).await?;

    // The plan of a compaction has printed its own rows already.
    let is_compaction_plan =
        app.dry_run && (job, action) == (MaintenanceJob::Compact, CareAction::Start);
    if !app.style.is_for_people() && !is_compaction_plan {
        output::list(&app.style, job.schema(), &job.rows(&items, at.node), None)?;
    }
    Ok(Exit::Ok)
}

async fn send_action(
    job: MaintenanceJob,
    action: CareAction,
    garbage_percent: Option<u32>,
    at: &NodeConnection,
    app: &App,
) -> anyhow::Result<Vec<v1::CareStatus>> {
    let request = v1::OrderCareRequest {
        job: job.to_proto().into(),
        action: action.into(),
        garbage_percent,
        dry_run: app.dry_run,
    };
    let answer = app.call_node("OrderCare", at.client.admin().order_care(request)).await?;
    if app.dry_run {
        print_dry_run(job, action, &answer, at, app)?;
    } else {
        app.ui.message(&action_message(job, action, answer.changed, at.node));
    }
    Ok(answer.items)
}

fn action_message(job: MaintenanceJob, action: CareAction, changed: bool, node: NodeId) -> String {
    let noun = job.noun();
    let command = job.command_name();
    match (action, changed) {
        (CareAction::Start, true) => {
            format!(
                "✓ {noun} started on {node}\n  watch it: vsctl {command} status --node \
                 {node}"
            )
        }
        (CareAction::Start, false) => {
            format!(
                "{noun} is already running on {node}\n  watch it: vsctl {command} status --node \
                 {node}"
            )
        }
        (CareAction::Pause, true) => format!(
            "✓ {noun} paused on {node}, even across restarts\n  resume it: vsctl {command} \
             resume --node {node}"
        ),
        (CareAction::Pause, false) => format!("{noun} is already paused on {node}"),
        (CareAction::Resume, true) => format!("✓ {noun} resumed on {node}"),
        (CareAction::Resume, false) => format!("{noun} was not paused on {node}"),
        (_, true) => format!(
            "✓ {noun} stopped on {node}; the next one starts on schedule\n  prevent that: \
             vsctl {command} pause --node {node}"
        ),
        (_, false) => format!("no {noun} is running on {node}"),
    }
}

fn print_dry_run(
    job: MaintenanceJob,
    action: CareAction,
    answer: &v1::OrderCareResponse,
    at: &NodeConnection,
    app: &App,
) -> anyhow::Result<()> {
    let node = at.node;
    match (job, action) {
        (MaintenanceJob::Scrub, CareAction::Start) => {
            for status in &answer.items {
                let chunks = status.chunks_total;
                let size = human::bytes(&app.style, status.bytes_total);
                let dir = DirId(status.dir);
                let rate = status.bytes_per_s_max;
                let seconds = Duration::from_secs(status.bytes_total.div_ceil(rate.max(1)));
                let about = duration_in_words(seconds);
                let rate = human_bytes(rate);
                let idle =
                    if status.may_use_idle_disk { ", and less if the disk is idle" } else { "" };
                app.ui.plan(&format!(
                    "plan: check {chunks} chunks, {size}, on {node} {dir} at {rate}/s: about \
                     {about}{idle}"
                ));
            }
        }
        (MaintenanceJob::Compact, CareAction::Start) => {
            let rows: Vec<_> =
                answer.plan.iter().map(|plan| CompactionCandidateRow::new(plan, node)).collect();
            if !app.style.is_for_people() {
                return output::list(&app.style, &COMPACTION_CANDIDATES, &rows, None);
            }
            for plan in &answer.plan {
                let moved = human::bytes(&app.style, plan.move_bytes);
                let freed = human::bytes(&app.style, plan.free_bytes);
                let dir = DirId(plan.dir);
                let superblock = plan.superblock;
                app.ui.plan(&format!(
                    "plan: superblock {superblock} of {node} {dir}: move {moved}, free {freed}"
                ));
            }
            if answer.plan.is_empty() {
                app.ui.plan(&format!("plan: no superblock on {node} has enough garbage"));
            }
        }
        (_, action) => {
            let act = match action {
                CareAction::Pause => "pause",
                CareAction::Resume => "resume",
                _ => "stop",
            };
            app.ui.plan(&format!("plan: {act} the {} on {node}", job.noun()));
        }
    }
    Ok(())
}

/// Waits until these scrubs have ended, and returns the status of each chunk directory. Fails if
/// one was paused or stopped.
async fn wait_until_done(
    at: &NodeConnection,
    started: &[v1::CareStatus],
    app: &App,
) -> anyhow::Result<Vec<v1::CareStatus>> {
    let node = at.node;
    app.ui.set_interrupt_message(Some(format!(
        "interrupted; the scrub is still running: vsctl scrub status --node {node}"
    )));

    let reporter = app.ui.progress_reporter();
    let tasks: Vec<ProgressTask> = started
        .iter()
        .map(|status| {
            let label = format!("{node} {}", DirId(status.dir));
            let task = reporter.task(&label);
            task.start_stage("checking", &label, 0, status.bytes_total, "bytes");
            task
        })
        .collect();

    let items = loop {
        let items = fetch_status(MaintenanceJob::Scrub, at, app).await?;
        let mut running = 0;
        for ((status, task), before) in items.iter().zip(&tasks).zip(started) {
            if status.state() == CareState::Paused {
                return Err(Failure::new(
                    ErrorCode::Conflict,
                    format!("the scrub of {node} was paused"),
                )
                .hint(format!("resume it: `vsctl scrub resume --node {node}`"))
                .into());
            }
            if is_same_run(status, before) {
                running += 1;
                task.set(status.bytes_done, status.bytes_total);
            } else if let Some(last) = &status.last {
                task.set(last.bytes, last.bytes);
            }
        }
        if running == 0 {
            break items;
        }
        tokio::time::sleep(POLL_INTERVAL).await;
    };
    drop(tasks);
    drop(reporter);
    app.ui.set_interrupt_message(None);

    if items.iter().any(|status| status.last.as_ref().is_some_and(|last| !last.whole)) {
        return Err(Failure::new(ErrorCode::Conflict, format!("the scrub of {node} was stopped"))
            .hint(format!("start it again: `vsctl scrub start --node {node}`"))
            .into());
    }
    Ok(items)
}

fn is_same_run(now: &v1::CareStatus, then: &v1::CareStatus) -> bool {
    let began = |status: &v1::CareStatus| status.run.as_ref().map(|run| run.began_at_ms);
    began(now).is_some() && began(now) == began(then)
}

async fn scrub_and_wait(node: &NodeArgs, app: &App) -> anyhow::Result<Exit> {
    const JOB: MaintenanceJob = MaintenanceJob::Scrub;
    JOB.schema().check(&app.style)?;
    let at = NodeConnection::open(node, app).await?;
    let started = send_action(JOB, CareAction::Start, None, &at, app).await?;
    let items = wait_until_done(&at, &started, app).await?;

    let damaged: u64 = items.iter().filter_map(|status| Some(status.last.as_ref()?.damaged)).sum();
    if app.style.is_for_people() {
        output::write_sentences(
            &app.style,
            &items.iter().map(|status| scrub_summary(status, at.node, app)).collect::<String>(),
        )?;
    } else {
        output::list(&app.style, JOB.schema(), &JOB.rows(&items, at.node), None)?;
    }

    if damaged == 0 {
        return Ok(Exit::Ok);
    }
    let left: u64 = items.iter().map(|status| status.damaged).sum();
    let failure =
        Failure::new(ErrorCode::Integrity, format!("{damaged} damaged chunks on {}", at.node))
            .because(format!(
                "{} repaired from other replicas so far, {left} left",
                damaged.saturating_sub(left)
            ));
    let hint = match left {
        0 => "no data was lost; monitor that disk".to_owned(),
        _ => format!(
            "list the chunks that are still damaged: `vsctl chunk ls --damaged --node {}`",
            at.node
        ),
    };
    Err(failure.hint(hint).into())
}

/// `✓ n1 d1: 428 chunks checked, all intact  1.3 GiB  12s`.
fn scrub_summary(status: &v1::CareStatus, node: NodeId, app: &App) -> String {
    let last = status.last.unwrap_or_default();
    let dir = DirId(status.dir);
    let chunks = last.chunks;
    let size = human::bytes(&app.style, last.bytes);
    let took_ms = last.ended_at_ms.unwrap_or(last.began_at_ms).saturating_sub(last.began_at_ms);
    let took = duration_in_words(Duration::from_millis(took_ms));
    let (mark, damaged) = match last.damaged {
        0 => ("✓", "all intact".to_owned()),
        damaged => ("✗", format!("{damaged} damaged")),
    };
    format!("{mark} {node} {dir}: {chunks} chunks checked, {damaged}  {size}  {took}\n")
}
