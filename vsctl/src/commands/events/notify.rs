//! `vsctl notify …`: who is told of problems.

use std::path::PathBuf;

use clap::{Args, Subcommand};
use vs_client::{
    cli::secret_file::{read_secret, read_short_text},
    rpc,
};
use vs_core::error::{ErrorCode, Exit, Failure};
use vs_wire::v1::{self, SinkAction};
use vsctl_terminal::{app::App, output};

use crate::tables::events::{NOTIFIERS, NotifierRow};

const ADD_AFTER_HELP: &str = "\
Examples:
  vsctl notify add https://ntfy.sh/TOPIC
  vsctl notify add smtps://me@mail.example.org/me@example.org --secret-file pw
  vsctl notify add https://hc-ping.com/UUID --heartbeat

URLs:
  http[s]://HOST[:PORT]/TOPIC
  smtp[s]://[USER@]HOST[:PORT]/TO[,TO…][?from=ADDRESS&tls=false]

smtp:// requires STARTTLS, unless tls=false. The URL is never shown again.";

/// Get notified when a problem starts or is resolved
#[derive(Debug, Subcommand)]
#[command(after_help = "Examples:\n  vsctl notify add https://ntfy.sh/TOPIC\n  vsctl notify ls")]
pub(crate) enum NotifyCommand {
    /// Send alerts to ntfy or by email; sends a test first
    #[command(alias = "create", after_help = ADD_AFTER_HELP)]
    Add(AddArgs),
    /// List notifiers and their delivery status
    #[command(
        alias = "list",
        after_help = "Examples:\n  vsctl notify ls\n  vsctl notify ls -o json"
    )]
    Ls,
    /// Send a test message
    #[command(after_help = "Examples:\n  vsctl notify test ntfy\n  vsctl notify test mail")]
    Test(NotifierName),
    /// Remove a notifier
    #[command(aliases = ["delete", "remove"])]
    #[command(after_help = "Examples:\n  vsctl notify rm ntfy\n  vsctl notify rm mail --dry-run")]
    Rm(NotifierName),
}

#[derive(Args, Debug)]
pub(crate) struct AddArgs {
    /// An ntfy topic, a mail server or a heartbeat URL
    url: String,
    /// The notifier's name [default: its kind]
    #[arg(long)]
    name: Option<String>,
    /// Call the URL every 5 minutes while all is well
    #[arg(long)]
    heartbeat: bool,
    /// Include video titles in messages
    #[arg(long, conflicts_with = "heartbeat")]
    titles: bool,
    /// File with the ntfy token or the mail password
    #[arg(long, value_name = "FILE")]
    secret_file: Option<PathBuf>,
    /// Trust the CA certificates in this PEM file
    #[arg(long, value_name = "FILE")]
    ca_file: Option<PathBuf>,
}

#[derive(Args, Debug)]
pub(crate) struct NotifierName {
    /// The notifier's name in `vsctl notify ls`
    name: String,
}

/// Healthchecks would wait for a day and an hour, and a check that wants POST ignores a GET without an error.
const HEARTBEAT_ADVICE: &str =
    "set the check's period to 5 minutes and its grace time to 10, and let it accept GET requests";

/// Runs a subcommand of `vsctl notify`.
pub(crate) async fn run(command: NotifyCommand, app: &App) -> anyhow::Result<Exit> {
    NOTIFIERS.check(&app.style)?;
    let dry_run = app.dry_run;
    let adds_heartbeat = matches!(&command, NotifyCommand::Add(args) if args.heartbeat);

    let (notifier, plan, done) = match command {
        NotifyCommand::Ls => {
            let rows: Vec<_> = fetch_notifiers(app).await?.iter().map(row_of).collect();
            output::list(&app.style, &NOTIFIERS, &rows, None)?;
            return Ok(Exit::Ok);
        }
        NotifyCommand::Add(args) => {
            (add(args, app).await?, "send a test, and add", "sent a test, and added")
        }
        NotifyCommand::Test(typed) => {
            let request =
                v1::TestSinkRequest { name: find(typed, app).await?, forwarded: false, dry_run };
            (
                app.query_long_running(request, rpc!(events.test_sink)).await?,
                "send a test to",
                "sent a test to",
            )
        }
        NotifyCommand::Rm(typed) => {
            let name = find(typed, app).await?;
            let request = v1::ControlSinkRequest {
                name,
                action: SinkAction::Remove.into(),
                after: 0,
                dry_run,
            };
            (app.mutate(request, rpc!(events.control_sink)).await?, "remove", "removed")
        }
    };

    let name = &notifier.name;
    app.report_change(&format!("{plan} notifier {name}"), &format!("{done} notifier {name}"));
    if adds_heartbeat && !dry_run {
        app.ui.message(HEARTBEAT_ADVICE);
    }
    output::data(&app.style, &NOTIFIERS, &row_of(&notifier))?;
    Ok(Exit::Ok)
}

async fn add(args: AddArgs, app: &App) -> Result<v1::Sink, Failure> {
    let settings = v1::NotifierSettings {
        name: args.name.unwrap_or_default(),
        url: args.url,
        secret: args.secret_file.as_deref().map(read_secret).transpose()?,
        authorities_pem: args
            .ca_file
            .as_deref()
            .map(read_short_text)
            .transpose()?
            .unwrap_or_default(),
        is_heartbeat: args.heartbeat,
        with_titles: args.titles,
        dry_run: app.dry_run,
    };
    app.mutate_long_running(settings, rpc!(events.add_notifier)).await
}

/// Checks that a name is that of a notifier, and not of another sink.
async fn find(NotifierName { name }: NotifierName, app: &App) -> Result<String, Failure> {
    if fetch_notifiers(app).await?.iter().any(|notifier| notifier.name == name) {
        Ok(name)
    } else {
        Err(Failure::new(ErrorCode::NotFound, format!("notifier {name} not found"))
            .hint("vsctl notify ls"))
    }
}

async fn fetch_notifiers(app: &App) -> Result<Vec<v1::Sink>, Failure> {
    Ok(app.query(v1::ListSinksRequest {}, rpc!(events.list_sinks)).await?.notifiers)
}

fn row_of(sink: &v1::Sink) -> NotifierRow {
    NotifierRow::new(sink, sink.notifier.clone().unwrap_or_default())
}
