//! `vsctl sink …`: where events are delivered.

use std::path::PathBuf;

use base64::{Engine, prelude::BASE64_STANDARD};
use clap::{ArgGroup, Args, Subcommand};
use vs_client::{
    cli::{
        secret_file::{read_secret, read_short_text},
        secret_output::restrict_stdout,
    },
    rpc,
};
use vs_core::{
    error::{Exit, Failure},
    text::{counted, sanitize},
};
use vs_wire::v1::{self, SinkAction, SinkState};
use vsctl_base::calls::fetch_sinks;
use vsctl_terminal::{
    app::App,
    output::{self, human},
};

use crate::tables::events::{NEW_SINKS, SINKS, SinkRow};

const ADD_AFTER_HELP: &str = "\
Examples:
  vsctl sink add phone https://example.org/hook --type video.ready,node.down
  vsctl sink add jobs amqp://vstack@rabbit.lan --secret-file rabbit.password

URLs:
  http[s]://HOST[:PORT]/PATH
  amqp[s]://[USER@]HOST[:PORT][/VHOST][?exchange=NAME]
  kafka://[USER@]HOST[:PORT][,HOST…][/TOPIC][?tls=true&sasl=scram-sha-256]

The exchange and the topic are vstack.events by default.";

/// Send events to webhooks, RabbitMQ and Kafka
#[derive(Debug, Subcommand)]
#[command(
    after_help = "Examples:\n  vsctl sink add phone https://example.org/hook\n  vsctl sink ls"
)]
pub(crate) enum SinkCommand {
    /// Deliver new events to a URL
    #[command(alias = "create", after_help = ADD_AFTER_HELP)]
    Add {
        /// A name for the sink
        name: String,
        /// The URL of a webhook, RabbitMQ or Kafka
        url: String,
        #[command(flatten)]
        options: SinkOptions,
    },
    /// List the sinks with their lag and failures
    #[command(alias = "list", after_help = "Examples:\n  vsctl sink ls\n  vsctl sink ls -o json")]
    Ls,
    /// Change a sink, and keep its position
    #[command(after_help = "Examples:\n  vsctl sink set phone --type '*'\n  vsctl sink set jobs \
                            --secret-file new.password")]
    #[command(override_usage = "vsctl sink set <OPTIONS> <NAME>")]
    #[command(group(ArgGroup::new("change").required(true).multiple(true)
        .args(["url", "types", "secret_file", "ca_file"])))]
    Set {
        #[command(flatten)]
        sink: SinkName,
        /// The new URL to deliver to
        #[arg(long)]
        url: Option<String>,
        #[command(flatten)]
        options: SinkOptions,
    },
    /// Send one event of the type vstack.sink.test
    #[command(after_help = "Examples:\n  vsctl sink test phone\n  vsctl sink test jobs -o json")]
    Test(SinkName),
    /// Pause delivery; events are queued until they expire
    #[command(
        after_help = "Examples:\n  vsctl sink pause phone\n  vsctl sink pause jobs --dry-run"
    )]
    Pause(SinkName),
    /// Resume delivery, or retry immediately
    #[command(
        after_help = "Examples:\n  vsctl sink resume phone\n  vsctl sink resume jobs --dry-run"
    )]
    Resume(SinkName),
    /// Redeliver events, or skip one that the receiver rejects
    #[command(
        after_help = "Examples:\n  vsctl sink replay jobs\n  vsctl sink replay jobs --since 1200"
    )]
    Replay {
        #[command(flatten)]
        sink: SinkName,
        /// Start after this event; 0 for all retained events
        #[arg(long, value_name = "ID", default_value_t = 0)]
        since: u64,
    },
    /// Remove a sink; asks first if it is stopped with a backlog
    #[command(aliases = ["delete", "remove"])]
    #[command(after_help = "Examples:\n  vsctl sink rm phone\n  vsctl sink rm jobs --yes")]
    Rm(SinkName),
}

#[derive(Args, Debug)]
pub(crate) struct SinkName {
    /// The sink's name in `vsctl sink ls`
    name: String,
}

#[derive(Args, Debug)]
pub(crate) struct SinkOptions {
    /// Only these events, such as video.ready or node.*
    #[arg(long = "type", value_name = "TYPE,…")]
    types: Vec<String>,
    /// File with the webhook secret or broker password
    #[arg(long, value_name = "FILE")]
    secret_file: Option<PathBuf>,
    /// Trust the CA certificates in this PEM file
    #[arg(long, value_name = "FILE")]
    ca_file: Option<PathBuf>,
}

impl SinkOptions {
    fn read(
        self,
        name: String,
        url: Option<String>,
        app: &App,
    ) -> Result<v1::SinkSettings, Failure> {
        Ok(v1::SinkSettings {
            name,
            url,
            types: self.types,
            secret: self.secret_file.as_deref().map(read_secret).transpose()?,
            authorities_pem: self.ca_file.as_deref().map(read_short_text).transpose()?,
            is_restored: false,
            dry_run: app.dry_run,
        })
    }
}

/// Runs a subcommand of `vsctl sink`.
pub(crate) async fn run(command: SinkCommand, app: &App) -> anyhow::Result<Exit> {
    SINKS.check(&app.style)?;
    let is_removal = matches!(command, SinkCommand::Rm(_));
    let (sink, plan, done) = match command {
        SinkCommand::Add { name, url, options } => {
            return add(options.read(name, Some(url), app)?, app).await;
        }
        SinkCommand::Ls => return ls(app).await,
        SinkCommand::Set { sink, url, options } => {
            let settings = options.read(sink.name, url, app)?;
            (app.mutate(settings, rpc!(events.set_sink)).await?, "change", "changed")
        }
        SinkCommand::Test(SinkName { name }) => {
            let request = v1::TestSinkRequest { name, forwarded: false, dry_run: app.dry_run };
            let tested = app.query_long_running(request, rpc!(events.test_sink)).await?;
            (tested, "send a test event to", "delivered a test event to")
        }
        SinkCommand::Pause(sink) => {
            (control(sink, SinkAction::Pause, 0, app).await?, "pause", "paused")
        }
        SinkCommand::Resume(sink) => {
            (control(sink, SinkAction::Resume, 0, app).await?, "resume", "resumed")
        }
        SinkCommand::Replay { sink, since } => (
            control(sink, SinkAction::Replay, since, app).await?,
            "set the position of",
            "set the position of",
        ),
        SinkCommand::Rm(sink) => {
            confirm_loss(&sink.name, app).await?;
            (control(sink, SinkAction::Remove, 0, app).await?, "remove", "removed")
        }
    };

    app.report_change(&format!("{plan} sink {}", sink.name), &format!("{done} sink {}", sink.name));
    if sink.state() == SinkState::Paused && !app.dry_run && app.style.is_for_people() && !is_removal
    {
        app.ui.message(&format!(
            "  delivery is paused until you run `vsctl sink resume {}`",
            sink.name
        ));
    }
    output::data(&app.style, &SINKS, &SinkRow::new(&sink, None))?;
    Ok(Exit::Ok)
}

async fn add(mut settings: v1::SinkSettings, app: &App) -> anyhow::Result<Exit> {
    // The secret is drawn here, so that a repeated call has the same one.
    let needs_secret = settings.url().starts_with("http") && settings.secret.is_none();
    let drawn = needs_secret
        .then(|| format!("whsec_{}", BASE64_STANDARD.encode(rand::random::<[u8; 32]>())));
    settings.secret = settings.secret.or(drawn.clone());
    let sink = app.mutate(settings, rpc!(events.add_sink)).await?;

    let name = &sink.name;
    let shown = if app.dry_run { None } else { drawn };
    let once = if shown.is_some() { "; its signing secret is shown only once" } else { "" };
    app.report_change(
        &format!("add sink {name}"),
        &format!("added sink {name}{once}\n  try it: vsctl sink test {name}"),
    );

    if shown.is_some() {
        restrict_stdout();
    }
    match shown {
        Some(secret) if app.style.is_for_people() || app.style.quiet => {
            output::write(&(secret + "\n"))?
        }
        shown => output::data(&app.style, &NEW_SINKS, &SinkRow::new(&sink, shown))?,
    }
    Ok(Exit::Ok)
}

async fn ls(app: &App) -> anyhow::Result<Exit> {
    let sinks = fetch_sinks(app).await?;
    let rows: Vec<_> = sinks.iter().map(|sink| SinkRow::new(sink, None)).collect();
    output::list(&app.style, &SINKS, &rows, None)?;
    if !app.style.is_for_people() {
        return Ok(Exit::Ok);
    }

    for sink in &sinks {
        match sink.state() {
            SinkState::Failing => {
                let began = human::when(&app.style, sink.failing_since_ms);
                app.ui.message(&sanitize(&format!(
                    "! {} started failing {began}: {}",
                    sink.name, sink.error
                )));
            }
            SinkState::NeedsSecret => app.ui.message(&format!("! {}", sink.how_to_start())),
            SinkState::Ok | SinkState::Paused => {}
        }
    }
    Ok(Exit::Ok)
}

async fn confirm_loss(name: &str, app: &App) -> Result<(), Failure> {
    let is_behind =
        |sink: &v1::Sink| sink.name == name && sink.lag > 0 && sink.state() != SinkState::Ok;
    match fetch_sinks(app).await?.into_iter().find(is_behind) {
        Some(sink) if !app.dry_run => {
            app.ui
                .confirm(&format!(
                    "remove sink {name}, which is {} behind?",
                    counted(sink.lag, "event")
                ))
                .await
        }
        _ => Ok(()),
    }
}

async fn control(
    SinkName { name }: SinkName,
    action: SinkAction,
    after: u64,
    app: &App,
) -> Result<v1::Sink, Failure> {
    let request =
        v1::ControlSinkRequest { name, action: action.into(), after, dry_run: app.dry_run };
    app.mutate(request, rpc!(events.control_sink)).await
}
