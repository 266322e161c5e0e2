//! Playback in a terminal: turns keys into controls, and the state of the engine into scenes.

use std::{
    sync::Arc,
    time::{Duration, Instant},
};

use crossterm::event::KeyEvent;
use ratatui::{buffer::Buffer, layout::Rect};
use tokio::signal::unix::{Signal, SignalKind, signal};
use vs_client::cli::ClientConfig;
use vs_core::{
    error::{ErrorCode, Exit, Failure},
    manifest::TrackKind,
    media::picture::Picture,
    text::sanitize,
    unit::millis,
};
use vsplay_core::{
    event::Event,
    picture::{Frame, Palette},
    snapshot::PlaybackState,
};

use super::{
    arrange::{has_room_for_all_panes, layout_panes, split_video},
    chapters::Chapters,
    chat::{ChatScene, edit_draft},
    gallery::Still,
    keys::{self, Command},
    painter::{Content, Painter},
    picture::{CELL_PIXELS, PictureArea, StillMode, mode_name},
    scene::{Scene, VideoContent, View},
    skipping::SkipState,
    stepping::{Step, step_frame},
};
use crate::{
    audio::volume::Volume,
    decode::ffmpeg::find_ffmpeg,
    options::{Options, PlayerKind, VideoMode},
    playback::{
        clip::ClipBounds,
        control::{Choices, Control, choices},
        engine::Engine,
        monitor::Monitor,
        report::write_report,
    },
    terminal::{
        detect::{Capabilities, detect},
        line::Terminal,
    },
};

/// How often everything except the picture is drawn.
const REDRAW_INTERVAL: Duration = Duration::from_millis(200);
/// How long a message replaces the keys in the footer.
const MESSAGE_TIME: Duration = Duration::from_secs(4);
const SPEED_STEPS: [f64; 10] = [0.125, 0.25, 0.5, 0.75, 1.0, 1.25, 1.5, 2.0, 3.0, 4.0];

/// What comes from the terminal.
#[derive(Clone, Copy, Debug)]
pub(crate) enum Input {
    Key(KeyEvent),
    Resized,
    /// The terminal has closed or failed, or SIGQUIT has arrived.
    Gone,
}

/// What the session has to do about an input.
#[derive(Debug)]
pub(crate) enum Reaction {
    Control(Control),
    Exit(Exit),
}

/// The terminal while it shows the player. Dropping it restores the terminal.
#[derive(Debug)]
pub(crate) struct Dashboard {
    // Fields are dropped in this order, so nothing is drawn on a terminal that is already restored.
    painter: Painter,
    terminal: Terminal,
    resized: Signal,
    hung_up: Signal,
    aborted: Signal,
    options: Arc<Options>,
    capabilities: Capabilities,
    /// What the user chose.
    mode: VideoMode,
    context: Option<String>,
    /// The place of a video in its season or its playlist, as in `2 of 11`.
    place: Option<String>,
    /// The user has chosen the panes, so the view no longer follows the size of the screen.
    is_view_chosen: bool,
    /// Once [`Input::Gone`] has ended a video, it has to end the library too.
    is_gone: bool,
    has_ffmpeg: bool,
    view: View,
    /// Kept from one video to the next.
    volume: Volume,
    /// The index of the marked node, with nodes in the order of their ids.
    marked_node: usize,
    screen: Rect,
    picture: Option<PictureArea>,
    has_frame: bool,
    subtitles: Option<Vec<String>>,
    message: Option<(Instant, String)>,
    /// The message for the chat that is being typed. It takes all keys.
    draft: Option<String>,
    marks: ClipBounds,
    skipping: SkipState,
    /// When the last scene was drawn. None after an input, which makes the next scene urgent.
    drawn: Option<Instant>,
}

impl Dashboard {
    pub(crate) fn open(options: Arc<Options>, connection: &ClientConfig) -> Result<Self, Failure> {
        let failed = |error| Failure::new(ErrorCode::LocalFile, "no terminal").because(error);
        let has_color = connection.color.value.applies_to(&std::io::stdout());

        // crossterm reads `NO_COLOR` by itself, but `--color always` must override that.
        crossterm::style::force_color_output(has_color);

        let [resized, hung_up, aborted] =
            [SignalKind::window_change(), SignalKind::hangup(), SignalKind::quit()]
                .map(|kind| signal(kind).map_err(failed));
        let (terminal, line) = Terminal::open().map_err(failed)?;

        Ok(Self {
            capabilities: capabilities(&terminal, has_color),
            painter: Painter::start(line, has_unicode()).map_err(failed)?,
            terminal,
            resized: resized?,
            hung_up: hung_up?,
            aborted: aborted?,
            mode: options.mode,
            is_view_chosen: options.starts_with_panes,
            options,
            context: connection.cluster_name().map(|name| format!("ctx {name}")),
            place: None,
            is_gone: false,
            has_ffmpeg: find_ffmpeg().is_some(),
            view: View::default(),
            volume: Volume::default(),
            marked_node: 0,
            screen: screen(),
            picture: None,
            has_frame: false,
            subtitles: None,
            message: None,
            draft: None,
            marks: ClipBounds::default(),
            skipping: SkipState::default(),
            drawn: None,
        })
    }

    /// Prepares for a new video. Call it before the first event, so that the first quality fits the
    /// screen.
    pub(crate) fn begin(&mut self, engine: &mut Engine, place: Option<String>, has_next: bool) {
        let manifest = &engine.manifest;
        self.skipping =
            SkipState::new(&manifest.marks, &manifest.skips, manifest.video.duration_ms, has_next);
        if let Some(presenter) = &mut engine.presenter {
            presenter.volume = self.volume;
        }
        self.place = place;
        self.marks = ClipBounds::default();
        self.draft = None;
        self.view.has_chat = engine.manifest.video.has_chat;
        self.message = None;
        self.has_frame = false;
        // The next scene is due at once, but is not urgent.
        self.drawn = Instant::now().checked_sub(REDRAW_INTERVAL);
        self.place_picture(engine);
    }

    /// Waits for a key or a signal. Cancel-safe.
    pub(crate) async fn next_input(&mut self) -> Input {
        if self.is_gone || self.painter.has_failed() {
            return Input::Gone;
        }
        let input = tokio::select! {
            key = self.terminal.keys.recv() => key.map_or(Input::Gone, Input::Key),
            _ = self.resized.recv() => Input::Resized,
            _ = self.hung_up.recv() => Input::Gone,
            _ = self.aborted.recv() => Input::Gone,
        };

        match input {
            Input::Resized => self.screen = screen(),
            Input::Gone => self.is_gone = true,
            Input::Key(_) => {}
        }
        input
    }

    pub(crate) fn screen(&self) -> Rect {
        self.screen
    }

    pub(crate) fn palette(&self) -> Palette {
        self.capabilities.palette
    }

    /// Shows a screen that somebody else has drawn, while nothing plays.
    pub(crate) fn show_page(&self, cells: Buffer, stills: Vec<Still>) {
        self.painter.show(Some(Content::Page(cells, stills)), None, true);
    }

    /// How such a screen can have pictures. `None` if they would be without colours, or are off.
    pub(crate) fn still_mode(&mut self) -> Option<StillMode> {
        self.capabilities =
            capabilities(&self.terminal, self.capabilities.palette != Palette::None);

        let mode = self.mode();
        let has_pictures = self.palette() != Palette::None && mode < VideoMode::Ascii;
        has_pictures.then(|| StillMode { mode, cell_pixels: cell_pixels().unwrap_or(CELL_PIXELS) })
    }

    /// Between videos, keys can only end the program.
    pub(crate) async fn wait_for_quit(&mut self) -> Exit {
        loop {
            match self.next_input().await {
                Input::Gone => return Exit::Ok,
                Input::Resized => {}
                Input::Key(key) => match keys::command(key, self.view) {
                    Some(Command::Quit) => return Exit::Ok,
                    Some(Command::Interrupt) => return Exit::Interrupted,
                    _ => {}
                },
            }
        }
    }

    /// Handles what concerns only the screen, and returns what the session has to do.
    pub(crate) fn handle(&mut self, engine: &mut Engine, input: Input) -> Option<Reaction> {
        self.drawn = None;
        match input {
            Input::Gone => Some(Reaction::Control(Control::Quit)),
            Input::Resized => None,
            Input::Key(key) if self.draft.is_some() => {
                self.draft = edit_draft(self.draft.take()?, key, engine);
                None
            }
            Input::Key(key) => self.run_command(engine, keys::command(key, self.view)?),
        }
    }

    fn run_command(&mut self, engine: &mut Engine, command: Command) -> Option<Reaction> {
        let player = &engine.player;
        let control = match command {
            Command::TogglePause if player.is_paused() => Control::Resume,
            Command::TogglePause => Control::Pause,
            Command::SeekBy(seconds) => Control::Seek {
                position_ms: millis(player.position()).saturating_add_signed(seconds * 1000),
            },
            Command::SeekPercent(percent) => {
                Control::Seek { position_ms: millis(player.end()) * u64::from(percent) / 100 }
            }
            Command::Step(step) if player.is_paused() => step_frame(engine, step)?,
            Command::Chapter(step) | Command::Step(step) => seek_chapter(engine, step)?,
            Command::Faster => {
                let speed = SPEED_STEPS.into_iter().find(|step| *step > player.speed())?;
                Control::Speed { speed }
            }
            Command::Slower => {
                let speed = SPEED_STEPS.into_iter().rfind(|step| *step < player.speed())?;
                Control::Speed { speed }
            }
            Command::NextTrack(kind) => next_track(engine, kind)?,
            Command::ToggleNode => self.toggle_marked_node(engine)?,
            Command::NextVideo => Control::Next,
            Command::Skip => self.skipping.at(millis(player.position()))?.control,
            Command::Quit => Control::Quit,
            Command::Interrupt => return Some(Reaction::Exit(Exit::Interrupted)),

            // The remaining commands do not affect the playback.
            Command::MarkNode(by) => {
                let last = engine.node_infos().len().saturating_sub(1);
                self.marked_node = self.marked_node.saturating_add_signed(by).min(last);
                return None;
            }
            Command::Volume(points) => {
                self.set_volume(engine, self.volume.changed_by(points));
                return None;
            }
            Command::ToggleMute => {
                self.set_volume(engine, self.volume.with_mute_toggled());
                return None;
            }
            Command::NextMode => {
                self.mode = self.next_mode();
                engine.notify(&format!("picture: {}", mode_name(self.mode)));
                return None;
            }
            Command::SetView(view) => {
                self.is_view_chosen |= view.is_picture_alone != self.view.is_picture_alone;
                self.view = view;
                return None;
            }
            Command::WriteMessage => {
                self.view.has_chat = true;
                self.draft = Some(String::new());
                return None;
            }
            Command::MarkStart | Command::MarkEnd => {
                let mark = if command == Command::MarkStart {
                    &mut self.marks.from_ms
                } else {
                    &mut self.marks.to_ms
                };
                *mark = Some(millis(player.position()));
                engine.notify(&self.marks.describe(engine.manifest.id));
                return None;
            }
            Command::Keep(playlist) => {
                engine.toggle_in(playlist);
                return None;
            }
            Command::MakeClip => {
                engine.make_clip(std::mem::take(&mut self.marks));
                return None;
            }
            Command::SaveStill => {
                engine.save_still();
                return None;
            }
            Command::WriteReport => {
                self.write_report_now(engine);
                return None;
            }
        };
        Some(Reaction::Control(control))
    }

    fn set_volume(&mut self, engine: &mut Engine, volume: Volume) {
        let Some(presenter) = &mut engine.presenter else {
            return engine.notify("volume keys require the built-in player");
        };
        presenter.volume = volume;
        self.volume = volume;
        engine.notify(&volume.to_string());
    }

    /// The control that gets past a mark which has just begun, if the account skips those.
    pub(crate) fn skip_by_itself(&mut self, engine: &mut Engine) -> Option<Control> {
        if !self.options.is_interactive || engine.player.state() != PlaybackState::Playing {
            return None;
        }
        let skip = self.skipping.due_at(millis(engine.player.position()))?;
        engine.notify(&format!("skipped the {}", skip.kind));
        Some(skip.control)
    }

    /// The control that excludes the marked node, or includes it again.
    fn toggle_marked_node(&self, engine: &Engine) -> Option<Control> {
        let mut nodes = engine.player.node_views(engine.now());
        nodes.sort_by_key(|node| node.id);
        let marked = nodes.get(self.marked_node)?;
        let node = marked.id.to_string();
        Some(if marked.excluded_by_user {
            Control::Include { node }
        } else {
            Control::Exclude { node }
        })
    }

    /// The next coarser mode. After the coarsest comes the best one: what the user asked for, what
    /// the terminal can draw, or octants, whichever is best.
    fn next_mode(&self) -> VideoMode {
        let coarser = [VideoMode::Octant, VideoMode::Quadrant, VideoMode::Half, VideoMode::Ascii]
            .into_iter()
            .find(|mode| *mode > self.mode());

        // Modes are ordered best first.
        let best = self.capabilities.best.min(VideoMode::Octant);
        let first = match self.options.mode {
            VideoMode::Auto => best,
            asked => asked.min(best),
        };
        coarser.unwrap_or(first)
    }

    /// Writes the report to the path of `--report` or into the working directory, and tells the
    /// user.
    fn write_report_now(&self, engine: &mut Engine) {
        let path = self
            .options
            .report
            .clone()
            .unwrap_or_else(|| format!("vsplay-{}.json", engine.manifest.id.short()).into());
        let notice = match write_report(&path, &engine.report()) {
            Ok(()) => format!("report written to {}", path.display()),
            Err(failure) => failure.to_string(),
        };
        engine.notify(&notice);
    }

    /// The mode in which the picture is drawn now. Never `Auto`.
    fn mode(&self) -> VideoMode {
        match self.mode {
            VideoMode::Auto if self.painter.is_too_slow_for_images() => {
                self.capabilities.best_of_characters
            }
            VideoMode::Auto => self.capabilities.best,
            mode => mode,
        }
    }

    /// The width and height to decode frames to. None while there is no area for the picture.
    pub(crate) fn picture_pixels(&self) -> Option<(usize, usize)> {
        self.picture.map(|area| area.pixels)
    }

    /// The height of the picture in pixels, or `u32::MAX` while there is no area for it.
    pub(crate) fn screen_lines(&self) -> u32 {
        self.picture.and_then(|area| area.pixels.1.try_into().ok()).unwrap_or(u32::MAX)
    }

    /// Works out where the picture goes, and tells the core its height.
    fn place_picture(&mut self, engine: &mut Engine) {
        // A distant terminal may report its abilities after the dashboard has opened.
        self.capabilities =
            capabilities(&self.terminal, self.capabilities.palette != Palette::None);

        if !self.is_view_chosen {
            let needs_room = engine.node_infos().len() == 1 || !has_room_for_all_panes(self.screen);
            self.view.is_picture_alone = needs_room && self.why_no_picture(engine).is_none();
        }

        let pane = if self.why_no_picture(engine).is_none() {
            layout_panes(self.screen, self.view, engine.node_infos().len()).video
        } else {
            None
        };
        let has_subtitles = engine.player.selected_of(TrackKind::Subtitle).is_some();
        let room =
            pane.map(|pane| split_video(pane, has_subtitles).0).filter(|room| !room.is_empty());

        // Renditions have the shape of the first track, apart from rounding.
        let shape = if engine.player.adapts_quality() {
            0
        } else {
            engine.player.selected_of(TrackKind::Video).unwrap_or(0)
        };
        let picture = Picture::from_init(&engine.tracks[shape].init).unwrap_or_default();
        self.picture = room.map(|room| {
            PictureArea::fit(self.mode(), picture, room, cell_pixels().unwrap_or(CELL_PIXELS))
        });

        if self.picture.is_some() {
            engine.dispatch(Event::ScreenLines(self.screen_lines()));
        }
    }

    fn why_no_picture(&self, engine: &Engine) -> Option<String> {
        let why = match self.options.player.program() {
            Some(program) => return Some(format!("playing in {program}")),
            None if self.options.player == PlayerKind::None => {
                "no picture and no audio (--player none)"
            }
            None if !self.options.tracks.video => "video is off (--video off)",
            None if engine.player.selected_of(TrackKind::Video).is_none() => "audio only",
            None if !self.has_ffmpeg => "ffmpeg is not installed (apt install ffmpeg)",
            None => return engine.presenter.as_ref()?.video.current()?.error.clone(),
        };
        Some(why.to_owned())
    }

    /// Shows a new frame at once, and the rest when it is due.
    pub(crate) fn show(&mut self, engine: &mut Engine, monitor: &Monitor, frame: Option<Frame>) {
        let has_subtitles = engine.player.selected_of(TrackKind::Subtitle).is_some();
        let presenter = if has_subtitles { engine.presenter.as_ref() } else { None };
        let subtitles = presenter.map(|presenter| presenter.subtitles.at(engine.player.position()));

        let is_first_frame = frame.is_some() && !self.has_frame;
        self.has_frame |= is_first_frame;
        let is_due = is_first_frame
            || subtitles != self.subtitles
            || self.drawn.is_none_or(|at| at.elapsed() >= REDRAW_INTERVAL);
        let is_urgent = self.drawn.is_none();

        if is_due {
            self.update_message(engine, is_urgent);
            self.subtitles = subtitles;
            self.drawn = Some(Instant::now());
            self.place_picture(engine);
        }
        if is_due || frame.is_some() {
            let scene = is_due.then(|| Content::Playback(Box::new(self.scene(engine, monitor))));
            self.painter.show(scene, frame, is_urgent);
        }
    }

    /// Puts the next notice into the footer. The response to a key replaces the current message at
    /// once; other notices wait for their turn.
    fn update_message(&mut self, engine: &mut Engine, is_urgent: bool) {
        self.message.take_if(|(at, _)| at.elapsed() > MESSAGE_TIME);

        let notice = if is_urgent {
            engine.notices.drain(..).next_back()
        } else if self.message.is_none() {
            engine.notices.pop_front()
        } else {
            None
        };
        if let Some(notice) = notice {
            self.message = Some((Instant::now(), notice));
        }
    }

    fn scene(&self, engine: &Engine, monitor: &Monitor) -> Scene {
        let (consensus, nodes) = monitor.cluster(engine);
        let waiting =
            if engine.player.state() == PlaybackState::Starting { "buffering …" } else { "" };
        let text = || {
            VideoContent::Text(self.why_no_picture(engine).unwrap_or_else(|| waiting.to_owned()))
        };

        let offer = self.skipping.at(millis(engine.player.position())).map(|skip| skip.offer());
        let log_rows = if self.view.has_panes() { self.screen.height } else { 0 };

        Scene {
            screen: self.screen,
            title: sanitize(&engine.manifest.video.title),
            id: self.place.clone().unwrap_or_else(|| engine.manifest.id.short()),
            quality: quality(engine),
            chat: ChatScene::of(engine, self.draft.as_deref()),
            chapters: Chapters::of(&engine.manifest.chapters),
            context: sanitize(&self.context.clone().unwrap_or_else(|| engine.cluster.addr())),
            snapshot: engine.snapshot(),
            map: engine.player.chunk_map(),
            spilled_bytes: engine.spilled_bytes(),
            video: match self.picture {
                Some(picture) if self.has_frame => VideoContent::Picture(picture),
                _ => text(),
            },
            may_step_down: self.mode == VideoMode::Auto
                && self
                    .picture
                    .is_some_and(|area| area.mode != self.capabilities.best_of_characters),
            subtitles: self.subtitles.clone(),
            nodes,
            marked_node: self.marked_node,
            ping_interval: self.options.settings.ping_interval,
            consensus,
            history: monitor.history.iter().map(|sample| sample.fetched_bytes).collect(),
            log: engine.log.last_lines(log_rows.into()).collect(),
            message: self.message.as_ref().map(|(_, text)| text.clone()).or(offer),
            view: self.view,
            volume: self.volume,
            palette: self.capabilities.palette,
        }
    }
}

fn capabilities(terminal: &Terminal, has_color: bool) -> Capabilities {
    let has_sixel = terminal.has_sixel() && cell_pixels().is_some();
    let detected = detect(|name| std::env::var(name).ok(), has_color, has_sixel);
    if has_unicode() {
        return detected;
    }

    // Images need no Unicode.
    let is_image = matches!(detected.best, VideoMode::Kitty | VideoMode::Sixel);
    let best = if is_image { detected.best } else { VideoMode::Ascii };
    Capabilities { best, best_of_characters: VideoMode::Ascii, ..detected }
}

fn has_unicode() -> bool {
    vs_screen::ascii::has_unicode(|name| std::env::var(name).ok())
}

fn screen() -> Rect {
    // A terminal without a size is treated as empty, and nothing is drawn.
    let (columns, rows) = crossterm::terminal::size().unwrap_or_default();
    Rect::new(0, 0, columns, rows)
}

/// The width and height of one cell in pixels, if the terminal reports them.
fn cell_pixels() -> Option<(u16, u16)> {
    let size = crossterm::terminal::window_size().ok()?;
    size.width
        .checked_div(size.columns)
        .zip(size.height.checked_div(size.rows))
        .filter(|(width, height)| *width > 0 && *height > 0)
}

/// The control that selects the next track of a kind. Also tells the user what was chosen.
fn next_track(engine: &mut Engine, kind: TrackKind) -> Option<Control> {
    let Choices { names, labels, chosen } = choices(engine, kind);
    if names.len() < 2 {
        engine.notify(&format!("no other {} track", kind.as_str()));
        return None;
    }

    let next = (chosen + 1) % names.len();
    let track = names[next].clone();
    engine.notify(&format!("{}: {}", kind.as_str(), labels[next]));
    Some(match kind {
        TrackKind::Video => Control::Quality { track },
        TrackKind::Audio => Control::Audio { track },
        _ => Control::Subs { track },
    })
}

/// The control that seeks to the next or the previous chapter, if there is one.
fn seek_chapter(engine: &mut Engine, step: Step) -> Option<Control> {
    let chapters = Chapters::of(&engine.manifest.chapters);
    let Some((start, title)) = chapters.step(engine.player.position(), step) else {
        engine.notify(if chapters.is_empty() {
            "the video has no chapters"
        } else {
            "no more chapters"
        });
        return None;
    };

    engine.notify(&format!("chapter: {title}"));
    Some(Control::Seek { position_ms: millis(*start) })
}

/// What is shown, for the header, as in `720p auto`.
fn quality(engine: &Engine) -> String {
    let player = &engine.player;
    let shown = engine
        .presenter
        .as_ref()
        .and_then(|presenter| presenter.video.current())
        .map(|decoder| decoder.index);
    let index =
        shown.or(player.selected_of(TrackKind::Video)).or(player.selected().next()).unwrap_or(0);
    let track = player.track(index);

    let how = if player.adapts_quality() { "auto".to_owned() } else { sanitize(&track.name) };
    match track.kind {
        TrackKind::Video if track.height > track.width => {
            format!("{}x{} {how}", track.width, track.height)
        }
        TrackKind::Video if track.height > 0 && !how.ends_with('p') => {
            format!("{}p {how}", track.height)
        }
        TrackKind::Video => how,
        kind => format!("{} {}", kind.as_str(), sanitize(&track.name)),
    }
}
