//! `vsctl session …`: lists, resumes and cancels uploads.

use std::{path::PathBuf, time::Duration};

use clap::{Args, Subcommand, ValueHint};
use clap_complete::ArgValueCompleter;
use futures::future::join_all;
use vs_client::{cli::OutputFormat, rpc};
use vs_core::{
    error::{ErrorCode, Exit, Failure},
    id::UploadId,
    limit::{ID_PREFIX_MIN, PAGE_ITEMS_MAX},
    text::sanitize,
    unit::human_bytes,
};
use vs_json::{values::non_empty, video::SessionRow};
use vs_wire::v1;
use vsctl_base::text::short_id;
use vsctl_terminal::{app::App, output};
use vsctl_transfer::{
    scan::{files::collect_inputs, selection::FolderOptions},
    upload::{limits::BandwidthLimit, options::VideoOptions, transfer::TransferOptions},
};

use super::{batch::Batch, dry_run::Plan, flags::TransferArgs, outcome::UPLOAD_OUTCOMES};
use crate::{completion, tables::video::SESSIONS};

const AFTER_HELP: &str = "\
Examples:
  vsctl session ls
  vsctl session resume 5d1f07c2 bunny.mp4";
const LS_AFTER_HELP: &str = "\
Examples:
  vsctl session ls
  vsctl session ls --all -o json";
const RESUME_AFTER_HELP: &str = "\
Examples:
  vsctl session resume 5d1f07c2 bunny.mp4
  vsctl session resume 5d1f07c2 bunny.mp4 --bwlimit 2MiB/s";
const CANCEL_AFTER_HELP: &str = "\
Examples:
  vsctl session cancel 5d1f07c2
  vsctl session cancel 5d1f07c2 --dry-run";

/// List, resume and cancel uploads in flight
#[derive(Debug, Subcommand)]
#[command(after_help = AFTER_HELP)]
pub(crate) enum SessionCommand {
    #[command(alias = "list")]
    Ls(LsArgs),
    Resume(ResumeArgs),
    Cancel(CancelArgs),
}

/// List uploads in flight
#[derive(Args, Debug)]
#[command(after_help = LS_AFTER_HELP)]
pub(crate) struct LsArgs {
    /// Include finished sessions
    #[arg(short, long)]
    all: bool,
}

/// Resume an upload, even if another machine started it
#[derive(Args, Debug)]
#[command(after_help = RESUME_AFTER_HELP)]
pub(crate) struct ResumeArgs {
    /// The session's id or a unique prefix
    #[arg(value_name = "ID", add = ArgValueCompleter::new(completion::sessions))]
    id: String,
    /// The file that was being uploaded
    #[arg(value_name = "PATH", value_hint = ValueHint::FilePath)]
    path: PathBuf,
    #[command(flatten)]
    transfer: TransferArgs,
}

/// Cancel an upload and delete its data
#[derive(Args, Debug)]
#[command(after_help = CANCEL_AFTER_HELP)]
pub(crate) struct CancelArgs {
    /// The session's id or a unique prefix
    #[arg(value_name = "ID", add = ArgValueCompleter::new(completion::sessions))]
    id: String,
}

/// Runs a subcommand of `vsctl session`.
pub(crate) async fn run(command: SessionCommand, app: &App) -> anyhow::Result<Exit> {
    match command {
        SessionCommand::Ls(args) => ls(args, app).await,
        SessionCommand::Resume(args) => resume(args, app).await,
        SessionCommand::Cancel(args) => cancel(args, app).await,
    }
}

async fn ls(args: LsArgs, app: &App) -> anyhow::Result<Exit> {
    SESSIONS.check(&app.style)?;
    let sessions =
        fetch_sessions(args.all, app).await?.into_iter().map(|session| with_progress(session, app));
    let rows: Vec<_> = join_all(sessions).await.iter().map(SessionRow::new).collect();
    output::list(&app.style, &SESSIONS, &rows, None)?;
    if rows.is_empty() && app.style.format == OutputFormat::Table {
        app.ui.message("no uploads in progress");
    }
    Ok(Exit::Ok)
}

/// Adds the offset from the node that receives the upload, since only that node knows it. If it
/// does not answer in time, the offset stays 0.
async fn with_progress(session: v1::Session, app: &App) -> v1::Session {
    const HOST_TIMEOUT: Duration = Duration::from_secs(1);
    if session.state() != v1::SessionState::Receiving || session.durable_offset > 0 {
        return session;
    }

    let ask_host = async {
        let host = app.connect_to(std::slice::from_ref(&session.node_addr)).await.ok()?;
        let states =
            host.upload().watch(v1::WatchRequest { upload: session.upload.clone() }).await.ok()?;
        states.into_inner().message().await.ok()?
    };
    let of_host = tokio::time::timeout(HOST_TIMEOUT, ask_host).await.ok().flatten();
    v1::Session { durable_offset: of_host.map_or(0, |of_host| of_host.durable_offset), ..session }
}

async fn fetch_sessions(include_finished: bool, app: &App) -> Result<Vec<v1::Session>, Failure> {
    let mut items = Vec::new();
    let mut page_token = String::new();
    loop {
        let request =
            v1::ListSessionsRequest { limit: PAGE_ITEMS_MAX, page_token, all: include_finished };
        let page = app.query(request, rpc!(upload.list_sessions)).await?;
        items.extend(page.items);
        page_token = page.next_page_token;
        if page_token.is_empty() {
            return Ok(items);
        }
    }
}

async fn resume(args: ResumeArgs, app: &App) -> anyhow::Result<Exit> {
    let session = find(&args.id, app).await?;
    let id: UploadId = session.upload.parse().map_err(|_| {
        Failure::new(ErrorCode::Internal, "the server sent a session with an invalid id")
    })?;

    UPLOAD_OUTCOMES.check(&app.style)?;
    // The session exists already and keeps the options that it began with.
    let options = VideoOptions { title: non_empty(&session.title), ..VideoOptions::default() };
    let mut inputs = collect_inputs(&[args.path], None, &FolderOptions::default())?.inputs;
    // A session has one file, and a disc may have several recordings.
    inputs.truncate(1);

    if app.dry_run {
        let done = human_bytes(session.durable_offset);
        let id = short_id(&session.upload);
        app.ui.plan(&format!("plan: resume {id} from {done}"));
        return Plan::of_inputs(inputs, &options).print(&options, app);
    }

    let transfer = TransferOptions {
        verifies_duplicates: false,
        encoding: args.transfer.encoding,
        options,
        wait: args.transfer.wait,
        limiter: BandwidthLimit::new(args.transfer.bwlimit),
        resumable: false,
        cluster: String::new(),
        roots: Vec::new(),
        session: Some(id),
    };
    Batch {
        on_trashed: None,
        exports: Vec::new(),
        transfer,
        jobs: 1,
        continue_on_error: false,
        id_file: None,
        kept: Default::default(),
        exported_packs: Default::default(),
        skipped: Default::default(),
    }
    .run(inputs, app)
    .await
}

/// The session in flight whose id starts with `prefix`.
async fn find(prefix: &str, app: &App) -> Result<v1::Session, Failure> {
    let invalid = || Failure::new(ErrorCode::Invalid, format!("`{prefix}` is not a session id"));
    if prefix.len() < ID_PREFIX_MIN || !prefix.chars().all(|c| c.is_ascii_hexdigit() || c == '-') {
        let why = format!("expected at least {ID_PREFIX_MIN} hexadecimal digits");
        return Err(invalid().because(why).hint("list them: `vsctl session ls`"));
    }

    let prefix = prefix.to_ascii_lowercase();
    let mut found: Vec<_> = fetch_sessions(false, app).await?;
    found.retain(|session| session.upload.starts_with(&prefix));
    match found.len() {
        0 => Err(Failure::new(ErrorCode::NotFound, format!("no upload `{prefix}` in progress"))
            .hint("list them: `vsctl session ls --all`")),
        1 => Ok(found.remove(0)),
        _ => {
            let mut failure =
                Failure::new(ErrorCode::Ambiguous, format!("`{prefix}` matches several sessions"));
            failure.why.extend(
                found.iter().map(|session| format!("{}  {}", session.upload, session.file_name)),
            );
            Err(failure.hint("use a longer prefix"))
        }
    }
}

async fn cancel(args: CancelArgs, app: &App) -> anyhow::Result<Exit> {
    SESSIONS.check(&app.style)?;
    let request = v1::SessionRef { upload: args.id, dry_run: app.dry_run };
    let session = app.mutate(request, rpc!(upload.abort)).await?;

    if app.style.format == OutputFormat::Table {
        let upload = format!(
            "the upload of {}  {}",
            sanitize(&session.file_name),
            short_id(&session.upload)
        );
        app.report_change(&format!("cancel {upload}"), &format!("cancelled {upload}"));
    } else {
        output::item(&app.style, &SESSIONS, &SessionRow::new(&session), |_, _| String::new())?;
    }
    Ok(Exit::Ok)
}
