//! Playback in a terminal: one loop for the engine, the keys and the screen.
//!
//! A slow terminal never delays playback, because scenes are dropped while the painter is busy. Playback does not
//! depend on the cluster status that is shown either.

use std::{
    collections::{HashMap, VecDeque},
    ops::ControlFlow,
    path::PathBuf,
    time::{Duration, Instant},
};

use crossterm::event::{Event as TerminalEvent, EventStream};
use futures::StreamExt;
use ratatui::layout::Rect;
use tokio::{
    sync::watch,
    time::{MissedTickBehavior, interval},
};
use vs_client::{
    cli::{self, ClientConfig},
    connect::{FailoverClient, follow::watch_cluster},
};
use vs_core::{
    error::{ErrorCode, Exit, Failure},
    id::NodeId,
    manifest::{Track, TrackKind},
    text::sanitize,
};
use vs_wire::v1::{ClusterState, NodeInfo};
use vsplay_core::{event::Event, snapshot::PlaybackState};

use super::{
    arrange::{layout_panes, video_size},
    keys::{self, Command},
    painter::{PaintResult, Painter},
    scene::{Consensus, NodeFacts, Scene, VideoContent, View},
};
use crate::{
    args::Options,
    decode::{
        Decoder,
        ffmpeg::find_ffmpeg,
        frame::{Palette, Size},
    },
    playback::{
        engine::Engine,
        report::{StatusFile, write_report},
    },
};

/// Interval of video frames, and of everything else on the screen.
const FRAME_INTERVAL: Duration = Duration::from_millis(33);
const REDRAW_INTERVAL: Duration = Duration::from_millis(200);
const SECOND: Duration = Duration::from_secs(1);
/// Seconds of throughput that are kept.
const HISTORY_MAX: usize = 120;
/// How long a message replaces the keys in the footer.
const MESSAGE_TIME: Duration = Duration::from_secs(4);

/// The latest cluster status, and when it arrived.
type LatestStatus = Option<(Instant, ClusterState)>;

/// Receives the cluster status until the receiver is dropped.
fn watch_status(cluster: FailoverClient) -> watch::Receiver<LatestStatus> {
    let (latest, receiver) = watch::channel(None);
    tokio::spawn(async move {
        watch_cluster(&cluster, |update| {
            if let Ok(state) = update {
                latest.send_replace(Some((Instant::now(), state)));
            }
            if latest.is_closed() { ControlFlow::Break(()) } else { ControlFlow::Continue(()) }
        })
        .await;
    });
    receiver
}

/// Plays to the end, or until the user quits.
pub(crate) async fn run(mut engine: Engine, options: &Options, connection: &ClientConfig) -> Result<Exit, Failure> {
    let status = options.status_json.as_deref().map(StatusFile::open).transpose()?;
    let color = connection.color.value.applies_to(&std::io::stdout());
    // crossterm reads NO_COLOR by itself, and `--color always` overrules that
    crossterm::style::force_color_output(color);
    let painter = Painter::open().map_err(|error| Failure::new(ErrorCode::LocalFile, "no terminal").because(error))?;
    let cluster = watch_status(engine.cluster.clone());
    let palette = Palette::of_terminal(color);
    let mut dashboard = Dashboard::new(&mut engine, options, connection, palette, painter, cluster, status);
    let played = dashboard.play(&mut engine).await;
    dashboard.painter.close();
    let ended = engine.close().await;
    if let Some(path) = &options.report {
        write_report(path, &engine.report())?;
    }
    let exit = played?;
    ended?;
    Ok(exit)
}

struct Dashboard {
    painter: Painter,
    cluster: watch::Receiver<LatestStatus>,
    status: Option<StatusFile>,
    report: Option<PathBuf>,
    context: String,
    quality: String,
    /// Why there is no video, if so.
    no_video: Option<String>,
    ping_interval: Duration,
    palette: Palette,
    view: View,
    screen: Rect,
    history: VecDeque<u64>,
    counted_bytes: u64,
    message: Option<(Instant, String)>,
    drawn: Option<Instant>,
    exit: Exit,
}

impl Dashboard {
    fn new(
        engine: &mut Engine,
        options: &Options,
        connection: &ClientConfig,
        palette: Palette,
        painter: Painter,
        cluster: watch::Receiver<LatestStatus>,
        status: Option<StatusFile>,
    ) -> Self {
        let (columns, rows) = crossterm::terminal::size().unwrap_or_default();
        let mut dashboard = Self {
            painter,
            cluster,
            status,
            report: options.report.clone(),
            context: context(connection, &engine.cluster.addr()),
            quality: quality(&engine.tracks, options.tracks.quality.is_none()),
            no_video: no_video(&engine.tracks, palette, options),
            ping_interval: options.settings.ping_interval,
            palette,
            view: View::default(),
            screen: Rect::new(0, 0, columns, rows),
            history: VecDeque::new(),
            counted_bytes: 0,
            message: None,
            drawn: None,
            exit: Exit::Ok,
        };
        if dashboard.no_video.is_none() {
            let init = engine.tracks[0].init.clone();
            engine.outputs.decoder = Some(Decoder::new(init, palette, dashboard.video_size(engine)));
        }
        dashboard.log_limitations(engine, options);
        dashboard
    }

    fn log_limitations(&mut self, engine: &mut Engine, options: &Options) {
        engine.add_log_line("silent: this release plays no sound".to_owned());
        if options.tracks.subs.is_some() {
            engine.add_log_line("subtitles are downloaded but not displayed in this release".to_owned());
        }
        if let Some(why) = self.no_video.clone() {
            engine.add_log_line(format!("no video: {why}"));
        }
    }

    fn video_size(&self, engine: &Engine) -> Size {
        video_size(&layout_panes(self.screen, self.view, engine.node_infos().len()))
    }

    async fn play(&mut self, engine: &mut Engine) -> Result<Exit, Failure> {
        let mut input = EventStream::new();
        let mut stopped = Box::pin(cli::shutdown_signal());
        let mut frames = interval(FRAME_INTERVAL);
        frames.set_missed_tick_behavior(MissedTickBehavior::Skip);
        let mut seconds = interval(SECOND);
        while !engine.has_ended() {
            tokio::select! {
                () = engine.process_next_event() => {}
                event = input.next() => match event {
                    Some(Ok(event)) => self.handle_terminal_event(engine, &event),
                    // The terminal is gone.
                    Some(Err(_)) | None => engine.dispatch(Event::Quit),
                },
                exit = &mut stopped => self.quit_with(engine, exit),
                _ = frames.tick() => self.redraw(engine),
                _ = seconds.tick() => self.each_second(engine)?,
            }
        }
        Ok(self.exit)
    }

    fn quit_with(&mut self, engine: &mut Engine, exit: Exit) {
        self.exit = exit;
        engine.dispatch(Event::Quit);
    }

    fn handle_terminal_event(&mut self, engine: &mut Engine, event: &TerminalEvent) {
        match event {
            TerminalEvent::Key(key) => {
                if let Some(command) = keys::command(*key, self.view) {
                    self.run_command(engine, command);
                }
            }
            TerminalEvent::Resize(columns, rows) => {
                self.screen = Rect::new(0, 0, *columns, *rows);
                self.set_view(engine, self.view);
            }
            _ => {}
        }
    }

    fn run_command(&mut self, engine: &mut Engine, command: Command) {
        match command {
            Command::TogglePause if engine.player.is_paused() => engine.dispatch(Event::Resume),
            Command::TogglePause => engine.dispatch(Event::Pause),
            Command::SeekBy(seconds) => {
                let by = Duration::from_secs(seconds.unsigned_abs());
                let position = engine.player.position();
                let to = if seconds < 0 { position.saturating_sub(by) } else { position.saturating_add(by) };
                engine.dispatch(Event::Seek(to));
            }
            Command::SeekPercent(percent) => engine.dispatch(Event::Seek(engine.player.end() * percent.into() / 100)),
            Command::SetView(view) => self.set_view(engine, view),
            Command::WriteReport => self.write_report(engine),
            Command::Quit => engine.dispatch(Event::Quit),
            Command::Interrupt => self.quit_with(engine, Exit::Interrupted),
        }
        self.drawn = None;
    }

    /// Changes the view, and the size of video frames with it.
    fn set_view(&mut self, engine: &mut Engine, view: View) {
        self.view = view;
        self.drawn = None;
        let (size, position) = (self.video_size(engine), engine.player.position());
        if let Some(decoder) = &mut engine.outputs.decoder {
            decoder.resize(size, position);
        }
    }

    fn write_report(&mut self, engine: &mut Engine) {
        let path = self.report.clone().unwrap_or_else(|| format!("vsplay-{}.json", engine.manifest.id.short()).into());
        let text = match write_report(&path, &engine.report()) {
            Ok(()) => format!("report written to {}", sanitize(&path.display().to_string())),
            Err(failure) => sanitize(&failure.to_string()),
        };
        engine.add_log_line(text.clone());
        self.message = Some((Instant::now(), text));
    }

    fn each_second(&mut self, engine: &mut Engine) -> Result<(), Failure> {
        let snapshot = engine.player.snapshot(engine.now());
        let megabits = (snapshot.bytes_fetched - self.counted_bytes) * 8 / 1_000_000;
        self.counted_bytes = snapshot.bytes_fetched;
        if self.history.len() == HISTORY_MAX {
            self.history.pop_front();
        }
        self.history.push_back(megabits);
        if let Some(status) = &mut self.status {
            status.write(snapshot)?;
        }
        Ok(())
    }

    /// Draws if the video frame changed, or if the last drawing is old enough.
    fn redraw(&mut self, engine: &mut Engine) {
        let position = engine.player.position();
        let changed = engine.outputs.decoder.as_mut().is_some_and(|decoder| decoder.advance_to(position));
        if !changed && self.drawn.is_some_and(|at| at.elapsed() < REDRAW_INTERVAL) {
            return;
        }
        let scene = self.scene(engine);
        match self.painter.paint(scene) {
            PaintResult::Queued => self.drawn = Some(Instant::now()),
            PaintResult::Busy => {}
            PaintResult::Closed => self.quit_with(engine, Exit::Failed),
        }
    }

    fn scene(&mut self, engine: &Engine) -> Scene {
        self.message.take_if(|(at, _)| at.elapsed() > MESSAGE_TIME);
        let cluster = self.cluster.borrow().clone();
        let consensus = match cluster {
            // The state was `age_ms` old when it was sent.
            Some((at, state)) => {
                let age = at.elapsed() + Duration::from_millis(state.age_ms.unwrap_or(0));
                Consensus { age: Some(age), state: Some(state) }
            }
            None => Consensus { age: None, state: None },
        };
        let facts = |info: &NodeInfo| NodeFacts { zone: sanitize(&info.zone), state: sanitize(&info.state) };
        let mut nodes: HashMap<_, _> = engine.node_infos().iter().map(|(id, info)| (*id, facts(info))).collect();
        // The cluster status is newer than the node states in the manifest.
        for info in consensus.state.iter().filter(|_| consensus.is_fresh()).flat_map(|state| &state.nodes) {
            nodes.entry(NodeId(info.id)).and_modify(|known| known.state = sanitize(&info.state));
        }
        Scene {
            title: sanitize(&engine.manifest.video.title),
            id: engine.manifest.id.short(),
            quality: self.quality.clone(),
            context: self.context.clone(),
            snapshot: engine.player.snapshot(engine.now()),
            video: self.video_content(engine),
            nodes,
            ping_interval: self.ping_interval,
            consensus,
            history: self.history.iter().copied().collect(),
            log: engine.log.iter().cloned().collect(),
            message: self.message.as_ref().map(|(_, text)| text.clone()),
            view: self.view,
            palette: self.palette,
        }
    }

    fn video_content(&self, engine: &Engine) -> VideoContent {
        if let Some(why) = &self.no_video {
            return VideoContent::Text(why.clone());
        }
        let Some(decoder) = &engine.outputs.decoder else { return VideoContent::Text(String::new()) };
        match (decoder.error(), decoder.current_frame()) {
            (Some(error), _) => VideoContent::Text(error.to_owned()),
            (None, Some(frame)) => VideoContent::Frame(frame.clone()),
            (None, None) if engine.player.state() == PlaybackState::Starting => {
                VideoContent::Text("buffering …".to_owned())
            }
            (None, None) => VideoContent::Text("decoding …".to_owned()),
        }
    }
}

/// Why this playback has no video, if so.
fn no_video(tracks: &[Track], palette: Palette, options: &Options) -> Option<String> {
    let is_video = tracks.first().is_some_and(|track| track.kind == TrackKind::Video);
    match () {
        () if !options.tracks.video => Some("video is off (--video off)".to_owned()),
        () if !is_video => Some("audio only".to_owned()),
        () if palette == Palette::None => Some("video needs colour output, which is disabled".to_owned()),
        () if find_ffmpeg().is_none() => Some("ffmpeg is not installed (apt install ffmpeg)".to_owned()),
        () => None,
    }
}

/// The quality for the header, as in `720p auto`.
fn quality(tracks: &[Track], auto: bool) -> String {
    let Some(track) = tracks.first() else { return String::new() };
    let how = if auto { "auto".to_owned() } else { sanitize(&track.name) };
    match track.kind {
        TrackKind::Video if track.height > track.width => format!("{}x{} {how}", track.width, track.height),
        TrackKind::Video if track.height > 0 => format!("{}p {how}", track.height),
        TrackKind::Video => how,
        kind => format!("{} {}", kind.as_str(), sanitize(&track.name)),
    }
}

fn context(connection: &ClientConfig, addr: &str) -> String {
    match connection.context_name() {
        Some(name) => format!("ctx {}", sanitize(name)),
        None => sanitize(addr),
    }
}
