//! The process of the external player.

use std::{
    fs, io,
    path::Path,
    process::Stdio,
    time::{Duration, Instant},
};

use serde_json::{Value, json};
use tempfile::TempDir;
use tokio::{
    process::{Child, Command},
    sync::mpsc,
};
use tokio_util::task::AbortOnDropHandle;
use vs_core::{
    error::{ErrorCode, Failure},
    manifest::TrackKind,
    text::sanitize,
};
use vsplay_core::event::Event;

use super::{
    dash::{DashServer, Window},
    edit_list::{chapter_list, edit_list, numbered},
    mpv::{self, Report},
};
use crate::{
    decode::ffmpeg::read_stderr,
    ffplay::read_clock,
    options::{Options, PlayerKind},
    playback::{control::Control, engine::Engine},
};

/// If the program's position differs from ours by more than this, that is a seek. A program that
/// exits closer to the end than this has played the whole video.
const JUMP: Duration = Duration::from_secs(2);
/// vsplay holds the buffer, so mpv reads only a little ahead.
const MPV_ARGS: &str = "--quiet --no-input-terminal --msg-level=all=error --no-ytdl \
                        --no-resume-playback --cache-secs=5";
/// The kinds of tracks that mpv and the dashboard can both change.
const SWITCHED_KINDS: [TrackKind; 2] = [TrackKind::Audio, TrackKind::Subtitle];
const FFPLAY_ARGS: &str = "-v error -stats -autoexit";

/// mpv repeats each track that it is told within this time, which is then no choice of the viewer.
const ECHO_TIME: Duration = Duration::from_secs(1);

/// The audio or the subtitles that mpv plays, or was told to last.
#[derive(Debug)]
struct SwitchedTrack {
    kind: TrackKind,
    number: Option<usize>,
    told_at: Option<Instant>,
}

/// A running mpv or ffplay, and the server that it reads from.
#[derive(Debug)]
pub(crate) struct ExternalPlayer {
    program: &'static str,
    child: Child,
    server: DashServer,
    reports: mpsc::UnboundedReceiver<Report>,
    switched: [SwitchedTrack; 2],
    /// None for ffplay, which takes no commands.
    ipc: Option<(mpsc::UnboundedSender<Value>, AbortOnDropHandle<io::Result<()>>)>,
    /// Finishes when the program closes its output, and returns its error message.
    message: AbortOnDropHandle<String>,
    position: Duration,
    has_played: bool,
    _folder: TempDir,
}

impl ExternalPlayer {
    /// Starts the server and the program. Returns none if the options name no external program.
    pub(crate) async fn start(engine: &Engine, options: &Options) -> Result<Option<Self>, Failure> {
        let Some(program) = options.player.program() else { return Ok(None) };
        let package = if options.player == PlayerKind::Mpv { "mpv" } else { "ffmpeg" };
        let failed = |error: io::Error| {
            Failure::new(ErrorCode::NotSupported, format!("cannot start {program}"))
                .because(error)
                .hint(format!("install it: `sudo apt install {package}`"))
        };

        let server = DashServer::start(engine).await?;
        let no_folder = |error| {
            Failure::new(ErrorCode::LocalFile, "cannot create a temporary folder").because(error)
        };
        let folder = tempfile::tempdir().map_err(no_folder)?;
        let socket = folder.path().join("mpv");

        let mut command = Command::new(program);
        command.env_remove("http_proxy").args(match options.player {
            PlayerKind::Mpv => {
                mpv_arguments(engine, &server, folder.path(), &socket).map_err(no_folder)?
            }
            _ => ffplay_arguments(engine, &server),
        });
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
            .ok_or_else(|| failed(io::ErrorKind::BrokenPipe.into()))?;

        // mpv reports its position over IPC, and ffplay on standard error.
        let (report, reports) = mpsc::unbounded_channel();
        let ipc = (options.player == PlayerKind::Mpv).then(|| {
            let (commands, queue) = mpsc::unbounded_channel();
            let talking = tokio::spawn(mpv::talk(socket, queue, report.clone()));
            (commands, AbortOnDropHandle::new(talking))
        });
        let on_clock = move |seconds| {
            if let Ok(at) = Duration::try_from_secs_f64(seconds) {
                // The receiver is gone once the playback has ended.
                let _ = report.send(Report::Event(Event::Heard(at)));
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
            reports,
            switched: SWITCHED_KINDS.map(|kind| SwitchedTrack {
                kind,
                number: selected_number(engine, kind),
                told_at: None,
            }),
            ipc,
            message,
            position: engine.player.position(),
            has_played: false,
            _folder: folder,
        }))
    }

    /// Passes on what the user asks for. False if it does not concern the program.
    pub(crate) fn command(&self, event: &Event) -> Result<bool, Failure> {
        match (mpv::command(event), &self.ipc) {
            (None, _) => Ok(false),
            (Some(command), Some((commands, _))) => Ok(commands.send(command).is_ok()),
            (Some(_), None) => Err(Failure::new(
                ErrorCode::NotSupported,
                "ffplay accepts keys only in its own window",
            )),
        }
    }

    /// Makes the engine follow the program's position, and ends the playback when the program
    /// exits. Returns the tracks that the viewer has chosen in the program.
    pub(crate) async fn lead(&mut self, engine: &mut Engine) -> Result<Vec<Control>, Failure> {
        self.pass_tracks_on(engine);

        let end = engine.player.end();
        let exited = self.child.try_wait();

        // If mpv has exited, wait for its last reports: they say how it ended.
        let is_running = matches!(exited, Ok(None));
        if !is_running && let Some((_, reports)) = self.ipc.take() {
            let _ = tokio::time::timeout(JUMP, reports).await;
        }

        let mut choices = Vec::new();
        while let Ok(report) = self.reports.try_recv() {
            match report {
                Report::Event(Event::Heard(position)) => {
                    self.position = position.min(end);
                    self.has_played = true;
                }
                Report::Event(event) => engine.dispatch(event),
                Report::Track(kind, number) => choices.extend(self.choice_of(engine, kind, number)),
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
        self.server.window.send_replace(Window {
            tracks: engine.player.selected().collect(),
            times: engine.player.position()..engine.player.horizon().min(end),
        });
        Ok(choices)
    }

    /// Tells mpv of the tracks that were chosen in the dashboard.
    fn pass_tracks_on(&mut self, engine: &Engine) {
        let Some((commands, _)) = &self.ipc else { return };
        for track in &mut self.switched {
            let number = selected_number(engine, track.kind);
            if track.number != number {
                track.number = number;
                track.told_at = Some(Instant::now());
                let command =
                    json!(["set", mpv::track_property(track.kind), mpv::track_value(number)]);
                // This fails only once mpv has exited.
                _ = commands.send(command);
            }
        }
    }

    /// `None` if mpv only repeats what it was told, or plays a file that the viewer has added there.
    fn choice_of(
        &mut self,
        engine: &Engine,
        kind: TrackKind,
        number: Option<usize>,
    ) -> Option<Control> {
        let known = self.switched.iter_mut().find(|track| track.kind == kind)?;
        let may_be_echo = known.told_at.is_some_and(|at| at.elapsed() < ECHO_TIME);
        if known.number == number || may_be_echo {
            return None;
        }

        let mut track = "off".to_owned();
        if let Some(number) = number {
            let mut tracks = (1..).zip(numbered(&engine.tracks, kind));
            let (_, position) = tracks.find(|(own, _)| *own == number)?;
            track.clone_from(&engine.tracks[position].name);
        }
        known.number = number;
        Some(if kind == TrackKind::Audio {
            Control::Audio { track }
        } else {
            Control::Subs { track }
        })
    }

    pub(crate) async fn close(mut self) {
        // The program may already have exited.
        let _ = self.child.kill().await;
    }
}

/// The number that mpv has for the selected track of a kind.
fn selected_number(engine: &Engine, kind: TrackKind) -> Option<usize> {
    let selected = engine.player.selected_of(kind)?;
    Some(numbered(&engine.tracks, kind).iter().position(|track| *track == selected)? + 1)
}

/// Writes the files that mpv reads into `folder`, and returns its command line.
fn mpv_arguments(
    engine: &Engine,
    server: &DashServer,
    folder: &Path,
    socket: &Path,
) -> io::Result<Vec<String>> {
    let mut args: Vec<_> = MPV_ARGS.split(' ').map(str::to_owned).collect();
    args.extend([
        format!("--input-ipc-server={}", socket.display()),
        format!("--force-media-title={}", sanitize(&engine.manifest.video.title)),
        format!("--speed={}", engine.player.speed()),
    ]);
    args.extend(start_s(engine).map(|start_s| format!("--start={start_s}")));
    for kind in SWITCHED_KINDS {
        let number = mpv::track_value(selected_number(engine, kind));
        args.push(format!("--{}={number}", mpv::track_property(kind)));
    }

    if !engine.manifest.chapters.is_empty() {
        let chapters = folder.join("chapters.txt");
        fs::write(&chapters, chapter_list(&engine.manifest.chapters))?;
        args.push(format!("--chapters-file={}", chapters.display()));
    }

    let list = folder.join("video.edl");
    fs::write(&list, edit_list(&engine.tracks, |at| server.track_url(at, engine.tracks[at].kind)))?;
    args.push(list.display().to_string());
    Ok(args)
}

fn ffplay_arguments(engine: &Engine, server: &DashServer) -> Vec<String> {
    let mut args: Vec<_> = FFPLAY_ARGS.split(' ').map(str::to_owned).collect();
    args.extend(["-window_title".to_owned(), sanitize(&engine.manifest.video.title)]);
    if let Some(start_s) = start_s(engine) {
        args.extend(["-ss".to_owned(), start_s.to_string()]);
    }
    args.push(server.url());
    args
}

/// `None` at the start of the video.
fn start_s(engine: &Engine) -> Option<f64> {
    Some(engine.player.position().as_secs_f64()).filter(|start_s| *start_s > 0.0)
}
