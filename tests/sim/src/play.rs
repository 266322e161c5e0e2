//! Plays a video in simulated time, with the real player code and simulated fetches.

use std::{
    collections::BTreeMap,
    pin::pin,
    sync::{Arc, Mutex},
    time::Duration,
};

use bytes::Bytes;
use futures::{
    StreamExt,
    channel::mpsc,
    future::{Either, select},
};
use vs_core::{
    hash::ChunkHash,
    id::{Epoch, NodeId, VideoId},
    manifest::{Part, Track, TrackKind},
    read::gather::{ChunkSource, FetchError},
    sync::lock,
};
use vsplay_core::{
    event::{
        BufferKey, ChunkIndex, Effect, EndReason, Event, FetchFailure, FetchId, LogMessage,
        MediaSource as Playing,
    },
    placement::Placement,
    player::Player,
    settings::PlayerSettings,
};

use crate::{
    client::Client,
    invariant::{avl2::PlaybackStart, play1},
    kernel::WORLD,
    media_file::MediaFile,
    message::{Reply, Request, VideoInfo},
    random::Stream,
    reader::Consistency,
};

/// The interval of the player's ticks.
const TICK: Duration = Duration::from_millis(100);
/// The shortest buffer of a player.
const TARGET_BUFFER_MIN: Duration = Duration::from_secs(10);
const PING_TIMEOUT: Duration = Duration::from_secs(2);
/// How often metadata is refreshed during playback.
const REFRESH_INTERVAL: Duration = Duration::from_secs(30);
/// Longer than any video with all its stalls.
const PLAY_MAX: Duration = Duration::from_secs(400);

/// An event for the player, and the bytes that it needs.
type PlayerEvent = (Event, Option<Bytes>);

/// Current metadata of the video. Only replaced by newer one.
type Known = Arc<Mutex<Box<VideoInfo>>>;

/// A playback besides the player's core.
struct Playback {
    client: Client,
    player: Player,
    file: MediaFile,
    video: VideoId,
    tracks: Vec<Track>,
    known: Known,
    machine: usize,
    events: mpsc::UnboundedSender<PlayerEvent>,
    /// Received chunks before the player knows of them.
    received_chunks: BTreeMap<FetchId, Bytes>,
    held: BTreeMap<BufferKey, Bytes>,
    /// The output of each track.
    outputs: Vec<Vec<u8>>,
    start_state: PlaybackStart,
}

impl Client {
    /// Plays a video as far as possible. `must` is whether it has to reach the end.
    pub(crate) async fn play(&self, video: VideoId, machine: usize, must: bool) -> bool {
        let Some(promise) = self.world.oracle.promise(video) else { return false };
        let start_state = PlaybackStart::new(&self.world, video);
        let Some(Some(info)) = self.video_info(video, machine, Consistency::Linearizable).await
        else {
            return false;
        };
        let tracks: Vec<_> = played(&info).cloned().collect();
        if tracks.is_empty() {
            return true;
        }
        self.world.oracle.count(|counts| counts.plays += 1);

        let placement = placement(&info);
        let playing = Playing {
            asset: info.head.asset,
            tracks: tracks.clone(),
            alternatives: Vec::new(),
            placement,
            connect: Duration::from_millis(5),
        };
        let (events, mut received) = mpsc::unbounded();
        let mut playback = Playback {
            client: self.clone(),
            player: Player::new(self.settings(), playing),
            file: promise.file,
            video,
            tracks,
            known: Arc::new(Mutex::new(info)),
            machine,
            events,
            received_chunks: BTreeMap::new(),
            held: BTreeMap::new(),
            outputs: Vec::new(),
            start_state,
        };

        let began = self.world.kernel.now();
        let mut refreshed = began;
        let mut ending = playback.step(began, (Event::Tick, None));
        while ending.is_none() && self.world.kernel.now() < began + PLAY_MAX {
            let tick = self.world.kernel.sleep(TICK);
            let received_event = match select(pin!(received.next()), pin!(tick)).await {
                Either::Left((Some(received_event), _)) => received_event,
                _ => (Event::Tick, None),
            };
            ending = playback.step(began, received_event);
            if self.world.kernel.now() >= refreshed + REFRESH_INTERVAL {
                refreshed = self.world.kernel.now();
                playback.refresh();
            }
        }

        let ending = ending.unwrap_or(EndReason::Quit);
        self.world.trace.say(|| format!("{} played {}: {ending:?}", self.end, video.short()));
        if ending == EndReason::Completed {
            playback.check_whole();
        }
        if must {
            play1::ended(&self.world, video, &ending);
        }
        ending == EndReason::Completed
    }

    /// Some clients buffer as they play, and others fetch everything at once.
    fn settings(&self) -> PlayerSettings {
        let mut rng = Stream::of(
            self.world.seed(),
            &format!("player {} {:?}", self.number, self.world.kernel.now()),
        );
        let target_buffer =
            rng.duration(TARGET_BUFFER_MIN, PlayerSettings::default().target_buffer);
        PlayerSettings { target_buffer, ..PlayerSettings::default() }
    }

    /// Newer metadata, if any node has it.
    async fn learn(
        &self,
        video: VideoId,
        machine: usize,
        known: &Known,
        consistency: Consistency,
    ) -> Option<Placement> {
        let Some(Some(loaded)) = self.video_info(video, machine, consistency).await else {
            return None;
        };
        let mut known = lock(known);
        let is_older = loaded.head.version < known.head.version || newest(&loaded) < newest(&known);
        if is_older || loaded.head.asset != known.head.asset {
            return None;
        }
        *known = loaded;
        Some(placement(&known))
    }

    /// Reloads the placement after a failed fetch. Returns `None` if there is no newer metadata, or if a retry would ask the same
    /// nodes.
    async fn newer(&self, video: VideoId, machine: usize, known: &Known) -> Option<Placement> {
        let asked_by = |known: &Known| {
            let known = lock(known);
            (known.head.version, known.layouts.clone(), known.nodes.clone())
        };
        let before = asked_by(known);
        let learned = match self.learn(video, machine, known, Consistency::Linearizable).await {
            None => self.learn(video, machine, known, Consistency::Stale).await,
            learned => learned,
        };
        if asked_by(known) == before { None } else { learned }
    }

    async fn known_part(
        &self,
        known: &Known,
        track: &str,
        no: u32,
        machine: usize,
    ) -> Option<Part> {
        let info = lock(known).clone();
        let of = info.head.tracks.iter().find(|of| of.name == track)?;
        self.part(&info, of, no, machine).await
    }
}

fn newest(info: &VideoInfo) -> Option<Epoch> {
    info.layouts.last().map(|layout| layout.epoch)
}

fn played(info: &VideoInfo) -> impl Iterator<Item = &Track> {
    info.head
        .tracks
        .iter()
        .filter(|track| matches!(track.kind, TrackKind::Video | TrackKind::Audio))
}

fn placement(info: &VideoInfo) -> Placement {
    Placement {
        asset: info.head.asset,
        version: info.head.version,
        scheme: info.head.scheme,
        layouts: info.layouts.clone(),
        nodes: info.nodes.clone(),
        unavailable: info.away.clone(),
    }
}

impl Playback {
    fn step(&mut self, began: Duration, (event, bytes): PlayerEvent) -> Option<EndReason> {
        if let (Event::ChunkDone { fetch }, Some(bytes)) = (&event, bytes) {
            self.received_chunks.insert(*fetch, bytes);
        }
        if let Event::ChunkDone { fetch } | Event::Rebuilt { fetch } = &event
            && let (Some(piece), Some(bytes)) =
                (self.player.fetch_target(*fetch), self.received_chunks.remove(fetch))
        {
            self.held.insert(piece, bytes);
        }
        let now = self.client.world.kernel.now() - began;
        let mut effects = Vec::new();
        self.player.step(now, event, &mut effects);
        let mut ending = None;
        for effect in effects {
            match effect {
                Effect::Finish(how) => ending = Some(how),
                effect => self.act(effect),
            }
        }
        ending
    }

    fn act(&mut self, effect: Effect) {
        match effect {
            Effect::FetchPart { track, no } => self.fetch_part(track, no),
            Effect::FetchChunk { fetch, hash, node, .. } => self.fetch_chunk(fetch, hash, node),
            Effect::Rebuild { fetch, group, member, from, .. } => {
                let mut members = vec![None; group.members.len()];
                for (at, piece) in from {
                    members[at] = self.held.get(&piece).cloned();
                }
                match group.rebuild(&members, &[member]) {
                    Ok(mut rebuilt) => {
                        self.received_chunks
                            .extend(rebuilt.pop().map(|bytes| (fetch, Bytes::from(bytes))));
                        self.events(Event::Rebuilt { fetch });
                    }
                    Err(_) => self.events(Event::RebuildFailed { fetch }),
                }
            }
            Effect::CancelFetch { fetch } => drop(self.received_chunks.remove(&fetch)),
            Effect::Restart { .. } => {
                self.outputs = self.tracks.iter().map(|track| track.init.to_vec()).collect()
            }
            Effect::Feed { at, generation } => {
                self.output(at);
                self.events(Event::Consumed { at, generation });
            }
            Effect::Release { key } => drop(self.held.remove(&key)),
            Effect::Ping { node } => self.ping(node),
            Effect::ReloadPlacement => self.renew(),
            Effect::Log(note) => self.note(&note),
            Effect::CountView | Effect::Switch { .. } | Effect::Finish(_) => {}
        }
    }

    fn events(&self, event: Event) {
        // playback may have ended
        let _ = self.events.unbounded_send((event, None));
    }

    fn spawn(&self, job: impl Future<Output = Event> + Send + 'static) {
        let events = self.events.clone();
        self.client
            .world
            .kernel
            .spawn(WORLD, async move { drop(events.unbounded_send((job.await, None))) });
    }

    /// Outputs the track's next bytes.
    fn output(&mut self, at: ChunkIndex) {
        match (self.held.get(&BufferKey::Media(at)), self.outputs.get_mut(at.track)) {
            (Some(bytes), Some(outputs)) => outputs.extend_from_slice(bytes),
            _ => play1::feeds_nothing(&self.client.world, self.video, at),
        }
    }

    /// At the end, every byte of every track was output once and in order.
    fn check_whole(&self) {
        for (track, outputs) in self.tracks.iter().zip(&self.outputs) {
            play1::played(&self.client.world, self.video, self.file, &track.name, outputs);
        }
    }

    fn note(&self, note: &LogMessage) {
        self.client.say(|| format!("{}: {note}", self.video.short()));
        if matches!(note, LogMessage::Rebuffering { .. }) {
            self.start_state.stalls(&self.client.world);
        }
    }

    fn fetch_part(&self, track: usize, no: u32) {
        let Some(name) = self.tracks.get(track).map(|track| track.name.clone()) else { return };
        let client = self.client.clone();
        let known = self.known.clone();
        let video = self.video;
        let machine = self.machine;
        let events = self.events.clone();
        self.client.world.kernel.spawn(WORLD, async move {
            let mut part = client.known_part(&known, &name, no, machine).await;
            if part.is_none()
                && let Some(placement) = client.newer(video, machine, &known).await
            {
                // later requests must use the version of the part
                let _ = events.unbounded_send((Event::Placement(placement), None));
                part = client.known_part(&known, &name, no, machine).await;
            }
            let received = match part {
                Some(part) => Event::PartLoaded { track, part: Box::new(part) },
                None => Event::PartFailed { track, no, is_permanent: false },
            };
            // playback may have ended
            let _ = events.unbounded_send((received, None));
        });
    }

    /// Refreshes the metadata in the background.
    fn refresh(&self) {
        let client = self.client.clone();
        let known = self.known.clone();
        let video = self.video;
        let machine = self.machine;
        let events = self.events.clone();
        self.client.world.kernel.spawn(WORLD, async move {
            if let Some(placement) = client.learn(video, machine, &known, Consistency::Stale).await
            {
                // playback may have ended
                let _ = events.unbounded_send((Event::Placement(placement), None));
            }
        });
    }

    fn fetch_chunk(&self, fetch: FetchId, hash: ChunkHash, node: NodeId) {
        let client = self.client.clone();
        let asset = self.player.asset();
        let events = self.events.clone();
        self.client.world.kernel.spawn(WORLD, async move {
            let received = match client.get(node, asset, hash).await {
                Ok(bytes) => (Event::ChunkDone { fetch }, Some(bytes)),
                Err(error) => {
                    let why = match error {
                        FetchError::Absent(_) => FetchFailure::Absent,
                        FetchError::Corrupt(_) => {
                            client.report_corrupt(node, asset, hash);
                            FetchFailure::Corrupt
                        }
                        FetchError::Unavailable(_) => FetchFailure::Unavailable,
                    };
                    (Event::ChunkFailed { fetch, why }, None)
                }
            };
            // playback may have ended
            let _ = events.unbounded_send(received);
        });
    }

    fn ping(&self, node: NodeId) {
        let client = self.client.clone();
        self.spawn(async move {
            let began = client.world.kernel.now();
            let Some(machine) = client.machine_of(node) else { return Event::PingFailed { node } };
            match client.world.call(client.end, machine, Request::Ping, PING_TIMEOUT).await {
                Ok(Reply::Pong) => Event::Pong { node, latency: client.world.kernel.now() - began },
                _ => Event::PingFailed { node },
            }
        });
    }

    fn renew(&self) {
        let client = self.client.clone();
        let known = self.known.clone();
        let video = self.video;
        let machine = self.machine;
        self.spawn(async move {
            let newer = client.newer(video, machine, &known).await;
            Event::PlacementReloaded(newer.map(Box::new))
        });
    }
}
