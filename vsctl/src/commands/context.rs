//! `vsctl context …`: the clusters in the configuration file.

use clap::{Args, Subcommand};
use clap_complete::ArgValueCandidates;
use serde::Serialize;
use serde_json::Value;
use vs_client::{
    cli::{
        Origin, OutputFormat,
        config_file::{Config, ContextSettings, check_context_name},
        flags::Program,
    },
    connect::tls::Credentials,
};
use vs_core::{
    error::{ErrorCode, Exit, Failure},
    id::ClusterId,
};
use vsctl_base::calls::identity;
use vsctl_terminal::{
    app::App,
    output::{
        self,
        human::comma_separated,
        schema::{Column, Schema, keys},
        style::Style,
    },
};

use super::{
    access::login::confirm_authority,
    config_file::{ConfigFile, save_or_preview},
};
use crate::completion;

const AFTER_HELP: &str = "\
Examples:
  vsctl context add home 192.168.1.10:7400
  vsctl context use home";
const LS_AFTER_HELP: &str = "\
Examples:
  vsctl context ls
  vsctl context ls -o json";
const ADD_AFTER_HELP: &str = "\
Examples:
  vsctl context add home 192.168.1.10:7400
  vsctl context add prod 10.0.0.11:7400,10.0.0.12:7400 --use";
const USE_AFTER_HELP: &str = "\
Examples:
  vsctl context use home
  vsctl context use prod --dry-run";
const ACCEPT_AFTER_HELP: &str = "\
Examples:
  vsctl context accept
  vsctl context accept --context home

A context pins the cluster id and certificate authority on first use, and
rejects any other.";
const RM_AFTER_HELP: &str = "\
Examples:
  vsctl context rm home
  vsctl context rm home --dry-run";

/// Save clusters and switch between them
#[derive(Debug, Subcommand)]
#[command(after_help = AFTER_HELP)]
pub(crate) enum ContextCommand {
    #[command(alias = "list")]
    Ls(LsArgs),
    #[command(alias = "create")]
    Add(AddArgs),
    Use(UseArgs),
    Accept(AcceptArgs),
    #[command(aliases = ["delete", "remove"])]
    Rm(RmArgs),
}

/// List contexts and mark the current one
#[derive(Args, Debug)]
#[command(after_help = LS_AFTER_HELP)]
pub(crate) struct LsArgs {}

/// Add a context, or change its endpoints
#[derive(Args, Debug)]
#[command(after_help = ADD_AFTER_HELP)]
pub(crate) struct AddArgs {
    /// The context's name
    name: String,
    /// Nodes of the cluster
    #[arg(value_name = "HOST:PORT[,…]")]
    endpoints: String,
    /// Make it the current one
    #[arg(long = "use")]
    make_current: bool,
}

/// Switch to a context
#[derive(Args, Debug)]
#[command(after_help = USE_AFTER_HELP)]
pub(crate) struct UseArgs {
    /// The context's name
    #[arg(add = ArgValueCandidates::new(completion::contexts))]
    name: String,
}

/// Trust the cluster that is now at the context's endpoints
#[derive(Args, Debug)]
#[command(after_help = ACCEPT_AFTER_HELP)]
pub(crate) struct AcceptArgs {}

/// Remove a context
#[derive(Args, Debug)]
#[command(after_help = RM_AFTER_HELP)]
pub(crate) struct RmArgs {
    /// The context's name
    #[arg(add = ArgValueCandidates::new(completion::contexts))]
    name: String,
}

#[derive(Debug, Default, Serialize)]
struct ContextRow {
    name: String,
    current: bool,
    endpoints: Option<Vec<String>>,
    cluster: Option<ClusterId>,
    authority: Option<String>,
    logged_in: bool,
}

static CONTEXTS: Schema = Schema {
    id: "name",
    keys: keys::<ContextRow>,
    columns: &[
        Column::custom("current", "CURRENT", show_current),
        Column::text("name", "NAME").essential().elastic(),
        Column::custom("endpoints", "ENDPOINTS", |context, _| {
            comma_separated(context, "endpoints")
        })
        .elastic(),
        Column::text("cluster", "CLUSTER").wide(),
        Column::text("authority", "AUTHORITY").wide(),
    ],
};

fn show_current(context: &Value, _: &Style) -> String {
    if context["current"] == true { "*".to_owned() } else { String::new() }
}

/// Runs a subcommand of `vsctl context`.
pub(crate) async fn run(command: ContextCommand, app: &App) -> anyhow::Result<Exit> {
    match command {
        ContextCommand::Ls(LsArgs {}) => ls(app),
        ContextCommand::Add(args) => add(&args, app),
        ContextCommand::Use(args) => make_current(&args, app),
        ContextCommand::Accept(AcceptArgs {}) => accept(app).await,
        ContextCommand::Rm(args) => rm(&args, app),
    }
}

fn ls(app: &App) -> anyhow::Result<Exit> {
    // The file is loaded here, because the command must work when the current context is invalid.
    let config = Config::load(Program::Vsctl)?;
    let chosen = app.connection.context.as_ref().filter(|context| context.origin != Origin::File);
    let current = chosen.map(|context| context.value.as_str()).or(config.current_name());

    let row = |(name, settings): (&String, &ContextSettings)| ContextRow {
        name: name.clone(),
        current: Some(name.as_str()) == current,
        endpoints: settings.endpoints.clone(),
        cluster: settings.cluster,
        authority: settings.authority.map(|hash| hash.to_string()),
        logged_in: settings.token.is_some(),
    };
    let rows: Vec<_> = config.contexts().iter().map(row).collect();
    output::list(&app.style, &CONTEXTS, &rows, None)?;
    if rows.is_empty() && app.style.format == OutputFormat::Table {
        app.ui.message("no contexts yet; add one: `vsctl context add NAME HOST:PORT`");
    }
    Ok(Exit::Ok)
}

fn add(args: &AddArgs, app: &App) -> anyhow::Result<Exit> {
    check_context_name(&args.name).map_err(|why| Failure::new(ErrorCode::Invalid, why))?;
    let mut file = ConfigFile::open()?;
    let config = file.config()?;
    let is_first = config.contexts().is_empty();
    let known = config.contexts().get(&args.name);
    let before = known.and_then(|context| context.endpoints.as_deref()).unwrap_or_default();
    let shares_addr = |addrs: &[String]| {
        args.endpoints.split(',').any(|addr| addrs.iter().any(|known| known == addr.trim()))
    };

    // If all addresses are new, another cluster may be meant.
    if !shares_addr(before) {
        if let Some(cluster) = known.and_then(|context| context.cluster) {
            app.ui.message(&format!(
                "! all addresses are new, so the context is no longer pinned to cluster {}; run \
                 `vsctl status` to see which cluster it reaches",
                cluster.short()
            ));
        }
        file.unset_login(&args.name)?;
    }

    // A new context for the nodes of the current one gets a copy of its log-in.
    let current = config.current_name().and_then(|name| config.contexts().get(name));
    let current = current.filter(|current| {
        before.is_empty() && current.endpoints.as_deref().is_some_and(shares_addr)
    });
    if let Some((token, authority)) =
        current.and_then(|current| current.token.zip(current.authority))
    {
        file.set_login(&args.name, &token, authority)?;
    }

    file.set(Some(&args.name), "endpoints", &args.endpoints)?;
    if args.make_current || is_first {
        file.use_context(Some(&args.name));
    }
    save_or_preview(&file, app)
}

fn make_current(args: &UseArgs, app: &App) -> anyhow::Result<Exit> {
    let mut file = ConfigFile::open()?;
    file.config()?.context(&args.name)?;
    file.use_context(Some(&args.name));
    save_or_preview(&file, app)
}

fn rm(args: &RmArgs, app: &App) -> anyhow::Result<Exit> {
    let mut file = ConfigFile::open()?;
    let config = file.config()?;
    config.context(&args.name)?;
    if config.current_name() == Some(&args.name) {
        file.use_context(None);
    }
    file.remove_context(&args.name);
    save_or_preview(&file, app)
}

async fn accept(app: &App) -> anyhow::Result<Exit> {
    let Origin::Context(name) = &app.connection.endpoints.origin else {
        let failure =
            Failure::new(ErrorCode::Invalid, "the current endpoints do not come from a context");
        return Err(failure
            .hint("specify a context instead of --endpoint: `vsctl context accept --context NAME`")
            .into());
    };

    let (file, cluster) = match app.connection.authority() {
        Some(_) => with_answering_authority(name, app).await?,
        None => with_answering_cluster(name, app).await?,
    };
    save_or_preview(&file, app)?;
    let change = format!("context {name} belongs to cluster {cluster}");
    app.report_change(&change, &change);
    Ok(Exit::Ok)
}

/// Notes the id of the cluster in a context that has none yet, once a command has connected. A
/// failure is only logged, since the file may be read-only.
pub(crate) async fn pin_on_first_use(app: &App) {
    let Origin::Context(name) = &app.connection.endpoints.origin else { return };
    if app.connection.pinned_cluster().is_some() || !app.cluster().has_connected() || app.dry_run {
        return;
    }

    let saved = with_answering_cluster(name, app).await.and_then(|(file, _)| file.save());
    if let Err(failure) = saved {
        tracing::info!(%failure, "cannot save the cluster id in the context");
    }
}

/// The configuration file, not saved yet, with the id of the cluster that answers, and that id.
async fn with_answering_cluster(context: &str, app: &App) -> Result<(ConfigFile, String), Failure> {
    let cluster = app.stale_status().await?.cluster_id;
    let mut file = ConfigFile::open()?;
    file.set(Some(context), "cluster", &cluster)?;
    Ok((file, cluster))
}

/// The configuration file, not saved yet, with the certificate authority that answers, and words
/// that name the cluster. The token is kept if the cluster knows it.
async fn with_answering_authority(
    context: &str,
    app: &App,
) -> Result<(ConfigFile, String), Failure> {
    let authority = match confirm_authority(&app.connection.endpoints.value, app).await {
        Err(failure) if failure.code == ErrorCode::Untrusted => {
            app.ui
                .confirm(&format!("{}: forget the token, and continue without TLS?", failure.what))
                .await?;
            let (mut file, cluster) = with_answering_cluster(context, app).await?;
            file.unset(Some(context), "authority")?;
            file.unset(Some(context), "token")?;
            return Ok((file, cluster));
        }
        offered => offered?,
    };

    let mut file = ConfigFile::open()?;
    file.set(Some(context), "authority", &authority.to_string())?;

    // A dry run does not send the token to the new authority's nodes.
    let token = if app.dry_run { None } else { app.connection.token() };
    app.connector().set_credentials(Credentials::of_client(authority, token.as_ref()));
    match identity(app).await {
        Ok(identity) => file.set(Some(context), "cluster", &identity.cluster_id)?,
        Err(failure) if failure.code == ErrorCode::Unauthenticated => {
            file.unset(Some(context), "cluster")?;
            file.unset(Some(context), "token")?;
            app.ui.message("! log in again: `vsctl login`");
        }
        Err(failure) => return Err(failure),
    }
    Ok((file, format!("with certificate authority {}", authority.short())))
}
