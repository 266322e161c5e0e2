//! `vsctl job …`: background jobs of the cluster. Other commands that start a job wait for it with
//! the same functions.

use std::{
    collections::{HashMap, HashSet},
    time::{Duration, Instant},
};

use clap::{Args, Subcommand};
use clap_complete::ArgValueCompleter;
use serde_json::Value;
use vs_client::{cli::OutputFormat, rpc};
use vs_core::{
    error::{ErrorCode, Exit, Failure},
    id::JobId,
    limit::PAGE_ITEMS_MAX,
    text::sanitize,
    unit::{human_bytes, human_duration},
};
use vs_json::cluster::JobRow;
use vs_wire::{
    JobStatus,
    v1::{self, JobAction},
};
use vsctl_base::ui::ProgressTask;
use vsctl_terminal::{
    app::App,
    output::{
        self,
        human::{self, number, text},
        style::Style,
    },
};

use crate::{
    completion,
    tables::{
        job::{JOB_EVENTS, JOBS, JobEventRow, show_progress},
        maintenance::show_rate,
        node::MoveStats,
    },
};

/// How often a waiting command asks for the progress.
pub(crate) const POLL_INTERVAL: Duration = Duration::from_millis(500);

const AFTER_HELP: &str = "\
Examples:
  vsctl job ls
  vsctl job watch j7";
const LS_AFTER_HELP: &str = "\
Examples:
  vsctl job ls
  vsctl job ls --all -o json";
const SHOW_AFTER_HELP: &str = "\
Examples:
  vsctl job show j7
  vsctl job show j7 -o json";
const WATCH_AFTER_HELP: &str = "\
Examples:
  vsctl job watch j7
  vsctl job watch j7 --progress json

The job keeps running if you interrupt this. Exits 1 if the job failed, 6 if
it was paused or cancelled.";
const LOGS_AFTER_HELP: &str = "\
Examples:
  vsctl job logs j7
  vsctl job logs j7 --utc -o jsonl

Shows the last twenty events, oldest first.";
const PAUSE_AFTER_HELP: &str = "\
Examples:
  vsctl job pause j7
  vsctl job pause j7 --dry-run";
const RESUME_AFTER_HELP: &str = "\
Examples:
  vsctl job resume j7
  vsctl job resume j7 --dry-run";
const CANCEL_AFTER_HELP: &str = "\
Examples:
  vsctl job cancel j7 --dry-run
  vsctl job cancel j7

Work done so far is kept. Cancelling a drain or removal returns the node to
service; a cancelled move restarts on `vsctl rebalance start` or the next layout
change. Repairs can only be paused.";
const RETRY_AFTER_HELP: &str = "\
Examples:
  vsctl job retry j7
  vsctl job retry j7 --dry-run

Starts a new job and prints its id.";

/// Show and control background jobs, such as repairs and moves
#[derive(Debug, Subcommand)]
#[command(after_help = AFTER_HELP)]
pub(crate) enum JobCommand {
    #[command(alias = "list")]
    Ls(LsArgs),
    #[command(aliases = ["get", "describe"])]
    Show(ShowArgs),
    Logs(LogsArgs),
    Watch(WatchArgs),
    Retry(RetryArgs),
    Cancel(CancelArgs),
    Pause(PauseArgs),
    Resume(ResumeArgs),
}

/// List unfinished jobs
#[derive(Args, Debug)]
#[command(after_help = LS_AFTER_HELP)]
pub(crate) struct LsArgs {
    /// Include finished jobs
    #[arg(short, long)]
    all: bool,
}

/// Show the progress of a job
#[derive(Args, Debug)]
#[command(after_help = SHOW_AFTER_HELP)]
pub(crate) struct ShowArgs {
    #[command(flatten)]
    job: JobArg,
}

/// Show the events of a job
#[derive(Args, Debug)]
#[command(after_help = LOGS_AFTER_HELP)]
pub(crate) struct LogsArgs {
    #[command(flatten)]
    job: JobArg,
}

/// Restart a failed or cancelled job
#[derive(Args, Debug)]
#[command(after_help = RETRY_AFTER_HELP)]
pub(crate) struct RetryArgs {
    #[command(flatten)]
    job: JobArg,
}

/// Cancel a job
#[derive(Args, Debug)]
#[command(after_help = CANCEL_AFTER_HELP)]
pub(crate) struct CancelArgs {
    #[command(flatten)]
    job: JobArg,
}

/// Show progress until a job finishes
#[derive(Args, Debug)]
#[command(after_help = WATCH_AFTER_HELP)]
pub(crate) struct WatchArgs {
    #[command(flatten)]
    job: JobArg,
}

/// Pause a job
#[derive(Args, Debug)]
#[command(after_help = PAUSE_AFTER_HELP)]
pub(crate) struct PauseArgs {
    #[command(flatten)]
    job: JobArg,
}

/// Resume a paused job
#[derive(Args, Debug)]
#[command(after_help = RESUME_AFTER_HELP)]
pub(crate) struct ResumeArgs {
    #[command(flatten)]
    job: JobArg,
}

#[derive(Args, Debug)]
struct JobArg {
    /// The job id, from `vsctl job ls`
    #[arg(value_name = "JOB", add = ArgValueCompleter::new(completion::jobs))]
    job: JobId,
}

/// Runs a subcommand of `vsctl job`.
pub(crate) async fn run(command: JobCommand, app: &App) -> anyhow::Result<Exit> {
    let schema = if matches!(command, JobCommand::Logs(_)) { &JOB_EVENTS } else { &JOBS };
    schema.check(&app.style)?;

    match command {
        JobCommand::Logs(args) => logs(args.job.job, app).await,
        JobCommand::Retry(args) => control(args.job.job, JobAction::Retry, app).await,
        JobCommand::Cancel(args) => control(args.job.job, JobAction::Cancel, app).await,
        JobCommand::Ls(args) => ls(&args, app).await,
        JobCommand::Show(args) => show(args.job.job, app).await,
        JobCommand::Watch(args) => watch(args.job.job, app).await,
        JobCommand::Pause(args) => control(args.job.job, JobAction::Pause, app).await,
        JobCommand::Resume(args) => control(args.job.job, JobAction::Resume, app).await,
    }
}

/// All jobs, including finished ones.
pub(crate) async fn fetch_jobs(app: &App) -> Result<Vec<v1::Job>, Failure> {
    let mut jobs = Vec::new();
    let mut page_token = String::new();
    loop {
        let request = v1::ListJobsRequest {
            consistency: app.consistency(),
            limit: PAGE_ITEMS_MAX,
            page_token,
        };
        let page = app.query(request, rpc!(admin.list_jobs)).await?;

        // The age of a stale answer is printed for the first page only.
        if jobs.is_empty() {
            app.print_staleness(page.age_ms);
        }
        jobs.extend(page.items);

        page_token = page.next_page_token;
        if page_token.is_empty() {
            return Ok(jobs);
        }
    }
}

async fn ls(args: &LsArgs, app: &App) -> anyhow::Result<Exit> {
    let jobs = fetch_jobs(app).await?;
    let rows: Vec<_> =
        jobs.iter().filter(|job| args.all || !is_finished(job)).map(JobRow::new).collect();
    output::list(&app.style, &JOBS, &rows, None)?;
    if rows.is_empty() && app.style.format == OutputFormat::Table {
        app.ui.message("no unfinished jobs");
    }
    Ok(Exit::Ok)
}

async fn show(job: JobId, app: &App) -> anyhow::Result<Exit> {
    let job = fetch_job(job, app).await?;
    output::item(&app.style, &JOBS, &JobRow::new(&job), render_text)?;
    for reason in &job.waiting {
        app.ui.message(&format!("! waiting: {}", sanitize(reason)));
    }
    Ok(Exit::Ok)
}

fn render_text(job: &Value, style: &Style) -> String {
    let done = number(job, "chunks_done");
    let total = number(job, "chunks_total");
    let mut lines = vec![
        format!(
            "{}  {}  {}  {}",
            text(job, "id"),
            text(job, "kind"),
            text(job, "state"),
            text(job, "what")
        ),
        format!("  progress  {}, {done}/{total} chunks", show_progress(job, style)),
        format!("  began     {}", human::when_of(job, "began_at", style)),
    ];

    if job["rate_bytes_per_s"].is_u64() {
        let left = human::length(number(job, "eta_ms"));
        lines.push(format!("  rate      {}, {left} left", show_rate(job, style)));
    }
    if job["after"].is_string() {
        lines.push(format!("  after     {}", text(job, "after")));
    }

    let (key, label) =
        if job["ended_at"].is_string() { ("ended_at", "ended") } else { ("updated_at", "as of") };
    lines.push(format!("  {label:<9} {}", human::when_of(job, key, style)));
    lines.join("\n") + "\n"
}

async fn logs(job: JobId, app: &App) -> anyhow::Result<Exit> {
    let lines: Vec<_> = fetch_job(job, app).await?.log.iter().map(JobEventRow::new).collect();
    output::list(&app.style, &JOB_EVENTS, &lines, None)?;
    Ok(Exit::Ok)
}

async fn watch(id: JobId, app: &App) -> anyhow::Result<Exit> {
    let job = wait_for_job(id, app).await?;
    output::item(&app.style, &JOBS, &JobRow::new(&job), render_text)?;
    Ok(exit_code(&job, app)?)
}

/// Pauses, resumes, cancels or restarts a job.
async fn control(id: JobId, action: JobAction, app: &App) -> anyhow::Result<Exit> {
    let request = v1::ControlJobRequest { job: id.0, action: action.into(), dry_run: app.dry_run };
    let job = app.mutate(request, rpc!(admin.control_job)).await?;

    let (plan, done) = match action {
        JobAction::Pause => ("pause", format!("paused {id}\n  resume it: vsctl job resume {id}")),
        JobAction::Cancel => {
            ("cancel", format!("cancelled {id}\n  restart it: vsctl job retry {id}"))
        }
        JobAction::Retry => {
            let new = JobId(job.id);
            ("restart", format!("restarted {id} as {new}\n  watch it: vsctl job watch {new}"))
        }
        _ => ("resume", format!("resumed {id}\n  watch it: vsctl job watch {id}")),
    };
    app.report_change(&format!("{plan} {id} (currently {})", sanitize(&job.state)), &done);
    output::data(&app.style, &JOBS, &JobRow::new(&job))?;
    Ok(Exit::Ok)
}

/// One job, with its events.
pub(crate) async fn fetch_job(job: JobId, app: &App) -> Result<v1::Job, Failure> {
    let request = v1::GetJobRequest { job: job.0, consistency: app.consistency() };
    app.query(request, rpc!(admin.get_job)).await
}

/// Whether a job has ended, with or without success. A paused job has not ended.
pub(crate) fn is_finished(job: &v1::Job) -> bool {
    job.status().is_over()
}

/// Waits until a job has ended or is paused.
pub(crate) async fn wait_for_job(id: JobId, app: &App) -> Result<v1::Job, Failure> {
    app.ui.set_interrupt_message(Some(format!(
        "interrupted; the job is still running: vsctl job watch {id}"
    )));
    let reporter = app.ui.progress_reporter();
    let task = reporter.task(&id.to_string());

    let mut blockers = Blockers::default();
    let job = loop {
        let job = fetch_job(id, app).await?;
        for line in blockers.lasting(&job.waiting, Instant::now()) {
            task.suspend(&|| app.ui.message(&format!("! waiting: {}", sanitize(line))));
        }

        show_job_progress(&task, id, &job);

        if is_finished(&job) || job.status() == JobStatus::Paused {
            break job;
        }
        tokio::time::sleep(POLL_INTERVAL).await;
    };

    app.ui.set_interrupt_message(None);
    Ok(job)
}

fn show_job_progress(task: &ProgressTask, id: JobId, job: &v1::Job) {
    let label = format!("{id} {}", job.kind);
    task.start_stage("running", &label, job.bytes_done, job.bytes_total, "bytes");

    let progress = (job.bytes_done, job.bytes_total);
    let last_event = job.log.last().map(|line| &line.text);
    update_progress(task, progress, job.bytes_per_s, job.eta_ms, last_event);
}

/// What a job has waited for, so that each reason is printed once.
#[derive(Debug, Default)]
struct Blockers {
    first_seen: HashMap<String, Instant>,
    printed: HashSet<String>,
}

impl Blockers {
    /// Most reasons pass within a moment, and are not worth a line.
    const WORTH_A_LINE: Duration = Duration::from_secs(3);

    /// Returns the `reasons` that have lasted long enough to be printed and were not returned before.
    fn lasting<'a>(&mut self, reasons: &'a [String], now: Instant) -> Vec<&'a String> {
        self.first_seen.retain(|reason, _| reasons.contains(reason));

        let mut lasting = Vec::new();
        for reason in reasons {
            let since = *self.first_seen.entry(reason.clone()).or_insert(now);
            if now - since >= Self::WORTH_A_LINE && self.printed.insert(reason.clone()) {
                lasting.push(reason);
            }
        }
        lasting
    }
}

/// Shows the progress, with the rate and the time left, or why the job waits.
pub(crate) fn update_progress(
    task: &ProgressTask,
    (done, total): (u64, u64),
    bytes_per_s: Option<u64>,
    eta_ms: Option<u64>,
    why: Option<&String>,
) {
    task.set(done, total);
    if let (None, Some(why)) = (bytes_per_s, why) {
        return task.note(why);
    }

    let rate = bytes_per_s.map(|rate| format!("{}/s", human_bytes(rate)));
    let left = eta_ms.map(|ms| format!("{} left", human_duration(Duration::from_millis(ms))));
    task.note(&rate.into_iter().chain(left).collect::<Vec<_>>().join(", "));
}

/// The exit code of a command that has waited for a job.
pub(crate) fn exit_code(job: &v1::Job, app: &App) -> Result<Exit, Failure> {
    let id = JobId(job.id);
    let conflict = || Failure::new(ErrorCode::Conflict, format!("{id} is {}", job.state));
    match job.status() {
        JobStatus::Done => Ok(Exit::Ok),
        JobStatus::Paused => Err(conflict().hint(format!("resume it: `vsctl job resume {id}`"))),
        JobStatus::Cancelled => Err(conflict().hint(format!("restart it: `vsctl job retry {id}`"))),
        _ => {
            app.ui.message(&format!(
                "{id} failed: {}\n  see its events: vsctl job logs {id}",
                sanitize(&job.what)
            ));
            Ok(Exit::Failed)
        }
    }
}

/// What a job has moved, and how long it has run.
pub(crate) fn move_stats(job: &v1::Job) -> MoveStats {
    MoveStats {
        chunks: job.chunks_done,
        bytes: job.bytes_done,
        took_ms: job.ended_at_ms.unwrap_or(job.updated_at_ms).saturating_sub(job.began_at_ms),
        reads_failed: job.reads_failed,
    }
}
