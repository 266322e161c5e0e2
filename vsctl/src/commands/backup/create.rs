//! `vsctl backup create`.

use std::pin::pin;

use clap::Args;
use vs_core::{
    error::{Exit, Failure},
    text::counted,
};
use vsctl_backup::{
    create::{
        prune::PrunePlan,
        run::{CreateOptions, Update, open_locked},
    },
    medium::files::Medium,
    report::Report,
};
use vsctl_terminal::app::App;

use super::{flags::PlaceArgs, report, supervised};

const AFTER_HELP: &str = "\
Examples:
  vsctl backup create /media/usb/films
  vsctl backup create s3://films/backup --key-file backup.key

Later runs remember --as-files, --remote, --keep-days and --keep-months.
Without --verify, each run checks only some of the files in the backup.";

/// Back up videos, details, settings and accounts incrementally
#[derive(Args, Debug)]
#[command(after_help = AFTER_HELP)]
pub(crate) struct CreateArgs {
    #[command(flatten)]
    place: PlaceArgs,
    /// Use server-side encryption (SSE-S3)
    #[arg(long)]
    sse: bool,
    /// Name files by title, for use without V-Stack
    #[arg(long, conflicts_with = "key_file")]
    as_files: bool,
    /// Do not encrypt, even if nodes encrypt at rest
    #[arg(long, conflicts_with = "key_file")]
    no_encrypt: bool,
    /// Read every file, and replace damaged ones
    #[arg(long)]
    verify: bool,
    /// First repair damaged videos from the backup
    #[arg(long)]
    heal: bool,
    /// Delete removed items from backup; asks first
    #[arg(long)]
    prune: bool,
    /// Start a new backup if the old one is missing
    #[arg(long)]
    new: bool,
    /// It is on other hardware, but served locally
    #[arg(long)]
    remote: bool,
    /// Keep daily backups for N days [default: 31]
    #[arg(long, value_name = "N", value_parser = clap::value_parser!(u16).range(..=3_660))]
    keep_days: Option<u16>,
    /// Keep monthly backups for N months [default: 12]
    #[arg(long, value_name = "N", value_parser = clap::value_parser!(u16).range(..=1_200))]
    keep_months: Option<u16>,
}

/// Runs `vsctl backup create`.
pub(super) async fn run(args: CreateArgs, app: &App) -> anyhow::Result<Exit> {
    let ended = Box::pin(run_locked(args, app)).await;
    supervised::report(&ended);
    ended
}

async fn run_locked(args: CreateArgs, app: &App) -> anyhow::Result<Exit> {
    let CreateArgs {
        place,
        sse,
        as_files,
        no_encrypt,
        verify,
        heal,
        prune,
        new,
        remote,
        keep_days,
        keep_months,
    } = args;
    let (place, target) = place.resolve(app).await?;
    let bucket = target.and_then(|target| target.bucket).unwrap_or_default();
    let options = CreateOptions {
        place,
        sse: sse || bucket.asks_server_to_encrypt,
        as_files,
        no_encrypt,
        verify,
        heal,
        new,
        remote,
        keep_days,
        keep_months,
    };
    let report = report::begin(app)?;

    let mut orphaned = pin!(supervised::orphaned());
    let (medium, lock) = tokio::select! {
        opened = open_locked(&options, app) => opened?,
        () = &mut orphaned => return Ok(Exit::Terminated),
    };
    let ended = tokio::select! {
        ended = Box::pin(update(medium, &options, prune, report, app)) => ended,
        () = orphaned => Ok(Exit::Terminated),
    };

    if let Some(lock) = lock {
        lock.release().await;
    }
    ended
}

async fn update(
    medium: Medium,
    options: &CreateOptions,
    prunes: bool,
    mut report: Report<'_>,
    app: &App,
) -> anyhow::Result<Exit> {
    let mut update = Update::run(medium, options, &mut report, app).await?;
    if prunes && let Some(plan) = update.plan_prune(&report) {
        prune(&mut update, &plan, app).await?;
    }
    let unhealed = update.finish(&mut report).await;

    if supervised::is_supervised() {
        return supervised::outcome(report::print(report, "copied", true, app)?);
    }
    report::finish(report, "copied", unhealed, app)
}

/// Shows a plan, and carries it out if the user agrees. Its videos are in the report.
async fn prune(update: &mut Update<'_>, plan: &PrunePlan, app: &App) -> Result<(), Failure> {
    let files = counted(plan.files.len(), "replaced file");
    if !app.dry_run {
        let videos = counted(plan.videos.len(), "removed video");
        let also = match plan.accounts.len() {
            0 => String::new(),
            count => format!(", {}", counted(count, "removed account")),
        };
        app.ui
            .confirm(&format!(
                "permanently delete {videos}{also} and {files} from all backup runs?"
            ))
            .await?;
    }

    update.prune(plan).await?;

    if !plan.accounts.is_empty() {
        let names = plan.accounts.join(", ");
        app.report_change(
            &format!("delete the accounts {names}"),
            &format!("deleted the accounts {names}"),
        );
    }
    if !plan.files.is_empty() {
        app.report_change(&format!("delete {files}"), &format!("deleted {files}"));
    }
    Ok(())
}
