//! The event loop: passes events to `vsplay-core` and runs its effects.
//!
//! Invariants:
//! - All effects of an event run before the next event.
//! - The bytes of a chunk are kept exactly as long as the core holds it.

use std::{
    collections::{HashMap, VecDeque},
    sync::{Arc, Mutex},
    time::{Duration, Instant},
};

use bytes::Bytes;
use tokio::{
    sync::mpsc,
    task::AbortHandle,
    time::{Interval, MissedTickBehavior, interval},
};
use vs_client::{
    connect::{
        FailoverClient,
        chunk::{ChunkClient, ChunkError},
    },
    read::{gather::report_corrupt, reader::VideoReader, video::VideoManifest},
};
use vs_core::{
    error::{ErrorCode, Failure},
    hash::ChunkHash,
    id::NodeId,
    limit::CHUNK_BYTES_MAX,
    manifest::{Track, TrackKind},
    sync::lock,
    text::sanitize,
    unit::duration_in_words,
};
use vs_wire::v1::NodeInfo;
use vsplay_core::{
    event::{
        BufferKey, ChunkIndex, Effect, EndReason, Event, FetchFailure, FetchId, Generation,
        LogMessage, MediaSource,
    },
    placement::Placement,
    player::Player,
    report::Report,
    snapshot::PlaybackSnapshot,
};

use super::{
    clip::{self, ClipBounds},
    keep,
    live::ChatSession,
    log::PlaybackLog,
    outbox::Outbox,
    outputs::Outputs,
    presenter::Presenter,
    still,
    transfer::{self, ChunkFetch, EngineEvent, EventSender, WriteError},
};
use crate::{
    chunk_store::{ChunkStore, SPILL_BYTES_MAX},
    options::{Options, PlayerKind},
    tracks::Tracks,
};

const QUEUED_EVENTS_MAX: usize = 1024;
/// How often the core gets an event when nothing else happens.
const TICK: Duration = Duration::from_millis(20);
/// Transfer errors that are kept.
const ERRORS_MAX: usize = 64;

/// The playback of one video: the core's [`Player`], and the tasks and data that its effects need.
pub(crate) struct Engine {
    pub(crate) player: Player,
    pub(crate) manifest: Arc<VideoManifest>,
    pub(crate) tracks: Arc<[Track]>,
    pub(crate) cluster: FailoverClient,
    outbox: Outbox,
    outputs: Outputs,
    pub(crate) presenter: Option<Presenter>,
    /// A headless playback of a finished video has none.
    pub(crate) chat_session: Option<ChatSession>,
    /// The user has chosen no subtitles, so the forced ones of the audio are shown.
    pub(crate) subtitles_follow_audio: bool,
    /// Whether playback began at a search match, or elsewhere than at the saved position.
    pub(crate) may_be_lookup: bool,
    /// Messages that the user has not seen yet.
    pub(crate) notices: VecDeque<String>,
    /// The limit of `--mem`. The core's limit is higher while chunks can be spilled to disk.
    memory_bytes_max: u64,
    pub(crate) log: PlaybackLog,
    pub(crate) reader: Arc<VideoReader>,
    nodes: HashMap<NodeId, NodeInfo>,
    chunks: ChunkClient,
    began: Instant,
    queue: mpsc::Receiver<EngineEvent>,
    events: EventSender,
    pub(crate) buffered: Arc<Mutex<ChunkStore>>,
    transfers: HashMap<FetchId, (ChunkIndex, AbortHandle)>,
    errors: VecDeque<(ChunkIndex, ChunkError)>,
    part_failure: Option<Failure>,
    write_error: Option<WriteError>,
    ticks: Interval,
    refreshing: AbortHandle,
    ending: Option<EndReason>,
    timeout: Duration,
}

impl Engine {
    /// `connect` is how long connecting took, `began` the start of the process.
    pub(crate) async fn new(
        cluster: FailoverClient,
        outbox: Outbox,
        reader: VideoReader,
        Tracks { selected, alternatives }: Tracks,
        options: &Options,
        connect: Duration,
        began: Instant,
    ) -> Result<Self, Failure> {
        let (events, queue) = mpsc::channel(QUEUED_EVENTS_MAX);
        let tracks = [&selected[..], &alternatives].concat();
        let outputs =
            Outputs::open(&tracks, options.output.as_deref(), &options.settings, &events).await?;

        let reader = Arc::new(reader);
        let manifest = reader.manifest();
        let placement = placement(&manifest);

        // Chunks are not spilled with `--output`, whose writer keeps them in memory anyway, nor
        // without real time, when a long buffer is of no use.
        let mut settings = options.settings.clone();
        let memory_bytes_max = settings.memory_bytes_max;
        let spills = settings.real_time && options.output.is_none();
        let in_flight_bytes = (settings.concurrency * CHUNK_BYTES_MAX) as u64;
        let buffered =
            ChunkStore::new(spills.then_some(memory_bytes_max.saturating_sub(in_flight_bytes)));
        settings.memory_bytes_max =
            memory_bytes_max.saturating_add(if spills { SPILL_BYTES_MAX } else { 0 });

        let mut player = Player::new(
            settings,
            MediaSource {
                asset: manifest.asset,
                tracks: selected,
                alternatives,
                placement,
                connect,
            },
        );

        if manifest.video.stream().is_open() {
            player.expect_growth();
        }
        let chat_session = (player.is_live() || !options.headless).then(|| {
            ChatSession::follow(cluster.clone(), outbox.clone(), manifest.clone(), events.clone())
        });

        let mut ticks = interval(TICK);
        ticks.set_missed_tick_behavior(MissedTickBehavior::Delay);
        let timeout = options.settings.progress_timeout;
        let refreshing =
            transfer::spawn_refresh(reader.clone(), cluster.clone(), timeout, events.clone());

        Ok(Self {
            player,
            chat_session,
            nodes: manifest.nodes.clone(),
            manifest,
            reader,
            tracks: tracks.into(),
            chunks: ChunkClient::new(cluster.connector()),
            cluster,
            outbox,
            outputs,
            log: PlaybackLog::default(),
            began,
            queue,
            events,
            buffered: Arc::new(Mutex::new(buffered)),
            presenter: (options.player == PlayerKind::Builtin).then(Presenter::default),
            subtitles_follow_audio: options.tracks.subs.is_none() && options.tracks.shows_forced,
            may_be_lookup: false,
            notices: VecDeque::new(),
            memory_bytes_max,
            transfers: HashMap::new(),
            errors: VecDeque::new(),
            part_failure: None,
            write_error: None,
            ticks,
            refreshing,
            ending: None,
            timeout,
        })
    }

    /// Time since the process began.
    pub(crate) fn now(&self) -> Duration {
        self.began.elapsed()
    }

    pub(crate) fn has_ended(&self) -> bool {
        self.ending.is_some()
    }

    /// What the cluster reports about its nodes.
    pub(crate) fn node_infos(&self) -> &HashMap<NodeId, NodeInfo> {
        &self.nodes
    }

    /// The report of the playback so far.
    pub(crate) fn report(&self) -> Report {
        let now = self.now();
        let selected: Vec<_> = self.player.selected().collect();
        self.player.report(now, self.outputs.reports(&selected))
    }

    /// The core's snapshot, corrected to count only the bytes that are in memory.
    pub(crate) fn snapshot(&self) -> PlaybackSnapshot {
        let snapshot = self.player.snapshot(self.now());
        let held_bytes = snapshot.held_bytes.saturating_sub(self.spilled_bytes());
        PlaybackSnapshot { held_bytes, memory_bytes_max: self.memory_bytes_max, ..snapshot }
    }

    pub(crate) fn spilled_bytes(&self) -> u64 {
        lock(&self.buffered).bytes().1
    }

    /// Whether the video was played to its end.
    pub(crate) fn is_completed(&self) -> bool {
        self.ending == Some(EndReason::Completed)
    }

    /// Keeps the audio going, and sets the clock by it.
    pub(crate) fn play_audio(&mut self) {
        let heard = match &mut self.presenter {
            Some(presenter) => presenter.play_audio(&self.player),
            None => Ok(None),
        };
        match heard {
            Ok(heard) => self.dispatch(heard.map_or(Event::Tick, Event::Heard)),
            Err(why) => self.notify(&format!("no audio: {why}")),
        }
    }

    /// Returns at once. What has become of the still comes as a notice.
    pub(crate) fn save_still(&mut self) {
        if self.player.selected_of(TrackKind::Video).is_none() {
            return self.notify("cannot save a still: no picture is playing");
        }
        let (cluster, events) = (self.cluster.clone(), self.events.clone());
        still::save(self.manifest.id, self.player.position(), cluster, &self.outbox, events);
    }

    /// Returns at once. What has become of the clip comes as a notice.
    pub(crate) fn make_clip(&mut self, marks: ClipBounds) {
        if marks == ClipBounds::default() {
            return self.notify("first mark a start with i, or an end with o");
        }
        self.notify("cutting the clip");
        clip::make(
            self.manifest.id,
            marks,
            self.cluster.clone(),
            &self.outbox,
            self.events.clone(),
        );
    }

    /// Puts the video into a personal playlist, or takes it out.
    pub(crate) fn toggle_in(&self, playlist: vs_wire::v1::PlaylistKind) {
        keep::toggle(
            self.manifest.id,
            playlist,
            self.cluster.clone(),
            &self.outbox,
            self.events.clone(),
        );
    }

    /// Shows the first line of a text to the user, and logs all of its lines.
    pub(crate) fn notify(&mut self, text: &str) {
        self.notices.extend(text.lines().next().map(sanitize));
        text.lines().for_each(|line| self.add_log_line(line));
    }

    /// Handles the next event or tick. Cancel-safe.
    pub(crate) async fn process_next_event(&mut self) {
        let event = tokio::select! {
            biased;
            Some(event) = self.queue.recv() => event,
            _ = self.ticks.tick() => {
                self.outputs.tick();
                EngineEvent::Event(Event::Tick)
            }
        };
        self.handle(event);
    }

    /// Keeps the bytes or the error that a task reports, then tells the core what happened.
    fn handle(&mut self, event: EngineEvent) {
        match event {
            EngineEvent::Event(grown @ Event::Grown { .. }) => {
                self.dispatch(grown);
                self.presenter.iter_mut().for_each(|presenter| presenter.flush_ended(&self.player));
            }
            EngineEvent::Notice(text) => self.notify(&text),
            EngineEvent::StreamLost(failure) => {
                self.handle(EngineEvent::OutputFailed(WriteError::Failed(failure)))
            }
            EngineEvent::Event(event) => self.dispatch(event),
            EngineEvent::Chunk { fetch, bytes } => {
                self.transfers.remove(&fetch);
                self.store_chunk(fetch, &bytes);
                self.dispatch(Event::ChunkDone { fetch });
            }
            EngineEvent::Rebuilt { fetch, bytes: Some(bytes) } => {
                self.store_chunk(fetch, &bytes);
                self.dispatch(Event::Rebuilt { fetch });
            }
            EngineEvent::Rebuilt { fetch, bytes: None } => {
                self.dispatch(Event::RebuildFailed { fetch })
            }
            EngineEvent::ChunkFailed { fetch, error } => {
                let why = transfer::fetch_failure(&error);
                tracing::debug!(%error, "transfer failed");

                if let ChunkError::Corrupt { addr, hash } = &error {
                    report_corrupt(
                        self.chunks.connector(),
                        addr.clone(),
                        self.player.asset(),
                        *hash,
                    );
                }

                if let Some((at, _)) = self.transfers.remove(&fetch) {
                    self.record_error(at, error);
                }
                self.dispatch(Event::ChunkFailed { fetch, why });
            }
            EngineEvent::PartFailed { track, no, failure } => {
                let is_permanent = transfer::is_permanent(&failure);
                self.part_failure = Some(failure);
                self.dispatch(Event::PartFailed { track, no, is_permanent });
            }
            EngineEvent::Written { at, generation } => {
                self.dispatch(Event::Consumed { at, generation })
            }
            EngineEvent::OutputFailed(error) => {
                self.write_error.get_or_insert(error);
                self.dispatch(Event::Quit);
            }
            EngineEvent::Refreshed(manifest) => {
                self.nodes.clone_from(&manifest.nodes);
                self.dispatch(Event::Placement(placement(&manifest)));
            }
            EngineEvent::Reloaded(manifest) => {
                let placement = manifest.map(|manifest| {
                    self.nodes.clone_from(&manifest.nodes);
                    Box::new(placement(&manifest))
                });
                self.dispatch(Event::PlacementReloaded(placement));
            }
        }
    }

    /// Keeps the bytes of a fetch if the core still needs them.
    fn store_chunk(&mut self, fetch: FetchId, bytes: &Bytes) {
        let Some(key) = self.player.fetch_target(fetch) else { return };
        let stored = lock(&self.buffered).insert(key, bytes);
        if let Err(error) = stored {
            self.notify(&format!(
                "the buffer is limited to --mem: cannot write to TMPDIR or /var/tmp: {error}"
            ));
            self.dispatch(Event::LimitBytes(self.memory_bytes_max));
        }
    }

    fn record_error(&mut self, at: ChunkIndex, error: ChunkError) {
        if self.errors.len() == ERRORS_MAX {
            self.errors.pop_front();
        }
        self.errors.push_back((at, error));
    }

    /// Passes an event to the core and runs its effects, and those of the events that follow at
    /// once.
    pub(crate) fn dispatch(&mut self, event: Event) {
        let mut events = VecDeque::from([event]);
        let mut effects = Vec::new();
        while let Some(event) = events.pop_front() {
            self.player.step(self.began.elapsed(), event, &mut effects);
            for effect in effects.drain(..) {
                events.extend(self.run_effect(effect));
            }
        }
    }

    /// Runs one effect; returns the event that follows from it at once.
    fn run_effect(&mut self, effect: Effect) -> Option<Event> {
        match effect {
            Effect::FetchPart { track, no } => {
                transfer::fetch_part(
                    self.reader.clone(),
                    self.tracks.clone(),
                    track,
                    no,
                    self.events.clone(),
                );
            }
            Effect::FetchChunk { fetch, at, hash, node, .. } => {
                return self.fetch_chunk(fetch, at, hash, node);
            }
            Effect::Rebuild { fetch, at, group, member, from } => {
                tracing::debug!(
                    track = at.track,
                    segment = at.segment,
                    chunk = at.chunk,
                    "rebuild"
                );

                // A member that cannot be read back counts as missing, and the rebuild then fails.
                let mut members = vec![None; group.members.len()];
                for (input, key) in from {
                    let Some(chunk) = lock(&self.buffered).get(key) else { continue };
                    match chunk.read() {
                        Ok(bytes) => members[input] = Some(bytes),
                        Err(error) => tracing::warn!(%error, "cannot read a chunk for a rebuild"),
                    }
                }
                transfer::rebuild(fetch, group, members, member, self.events.clone());
            }
            Effect::CancelFetch { fetch } => {
                if let Some((_, transfer)) = self.transfers.remove(&fetch) {
                    transfer.abort();
                }
            }
            Effect::Restart { tracks, .. } => {
                self.presenter.as_mut()?.restart(&self.player, &tracks)
            }
            Effect::Switch { track, from } => {
                self.presenter.as_mut()?.switch(&self.player, track, from)
            }
            Effect::Feed { at, generation } => return self.feed(at, generation),
            Effect::Release { key } => lock(&self.buffered).remove(key),
            Effect::Ping { node } => {
                if let Some(info) = self.nodes.get(&node) {
                    transfer::ping(
                        self.chunks.clone(),
                        node,
                        info.addr.clone(),
                        self.events.clone(),
                    );
                }
            }
            Effect::ReloadPlacement => {
                transfer::reload_placement(self.reader.clone(), self.events.clone())
            }
            Effect::CountView => transfer::count_view(
                &self.outbox,
                self.cluster.clone(),
                self.manifest.id.to_string(),
                self.timeout,
            ),
            Effect::Log(message @ LogMessage::GapSkipped { .. }) => {
                self.notify(&message.to_string())
            }
            Effect::Log(message) => {
                tracing::info!("{}", sanitize(&message.to_string()));
                self.log.add_message(self.now(), message);
            }
            Effect::Finish(ending) => self.ending = Some(ending),
        }
        None
    }

    fn fetch_chunk(
        &mut self,
        fetch: FetchId,
        at: ChunkIndex,
        hash: ChunkHash,
        node: NodeId,
    ) -> Option<Event> {
        let Some(info) = self.nodes.get(&node) else {
            return Some(Event::ChunkFailed { fetch, why: FetchFailure::Unavailable });
        };

        tracing::debug!(%node, track = at.track, segment = at.segment, chunk = at.chunk, "fetch");
        let request =
            ChunkFetch { fetch, addr: info.addr.clone(), asset: self.player.asset(), hash };
        let transfer = transfer::fetch_chunk(self.chunks.clone(), request, self.events.clone());
        self.transfers.insert(fetch, (at, transfer));
        None
    }

    /// Passes a chunk to the presenter and the outputs. Returns `Consumed` unless a file still has
    /// to write it.
    fn feed(&mut self, at: ChunkIndex, generation: Generation) -> Option<Event> {
        let chunk = lock(&self.buffered).get(BufferKey::Media(at))?;
        let bytes = match chunk.read() {
            Ok(bytes) => bytes,
            Err(error) => {
                let failure =
                    Failure::new(ErrorCode::LocalFile, "cannot read the buffer back from the disk")
                        .because(error);
                self.write_error =
                    Some(WriteError::Failed(failure.hint("keep it in memory: `--mem 4GiB`")));
                return Some(Event::Quit);
            }
        };

        if let Some(presenter) = &mut self.presenter {
            presenter.feed(&self.player, at, chunk, &bytes);
        }
        self.outputs.feed(at, generation, &bytes).then_some(Event::Consumed { at, generation })
    }

    /// Adds a line to the log that dashboards show, and to the log on stderr.
    pub(crate) fn add_log_line(&mut self, text: &str) {
        let text = sanitize(text);
        tracing::info!("{text}");
        self.log.add_text(self.now(), text);
    }

    /// Stops all tasks and returns how the playback ended. The report is complete afterwards.
    pub(crate) async fn close(&mut self) -> Result<(), Failure> {
        self.refreshing.abort();
        for (_, (_, transfer)) in self.transfers.drain() {
            transfer.abort();
        }

        // Writers must not wait for a full queue that is no longer read.
        self.queue.close();
        if let Some(presenter) = &mut self.presenter {
            presenter.close().await;
        }
        let written = self.outputs.close().await;
        let error = self.write_error.take().or(written.err());

        // A failed output makes the core quit, so it is the real reason for the end.
        match error {
            Some(WriteError::Closed) => return Ok(()),
            Some(WriteError::Failed(failure)) => return Err(failure),
            None => {}
        }

        match self.ending.clone() {
            None | Some(EndReason::Quit) => Ok(()),
            Some(EndReason::Completed) if self.player.plays_whole_video() => {
                self.outputs.verify_tracks(&self.player)
            }
            Some(EndReason::Completed) => Ok(()),
            Some(EndReason::ChunkLost { at, hash }) => Err(self.chunk_lost(at, hash)),
            Some(EndReason::PartLost { track, no }) => Err(self.part_lost(track, no)),
            Some(EndReason::StartTimedOut) => Err(self.start_timed_out()),
        }
    }

    fn chunk_lost(&self, at: ChunkIndex, hash: ChunkHash) -> Failure {
        let track = &self.tracks[at.track].name;
        let position = format!("track {track}, segment {}, chunk {}", at.segment, at.chunk);
        let mut failure =
            Failure::new(ErrorCode::Integrity, format!("no intact copy of chunk {}", hash.short()))
                .because(position);
        failure.why.extend(self.errors_of(|other| other == at));
        let id = self.manifest.id.short();
        failure.hint(format!("`vsctl show {id}` shows the state of its chunks"))
    }

    fn part_lost(&self, track: usize, no: u32) -> Failure {
        let what = format!(
            "part {no} of the manifest of track {} is unavailable",
            self.tracks[track].name
        );
        match &self.part_failure {
            Some(failure) => Failure { why: vec![failure.to_string()], what, ..failure.clone() },
            None => Failure::new(ErrorCode::Integrity, what),
        }
    }

    fn start_timed_out(&self) -> Failure {
        let mut failure = Failure::new(
            ErrorCode::Timeout,
            format!(
                "timed out: no playable data received within {}",
                duration_in_words(self.timeout)
            ),
        );
        failure.why.extend(self.errors_of(|_| true));
        failure.why.extend(self.part_failure.iter().map(ToString::to_string));
        failure.hint("allow more time with `--timeout 2min`")
    }

    /// The latest transfer errors, without repetitions.
    fn errors_of(&self, is_wanted: impl Fn(ChunkIndex) -> bool) -> Vec<String> {
        let mut lines: Vec<String> = Vec::new();
        for (_, error) in self.errors.iter().rev().filter(|(at, _)| is_wanted(*at)) {
            let line = error.to_string();
            if !lines.contains(&line) {
                lines.push(line);
            }
        }
        lines.truncate(8);
        lines
    }
}

/// What the core needs of a manifest to find chunks.
fn placement(manifest: &VideoManifest) -> Placement {
    let mut nodes: Vec<_> = manifest.nodes.keys().copied().collect();
    nodes.sort_unstable();
    Placement {
        asset: manifest.asset,
        version: manifest.version,
        scheme: manifest.scheme,
        layouts: manifest.layouts.clone(),
        nodes,
        unavailable: manifest.unavailable_nodes(),
    }
}
