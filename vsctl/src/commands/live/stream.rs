//! `vsctl live …`: streams that are recorded as they run.

use std::time::Duration;

use clap::{Args, Subcommand};
use clap_complete::ArgValueCompleter;
use serde_json::Value;
use vs_client::{
    cli::{flags::positive_duration, secret_output::restrict_stdout},
    rpc,
};
use vs_core::{
    error::{ErrorCode, Exit, Failure},
    text::{counted, sanitize},
    token::Secret,
    unit::{format_length, human_duration, millis},
};
use vs_json::{
    live::{KeyedStreamRow, StreamRow},
    values::{node_name, non_empty},
};
use vs_wire::v1::{self, StreamAction, StreamState};
use vsctl_base::text::short_id;
use vsctl_terminal::{
    app::App,
    output::{self, human, style::Style},
};

use super::{
    channel::{self, ChannelCommand},
    sections::{section, where_to_send},
    times::{self, show_grace, show_moment},
};
use crate::{
    commands::access::seen_by,
    completion,
    tables::live::{KEYED_STREAMS, STREAMS, show_state},
};

const CREATE_AFTER_HELP: &str = "\
Examples:
  vsctl live create Wedding
  vsctl live create \"Lecture 3\" --folder Lectures --private
  vsctl live create Fractions --channel \"Room 12\" --at \"2027-01-08 09:00\"

The key is shown only once. The stream is a video from the start, so
`vsctl share` and `vsctl rename` work on it.";

const SET_AFTER_HELP: &str = "\
Examples:
  vsctl live set Wedding --at 14:30
  vsctl live set Wedding --at none --grace 20m";
const BREAK_AFTER_HELP: &str = "\
Examples:
  vsctl live break Wedding
  vsctl live break Wedding --for 15m

What is sent during a break is neither shown nor recorded. The break ends
only when its time is up, or with `vsctl live resume`.";

/// Stream from OBS, ffmpeg or a browser into the library
#[derive(Debug, Subcommand)]
#[command(after_help = "Examples:\n  vsctl live create Wedding\n  vsctl live end Wedding")]
pub(crate) enum LiveCommand {
    /// Schedule a stream and print its publish and watch URLs
    #[command(alias = "add", after_help = CREATE_AFTER_HELP)]
    Create(CreateArgs),
    /// List the streams
    #[command(alias = "list")]
    #[command(after_help = "Examples:\n  vsctl live ls\n  vsctl live ls -o json")]
    Ls,
    /// Show a stream's state, URLs and last disconnect reason
    #[command(aliases = ["get", "describe"])]
    #[command(after_help = "Examples:\n  vsctl live show Wedding\n  vsctl live show 8f3c -o json")]
    Show(StreamName),
    /// Change a stream's start time or grace period
    #[command(after_help = SET_AFTER_HELP)]
    Set(SetArgs),
    /// Pause a stream, and announce the break to viewers
    #[command(alias = "pause", after_help = BREAK_AFTER_HELP)]
    Break(BreakArgs),
    /// End a break
    #[command(after_help = "Examples:\n  vsctl live resume Wedding\n  vsctl live resume 8f3c")]
    Resume(StreamName),
    /// End a stream now and finalize its video
    #[command(alias = "stop")]
    #[command(after_help = "Examples:\n  vsctl live end Wedding\n  vsctl live end 8f3c --dry-run")]
    End(StreamName),
    /// Replace the key and disconnect the publisher
    #[command(
        after_help = "Examples:\n  vsctl live rotate-key Wedding\n  vsctl live rotate-key 8f3c"
    )]
    RotateKey(StreamName),
    /// Remove a stream but keep its recording; asks first if live
    #[command(aliases = ["delete", "remove"])]
    #[command(after_help = "Examples:\n  vsctl live rm Wedding\n  vsctl live rm 8f3c --yes")]
    Rm(StreamName),
    #[command(subcommand)]
    Channel(ChannelCommand),
}

#[derive(Args, Debug)]
pub(crate) struct CreateArgs {
    /// The title of the stream and its recording
    title: String,
    /// Shown below the video
    #[arg(long, value_name = "TEXT")]
    description: Option<String>,
    /// Put it into this folder
    #[arg(long, value_name = "PATH")]
    #[arg(add = ArgValueCompleter::new(completion::folders))]
    folder: Option<String>,
    /// Restrict to the owner, operators and anyone with a link
    #[arg(long)]
    private: bool,
    /// Start time, as in 09:00, "2027-01-08 09:00" or +10m
    #[arg(long, value_name = "TIME", value_parser = times::start_ms)]
    at: Option<u64>,
    /// End it after this long without a publisher
    #[arg(long, value_name = "TIME", value_parser = times::grace_ms)]
    grace: Option<u64>,
    /// Publish with the key of this channel
    #[arg(long, value_name = "NAME", conflicts_with_all = ["folder", "private"])]
    channel: Option<String>,
}

#[derive(Args, Debug)]
pub(crate) struct SetArgs {
    #[command(flatten)]
    stream: StreamName,
    /// Start time, as in 09:00 or +10m, or none
    #[arg(long, value_name = "TIME", value_parser = times::start_ms, required_unless_present = "grace")]
    at: Option<u64>,
    /// End it after this long without a publisher, or default
    #[arg(long, value_name = "TIME", value_parser = times::grace_ms)]
    grace: Option<u64>,
}

#[derive(Args, Debug)]
pub(crate) struct BreakArgs {
    #[command(flatten)]
    stream: StreamName,
    /// Break length, for a countdown [default: up to an hour]
    #[arg(long = "for", value_name = "TIME", value_parser = positive_duration)]
    length: Option<Duration>,
}

#[derive(Args, Debug)]
pub(crate) struct StreamName {
    /// The stream's title, id or unique id prefix, or the channel it is live on
    #[arg(value_name = "TITLE|ID")]
    name: String,
}

/// Runs a subcommand of `vsctl live`.
pub(crate) async fn run(command: LiveCommand, app: &App) -> anyhow::Result<Exit> {
    match command {
        LiveCommand::Channel(_) => {}
        LiveCommand::Create(_) | LiveCommand::RotateKey(_) => KEYED_STREAMS.check(&app.style)?,
        _ => STREAMS.check(&app.style)?,
    }

    match command {
        LiveCommand::Create(args) => create(args, app).await?,
        LiveCommand::Ls => {
            let rows = Vec::from_iter(fetch_streams(app).await?.iter().map(StreamRow::new));
            output::list(&app.style, &STREAMS, &rows, None)?;
        }
        LiveCommand::Show(name) => {
            let stream = name.find(app).await?;
            output::item(&app.style, &STREAMS, &StreamRow::new(&stream), |row, style| {
                details(&stream, row, style)
            })?;
        }
        LiveCommand::Set(args) => set_times(args, app).await?,
        LiveCommand::Break(args) => call_break(args, app).await?,
        LiveCommand::Resume(name) => resume(name, app).await?,
        LiveCommand::Channel(command) => channel::run(command, app).await?,
        LiveCommand::End(name) => end(name.find(app).await?, StreamAction::End, app).await?,
        LiveCommand::Rm(name) => end(name.find(app).await?, StreamAction::Remove, app).await?,
        LiveCommand::RotateKey(name) => {
            let key = Secret(rand::random());
            let plain = request_for(&name.find(app).await?, StreamAction::SetKey, app);
            let request = v1::ControlStreamRequest { key_sha256: key.hash().0.into(), ..plain };
            let stream = control(request, app).await?;
            let title = sanitize(&stream.title);
            app.report_change(
                &format!("rotate the key of {title}"),
                &format!("{title} has a new key, which is shown once"),
            );
            print_with_key(&stream, &key, app)?;
        }
    }
    Ok(Exit::Ok)
}

impl StreamName {
    async fn find(&self, app: &App) -> Result<v1::Stream, Failure> {
        let get = |video| app.query(v1::GetStreamRequest { video }, rpc!(live.get_stream));
        let found = get(app.resolve_video(&self.name).await?).await;

        // The titles of a channel's streams are made up, and nobody wants to type them.
        let is_unknown =
            |failure: &Failure| matches!(failure.code, ErrorCode::NotFound | ErrorCode::Ambiguous);
        let as_channel = v1::GetChannelRequest { channel: self.name.clone() };
        if found.as_ref().is_err_and(is_unknown)
            && let Ok(channel) = app.query(as_channel, rpc!(live.get_channel)).await
        {
            let live = channel.current.filter(|stream| stream.state() == StreamState::Live);
            let live = live.ok_or_else(|| {
                Failure::new(
                    ErrorCode::NotFound,
                    format!("nothing is live on the channel {}", channel.name),
                )
                .hint("vsctl live ls")
            })?;
            return get(live.video).await;
        }
        found
    }
}

pub(crate) async fn fetch_streams(app: &App) -> Result<Vec<v1::Stream>, Failure> {
    Ok(app.query(v1::ListStreamsRequest {}, rpc!(live.list_streams)).await?.items)
}

async fn create(args: CreateArgs, app: &App) -> anyhow::Result<()> {
    let has_own_key = args.channel.as_ref().is_none_or(String::is_empty);
    let key = Secret(rand::random());
    let request = v1::CreateStreamRequest {
        title: args.title,
        description: args.description.unwrap_or_default(),
        folder: args.folder.unwrap_or_default(),
        private: args.private,
        starts_at_ms: args.at.unwrap_or(0),
        grace_ms: args.grace.unwrap_or(0),
        channel: args.channel.unwrap_or_default(),
        key_sha256: key.hash().0.into(),
        dry_run: app.dry_run,
    };
    let stream = app.mutate(request, rpc!(live.create_stream)).await?;

    let title = sanitize(&stream.title);
    let id = short_id(&stream.video);
    let start = match args.at {
        Some(at_ms @ 1..) => format!(" for {}", show_moment(at_ms, &app.style)),
        _ => String::new(),
    };
    let sending =
        if has_own_key { "its key is shown once" } else { "publish it with the channel's key" };
    app.report_change(
        &format!("schedule {title}{start}"),
        &format!("scheduled {title} ({id}){start}; {sending}"),
    );
    seen_by::print_for_videos(std::slice::from_ref(&stream.video), app).await;

    if has_own_key {
        return print_with_key(&stream, &key, app);
    }
    output::data(&app.style, &STREAMS, &StreamRow::new(&stream))
}

async fn set_times(SetArgs { stream, at, grace }: SetArgs, app: &App) -> anyhow::Result<()> {
    let plain = request_for(&stream.find(app).await?, StreamAction::SetTimes, app);
    let stream =
        control(v1::ControlStreamRequest { starts_at_ms: at, grace_ms: grace, ..plain }, app)
            .await?;

    let title = sanitize(&stream.title);
    let start = match stream.starts_at_ms {
        0 => "has no start time".to_owned(),
        at_ms => format!("starts {}", show_moment(at_ms, &app.style)),
    };
    let done = format!("{title} {start}, and waits {}", show_grace(stream.grace_ms));
    app.report_change(&format!("change the schedule of {title}"), &done);
    output::data(&app.style, &STREAMS, &StreamRow::new(&stream))
}

async fn call_break(BreakArgs { stream, length }: BreakArgs, app: &App) -> anyhow::Result<()> {
    let plain = request_for(&stream.find(app).await?, StreamAction::Break, app);
    let break_ms = length.map_or(0, |length| millis(length).max(1));
    let stream = control(v1::ControlStreamRequest { break_ms, ..plain }, app).await?;

    let what = format!(
        "a break of {} in {}",
        length.map_or("up to an hour".to_owned(), human_duration),
        sanitize(&stream.title)
    );
    app.report_change(&format!("start {what}"), &format!("started {what}"));
    if !app.dry_run {
        let id = short_id(&stream.video);
        app.ui.message(&format!(
            "nothing is shown or recorded until it ends, a publisher reconnects, or you run `vsctl live resume {id}`"
        ));
    }
    output::data(&app.style, &STREAMS, &StreamRow::new(&stream))
}

async fn resume(name: StreamName, app: &App) -> anyhow::Result<()> {
    let before = name.find(app).await?;
    let stream = control(request_for(&before, StreamAction::Resume, app), app).await?;

    let title = sanitize(&stream.title);
    if before.on_break {
        app.report_change(
            &format!("end the break in {title}"),
            &format!("ended the break in {title}"),
        );
    } else {
        app.ui.message(&format!("{title} is not on a break"));
    }
    output::data(&app.style, &STREAMS, &StreamRow::new(&stream))
}

async fn end(stream: v1::Stream, action: StreamAction, app: &App) -> anyhow::Result<()> {
    let title = sanitize(&stream.title);
    if action == StreamAction::Remove && stream.state() == StreamState::Live && !app.dry_run {
        app.ui
            .confirm(&format!(
                "end {title}, which is live with {}?",
                counted(stream.viewers, "viewer")
            ))
            .await?;
    }
    let ended = control(request_for(&stream, action, app), app).await?;

    let id = short_id(&stream.video);
    let recording = match ended.duration_ms {
        0 if action == StreamAction::End => {
            format!("nothing was recorded\n  remove it: vsctl live rm {id}")
        }
        0 => "nothing was recorded".to_owned(),
        length_ms => format!("its recording ({}) is video {id}", format_length(length_ms)),
    };
    let (plan, done) =
        if action == StreamAction::End { ("end", "ended") } else { ("remove", "removed") };
    app.report_change(
        &format!("{plan} the stream {title}"),
        &format!("{done} the stream {title}; {recording}"),
    );
    output::data(&app.style, &STREAMS, &StreamRow::new(&ended))
}

fn request_for(stream: &v1::Stream, action: StreamAction, app: &App) -> v1::ControlStreamRequest {
    v1::ControlStreamRequest {
        video: stream.video.clone(),
        action: action.into(),
        dry_run: app.dry_run,
        ..Default::default()
    }
}

async fn control(request: v1::ControlStreamRequest, app: &App) -> Result<v1::Stream, Failure> {
    app.mutate_long_running(request, rpc!(live.control_stream)).await
}

fn print_with_key(stream: &v1::Stream, key: &Secret, app: &App) -> anyhow::Result<()> {
    if app.dry_run {
        return output::data(&app.style, &STREAMS, &StreamRow::new(stream));
    }
    for warning in &stream.warnings {
        app.ui.message(&format!("! {}", sanitize(warning)));
    }

    let row = KeyedStreamRow::new(stream, key);
    let page = format!("{}/live/{}", stream.base_url, stream.video);

    restrict_stdout();
    output::item(&app.style, &KEYED_STREAMS, &row, |_, _| {
        where_to_send(&stream.rtmp_servers, &row.key, &row.whip_url, page) + &where_to_watch(stream)
    })
}

fn details(stream: &v1::Stream, row: &Value, style: &Style) -> String {
    let mut lines = vec![("video", stream.video.clone()), ("state", show_state(row, style))];
    lines.extend(stream.node.map(|node| ("node", node_name(node))));
    lines.extend(non_empty(&short_id(&stream.channel)).map(|id| ("channel", id)));
    for (name, at_ms) in [("start", stream.starts_at_ms), ("break ends", stream.break_ends_at_ms)] {
        lines.extend((at_ms > 0).then(|| (name, show_moment(at_ms, style))));
    }
    if stream.takes > 0 {
        let v1::Stream { width, height, .. } = stream;
        let size = human::bytes(style, stream.bytes);
        lines.push((
            "recorded",
            format!("{}, {size}, {width}x{height}", format_length(stream.duration_ms)),
        ));
    }
    if stream.state().is_open() {
        lines.push(("viewers", stream.viewers.to_string()));
        lines.extend((stream.grace_ms > 0).then(|| ("waits", show_grace(stream.grace_ms))));
    }
    if stream.peak_viewers > 0 {
        lines.push(("peak", counted(stream.peak_viewers, "viewer")));
    }

    lines.extend(stream.rtmp_servers.iter().map(|server| ("send to", format!("{server}/KEY"))));
    lines.extend(non_empty(&stream.trouble).map(|trouble| ("last error", trouble)));
    lines.extend(stream.warnings.iter().map(|warning| ("warning", warning.clone())));
    section(&stream.title, &lines) + &where_to_watch(stream)
}

fn where_to_watch(stream: &v1::Stream) -> String {
    let StreamRow { watch_url, hls_url, whep_url, .. } = StreamRow::new(stream);
    let mut lines = vec![
        ("browser", watch_url),
        ("terminal", format!("vsplay {}", short_id(&stream.video))),
        ("HLS", hls_url),
    ];
    lines.extend(stream.state().is_open().then_some(("WHEP", whep_url)));
    section("Watch", &lines)
}
