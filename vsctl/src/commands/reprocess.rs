//! `vsctl video reprocess`: has workers make the tracks of videos anew from their originals.

use clap::Args;
use clap_complete::ArgValueCompleter;
use vs_client::rpc;
use vs_core::{
    error::{ErrorCode, Exit, Failure},
    id::JobId,
    text::sanitize,
};
use vs_wire::{JobStatus, v1};
use vsctl_base::text::short_id;
use vsctl_terminal::{
    app::{App, exit_for_batch},
    output::{
        self,
        schema::{Column, Schema, keys, row},
    },
};

use super::{job, names::confirm_unless_all_found};
use crate::completion;

const AFTER_HELP: &str = "\
Examples:
  vsctl video reprocess 8f3c2a1e
  vsctl video reprocess @last --no-wait

The id, title, links, added subtitles and poster are kept. The old tracks
play until the new ones are complete.";

/// Rebuild the tracks of videos from their originals
#[derive(Args, Debug)]
#[command(after_help = AFTER_HELP)]
pub(crate) struct ReprocessArgs {
    /// Ids, unique prefixes, exact titles or @last
    #[arg(value_name = "ID", required = true, add = ArgValueCompleter::new(completion::videos))]
    pub(crate) ids: Vec<String>,
    /// Start the jobs without waiting for them
    #[arg(long)]
    pub(crate) no_wait: bool,
}

row! {
    struct ReprocessRow(video: &v1::Video, job: Option<JobId>) {
        id: String = video.id.clone(),
        title: String = video.title.clone(),
        job: Option<String> = job.map(|job| job.to_string()),
    }
}

static REPROCESSED: Schema = Schema {
    id: "id",
    keys: keys::<ReprocessRow>,
    columns: &[
        Column::text("id", "ID"),
        Column::text("title", "TITLE").essential().elastic(),
        Column::text("job", "JOB"),
    ],
};

/// Runs `vsctl video reprocess`. It goes on after a video that fails.
pub(crate) async fn run(args: ReprocessArgs, app: &App) -> anyhow::Result<Exit> {
    REPROCESSED.check(&app.style)?;
    confirm_unless_all_found(&args.ids, app).await?;

    let mut done = Vec::new();
    let mut failures = Vec::new();
    for typed in &args.ids {
        match reprocess(typed, !args.no_wait, app).await {
            Ok(row) => done.push(row),
            Err(failure) => failures.push(failure),
        }
    }

    if !app.style.is_plain() {
        output::list(&app.style, &REPROCESSED, &done, None)?;
    }
    exit_for_batch(failures, done.len(), app)
}

async fn reprocess(typed: &str, waits: bool, app: &App) -> Result<ReprocessRow, Failure> {
    let request = v1::VideoRef {
        video: app.resolve_video(typed).await?,
        dry_run: app.dry_run,
        with_related: false,
    };
    let opened = app.mutate(request, rpc!(meta.reprocess_video)).await?;
    let video = opened.video.unwrap_or_default();
    let named = format!("{} ({})", sanitize(&video.title), short_id(&video.id));

    let job = opened.job.map(JobId);
    match job {
        None => app.ui.plan(&format!("plan: rebuild the tracks of {named}")),
        Some(job) if !waits => app.ui.message(&format!(
            "rebuilding the tracks of {named}\n  watch it: vsctl job watch {job}"
        )),
        Some(job) => {
            let ended = job::wait_for_job(job, app).await?;
            if ended.status() != JobStatus::Done {
                let what =
                    format!("cannot rebuild the tracks of {named}: {job} is {}", ended.state);
                let hint = format!("see the log: `vsctl job logs {job}`");
                let mut failure = Failure::new(ErrorCode::Conflict, what).hint(hint);
                failure.why.extend(ended.log.last().map(|line| line.text.clone()));
                return Err(failure);
            }
            app.ui.message(&format!("✓ rebuilt the tracks of {named}"));
        }
    }
    Ok(ReprocessRow::new(&video, job))
}
