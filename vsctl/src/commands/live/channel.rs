//! `vsctl live channel …`: a key and an address that last from one stream to the next.

use clap::{ArgGroup, Args, Subcommand};
use clap_complete::ArgValueCompleter;
use vs_client::{cli::secret_output::restrict_stdout, rpc};
use vs_core::{error::Failure, text::sanitize, token::Secret};
use vs_json::{
    live::{ChannelRow, KeyedChannelRow},
    values::non_empty,
};
use vs_wire::v1::{self, ChannelAction, ChatMode, StreamState};
use vsctl_base::text::short_id;
use vsctl_terminal::{
    app::App,
    output::{self, style::Style},
};

use super::{
    sections::{section, where_to_send},
    times::{self, show_grace, show_moment},
};
use crate::{
    completion,
    tables::live::{CHANNELS, KEYED_CHANNELS},
};

const AFTER_HELP: &str = "\
Examples:
  vsctl live channel add \"Room 12\" --folder Lessons/Maths
  vsctl live channel ls";
const ADD_AFTER_HELP: &str = "\
Examples:
  vsctl live channel add \"Room 12\" --folder Lessons/Maths
  vsctl live channel add Chapel --private --grace 20m

The key is shown only once. Each stream that is published with it creates a new
video in the folder.";
const SHOW_AFTER_HELP: &str = "\
Examples:
  vsctl live channel show Chapel
  vsctl live channel show 8f3c -o json";
const SET_AFTER_HELP: &str = "\
Examples:
  vsctl live channel set Chapel --folder Services/2027
  vsctl live channel set Chapel --grace default";
const ROTATE_KEY_AFTER_HELP: &str = "\
Examples:
  vsctl live channel rotate-key Chapel
  vsctl live channel rotate-key 8f3c -o json";
const RM_AFTER_HELP: &str = "\
Examples:
  vsctl live channel rm Chapel
  vsctl live channel rm 8f3c --yes";

/// Manage channels, which reuse a stream key and URL
#[derive(Debug, Subcommand)]
#[command(after_help = AFTER_HELP)]
pub(crate) enum ChannelCommand {
    /// Add a channel and print its publish and watch URLs
    #[command(alias = "create", after_help = ADD_AFTER_HELP)]
    Add(AddArgs),
    /// List the channels
    #[command(alias = "list")]
    #[command(after_help = "Examples:\n  vsctl live channel ls\n  vsctl live channel ls -o json")]
    Ls,
    /// Show a channel's current or next stream and its URLs
    #[command(aliases = ["get", "describe"], after_help = SHOW_AFTER_HELP)]
    Show(ChannelName),
    /// Edit a channel; existing videos are not changed
    #[command(after_help = SET_AFTER_HELP, override_usage = "vsctl live channel set <OPTIONS> <NAME|ID>")]
    Set(SetArgs),
    /// Replace the key and disconnect the publisher
    #[command(after_help = ROTATE_KEY_AFTER_HELP)]
    RotateKey(ChannelName),
    /// Remove a channel, its key and links, but not videos; asks first
    #[command(aliases = ["delete", "remove"], after_help = RM_AFTER_HELP)]
    Rm(ChannelName),
}

#[derive(Args, Debug)]
pub(crate) struct AddArgs {
    /// Channel name; its videos are titled with it, plus date and time
    name: String,
    /// Shown below the video
    #[arg(long, value_name = "TEXT")]
    description: Option<String>,
    /// Put its videos into this folder
    #[arg(long, value_name = "PATH")]
    #[arg(add = ArgValueCompleter::new(completion::folders))]
    folder: Option<String>,
    /// Restrict to the owner, operators and anyone with a link
    #[arg(long)]
    private: bool,
    /// End a stream after this long without a publisher
    #[arg(long, value_name = "TIME", value_parser = times::grace_ms)]
    grace: Option<u64>,
    /// Who can use the chat: everyone, accounts or off
    ///
    /// Defaults to accounts if it or its folder is private, otherwise everyone.
    #[arg(long, value_name = "MODE", value_parser = ChatMode::from_name)]
    chat: Option<ChatMode>,
}

#[derive(Args, Debug)]
#[command(group = ArgGroup::new("change").multiple(true).required(true))]
pub(crate) struct SetArgs {
    #[command(flatten)]
    channel: ChannelName,
    /// The new name
    #[arg(long, group = "change")]
    name: Option<String>,
    /// The new description; empty removes it
    #[arg(long, group = "change", value_name = "TEXT")]
    description: Option<String>,
    /// Put its new videos into this folder
    #[arg(long, group = "change", value_name = "PATH")]
    #[arg(add = ArgValueCompleter::new(completion::folders))]
    folder: Option<String>,
    /// End a stream after this long without a publisher, or default
    #[arg(long, group = "change", value_name = "TIME", value_parser = times::grace_ms)]
    grace: Option<u64>,
    /// Who can use the chat: everyone, accounts or off
    #[arg(long, group = "change", value_name = "MODE", value_parser = ChatMode::from_name)]
    chat: Option<ChatMode>,
    /// Transfer it to this account, keeping its key
    #[arg(long, group = "change", value_name = "NAME")]
    owner: Option<String>,
}

#[derive(Args, Debug)]
pub(crate) struct ChannelName {
    /// The channel's name, id or unique id prefix
    #[arg(value_name = "NAME|ID")]
    channel: String,
}

/// Runs a subcommand of `vsctl live channel`.
pub(super) async fn run(command: ChannelCommand, app: &App) -> anyhow::Result<()> {
    let shows_key = matches!(command, ChannelCommand::Add(_) | ChannelCommand::RotateKey(_));
    if shows_key { &KEYED_CHANNELS } else { &CHANNELS }.check(&app.style)?;

    match command {
        ChannelCommand::Add(args) => add(args, app).await,
        ChannelCommand::Ls => {
            let channels = app.query(v1::ListChannelsRequest {}, rpc!(live.list_channels)).await?;
            output::list(
                &app.style,
                &CHANNELS,
                &Vec::from_iter(channels.items.iter().map(ChannelRow::new)),
                None,
            )
        }
        ChannelCommand::Show(name) => {
            let channel = name.find(app).await?;
            output::item(&app.style, &CHANNELS, &ChannelRow::new(&channel), |_, style| {
                details(&channel, style)
            })
        }
        ChannelCommand::Set(args) => set(args, app).await,
        ChannelCommand::RotateKey(name) => rotate_key(&name.find(app).await?, app).await,
        ChannelCommand::Rm(name) => remove(&name.find(app).await?, app).await,
    }
}

impl ChannelName {
    async fn find(self, app: &App) -> Result<v1::Channel, Failure> {
        app.query(v1::GetChannelRequest { channel: self.channel }, rpc!(live.get_channel)).await
    }
}

async fn add(args: AddArgs, app: &App) -> anyhow::Result<()> {
    let key = Secret(rand::random());
    let request = v1::AddChannelRequest {
        name: args.name,
        description: args.description.unwrap_or_default(),
        folder: args.folder.unwrap_or_default(),
        private: args.private,
        grace_ms: args.grace.unwrap_or(0),
        chat: args.chat.map(Into::into),
        key_sha256: key.hash().0.into(),
        dry_run: app.dry_run,
    };
    let channel = app.mutate_long_running(request, rpc!(live.add_channel)).await?;

    let name = sanitize(&channel.name);
    let done =
        format!("added the channel {name} ({}); its key is shown once", short_id(&channel.id));
    app.report_change(&format!("add the channel {name}"), &done);
    print_with_key(&channel, &key, app)
}

async fn set(args: SetArgs, app: &App) -> anyhow::Result<()> {
    let SetArgs { channel, name, description, folder, grace, chat, owner } = args;
    let plain = request_for(&channel.find(app).await?, ChannelAction::Set, app);
    let chat = chat.map(Into::into);
    let request = v1::ControlChannelRequest {
        name,
        description,
        folder,
        grace_ms: grace,
        chat,
        owner,
        ..plain
    };
    let channel = app.mutate(request, rpc!(live.control_channel)).await?;

    let name = sanitize(&channel.name);
    app.report_change(
        &format!("change the channel {name}"),
        &format!("changed the channel {name}"),
    );
    output::data(&app.style, &CHANNELS, &ChannelRow::new(&channel))
}

async fn rotate_key(channel: &v1::Channel, app: &App) -> anyhow::Result<()> {
    let key = Secret(rand::random());
    let plain = request_for(channel, ChannelAction::SetKey, app);
    let request = v1::ControlChannelRequest { key_sha256: key.hash().0.into(), ..plain };
    let channel = app.mutate_long_running(request, rpc!(live.control_channel)).await?;

    let name = sanitize(&channel.name);
    app.report_change(
        &format!("rotate the key of {name}"),
        &format!("{name} has a new key, which is shown once"),
    );
    print_with_key(&channel, &key, app)
}

async fn remove(channel: &v1::Channel, app: &App) -> anyhow::Result<()> {
    let name = sanitize(&channel.name);
    let is_live =
        channel.current.as_ref().is_some_and(|stream| stream.state() == StreamState::Live);
    let ending = if is_live { ", and end its live stream" } else { "" };
    let plan = format!("remove the channel {name} with its key and its links{ending}");
    if !app.dry_run {
        app.ui.confirm(&format!("{plan}?")).await?;
    }

    let request = request_for(channel, ChannelAction::Remove, app);
    let removed = app.mutate_long_running(request, rpc!(live.control_channel)).await?;
    app.report_change(&plan, &format!("removed the channel {name}; its videos were kept"));
    output::data(&app.style, &CHANNELS, &ChannelRow::new(&removed))
}

fn request_for(
    channel: &v1::Channel,
    action: ChannelAction,
    app: &App,
) -> v1::ControlChannelRequest {
    v1::ControlChannelRequest {
        channel: channel.id.clone(),
        action: action.into(),
        dry_run: app.dry_run,
        ..Default::default()
    }
}

fn print_with_key(channel: &v1::Channel, key: &Secret, app: &App) -> anyhow::Result<()> {
    if app.dry_run {
        return output::data(&app.style, &CHANNELS, &ChannelRow::new(channel));
    }
    for warning in &channel.warnings {
        app.ui.message(&format!("! {}", sanitize(warning)));
    }

    let row = KeyedChannelRow::new(channel, key);
    let page = format!("{}/settings", row.channel.watch_url);
    restrict_stdout();
    output::item(&app.style, &KEYED_CHANNELS, &row, |_, _| {
        where_to_send(&channel.rtmp_servers, &row.key, &row.whip_url, page)
            + &where_to_watch(channel)
    })
}

fn details(channel: &v1::Channel, style: &Style) -> String {
    let mut lines = vec![("id", channel.id.clone())];
    lines.extend(non_empty(&channel.folder).map(|folder| ("folder", folder)));
    lines.extend(non_empty(&channel.owner).map(|owner| ("owner", owner)));

    match &channel.current {
        None => lines.push(("state", "off the air".to_owned())),
        Some(stream) => {
            let name = if stream.state() == StreamState::Live { "live" } else { "next" };
            lines.push((name, format!("{} ({})", stream.title, short_id(&stream.video))));
            lines.extend(
                (stream.starts_at_ms > 0)
                    .then(|| ("start", show_moment(stream.starts_at_ms, style))),
            );
        }
    }
    lines.extend(non_empty(&short_id(&channel.last_recording)).map(|id| ("last video", id)));
    lines.push(("waits", show_grace(channel.grace_ms)));
    lines.push(("chat", channel.chat().name().to_owned()));

    lines.extend(channel.rtmp_servers.iter().map(|server| ("send to", format!("{server}/KEY"))));
    lines.extend(channel.warnings.iter().map(|warning| ("warning", warning.clone())));
    section(&channel.name, &lines) + &where_to_watch(channel)
}

fn where_to_watch(channel: &v1::Channel) -> String {
    let ChannelRow { watch_url, hls_url, .. } = ChannelRow::new(channel);
    let mut lines = vec![("browser", watch_url), ("HLS", hls_url)];
    if !channel.owner.is_empty() {
        lines.push(("guests", format!("vsctl share --channel {}", short_id(&channel.id))));
    }
    section("Watch", &lines)
}
