//! The process of the external player.

use std::{path::Path, process::Stdio, time::Duration};

use serde_json::Value;
use tempfile::TempDir;
use tokio::{
    process::{Child, Command},
    sync::mpsc,
};
use tokio_util::task::AbortOnDropHandle;
use vs_core::{
    error::{ErrorCode, Failure},
    text::sanitize,
};
use vsplay_core::event::Event;

use super::{dash::DashServer, mpv};
use crate::{
    decode::ffmpeg::read_stderr,
    ffplay::read_clock,
    options::{Options, PlayerKind},
    playback::engine::Engine,
};

/// If the program's position differs from ours by more than this, that is a seek. A program that
/// exits closer to the end than this has played the whole video.
const JUMP: Duration = Duration::from_secs(2);
/// vsplay holds the buffer, so mpv reads only a little ahead.
const MPV_ARGS: &str = "--quiet --no-input-terminal --msg-level=all=error --no-ytdl \
                        --no-resume-playback --cache-secs=5";
const FFPLAY_ARGS: &str = "-v error -stats -autoexit";

/// A running mpv or ffplay, and the server that it reads from.
#[derive(Debug)]
pub(crate) struct ExternalPlayer {
    program: &'static str,
    child: Child,
    server: DashServer,
    events: mpsc::UnboundedReceiver<Event>,
    /// None for ffplay, which takes no commands.
    ipc: Option<(mpsc::UnboundedSender<Value>, AbortOnDropHandle<std::io::Result<()>>)>,
    /// Finishes when the program closes its output, and returns its error message.
    message: AbortOnDropHandle<String>,
    position: Duration,
    has_played: bool,
    _socket_dir: TempDir,
}

impl ExternalPlayer {
    /// Starts the server and the program. Returns none if the options name no external program.
    pub(crate) async fn start(engine: &Engine, options: &Options) -> Result<Option<Self>, Failure> {
        let Some(program) = options.player.program() else { return Ok(None) };
        let package = if options.player == PlayerKind::Mpv { "mpv" } else { "ffmpeg" };
        let failed = |error: std::io::Error| {
            Failure::new(ErrorCode::NotSupported, format!("cannot start {program}"))
                .because(error)
                .hint(format!("install it: `sudo apt install {package}`"))
        };

        let server = DashServer::start(engine).await?;
        let socket_dir = tempfile::tempdir().map_err(|error| {
            Failure::new(ErrorCode::LocalFile, "no temporary folder").because(error)
        })?;
        let socket = socket_dir.path().join("mpv");

        let mut command = Command::new(program);
        command
            .args(arguments(engine, options, &server, &socket))
            .arg(&server.url)
            .env_remove("http_proxy");
        let mut child = command
            .stdin(Stdio::null())
            .stdout(Stdio::piped())
            .stderr(Stdio::piped())
            .kill_on_drop(true)
            .spawn()
            .map_err(failed)?;
        let (stdout, stderr) = child
            .stdout
            .take()
            .zip(child.stderr.take())
            .ok_or_else(|| failed(std::io::ErrorKind::BrokenPipe.into()))?;

        // mpv reports its position over IPC, and ffplay on standard error.
        let (report, events) = mpsc::unbounded_channel();
        let ipc = (options.player == PlayerKind::Mpv).then(|| {
            let (commands, queue) = mpsc::unbounded_channel();
            let talking = tokio::spawn(mpv::talk(socket, queue, report.clone()));
            (commands, AbortOnDropHandle::new(talking))
        });
        let on_clock = move |seconds| {
            if let Ok(at) = Duration::try_from_secs_f64(seconds) {
                // The receiver is gone once the playback has ended.
                let _ = report.send(Event::Heard(at));
            }
        };
        let message = AbortOnDropHandle::new(tokio::spawn(async move {
            let (out, err) = tokio::join!(read_stderr(stdout), read_clock(stderr, on_clock));
            if out.is_empty() { err } else { sanitize(&out) }
        }));

        Ok(Some(Self {
            program,
            child,
            server,
            events,
            ipc,
            message,
            position: engine.player.position(),
            has_played: false,
            _socket_dir: socket_dir,
        }))
    }

    /// Passes on what the user asks for. False if it does not concern the program.
    pub(crate) fn command(&self, event: &Event) -> Result<bool, Failure> {
        match (mpv::command(event), &self.ipc) {
            (None, _) => Ok(false),
            (Some(command), Some((commands, _))) => Ok(commands.send(command).is_ok()),
            (Some(_), None) => Err(Failure::new(
                ErrorCode::NotSupported,
                "ffplay takes keys only in its own window",
            )),
        }
    }

    /// Makes the engine follow the program's position, and ends the playback when the program
    /// exits.
    pub(crate) async fn lead(&mut self, engine: &mut Engine) -> Result<(), Failure> {
        let end = engine.player.end();
        let exited = self.child.try_wait();

        // If mpv has exited, wait for its last reports: they say how it ended.
        let is_running = matches!(exited, Ok(None));
        if !is_running && let Some((_, reports)) = self.ipc.take() {
            let _ = tokio::time::timeout(JUMP, reports).await;
        }

        while let Ok(event) = self.events.try_recv() {
            match event {
                Event::Heard(position) => {
                    self.position = position.min(end);
                    self.has_played = true;
                }
                event => engine.dispatch(event),
            }
        }

        let event = match exited {
            Ok(None) if self.position.abs_diff(engine.player.position()) > JUMP => {
                Event::Seek(self.position)
            }
            Ok(None) => Event::Heard(self.position),
            // ffplay also exits with 0 after an error, so the status alone is not enough.
            Ok(Some(status)) if status.success() && self.has_played => {
                if self.position + JUMP < end { Event::Quit } else { Event::Seek(end) }
            }
            _ => {
                // The failure is reported even if the program's message cannot be read.
                let why = tokio::time::timeout(JUMP, &mut self.message)
                    .await
                    .ok()
                    .and_then(Result::ok)
                    .unwrap_or_default();
                return Err(Failure::new(ErrorCode::LocalFile, format!("{} failed", self.program))
                    .because(why)
                    .hint("play in the terminal: `--player builtin`"));
            }
        };

        engine.dispatch(event);
        self.server.window.send_replace(engine.player.position()..engine.player.horizon().min(end));
        Ok(())
    }

    pub(crate) async fn close(mut self) {
        // The program may already have exited.
        let _ = self.child.kill().await;
    }
}

/// The program's command line, without the URL of the video.
fn arguments(
    engine: &Engine,
    options: &Options,
    server: &DashServer,
    socket: &Path,
) -> Vec<String> {
    let title = sanitize(&engine.manifest.video.title);
    let start_s = Some(engine.player.position().as_secs_f64()).filter(|start_s| *start_s > 0.0);
    let is_mpv = options.player == PlayerKind::Mpv;

    let fixed_args = if is_mpv { MPV_ARGS } else { FFPLAY_ARGS };
    let mut args: Vec<_> = fixed_args.split(' ').map(str::to_owned).collect();
    if is_mpv {
        args.extend([
            format!("--input-ipc-server={}", socket.display()),
            format!("--force-media-title={title}"),
            format!("--speed={}", engine.player.speed()),
        ]);
        args.extend(start_s.map(|start_s| format!("--start={start_s}")));
        args.extend(server.subtitles_url.iter().map(|url| format!("--sub-file={url}")));
    } else {
        args.extend(["-window_title".to_owned(), title]);
        args.extend(
            start_s.into_iter().flat_map(|start_s| ["-ss".to_owned(), start_s.to_string()]),
        );
    }
    args
}
