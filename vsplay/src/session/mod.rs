//! One run of the program: the loop around the engine of each video, with or without dashboard, web
//! page and external player.

mod list;
mod memory;
mod words;

use std::{
    io::IsTerminal,
    sync::Arc,
    time::{Duration, Instant},
};

use futures::{
    FutureExt,
    future::{BoxFuture, OptionFuture},
};
use tokio::{
    signal::unix::{Signal, SignalKind, signal},
    time::{Interval, MissedTickBehavior, interval},
};
use vs_client::cli::{self, ClientConfig, ColorWhen};
use vs_core::{
    error::{ErrorCode, Exit, Failure},
    manifest::TrackKind,
    text::{sanitize, shell_quote},
};
use vsplay_core::event::Event;

use crate::{
    browser::{Browser, Choice},
    external::player::ExternalPlayer,
    options::{Options, PlayerKind},
    playback::{
        control::Control,
        engine::Engine,
        monitor::Monitor,
        open::Library,
        outbox::Outbox,
        positions,
        report::{StatusFile, summary, write_report},
    },
    ui::dashboard::{Dashboard, Reaction},
    web::{Request, WebServer},
};
use list::PlayList;
use memory::Memory;
use words::Start;

/// How often audio, picture and clock are brought in step.
const PRESENT_INTERVAL: Duration = Duration::from_millis(8);
const STATUS_INTERVAL: Duration = Duration::from_secs(1);
const SAVE_INTERVAL: Duration = Duration::from_secs(15);

/// Keys are read from /dev/tty, so that `vsctl upload -q video.mp4 | xargs vsplay` works.
pub(crate) fn has_terminal() -> bool {
    let has_keys = std::io::stdin().is_terminal() || std::fs::File::open("/dev/tty").is_ok();
    std::io::stdout().is_terminal() && has_keys
}

/// Plays to the end of the list, or until the user quits. `began` is the start of the process.
pub(crate) async fn run(
    options: Options,
    connection: &ClientConfig,
    began: Instant,
) -> Result<Exit, Failure> {
    if !options.headless && !has_terminal() {
        let video = shell_quote(options.videos.first().map_or(cli::LAST_VIDEO, String::as_str));
        return Err(Failure::new(ErrorCode::Invalid, "the dashboard requires a terminal")
            .hint(format!("play without one: `vsplay --headless {video}`")));
    }

    let has_child = options.player.program().is_some();
    let mut signal = stop_signal(has_child).boxed();
    let options = Arc::new(options);
    let outbox = Outbox::default();
    let (list, browser) = tokio::select! {
        prepared = Box::pin(prepare(&options, connection, &outbox)) => prepared?,
        exit = &mut signal => return Ok(exit),
    };

    let mut session = Session {
        list,
        memory: Memory::default(),
        signal,
        color: connection.color.value,
        status: options.status_json.as_deref().map(StatusFile::open).transpose()?,
        web: OptionFuture::from(options.serve.map(WebServer::start)).await.transpose()?,
        dashboard: None,
        external: None,
        is_silent: false,
        wants_next: false,
        exit: Exit::Ok,
        options,
    };
    let result = match browser {
        Some(browser) => Box::pin(session.browse(browser, connection)).await,
        None => Box::pin(session.play_all(connection, began)).await,
    };
    OptionFuture::from(session.web.take().map(WebServer::close)).await;

    // A frozen node makes the flush take seconds, so the terminal is restored first, and Ctrl-C
    // ends the wait.
    session.dashboard = None;
    tokio::select! {
        () = outbox.flush() => result,
        exit = cli::shutdown_signal() => result.map(|_| exit),
    }
}

/// Connects, and then either fills the list or opens the library.
async fn prepare(
    options: &Arc<Options>,
    connection: &ClientConfig,
    outbox: &Outbox,
) -> Result<(PlayList, Option<Browser>), Failure> {
    let cluster = connection.failover_client();
    let connecting = Instant::now();
    cluster.client(connection.timeout.value).await?;
    let library = Library {
        cluster,
        outbox: outbox.clone(),
        options: options.clone(),
        stale: connection.stale.value,
        quorum_lost_at: Arc::default(),
        connect: connecting.elapsed(),
        chosen: Default::default(),
        moment: None,
    };
    if options.saves_position {
        positions::hand_over(&library.cluster).await;
    }

    let mut list = PlayList::new(library.clone());
    match words::interpret(&library).await {
        Start::Browse(search) => Ok((list, Some(Browser::open(library, search).await?))),
        Start::Play(videos) => list.fill(videos).await.map(|()| (list, None)),
    }
}

/// What lasts from one video of the list to the next.
struct Session {
    options: Arc<Options>,
    color: ColorWhen,
    list: PlayList,
    memory: Memory,
    signal: BoxFuture<'static, Exit>,
    status: Option<StatusFile>,
    web: Option<WebServer>,
    dashboard: Option<Dashboard>,
    external: Option<ExternalPlayer>,
    /// An earlier video has found no audio output, and said so.
    is_silent: bool,
    /// The user has asked for the next video.
    wants_next: bool,
    exit: Exit,
}

impl Session {
    /// Shows the library and plays what is picked there, until the user quits the library.
    async fn browse(
        &mut self,
        mut browser: Browser,
        connection: &ClientConfig,
    ) -> Result<Exit, Failure> {
        self.dashboard = Some(Dashboard::open(self.options.clone(), connection)?);

        // The dashboard is closed early only to print an error.
        while let Some(dashboard) = &mut self.dashboard {
            let choice = tokio::select! {
                choice = browser.choose(dashboard) => choice,
                exit = &mut self.signal => Choice::Exit(exit),
            };
            match choice {
                Choice::Play { video, moment } => {
                    self.list.fill(vec![video]).await?;
                    self.list.start_at(moment);
                }
                Choice::PlayFrom { playlist, video } => {
                    if let Err(failure) =
                        self.list.fill_with_playlist(&playlist, Some(&video)).await
                    {
                        browser.report(&failure);
                        continue;
                    }
                }
                Choice::Exit(exit) => return Ok(exit),
            }

            match Box::pin(self.play_all(connection, Instant::now())).await {
                Ok(Exit::Ok) => {}
                Err(failure) if self.exit == Exit::Ok && self.dashboard.is_some() => {
                    browser.report(&failure)
                }
                ended => return ended,
            }
        }
        Ok(self.exit)
    }

    async fn play_all(
        &mut self,
        connection: &ClientConfig,
        mut began: Instant,
    ) -> Result<Exit, Failure> {
        loop {
            let next = tokio::select! {
                next = self.list.next(began) => next?,
                exit = interrupted(&mut self.signal, &mut self.dashboard) => return Ok(exit),
            };
            let Some(mut engine) = next else { return Ok(Exit::Ok) };
            if !self.options.headless && self.dashboard.is_none() {
                self.dashboard = Some(Dashboard::open(self.options.clone(), connection)?);
            }
            if self.memory.chosen == Default::default() {
                self.note_languages_of_flags(&engine);
            }

            let played = self.play(&mut engine).await;
            self.finish(&mut engine, played).await?;

            let wants_next = std::mem::take(&mut self.wants_next);
            let goes_on = wants_next || engine.is_completed();
            if self.exit != Exit::Ok || !goes_on {
                return Ok(self.exit);
            }
            began = Instant::now();
        }
    }

    /// Runs one video until its engine has ended.
    async fn play(&mut self, engine: &mut Engine) -> Result<(), Failure> {
        tracing::info!(title = sanitize(&engine.manifest.video.title), "playing");
        if let Some(presenter) = &mut engine.presenter {
            presenter.is_silent = self.is_silent;
        }
        let place = tokio::select! {
            place = self.list.follow(engine) => place,
            exit = &mut self.signal => {
                self.react(engine, Reaction::Exit(exit));
                Default::default()
            }
        };
        if let Some(dashboard) = &mut self.dashboard {
            dashboard.begin(engine, place, self.list.has_next());
        }
        if let Some(web) = &self.web {
            engine.notify(&format!("dashboard at http://{}/", web.addr));
        }

        tokio::select! {
            biased;
            external = ExternalPlayer::start(engine, &self.options) => self.external = external?,
            exit = interrupted(&mut self.signal, &mut self.dashboard) => {
                self.react(engine, Reaction::Exit(exit));
            }
        }

        let mut monitor = Monitor::new(self.is_watched().then(|| engine.cluster.clone()));
        let presents = self.dashboard.is_some() || self.options.player != PlayerKind::None;
        let mut presenting = ticks(PRESENT_INTERVAL);
        let mut seconds = ticks(STATUS_INTERVAL);
        let mut saving = ticks(SAVE_INTERVAL);
        // An interval ticks at once, but there is no new position to save yet.
        saving.reset();

        while !engine.has_ended() {
            tokio::select! {
                () = engine.process_next_event() => {}
                exit = &mut self.signal => self.react(engine, Reaction::Exit(exit)),
                Some(input) = OptionFuture::from(
                    self.dashboard.as_mut().map(Dashboard::next_input)
                ) => {
                    if let Some(dashboard) = &mut self.dashboard
                        && let Some(reaction) = dashboard.handle(engine, input)
                    {
                        self.react(engine, reaction);
                    }
                    presenting.reset_immediately();
                }
                Some(Some(request)) = OptionFuture::from(
                    self.web.as_mut().map(WebServer::next_request)
                ) => {
                    self.answer(request, engine, &monitor);
                }
                _ = presenting.tick(), if presents => self.present(engine, &monitor).await?,
                _ = seconds.tick() => self.each_second(engine, &mut monitor)?,
                _ = saving.tick() => self.save_position(engine),
            }

            if self.dashboard.is_none() {
                engine.notices.drain(..).for_each(|notice| eprintln!("note: {notice}"));
            }
        }
        Ok(())
    }

    /// Whether anything shows what the monitor collects.
    fn is_watched(&self) -> bool {
        self.dashboard.is_some() || self.web.is_some()
    }

    /// Sets the clock by the audio or the external player, then shows the frame for that position.
    async fn present(&mut self, engine: &mut Engine, monitor: &Monitor) -> Result<(), Failure> {
        match &mut self.external {
            Some(external) => {
                for choice in external.lead(engine).await? {
                    self.react(engine, Reaction::Control(choice));
                }
            }
            None => engine.play_audio(),
        }

        if let Some(skip) =
            self.dashboard.as_mut().and_then(|dashboard| dashboard.skip_by_itself(engine))
        {
            self.react(engine, Reaction::Control(skip));
        }

        let pixels = self.dashboard.as_ref().and_then(Dashboard::picture_pixels);
        let frame = engine
            .presenter
            .as_mut()
            .and_then(|presenter| presenter.next_frame(&engine.player, pixels));
        if let Some(dashboard) = &mut self.dashboard {
            dashboard.show(engine, monitor, frame);
        }
        Ok(())
    }

    fn each_second(&mut self, engine: &mut Engine, monitor: &mut Monitor) -> Result<(), Failure> {
        if self.is_watched() {
            monitor.sample(engine);
        }

        let screen_lines = self.dashboard.as_ref().map_or(u32::MAX, Dashboard::screen_lines);
        self.list.prefetch(engine, screen_lines);

        if let Some(status) = &mut self.status {
            let has_reader = status.write(engine)?;
            if !has_reader && self.options.headless {
                engine.dispatch(Event::Quit);
            }
        }
        Ok(())
    }

    fn react(&mut self, engine: &mut Engine, reaction: Reaction) {
        match reaction {
            Reaction::Control(control) => {
                if let Err(failure) = self.control(engine, &control) {
                    engine.notify(&failure.what);
                }
            }
            Reaction::Exit(exit) => {
                self.exit = exit;
                engine.dispatch(Event::Quit);
            }
        }
    }

    fn answer(&mut self, request: Request, engine: &mut Engine, monitor: &Monitor) {
        let done = request.control().map_or(Ok(()), |control| self.control(engine, control));
        request.answer(done, engine, monitor);
    }

    fn control(&mut self, engine: &mut Engine, control: &Control) -> Result<(), Failure> {
        let kind = match control {
            Control::Quality { .. } => Some(TrackKind::Video),
            Control::Audio { .. } => Some(TrackKind::Audio),
            Control::Subs { .. } => Some(TrackKind::Subtitle),
            _ => None,
        };
        if kind.is_some_and(|kind| self.options.tracks.fixed.contains(&kind)) {
            let what = match self.options.tracks.fixed {
                [TrackKind::Video] => "cannot change the quality with mpv",
                _ => "cannot change tracks with --output, --no-clock or ffplay",
            };
            return Err(Failure::new(ErrorCode::NotSupported, what));
        }

        let event = control.event(engine)?;
        self.wants_next = *control == Control::Next;

        // What an external player carries out comes back to the engine through its reports.
        let is_passed_on = match &self.external {
            Some(external) => external.command(&event)?,
            None => false,
        };
        if !is_passed_on {
            engine.dispatch(event);
        }
        control.update_forced_subtitles(engine);

        match control {
            Control::Audio { track } => self.memory.choose(&engine.tracks, TrackKind::Audio, track),
            Control::Subs { track } => {
                self.memory.choose(&engine.tracks, TrackKind::Subtitle, track)
            }
            _ => {}
        }
        self.list.prefer(&self.memory.chosen);
        Ok(())
    }

    fn note_languages_of_flags(&mut self, engine: &Engine) {
        let tracks = &self.options.tracks;
        for (kind, name) in [(TrackKind::Audio, &tracks.audio), (TrackKind::Subtitle, &tracks.subs)]
        {
            if let Some(name) = name {
                self.memory.choose(&engine.tracks, kind, name);
            }
        }
        self.list.prefer(&self.memory.chosen);
    }

    fn save_position(&mut self, engine: &mut Engine) {
        // Near the end of what is recorded so far, a stream would count as watched.
        if self.options.saves_position && !engine.player.is_live() {
            self.memory.save(engine);
        }
    }

    /// Closes a playback and writes its results. The report is written even if the playback failed.
    async fn finish(
        &mut self,
        engine: &mut Engine,
        played: Result<(), Failure>,
    ) -> Result<(), Failure> {
        self.save_position(engine);
        self.is_silent = engine.presenter.as_ref().is_some_and(|presenter| presenter.is_silent);
        OptionFuture::from(self.external.take().map(ExternalPlayer::close)).await;
        let ended = played.and(engine.close().await);
        self.memory.settle().await;

        let report = engine.report();
        if let (Ok(()), Some(status)) = (&ended, &mut self.status) {
            status.write(engine)?;
        }
        let written =
            self.options.report.as_ref().map_or(Ok(()), |path| write_report(path, &report));

        // The error that ended the playback is the one to return, so a failure to write the report
        // is printed here. Dropping the dashboard first restores the terminal.
        if let (Err(failure), Err(_)) = (&written, &ended) {
            self.dashboard = None;
            cli::print_failure(failure, self.color);
        }
        ended.and(written)?;

        if self.options.headless && self.exit == Exit::Ok {
            eprintln!("{}", summary(&report));
        }
        Ok(())
    }
}

/// Waits for a signal or a key that ends the program while nothing plays.
async fn interrupted(
    signal: &mut BoxFuture<'static, Exit>,
    dashboard: &mut Option<Dashboard>,
) -> Exit {
    tokio::select! {
        exit = signal => exit,
        Some(exit) = OptionFuture::from(dashboard.as_mut().map(Dashboard::wait_for_quit)) => exit,
    }
}

/// Waits for a signal that ends the program. With an external player that includes SIGHUP, which
/// would otherwise leave that player running.
async fn stop_signal(has_child: bool) -> Exit {
    let mut hang_ups = if has_child { signal(SignalKind::hangup()).ok() } else { None };
    tokio::select! {
        exit = cli::shutdown_signal() => exit,
        Some(_) = OptionFuture::from(hang_ups.as_mut().map(Signal::recv)) => Exit::Terminated,
    }
}

fn ticks(period: Duration) -> Interval {
    let mut ticks = interval(period);
    ticks.set_missed_tick_behavior(MissedTickBehavior::Skip);
    ticks
}
