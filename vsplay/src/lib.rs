//! The player. `vsplay-core` decides; `playback` does the I/O, with or without the dashboard in `ui`.
//!
//! Invariants:
//! - No byte reaches a file, a hash or the decoder before it is verified (INT-1).
//! - Media is untrusted: only the ffmpeg child process parses it, and it reads nothing but its pipe.
//! - The terminal is restored however the program ends.

#![cfg_attr(test, allow(clippy::unwrap_used, reason = "a test that cannot go on should say where"))]

pub mod args;
mod decode;
mod playback;
mod tracks;
mod ui;

use std::{
    io::IsTerminal,
    process::ExitCode,
    time::{Duration, Instant},
};

use clap::{ArgMatches, FromArgMatches};
use vs_client::{
    cli::{self, ClientConfig, ColorWhen, flags::Program},
    read::{reader::VideoReader, video::VideoManifest},
};
use vs_core::{
    error::{ErrorCode, Exit, Failure},
    unit,
};

use crate::{
    args::{Args, Options, command},
    playback::{engine::Engine, headless},
    ui::dashboard,
};

const WORKERS: usize = 2;

/// Runs the command line of this process.
#[must_use]
pub fn main() -> ExitCode {
    let began = Instant::now();
    clap_complete::CompleteEnv::with_factory(command).complete();
    let matches = match cli::parse(command()) {
        Ok(matches) => matches,
        Err(status) => return status,
    };
    let mut color = ColorWhen::default();
    match run_command(&matches, &mut color, began) {
        Ok(exit) => cli::exit_code(exit),
        Err(failure) => {
            cli::print_failure(&failure, color);
            cli::exit_code(failure.code.exit_status())
        }
    }
}

/// Runs a parsed command line. `color` is set as soon as it is known, for errors.
fn run_command(matches: &ArgMatches, color: &mut ColorWhen, began: Instant) -> Result<Exit, Failure> {
    let args = Args::from_arg_matches(matches).map_err(|error| Failure::new(ErrorCode::Invalid, error.to_string()))?;
    *color = args.common.color.unwrap_or_default();
    let connection = args.common.resolve(matches, Program::Vsplay)?;
    *color = connection.color.value;
    connection.bind_process();
    let options = args.into_options(connection.timeout.value)?;
    if options.headless {
        log_to_stderr(connection.verbose, *color);
    }
    let runtime = tokio::runtime::Builder::new_multi_thread().worker_threads(WORKERS).enable_all().build();
    let runtime = runtime.map_err(|error| Failure::new(ErrorCode::Internal, error.to_string()))?;
    let result = runtime.block_on(run(options, connection, began));
    // A thread may be blocked on the terminal for ever.
    runtime.shutdown_background();
    result
}

/// Plays one video. `began` is the start of the process.
async fn run(options: Options, connection: ClientConfig, began: Instant) -> Result<Exit, Failure> {
    // Keys are read from /dev/tty, so that `vsctl upload -q video.mp4 | xargs vsplay` works.
    let has_keys = std::io::stdin().is_terminal() || std::fs::File::open("/dev/tty").is_ok();
    let has_terminal = std::io::stdout().is_terminal() && has_keys;
    if !options.headless && !has_terminal {
        return Err(Failure::new(ErrorCode::Invalid, "the dashboard needs a terminal")
            .hint(format!("play without one: `vsplay --headless {}`", options.video)));
    }
    // Signals also end the program while it connects.
    let engine = tokio::select! {
        engine = open_engine(&options, &connection, began) => engine?,
        exit = cli::shutdown_signal() => return Ok(exit),
    };
    match options.headless {
        true => headless::run(engine, &options, connection.color.value).await,
        false => dashboard::run(engine, &options, &connection).await,
    }
}

/// Connects and loads the manifest.
async fn open_engine(options: &Options, connection: &ClientConfig, began: Instant) -> Result<Engine, Failure> {
    let timeout = connection.timeout.value;
    let stale = connection.stale.value;
    let connecting = Instant::now();
    let cluster = connection.failover_client();
    cluster.client(timeout).await?;
    let connect = connecting.elapsed();
    let id = cli::resolve_video(&cluster, &options.video, stale, timeout).await?;
    let manifest = VideoManifest::load_from(&cluster, &id, stale, timeout).await?;
    cluster.add_endpoints(manifest.nodes.values().map(|node| node.addr.clone()));
    if let Some(age) = manifest.age.filter(|_| stale && options.headless) {
        eprintln!("note: stale read, {} old", unit::human_duration(age));
    }
    let tracks = tracks::select_tracks(&manifest.tracks, &options.tracks)
        .map_err(|failure| explain_missing_tracks(failure, &manifest))?;
    let end = tracks.iter().map(|track| Duration::from_micros(track.duration_us)).max().unwrap_or_default();
    if options.settings.start >= end && !end.is_zero() {
        let (start, end) = (unit::format_hms(options.settings.start), unit::format_hms(end));
        return Err(Failure::new(ErrorCode::Invalid, format!("--start {start} is past the end of the video ({end})")));
    }
    Engine::new(cluster, VideoReader::new(manifest, stale), tracks, options, connect, began).await
}

/// Says why a video has nothing to play, if that is so.
fn explain_missing_tracks(failure: Failure, manifest: &VideoManifest) -> Failure {
    use vs_wire::v1::VideoStatus;
    if manifest.tracks.iter().any(|track| track.kind != vs_core::manifest::TrackKind::Original) {
        return failure;
    }
    let is_processing = matches!(manifest.video.status(), VideoStatus::Uploading | VideoStatus::Processing);
    let id = manifest.id.short();
    let what = if is_processing { "the video is still being processed" } else { "the video has no tracks to play" };
    let code = if is_processing { ErrorCode::Conflict } else { ErrorCode::NotSupported };
    let failure = Failure::new(code, what);
    let failure = if manifest.video.note.is_empty() { failure } else { failure.because(&manifest.video.note) };
    match is_processing {
        true => failure.hint(format!("`vsctl show {id}` shows when it is ready")),
        false => failure.hint(format!("download the original: `vsctl download {id}`")),
    }
}

fn log_to_stderr(verbose: u8, color: ColorWhen) {
    let level = match verbose {
        0 => return,
        1 => "vsplay=info,vs_client=info",
        2 => "vsplay=debug,vs_client=debug",
        _ => "trace",
    };
    let _ = tracing_subscriber::fmt()
        .with_writer(std::io::stderr)
        .with_ansi(color.applies_to(&std::io::stderr()))
        .with_env_filter(tracing_subscriber::EnvFilter::new(level))
        .try_init();
}
