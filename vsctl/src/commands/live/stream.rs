//! `vsctl live …`: streams that are recorded as they run.

use clap::{Args, Subcommand};
use serde_json::Value;
use vs_client::{cli::secret_output::restrict_stdout, rpc};
use vs_core::{
    error::{ErrorCode, Exit, Failure},
    text::{counted, sanitize},
    token::Secret,
    unit::format_length,
};
use vs_json::{
    live::{KeyedStreamRow, StreamRow},
    values::{node_name, non_empty},
};
use vs_wire::v1::{self, StreamAction, StreamState};

use crate::{
    app::App,
    commands::access::seen_by,
    output::{self, human, style::Style},
    tables::{
        live::{KEYED_STREAMS, STREAMS, show_state},
        video::short_id,
    },
};

const CREATE_AFTER_HELP: &str = "\
Examples:
  vsctl live create Wedding
  vsctl live create \"Lecture 3\" --folder Lectures --private

The key is shown only this once. The stream is a video from the start, so
`vsctl share` and `vsctl rename` work on it.";

/// Stream from OBS, ffmpeg or a browser into the library
#[derive(Debug, Subcommand)]
#[command(after_help = "Examples:\n  vsctl live create Wedding\n  vsctl live end Wedding")]
pub(crate) enum LiveCommand {
    /// Schedule a stream, and print where to send and where to watch
    #[command(alias = "add", after_help = CREATE_AFTER_HELP)]
    Create(CreateArgs),
    /// List the streams
    #[command(alias = "list")]
    #[command(after_help = "Examples:\n  vsctl live ls\n  vsctl live ls -o json")]
    Ls,
    /// Show its state and addresses, and why a publisher was disconnected
    #[command(aliases = ["get", "describe"])]
    #[command(after_help = "Examples:\n  vsctl live show Wedding\n  vsctl live show 8f3c -o json")]
    Show(StreamName),
    /// End it now, which makes its video ready
    #[command(alias = "stop")]
    #[command(after_help = "Examples:\n  vsctl live end Wedding\n  vsctl live end 8f3c --dry-run")]
    End(StreamName),
    /// Give it a new key, and disconnect its publisher
    #[command(
        after_help = "Examples:\n  vsctl live rotate-key Wedding\n  vsctl live rotate-key 8f3c"
    )]
    RotateKey(StreamName),
    /// Remove it; a recording stays. Asks first if it is live
    #[command(aliases = ["delete", "remove"])]
    #[command(after_help = "Examples:\n  vsctl live rm Wedding\n  vsctl live rm 8f3c --yes")]
    Rm(StreamName),
}

#[derive(Args, Debug)]
pub(crate) struct CreateArgs {
    /// Of the stream and its recording
    title: String,
    /// Shown below the picture
    #[arg(long, value_name = "TEXT")]
    description: Option<String>,
    /// Put it into this folder
    #[arg(long, value_name = "PATH")]
    folder: Option<String>,
    /// Only for its owner, operators, and whoever gets a link
    #[arg(long)]
    private: bool,
}

#[derive(Args, Debug)]
pub(crate) struct StreamName {
    /// Its title, its id, or a unique prefix of that
    #[arg(value_name = "TITLE|ID")]
    name: String,
}

/// Runs a subcommand of `vsctl live`.
pub(crate) async fn run(command: LiveCommand, app: &App) -> anyhow::Result<Exit> {
    let shows_key = matches!(command, LiveCommand::Create(_) | LiveCommand::RotateKey(_));
    if shows_key { &KEYED_STREAMS } else { &STREAMS }.check(&app.style)?;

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
        LiveCommand::End(name) => end(name.find(app).await?, StreamAction::End, app).await?,
        LiveCommand::Rm(name) => end(name.find(app).await?, StreamAction::Remove, app).await?,
        LiveCommand::RotateKey(name) => {
            let key = Secret(rand::random());
            let stream =
                control(&name.find(app).await?, StreamAction::SetKey, Some(&key), app).await?;
            let title = sanitize(&stream.title);
            app.print_change(
                &format!("give {title} a new key"),
                &format!("{title} has a new key, which is shown once"),
            );
            print_with_key(&stream, &key, app)?;
        }
    }
    Ok(Exit::Ok)
}

impl StreamName {
    async fn find(&self, app: &App) -> Result<v1::Stream, Failure> {
        let request = v1::GetStreamRequest { video: app.resolve_video(&self.name).await? };
        app.query(request, rpc!(live.get_stream)).await
    }
}

/// An earlier release has none.
pub(crate) async fn fetch_streams(app: &App) -> Result<Vec<v1::Stream>, Failure> {
    match app.query(v1::ListStreamsRequest {}, rpc!(live.list_streams)).await {
        Err(failure) if matches!(failure.code, ErrorCode::NotSupported | ErrorCode::NotFound) => {
            Ok(Vec::new())
        }
        listed => Ok(listed?.items),
    }
}

async fn create(args: CreateArgs, app: &App) -> anyhow::Result<()> {
    let key = Secret(rand::random());
    let request = v1::CreateStreamRequest {
        title: args.title,
        description: args.description.unwrap_or_default(),
        folder: args.folder.unwrap_or_default(),
        private: args.private,
        key_sha256: key.hash().0.into(),
        dry_run: app.dry_run,
    };
    let stream = app.mutate(request, rpc!(live.create_stream)).await?;

    let title = sanitize(&stream.title);
    let id = short_id(&stream.video);
    app.print_change(
        &format!("schedule {title}"),
        &format!("scheduled {title} ({id}); its key is shown once"),
    );
    seen_by::print_for_videos(std::slice::from_ref(&stream.video), app).await;
    print_with_key(&stream, &key, app)
}

async fn end(stream: v1::Stream, action: StreamAction, app: &App) -> anyhow::Result<()> {
    let title = sanitize(&stream.title);
    if action == StreamAction::Remove && stream.state() == StreamState::Live && !app.dry_run {
        app.confirm(&format!(
            "end {title}, which is live with {}?",
            counted(stream.viewers, "viewer")
        ))
        .await?;
    }
    let ended = control(&stream, action, None, app).await?;

    let id = short_id(&stream.video);
    let recording = match ended.duration_ms {
        0 if action == StreamAction::End => {
            format!("nothing was recorded\n  remove it: vsctl live rm {id}")
        }
        0 => "nothing was recorded".to_owned(),
        length_ms => format!("its recording of {} is video {id}", format_length(length_ms)),
    };
    let (plan, done) =
        if action == StreamAction::End { ("end", "ended") } else { ("remove", "removed") };
    app.print_change(
        &format!("{plan} the stream {title}"),
        &format!("{done} the stream {title}; {recording}"),
    );
    output::data(&app.style, &STREAMS, &StreamRow::new(&ended))
}

async fn control(
    stream: &v1::Stream,
    action: StreamAction,
    key: Option<&Secret>,
    app: &App,
) -> Result<v1::Stream, Failure> {
    let request = v1::ControlStreamRequest {
        video: stream.video.clone(),
        action: action.into(),
        key_sha256: key.map(|key| key.hash().0.into()).unwrap_or_default(),
        dry_run: app.dry_run,
    };
    app.mutate_long_running(request, rpc!(live.control_stream)).await
}

fn print_with_key(stream: &v1::Stream, key: &Secret, app: &App) -> anyhow::Result<()> {
    if app.dry_run {
        return output::data(&app.style, &STREAMS, &StreamRow::new(stream));
    }
    for warning in &stream.warnings {
        app.print_message(&format!("! {}", sanitize(warning)));
    }

    let row = KeyedStreamRow::new(stream, key);
    let mut lines = Vec::new();
    lines.extend(stream.rtmp_servers.first().map(|server| ("OBS server", server.clone())));
    lines.push(("OBS key", row.key.clone()));
    lines.extend(row.rtmp_url.clone().map(|url| ("RTMP", url)));
    lines.push(("WHIP", row.whip_url.clone()));
    lines.push(("browser", format!("{}/live/{}", stream.base_url, stream.video)));

    restrict_stdout();
    output::item(&app.style, &KEYED_STREAMS, &row, |_, _| {
        section("Send", &lines) + &where_to_watch(stream)
    })
}

fn details(stream: &v1::Stream, row: &Value, style: &Style) -> String {
    let mut lines = vec![("video", stream.video.clone()), ("state", show_state(row, style))];
    lines.extend(stream.node.map(|node| ("node", node_name(node))));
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

fn section(heading: &str, lines: &[(&str, String)]) -> String {
    let mut text = sanitize(heading) + "\n";
    text.extend(lines.iter().map(|(name, value)| format!("  {name:<12}{}\n", sanitize(value))));
    text
}
