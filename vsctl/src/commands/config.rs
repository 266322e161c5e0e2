//! `vsctl config …`: settings of this client, where each came from, and the defaults in the
//! configuration file.

use clap::{Args, Subcommand};
use serde::Serialize;
use serde_json::Value;
use vs_client::cli::{Setting, config_file, flags::Program};
use vs_core::{
    error::{ErrorCode, Exit, Failure},
    unit::human_duration,
};
use vsctl_terminal::{
    app::App,
    output::{
        self,
        human::text,
        schema::{Column, Schema, keys, keys_and},
    },
};

use super::config_file::{ConfigFile, save_or_preview};

const AFTER_HELP: &str = "\
Examples:
  vsctl config view --origin
  vsctl config set timeout 1min

Order of precedence: flag, environment, context, file, default.
Keys: endpoints timeout stale color output progress bytes utc.";
const VIEW_AFTER_HELP: &str = "\
Examples:
  vsctl config view --origin
  vsctl config view -C home -o json";
const GET_AFTER_HELP: &str = "\
Examples:
  vsctl config get endpoints
  vsctl config get timeout -C home";
const SET_AFTER_HELP: &str = "\
Examples:
  vsctl config set output wide
  vsctl config set timeout 1min --for home";
const UNSET_AFTER_HELP: &str = "\
Examples:
  vsctl config unset output
  vsctl config unset timeout --for home";
const PATH_AFTER_HELP: &str = "\
Examples:
  vsctl config path
  vsctl config path -o json";

/// Show and change vsctl's own configuration
#[derive(Debug, Subcommand)]
#[command(after_help = AFTER_HELP)]
pub(crate) enum ConfigCommand {
    View(ViewArgs),
    Get(GetArgs),
    Set(SetArgs),
    Unset(UnsetArgs),
    Path(PathArgs),
}

/// Show the value of every setting
#[derive(Args, Debug)]
#[command(after_help = VIEW_AFTER_HELP)]
pub(crate) struct ViewArgs {
    /// Show where each value came from
    #[arg(long)]
    origin: bool,
}

/// Print the value of one setting
#[derive(Args, Debug)]
#[command(after_help = GET_AFTER_HELP)]
pub(crate) struct GetArgs {
    /// The setting's name
    key: String,
}

/// Set a value, globally or for one context
#[derive(Args, Debug)]
#[command(after_help = SET_AFTER_HELP)]
pub(crate) struct SetArgs {
    /// The setting's name
    key: String,
    /// The new value; endpoints are separated by commas
    value: String,
    /// For this context only
    #[arg(long = "for", value_name = "CONTEXT")]
    only: Option<String>,
}

/// Remove a value, globally or for one context
#[derive(Args, Debug)]
#[command(after_help = UNSET_AFTER_HELP)]
pub(crate) struct UnsetArgs {
    /// The setting's name
    key: String,
    /// For this context only
    #[arg(long = "for", value_name = "CONTEXT")]
    only: Option<String>,
}

/// Print the path of the configuration file
#[derive(Args, Debug)]
#[command(after_help = PATH_AFTER_HELP)]
pub(crate) struct PathArgs {}

/// `config view` tells the origin only with `--origin`.
#[derive(Debug, Default, Serialize)]
struct SettingRow {
    key: &'static str,
    value: Value,
    #[serde(skip_serializing_if = "Option::is_none")]
    origin: Option<String>,
}

impl SettingRow {
    fn new<T>(key: &'static str, setting: &Setting<T>, value: impl Into<Value>) -> Self {
        Self { key, value: value.into(), origin: Some(setting.origin.to_string()) }
    }
}

static SETTINGS: Schema = Schema {
    id: "key",
    keys: keys::<SettingRow>,
    columns: &[Column::text("key", "KEY"), Column::text("value", "VALUE").essential().elastic()],
};

static SETTINGS_WITH_ORIGIN: Schema = Schema {
    id: "key",
    keys: || keys_and::<SettingRow>("origin"),
    columns: &[
        Column::text("key", "KEY"),
        Column::text("value", "VALUE").essential().elastic(),
        Column::text("origin", "ORIGIN").elastic(),
    ],
};

#[derive(Debug, Default, Serialize)]
struct PathRow {
    path: String,
    exists: bool,
}

static PATHS: Schema = Schema { id: "path", keys: keys::<PathRow>, columns: &[] };

/// Runs a subcommand of `vsctl config`.
pub(crate) fn run(command: ConfigCommand, app: &App) -> anyhow::Result<Exit> {
    match command {
        ConfigCommand::View(args) => view(&args, app),
        ConfigCommand::Get(args) => get(&args, app),
        ConfigCommand::Set(args) if args.key == "token" => {
            Err(Failure::new(ErrorCode::Invalid, "a token cannot be passed as an argument")
                .hint("vsctl login")
                .into())
        }
        ConfigCommand::Set(args) => change(args.only.as_deref(), app, |file, context| {
            file.set(context, &args.key, &args.value)
        }),
        ConfigCommand::Unset(args) => {
            change(args.only.as_deref(), app, |file, context| file.unset(context, &args.key))
        }
        ConfigCommand::Path(PathArgs {}) => path(app),
    }
}

/// The value of every setting, in the order of the documentation.
fn effective_settings(app: &App) -> Vec<SettingRow> {
    let connection = &app.connection;
    let context = match &connection.context {
        Some(context) => SettingRow::new("context", context, context.value.clone()),
        None => {
            SettingRow { key: "context", value: Value::Null, origin: Some("default".to_owned()) }
        }
    };
    let endpoints = &connection.endpoints;
    let timeout = &connection.timeout;
    let color = &connection.color;
    vec![
        context,
        SettingRow::new("endpoints", endpoints, endpoints.value.join(",")),
        SettingRow::new("timeout", timeout, human_duration(timeout.value)),
        SettingRow::new("stale", &connection.stale, connection.stale.value),
        SettingRow::new("color", color, color.value.to_string()),
        SettingRow::new("output", &app.output, app.output.value.to_string()),
        SettingRow::new("progress", &app.progress, app.progress.value.to_string()),
        SettingRow::new("bytes", &app.exact_bytes, app.exact_bytes.value),
        SettingRow::new("utc", &app.exact_times, app.exact_times.value),
    ]
}

fn view(args: &ViewArgs, app: &App) -> anyhow::Result<Exit> {
    let mut rows = effective_settings(app);
    if args.origin {
        output::list(&app.style, &SETTINGS_WITH_ORIGIN, &rows, None)?;
    } else {
        rows.iter_mut().for_each(|row| row.origin = None);
        output::list(&app.style, &SETTINGS, &rows, None)?;
    }
    Ok(Exit::Ok)
}

fn get(args: &GetArgs, app: &App) -> anyhow::Result<Exit> {
    let rows = effective_settings(app);
    let row = rows.iter().find(|row| row.key == args.key).ok_or_else(|| {
        let keys: Vec<_> = rows.iter().map(|row| row.key).collect();
        Failure::new(ErrorCode::Invalid, format!("unknown setting `{}`", args.key))
            .because(format!("valid settings: {}", keys.join(", ")))
            .hint("see all: `vsctl config view`")
    })?;
    output::item(&app.style, &SETTINGS_WITH_ORIGIN, row, |row, _| text(row, "value") + "\n")?;
    Ok(Exit::Ok)
}

fn change(
    context: Option<&str>,
    app: &App,
    edit: impl FnOnce(&mut ConfigFile, Option<&str>) -> Result<(), Failure>,
) -> anyhow::Result<Exit> {
    let mut file = ConfigFile::open()?;
    if let Some(context) = context {
        // This fails if there is no such context.
        file.config()?.context(context)?;
    }
    edit(&mut file, context)?;
    save_or_preview(&file, app)
}

fn path(app: &App) -> anyhow::Result<Exit> {
    let path = config_file::config_path(Program::Vsctl)?;
    let row = PathRow { path: path.display().to_string(), exists: path.exists() };
    output::item(&app.style, &PATHS, &row, |_, _| format!("{}\n", path.display()))?;
    Ok(Exit::Ok)
}
